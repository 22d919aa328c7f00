import { readPolicySpec } from '../../../../src/policy/content.ts';
import { lintPolicy, type Finding, type LintOptions } from '../../../../src/analysis/lint/lint.ts';
import { LINT_RULES } from '../../../../src/analysis/lint/registry.ts';
import type { Profile } from '../../../../src/analysis/lint/rule.ts';

const CATCH_ALL = { level: 'Metadata' };
const secrets = (level: string, extra = {}) => ({ level, resources: [{ resources: ['secrets'] }], ...extra });

/** Returns the findings of one lint rule under that rule's first profile. */
function listFindings(id: string, policy: object, options: LintOptions = {}): Finding[] {
  const profile = LINT_RULES.find((rule) => rule.id === id)?.profiles[0] ?? 'baseline';
  const content = readPolicySpec({ policy });
  expect(content.accepted).toBeDefined();
  const { findings } = lintPolicy(content, { profiles: [profile], ...options });
  return findings.filter((finding) => finding.id === id);
}

/** Disables the warnings about leaks and dropped requests that lint appends to hints. */
const UNEXTENDED_HINT = { skipFixTrials: true };

type Case = [id: string, why: string, rules: object[], paths: string[]];

test.each<Case>([
  [
    'AP008',
    'a wildcard in resourceNames',
    [secrets('Metadata', { resources: [{ resources: ['secrets'], resourceNames: ['a*'] }] })],
    ['rules[0].resources[0].resourceNames[0]'],
  ],
  [
    'AP008',
    'wildcards are allowed in resources and URLs',
    [
      { level: 'None', nonResourceURLs: ['*'] },
      { ...CATCH_ALL, resources: [{ resources: ['*'] }] },
    ],
    [],
  ],
  [
    'AP009',
    'HTTP methods are valid verbs for URLs',
    [{ ...CATCH_ALL, verbs: ['get', 'post', 'head'], nonResourceURLs: ['/x'] }],
    [],
  ],
  [
    'AP009',
    'list on a URL',
    [{ ...CATCH_ALL, verbs: ['list'], nonResourceURLs: ['/x'] }],
    ['rules[0].verbs[0]'],
  ],
  [
    'AP009',
    'a rule for resources and URLs accepts both kinds of verbs',
    [{ ...CATCH_ALL, verbs: ['list', 'post'] }],
    [],
  ],
  [
    'AP006',
    'undotted groups that are not built in',
    [
      {
        ...CATCH_ALL,
        resources: ['core', 'v1', 'rbac', 'apps', 'extensions', 'x.io'].map((group) => ({ group })),
      },
    ],
    ['core', 'v1', 'rbac'].map((_, i) => `rules[0].resources[${i}].group`),
  ],
  [
    'AP008',
    'ServiceAccount patterns are left to AP015',
    [{ ...CATCH_ALL, users: ['system:serviceaccount:kube-system:*', 'kube-*'] }],
    ['rules[0].users[1]'],
  ],
  [
    'AP010',
    'a subresource that belongs to another resource',
    [{ ...CATCH_ALL, resources: [{ resources: ['pods/scale'] }] }],
    ['rules[0].resources[0].resources[0]'],
  ],
  [
    'AP010',
    'unknown groups are not checked',
    [{ ...CATCH_ALL, resources: [{ group: 'example.com', resources: ['widgets'] }] }],
    [],
  ],
  ['AP010', 'wildcards', [{ ...CATCH_ALL, resources: [{ resources: ['*', 'pods/*', '*/scale'] }] }], []],
  [
    'AP010',
    'a misspelled resource before a wildcard',
    [{ ...CATCH_ALL, resources: [{ resources: ['pod/*'] }] }],
    ['rules[0].resources[0].resources[0]'],
  ],
  [
    'AP015',
    'distribution-specific accounts are accepted',
    [
      {
        ...CATCH_ALL,
        users: ['system:kube-proxy', 'system:k3s-controller', 'system:admin', 'eks:node-manager', 'kubelet'],
      },
      {
        ...CATCH_ALL,
        userGroups: ['system:kube-scheduler', 'system:node-proxier', 'system:authenticated:oauth'],
      },
      { ...CATCH_ALL, users: ['system:kube-proxy'], userGroups: ['system:node-proxier'] },
      { ...CATCH_ALL, users: ['system:node:a'], userGroups: ['system:bootstrappers'] },
    ],
    [],
  ],
  [
    'AP015',
    'one of the users is in one of the groups',
    [
      {
        ...CATCH_ALL,
        users: ['jane', 'system:node:a'],
        userGroups: ['system:nodes', 'system:serviceaccounts'],
      },
    ],
    [],
  ],

  ['AP014', 'a catch-all at level None is left to AP011', [{ level: 'None' }, CATCH_ALL], []],
  ['AP014', 'a reachable recording rule is enough', [{ level: 'None', verbs: ['get'] }, CATCH_ALL], []],
  [
    'AP014',
    'all stages of an ordinary request are omitted',
    [{ ...CATCH_ALL, omitStages: ['RequestReceived', 'ResponseComplete'] }],
    ['rules[0].omitStages'],
  ],
  [
    'AP021',
    'a read at Request has no body',
    [{ level: 'Request', verbs: ['get', 'list', 'watch'] }, CATCH_ALL],
    [],
  ],
  [
    'AP021',
    'a read at RequestResponse has a body',
    [{ level: 'RequestResponse', verbs: ['get'] }, CATCH_ALL],
    ['rules[0].level'],
  ],
  [
    'AP021',
    'a leak that affects a single user',
    [{ level: 'Request', users: ['a'] }, CATCH_ALL],
    ['rules[0].level'],
  ],
  [
    'AP021',
    'a token request body contains no token',
    [{ level: 'Request', resources: [{ resources: ['serviceaccounts/token'] }] }, CATCH_ALL],
    [],
  ],
  [
    'AP021',
    'a token response contains the token',
    [{ level: 'RequestResponse', resources: [{ resources: ['serviceaccounts/token'] }] }, CATCH_ALL],
    ['rules[0].level'],
  ],
  [
    'AP021',
    'certificate requests contain no credentials',
    [{ level: 'RequestResponse', resources: [{ group: 'certificates.k8s.io' }] }, CATCH_ALL],
    [],
  ],
  [
    'AP021',
    'OAuth tokens',
    [{ level: 'Request', resources: [{ group: 'oauth.openshift.io' }] }, CATCH_ALL],
    ['rules[0].level'],
  ],
  [
    'AP021',
    'without ResponseComplete there is no body',
    [secrets('Request', { omitStages: ['ResponseComplete'] }), CATCH_ALL],
    [],
  ],
  ['AP025', 'get is forgotten', [{ ...CATCH_ALL, verbs: ['create'] }, { level: 'None' }], ['rules[0]']],
  ['AP025', 'create is forgotten', [{ ...CATCH_ALL, verbs: ['get'] }, { level: 'None' }], ['rules[0]']],
  ['AP025', 'both verbs are recorded', [{ ...CATCH_ALL, verbs: ['get', 'create'] }, { level: 'None' }], []],
  [
    'AP025',
    'neither verb is recorded',
    [{ ...CATCH_ALL, resources: [{ resources: ['secrets'] }] }, { level: 'None' }],
    [],
  ],
  ['AP027', 'at Metadata', [CATCH_ALL], ['rules[0].level']],
  [
    'AP027',
    'reads may be recorded at Metadata',
    [{ ...CATCH_ALL, verbs: ['get', 'list', 'watch'] }, { level: 'Request' }],
    [],
  ],
  ['AP027', 'deletes grant nothing', [{ ...CATCH_ALL, verbs: ['delete'] }, { level: 'Request' }], []],
  [
    'AP031',
    'a rule omits Panic',
    [{ ...CATCH_ALL, omitStages: ['RequestReceived', 'Panic'] }],
    ['rules[0].omitStages[1]'],
  ],
  [
    'AP031',
    'omitStages is ignored at level None',
    [{ level: 'None', omitStages: ['Panic'], users: ['a'] }, CATCH_ALL],
    [],
  ],
  [
    'AP031',
    'omitting ResponseStarted loses failed logins',
    [{ ...CATCH_ALL, omitStages: ['ResponseStarted'] }],
    ['rules[0].omitStages[0]'],
  ],
  [
    'AP031',
    'a rule that matches no failed logins',
    [{ ...CATCH_ALL, users: ['a'], omitStages: ['ResponseStarted'] }, CATCH_ALL],
    [],
  ],
  [
    'AP032',
    'one rule already omits RequestReceived',
    [
      { ...CATCH_ALL, users: ['a'] },
      { ...CATCH_ALL, omitStages: ['RequestReceived'] },
    ],
    [],
  ],
  [
    'AP033',
    'rules that set omitManagedFields explicitly',
    [{ level: 'Request', omitManagedFields: false }],
    [],
  ],
  [
    'AP034',
    'an earlier rule matches the reads',
    [{ ...CATCH_ALL, verbs: ['get', 'list', 'watch'] }, { level: 'RequestResponse' }],
    [],
  ],
  [
    'AP037',
    'namespaces themselves',
    [{ ...CATCH_ALL, namespaces: ['a'], resources: [{ resources: ['namespaces', 'pods'] }] }],
    [],
  ],
  [
    'AP038',
    'creates of subresources have a name',
    [{ ...CATCH_ALL, verbs: ['create'], resources: [{ resources: ['pods/exec'], resourceNames: ['a'] }] }],
    [],
  ],
  [
    'AP038',
    'an empty name matches collections',
    [{ ...CATCH_ALL, verbs: ['list'], resources: [{ resources: ['pods'], resourceNames: [''] }] }],
    [],
  ],
  [
    'AP038',
    'without verbs',
    [{ ...CATCH_ALL, resources: [{ resources: ['pods'], resourceNames: ['a'] }] }],
    [],
  ],
  [
    'AP039',
    'another rule lists the subresource',
    [
      { level: 'Request', resources: [{ resources: ['deployments'], group: 'apps' }] },
      { ...CATCH_ALL, resources: [{ group: 'apps', resources: ['deployments/scale'] }] },
      CATCH_ALL,
    ],
    [],
  ],
  [
    'AP039',
    'the status subresource is ignored',
    [{ level: 'Request', resources: [{ resources: ['services'] }] }, CATCH_ALL],
    [],
  ],
  [
    'AP039',
    'reads only',
    [{ level: 'Request', verbs: ['get'], resources: [{ resources: ['pods'] }] }, CATCH_ALL],
    [],
  ],
  [
    'AP040',
    'two rules',
    [{ level: 'RequestResponse', verbs: ['get'] }, { level: 'RequestResponse' }],
    ['rules'],
  ],
  ['AP040', 'a condition', [{ level: 'RequestResponse', verbs: ['get'] }], ['rules']],
  ['AP042', 'two hundred rules', Array.from({ length: 200 }, () => CATCH_ALL), []],
  ['AP042', 'three hundred thousand bytes', [{ ...CATCH_ALL, users: ['u'.repeat(300_000)] }], ['rules']],
  [
    'AP046',
    'a catch-all records failed logins',
    [{ level: 'Request', users: ['system:anonymous'] }, CATCH_ALL],
    [],
  ],
  ['AP046', 'a rule that drops anonymous requests', [{ level: 'None', users: ['system:anonymous'] }], []],
  [
    'AP034',
    'streams have no response body',
    [{ level: 'RequestResponse', resources: [{ resources: ['pods/exec'] }] }],
    [],
  ],
  [
    'AP034',
    'aggregated APIs have no recorded response',
    [{ level: 'RequestResponse', resources: [{ group: 'metrics.k8s.io' }] }],
    [],
  ],
  ['AP034', 'a watch has no recorded response', [{ level: 'RequestResponse', verbs: ['watch'] }], []],
  [
    'AP038',
    'kubelets list by name',
    [
      { level: 'None', verbs: ['list'], resources: [{ resources: ['configmaps'], resourceNames: ['a'] }] },
      CATCH_ALL,
    ],
    [],
  ],
  [
    'AP055',
    'another rule records deletecollection',
    [{ ...CATCH_ALL, verbs: ['delete'], resources: [{ resources: ['pods'] }] }, CATCH_ALL],
    [],
  ],
  [
    'AP055',
    'a later rule drops deletecollection',
    [
      { ...CATCH_ALL, verbs: ['delete'], namespaces: ['a'] },
      { level: 'None', verbs: ['deletecollection'] },
      CATCH_ALL,
    ],
    ['rules[0].verbs'],
  ],
  [
    'AP055',
    'resources that do not support deletecollection',
    [
      {
        ...CATCH_ALL,
        verbs: ['delete'],
        resources: [
          { resources: ['namespaces', 'pods/exec'] },
          { resources: ['pods'], resourceNames: ['a'] },
        ],
      },
    ],
    [],
  ],
  [
    'AP025',
    'a rule for the other verb',
    [
      { ...CATCH_ALL, verbs: ['create'], resources: [{ resources: ['pods/exec'] }] },
      { ...CATCH_ALL, verbs: ['get'], resources: [{ resources: ['pods/exec'] }] },
    ],
    [],
  ],
  ['AP009', 'a rule that is never reached', [CATCH_ALL, { ...CATCH_ALL, verbs: ['get', 'POST'] }], []],
  ['AP011', 'a rule that matches nothing anyway', [CATCH_ALL, { ...CATCH_ALL, verbs: ['POST'] }], []],
  ['AP033', 'reads and deletions at Request', [{ level: 'Request', verbs: ['get', 'list', 'delete'] }], []],
  [
    'AP034',
    'a rule that matches nothing',
    [{ level: 'RequestResponse', resources: [{ resources: ['deployments'] }] }],
    [],
  ],
  ['AP050', 'the API server itself', [{ level: 'None', users: ['system:apiserver'] }, CATCH_ALL], []],
  [
    'AP011',
    'a rule that only unauthenticated requests reach',
    [{ ...CATCH_ALL, userGroups: ['system:authenticated'] }, { level: 'None', namespaces: ['a'] }, CATCH_ALL],
    ['rules[0]'],
  ],
  [
    'AP011',
    'a rule for failed reads',
    [
      { level: 'None', userGroups: ['system:authenticated'], verbs: ['get'] },
      { ...CATCH_ALL, verbs: ['get'] },
    ],
    [],
  ],
  [
    'AP032',
    'the finding is on the first reachable recording rule',
    [{ level: 'None', verbs: ['get'] }, { ...CATCH_ALL, verbs: ['get'] }, CATCH_ALL],
    ['rules[2]'],
  ],
  [
    'AP015',
    'abbreviated ServiceAccount names',
    [
      {
        ...CATCH_ALL,
        users: ['kube-system/coredns', 'kube-system:coredns', 'my-operator', 'default', 'jane', 'oidc:jane'],
      },
    ],
    [0, 1, 2, 3].map((i) => `rules[0].users[${i}]`),
  ],
  ['AP047', 'a rule for requests with and without bodies', [{ level: 'Request' }], []],
  [
    'AP050',
    'noise',
    [{ level: 'None', resources: [{ resources: ['events'] }], verbs: ['create'] }, CATCH_ALL],
    [],
  ],
  [
    'AP050',
    'dropping health checks is allowed',
    [{ level: 'None', nonResourceURLs: ['/healthz*', '/readyz'] }, CATCH_ALL],
    [],
  ],
  [
    'AP050',
    'dropping kubelet requests for nodes is allowed',
    [{ level: 'None', userGroups: ['system:nodes'], resources: [{ resources: ['nodes'] }] }, CATCH_ALL],
    [],
  ],
  ['AP050', 'dropping gets also drops exec', [{ level: 'None', verbs: ['get'] }, CATCH_ALL], ['rules[0]']],
  ['AP050', 'administrators', [{ level: 'None', userGroups: ['system:masters'] }, CATCH_ALL], ['rules[0]']],
  ['AP050', 'an earlier rule records the relevant requests', [CATCH_ALL, { level: 'None' }], []],
  [
    'AP050',
    'requests that no rule matches',
    [{ ...CATCH_ALL, resources: [{ resources: ['pods'] }] }],
    ['rules'],
  ],
  ['AP050', 'anonymous requests', [{ level: 'None', users: ['system:anonymous'] }, CATCH_ALL], ['rules[0]']],
  ['AP047', 'discovery', [{ level: 'RequestResponse', nonResourceURLs: ['/api*'] }], []],
  ['AP047', 'URLs', [{ level: 'Request', nonResourceURLs: ['/metrics'] }], ['rules[0].level']],
  [
    'AP047',
    'any log',
    [{ level: 'Request', resources: [{ group: '*', resources: ['*/log'] }] }],
    ['rules[0].level'],
  ],
  ['AP047', 'watches', [{ level: 'RequestResponse', verbs: ['watch'] }], ['rules[0].level']],
  [
    'AP047',
    'a resource listed with its stream',
    [{ level: 'Request', resources: [{ resources: ['pods', 'pods/exec'] }] }],
    [],
  ],
  [
    'AP047',
    'an earlier rule leaves only the stream',
    [
      { ...CATCH_ALL, resources: [{ resources: ['pods'] }] },
      { level: 'Request', resources: [{ resources: ['pods', 'pods/exec'] }] },
    ],
    ['rules[1].level'],
  ],
])('lint rule %s reports findings at the expected paths: %s', (id, _, rules, paths) => {
  expect(listFindings(id, { rules }).map(({ path }) => path)).toEqual(paths);
});

