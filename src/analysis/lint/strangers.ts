import { type Change, insertAt, replaceAt } from '../../policy/change.ts';
import { compileRule, type RequestAttributes } from '../../policy/evaluate.ts';
import { health } from '../presets/parts.ts';
import { ANONYMOUS, AUTHENTICATED, NO_USER, UNAUTHENTICATED } from '../request-space/accounts.ts';
import { targetOf } from '../../policy/request-path.ts';
import { removeFrom, ruleBefore } from './fix.ts';
import type { LintContext } from './rule.ts';

/** A request with a wrong token. It has no user. */
export const FAILED_LOGIN: RequestAttributes = {
  ...NO_USER,
  ...targetOf('get', '/api/v1/namespaces/default/pods'),
};
/** The user of requests without credentials. */
export const NO_CREDENTIALS = { user: ANONYMOUS, groups: [UNAUTHENTICATED] };
export const INTRUDERS = [
  { name: 'failed logins (401)', request: FAILED_LOGIN },
  { name: 'anonymous requests', request: { ...FAILED_LOGIN, ...NO_CREDENTIALS } },
];
const PROBE: RequestAttributes = { ...NO_CREDENTIALS, ...targetOf('get', '/readyz') };
const LIMIT = `userGroups: [${AUTHENTICATED}]`;

/**
 * Advises how to record failed logins that the policy drops. No rule can select them, since they have no user and no group. They are
 * left over if the rules that drop are limited to users who are logged in. Health checks have no user either, and stay dropped.
 * @param own the rule of the finding, which the hint calls "this rule"
 */
export function recordFailedLogins(
  { rules, ask, nameOf, space }: LintContext,
  own: number,
): { hint: string; changes: Change[] } {
  const matching = [...rules.entries()].filter(([, rule]) => compileRule(rule)(FAILED_LOGIN));
  const hasUsers = (index: number) => space.decidedBy(index, { userGroups: [AUTHENTICATED] }) !== undefined;
  // A rule that only requests without a login reach can record them itself.
  const recording = matching.findIndex(([index, { level }]) => level !== 'None' || !hasUsers(index));
  const raised = matching.flatMap(([index, { level }], i) =>
    i === recording && level === 'None' ? [index] : [],
  );
  const dropping = recording < 0 ? matching : matching.slice(0, recording);
  const rest = [
    ...(hasUsers(-1) ? [{ level: 'None', userGroups: [AUTHENTICATED] }] : []),
    { level: 'Metadata' },
  ];
  const added = recording < 0 ? rest : [];
  const named = (index: number) => (index === own ? 'this rule' : nameOf(index));
  const probe = ask(PROBE);
  const losesProbes = probe.rule < 0 || [...dropping.map(([index]) => index), ...raised].includes(probe.rule);
  const steps = [
    ...dropping.map(([index]) => `add ${LIMIT} to ${named(index)}`),
    ...raised.map((index) => `write level: Metadata in ${named(index)}`),
    ...(added.length === 2 ? [`end with a rule at level None for ${LIMIT}, and "- level: Metadata"`] : []),
    ...(added.length === 1 ? ['end with "- level: Metadata"'] : []),
  ];
  return {
    hint: `${steps.join(', and ')}${losesProbes ? '. Keep dropping health checks by their nonResourceURLs' : ''}`,
    changes: [
      ...dropping.map(([index]) => replaceAt(['rules', index, 'userGroups'], [AUTHENTICATED])),
      ...raised.map((index) => replaceAt(['rules', index, 'level'], 'Metadata')),
      ...added.map((rule, i) => insertAt(['rules', rules.length + i], rule)),
      ...(losesProbes ? ruleBefore(rules, probe.rule, health().rule) : []),
    ],
  };
}

/** Advises how to record anonymous requests that a rule drops by name. Most such rules are meant for the health checks of load balancers and kubelets. */
export function recordAnonymous({ rules }: LintContext, index: number): { hint: string; changes: Change[] } {
  const one = rules[index] ?? { level: 'None' };
  const field = one.users?.includes(ANONYMOUS) ? 'users' : 'userGroups';
  const names = one[field] ?? [];
  const name = field === 'users' ? ANONYMOUS : UNAUTHENTICATED;
  const { nonResourceURLs = [] } = health().rule;
  if (names.length > 1 || one.namespaces?.length) {
    const probes = { level: 'None', [field]: [name], nonResourceURLs };
    return {
      hint: `remove ${name}, and drop only its health checks in a rule with nonResourceURLs`,
      changes: [
        ...(names.length > 1
          ? removeFrom(['rules', index, field], names, [names.indexOf(name)])
          : [replaceAt(['rules', index])]),
        ...ruleBefore(rules, index, probes),
      ],
    };
  }
  return {
    hint: `drop only their health checks: add nonResourceURLs: [${nonResourceURLs.join(', ')}]${one.verbs?.length ? ', and keep only the verb get' : ''}`,
    changes: [
      replaceAt(['rules', index, 'nonResourceURLs'], nonResourceURLs),
      ...(one.verbs?.length ? [replaceAt(['rules', index, 'verbs'], ['get'])] : []),
    ],
  };
}
