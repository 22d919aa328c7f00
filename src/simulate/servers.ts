import type { ServerSpan } from './result.ts';

const DAY_MS = 86_400_000;
const DATE = /[-.]?\d{4}-?\d\d-?\d\d(?:T[\d.-]*\d)?/g;

/**
 * Returns a name for the API server that wrote a file; undefined if the file's name does not tell. `cp-0-audit.log` and
 * `cp-1-audit.log` have different servers, as have the folders `cp-0` and `cp-1`. `audit-2026-11-24T10-00-00.000.log.gz` is
 * an older part of `audit.log`.
 */
export function serverOf(file: string): string | undefined {
  return /^((?:.*\/)?[^/]*?)audit[^/]*$/i.exec(file)?.[1]?.replace(DATE, '');
}

interface Span {
  fromMs: number;
  toMs: number;
}

interface Written extends Span {
  server: string | undefined;
  hasEvent: boolean;
}

/** The API servers of a log, and how their events become figures a day. */
export interface Servers extends Span {
  count: number;
  /** Empty unless the names of the files tell several servers apart. */
  spans: ServerSpan[];
  /** Whether each server is measured over its own time. If not, all share the time of the log, and its load evenly. */
  isApart: boolean;
  /** Returns the factor from the events of a server to a day; 0 if the log has no duration. */
  perDay: (server: string | undefined) => number;
}

/** The events of a file that was just rotated say little about a rate. */
const MIN_SPAN_MS = 1000;

/** @param given the number of API servers, if the user knows it */
export function serversOf(files: readonly Written[], given?: number): Servers {
  const own = files.filter(({ hasEvent }) => hasEvent);
  const whole = spanOf(own);
  const byName = Map.groupBy(own, ({ server }) => server);
  const named = [...byName].flatMap(([name, some]) =>
    name === undefined ? [] : [{ name, ...spanOf(some) }],
  );
  const timed = named.filter(({ fromMs, toMs }) => toMs >= fromMs);
  // Files that never ran at the same time are rather those of one server: `october/audit.log`, `november/audit.log`.
  const isSerial = timed.length > 1 && !timed.some((a) => timed.some((b) => a !== b && overlap(a, b)));
  const count = given ?? (isSerial ? 1 : Math.max(1, named.length));
  const isApart = count > 1 && count === named.length && !byName.has(undefined);
  const factorOf = ({ fromMs, toMs }: Span): number => (toMs > fromMs ? DAY_MS / (toMs - fromMs) : 0);
  const measured = isApart ? timed.filter(({ fromMs, toMs }) => toMs - fromMs >= MIN_SPAN_MS) : [];
  const factors = new Map<string | undefined, number>(measured.map((one) => [one.name, factorOf(one)]));
  return {
    ...whole,
    count,
    spans: timed.length > 1 ? timed : [],
    isApart,
    perDay: (server) => factors.get(server) ?? factorOf(whole),
  };
}

export function overlap(a: Span, b: Span): boolean {
  return a.fromMs <= b.toMs && b.fromMs <= a.toMs;
}

function spanOf(spans: readonly Span[]): Span {
  return {
    fromMs: spans.reduce((least, { fromMs }) => Math.min(least, fromMs), Infinity),
    toMs: spans.reduce((most, { toMs }) => Math.max(most, toMs), -Infinity),
  };
}