type Advice = [rule: object, messagesAndHints: [message: string, hint: string][]];

test.each<Advice>([
  [
    { users: ['system:nodes', 'system:masters'] },
    [
      [
        '"system:nodes" and "system:masters" are groups, and no user has these names',
        'write userGroups: [system:nodes, system:masters] instead of users',
      ],
    ],
  ],
  [
    { userGroups: ['admins', 'system:anonymous'] },
    [
      [
        '"system:anonymous" is a user, and no group has this name',
        'write a separate rule with users: [system:anonymous], because users and userGroups must both match',
      ],
    ],
  ],
  [
    { users: ['system:authenticated'] },
    [
      [
        '"system:authenticated" is a group, and no user has this name',
        'remove the rule, because userGroups: [system:authenticated] would drop the requests of all users',
      ],
    ],
  ],
  [
    { users: ['system:serviceaccount:ci:*'] },
    [
      [
        'no user is called "system:serviceaccount:ci:*"',
        'write userGroups: [system:serviceaccounts:ci] instead of users',
      ],
    ],
  ],
  [
    { users: ['system:serviceaccounts:ci:builder'] },
    [['no user is called "system:serviceaccounts:ci:builder"', 'write system:serviceaccount:ci:builder']],
  ],
  [
    { users: ['serviceaccount:ci:builder'] },
    [['no user is called "serviceaccount:ci:builder"', 'write system:serviceaccount:ci:builder']],
  ],
  [
    { userGroups: ['serviceaccounts:ci'] },
    [['no group is called "serviceaccounts:ci"', 'write system:serviceaccounts:ci']],
  ],
  [
    { users: ['ci/builder'] },
    [
      [
        '"ci/builder" is probably a ServiceAccount, whose requests use its full name',
        'write system:serviceaccount:ci:builder',
      ],
    ],
  ],
  [
    { users: ['system:kube-scheduler'], userGroups: ['system:nodes'] },
    [
      [
        'none of these users is in any of these groups, so this rule matches no request',
        'write two rules, one with users and one with userGroups, or leave userGroups out',
      ],
    ],
  ],
  [
    { users: ['backup', 'my-operator'], userGroups: ['system:serviceaccounts'] },
    [
      [
        'a ServiceAccount must be written with its full user name, so this rule matches no request',
        'write system:serviceaccount:NAMESPACE:backup, system:serviceaccount:NAMESPACE:my-operator',
      ],
    ],
  ],
  [
    { users: ['system:anonymous'], userGroups: ['system:authenticated'] },
    [
      [
        'none of these users is in any of these groups, so this rule matches no request',
        'leave userGroups out',
      ],
    ],
  ],
])('AP015 suggests the correct name or field for %j', (rule, expected) => {
  const findings = listFindings('AP015', { rules: [{ level: 'None', ...rule }, CATCH_ALL] }, UNEXTENDED_HINT);
  expect(findings.map(({ message, hint }) => [message, hint])).toEqual(expected);
});

