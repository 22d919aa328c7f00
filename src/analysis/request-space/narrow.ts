import { trimWildcards } from '../../policy/evaluate.ts';
import type { GroupResources } from '../../policy/types.ts';
import { AUTHENTICATED, UNAUTHENTICATED } from './accounts.ts';
import { common, conditionOf, intersect, type RequestPattern, type Target } from './request-condition.ts';

/**
 * Returns the conditions of a rule for the requests that match both patterns; undefined if there are none. A rule cannot ask for two
 * groups at once. If both have some and neither list is within the other, those of `wanted` count, so the result matches more.
 */
export function narrowed(outer: RequestPattern, wanted: RequestPattern): RequestPattern | undefined {
  const [one, other] = [conditionOf(outer), conditionOf(wanted)];
  if (one.kind !== undefined && other.kind !== undefined && one.kind !== other.kind) return undefined;
  const targets = one.targets.flatMap((target) =>
    other.targets.flatMap((each) => intersect(target, each) ?? []),
  );
  const hasResources = [outer, wanted].some(({ resources = [] }) => resources.length > 0);
  const lists = {
    users: common([wanted.users, outer.users]),
    userGroups: narrowerGroups(wanted.userGroups, outer.userGroups),
    verbs: common([wanted.verbs, outer.verbs]),
    namespaces: common([wanted.namespaces, outer.namespaces]),
    resources: hasResources ? entriesOf(targets) : undefined,
    nonResourceURLs: commonUrls(wanted.nonResourceURLs, outer.nonResourceURLs),
  };
  const fields = Object.entries(lists).flatMap(([field, list]) =>
    list ? [[field, [...list]] as const] : [],
  );
  return fields.some(([, list]) => list.length === 0) ? undefined : Object.fromEntries(fields);
}

function narrowerGroups(
  wanted: readonly string[] = [],
  outer: readonly string[] = [],
): readonly string[] | undefined {
  if (wanted.length === 0 || outer.length === 0) return common([wanted, outer]);
  if (!wanted.includes(AUTHENTICATED)) return outer.every((group) => wanted.includes(group)) ? outer : wanted;
  if (outer.includes(AUTHENTICATED)) return wanted;
  return outer.filter((group) => group !== UNAUTHENTICATED || wanted.includes(group));
}

function entriesOf(targets: readonly Target[]): GroupResources[] {
  const byEntry = Map.groupBy(targets, ({ apiGroup, names }) => JSON.stringify([apiGroup, names]));
  return [...byEntry.values()].map((some) => {
    const { apiGroup: group = '*', names } = some[0] ?? {};
    const resources = [...new Set(some.map(nameOf))];
    if (names !== undefined) return { group, resources, resourceNames: [...names] };
    return resources.includes('*') ? { group } : { group, resources };
  });
}

function nameOf({ resource = '*', subresource = '*' }: Target): string {
  return subresource === '' || (resource === '*' && subresource === '*')
    ? resource
    : `${resource}/${subresource}`;
}

function commonUrls(
  one: readonly string[] = [],
  other: readonly string[] = [],
): readonly string[] | undefined {
  if (one.length === 0 || other.length === 0) return common([one, other]);
  const isIn = (urls: readonly string[]) => (url: string) =>
    urls.some((wide) => wide === url || (wide.endsWith('*') && url.startsWith(trimWildcards(wide))));
  return [...new Set([...one.filter(isIn(other)), ...other.filter(isIn(one))])];
}
