import * as fc from 'fast-check';
import { explain, findMismatch } from '../../../../src/analysis/explain.ts';
import { type RequestAttributes, compileRule, evaluate } from '../../../../src/policy/evaluate.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { plainPolicy, request } from '../../support/arbitraries/policies.ts';

const POD: RequestAttributes = {
  user: 'alice',
  groups: ['dev'],
  verb: 'get',
  namespace: 'prod',
  apiGroup: '',
  apiVersion: 'v1',
  resource: 'pods',
  subresource: '',
  name: 'web',
  path: '/api/v1/namespaces/prod/pods/web',
  isResourceRequest: true,
};
const LOG = { ...POD, subresource: 'log' };
const LIST = { ...POD, verb: 'list', name: '' };
const NODE = { ...POD, namespace: '', resource: 'nodes' };
const DEPLOYMENT = { ...POD, apiGroup: 'apps', resource: 'deployments' };
const URL = { ...POD, resource: '', namespace: '', name: '', path: '/metrics', isResourceRequest: false };
const FAILED = { ...POD, user: null, groups: [] };

describe('for any policy and request', () => {
  test('explain reports the same deciding rule as the evaluator', async () => {
    await fc.assert(
      fc.property(plainPolicy, request, (policy, asked) => {
        const { decision, rules } = explain(policy, asked);
        expect(decision).toEqual(evaluate(policy, asked));
        expect(rules.findIndex(({ verdict }) => verdict === 'decides')).toBe(decision.rule);
        // The deciding rule is also the first rule without a mismatch.
        expect(rules.findIndex(({ mismatch }) => mismatch === undefined)).toBe(decision.rule);
      }),
      { numRuns: 3000 },
    );
  });

  test('explain reports a mismatch for a rule if and only if the rule does not match the request', async () => {
    await fc.assert(
      fc.property(plainPolicy, request, ({ rules = [] }, asked) => {
        for (const rule of rules) {
          const mismatch = findMismatch(rule, asked);
          expect(mismatch === undefined).toBe(compileRule(rule)(asked));
          if (mismatch === undefined) continue;
          expect(rule[mismatch.field]).not.toEqual([]);
          // All conditions before the failed condition must match.
          expect(findMismatch(keepEarlierFields(rule, mismatch.field), asked)).toBeUndefined();
        }
      }),
      { numRuns: 3000 },
    );
  });
});

const ORDER = ['users', 'userGroups', 'verbs', 'namespaces', 'resources', 'nonResourceURLs'] as const;

/** Returns the rule with only the conditions that are checked before the given field. */
function keepEarlierFields(rule: PolicyRule, field: (typeof ORDER)[number]): PolicyRule {
  const earlier = ORDER.slice(0, ORDER.indexOf(field));
  return { level: rule.level, ...Object.fromEntries(earlier.map((name) => [name, rule[name]])) };
}

