import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { requestChanges } from '../../../src/analysis/diff/changes.ts';
import { outcomeOf, sortOf } from '../../../src/analysis/diff/outcome.ts';
import { lintPolicy } from '../../../src/analysis/lint/lint.ts';
import { type Minimum, readMinimum } from '../../../src/analysis/minimum/minimum.ts';
import { belowMinimum, shortfallText } from '../../../src/analysis/minimum/search.ts';
import { STANDARD_MINIMUMS } from '../../../src/analysis/minimum/standards.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS, policyOf as policyOfPreset } from '../../../src/analysis/presets/preset.ts';
import { withChanges } from '../../../src/policy/change.ts';
import { readPolicySpec } from '../../../src/policy/content.ts';
import { evaluate, type RequestAttributes } from '../../../src/policy/evaluate.ts';
import { hasVerb, WRITES } from '../../../src/policy/kubernetes-api.ts';
import { parseRequest } from '../../../src/policy/request-path.ts';
import { type AuditPolicy, levelRank, type PolicyRule } from '../../../src/policy/types.ts';
import { writtenSamples } from '../../support/advice.ts';
import { plainVocabulary, policyOf } from '../support/arbitraries/policies.ts';

const REST = { level: 'Metadata' };
const of = (...resources: string[]) => ({ resources: [{ resources }] });
const CHANGES = { ...REST, verbs: WRITES };
const minimumOf = (...rules: PolicyRule[]): Minimum => ({
  policy: { rules },
  reasons: rules.map(() => 'why'),
});
const below = (demand: PolicyRule, policy: AuditPolicy) => belowMinimum(minimumOf(demand), policy).shortfalls;

const words = (...choices: string[]) => fc.constantFrom(...choices);
const policy = policyOf({
  ...plainVocabulary,
  user: words('jane', 'joe'),
  userGroup: words('dev', 'ops', 'system:authenticated'),
  verb: words('get', 'create', 'watch'),
  namespace: words('', 'shop'),
  group: words('', '', 'apps'),
  resource: words('*', 'pods', 'pods/exec', 'pods/*', 'nodes', 'deployments'),
  name: words('web', ''),
  url: words('/api*', '/healthz'),
});
const PODS = '/api/v1/namespaces/shop/pods';
const URLS = [
  PODS,
  `${PODS}/web`,
  `${PODS}/web/exec`,
  `${PODS}?watch=1`,
  '/api/v1/pods',
  '/api/v1/nodes',
  '/api/v1/nodes/web',
];
const REQUESTS: RequestAttributes[] = [
  ...URLS,
  '/apis/apps/v1/namespaces/other/deployments',
  '/api',
  '/healthz',
]
  .flatMap((url) => ['get', 'post', 'delete'].map((method) => parseRequest(method, url)))
  .filter(
    (target) =>
      hasVerb(target) && !(target.verb === 'create' && target.subresource === '' && target.name !== ''),
  )
  // These URLs can only be read, and the Pods of all namespaces can only be listed.
  .filter(({ isResourceRequest, verb }) => isResourceRequest || verb === 'get')
  .filter(({ path, verb }) => path !== '/api/v1/pods' || verb === 'list')
  .flatMap((target) =>
    ['jane', 'zoe'].flatMap((user) =>
      [[], ['dev']].map((groups) => ({ ...target, user, groups: [...groups, 'system:authenticated'] })),
    ),
  );

/** Asks the evaluator, which knows nothing of the search. */
function isBelow(minimum: AuditPolicy, one: AuditPolicy, request: RequestAttributes): boolean {
  const wanted = outcomeOf({ ...evaluate(minimum, request), omitStages: [] }, sortOf(request));
  const { level, stages } = outcomeOf(evaluate(one, request), sortOf(request));
  return (
    levelRank(stages.some((stage) => stage.startsWith('Response')) ? level : 'None') < levelRank(wanted.level)
  );
}

test('the search misses no request below the minimum, and names no wrong one, also among those that an older policy recorded', () => {
  let found = 0;
  fc.assert(
    fc.property(policy, policy, fc.option(policy, { nil: undefined }), (minimum, now, before) => {
      const { shortfalls, isUndecided } = belowMinimum({ policy: minimum, reasons: [] }, now, { before });
      const counts = (request: RequestAttributes) =>
        isBelow(minimum, now, request) && !(before && isBelow(minimum, before, request));
      const pairOf = (request: RequestAttributes) =>
        `${evaluate(minimum, request).rule} ${evaluate(now, request).rule}`;
      const pairs = shortfalls.map(({ demand, rule }) => `${demand} ${rule}`);
      found += pairs.length;
      expect(isUndecided).toBe(false);
      expect(REQUESTS.filter((request) => counts(request) && !pairs.includes(pairOf(request)))).toEqual([]);
      expect(shortfalls.map(({ request }) => counts(request) && pairOf(request))).toEqual(pairs);
    }),
    { numRuns: 200 },
  );
  expect(found).toBeGreaterThan(25);
});

