import { trimWildcards } from '../../policy/evaluate.ts';
import type { GroupResources } from '../../policy/types.ts';
import { AUTHENTICATED, UNAUTHENTICATED } from './accounts.ts';
import {
  intersectLists,
  compileCondition,
  intersect,
  type RequestPattern,
  type ResourceTarget,
} from './request-condition.ts';

/**
 * Combines two patterns into one that matches their intersection, or returns undefined if they are disjoint. A rule cannot require two
 * groups at once. If neither group list contains the other, the groups of `inner` are used, so the result is broader than the true
 * intersection.
 */
export function narrowPattern(outer: RequestPattern, inner: RequestPattern): RequestPattern | undefined {
  const [first, other] = [compileCondition(outer), compileCondition(inner)];
  if (first.kind !== undefined && other.kind !== undefined && first.kind !== other.kind) return undefined;
  const targets = first.targets.flatMap((target) =>
    other.targets.flatMap((otherTarget) => intersect(target, otherTarget) ?? []),
  );
  const hasResources = [outer, inner].some(({ resources = [] }) => resources.length > 0);
  const lists = {
    users: intersectLists([inner.users, outer.users]),
    userGroups: narrowGroups(inner.userGroups, outer.userGroups),
    verbs: intersectLists([inner.verbs, outer.verbs]),
    namespaces: intersectLists([inner.namespaces, outer.namespaces]),
    resources: hasResources ? toEntries(targets) : undefined,
    nonResourceURLs: intersectUrls(inner.nonResourceURLs, outer.nonResourceURLs),
  };
  const fields = Object.entries(lists).flatMap(([field, list]) =>
    list ? [[field, [...list]] as const] : [],
  );
  return fields.some(([, list]) => list.length === 0) ? undefined : Object.fromEntries(fields);
}

function narrowGroups(
  inner: readonly string[] = [],
  outer: readonly string[] = [],
): readonly string[] | undefined {
  if (inner.length === 0 || outer.length === 0) return intersectLists([inner, outer]);
  if (!inner.includes(AUTHENTICATED)) return outer.every((group) => inner.includes(group)) ? outer : inner;
  if (outer.includes(AUTHENTICATED)) return inner;
  return outer.filter((group) => group !== UNAUTHENTICATED || inner.includes(group));
}

function toEntries(targets: readonly ResourceTarget[]): GroupResources[] {
  const byEntry = Map.groupBy(targets, ({ apiGroup, names }) => JSON.stringify([apiGroup, names]));
  return [...byEntry.values()].map((entryTargets) => {
    const { apiGroup: group = '*', names } = entryTargets[0] ?? {};
    const resources = [...new Set(entryTargets.map(formatTarget))];
    if (names !== undefined) return { group, resources, resourceNames: [...names] };
    return resources.includes('*') ? { group } : { group, resources };
  });
}

function formatTarget({ resource = '*', subresource = '*' }: ResourceTarget): string {
  return subresource === '' || (resource === '*' && subresource === '*')
    ? resource
    : `${resource}/${subresource}`;
}

function intersectUrls(
  first: readonly string[] = [],
  other: readonly string[] = [],
): readonly string[] | undefined {
  if (first.length === 0 || other.length === 0) return intersectLists([first, other]);
  const isCoveredBy = (urls: readonly string[]) => (url: string) =>
    urls.some((wide) => wide === url || (wide.endsWith('*') && url.startsWith(trimWildcards(wide))));
  return [...new Set([...first.filter(isCoveredBy(other)), ...other.filter(isCoveredBy(first))])];
}
