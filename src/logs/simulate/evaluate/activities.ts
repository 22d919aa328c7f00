import { findAccount } from '../../../analysis/request-space/accounts.ts';
import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { findResource } from '../../../policy/resource-name.ts';
import { LEVELS, type Level } from '../../../policy/types.ts';
import { formatActor } from '../model/actors.ts';
import { isSuspicious } from '../model/security-relevant.ts';
import { readResponses, sumResponses } from '../model/failures.ts';
import { type EvaluatedRow, sumRecorded, sumVolumes, sumWritten } from '../model/outcome.ts';
import type { Activity, Cell, NamedVolume, NameCount, Volume } from '../model/result.ts';
import type { Row } from '../model/row.ts';
import type { ServerSet } from '../count/servers.ts';
import { compareStrings } from '../model/strings.ts';

type ActivityRow = Pick<EvaluatedRow, 'row'> | EvaluatedRow;

const isEvaluated = (rows: readonly ActivityRow[]): rows is EvaluatedRow[] =>
  rows.every((row) => 'decision' in row);
const sumOutput = (rows: readonly ActivityRow[]): Volume =>
  isEvaluated(rows) ? sumWritten(rows) : sumRecorded(rows);

/** Groups rows into activities, sorted by written bytes in descending order. The list is not truncated. */
export function listActivities(all: readonly ActivityRow[], servers: ServerSet): Activity[] {
  const toKey = ({ row }: ActivityRow): string =>
    JSON.stringify([row.who, row.impersonatedUser, row.person, row.requester, row.verb, row.resource]);
  const toSortKey = (activity: Activity): string =>
    `${formatActor(activity)} ${activity.verb} ${activity.resource}`;
  return [...Map.groupBy(all, toKey).values()]
    .flatMap((rows) => (rows[0] ? [buildActivity(rows[0].row, rows, servers)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes ||
        b.seen.bytes - a.seen.bytes ||
        compareStrings(toSortKey(a), toSortKey(b)),
    );
}

function buildActivity(first: Row, rows: readonly ActivityRow[], servers: ServerSet): Activity {
  const { who, impersonatedUser, person, requester, verb, resource } = first;
  const seen = sumRecorded(rows);
  const countEvents = (predicate: (row: Row) => boolean): number =>
    sumRecorded(rows.filter(({ row }) => predicate(row))).events;
  const dryRuns = countEvents(({ isDryRun }) => isDryRun);
  const topObject = findMajority(
    rows.map(({ row }) => row.topObject),
    seen.events,
  );
  const topNode =
    requester === 'node' &&
    findMajority(
      rows.map(({ row }) => row.topUser),
      seen.events,
    );
  const daily = rows.map((item) => scaleVolume(sumOutput([item]), servers.perDay(item.row.source)));
  return {
    who,
    ...(impersonatedUser !== undefined && { impersonatedUser }),
    ...(person !== undefined && { person }),
    requester,
    verb,
    resource,
    seen,
    evidence: countEvents((row) => row.isEnd && isSuspicious(row)),
    written: sumOutput(rows),
    rules: isEvaluated(rows) ? countByRule(rows) : [],
    ...(servers.toMs > servers.fromMs && { perDay: sumVolumes(daily) }),
    ...(dryRuns > 0 && { dryRuns }),
    ...(topObject && { topObject }),
    ...(topNode && { topNode }),
    ...sumResponses(rows.map(({ row }) => readResponses(row))),
  };
}

export function scaleVolume({ events, bytes }: Volume, factor: number): Volume {
  return { events: events * factor, bytes: bytes * factor };
}

/** With fewer events than this, one dominant object or node is not evidence of a hot loop. */
const MIN_MAJORITY_EVENTS = 20;

/** Returns the name that accounts for more than half of all events, if there is one. */
export function findMajority(parts: readonly NameCount[], all: number): NameCount | undefined {
  if (all < MIN_MAJORITY_EVENTS) return undefined;
  return [...Map.groupBy(parts, ({ name }) => name)]
    .map(([name, shares]) => ({ name, events: shares.reduce((sum, { events }) => sum + events, 0) }))
    .find(({ name, events }) => name !== '' && events * 2 > all);
}

function countByRule(rows: readonly EvaluatedRow[]): Activity['rules'] {
  return [...Map.groupBy(rows, ({ decision }) => decision.rule)]
    .sort(([a], [b]) => a - b)
    .map(([rule, group]) => ({ rule, events: sumRecorded(group).events }));
}

/** Formats an activity as `jane get pods`, using the username that audit rules match against. */
export function toActivityKey({ who, verb, resource }: Pick<Activity, 'who' | 'verb' | 'resource'>): string {
  return `${who} ${verb} ${resource}`;
}

/** A placeholder username that represents all nodes. */
export const ANY_NODE = 'system:node:any';

type ActivityKey = Pick<Activity, 'who' | 'requester' | 'verb' | 'resource'>;

/** Builds a representative request for an activity. Namespace and name are empty, because activities do not track them. */
export function toSampleRequest({ who, requester, verb, resource: text }: ActivityKey): RequestAttributes {
  const isResourceRequest = !text.startsWith('/');
  const { resource, subresource, group } = findResource(isResourceRequest ? text : '');
  const user = who === NO_USER_LABEL ? null : requester === 'node' ? ANY_NODE : who;
  return {
    user,
    groups: user === null ? [] : (findAccount(user)?.groups ?? []),
    verb,
    namespace: '',
    apiVersion: '',
    name: '',
    path: isResourceRequest ? '' : text,
    isResourceRequest,
    resource,
    subresource,
    apiGroup: group,
  };
}

const MAX_TOP_NAMES = 10;

/** Returns the names with the highest volume under a rule. For a None rule, names are ranked by dropped rather than written volume. */
export function listTopNames(
  evaluated: readonly EvaluatedRow[],
  level: Level,
  getName: (row: Row) => string,
): NamedVolume[] {
  return [...Map.groupBy(evaluated, ({ row }) => getName(row))]
    .map(([name, rows]) => ({ name, ...(level === 'None' ? sumRecorded(rows) : sumWritten(rows)) }))
    .filter(({ events }) => events > 0)
    .sort((a, b) => b.bytes - a.bytes || b.events - a.events || compareStrings(a.name, b.name))
    .slice(0, MAX_TOP_NAMES);
}

/** Aggregates rows by verb and resource for the heat map. The list is not truncated. */
export function buildCells(evaluated: readonly EvaluatedRow[]): Cell[] {
  return [...Map.groupBy(evaluated, ({ row }) => row.kind).values()]
    .flatMap((rows) => (rows[0] ? [buildCell(rows[0].row, rows)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes ||
        b.seen - a.seen ||
        compareStrings(a.resource, b.resource) ||
        compareStrings(a.verb, b.verb),
    );
}

function buildCell({ verb, resource }: Row, rows: readonly EvaluatedRow[]): Cell {
  const levels = Object.fromEntries(LEVELS.map((level) => [level, 0])) as Record<Level, number>;
  for (const { row, outcome } of rows) levels[outcome?.level ?? 'None'] += row.sums.events;
  return {
    verb,
    resource,
    seen: sumRecorded(rows).events,
    written: sumWritten(rows),
    levels,
    rules: countByRule(rows),
  };
}