test('AP006 suggests the group that contains the resources', () => {
  const resources = [
    { group: 'v1', resources: ['deployments'] },
    { group: 'core', resources: ['pods'] },
  ];
  expect(listFindings('AP006', { rules: [{ ...CATCH_ALL, resources }] }).map(({ hint }) => hint)).toEqual([
    'write apps',
    'write ""',
  ]);
});

test('AP006w reports an unknown field only if it looks like a misspelt rule condition', () => {
  const lintField = (field: object) => {
    const content = readPolicySpec({ policy: { rules: [{ level: 'Metadata', ...field }] } });
    return lintPolicy(content).findings.filter(({ id }) => id === 'AP006w');
  };
  expect(lintField({ user: ['jane'] })).toHaveLength(1);
  for (const field of [{ omitStage: [] }, { stages: [] }, { description: 'all' }])
    expect(lintField(field)).toEqual([]);
});

test('AP014 points to the omitStages list that causes the problem', () => {
  const [omitStages, ofRule] = [['RequestReceived'], ['ResponseComplete']];
  const listPaths = (policy: object) => listFindings('AP014', policy).map(({ path }) => path);
  expect(listPaths({ omitStages, rules: [{ ...CATCH_ALL, omitStages: ofRule }] })).toEqual([
    'rules[0].omitStages',
  ]);
  expect(listPaths({ omitStages: ofRule, rules: [{ ...CATCH_ALL, omitStages }] })).toEqual(['omitStages']);
});

