import { accountOf } from '../../../analysis/request-space/accounts.ts';
import { NO_USER } from '../../../analysis/request-space/describe.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { findResource } from '../../../policy/resource-name.ts';
import { LEVELS, type Level } from '../../../policy/types.ts';
import { actorOf } from '../model/actors.ts';
import { isSuspicious } from '../model/security-relevant.ts';
import { readResponses, sumResponses } from '../model/failures.ts';
import { type EvaluatedRow, seenOf, sumOf, writtenOf } from '../model/outcome.ts';
import type { Activity, Cell, Count, Share, Volume } from '../model/result.ts';
import type { Row } from '../model/row.ts';
import type { Servers } from '../count/servers.ts';
import { compareText } from '../model/strings.ts';

/** A row of the log itself, or one under a policy. */
type Listed = Pick<EvaluatedRow, 'row'> | EvaluatedRow;

const isEvaluated = (some: readonly Listed[]): some is EvaluatedRow[] =>
  some.every((one) => 'decision' in one);
const volumeOf = (some: readonly Listed[]): Volume => (isEvaluated(some) ? writtenOf(some) : seenOf(some));

/** Returns who does what, by what is written of it. The list is complete. */
export function activitiesOf(all: readonly Listed[], servers: Servers): Activity[] {
  const keyOf = ({ row }: Listed): string =>
    JSON.stringify([row.who, row.impersonatedUser, row.person, row.requester, row.verb, row.resource]);
  const textOf = (one: Activity): string => `${actorOf(one)} ${one.verb} ${one.resource}`;
  return [...Map.groupBy(all, keyOf).values()]
    .flatMap((some) => (some[0] ? [activityOf(some[0].row, some, servers)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes || b.seen.bytes - a.seen.bytes || compareText(textOf(a), textOf(b)),
    );
}

function activityOf(first: Row, some: readonly Listed[], servers: Servers): Activity {
  const { who, impersonatedUser, person, requester, verb, resource } = first;
  const seen = seenOf(some);
  const eventsWith = (holds: (row: Row) => boolean): number =>
    seenOf(some.filter(({ row }) => holds(row))).events;
  const dryRuns = eventsWith(({ isDryRun }) => isDryRun);
  const topObject = majorityOf(
    some.map(({ row }) => row.topObject),
    seen.events,
  );
  const topNode =
    requester === 'node' &&
    majorityOf(
      some.map(({ row }) => row.topUser),
      seen.events,
    );
  const daily = some.map((one) => scaled(volumeOf([one]), servers.perDay(one.row.source)));
  return {
    who,
    ...(impersonatedUser !== undefined && { impersonatedUser }),
    ...(person !== undefined && { person }),
    requester,
    verb,
    resource,
    seen,
    evidence: eventsWith((row) => row.isEnd && isSuspicious(row)),
    written: volumeOf(some),
    rules: isEvaluated(some) ? rulesOf(some) : [],
    ...(servers.toMs > servers.fromMs && { perDay: sumOf(daily) }),
    ...(dryRuns > 0 && { dryRuns }),
    ...(topObject && { topObject }),
    ...(topNode && { topNode }),
    ...sumResponses(some.map(({ row }) => readResponses(row))),
  };
}

export function scaled({ events, bytes }: Volume, factor: number): Volume {
  return { events: events * factor, bytes: bytes * factor };
}

/** Fewer events are no loop. */
const MIN_MAJORITY_EVENTS = 20;

/** Returns the name that has more than half of all events, if there is one. */
export function majorityOf(parts: readonly Share[], all: number): Share | undefined {
  if (all < MIN_MAJORITY_EVENTS) return undefined;
  return [...Map.groupBy(parts, ({ name }) => name)]
    .map(([name, some]) => ({ name, events: some.reduce((sum, { events }) => sum + events, 0) }))
    .find(({ name, events }) => name !== '' && events * 2 > all);
}

function rulesOf(some: readonly EvaluatedRow[]): Activity['rules'] {
  return [...Map.groupBy(some, ({ decision }) => decision.rule)]
    .sort(([a], [b]) => a - b)
    .map(([rule, own]) => ({ rule, events: seenOf(own).events }));
}

/** Returns `jane get pods`, with the name that audit rules see. */
export function nameOf({ who, verb, resource }: Pick<Activity, 'who' | 'verb' | 'resource'>): string {
  return `${who} ${verb} ${resource}`;
}

/** Nodes count as one. */
export const ANY_NODE = 'system:node:any';

type Requested = Pick<Activity, 'who' | 'requester' | 'verb' | 'resource'>;

/** Returns a request like those of an activity, whose namespaces and names are not counted. */
export function requestOf({ who, requester, verb, resource: text }: Requested): RequestAttributes {
  const isResourceRequest = !text.startsWith('/');
  const { resource, subresource, group } = findResource(isResourceRequest ? text : '');
  const user = who === NO_USER ? null : requester === 'node' ? ANY_NODE : who;
  return {
    user,
    groups: user === null ? [] : (accountOf(user)?.groups ?? []),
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
export function topOf(
  evaluated: readonly EvaluatedRow[],
  level: Level,
  nameOf: (row: Row) => string,
): Count[] {
  return [...Map.groupBy(evaluated, ({ row }) => nameOf(row))]
    .map(([name, some]) => ({ name, ...(level === 'None' ? seenOf(some) : writtenOf(some)) }))
    .filter(({ events }) => events > 0)
    .sort((a, b) => b.bytes - a.bytes || b.events - a.events || compareText(a.name, b.name))
    .slice(0, MAX_TOP);
}

/** Sums up by verb and resource, for the heat map. The list is complete. */
export function cellsOf(evaluated: readonly EvaluatedRow[]): Cell[] {
  return [...Map.groupBy(evaluated, ({ row }) => row.kind).values()]
    .flatMap((some) => (some[0] ? [cellOf(some[0].row, some)] : []))
    .sort(
      (a, b) =>
        b.written.bytes - a.written.bytes ||
        b.seen - a.seen ||
        compareText(a.resource, b.resource) ||
        compareText(a.verb, b.verb),
    );
}

function cellOf({ verb, resource }: Row, some: readonly EvaluatedRow[]): Cell {
  const levels = Object.fromEntries(LEVELS.map((level) => [level, 0])) as Record<Level, number>;
  for (const { row, outcome } of some) levels[outcome?.level ?? 'None'] += row.sums.events;
  return {
    verb,
    resource,
    seen: seenOf(some).events,
    written: writtenOf(some),
    levels,
    rules: rulesOf(some),
  };
}
