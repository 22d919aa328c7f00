import type { Evaluator } from '../../../policy/evaluate.ts';
import { LEVELS } from '../../../policy/types.ts';
import { activitiesOf, scaled } from './activities.ts';
import { gapsBetween } from '../model/gaps.ts';
import type { RecordedFile, RecordedLog } from '../count/log-reader.ts';
import { seenOf, sumOf } from '../model/outcome.ts';
import { coveredShare } from './reliability.ts';
import {
  REQUESTERS,
  type DailyOutput,
  type LogSummary,
  type OtherFiles,
  type Timeline,
  type Volume,
} from '../model/result.ts';
import { keepFor, retentionOf, type LogLimits } from './retention.ts';
import type { Period, Row } from '../model/row.ts';
import type { Servers } from '../count/servers.ts';
import { compareText } from '../model/strings.ts';
import { seriesOf, type TimeAxis } from '../model/time-series.ts';

interface Item {
  row: Row;
}

export interface DailyOptions {
  /** Limits of the log files of one API server. */
  limits?: LogLimits;
  /** The number of days to keep the log. */
  keepDays?: number | undefined;
  pricePerGb?: number | undefined;
}

/** Kubernetes has four stages, but a log can contain anything. */
const MAX_STAGES = 20;

/** Describes the log itself, whatever the policies. */
export function summaryOf(
  log: RecordedLog,
  servers: Servers,
  axis: TimeAxis,
  options: DailyOptions,
): Omit<LogSummary, 'bodiesFrom' | 'recordedWith'> {
  const all = log.table.rows.map((row) => ({ row }));
  const { fromMs, toMs, spans } = servers;
  const eventsBy = <Key>(keyOf: (row: Row) => Key): (readonly [Key, number])[] =>
    [...Map.groupBy(all, ({ row }) => keyOf(row))].map(([key, some]) => [key, seenOf(some).events]);
  const stages = eventsBy(({ stage }) => stage).slice(0, MAX_STAGES);
  const levels = eventsBy(({ level }) => level).sort(([a], [b]) => a - b);
  const gaps = gapsBetween(log.files);
  const joinedFiles = log.files.flatMap(({ name: file, joinedLogs }) => {
    const line = joinedLogs.findSecondLog();
    return line === undefined ? [] : [{ file, line }];
  });
  return {
    files: log.files.map(({ name }) => name),
    bytes: log.bytes,
    recorded: seenOf(all),
    duplicates: log.duplicates,
    foreign: foreignIn(log.files),
    otherFiles: otherFilesOf(log.files),
    wrappers: Object.fromEntries(log.wrappers),
    problems: log.problems,
    ...(toMs >= fromMs && { fromMs, toMs }),
    covered: coveredOf(all, servers, axis),
    ...(gaps.length > 0 && { gaps }),
    ...(joinedFiles.length > 0 && { joinedFiles }),
    stages: Object.fromEntries(stages.sort(([a], [b]) => compareText(a, b))),
    levels: Object.fromEntries(levels.map(([level, events]) => [LEVELS[level] ?? '', events])),
    ambiguous: log.ambiguous,
    truncated: seenOf(all.filter(({ row }) => row.isTruncated)).events,
    apiServers: servers.count,
    ...(spans.length > 0 && { serverSpans: spans }),
    ...(servers.isApart && { isMeasuredApart: true as const }),
    activities: activitiesOf(all, servers),
    timeline: timelineOf(all, axis, ({ bytes }) => bytes),
    ...dailyOutput(all, seenOf, servers, options),
  };
}

function foreignIn(files: readonly RecordedFile[]): number {
  return files.reduce((lines, { foreign }) => lines + foreign, 0);
}

function otherFilesOf(files: readonly RecordedFile[]): OtherFiles[] {
  const others = files.filter(({ hasEvent }) => !hasEvent);
  return [...Map.groupBy(others, ({ hint }) => hint?.answer).values()].flatMap((some) => {
    const hint = some[0]?.hint;
    return hint ? [{ files: some.map(({ name }) => name), lines: foreignIn(some), ...hint }] : [];
  });
}

/** Returns the rows that the recording policy would have written differently. */
export function disagreeingRows(rows: readonly Row[], recorder: Evaluator): Item[] {
  return rows.flatMap((row) => {
    const { level, omitStages } = recorder(row.request);
    return level !== LEVELS[row.level] || omitStages.includes(row.stage) ? [{ row }] : [];
  });
}

/** Splits rows into the parts that are measured over their own time. */
function byServer<One extends Item>(
  items: readonly One[],
  servers: Servers,
): { some: One[]; perDay: number }[] {
  const parts = Map.groupBy(items, ({ row }) => servers.serverOf(row.source)).values();
  return [...parts].map((some) => ({ some, perDay: servers.perDay(some[0]?.row.source ?? '') }));
}

/** Returns the share of the time that is no gap. The gaps of a server count as much as it writes. */
function coveredOf(all: readonly Item[], servers: Servers, axis: TimeAxis): number {
  const parts = byServer(all, servers).map(({ some, perDay }) => {
    const series = seriesOf(some, axis, ({ events }) => events);
    const own = series.slice(series.findIndex(Boolean), series.findLastIndex(Boolean) + 1);
    return { share: coveredShare(own), weight: seenOf(some).bytes * (perDay || 1) };
  });
  const timed = parts.filter(({ share }) => share > 0);
  if (timed.length < 2) return timed[0]?.share ?? 0;
  const withoutGaps = timed.reduce((sum, { share, weight }) => sum + weight / share, 0);
  return timed.reduce((sum, { weight }) => sum + weight, 0) / withoutGaps;
}

/** Adds up the rates of the API servers. Log files must be large enough for the busiest one. */
export function dailyOutput<One extends Item>(
  items: readonly One[],
  volumeOf: (some: readonly One[]) => Volume,
  servers: Servers,
  { limits = {}, keepDays, pricePerGb }: DailyOptions,
): DailyOutput {
  if (!(servers.toMs > servers.fromMs)) return {};
  const rates = byServer(items, servers).map(({ some, perDay }) => scaled(volumeOf(some), perDay));
  const perDay = sumOf(rates);
  const busiest = servers.isApart
    ? Math.max(0, ...rates.map(({ bytes }) => bytes))
    : perDay.bytes / servers.count;
  return {
    perDay,
    ...retentionOf(busiest, limits),
    ...(keepDays !== undefined && { keep: keepFor(keepDays, busiest, limits.maxSize) }),
    ...(pricePerGb !== undefined && { costPerDay: (perDay.bytes / 1e9) * pricePerGb }),
  };
}

export function timelineOf<One extends Item>(
  items: readonly One[],
  axis: TimeAxis,
  bytesOf: (period: Period, item: One) => number,
): Timeline {
  const groups = Map.groupBy(items, ({ row }) => row.requester);
  const series = REQUESTERS.map((one) => [one, seriesOf(groups.get(one) ?? [], axis, bytesOf)] as const);
  return {
    startMs: axis.startMs,
    bucketMs: axis.bucketMs,
    bytes: Array.from({ length: axis.buckets }, (_, at) =>
      series.reduce((sum, [, own]) => sum + (own[at] ?? 0), 0),
    ),
    byRequester: Object.fromEntries(series) as Record<(typeof REQUESTERS)[number], number[]>,
  };
}
