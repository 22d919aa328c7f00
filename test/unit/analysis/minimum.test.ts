import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { diffRequests } from '../../../src/analysis/diff/changes.ts';
import { computeOutcome, categorizeRequest } from '../../../src/analysis/diff/outcome.ts';
import { lintPolicy } from '../../../src/analysis/lint/lint.ts';
import { type Minimum, readMinimum } from '../../../src/analysis/minimum/minimum.ts';
import { checkMinimum, describeShortfall } from '../../../src/analysis/minimum/search.ts';
import { STANDARD_MINIMUMS } from '../../../src/analysis/minimum/standards.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS, toAuditPolicy } from '../../../src/analysis/presets/preset.ts';
import { withChanges } from '../../../src/policy/change.ts';
import { readPolicySpec } from '../../../src/policy/content.ts';
import { evaluate, type RequestAttributes } from '../../../src/policy/evaluate.ts';
import { isVerbSupported, WRITES } from '../../../src/policy/kubernetes-api.ts';
import { parseRequest } from '../../../src/policy/request-path.ts';
import { type AuditPolicy, levelRank, type PolicyRule } from '../../../src/policy/types.ts';
import { loadSamples } from '../../support/advice.ts';
import { plainVocabulary, arbitraryPolicy } from '../support/arbitraries/policies.ts';

const CATCH_ALL = { level: 'Metadata' };
const forResources = (...resources: string[]) => ({ resources: [{ resources }] });
const CHANGES = { ...CATCH_ALL, verbs: WRITES };
const buildMinimum = (...rules: PolicyRule[]): Minimum => ({
  policy: { rules },
  reasons: rules.map(() => 'why'),
});
const findShortfalls = (requirement: PolicyRule, policy: AuditPolicy) =>
  checkMinimum(buildMinimum(requirement), policy).shortfalls;

