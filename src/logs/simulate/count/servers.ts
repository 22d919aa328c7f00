import { OTHER } from '../model/actors.ts';
import type { ServerSpan } from '../model/result.ts';

const DAY_MS = 86_400_000;
const DATE = /[-._]?(?<!\d)20\d\d[-/]?[01]\d[-/]?[0-3]\d(?:T[\d.-]*\d)?/g;
/** CloudWatch exports the files of a stream as `000000.gz`. */
const FILE_SUFFIX = /(?:audit|(?<![^/])\d{6})?(?:\.(?:log|jsonl?|txt|gz|zst)(?![a-z])[^/]*)?$/i;

/**
 * Returns the name that the rotated files of one log have in common: `cp-0/` for `cp-0/audit.log` and for
 * `cp-0/audit-2026-11-24T10-00-00.000.log.gz`. Times and events then tell which of these sources are one API server.
 */
export function toLogSource(file: string): string {
  return file.replace(DATE, '').replace(FILE_SUFFIX, '');
}

interface Span {
  fromMs: number;
  toMs: number;
}

/** A file of a log. The times are those of its first and last event, or Infinity and -Infinity. */
export interface SourceFile extends Span {
  /** See `sourceOf`; `OTHER` if the log has too many. */
  source: string;
  /** Without duplicates. */
  events: number;
  /** The number of its duplicates, by the source that had them first. */
  repeats: Map<string, number>;
}

/** The API servers of a log, and how their events become figures a day. */
export interface Servers extends Span {
  count: number;
  /** Empty unless there are several. */
  spans: ServerSpan[];
  /** Whether each server is measured over its own time. If not, all share the time of the log, and its load evenly. */
  isMeasuredApart: boolean;
  /** Returns the server of a source; undefined if it is measured over the time of the log. */
  findServer: (source: string) => ServerSpan | undefined;
  /** Returns the factor from the events of a source to a day; 0 if the log has no duration. */
  perDay: (source: string) => number;
}

/** Fewer events, or those of a shorter time, say nothing about a server. */
const MIN_EVENTS = 10;
const MIN_SPAN_MS = 1000;
/** Times that differ by this share of a span count as equal. A new server starts before the old one ends. */
const TOLERANCE = 0.1;

/** @param given the number of API servers, if the user knows it */
export function identifyServers(files: readonly SourceFile[], given?: number): Servers {
  const whole = mergeSpans(files);
  const copies = mergeCopies(files).filter(
    (some) => some.reduce((sum, { events }) => sum + events, 0) >= MIN_EVENTS,
  );
  const servers = copies.length === given ? copies : mergeSuccessors(copies, whole);
  const count = given ?? Math.max(1, servers.length);
  const isMeasuredApart = count > 1 && count === servers.length;
  const timed = servers
    .map((some) => ({ some, span: { name: some[0]?.source ?? '', ...mergeSpans(some) } }))
    .filter(({ span }) => measureSpan(span) >= MIN_SPAN_MS);
  const bySource = new Map(
    timed.flatMap(({ some, span }) => some.map(({ source }) => [source, span] as const)),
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

/** Groups files by source. Sources that have events in common are copies of one log. */
function mergeCopies(files: readonly SourceFile[]): SourceFile[][] {
  if (files.some(({ source }) => source === OTHER)) return [[...files]];
  let groups = [...Map.groupBy(files, ({ source }) => source).values()];
  for (const { source: own, repeats } of files) {
    const isCopy = (some: readonly SourceFile[]) =>
      some.some(({ source }) => source === own || (repeats.get(source) ?? 0) >= MIN_EVENTS);
    if (repeats.size > 0) groups = [groups.filter(isCopy).flat(), ...groups.filter((some) => !isCopy(some))];
  }
  return groups;
}

/**
 * Joins groups that follow each other: parts of an export, or a server and its replacement. All servers must then run until
 * the log ends. Otherwise a clock is wrong, or the files are of different times, and the groups stay apart.
 */
function mergeSuccessors(groups: readonly SourceFile[][], whole: Span): readonly SourceFile[][] {
  const servers: SourceFile[][] = [];
  for (const group of groups.toSorted((a, b) => mergeSpans(a).fromMs - mergeSpans(b).fromMs)) {
    const next = mergeSpans(group);
    const before = servers.find((some) => !spansOverlap(mergeSpans(some), next));
    if (before === undefined) servers.push([...group]);
    else before.push(...group);
  }
  return servers.every((some) => whole.toMs - mergeSpans(some).toMs <= TOLERANCE * measureSpan(whole))
    ? servers
    : groups;
}

/** Whether two servers ran at the same time, for longer than a replacement takes. */
export function spansOverlap(a: Span, b: Span): boolean {
  const sharedMs = Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs);
  return sharedMs >= TOLERANCE * Math.min(measureSpan(a), measureSpan(b));
}

function measureSpan({ fromMs, toMs }: Span): number {
  return toMs - fromMs;
}

function mergeSpans(spans: readonly Span[]): Span {
  return {
    fromMs: spans.reduce((least, { fromMs }) => Math.min(least, fromMs), Infinity),
    toMs: spans.reduce((most, { toMs }) => Math.max(most, toMs), -Infinity),
  };
}