test('AP011 does not suggest removing the last rule when an earlier rule drops everything', () => {
  const rules = [
    { level: 'Metadata', resources: [{ resources: ['secrets'] }] },
    { level: 'None' },
    CATCH_ALL,
  ];
  expect(listFindings('AP011', { rules })).toMatchObject([
    {
      severity: 'warning',
      path: 'rules[1]',
      hint: expect.stringMatching(/^remove this rule to record/) as string,
    },
  ]);
});

test('AP051 ignores certificate approvals, which kubectl sends as updates', () => {
  const lintResource = (name: string) => {
    const resources = [{ group: 'certificates.k8s.io', resources: [name] }];
    return listFindings('AP051', { rules: [{ level: 'Request', verbs: ['update'], resources }, CATCH_ALL] });
  };
  expect(lintResource('certificatesigningrequests/approval')).toEqual([]);
  expect(lintResource('certificatesigningrequests')).toHaveLength(1);
});

test('AP008 does not suggest a change that would drop every request', () => {
  const listHints = (rule: object) =>
    listFindings('AP008', { rules: [rule, CATCH_ALL] }).map(({ hint }) => hint);
  const everything = 'remove the field to match everything';
  expect(listHints({ level: 'None', users: ['*'], verbs: ['get'] })).toEqual([
    `${everything}. The policy then drops kubectl exec, and more`,
  ]);
  expect(listHints({ level: 'Metadata', users: ['*'] })).toEqual([everything]);
  expect(listHints({ level: 'None', users: ['*'] })).toEqual([
    'remove the rule, because without this field it drops every request',
  ]);
});

