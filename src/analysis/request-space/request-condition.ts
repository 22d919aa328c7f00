import { type RequestMatcher, compileRule } from '../../policy/evaluate.ts';
import type { GroupResources, PolicyRule } from '../../policy/types.ts';

/** Selects the requests that a rule with the same fields would match. */
export interface RequestPattern extends Partial<
  Pick<PolicyRule, 'users' | 'userGroups' | 'verbs' | 'resources' | 'namespaces' | 'nonResourceURLs'>
> {
  /** Matches only requests that have a user. */
  hasUser?: boolean;
  /** Matches only requests that failed authentication. Anonymous requests do not count, because they have a user. */
  isUnauthenticated?: boolean;
}

/** A rule or pattern, compiled for repeated queries. */
export interface RequestCondition {
  pattern: RequestPattern;
  /** Undefined if the condition matches both resource and non-resource requests. */
  kind: 'resource' | 'url' | undefined;
  targets: readonly ResourceTarget[];
  /** The number of values in each of the pattern's lists, used to estimate the cost of a search. */
  sizes: readonly number[];
  /** The matchers for the target, namespace, verb and user. A request must satisfy all four. */
  parts: readonly RequestMatcher[];
}

/** One parsed name from a rule's `resources`. An omitted field matches any value. */
export interface ResourceTarget {
  apiGroup?: string;
  resource?: string;
  subresource?: string;
  names?: readonly string[];
}

export function compileCondition(pattern: RequestPattern): RequestCondition {
  const { users = [], userGroups = [], verbs = [], namespaces = [], resources = [] } = pattern;
  const isForResources = resources.length + namespaces.length > 0;
  const nonResourceURLs = isForResources ? [] : (pattern.nonResourceURLs ?? []);
  const targets = resources.length > 0 ? resources.flatMap(toTargets) : [{}];
  const parts = [{ resources, nonResourceURLs }, { namespaces }, { verbs }, { users, userGroups }];
  return {
    pattern,
    kind: isForResources ? 'resource' : nonResourceURLs.length > 0 ? 'url' : undefined,
    targets,
    sizes: [targets, users, userGroups, verbs, namespaces].map(({ length }) => Math.max(1, length)),
    parts: parts.map((part) => compileRule({ level: '', ...part })),
  };
}

/** Returns the conditions for a request to reach a rule (-1: no rule): it must match all of `own` and none of `before`. */
export function selectConditions(rules: readonly RequestCondition[], rule: number) {
  return {
    own: rule < 0 ? [] : rules.slice(rule, rule + 1),
    before: rule < 0 ? rules : rules.slice(0, rule),
  };
}

/** Ignores resourceNames in an entry that has no resources, as policy evaluation does. */
function toTargets({ group = '', resources = [], resourceNames = [] }: GroupResources): ResourceTarget[] {
  const apiGroup = group === '*' ? {} : { apiGroup: group };
  if (resources.length === 0) return [apiGroup];
  const names = resourceNames.length === 0 ? {} : { names: resourceNames };
  return [...new Set(resources)]
    .flatMap(parseResource)
    .map((target) => ({ ...apiGroup, ...target, ...names }));
}

/** Resource and subresource names cannot contain `/`, so a string with two slashes never matches. */
function parseResource(text: string): ResourceTarget[] {
  if (text === '*') return [{}];
  const [resource = '', subresource, ...more] = text.split('/');
  if (subresource === undefined) return [{ resource, subresource: '' }];
  if (subresource === '' || more.length > 0) return [];
  if (subresource !== '*' && resource !== '*') return [{ resource, subresource }];
  return [...(subresource === '*' ? [{ resource }] : []), ...(resource === '*' ? [{ subresource }] : [])];
}

export function intersect(first: ResourceTarget, other: ResourceTarget): ResourceTarget | undefined {
  const differs = (key: 'apiGroup' | 'resource' | 'subresource') =>
    first[key] !== undefined && other[key] !== undefined && first[key] !== other[key];
  if (differs('resource') || differs('apiGroup') || differs('subresource')) return undefined;
  const names = intersectLists([first.names, other.names]);
  return names?.length === 0 ? undefined : { ...first, ...other, ...(names && { names }) };
}

/** Intersects the lists, treating a missing or empty list as a wildcard. Returns undefined if all of the lists are wildcards. */
export function intersectLists(
  lists: readonly (readonly string[] | undefined)[],
): readonly string[] | undefined {
  const [first, ...others] = lists.filter((list) => list !== undefined && list.length > 0);
  return first?.filter((word) => others.every((list) => list?.includes(word)));
}