test.each<[string, Partial<PolicyRule>, RequestAttributes, string]>([
  ['user', { users: ['bob'] }, POD, 'users: "alice" is not among "bob"'],
  ['a star', { users: ['*'] }, POD, 'users: "alice" is not among "*" ("*" is not a wildcard here)'],
  ['no user', { users: ['bob'] }, FAILED, 'users: the request has no user'],
  ['no user, groups', { userGroups: ['x'] }, FAILED, 'userGroups: the request has no user'],
  ['group', { userGroups: ['ops'] }, POD, 'userGroups: none of "dev" is among "ops"'],
  ['no group', { userGroups: ['ops'] }, { ...POD, groups: [] }, 'userGroups: the user is in no group'],
  ['verb', { verbs: ['list', 'watch'] }, POD, 'verbs: "get" is not among "list", "watch"'],
  [
    'only the first failing condition is reported',
    { users: ['bob'], verbs: ['list'] },
    POD,
    'users: "alice" is not among "bob"',
  ],
  ['namespace', { namespaces: ['dev'] }, POD, 'namespaces: "prod" is not among "dev"'],
  [
    'cluster scope',
    { namespaces: ['dev'] },
    NODE,
    'namespaces: cluster scope (""), which is not among "dev"',
  ],
  [
    'a URL and namespaces',
    { namespaces: ['dev'] },
    URL,
    'namespaces: the request is for a URL, but the rule is for resources',
  ],
  [
    'a URL and resources',
    { resources: [{}], nonResourceURLs: ['*'] },
    URL,
    'resources: the request is for a URL, but the rule is for resources',
  ],
  [
    'a resource and URLs',
    { nonResourceURLs: ['*'] },
    POD,
    'nonResourceURLs: the request is for a resource, but the rule is for URLs',
  ],
  ['URL', { nonResourceURLs: ['/api*'] }, URL, 'nonResourceURLs: "/metrics" matches none of "/api*"'],
  [
    'API group',
    { resources: [{ resources: ['deployments'] }, { group: 'batch' }] },
    DEPLOYMENT,
    'resources: the rule is for the core group and group "batch", not for group "apps"',
  ],
  [
    'core group',
    { resources: [{ group: 'apps' }] },
    POD,
    'resources: the rule is for group "apps", not for the core group',
  ],
  [
    'resource',
    { resources: [{ resources: ['secrets'] }] },
    POD,
    'resources: "pods" is not among "secrets" of the core group',
  ],
  [
    'subresource forgotten',
    { resources: [{ resources: ['pods'] }] },
    LOG,
    'resources: "pods/log" is not among "pods" of the core group; "pods" does not include its subresources, "pods/*" does',
  ],
  [
    'name',
    { resources: [{ resources: ['pods'], resourceNames: ['db'] }] },
    POD,
    'resources: the name "web" is not among "db"',
  ],
  [
    'no name',
    { resources: [{ resources: ['pods'], resourceNames: ['db'] }] },
    LIST,
    'resources: the request has no object name, but the entry requires "db"',
  ],
  [
    'many',
    { verbs: ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'] },
    POD,
    'verbs: "get" is not among "a", "b", "c", "d", "e", "f" and 2 more',
  ],
])('explain reports why a rule does not match: %s', (_, rule, asked, expected) => {
  const { field, reason } = findMismatch({ level: 'None', ...rule }, asked) ?? { field: '', reason: '' };
  expect(`${field}: ${reason}`).toBe(expected);
});

test('explain distinguishes a shadowed rule from a rule that does not match', () => {
  const policy: AuditPolicy = {
    rules: [{ level: 'None', users: ['bob'] }, { level: 'Metadata' }, { level: 'Request' }],
  };
  expect(explain(policy, POD).rules.map(({ verdict }) => verdict)).toEqual(['no', 'decides', 'late']);
});

test.each<[string, AuditPolicy, RequestAttributes, string[]]>([
  ['a request that no rule matches', {}, POD, []],
  [
    'a failed login',
    { rules: [{ level: 'Request' }] },
    { ...LIST, user: null, groups: [] },
    ['ResponseStarted'],
  ],
  [
    'a failed login whose stage is omitted',
    { rules: [{ level: 'Request' }], omitStages: ['ResponseStarted'] },
    { ...LIST, verb: 'watch', user: null, groups: [] },
    [],
  ],
  ['None', { rules: [{ level: 'None' }] }, POD, []],
  ['a get', { rules: [{ level: 'Metadata' }] }, POD, ['RequestReceived', 'ResponseComplete', 'Panic']],
  [
    'a watch',
    { rules: [{ level: 'Metadata' }], omitStages: ['RequestReceived'] },
    { ...LIST, verb: 'watch' },
    ['ResponseStarted', 'ResponseComplete', 'Panic'],
  ],
  [
    'a streaming log request',
    { rules: [{ level: 'Metadata', omitStages: ['Panic'] }], omitStages: ['RequestReceived'] },
    LOG,
    ['ResponseStarted', 'ResponseComplete'],
  ],
  [
    'every stage omitted',
    { rules: [{ level: 'Metadata', omitStages: ['RequestReceived', 'ResponseComplete', 'Panic'] }] },
    POD,
    [],
  ],
])('explain lists the recorded stages for %s', (_, policy, asked, stages) => {
  expect(explain(policy, asked).stages).toEqual(stages);
});