test.each<[group: string, resources: string[], hints: string[]]>([
  [
    '',
    ['deploy', 'Deployment', 'pods'],
    ['write {group: apps, resources: [deployments]} as a separate entry'],
  ],
  ['', ['sa', 'svc', 'podz'], ['write serviceaccounts, services, pods']],
  ['', ['apps/deployments'], ['write {group: apps, resources: [deployments]}']],
  ['', ['apps/v1/deployments/scale'], ['write {group: apps, resources: [deployments/scale]}']],
  ['', ['deployments.apps'], ['write {group: apps, resources: [deployments]}']],
  ['', ['core/pods', 'v1/secrets'], ['write pods, secrets']],
  ['', ['certificates.cert-manager.io'], ['write {group: cert-manager.io, resources: [certificates]}']],
  ['', ['nodes/exec'], ['the subresources are nodes/status, nodes/proxy, nodes/log']],
  ['', ['exec', 'pods/logs', 'pods/port-forward'], ['write pods/exec, pods/log, pods/portforward']],
  ['', ['nodes/metrics', 'nodes/stats'], ['write nodes/proxy']],
  ['', ['secrets/db'], ['secrets has no subresources. Put object names under resourceNames']],
  ['', ['events.events.k8s.io'], ['write {group: events.k8s.io, resources: [events]}']],
  ['', ['services.serving.knative.dev'], ['write {group: serving.knative.dev, resources: [services]}']],
  ['apps', ['all'], ['write *']],
  ['', ['/readyz'], ['write a separate rule with nonResourceURLs: [/readyz]']],
  ['', ['widgets'], ['kubectl api-resources lists the names and their groups']],
  [
    'apps',
    ['events'],
    ['write {group: "", resources: [events]} and {group: events.k8s.io, resources: [events]}'],
  ],
  ['extensions', [], []],
  [
    'extensions',
    ['deployments', 'ingresses'],
    [
      'write {group: apps, resources: [deployments]} as a separate entry',
      'write {group: networking.k8s.io, resources: [ingresses]} as a separate entry',
    ],
  ],
  ['', ['pods', 'pod'], ['remove the name, because the rule already has the correct name']],
  ['policy', ['podsecuritypolicies'], ['remove the rule']],
  ['policy', ['podsecuritypolicies', 'poddisruptionbudgets'], ['remove the name']],
  ['cert-manager.io', ['Certificate'], ['write the lower-case plural, as kubectl api-resources does']],
])('AP010 suggests a replacement when the API group "%s" is used with %j', (group, resources, listHints) => {
  const findings = listFindings(
    'AP010',
    { rules: [{ level: 'None', resources: [{ group, resources }] }, CATCH_ALL] },
    UNEXTENDED_HINT,
  );
  expect(findings.map(({ hint }) => hint)).toEqual(listHints);
});

