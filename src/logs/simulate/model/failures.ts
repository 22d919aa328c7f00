import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { Activity, Share } from './result.ts';
import type { Row } from './row.ts';

/** How the requests of an activity ended. */
export type Responses = Pick<Activity, 'responseCodes' | 'topSource'>;

const MAX_CODES = 3;

export function isFailure(code: number): boolean {
  return code >= 400;
}

export function isDenial(code: number): boolean {
  return code === 401 || code === 403;
}

/** Returns the responses of a row. The stage RequestReceived has no response. */
export function readResponses({ status, sums, who, topUser }: Row): Responses {
  return {
    ...(status !== 0 && { responseCodes: { [status]: sums.events } }),
    ...(who === NO_USER_LABEL && topUser.name !== '' && { topSource: topUser }),
  };
}

export function sumResponses(parts: readonly Responses[]): Responses {
  const codes = parts.flatMap(listCodes);
  const [topSource] = sumShares(parts.flatMap((part) => part.topSource ?? []));
  const responseCodes = Object.fromEntries(sumShares(codes).map(({ name, events }) => [name, events]));
  return { ...(codes.length > 0 && { responseCodes }), ...(topSource && { topSource }) };
}

/** Returns the codes of the failures, the most frequent first. Returns none unless most requests failed. */
export function listFailureCodes(responses: Responses): number[] {
  const all = listCodes(responses);
  const failures = sumShares(all.filter(({ name }) => isFailure(Number(name))));
  return countEvents(failures) * 2 > countEvents(all) ? failures.map(({ name }) => Number(name)) : [];
}

/** Returns ` (denied: 401, from 10.0.3.17)` or ` (mostly failed: 404)`. The text is empty unless most requests failed. */
export function formatFailures(parts: readonly Responses[]): string {
  const responses = sumResponses(parts);
  const codes = listFailureCodes(responses);
  if (codes.length === 0) return '';
  const all = listCodes(responses);
  const { topSource } = responses;
  const source = topSource ? `, ${qualify(topSource.events / countEvents(all))}from ${topSource.name}` : '';
  return ` (${codes.length < all.length ? 'mostly ' : ''}${formatCodes(codes)}${source})`;
}

/** Returns `denied: 403` or `failed: 404, 409`. */
export function formatCodes(codes: readonly number[]): string {
  const shown = [...codes.slice(0, MAX_CODES), ...(codes.length > MAX_CODES ? ['…'] : [])];
  return `${codes.every(isDenial) ? 'denied' : 'failed'}: ${shown.join(', ')}`;
}

function qualify(share: number): string {
  if (share >= 1) return '';
  return share > 0.5 ? 'mostly ' : 'partly ';
}

function listCodes({ responseCodes = {} }: Responses): Share[] {
  return Object.entries(responseCodes).map(([name, events]) => ({ name, events }));
}

/** Adds up the shares of each name. The largest comes first. */
function sumShares(shares: readonly Share[]): Share[] {
  return [...Map.groupBy(shares, ({ name }) => name)]
    .map(([name, some]) => ({ name, events: countEvents(some) }))
    .sort((a, b) => b.events - a.events);
}

function countEvents(shares: readonly Share[]): number {
  return shares.reduce((sum, { events }) => sum + events, 0);
}