test('RequestReceived does not count, and ResponseStarted counts only for streams', () => {
  const omitting = (...omitStages: string[]) => ({ omitStages, rules: [REST] });
  expect(below({ ...REST, ...of('pods/exec') }, omitting('ResponseComplete'))).toEqual([]);
  expect(
    below({ ...REST, ...of('pods/exec') }, omitting('ResponseComplete', 'ResponseStarted')),
  ).toHaveLength(1);
  expect(below({ ...REST, ...of('secrets') }, omitting('ResponseComplete'))).toMatchObject([
    { found: 'None' },
  ]);
});

test.each<[string, PolicyRule, PolicyRule[]]>([
  [
    'a user who cannot exist',
    REST,
    [{ level: 'None', users: ['system:serviceaccount:<namespace>:<name>'] }, REST],
  ],
  ['a failed login', REST, [{ ...REST, userGroups: ['system:authenticated', 'system:unauthenticated'] }]],
  ['a node in a namespace', { ...REST, ...of('nodes') }, [{ level: 'None', namespaces: ['shop'] }, REST]],
  [
    'a create with a name',
    { ...REST, verbs: ['create'], ...of('pods') },
    [{ level: 'None', resources: [{ resources: ['pods'], resourceNames: ['a'] }] }, REST],
  ],
  ['a URL with a query', REST, [{ level: 'None', nonResourceURLs: ['/version?timeout=32s'] }, REST]],
  ['a write to a health check', CHANGES, [{ level: 'None', nonResourceURLs: ['/healthz*', '/api*'] }, REST]],
  [
    'a post to /version',
    { ...REST, verbs: ['post'] },
    [{ level: 'None', nonResourceURLs: ['/version'] }, REST],
  ],
  ['a patch of any URL', CHANGES, [{ level: 'None', nonResourceURLs: ['*'] }, REST]],
  ['a resource in the wrong group', REST, [{ level: 'None', ...of('deployments', 'secret') }, REST]],
  ['a group that cannot exist', REST, [{ level: 'None', resources: [{ group: 'core' }] }, REST]],
  ['a namespace with a star', REST, [{ level: 'None', namespaces: ['kube-*'] }, REST]],
  [
    'a shell without a namespace',
    { ...REST, ...of('pods/exec') },
    [{ level: 'None', namespaces: [''] }, REST],
  ],
  [
    'a new namespace in a namespace',
    { ...REST, verbs: ['create'], ...of('namespaces') },
    [{ level: 'None', namespaces: ['shop'] }, REST],
  ],
  ['the body of a read', { level: 'Request', verbs: ['get'] }, [REST]],
])('%s does not break a minimum', (_, demand, rules) => {
  expect(below(demand, { rules })).toEqual([]);
});

test.each<[string, PolicyRule, Partial<PolicyRule>]>([
  ['a change of the verbosity', { ...REST, verbs: ['put'] }, { nonResourceURLs: ['/debug/flags/v'] }],
  ['a read of a health check', REST, { nonResourceURLs: ['/healthz'] }],
  ['a deletion at a URL that the minimum lists', { ...CHANGES, nonResourceURLs: ['/oauth/*'] }, {}],
  ['a list of the secrets of all namespaces', { ...REST, ...of('secrets') }, { namespaces: [''] }],
  ['the deletion of a namespace', { ...CHANGES, ...of('namespaces') }, { namespaces: ['shop'] }],
  ['a resource of a newer Kubernetes', CHANGES, of('pods/checkpoint')],
  ['a custom resource with a known name', CHANGES, { resources: [{ group: 'a.io', resources: ['pods'] }] }],
])('%s breaks a minimum', (_, demand, dropped) => {
  expect(below(demand, { rules: [{ level: 'None', ...dropped }, REST] })).toHaveLength(1);
});

test.each<[string, string, Partial<PolicyRule>]>([
  ['minimum-pci', 'server-side applies of namespaces', { verbs: ['patch'], ...of('namespaces') }],
  ['minimum-pci', 'new debug containers', { verbs: ['patch'], ...of('pods/ephemeralcontainers') }],
  ['minimum-cis', 'new debug containers', of('pods/ephemeralcontainers')],
  ['minimum-cis', 'scaling', { resources: [{ group: 'apps', resources: ['deployments/scale'] }] }],
])('%s requires %s by a ServiceAccount', (name, _, dropped) => {
  const { minimum } = readMinimum(STANDARD_MINIMUMS.get(name)!);
  const rules = [{ level: 'None', userGroups: ['system:serviceaccounts'], ...dropped }, { level: 'Request' }];
  expect(belowMinimum(minimum!, { rules }).shortfalls).toHaveLength(1);
});

test.each([...STANDARD_MINIMUMS])('every preset but humans meets %s', (_, text) => {
  const parameters = { knownApis: KUBERNETES_APIS, groups: ['admins'] };
  const failing = PRESETS.filter(
    (preset) =>
      belowMinimum(readMinimum(text).minimum!, policyOfPreset(preset.build(parameters))).shortfalls.length >
      0,
  );
  expect(failing.map(({ name }) => name)).toEqual(['humans']);
});