test('AP010 is only informational for kinds that Kubernetes has removed and for resources that are also listed under the correct API group', () => {
  const entries = (...resources: object[]) => ({ rules: [{ ...CATCH_ALL, resources }, CATCH_ALL] });
  const old = { group: 'extensions', resources: ['deployments'] };
  const removed = { group: 'policy', resources: ['podsecuritypolicies'] };
  const listSeverities = (policy: object, options = {}) =>
    listFindings('AP010', policy, options).map(({ severity }) => severity);
  expect(listSeverities(entries(old))).toEqual(['warning']);
  expect(listSeverities(entries(old, { group: 'apps' }))).toEqual(['info']);
  expect(listSeverities(entries(removed))).toEqual(['info']);
  expect(listSeverities(entries(removed), { version: { major: 1, minor: 24 } })).toEqual([]);
});

test.each<[verbs: string[], resource: string, hints: string[]]>([
  [['create', 'edit'], 'pods', ['write patch']],
  [['POST', 'PUT', 'GET'], 'pods', ['write create, update, get']],
  [['exec'], 'pods/exec', ['write create, get']],
  [
    ['exec'],
    'pods',
    ['write a separate rule with verbs: [create, get] and resources: [{resources: [pods/exec]}]'],
  ],
  [['constructor'], 'pods', ['write the verb that "kubectl audit-policy explain" shows for your command']],
  [['get', 'constructor'], 'pods', ['remove it, which changes nothing']],
  [['create', 'POST'], 'pods', ['remove it, because the list has create already']],
  [['read', 'write'], 'pods', ['remove the field to match every verb']],
  [['delte'], 'pods', ['write delete']],
])('AP009 suggests a replacement for %j on %s', (verbs, resource, listHints) => {
  const findings = listFindings('AP009', {
    rules: [{ level: 'None', verbs, resources: [{ resources: [resource] }] }],
  });
  expect(findings.map(({ hint }) => hint)).toEqual(listHints);
});

