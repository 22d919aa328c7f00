import type { AuditPolicy, GroupResources, PolicyRule } from './types.ts';

/** The attributes that audit rules can see, as in kube-apiserver's authorizer attributes. */
export interface RequestAttributes {
  /** null if the request has no user, for example after a failed authentication. */
  user: string | null;
  groups: readonly string[];
  verb: string;
  /** "" for cluster scope. */
  namespace: string;
  /** "" is the core group. */
  apiGroup: string;
  apiVersion: string;
  resource: string;
  subresource: string;
  /** "" for a request to a collection. */
  name: string;
  path: string;
  /** False for a URL such as /healthz. The resource fields then have no meaning. */
  isResourceRequest: boolean;
}

export interface Decision {
  /** Index of the first rule that matches; -1 if none does. */
  rule: number;
  /** The level of the rule; `None` if no rule matches. */
  level: string;
  /** The stages of the policy and of the rule, sorted and distinct. */
  omitStages: readonly string[];
  omitManagedFields: boolean;
}

export type Evaluator = (request: RequestAttributes) => Decision;

/** The decision of each rule, and the decision if no rule matches. */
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
 * Prepares a policy for many requests. Like `policy/checker.go` in k8s.io/apiserver v0.36, the first rule that
 * matches decides. Invalid policies get an answer too. Decisions are shared and frozen.
 */
export function compilePolicy(policy: AuditPolicy): Evaluator {
  const matchers = (policy.rules ?? []).map(compileRule);
  const { byRule, noMatch } = listDecisions(policy);
  return (request) => byRule[matchers.findIndex((matches) => matches(request))] ?? noMatch;
}

/** Returns the decision about a single request. Use `compilePolicy` for many requests. */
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
 * Every list that is not empty is a condition. `*` is not a wildcard in users, groups, verbs, namespaces and names. A
 * rule with namespaces or resources matches only resource requests, and its URLs are ignored. Without namespaces,
 * resources and URLs, a rule matches both kinds of requests.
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
 * Supports the wildcards group `*`, resource `*` (includes subresources), `*` + `/sub`, and `res` + `/*` (includes
 * plain `res`). An entry without resources matches the whole group, and its resourceNames are ignored.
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

/** `*` matches every path. Trailing `*` characters make the rest a prefix; elsewhere `*` is an ordinary character. */
function compileUrl(spec: string): (path: string) => boolean {
  if (!spec.endsWith('*')) return (path) => path === spec;
  const prefix = trimWildcards(spec);
  return (path) => path.startsWith(prefix);
}

/** Removes all trailing `*`. */
export function trimWildcards(spec: string): string {
  return spec.replace(/(?<!\*)\*+$/, '');
}

function hasItems<T>(list: T[] | undefined): list is T[] {
  return list !== undefined && list.length > 0;
}
