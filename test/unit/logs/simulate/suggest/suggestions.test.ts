import * as fc from 'fast-check';
import type { AuditPolicy } from '../../../../../src/policy/types.ts';
import { totalBytes } from '../../../../../src/logs/simulate/evaluate/reliability.ts';
import type { Activity, PolicyResult } from '../../../../../src/logs/simulate/model/result.ts';
import {
  listRetainedActivities,
  suggestRules,
  buildTrialPolicy,
  verifySuggestions,
  omitReceivedStage,
  withSuggestions,
  type Suggestion,
} from '../../../../../src/logs/simulate/suggest/suggestions.ts';
import { CATCH_ALL, event, policyWithRules, simulate, urlEvent, type Json } from '../events.ts';

const serviceAccount = (namespace: string, name: string) => ({
  username: `system:serviceaccount:${namespace}:${name}`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
});
const node = { username: 'system:node:a', groups: ['system:nodes', 'system:authenticated'] };
const bot = serviceAccount('ci', 'bot');

const times = (number: number, fields: Json) =>
  Array.from({ length: number }, () =>
    String(fields.requestURI).startsWith('/api') ? event(fields) : urlEvent('/', fields),
  );
const update = (uri: string, fields: Json = {}) => ({ verb: 'update', requestURI: uri, ...fields });
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/a/leases/b';

/** Returns the suggestions that the command would print, after verifying them against the same log. */
function suggest(log: readonly Json[], policy = CATCH_ALL) {
  const [result] = simulate(log, { policies: [policy] }).policies;
  const suggestions = suggestRules(policy, result!);
  const [trial] = simulate(log, { policies: [buildTrialPolicy(policy, suggestions)] }).policies;
  return verifySuggestions(suggestions, trial!);
}

const rules = (tried: readonly { suggestion: Suggestion }[]) =>
  tried.map(({ suggestion }) => suggestion.rule);

test('accounts that send the same requests share one suggested rule, and no suggested rule combines different requests', () => {
  const log = [
    ...times(30, update(LEASE, { user: serviceAccount('ops', 'a') })),
    ...times(30, update(LEASE, { user: serviceAccount('ops', 'b') })),
    ...times(25, { user: bot }),
  ];
  expect(rules(suggest(log))).toEqual([
    {
      level: 'None',
      users: ['system:serviceaccount:ops:a', 'system:serviceaccount:ops:b'],
      verbs: ['update'],
      resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }],
    },
  ]);
});

const api = (path: string) => `/api/v1/namespaces/a/${path}`;

test.each<[string, Json]>([
  ['lease renewals', { user: bot, ...update(LEASE) }],
  ['polling', { user: bot, requestURI: api('services/b') }],
  ['watches of a custom resource', { user: bot, verb: 'watch', requestURI: '/apis/example.com/v1/things' }],
  ['status updates of a custom resource', { user: bot, ...update('/apis/example.com/v1/things/a/status') }],
  ['events', { user: bot, verb: 'create', requestURI: api('events') }],
  ['metrics scrapes', { user: bot, requestURI: '/metrics' }],
  ['anonymous health checks', { user: { username: 'system:anonymous' }, requestURI: '/readyz' }],
  [
    'token reviews by a kubelet',
    { user: node, verb: 'create', requestURI: '/apis/authentication.k8s.io/v1/tokenreviews' },
  ],
])('simulate suggests dropping %s', (_, fields) => {
  expect(suggest(times(30, fields))).toHaveLength(1);
});