describe('AP011', () => {
  const buildRule = (i: number) => ({ level: 'Metadata', namespaces: [`n${i}`] });

  test('AP011 lists at most ten of the rules that shadow an unreachable rule', () => {
    const getShadowMessage = (count: number) => {
      const rules = Array.from({ length: count }, (_, i) => buildRule(i));
      const namespaces = rules.flatMap((rule) => rule.namespaces);
      return listFindings('AP011', { rules: [...rules, { level: 'None', namespaces }, CATCH_ALL] })[0];
    };
    expect(getShadowMessage(3)).toMatchObject({
      path: 'rules[3]',
      message:
        'no request reaches this rule, because rule 1, rule 2 and rule 3 together match all its requests',
    });
    expect(getShadowMessage(12)?.message).toContain('rule 10 and 2 more together match');
  });

  test('AP011 reports a single finding, on the catch-all rule, when that rule shadows several later rules', () => {
    const rules = [
      secrets('None'),
      CATCH_ALL,
      { level: 'Request', users: ['a'] },
      { level: 'Request', users: ['b'] },
    ];
    expect(listFindings('AP011', { rules })).toMatchObject([
      {
        path: 'rules[1]',
        severity: 'warning',
        message: 'rule 3 and rule 4 never match, because this rule already matches every request',
        hint: 'move this rule to the end, and record TokenReviews at Metadata in an earlier rule to keep their content out of the log',
      },
    ]);
  });

  test('AP011 reports an error if the policy does not record anything', () => {
    expect(listFindings('AP011', { rules: [{ level: 'None' }, CATCH_ALL] })).toMatchObject([
      {
        path: 'rules[0]',
        severity: 'error',
        hint: 'remove this rule, because rule 2 handles the remaining requests',
      },
    ]);
  });

  test('AP011 is only informational if the unreachable rule is a duplicate of another rule', () => {
    expect(listFindings('AP011', { rules: [CATCH_ALL, buildRule(1)] })).toMatchObject([
      { path: 'rules[1]', severity: 'info', hint: 'remove it' },
    ]);
  });
});

