import { formatList, formatNumber } from '../../../text/format.ts';
import { findMajority } from './activities.ts';
import { formatActor, OTHER } from '../model/actors.ts';
import { formatFailures, listFailureCodes, type Responses } from '../model/failures.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, Volume } from '../model/result.ts';

/** Machines that do the same. Each person and the nodes have groups of their own, and so has a machine that makes most of it. */
export interface ActivityGroup {
  activities: readonly Activity[];
  seen: Volume;
  written: Volume;
}

export function toActivityGroup(activities: readonly Activity[]): ActivityGroup {
  return {
    activities,
    seen: sumVolumes(activities.map(({ seen }) => seen)),
    written: sumVolumes(activities.map(({ written }) => written)),
  };
}

/** More sessions of one account that do the same get one row. */
const MAX_SESSIONS = 10;

/** Returns the activities whose sessions are no people: a pipeline opens a new one for each run. */
export function findAutomatedSessions<One extends NamedActivity>(activities: readonly One[]): Set<One> {
  const similar = Map.groupBy(activities, ({ who, verb, resource }) => JSON.stringify([who, verb, resource]));
  const countSessions = (some: readonly One[]) => new Set(some.flatMap(({ person }) => person ?? [])).size;
  return new Set([...similar.values()].filter((some) => countSessions(some) > MAX_SESSIONS).flat());
}

/** Returns the largest groups first. */
export function groupActivities(activities: readonly Activity[]): ActivityGroup[] {
  const automated = findAutomatedSessions(activities);
  const similar = Map.groupBy(activities, (one) => {
    const { requester, verb, resource, rules } = one;
    const actor = automated.has(one)
      ? one.who
      : (requester === 'person' || requester === 'node') && formatActor(one);
    return JSON.stringify([actor, verb, resource, rules.map(({ rule }) => rule), listFailureCodes(one)[0]]);
  });
  return [...similar.values()]
    .flatMap((some) => {
      const all = toActivityGroup(some);
      const [first, others] = [toActivityGroup(some.slice(0, 1)), some.slice(1)];
      const isDominant = others.length > 0 && first.seen.bytes * 2 > all.seen.bytes;
      return isDominant ? [first, toActivityGroup(others)] : [all];
    })
    .sort((a, b) => b.written.bytes - a.written.bytes || b.seen.bytes - a.seen.bytes);
}

/** Returns the rules that decide about a group. */
export function listDecidingRules(activities: readonly Activity[]): number[] {
  return [...new Set(activities.flatMap(({ rules }) => rules.map(({ rule }) => rule)))].sort((a, b) => a - b);
}

type NamedActivity = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'verb' | 'resource'> & Responses;

/** Names a part of activities. */
export interface ActivityLabels {
  /** `ci:deployer and 2 more` */
  who: (activities: readonly NamedActivity[]) => string;
  /** `get deployments` */
  what: (activities: readonly NamedActivity[]) => string;
  /** `get and list 150 kinds` */
  kinds: (activities: readonly NamedActivity[]) => string;
}

/** More resources, and more verbs on them, are counted instead of listed. */
const MAX_LISTED_KINDS = 10;
const MAX_LISTED_VERBS = 3;

/** Shortens names if they then still mean only one user or resource of the log. */
export function createActivityLabels({
  activities,
}: {
  activities: readonly NamedActivity[];
}): ActivityLabels {
  const user = createShortener(
    activities.flatMap(({ who, impersonatedUser = who }) => [who, impersonatedUser]),
    (name) => name.replace(/^system:serviceaccount:/, ''),
  );
  const kind = createShortener(
    activities.map(({ resource }) => resource),
    (name) => (name.startsWith('/') ? name : name.replace(/\.[^/]*/, '')),
  );
  const actor = ({ who, impersonatedUser, person }: NamedActivity): string =>
    formatActor({
      who: user(who),
      person,
      ...(impersonatedUser !== undefined && { impersonatedUser: user(impersonatedUser) }),
    });
  const describe = (some: readonly NamedActivity[], maxListed: number): string => {
    const verbs = [...new Set(some.map(({ verb }) => verb))];
    const kinds = [...new Set(some.map(({ resource }) => kind(resource)))];
    if (kinds.length <= maxListed) return `${formatList(verbs)} ${formatList(kinds)}`;
    const atLeast = kinds.some((name) => name.includes(OTHER)) ? 'at least ' : '';
    const actions = verbs.length > MAX_LISTED_VERBS ? `${verbs.length} verbs on` : formatList(verbs.sort());
    return `${actions} ${atLeast}${formatNumber(kinds.length)} kinds`;
  };
  return {
    who: (some) => {
      const actors = new Set(some.map(actor));
      // A full table has folded an unknown number of accounts into this one.
      const atLeast = actors.size > 1 && actors.delete(OTHER) ? 'at least ' : '';
      const [first = ''] = actors;
      const others = actors.size - (atLeast ? 0 : 1);
      return others <= 0 ? first : `${first} and ${atLeast}${formatNumber(others)} more`;
    },
    what: (some) => describe(some, MAX_LISTED_KINDS) + formatFailures(some),
    kinds: (some) => describe(some, 1) + formatFailures(some),
  };
}

/** Returns `ci:deployer and 2 more get deployments`; an empty text for nothing. */
export function describeActivities({ who, what }: ActivityLabels, activities: readonly Activity[]): string {
  return activities.length === 0 ? '' : `${who(activities)} ${what(activities)}`;
}

/** Returns `, mostly gitops/checkout` if one object or node has most events of a group, and names dry runs. Can be empty. */
export function describeMajority({ activities, seen }: ActivityGroup): string {
  const findTop = (part: 'topObject' | 'topNode') =>
    findMajority(
      activities.flatMap((one) => one[part] ?? []),
      seen.events,
    );
  const [object, node] = [findTop('topObject'), findTop('topNode')];
  const dryRuns = activities.reduce((sum, one) => sum + (one.dryRuns ?? 0), 0);
  return [
    object && `, mostly ${object.name}`,
    node && `, mostly by ${node.name}`,
    dryRuns * 2 > seen.events ? `, ${dryRuns === seen.events ? 'only' : 'mostly'} dry runs` : '',
  ].join('');
}

function createShortener(
  names: readonly string[],
  shorten: (name: string) => string,
): (name: string) => string {
  const meanings = Map.groupBy(new Set(names), shorten);
  return (name) => (meanings.get(shorten(name))?.length === 1 ? shorten(name) : name);
}