const words = (...choices: string[]) => fc.constantFrom(...choices);
const policy = arbitraryPolicy({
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
      isVerbSupported(target) &&
      !(target.verb === 'create' && target.subresource === '' && target.name !== ''),
  )
  // These URLs are read-only, and Pods can only be listed across all namespaces.
  .filter(({ isResourceRequest, verb }) => isResourceRequest || verb === 'get')
  .filter(({ path, verb }) => path !== '/api/v1/pods' || verb === 'list')
  .flatMap((target) =>
    ['jane', 'zoe'].flatMap((user) =>
      [[], ['dev']].map((groups) => ({ ...target, user, groups: [...groups, 'system:authenticated'] })),
    ),
  );

/** A reference implementation that uses only the evaluator and is independent of the search. */
function isBelow(minimum: AuditPolicy, one: AuditPolicy, request: RequestAttributes): boolean {
  const found = categorizeRequest(request);
  const category = found === 'delete' ? 'read' : found;
  const required = computeOutcome({ ...evaluate(minimum, request), omitStages: [] }, category);
  const { level, stages } = computeOutcome(evaluate(one, request), category);
  return (
    levelRank(stages.some((stage) => stage.startsWith('Response')) ? level : 'None') <
    levelRank(required.level)
  );
}

test('checkMinimum finds exactly the requests recorded below the required level', async () => {
  let found = 0;
  await fc.assert(
    fc.property(policy, policy, (minimum, now) => {
      const { shortfalls, isUndecided } = checkMinimum({ policy: minimum, reasons: [] }, now);
      const isShortfall = (request: RequestAttributes) => isBelow(minimum, now, request);
      const formatPair = (request: RequestAttributes) =>
        `${evaluate(minimum, request).rule} ${evaluate(now, request).rule}`;
      const pairs = shortfalls.map(({ requirement, rule }) => `${requirement} ${rule}`);
      found += pairs.length;
      expect(isUndecided).toBe(false);
      expect(
        REQUESTS.filter((request) => isShortfall(request) && !pairs.includes(formatPair(request))),
      ).toEqual([]);
      expect(shortfalls.map(({ request }) => isShortfall(request) && formatPair(request))).toEqual(pairs);
    }),
    { numRuns: 200 },
  );
  expect(found).toBeGreaterThan(25);
});

test('a RequestReceived event does not satisfy a minimum policy, and a ResponseStarted event does so only for streaming requests', () => {
  const withOmittedStages = (...omitStages: string[]) => ({ omitStages, rules: [CATCH_ALL] });
  expect(
    findShortfalls({ ...CATCH_ALL, ...forResources('pods/exec') }, withOmittedStages('ResponseComplete')),
  ).toEqual([]);
  expect(
    findShortfalls(
      { ...CATCH_ALL, ...forResources('pods/exec') },
      withOmittedStages('ResponseComplete', 'ResponseStarted'),
    ),
  ).toHaveLength(1);
  expect(
    findShortfalls({ ...CATCH_ALL, ...forResources('secrets') }, withOmittedStages('ResponseComplete')),
  ).toMatchObject([{ found: 'None' }]);
});

test.each<[string, PolicyRule, PolicyRule[]]>([
  [
    'a user who cannot exist',
    CATCH_ALL,
    [{ level: 'None', users: ['system:serviceaccount:<namespace>:<name>'] }, CATCH_ALL],
  ],
  [
    'a failed login',
    CATCH_ALL,
    [{ ...CATCH_ALL, userGroups: ['system:authenticated', 'system:unauthenticated'] }],
  ],
  [
    'a node in a namespace',
    { ...CATCH_ALL, ...forResources('nodes') },
    [{ level: 'None', namespaces: ['shop'] }, CATCH_ALL],
  ],
  [
    'a create with a name',
    { ...CATCH_ALL, verbs: ['create'], ...forResources('pods') },
    [{ level: 'None', resources: [{ resources: ['pods'], resourceNames: ['a'] }] }, CATCH_ALL],
  ],
  [
    'a URL with a query',
    CATCH_ALL,
    [{ level: 'None', nonResourceURLs: ['/version?timeout=32s'] }, CATCH_ALL],
  ],
  [
    'a write to a health check',
    CHANGES,
    [{ level: 'None', nonResourceURLs: ['/healthz*', '/api*'] }, CATCH_ALL],
  ],
  [
    'a post to /version',
    { ...CATCH_ALL, verbs: ['post'] },
    [{ level: 'None', nonResourceURLs: ['/version'] }, CATCH_ALL],
  ],
  ['a patch of any URL', CHANGES, [{ level: 'None', nonResourceURLs: ['*'] }, CATCH_ALL]],
  [
    'a resource in the wrong group',
    CATCH_ALL,
    [{ level: 'None', ...forResources('deployments', 'secret') }, CATCH_ALL],
  ],
  ['a group that cannot exist', CATCH_ALL, [{ level: 'None', resources: [{ group: 'core' }] }, CATCH_ALL]],
  ['a namespace with a wildcard', CATCH_ALL, [{ level: 'None', namespaces: ['kube-*'] }, CATCH_ALL]],
  [
    'an exec without a namespace',
    { ...CATCH_ALL, ...forResources('pods/exec') },
    [{ level: 'None', namespaces: [''] }, CATCH_ALL],
  ],
  [
    'a new namespace in a namespace',
    { ...CATCH_ALL, verbs: ['create'], ...forResources('namespaces') },
    [{ level: 'None', namespaces: ['shop'] }, CATCH_ALL],
  ],
  ['the body of a read', { level: 'Request', verbs: ['get'] }, [CATCH_ALL]],
])('%s does not violate the minimum policy', (_, requirement, rules) => {
  expect(findShortfalls(requirement, { rules })).toEqual([]);
});

test.each<[string, PolicyRule, Partial<PolicyRule>]>([
  [
    'a change to the log verbosity',
    { ...CATCH_ALL, verbs: ['put'] },
    { nonResourceURLs: ['/debug/flags/v'] },
  ],
  ['a read of a health check', CATCH_ALL, { nonResourceURLs: ['/healthz'] }],
  ['a deletion at a URL that the minimum lists', { ...CHANGES, nonResourceURLs: ['/oauth/*'] }, {}],
  [
    'listing Secrets across all namespaces',
    { ...CATCH_ALL, ...forResources('secrets') },
    { namespaces: [''] },
  ],
  ['the deletion of a namespace', { ...CHANGES, ...forResources('namespaces') }, { namespaces: ['shop'] }],
  ['a resource from a newer Kubernetes version', CHANGES, forResources('pods/checkpoint')],
  ['a custom resource with a known name', CHANGES, { resources: [{ group: 'a.io', resources: ['pods'] }] }],
])('%s violates the minimum policy', (_, requirement, dropped) => {
  expect(findShortfalls(requirement, { rules: [{ level: 'None', ...dropped }, CATCH_ALL] })).toHaveLength(1);
});

test.each<[string, string, Partial<PolicyRule>]>([
  ['minimum-pci', 'server-side applies of namespaces', { verbs: ['patch'], ...forResources('namespaces') }],
  ['minimum-pci', 'new debug containers', { verbs: ['patch'], ...forResources('pods/ephemeralcontainers') }],
  ['minimum-cis', 'new debug containers', forResources('pods/ephemeralcontainers')],
  ['minimum-cis', 'scaling', { resources: [{ group: 'apps', resources: ['deployments/scale'] }] }],
])('%s requires a policy to record %s by a ServiceAccount', (name, _, dropped) => {
  const { minimum } = readMinimum(STANDARD_MINIMUMS.get(name)!);
  const rules = [{ level: 'None', userGroups: ['system:serviceaccounts'], ...dropped }, { level: 'Request' }];
  expect(checkMinimum(minimum!, { rules }).shortfalls).toHaveLength(1);
});

test.each([...STANDARD_MINIMUMS])(
  'every preset that records machines meets the built-in minimum policy %s, apart from the lease renewals of k0s under PCI',
  (minimum, text) => {
    const parameters = { knownApis: KUBERNETES_APIS, groups: ['admins'] };
    const failing = PRESETS.filter(
      (preset) =>
        checkMinimum(readMinimum(text).minimum!, toAuditPolicy(preset.build(parameters))).shortfalls.length >
        0,
    );
    expect(failing.map(({ name }) => name)).toEqual(
      minimum === 'minimum-pci' ? ['humans'] : ['pci', 'humans'],
    );
  },
);

test('when a requirement that covers a whole API group is violated, the report notes that the example resource is hypothetical', () => {
  const group = 'rbac.authorization.k8s.io';
  const resources = [{ group, resources: ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'] }];
  const [shortfall] = findShortfalls(
    { ...CATCH_ALL, resources: [{ group }] },
    { rules: [{ ...CATCH_ALL, resources }] },
  );
  expect(describeShortfall(shortfall!)).toMatch(
    /no rule matches it \(an invented resource: .* should name its resources\)$/,
  );
});

test('the check against a minimum policy is inconclusive if the search exceeds the work limit', () => {
  const rules = Array.from({ length: 300 }, (_, i) => ({ level: 'None', users: [`user-${i}`] }));
  expect(checkMinimum(buildMinimum(CATCH_ALL), { rules }, { bounds: { maxTotal: 1000 } }).isUndecided).toBe(
    true,
  );
});

test('the comment above a rule in a minimum policy is used as the one-line reason for that requirement', () => {
  const text =
    'apiVersion: audit.k8s.io/v1\r\nkind: Policy\r\nrules:\r\n# Who used\r\n# a secret.\r\n- level: Metadata\r\n- level: None\r\n';
  expect(readMinimum(text).minimum?.reasons).toEqual(['Who used a secret', 'rule 2 of the minimum']);
});

test.each([...STANDARD_MINIMUMS])(
  'the built-in minimum policy %s is valid, cites its compliance controls and uses only names that can match a request',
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

/** Applies the AP056 fixes until no findings remain. */
function repairPolicy(minimum: Minimum, before: AuditPolicy): AuditPolicy {
  let after = before;
  for (let step = 0; step < 60; step++) {
    const { findings } = lintPolicy(readPolicySpec({ policy: after }), {
      minimums: [minimum],
      profiles: ['allow-list'],
      skipFixTrials: true,
    });
    const fix = findings.find((finding) => finding.id === 'AP056' && finding.fix?.changes.length)?.fix;
    if (fix === undefined) break;
    after = withChanges(after, fix.changes);
  }
  return after;
}

const listLosses = (before: AuditPolicy, after: AuditPolicy) =>
  diffRequests(before, after).changes.filter(({ kind }) => !['gained', 'more'].includes(kind));

test.each([
  ['examples/minimum.yaml', readFileSync('examples/minimum.yaml', 'utf8')],
  ['minimum-pci', STANDARD_MINIMUMS.get('minimum-pci')!],
])(
  'applying the fixes makes every policy in the corpus meet %s without dropping any recorded events',
  (_, text) => {
    const minimum = readMinimum(text).minimum!;
    const broken = loadSamples().filter(
      ({ name, policy: one }) => !name.startsWith('AP0') && checkMinimum(minimum, one).shortfalls.length > 0,
    );
    const faulty = broken.filter(({ policy: before }) => {
      const after = repairPolicy(minimum, before);
      return listLosses(before, after).length > 0 || checkMinimum(minimum, after).shortfalls.length > 0;
    });
    expect(broken.length).toBeGreaterThan(35);
    expect(faulty.map(({ name }) => name)).toEqual([]);
  },
);

test('fixing a policy to meet a random minimum policy never drops events that were recorded before', async () => {
  await fc.assert(
    fc.property(policy, policy, (demands, before) => {
      expect(listLosses(before, repairPolicy({ policy: demands, reasons: [] }, before))).toEqual([]);
    }),
    { numRuns: 200 },
  );
});

test('a policy that is fixed to meet a minimum policy does not start recording requests that the minimum exempts', async () => {
  // A rule cannot require membership in two groups, so only the minimum has groups in this test.
  const withoutGroups = policy.map(({ rules = [] }) => ({
    rules: rules.map((rule) => ({ ...rule, userGroups: [] })),
  }));
  await fc.assert(
    fc.property(policy, withoutGroups, (demands, before) => {
      const after = repairPolicy({ policy: demands, reasons: [] }, before);
      const exempted = REQUESTS.filter((request) => evaluate(demands, request).level === 'None');
      const listLevels = (one: AuditPolicy) => exempted.map((request) => evaluate(one, request).level);
      expect(listLevels(after)).toEqual(listLevels(before));
    }),
    { numRuns: 100 },
  );
});

test.each([
  ['the demand', CATCH_ALL, ['admins']],
  ['the violating rule if a later rule records more', { level: 'Request' }, ['robots']],
])(
  'if the requirement and the violating rule have different user groups, the inserted rule uses the groups of %s',
  (_, last, groups) => {
    const before = { rules: [{ level: 'None', userGroups: ['robots'] }, last] };
    const after = repairPolicy(
      buildMinimum({ ...CATCH_ALL, userGroups: ['admins'], ...forResources('pods') }),
      before,
    );
    expect(after.rules).toEqual([
      expect.objectContaining({ ...CATCH_ALL, userGroups: groups }),
      ...before.rules,
    ]);
  },
);