test('AP021 applies to custom credential kinds, and also to ConfigMaps under the cis profile', () => {
  const policy = { rules: [{ level: 'Request', resources: [{ group: 'example.com' }] }, CATCH_ALL] };
  const credentials = [{ group: 'example.com', resources: ['widgets'] }];
  expect(listFindings('AP021', policy)).toEqual([]);
  expect(listFindings('AP021', policy, { credentials })).toMatchObject([
    { witness: { request: { apiGroup: 'example.com', resource: 'widgets', verb: 'create' } } },
  ]);
  const maps = { rules: [{ level: 'Request', resources: [{ resources: ['configmaps'] }] }, CATCH_ALL] };
  expect(listFindings('AP021', maps)).toEqual([]);
  expect(listFindings('AP021', maps, { profiles: ['cis'] })).toMatchObject([
    { hint: 'write level: Metadata' },
  ]);
  expect(listFindings('AP021', maps, { profiles: ['stig'] })).toEqual([]);
});

test('AP050 lists the security-relevant requests that a rule drops, most important first', () => {
  const findLoss = (rule: object, profile: Profile = 'baseline') =>
    listFindings('AP050', { rules: [rule, CATCH_ALL] }, { profiles: [profile] })[0];
  expect(findLoss({ level: 'None', verbs: ['get', 'list', 'watch'] })).toMatchObject({
    severity: 'warning',
    message:
      'this rule drops kubectl exec, access to secrets, requests through the API proxy, failed logins (401) and anonymous requests',
    witness: { request: { verb: 'get', subresource: 'exec' } },
  });
  expect(findLoss({ level: 'None', verbs: ['get'] }, 'cis')?.severity).toBe('error');
  const controllers = { level: 'None', users: ['system:kube-controller-manager'] };
  expect(findLoss({ ...controllers, verbs: ['get'] })?.severity).toBe('info');
  expect(findLoss(controllers)?.severity).toBe('warning');
});

test('AP050 does not mention kubectl exec if another rule records it', () => {
  const exec = { level: 'Metadata', resources: [{ resources: ['pods/exec'] }] };
  const [finding] = listFindings('AP050', { rules: [exec, { level: 'None', verbs: ['get'] }, CATCH_ALL] });
  expect(finding).toMatchObject({
    message: expect.stringContaining('drops kubectl attach, access to secrets') as unknown,
    witness: { request: { subresource: 'attach' } },
  });
});

test('AP035 lists only the noisy requests that the policy actually records', () => {
  const dropped = { level: 'None', resources: [{ group: 'coordination.k8s.io' }, { resources: ['events'] }] };
  const [finding] = listFindings('AP035', { rules: [dropped, CATCH_ALL] });
  expect(finding).toMatchObject({
    path: 'rules[1]',
    message: expect.not.stringMatching(/leases|[ ,]events/) as unknown,
  });
  expect(finding?.message).toContain('endpoints, endpointslices, the status of nodes');
});

test('AP044 also reports omitManagedFields on individual rules', () => {
  const policy = { omitManagedFields: true, rules: [{ level: 'Request', omitManagedFields: false }] };
  const lintForVersion = (minor: number) =>
    listFindings('AP044', policy, { version: { major: 1, minor } }).map(({ path }) => path);
  expect(lintForVersion(22).sort()).toEqual(['omitManagedFields', 'rules[0].omitManagedFields']);
  expect(lintForVersion(23)).toEqual([]);
});