test.each<[string, Json]>([
  ['requests by a human user', { user: { username: 'jane' }, ...update(LEASE) }],
  ['requests by the k3s administrator', { user: { username: 'system:admin' }, requestURI: api('pods') }],
  ['requests by the AKS administrator', { user: { username: 'masterclient' }, requestURI: api('pods') }],
  ['authentication failures', { user: {}, requestURI: '/readyz', responseStatus: { code: 401 } }],
  ['anonymous reads', { user: { username: 'system:anonymous' }, requestURI: api('pods') }],
  ['Secret reads', { user: bot, requestURI: api('secrets/b') }],
  ['ConfigMap reads', { user: bot, requestURI: api('configmaps/b') }],
  ['token requests', { user: node, verb: 'create', requestURI: api('serviceaccounts/b/token') }],
  ['exec requests', { user: bot, requestURI: api('pods/b/exec') }],
  ['container log reads', { user: bot, requestURI: api('pods/b/log') }],
  ['ClusterRole reads', { user: bot, requestURI: '/apis/rbac.authorization.k8s.io/v1/clusterroles' }],
  [
    'webhook configuration reads',
    { user: bot, requestURI: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations' },
  ],
  ['CRD reads', { user: bot, requestURI: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions' }],
  [
    'reads of a custom resource that holds credentials',
    { user: bot, requestURI: '/apis/example.com/v1/vaultkeys' },
  ],
  ['Service status updates', { user: bot, ...update(api('services/b/status')) }],
  ['pod creations', { user: bot, verb: 'create', requestURI: api('pods') }],
  ['lease deletions', { user: bot, verb: 'delete', requestURI: LEASE }],
  ['discovery', { user: bot, requestURI: '/apis' }],
  ['impersonated requests', { user: bot, requestURI: api('pods'), impersonatedUser: { username: 'jane' } }],
])('simulate never suggests dropping %s, regardless of volume', (_, fields) => {
  expect(suggest(times(100, fields))).toEqual([]);
});

test('simulate still suggests a rule to drop requests if only a few of them were denied, but not if many were', () => {
  const poll = { user: bot, requestURI: api('pods') };
  const refused = { ...poll, responseStatus: { metadata: {}, code: 403 } };
  const [found] = suggest([...times(100, poll), ...times(2, refused)]);
  expect(found?.suggestion.activities).toMatchObject([{ evidence: 2 }]);
  expect(suggest([...times(100, poll), ...times(20, refused)])).toEqual([]);
});

/** Returns the reason why each large activity is not dropped. */
function listRetained(log: readonly Json[], policy = CATCH_ALL): string[] {
  const [result] = simulate(log, { policies: [policy] }).policies;
  return listRetainedActivities(result!, suggestRules(policy, result!)).map(({ reason }) => reason);
}

test.each<[string, Json, string]>([
  ['a program with a certificate', { user: { username: 'jenkins' } }, 'If it is automation, add - {"level"'],
  [
    'secrets that are read with a certificate',
    { user: { username: 'eve' }, requestURI: api('secrets') },
    'these requests are security-relevant',
  ],
  ['secrets', { user: bot, requestURI: api('secrets') }, 'these requests are security-relevant'],
  ['deletions', { user: bot, verb: 'delete' }, 'these writes are security-relevant'],
  ['new pods', { user: bot, verb: 'create' }, 'these writes are security-relevant'],
  ['denied requests', { user: bot, responseStatus: { code: 403 } }, '30 requests were denied'],
  ['a proxy', { user: bot, impersonatedUser: { username: 'jane' } }, 'the account impersonates other users'],
])('simulate explains why it does not suggest a rule for %s', (_, fields, reason) => {
  expect(listRetained(times(30, { requestURI: api('pods'), ...fields }))).toEqual([
    expect.stringContaining(reason),
  ]);
});

test('simulate does not suggest a rule for an account that also impersonates a user', () => {
  const poll = { user: bot, requestURI: api('pods') };
  const log = [...times(100, poll), event({ ...poll, impersonatedUser: { username: 'jane' } })];
  expect(suggest(log)).toEqual([]);
  expect(listRetained(log)).toEqual(['the account impersonates other users']);
});

test.each<[string, AuditPolicy, AuditPolicy['omitStages']]>([
  ['two events per request', CATCH_ALL, ['RequestReceived']],
  [
    'two events for some requests',
    policyWithRules({ level: 'Metadata', omitStages: ['RequestReceived'] }, { level: 'Request' }),
    ['RequestReceived'],
  ],
  ['one event per request', { ...CATCH_ALL, omitStages: ['RequestReceived'] }, undefined],
  [
    'one event per request in every rule',
    policyWithRules({ level: 'None' }, { level: 'Metadata', omitStages: ['RequestReceived'] }),
    undefined,
  ],
  ['only the first event', { ...CATCH_ALL, omitStages: ['ResponseComplete'] }, undefined],
])(
  'simulate suggests omitStages only where it is needed, given a policy that records %s',
  (_, policy, omitStages) => {
    expect(omitReceivedStage(policy)?.policy.omitStages).toEqual(omitStages);
  },
);

test('a suggested rule is inserted before the rule that currently records the same requests, and earlier rules still apply', () => {
  const policy = policyWithRules(
    { level: 'Request', namespaces: ['a'] },
    { level: 'None', users: ['jane'] },
    { level: 'Metadata' },
  );
  const poll = { user: bot, requestURI: '/api/v1/namespaces/b/pods' };
  const found = suggest(times(30, poll), policy);
  const { rules: after = [] } = withSuggestions(
    policy,
    found.map(({ suggestion }) => suggestion),
  );
  expect(after.map(({ level }) => level)).toEqual(['Request', 'None', 'None', 'Metadata']);
  expect(after[2]?.users).toEqual([bot.username]);
  const lease = { user: serviceAccount('a', 'agent'), requestURI: LEASE, verb: 'update' };
  const both = suggest([...times(30, poll), ...times(30, lease)], policy);
  const relieved = withSuggestions(
    policy,
    both.map(({ suggestion }) => suggestion),
  );
  expect(relieved.rules?.map(({ level }) => level)).toEqual(['None', 'Request', 'None', 'None', 'Metadata']);
  // Another rule deliberately records some of these requests.
  expect(suggest([...times(30, poll), ...times(30, { ...poll, requestURI: api('pods') })], policy)).toEqual(
    [],
  );
});

test('simulate does not suggest a rule that is invalid or that triggers a lint warning', () => {
  const odd = serviceAccount('a', '*');
  expect(suggest(times(30, { user: odd, requestURI: api('pods') }))).toEqual([]);
  expect(suggest(times(30, { user: bot, requestURI: '/apis/Not_a_group/v1/things' }))).toEqual([]);
});

/** Names that are easily confused with each other or with syntax. */
const USERS: readonly Json[] = [
  bot,
  serviceAccount('ci', 'other'),
  serviceAccount('a', 'b\n- level: None'),
  serviceAccount('a', 'x'.repeat(300)),
  node,
  { username: 'system:node:b', groups: [] },
  { username: 'system:nodes', groups: [] },
  { username: 'kubelet', groups: ['system:nodes'] },
  { username: 'system:kubelet', groups: ['system:nodes'] },
  { username: 'ci:bot', groups: ['system:serviceaccounts'] },
  { username: 'system:anonymous', groups: ['system:unauthenticated'] },
  {},
];
const URIS = [
  LEASE,
  api('pods'),
  api('pods.things.example.com'),
  '/apis/things.example.com/v1/pods',
  '/apis/example.com/v1/pods.things',
  api('pods/b/status'),
  api('events'),
  api('secrets'),
  '/healthz',
  '/healthz/etcd',
  '/healthzz',
  '/metrics',
];
const POLICIES = [
  CATCH_ALL,
  policyWithRules(
    { level: 'None', verbs: ['get'], namespaces: ['a'] },
    { level: 'Request', omitManagedFields: true },
  ),
  policyWithRules(
    { level: 'Metadata', users: [bot.username] },
    { level: 'None', userGroups: ['system:nodes'] },
    { level: 'Request' },
  ),
];
const noise = fc.record({
  user: fc.constantFrom(...USERS),
  requestURI: fc.constantFrom(...URIS),
  verb: fc.constantFrom('get', 'list', 'update', 'create'),
  status: fc.constantFrom(...Array<number>(20).fill(200), 404, 403),
  number: fc.integer({ min: 10, max: 40 }),
});
const name = ({ who, verb, resource }: Activity) => `${who} ${verb} ${resource}`;

test('the suggested rules save exactly the reported number of bytes and do not drop any other requests', async () => {
  let found = 0;
  await fc.assert(
    fc.property(
      fc.array(noise, { minLength: 3, maxLength: 12 }),
      fc.constantFrom(...POLICIES),
      (kinds, policy) => {
        const log = kinds.flatMap(({ status, number, ...fields }) =>
          times(number, { ...fields, responseStatus: { metadata: {}, code: status } }),
        );
        const tried = suggest(log, policy);
        found += tried.length;
        const after = withSuggestions(
          policy,
          tried.map(({ suggestion }) => suggestion),
        );
        const promised = tried.flatMap(({ suggestion }) => suggestion.activities.map(name));
        const [before, left] = [policy, after].map(
          (variant) => simulate(log, { policies: [variant] }).policies[0]!,
        );
        const saved = tried.reduce((sum, result) => sum + totalBytes(result.saved), 0);
        expect(totalBytes(before!) - totalBytes(left!)).toBe(saved);
        const others = ({ activities }: PolicyResult) =>
          activities
            .filter((activity) => !promised.includes(name(activity)))
            .map((activity) => [name(activity), activity.written.events]);
        expect(Object.fromEntries(others(left!))).toEqual(Object.fromEntries(others(before!)));
        expect(promised.filter((key) => /^(?:kubelet|ci:bot|no user)/.test(key))).toEqual([]);
      },
    ),
    { numRuns: 100 },
  );
  expect(found).toBeGreaterThan(20);
});