test('a demand for a whole API group says that its example is invented', () => {
  const group = 'rbac.authorization.k8s.io';
  const resources = [{ group, resources: ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'] }];
  const [shortfall] = below({ ...REST, resources: [{ group }] }, { rules: [{ ...REST, resources }] });
  expect(shortfallText(shortfall!)).toMatch(
    /no rule matches it \(an invented resource: .* should name its resources\)$/,
  );
});

test('a search beyond its limit is undecided', () => {
  const rules = Array.from({ length: 300 }, (_, i) => ({ level: 'None', users: [`user-${i}`] }));
  expect(belowMinimum(minimumOf(REST), { rules }, { bounds: { maxTotal: 1000 } }).isUndecided).toBe(true);
});

test('the comment above a rule is its reason, on one line', () => {
  const text =
    'apiVersion: audit.k8s.io/v1\r\nkind: Policy\r\nrules:\r\n# Who used\r\n# a secret.\r\n- level: Metadata\r\n- level: None\r\n';
  expect(readMinimum(text).minimum?.reasons).toEqual(['Who used a secret', 'rule 2 of the minimum']);
});

test.each([...STANDARD_MINIMUMS])(
  '%s is valid, names its controls, and has no name that matches nothing',
  (_, text) => {
    const { minimum, problems } = readMinimum(text);
    const demands = minimum!.reasons.filter((_reason, i) => minimum!.policy.rules![i]!.level !== 'None');
    expect(problems).toEqual([]);
    expect(demands.filter((reason) => !/^(?:CIS|PCI DSS) \d/.test(reason))).toEqual([]);
    const { findings } = lintPolicy(readPolicySpec({ policy: minimum!.policy }), {
      profiles: ['allow-list'],
    });
    expect(findings.filter(({ id }) => id < 'AP016')).toEqual([]);
  },
);

/** Follows the hints of AP056 until none is left. */
function repaired(minimum: Minimum, before: AuditPolicy): AuditPolicy {
  let after = before;
  for (let step = 0; step < 60; step++) {
    const { findings } = lintPolicy(readPolicySpec({ policy: after }), {
      minimums: [minimum],
      profiles: ['allow-list'],
      isQuick: true,
    });
    const fix = findings.find((finding) => finding.id === 'AP056' && finding.fix?.changes.length)?.fix;
    if (fix === undefined) break;
    after = withChanges(after, fix.changes);
  }
  return after;
}

const lossesOf = (before: AuditPolicy, after: AuditPolicy) =>
  requestChanges(before, after).changes.filter(({ kind }) => !['gained', 'more'].includes(kind));

test.each([
  ['examples/minimum.yaml', readFileSync('examples/minimum.yaml', 'utf8')],
  ['minimum-pci', STANDARD_MINIMUMS.get('minimum-pci')!],
])('the corrections bring every policy of the corpus up to %s, and lose nothing', (_, text) => {
  const minimum = readMinimum(text).minimum!;
  const broken = writtenSamples().filter(
    ({ name, policy: one }) => !name.startsWith('AP0') && belowMinimum(minimum, one).shortfalls.length > 0,
  );
  const faulty = broken.filter(({ policy: before }) => {
    const after = repaired(minimum, before);
    return lossesOf(before, after).length > 0 || belowMinimum(minimum, after).shortfalls.length > 0;
  });
  expect(broken.length).toBeGreaterThan(35);
  expect(faulty.map(({ name }) => name)).toEqual([]);
});

test('the corrections for any minimum lose nothing', () => {
  fc.assert(
    fc.property(policy, policy, (demands, before) => {
      expect(lossesOf(before, repaired({ policy: demands, reasons: [] }, before))).toEqual([]);
    }),
    { numRuns: 200 },
  );
});

test('the corrections record no request that the minimum exempts', () => {
  // A rule cannot ask for two groups at once, so only the minimum has groups here.
  const withoutGroups = policy.map(({ rules = [] }) => ({
    rules: rules.map((rule) => ({ ...rule, userGroups: [] })),
  }));
  fc.assert(
    fc.property(policy, withoutGroups, (demands, before) => {
      const after = repaired({ policy: demands, reasons: [] }, before);
      const exempted = REQUESTS.filter((request) => evaluate(demands, request).level === 'None');
      const levelsIn = (one: AuditPolicy) => exempted.map((request) => evaluate(one, request).level);
      expect(levelsIn(after)).toEqual(levelsIn(before));
    }),
    { numRuns: 100 },
  );
});

test.each([
  ['the demand', REST, ['admins']],
  ['the breaking rule if a later rule records more', { level: 'Request' }, ['robots']],
])('if demand and breaking rule name different groups, the new rule gets those of %s', (_, last, groups) => {
  const before = { rules: [{ level: 'None', userGroups: ['robots'] }, last] };
  const after = repaired(minimumOf({ ...REST, userGroups: ['admins'], ...of('pods') }), before);
  expect(after.rules).toEqual([expect.objectContaining({ ...REST, userGroups: groups }), ...before.rules]);
});
