import { OTHER } from '../model/actors.ts';
import type { ServerSpan } from '../model/result.ts';

const DAY_MS = 86_400_000;
const DATE = /[-._]?(?<!\d)20\d\d[-/]?[01]\d[-/]?[0-3]\d(?:T[\d.-]*\d)?/g;
/** CloudWatch exports a log stream as files with names such as `000000.gz`. */
const FILE_SUFFIX = /(?:audit|(?<![^/])\d{6})?(?:\.(?:log|jsonl?|txt|gz|zst)(?![a-z])[^/]*)?$/i;

/**
 * Returns the name shared by all rotated files of one log. For example, both `cp-0/audit.log` and
 * `cp-0/audit-2026-11-24T10-00-00.000.log.gz` map to `cp-0/`. `identifyServers` later determines which sources belong to the same API
 * server.
 */
export function toLogSource(file: string): string {
  return file.replace(DATE, '').replace(FILE_SUFFIX, '');
}

interface TimeSpan {
  fromMs: number;
  toMs: number;
}

/** One file of a log, with the times of its first and last events. Without timestamps, the span is Infinity to -Infinity. */
export interface SourceFile extends TimeSpan {
  /** The result of `toLogSource`, or `OTHER` if the log has too many sources. */
  source: string;
  /** The number of events, excluding duplicates. */
  events: number;
  /** The number of duplicate events in this file, keyed by the source in which they were first seen. */
  repeats: Map<string, number>;
}

/** The API servers that wrote a log, with the factors that convert their totals to daily figures. */
export interface ServerSet extends TimeSpan {
  count: number;
  spans: ServerSpan[];
  /**
   * Whether each server's rate is computed over that server's time span. Otherwise, all servers are assumed to have equal load throughout.
   */
  isMeasuredApart: boolean;
  /** Returns the API server that wrote a source, or undefined if the source's rate is computed over the whole log. */
  findServer: (source: string) => ServerSpan | undefined;
  /** Returns the factor that converts a source's totals to daily figures, or 0 if the log has no duration. */
  perDay: (source: string) => number;
}

/** A source needs at least this many events and this time span to be treated as a separate API server. */
const MIN_EVENTS = 10;
const MIN_SPAN_MS = 1000;
/** The tolerance for comparing times, as a fraction of the span. It allows a replacement server to start before the old one stops. */
const TOLERANCE = 0.1;

/** @param given the number of API servers, if the user specified it */
export function identifyServers(files: readonly SourceFile[], given?: number): ServerSet {
  const whole = mergeSpans(files);
  const copies = mergeCopies(files).filter(
    (group) => group.reduce((sum, { events }) => sum + events, 0) >= MIN_EVENTS,
  );
  const servers = copies.length === given ? copies : mergeSuccessors(copies, whole);
  const count = given ?? Math.max(1, servers.length);
  const isMeasuredApart = count > 1 && count === servers.length;
  const timed = servers
    .map((group) => ({ group, span: { name: group[0]?.source ?? '', ...mergeSpans(group) } }))
    .filter(({ span }) => measureSpan(span) >= MIN_SPAN_MS);
  const bySource = new Map(
    timed.flatMap(({ group, span }) => group.map(({ source }) => [source, span] as const)),
  );
  const findServer = (source: string): ServerSpan | undefined =>
    isMeasuredApart ? bySource.get(source) : undefined;
  return {
    ...whole,
    count,
    spans: timed.length > 1 ? timed.map(({ span }) => span) : [],
    isMeasuredApart,
    findServer,
    perDay: (source) => {
      const lengthMs = measureSpan(findServer(source) ?? whole);
      return lengthMs > 0 ? DAY_MS / lengthMs : 0;
    },
  };
}

/** Groups files by source. Sources that contain the same events are merged, because they are copies of one log. */
function mergeCopies(files: readonly SourceFile[]): SourceFile[][] {
  if (files.some(({ source }) => source === OTHER)) return [[...files]];
  let groups = [...Map.groupBy(files, ({ source }) => source).values()];
  for (const { source: ownSource, repeats } of files) {
    const isCopy = (group: readonly SourceFile[]) =>
      group.some(({ source }) => source === ownSource || (repeats.get(source) ?? 0) >= MIN_EVENTS);
    if (repeats.size > 0)
      groups = [groups.filter(isCopy).flat(), ...groups.filter((group) => !isCopy(group))];
  }
  return groups;
}

/**
 * Merges consecutive groups of files, such as the parts of an export, or the logs of a server and its replacement. The groups are returned
 * unchanged if any merged group would end before the log does. In that case, a clock is wrong or the files cover different periods.
 */
function mergeSuccessors(groups: readonly SourceFile[][], whole: TimeSpan): readonly SourceFile[][] {
  const servers: SourceFile[][] = [];
  for (const group of groups.toSorted((a, b) => mergeSpans(a).fromMs - mergeSpans(b).fromMs)) {
    const next = mergeSpans(group);
    const before = servers.find((server) => !spansOverlap(mergeSpans(server), next));
    if (before === undefined) servers.push([...group]);
    else before.push(...group);
  }
  return servers.every((server) => whole.toMs - mergeSpans(server).toMs <= TOLERANCE * measureSpan(whole))
    ? servers
    : groups;
}

/** Whether two servers ran concurrently for longer than it takes to replace a server. */
export function spansOverlap(a: TimeSpan, b: TimeSpan): boolean {
  const sharedMs = Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs);
  return sharedMs >= TOLERANCE * Math.min(measureSpan(a), measureSpan(b));
}

function measureSpan({ fromMs, toMs }: TimeSpan): number {
  return toMs - fromMs;
}

function mergeSpans(spans: readonly TimeSpan[]): TimeSpan {
  return {
    fromMs: spans.reduce((least, { fromMs }) => Math.min(least, fromMs), Infinity),
    toMs: spans.reduce((most, { toMs }) => Math.max(most, toMs), -Infinity),
  };
}
