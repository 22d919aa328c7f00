import { findAccount } from '../../../analysis/request-space/accounts.ts';
import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { findResource } from '../../../policy/resource-name.ts';
import { LEVELS, type Level } from '../../../policy/types.ts';
import { formatActor } from '../model/actors.ts';
import { isSuspicious } from '../model/security-relevant.ts';
import { readResponses, sumResponses } from '../model/failures.ts';
import { type EvaluatedRow, sumRecorded, sumVolumes, sumWritten } from '../model/outcome.ts';
import type { Activity, Cell, Count, Share, Volume } from '../model/result.ts';
import type { Row } from '../model/row.ts';
import type { Servers } from '../count/servers.ts';
import { compareCodeUnits } from '../model/strings.ts';

/** A row of the log itself, or one under a policy. */
type ActivityRow = Pick<EvaluatedRow, 'row'> | EvaluatedRow;

const isEvaluated = (some: readonly ActivityRow[]): some is EvaluatedRow[] =>
  some.every((one) => 'decision' in one);
const sumOutput = (some: readonly ActivityRow[]): Volume =>
  isEvaluated(some) ? sumWritten(some) : sumRecorded(some);

/** Returns who does what, by what is written of it. The list is complete. */
export function listActivities(all: readonly ActivityRow[], servers: Servers): Activity[] {
  const toKey = ({ row }: ActivityRow): string =>
    JSON.stringify([row.who, row.impersonatedUser, row.person, row.requester, row.verb, row.resource]);
  const toSortKey = (one: Activity): string => `${formatActor(one)} ${one.verb} ${one.resource}`;
  return [...Map.groupBy(all, toKey).values()]
    .flatMap((some) => (some[0] ? [buildActivity(some[0].row, some, servers)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes ||
        b.seen.bytes - a.seen.bytes ||
        compareCodeUnits(toSortKey(a), toSortKey(b)),
    );
}

function buildActivity(first: Row, some: readonly ActivityRow[], servers: Servers): Activity {
  const { who, impersonatedUser, person, requester, verb, resource } = first;
  const seen = sumRecorded(some);
  const countEvents = (predicate: (row: Row) => boolean): number =>
    sumRecorded(some.filter(({ row }) => predicate(row))).events;
  const dryRuns = countEvents(({ isDryRun }) => isDryRun);
  const topObject = findMajority(
    some.map(({ row }) => row.topObject),
    seen.events,
  );
  const topNode =
    requester === 'node' &&
    findMajority(
      some.map(({ row }) => row.topUser),
      seen.events,
    );
  const daily = some.map((one) => scaleVolume(sumOutput([one]), servers.perDay(one.row.source)));
  return {
    who,
    ...(impersonatedUser !== undefined && { impersonatedUser }),
    ...(person !== undefined && { person }),
    requester,
    verb,
    resource,
    seen,
    evidence: countEvents((row) => row.isEnd && isSuspicious(row)),
    written: sumOutput(some),
    rules: isEvaluated(some) ? countByRule(some) : [],
    ...(servers.toMs > servers.fromMs && { perDay: sumVolumes(daily) }),
    ...(dryRuns > 0 && { dryRuns }),
    ...(topObject && { topObject }),
    ...(topNode && { topNode }),
    ...sumResponses(some.map(({ row }) => readResponses(row))),
  };
}

export function scaleVolume({ events, bytes }: Volume, factor: number): Volume {
  return { events: events * factor, bytes: bytes * factor };
}

/** Fewer events are no loop. */
const MIN_MAJORITY_EVENTS = 20;

/** Returns the name that has more than half of all events, if there is one. */
export function findMajority(parts: readonly Share[], all: number): Share | undefined {
  if (all < MIN_MAJORITY_EVENTS) return undefined;
  return [...Map.groupBy(parts, ({ name }) => name)]
    .map(([name, some]) => ({ name, events: some.reduce((sum, { events }) => sum + events, 0) }))
    .find(({ name, events }) => name !== '' && events * 2 > all);
}

function countByRule(some: readonly EvaluatedRow[]): Activity['rules'] {
  return [...Map.groupBy(some, ({ decision }) => decision.rule)]
    .sort(([a], [b]) => a - b)
    .map(([rule, own]) => ({ rule, events: sumRecorded(own).events }));
}

/** Returns `jane get pods`, with the name that audit rules see. */
export function formatActivityKey({
  who,
  verb,
  resource,
}: Pick<Activity, 'who' | 'verb' | 'resource'>): string {
  return `${who} ${verb} ${resource}`;
}

/** Nodes count as one. */
export const ANY_NODE = 'system:node:any';

type ActivityKey = Pick<Activity, 'who' | 'requester' | 'verb' | 'resource'>;

/** Returns a request like those of an activity, whose namespaces and names are not counted. */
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

const MAX_TOP = 10;

/** Returns the names with the largest volume in a rule: what it writes, or what it drops if its level is None. */
export function listTopNames(
  evaluated: readonly EvaluatedRow[],
  level: Level,
  formatActivityKey: (row: Row) => string,
): Count[] {
  return [...Map.groupBy(evaluated, ({ row }) => formatActivityKey(row))]
    .map(([name, some]) => ({ name, ...(level === 'None' ? sumRecorded(some) : sumWritten(some)) }))
    .filter(({ events }) => events > 0)
    .sort((a, b) => b.bytes - a.bytes || b.events - a.events || compareCodeUnits(a.name, b.name))
    .slice(0, MAX_TOP);
}

/** Sums up by verb and resource, for the heat map. The list is complete. */
export function buildCells(evaluated: readonly EvaluatedRow[]): Cell[] {
  return [...Map.groupBy(evaluated, ({ row }) => row.kind).values()]
    .flatMap((some) => (some[0] ? [buildCell(some[0].row, some)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes ||
        b.seen - a.seen ||
        compareCodeUnits(a.resource, b.resource) ||
        compareCodeUnits(a.verb, b.verb),
    );
}

function buildCell({ verb, resource }: Row, some: readonly EvaluatedRow[]): Cell {
  const levels = Object.fromEntries(LEVELS.map((level) => [level, 0])) as Record<Level, number>;
  for (const { row, outcome } of some) levels[outcome?.level ?? 'None'] += row.sums.events;
  return {
    verb,
    resource,
    seen: sumRecorded(some).events,
    written: sumWritten(some),
    levels,
    rules: countByRule(some),
  };
}
