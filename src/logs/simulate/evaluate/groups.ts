import { formatList, formatNumber } from '../../../text/format.ts';
import { findMajority } from './activities.ts';
import { formatActor, OTHER } from '../model/actors.ts';
import { formatFailures, listFailureCodes, type ResponseStats } from '../model/failures.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, Volume } from '../model/result.ts';

/** A group of machine accounts with the same activity. Human users, nodes and dominant accounts are placed in separate groups. */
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

/** If more than this many sessions of one account perform the same activity, they are merged into one row. */
const MAX_SESSIONS = 10;

/** Returns the activities whose sessions appear to be automated, such as a pipeline that opens a new session for each run. */
export function findBotSessions<T extends NamedActivity>(activities: readonly T[]): Set<T> {
  const similar = Map.groupBy(activities, ({ who, verb, resource }) => JSON.stringify([who, verb, resource]));
  const countSessions = (group: readonly T[]) => new Set(group.flatMap(({ person }) => person ?? [])).size;
  return new Set([...similar.values()].filter((group) => countSessions(group) > MAX_SESSIONS).flat());
}

/** Groups similar activities, largest group first. */
export function groupActivities(activities: readonly Activity[]): ActivityGroup[] {
  const automated = findBotSessions(activities);
  const similar = Map.groupBy(activities, (activity) => {
    const { requester, verb, resource, rules } = activity;
    const actor = automated.has(activity)
      ? activity.who
      : (requester === 'person' || requester === 'node') && formatActor(activity);
    return JSON.stringify([
      actor,
      verb,
      resource,
      rules.map(({ rule }) => rule),
      listFailureCodes(activity)[0],
    ]);
  });
  return [...similar.values()]
    .flatMap((group) => {
      const all = toActivityGroup(group);
      const [first, others] = [toActivityGroup(group.slice(0, 1)), group.slice(1)];
      const isDominant = others.length > 0 && first.seen.bytes * 2 > all.seen.bytes;
      return isDominant ? [first, toActivityGroup(others)] : [all];
    })
    .sort((a, b) => b.written.bytes - a.written.bytes || b.seen.bytes - a.seen.bytes);
}

export function listDecidingRules(activities: readonly Activity[]): number[] {
  return [...new Set(activities.flatMap(({ rules }) => rules.map(({ rule }) => rule)))].sort((a, b) => a - b);
}

type NamedActivity = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'verb' | 'resource'> &
  ResponseStats;

export interface ActivityLabels {
  /** Formats the accounts, for example `ci:deployer and 2 more`. */
  who: (activities: readonly NamedActivity[]) => string;
  /** Formats the verbs and resources, for example `get deployments`. */
  what: (activities: readonly NamedActivity[]) => string;
  /** Summarizes the verbs and resources, for example `get and list 150 kinds`. */
  kinds: (activities: readonly NamedActivity[]) => string;
}

/** Beyond these limits, resources and verbs are shown as a count instead of a list. */
const MAX_LISTED_KINDS = 10;
const MAX_LISTED_VERBS = 3;

/** Creates label functions that shorten user and resource names wherever the short form is unambiguous in this log. */
export function createActivityLabels(log: { activities: readonly NamedActivity[] }): ActivityLabels {
  const { activities } = log;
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
  const describe = (group: readonly NamedActivity[], maxListed: number): string => {
    const verbs = [...new Set(group.map(({ verb }) => verb))];
    const kinds = [...new Set(group.map(({ resource }) => kind(resource)))];
    if (kinds.length <= maxListed) return `${formatList(verbs)} ${formatList(kinds)}`;
    const atLeast = kinds.some((name) => name.includes(OTHER)) ? 'at least ' : '';
    const actions = verbs.length > MAX_LISTED_VERBS ? `${verbs.length} verbs on` : formatList(verbs.sort());
    return `${actions} ${atLeast}${formatNumber(kinds.length)} kinds`;
  };
  return {
    who: (group) => {
      const actors = new Set(group.map(actor));
      // `OTHER` represents an unknown number of merged accounts, so the count is a lower bound.
      const atLeast = actors.size > 1 && actors.delete(OTHER) ? 'at least ' : '';
      const [first = ''] = actors;
      const others = actors.size - (atLeast ? 0 : 1);
      return others <= 0 ? first : `${first} and ${atLeast}${formatNumber(others)} more`;
    },
    what: (group) => describe(group, MAX_LISTED_KINDS) + formatFailures(group),
    kinds: (group) => describe(group, 1) + formatFailures(group),
  };
}

/** Returns a label such as `ci:deployer and 2 more get deployments`, or an empty string if there are no activities. */
export function describeActivities({ who, what }: ActivityLabels, activities: readonly Activity[]): string {
  return activities.length === 0 ? '' : `${who(activities)} ${what(activities)}`;
}

/** Returns a suffix such as `, mostly gitops/checkout` if most of a group's events involve one object or node, or are dry runs. */
export function describeMajority({ activities, seen }: ActivityGroup): string {
  const findTop = (part: 'topObject' | 'topNode') =>
    findMajority(
      activities.flatMap((activity) => activity[part] ?? []),
      seen.events,
    );
  const [object, node] = [findTop('topObject'), findTop('topNode')];
  const dryRuns = activities.reduce((sum, activity) => sum + (activity.dryRuns ?? 0), 0);
  return [
    object && `, mostly ${object.name}`,
    node && `, mostly by ${node.name}`,
    dryRuns * 2 > seen.events ? `, ${dryRuns === seen.events ? 'only' : 'mostly'} dry runs` : '',
  ].join('');
}

type NameShortener = (name: string) => string;

function createShortener(names: readonly string[], shorten: NameShortener): NameShortener {
  const meanings = Map.groupBy(new Set(names), shorten);
  return (name) => (meanings.get(shorten(name))?.length === 1 ? shorten(name) : name);
}
