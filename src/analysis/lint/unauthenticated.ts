import { compileRule, type RequestAttributes } from '../../policy/evaluate.ts';
import { dropHealthChecks } from '../presets/parts.ts';
import { ANONYMOUS, AUTHENTICATED, NO_USER, UNAUTHENTICATED } from '../request-space/accounts.ts';
import { parseRequest } from '../../policy/request-path.ts';
import type { LintContext } from './rule.ts';

/** An example request that has no user because its token is invalid. */
export const FAILED_LOGIN: RequestAttributes = {
  ...NO_USER,
  ...parseRequest('get', '/api/v1/namespaces/default/pods'),
};
export const ANONYMOUS_USER = { user: ANONYMOUS, groups: [UNAUTHENTICATED] };
export const UNAUTHENTICATED_REQUESTS = [
  { name: 'failed logins (401)', request: FAILED_LOGIN },
  { name: 'anonymous requests', request: { ...FAILED_LOGIN, ...ANONYMOUS_USER } },
];
const HEALTH_PROBE: RequestAttributes = { ...ANONYMOUS_USER, ...parseRequest('get', '/readyz') };
const AUTHENTICATED_ONLY = `userGroups: [${AUTHENTICATED}]`;

/**
 * Explains how to log failed logins. They have no user or group, so no rule can select them directly. Instead, the None rules must be
 * limited to authenticated users, while still dropping health checks. `own` is the index of the rule that the hint calls "this rule".
 */
export function adviseOnFailedLogins({ rules, decide, formatRule, space }: LintContext, own: number): string {
  const matching = [...rules.entries()].filter(([, rule]) => compileRule(rule)(FAILED_LOGIN));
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
export function adviseOnAnonymous({ rules }: LintContext, index: number): string {
  const policyRule = rules[index] ?? { level: 'None' };
  const field = policyRule.users?.includes(ANONYMOUS) ? 'users' : 'userGroups';
  const names = policyRule[field] ?? [];
  const name = field === 'users' ? ANONYMOUS : UNAUTHENTICATED;
  const { nonResourceURLs = [] } = dropHealthChecks().rule;
  if (names.length > 1 || policyRule.namespaces?.length)
    return `remove ${name}, and drop only its health checks in a rule with nonResourceURLs`;
  return `drop only their health checks: add nonResourceURLs: [${nonResourceURLs.join(', ')}]${policyRule.verbs?.length ? ', and keep only the verb get' : ''}`;
}
