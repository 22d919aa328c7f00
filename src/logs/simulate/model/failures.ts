import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { Activity, NameCount } from './result.ts';
import type { Row } from './row.ts';

export type ResponseStats = Pick<Activity, 'responseCodes' | 'topSource'>;

const MAX_CODES = 3;

export function isFailure(code: number): boolean {
  return code >= 400;
}

export function isDenial(code: number): boolean {
  return code === 401 || code === 403;
}

/** Events at the RequestReceived stage have no response, so their rows have no response codes. */
export function readResponses({ status, sums, who, topUser }: Row): ResponseStats {
  return {
    ...(status !== 0 && { responseCodes: { [status]: sums.events } }),
    ...(who === NO_USER_LABEL && topUser.name !== '' && { topSource: topUser }),
  };
}

export function sumResponses(parts: readonly ResponseStats[]): ResponseStats {
  const codes = parts.flatMap(listCodes);
  const [topSource] = sumByName(parts.flatMap((part) => part.topSource ?? []));
  const counts = Object.fromEntries(sumByName(codes).map(({ name, events }) => [name, events]));
  // V8 stores integer keys in an array, so the key 200 costs kilobytes per activity. JSON.parse builds a compact object instead.
  const responseCodes = JSON.parse(JSON.stringify(counts)) as typeof counts;
  return { ...(codes.length > 0 && { responseCodes }), ...(topSource && { topSource }) };
}

/** Returns the failure codes, most frequent first. Returns an empty list unless most requests failed. */
export function listFailureCodes(responses: ResponseStats): number[] {
  const all = listCodes(responses);
  const failures = sumByName(all.filter(({ name }) => isFailure(Number(name))));
  return countEvents(failures) * 2 > countEvents(all) ? failures.map(({ name }) => Number(name)) : [];
}

/** Returns a suffix such as ` (denied: 401, from 10.0.3.17)` or ` (mostly failed: 404)` if most requests failed. */
export function formatFailures(parts: readonly ResponseStats[]): string {
  const responses = sumResponses(parts);
  const codes = listFailureCodes(responses);
  if (codes.length === 0) return '';
  const all = listCodes(responses);
  const { topSource } = responses;
  const source = topSource
    ? `, ${formatQuantifier(topSource.events / countEvents(all))}from ${topSource.name}`
    : '';
  return ` (${codes.length < all.length ? 'mostly ' : ''}${formatCodes(codes)}${source})`;
}

/** Formats status codes, for example `denied: 403` or `failed: 404, 409`. */
export function formatCodes(codes: readonly number[]): string {
  const shown = [...codes.slice(0, MAX_CODES), ...(codes.length > MAX_CODES ? ['…'] : [])];
  return `${codes.every(isDenial) ? 'denied' : 'failed'}: ${shown.join(', ')}`;
}

function formatQuantifier(share: number): string {
  if (share >= 1) return '';
  return share > 0.5 ? 'mostly ' : 'partly ';
}

function listCodes({ responseCodes = {} }: ResponseStats): NameCount[] {
  return Object.entries(responseCodes).map(([name, events]) => ({ name, events }));
}

function sumByName(shares: readonly NameCount[]): NameCount[] {
  return [...Map.groupBy(shares, ({ name }) => name)]
    .map(([name, group]) => ({ name, events: countEvents(group) }))
    .sort((a, b) => b.events - a.events);
}

function countEvents(shares: readonly NameCount[]): number {
  return shares.reduce((sum, { events }) => sum + events, 0);
}
