import { compileRule, type RequestAttributes } from '../../policy/evaluate.ts';
import { dropHealthChecks } from '../presets/parts.ts';
import { ANONYMOUS, AUTHENTICATED, NO_USER, UNAUTHENTICATED } from '../request-space/accounts.ts';
import { parseRequest } from '../../policy/request-path.ts';
import { RESOURCE_VERBS } from '../../policy/kubernetes-api.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Witness } from '../request-space/space.ts';
import { findWitness } from './decisions.ts';
import type { LintContext, PolicyAnalysis } from './rule.ts';

/** An example request that has no user because its token is invalid. */
export const FAILED_LOGIN: RequestAttributes = {
  ...NO_USER,
  ...parseRequest('get', '/api/v1/namespaces/default/pods'),
};
export const ANONYMOUS_USER = { user: ANONYMOUS, groups: [UNAUTHENTICATED] };

/** A class of requests without a login. `pattern` matches all of its requests for resources, and `request` is the preferred example. */
export interface UnauthenticatedRequests {
  name: string;
  request: RequestAttributes;
  pattern: RequestPattern;
}

const ANY_RESOURCE = { verbs: RESOURCE_VERBS, resources: [{ group: '*' }] };
export const FAILED_LOGINS: UnauthenticatedRequests = {
  name: 'failed logins (401)',
  request: FAILED_LOGIN,
  pattern: { ...ANY_RESOURCE, isUnauthenticated: true },
};
export const UNAUTHENTICATED_REQUESTS: readonly UnauthenticatedRequests[] = [
  FAILED_LOGINS,
  {
    name: 'anonymous requests',
    request: { ...FAILED_LOGIN, ...ANONYMOUS_USER },
    pattern: { ...ANY_RESOURCE, users: [ANONYMOUS] },
  },
];
const HEALTH_PROBE: RequestAttributes = { ...ANONYMOUS_USER, ...parseRequest('get', '/readyz') };
const AUTHENTICATED_ONLY = `userGroups: [${AUTHENTICATED}]`;

export function matchesUser(
  { users = [], userGroups = [] }: RequestPattern,
  request: RequestAttributes,
): boolean {
  return compileRule({ level: '', users, userGroups })(request);
}

/**
 * Finds a request of the class that a rule (-1: no rule) decides.
 * @param relevant the only requests that count if the rule lists resources, because such a rule usually drops noise for everybody
 */
export function findUnauthenticated(
  context: LintContext,
  index: number,
  { pattern, request }: UnauthenticatedRequests,
  relevant: readonly RequestPattern[] = [],
): Witness | undefined {
  const rule: RequestPattern = context.rules[index] ?? {};
  if (!matchesUser(rule, request)) return undefined;
  if (rule.resources?.length)
    return relevant.flatMap((part) => findWitness(context, index, { ...pattern, ...part }) ?? [])[0];
  const example = context.decide(request);
  return example.rule === index ? example : findWitness(context, index, pattern);
}

type AdviceContext = PolicyAnalysis & Pick<LintContext, 'formatRule'>;

/** Explains how to record a request without a login that a rule (-1: no rule) drops, without recording more of any user who has logged in. */
export function adviseOnUnauthenticated(
  context: AdviceContext,
  index: number,
  request: RequestAttributes,
): string {
  return matchesUser(context.rules[index] ?? {}, FAILED_LOGIN)
    ? adviseOnFailedLogins(context, index, { ...request, ...NO_USER })
    : adviseOnAnonymous(context, index);
}

/**
 * Explains how to log failed logins. They have no user or group, so no rule can select them directly. Instead, the None rules must be
 * limited to authenticated users, while still dropping health checks. `own` is the index of the rule that the hint calls "this rule".
 */
export function adviseOnFailedLogins(
  { rules, decide, formatRule, space }: AdviceContext,
  own: number,
  request = FAILED_LOGIN,
): string {
  const matching = [...rules.entries()].filter(([, rule]) => compileRule(rule)(request));
  const hasUsers = (index: number) => space.findRequest(index, { userGroups: [AUTHENTICATED] }) !== undefined;
  // If only unauthenticated requests reach a rule, it is enough to raise that rule's level.
  const recording = matching.findIndex(([index, { level }]) => level !== 'None' || !hasUsers(index));
  const raised = matching.flatMap(([index, { level }], i) =>
    i === recording && level === 'None' ? [index] : [],
  );
  const dropping = recording < 0 ? matching : matching.slice(0, recording);
  const formatName = (index: number) => (index === own ? 'this rule' : formatRule(index));
  const probe = decide(HEALTH_PROBE);
  const losesProbes = probe.rule < 0 || [...dropping.map(([index]) => index), ...raised].includes(probe.rule);
  const steps = [
    ...dropping.map(([index]) => `add ${AUTHENTICATED_ONLY} to ${formatName(index)}`),
    ...raised.map((index) => `write level: Metadata in ${formatName(index)}`),
    ...(recording < 0
      ? [
          `end with ${hasUsers(-1) ? `a rule at level None for ${AUTHENTICATED_ONLY}, and ` : ''}"- level: Metadata"`,
        ]
      : []),
  ];
  return `${steps.join(', and ')}${losesProbes ? '. Keep dropping health checks by their nonResourceURLs' : ''}`;
}

/** Explains how to log anonymous requests that a rule drops explicitly. Such rules are usually only intended to drop health checks. */
function adviseOnAnonymous({ rules }: AdviceContext, index: number): string {
  const policyRule = rules[index] ?? { level: 'None' };
  const field = policyRule.users?.includes(ANONYMOUS) ? 'users' : 'userGroups';
  const names = policyRule[field] ?? [];
  const name = field === 'users' ? ANONYMOUS : UNAUTHENTICATED;
  const { nonResourceURLs = [] } = dropHealthChecks().rule;
  if (names.length > 1 || policyRule.namespaces?.length || policyRule.resources?.length)
    // Without its only name, the rule would match everybody.
    return `remove ${names.length > 1 ? name : `this rule for ${name}`}, and drop only its health checks in a rule with nonResourceURLs`;
  return `drop only their health checks: add nonResourceURLs: [${nonResourceURLs.join(', ')}]${policyRule.verbs?.length ? ', and keep only the verb get' : ''}`;
}
