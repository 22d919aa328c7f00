import type { AuditPolicy, GroupResources, PolicyRule } from './types.ts';

/** The request attributes that audit rules can match, modelled on kube-apiserver's authorizer attributes. */
export interface RequestAttributes {
  /** Null if the request has no user, for example because authentication failed. */
  user: string | null;
  groups: readonly string[];
  verb: string;
  /** Empty for cluster-scoped requests. */
  namespace: string;
  /** Empty for the core API group. */
  apiGroup: string;
  apiVersion: string;
  resource: string;
  subresource: string;
  /** Empty for requests to a collection. */
  name: string;
  path: string;
  /** False for non-resource URLs such as /healthz, in which case the resource fields are meaningless. */
  isResourceRequest: boolean;
}

export interface Decision {
  /** The index of the first matching rule, or -1. */
  rule: number;
  /** The level of the matching rule, or `None` if no rule matches. */
  level: string;
  /** The stages that either the policy or the rule omits, in sorted order. */
  omitStages: readonly string[];
  omitManagedFields: boolean;
}

export type Evaluator = (request: RequestAttributes) => Decision;

export interface Decisions {
  byRule: readonly Decision[];
  noMatch: Decision;
}

export function listDecisions(policy: AuditPolicy): Decisions {
  const byRule = (policy.rules ?? []).map((rule, index) => {
    const omitManagedFields = rule.omitManagedFields ?? policy.omitManagedFields ?? false;
    return createDecision(index, rule.level, [policy.omitStages, rule.omitStages], omitManagedFields);
  });
  const noMatch = createDecision(-1, 'None', [policy.omitStages], policy.omitManagedFields ?? false);
  return { byRule, noMatch };
}

/**
 * Compiles a policy for evaluating many requests. The first matching rule wins, as in `policy/checker.go` of k8s.io/apiserver v0.36.
 * Invalid policies can be evaluated too. The returned decisions are shared and frozen.
 */
export function compilePolicy(policy: AuditPolicy): Evaluator {
  const matchers = (policy.rules ?? []).map(compileRule);
  const { byRule, noMatch } = listDecisions(policy);
  return (request) => byRule[matchers.findIndex((matches) => matches(request))] ?? noMatch;
}

/** Evaluates a single request. Use `compilePolicy` to evaluate many requests. */
export function evaluate(policy: AuditPolicy, request: RequestAttributes): Decision {
  return compilePolicy(policy)(request);
}

function createDecision(
  rule: number,
  level: string,
  stages: (string[] | undefined)[],
  omitManagedFields: boolean,
): Decision {
  const omitStages = Object.freeze([...new Set(stages.flatMap((list) => list ?? []))].sort());
  return Object.freeze({ rule, level, omitStages, omitManagedFields });
}

export type RequestMatcher = (request: RequestAttributes) => boolean;

/**
 * Compiles a rule into a predicate, like `ruleMatches` in k8s.io/apiserver, pkg/audit/policy/checker.go.
 *
 * A request must match every non-empty list in the rule. `*` is not a wildcard in users, groups, verbs, namespaces or names. A rule with
 * namespaces or resources matches only resource requests, and its URLs are ignored. A rule without namespaces, resources or URLs matches
 * both resource and non-resource requests.
 */
export function compileRule(rule: PolicyRule): RequestMatcher {
  const conditions: RequestMatcher[] = [];
  const { users, userGroups, verbs } = rule;
  if (hasItems(verbs)) {
    const allowed = new Set(verbs);
    conditions.push(({ verb }) => allowed.has(verb));
  }
  if (hasItems(users)) {
    const allowed = new Set(users);
    conditions.push(({ user }) => user !== null && allowed.has(user));
  }
  if (hasItems(userGroups)) {
    const allowed = new Set(userGroups);
    conditions.push(({ user, groups }) => user !== null && groups.some((group) => allowed.has(group)));
  }
  if (hasItems(rule.namespaces) || hasItems(rule.resources)) {
    conditions.push(...compileResourceConditions(rule));
  } else if (hasItems(rule.nonResourceURLs)) {
    const specs = rule.nonResourceURLs.map(compileUrl);
    conditions.push(
      (request) => !request.isResourceRequest && specs.some((matches) => matches(request.path)),
    );
  }
  return (request) => conditions.every((holds) => holds(request));
}

function compileResourceConditions({ namespaces, resources }: PolicyRule): RequestMatcher[] {
  const conditions: RequestMatcher[] = [({ isResourceRequest }) => isResourceRequest];
  if (hasItems(namespaces)) {
    const allowed = new Set(namespaces);
    conditions.push(({ namespace }) => allowed.has(namespace));
  }
  if (hasItems(resources)) {
    const entries = resources.map(compileGroupResources);
    conditions.push((request) => entries.some((matches) => matches(request)));
  }
  return conditions;
}

/**
 * A group or resource of `*` matches everything, including subresources. A resource can also have `*` on either side of the slash, and
 * `pods/*` includes `pods` itself. An entry without resources matches the whole group, and its resourceNames are ignored.
 */
function compileGroupResources(entry: GroupResources): RequestMatcher {
  const group = entry.group ?? '';
  const matchesGroup: RequestMatcher = group === '*' ? () => true : ({ apiGroup }) => apiGroup === group;
  if (!hasItems(entry.resources)) return matchesGroup;
  const names = hasItems(entry.resourceNames) ? new Set(entry.resourceNames) : undefined;
  const matchesResource = compileResources(entry.resources);
  return (request) =>
    matchesGroup(request) && (names === undefined || names.has(request.name)) && matchesResource(request);
}

function compileResources(resources: string[]): RequestMatcher {
  if (resources.includes('*')) return () => true;
  const exact = new Set(resources);
  const subresources = new Set(
    resources.filter((text) => text.startsWith('*/')).map((text) => text.slice(2)),
  );
  const parents = new Set(resources.filter((text) => text.endsWith('/*')).map((text) => text.slice(0, -2)));
  return ({ resource, subresource }) =>
    exact.has(subresource === '' ? resource : `${resource}/${subresource}`) ||
    parents.has(resource) ||
    (subresource !== '' && subresources.has(subresource));
}

/** A trailing `*` turns the URL into a prefix match. Anywhere else, `*` is a literal character. */
function compileUrl(spec: string): (path: string) => boolean {
  if (!spec.endsWith('*')) return (path) => path === spec;
  const prefix = trimWildcards(spec);
  return (path) => path.startsWith(prefix);
}

/** Removes all trailing `*` characters. */
export function trimWildcards(spec: string): string {
  return spec.replace(/(?<!\*)\*+$/, '');
}

function hasItems<T>(list: T[] | undefined): list is T[] {
  return list !== undefined && list.length > 0;
}
