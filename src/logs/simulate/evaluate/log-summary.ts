import type { Evaluator } from '../../../policy/evaluate.ts';
import { LEVELS } from '../../../policy/types.ts';
import { listActivities, scaleVolume } from './activities.ts';
import { findFileGaps } from '../model/gaps.ts';
import type { RecordedFile, RecordedLog } from '../count/log-reader.ts';
import { sumRecorded, sumVolumes } from '../model/outcome.ts';
import { computeCoveredShare } from './reliability.ts';
import {
  REQUESTERS,
  type DailyOutput,
  type LogSummary,
  type OtherFiles,
  type Timeline,
  type Volume,
} from '../model/result.ts';
import { planLogRotation, computeRetention, type LogLimits } from './retention.ts';
import type { Period, Row } from '../model/row.ts';
import type { ServerSet } from '../count/servers.ts';
import { compareStrings } from '../model/strings.ts';
import { buildSeries, type TimeAxis } from '../model/time-series.ts';

interface RowItem {
  row: Row;
}

export interface DailyOptions {
  limits?: LogLimits;
  keepDays?: number | undefined;
  pricePerGb?: number | undefined;
}

/** Kubernetes defines only four stages, but a log can contain arbitrary values. */
const MAX_STAGES = 20;

export function summarizeLog(
  log: RecordedLog,
  servers: ServerSet,
  axis: TimeAxis,
  options: DailyOptions,
): Omit<LogSummary, 'bodiesFrom' | 'recordedWith'> {
  const all = log.table.rows.map((row) => ({ row }));
  const { fromMs, toMs, spans } = servers;
  const countEventsBy = <Key>(getKey: (row: Row) => Key): (readonly [Key, number])[] =>
    [...Map.groupBy(all, ({ row }) => getKey(row))].map(([key, rows]) => [key, sumRecorded(rows).events]);
  const stages = countEventsBy(({ stage }) => stage).slice(0, MAX_STAGES);
  const levels = countEventsBy(({ level }) => level).sort(([a], [b]) => a - b);
  const gaps = findFileGaps(log.files);
  const joinedFiles = log.files.flatMap(({ name: file, joinedLogs }) => {
    const line = joinedLogs.findSecondLog();
    return line === undefined ? [] : [{ file, line }];
  });
  return {
    files: log.files.map(({ name }) => name),
    bytes: log.bytes,
    recorded: sumRecorded(all),
    duplicates: log.duplicates,
    foreign: countNonEventLines(log.files),
    otherFiles: listOtherFiles(log.files),
    wrappers: Object.fromEntries(log.wrappers),
    ...(log.clusters.hasSeveral && { clusters: log.clusters.list() }),
    problems: log.problems,
    ...(toMs >= fromMs && { fromMs, toMs }),
    covered: computeCoverage(all, servers, axis),
    ...(gaps.length > 0 && { gaps }),
    ...(joinedFiles.length > 0 && { joinedFiles }),
    stages: Object.fromEntries(stages.sort(([a], [b]) => compareStrings(a, b))),
    levels: Object.fromEntries(levels.map(([level, events]) => [LEVELS[level] ?? '', events])),
    ambiguous: log.ambiguous,
    truncated: sumRecorded(all.filter(({ row }) => row.isTruncated)).events,
    apiServers: servers.count,
    ...(spans.length > 0 && { serverSpans: spans }),
    ...(servers.isMeasuredApart && { isMeasuredApart: true as const }),
    activities: listActivities(all, servers),
    timeline: buildTimeline(all, axis, ({ bytes }) => bytes),
    ...computeDailyOutput(all, sumRecorded, servers, options),
  };
}

function countNonEventLines(files: readonly RecordedFile[]): number {
  return files.reduce((lines, { foreign }) => lines + foreign, 0);
}

function listOtherFiles(files: readonly RecordedFile[]): OtherFiles[] {
  const others = files.filter(({ hasEvent }) => !hasEvent);
  return [...Map.groupBy(others, ({ hint }) => hint?.answer).values()].flatMap((group) => {
    const hint = group[0]?.hint;
    return hint ? [{ files: group.map(({ name }) => name), lines: countNonEventLines(group), ...hint }] : [];
  });
}

export function findMismatchedRows(rows: readonly Row[], recorder: Evaluator): RowItem[] {
  return rows.flatMap((row) => {
    const { level, omitStages } = recorder(row.request);
    return level !== LEVELS[row.level] || omitStages.includes(row.stage) ? [{ row }] : [];
  });
}

/** Splits rows by API server, so that each group's daily rate can be computed over that server's time span. */
function splitByServer<T extends RowItem>(
  items: readonly T[],
  servers: ServerSet,
): { group: T[]; perDay: number }[] {
  const parts = Map.groupBy(items, ({ row }) => servers.findServer(row.source)).values();
  return [...parts].map((group) => ({ group, perDay: servers.perDay(group[0]?.row.source ?? '') }));
}

/** Returns the fraction of the time range that is not in a gap. Each API server is weighted by its log volume. */
function computeCoverage(all: readonly RowItem[], servers: ServerSet, axis: TimeAxis): number {
  const parts = splitByServer(all, servers).map(({ group, perDay }) => {
    const series = buildSeries(group, axis, ({ events }) => events);
    const trimmed = series.slice(series.findIndex(Boolean), series.findLastIndex(Boolean) + 1);
    return { share: computeCoveredShare(trimmed), weight: sumRecorded(group).bytes * (perDay || 1) };
  });
  const timed = parts.filter(({ share }) => share > 0);
  if (timed.length < 2) return timed[0]?.share ?? 0;
  const withoutGaps = timed.reduce((sum, { share, weight }) => sum + weight / share, 0);
  return timed.reduce((sum, { weight }) => sum + weight, 0) / withoutGaps;
}

/** Sums the daily rates of all API servers. Retention is computed for the busiest server. */
export function computeDailyOutput<T extends RowItem>(
  items: readonly T[],
  measure: (group: readonly T[]) => Volume,
  servers: ServerSet,
  { limits = {}, keepDays, pricePerGb }: DailyOptions,
): DailyOutput {
  if (!(servers.toMs > servers.fromMs)) return {};
  const rates = splitByServer(items, servers).map(({ group, perDay }) => scaleVolume(measure(group), perDay));
  const perDay = sumVolumes(rates);
  const busiest = servers.isMeasuredApart
    ? Math.max(0, ...rates.map(({ bytes }) => bytes))
    : perDay.bytes / servers.count;
  return {
    perDay,
    ...computeRetention(busiest, limits),
    ...(keepDays !== undefined && { keep: planLogRotation(keepDays, busiest, limits.maxSize) }),
    ...(pricePerGb !== undefined && { costPerDay: (perDay.bytes / 1e9) * pricePerGb }),
  };
}

export function buildTimeline<T extends RowItem>(
  items: readonly T[],
  axis: TimeAxis,
  getBytes: (period: Period, item: T) => number,
): Timeline {
  const groups = Map.groupBy(items, ({ row }) => row.requester);
  const series = REQUESTERS.map(
    (type) => [type, buildSeries(groups.get(type) ?? [], axis, getBytes)] as const,
  );
  return {
    startMs: axis.startMs,
    bucketMs: axis.bucketMs,
    bytes: Array.from({ length: axis.buckets }, (_, at) =>
      series.reduce((sum, [, values]) => sum + (values[at] ?? 0), 0),
    ),
    byRequester: Object.fromEntries(series) as Record<(typeof REQUESTERS)[number], number[]>,
  };
}
