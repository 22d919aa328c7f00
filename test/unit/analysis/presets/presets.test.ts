import { fingerprint } from '../../../../src/policy/hash.ts';
import { compilePolicy, type Decision, type Evaluator } from '../../../../src/policy/evaluate.ts';
import { PRESETS } from '../../../../src/analysis/presets/all.ts';
import {
  K0S_APIS,
  KUBERNETES_APIS,
  type Preset,
  toAuditPolicy,
} from '../../../../src/analysis/presets/preset.ts';
import { API_RESOURCES } from '../../../../src/policy/kubernetes-api.ts';
import { parseKubernetesVersion } from '../../../../src/policy/kubernetes-version.ts';
import { toRequest, type RequestSpec } from '../../../../src/analysis/request-parsing/request-spec.ts';
import { LEVELS, type AuditPolicy } from '../../../../src/policy/types.ts';
import { validatePolicy } from '../../../../src/policy/validate.ts';
import { RELEASES } from '../../../control-plane/releases.ts';

const PARAMETERS = { knownApis: KUBERNETES_APIS, groups: ['oidc:admins', 'oidc:developers'] };
const buildPolicy = (preset: Preset): AuditPolicy => toAuditPolicy(preset.build(PARAMETERS));
const ALL_PRESETS = PRESETS.map((preset) => [preset.name, buildPolicy(preset)] as const);
/** All presets except those that deliberately leave out some users or reads. */
const WHOLE_CLUSTER_PRESETS = ALL_PRESETS.filter(([name]) => !['changes', 'pci', 'humans'].includes(name));

const evaluators = new WeakMap<AuditPolicy, Evaluator>();
function decide(policy: AuditPolicy, spec: RequestSpec): Decision {
  const evaluator = evaluators.get(policy) ?? compilePolicy(policy);
  evaluators.set(policy, evaluator);
  return evaluator(toRequest(spec).request);
}
const getLevel = (policy: AuditPolicy, spec: RequestSpec): string => decide(policy, spec).level;
/** Returns the distinct levels that a policy assigns to the requests. */
const listLevels = (policy: AuditPolicy, specs: readonly RequestSpec[]): string[] => [
  ...new Set(specs.map((spec) => getLevel(policy, spec))),
];
const getPreset = (name: string): AuditPolicy => {
  const found = ALL_PRESETS.find(([each]) => each === name);
  if (found === undefined) throw new Error(`no preset ${name}`);
  return found[1];
};
const rank = (level: string): number => LEVELS.findIndex((known) => known === level);

const NODE = { user: 'system:node:n1', groups: ['system:nodes'] };
const COMPONENTS: RequestSpec[] = [
  NODE,
  { user: 'system:kube-controller-manager' },
  { user: 'system:kube-scheduler' },
  { user: 'system:apiserver', groups: ['system:masters'] },
  { user: 'system:kube-proxy' },
  { user: 'system:serviceaccount:kube-system:endpoint-controller' },
  { user: 'system:serviceaccount:kube-system:coredns' },
];
const ANONYMOUS: RequestSpec = { user: 'system:anonymous' };
const HUMAN_USERS: RequestSpec[] = [
  { user: 'alice' },
  { user: 'alice', groups: ['oidc:admins'] },
  { user: 'root', groups: ['system:masters'] },
  ANONYMOUS,
  { user: 'system:serviceaccount:prod:app' },
];
const ALL_REQUESTERS: RequestSpec[] = [...COMPONENTS, ...HUMAN_USERS, { noUser: true }];
const USERS = [...COMPONENTS, ...HUMAN_USERS].filter((who) => who !== ANONYMOUS);
const VERBS = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'];
const READS = VERBS.slice(0, 3);
const WRITES = VERBS.slice(3);

/** Returns one request for each combination of user, verb and namespace. */
function buildRequests(
  users: readonly RequestSpec[],
  verbs: readonly string[],
  namespaces: readonly string[],
  what: RequestSpec,
): RequestSpec[] {
  return users.flatMap((who) =>
    verbs.flatMap((verb) => namespaces.map((namespace) => ({ ...what, ...who, verb, namespace }))),
  );
}

describe.each(ALL_PRESETS)('%s', (_, policy) => {
  test.each(RELEASES)('the preset is a valid policy for kube-apiserver %s', (release) => {
    expect(validatePolicy(policy, parseKubernetesVersion(release)!)).toEqual([]);
  });

  test('the preset never records the bodies of requests for credentials', () => {
    const kinds = [
      ['secrets', ''],
      ['configmaps', ''],
      ['serviceaccounts/token', ''],
      ['tokenreviews', 'authentication.k8s.io'],
      ['certificatesigningrequests', 'certificates.k8s.io'],
      ['certificatesigningrequests/approval', 'certificates.k8s.io'],
      ['oauthaccesstokens', 'oauth.openshift.io'],
      ['passwords', 'generators.external-secrets.io'],
    ] as const;
    for (const [resource, apiGroup] of kinds) {
      const specs = buildRequests(ALL_REQUESTERS, VERBS, ['kube-system', 'prod', ''], {
        resource,
        apiGroup,
        name: 'x',
      });
      expect(listLevels(policy, specs).filter((level) => rank(level) > rank('Metadata'))).toEqual([]);
    }
  });

  test('the preset records every request for a Secret or a token at level Metadata', () => {
    for (const resource of ['secrets', 'serviceaccounts/token'])
      expect(
        listLevels(policy, buildRequests(ALL_REQUESTERS, VERBS, ['kube-system', 'prod', ''], { resource })),
      ).toEqual(['Metadata']);
  });

  test('the preset never records the response body of a read request', () => {
    const specs = API_RESOURCES.flatMap(({ resource, group }) =>
      buildRequests(ALL_REQUESTERS, ['get', 'list', 'watch'], ['prod'], { resource, apiGroup: group }),
    );
    expect(listLevels(policy, specs)).not.toContain('RequestResponse');
  });

  test('the preset omits the RequestReceived stage except for RBAC changes', () => {
    const listOmittedStages = (verbs: readonly string[], isRbac: boolean): string[] => {
      const specs = API_RESOURCES.filter(
        ({ group }) => (group === 'rbac.authorization.k8s.io') === isRbac,
      ).flatMap(({ resource, group }) =>
        buildRequests(ALL_REQUESTERS, verbs, ['prod'], { resource, apiGroup: group }),
      );
      const decisions = specs.map((spec) => decide(policy, spec)).filter(({ level }) => level !== 'None');
      return [...new Set(decisions.map(({ omitStages }) => omitStages.join()))];
    };
    expect(listOmittedStages(VERBS, false)).toEqual(['RequestReceived']);
    expect(listOmittedStages(READS, true).filter((stages) => stages !== 'RequestReceived')).toEqual([]);
    expect(listOmittedStages(WRITES, true)).toEqual(['']);
  });

  test('the preset does not contain duplicate rules', () => {
    const rules = policy.rules ?? [];
    expect(new Set(rules.map((rule) => fingerprint({ rules: [rule] }))).size).toBe(rules.length);
  });
});

describe.each(WHOLE_CLUSTER_PRESETS)('%s', (_, policy) => {
  test('the preset records failed logins (401) and ends with a catch-all rule', () => {
    expect(policy.rules?.at(-1)).toEqual({ level: 'Metadata', omitStages: ['RequestReceived'] });
    for (const resource of ['pods', 'nodes', 'widgets'])
      expect(getLevel(policy, { noUser: true, verb: 'list', resource })).toBe('Metadata');
    expect(getLevel(policy, { noUser: true, url: '/metrics' })).toBe('Metadata');
  });

  test.each(['/healthz', '/healthz/etcd', '/livez', '/readyz?verbose', '/version', '/openapi/v3'])(
    'the preset drops a GET request to %s but records a POST request',
    (url) => {
      for (const who of ALL_REQUESTERS) expect(getLevel(policy, { ...who, url })).toBe('None');
      expect(getLevel(policy, { user: 'alice', url, verb: 'post' })).toBe('Metadata');
    },
  );

  test.each(['/api', '/apis', '/apis/apps', '/metrics', '/debug/pprof/profile', '/', '/logs'])(
    'the preset records a GET request to %s',
    (url) => {
      for (const who of ALL_REQUESTERS) expect(getLevel(policy, { ...who, url })).toBe('Metadata');
    },
  );

  test.each<[string, RequestSpec]>([
    [
      'a node’s heartbeat',
      { ...NODE, verb: 'update', resource: 'leases', namespace: 'kube-node-lease', name: 'n1' },
    ],
    ['a node’s status', { ...NODE, verb: 'patch', resource: 'nodes/status', name: 'n1' }],
    ['a node reading its own object', { ...NODE, verb: 'get', resource: 'nodes', name: 'n1' }],
    ['a node’s event', { ...NODE, verb: 'create', resource: 'events', namespace: 'prod' }],
    [
      'leader election',
      { user: 'system:kube-scheduler', verb: 'update', resource: 'leases', namespace: 'kube-system' },
    ],
    [
      'the scheduler’s event',
      {
        user: 'system:kube-scheduler',
        verb: 'create',
        resource: 'events',
        apiGroup: 'events.k8s.io',
        namespace: 'prod',
      },
    ],
    [
      'an endpoint slice',
      {
        user: 'system:serviceaccount:kube-system:endpointslice-controller',
        verb: 'update',
        resource: 'endpointslices',
        namespace: 'prod',
      },
    ],
    ['kube-proxy’s watch', { user: 'system:kube-proxy', verb: 'watch', resource: 'endpointslices' }],
    [
      'CoreDNS’ watch',
      { user: 'system:serviceaccount:kube-system:coredns', verb: 'watch', resource: 'services' },
    ],
  ])('the preset drops %s but records the same request from a human user', (_, spec) => {
    expect(getLevel(policy, spec)).toBe('None');
    for (const who of HUMAN_USERS) expect(getLevel(policy, { ...spec, groups: [], ...who })).not.toBe('None');
  });

  test.each<[string, RequestSpec]>([
    ['the creation of a node', { ...NODE, verb: 'create', resource: 'nodes' }],
    ['a node that labels itself', { ...NODE, verb: 'patch', resource: 'nodes', name: 'n1' }],
    ['a node that deletes pods', { ...NODE, verb: 'delete', resource: 'pods', namespace: 'prod', name: 'x' }],
    [
      'a controller that changes roles',
      { user: 'system:kube-controller-manager', verb: 'update', resource: 'clusterroles', name: 'x' },
    ],
    [
      'an add-on that creates a pod',
      { user: 'system:serviceaccount:kube-system:x', verb: 'create', resource: 'pods', namespace: 'prod' },
    ],
    [
      'kube-proxy that writes endpoints',
      { user: 'system:kube-proxy', verb: 'update', resource: 'endpoints', namespace: 'prod', name: 'x' },
    ],
  ])('the preset records %s', (_, spec) => {
    expect(getLevel(policy, spec)).not.toBe('None');
  });

  test('the preset records exec, attach, port-forward and proxy requests for every user and verb', () => {
    const ways = ['exec', 'attach', 'portforward', 'proxy'].map((way) => `pods/${way}`);
    for (const resource of [...ways, 'services/proxy', 'nodes/proxy'])
      expect(
        listLevels(policy, buildRequests(ALL_REQUESTERS, VERBS, ['prod'], { resource, name: 'x' })),
      ).toEqual(['Metadata']);
    const debug = buildRequests(ALL_REQUESTERS, ['patch', 'update'], ['prod'], {
      resource: 'pods/ephemeralcontainers',
    });
    expect(listLevels(policy, debug)).not.toContain('None');
  });

  test('the preset records RBAC changes with their bodies', () => {
    for (const resource of ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings']) {
      const levels = listLevels(policy, buildRequests(ALL_REQUESTERS, WRITES, ['prod'], { resource }));
      expect(levels.filter((level) => rank(level) < rank('Request'))).toEqual([]);
    }
  });

  test('the preset records writes to custom resources without their bodies', () => {
    for (const verb of WRITES)
      expect(getLevel(policy, { user: 'alice', verb, resource: 'widgets', apiGroup: 'example.com' })).toBe(
        'Metadata',
      );
  });
});

describe('differences between presets', () => {
  const deployment = { user: 'alice', verb: 'create', resource: 'deployments', namespace: 'prod' };
  const ingress = { ...deployment, resource: 'ingresses' };
  const status = { ...NODE, verb: 'patch', resource: 'pods/status', namespace: 'prod', name: 'x' };
  test.each([
    ['minimal', 'Metadata', 'Metadata', 'Metadata'],
    ['baseline', 'Request', 'Metadata', 'Metadata'],
    ['cis', 'Request', 'Metadata', 'Metadata'],
    ['write-bodies', 'Request', 'Request', 'Metadata'],
    ['gke', 'RequestResponse', 'RequestResponse', 'Metadata'],
    ['k0rdent', 'RequestResponse', 'RequestResponse', 'Metadata'],
    ['changes', 'Request', 'Metadata', 'Metadata'],
    ['humans', 'None', 'None', 'None'],
  ])(
    'the preset %s records a Deployment at level %s, an Ingress at level %s and a status update at level %s',
    (name, ...levels) => {
      expect([deployment, ingress, status].map((spec) => getLevel(getPreset(name), spec))).toEqual(levels);
    },
  );

  test('the k0rdent preset records bodies for the k0s APIs, except for Helm charts', () => {
    const write = { user: 'alice', verb: 'update', resource: 'x', namespace: 'kube-system' };
    for (const apiGroup of K0S_APIS)
      expect(getLevel(getPreset('k0rdent'), { ...write, apiGroup })).toBe('RequestResponse');
    expect(getLevel(getPreset('k0rdent'), { ...write, apiGroup: 'helm.k0sproject.io' })).toBe('Metadata');
  });

  test.each(['write-bodies', 'gke', 'k0rdent'])(
    'the preset %s records bodies only for the API groups listed in knownApis',
    (name) => {
      const preset = PRESETS.find((each) => each.name === name)!;
      const policy = toAuditPolicy(preset.build({ groups: [], knownApis: ['apps', 'example.com'] }));
      expect(rank(getLevel(policy, deployment))).toBeGreaterThan(rank('Metadata'));
      expect(getLevel(policy, ingress)).toBe('Metadata');
      expect(
        rank(getLevel(policy, { ...deployment, resource: 'widgets', apiGroup: 'example.com' })),
      ).toBeGreaterThan(rank('Metadata'));
    },
  );

  test('the "changes" preset is the same as "baseline", except that it drops all reads other than Secret reads, exec and failed logins', () => {
    const [changes, baseline] = [getPreset('changes'), getPreset('baseline')];
    const ways = ['exec', 'attach', 'portforward', 'proxy'].map((way) => `pods/${way}`);
    const kept = ['secrets', 'serviceaccounts/token', ...ways, 'services/proxy', 'nodes/proxy'];
    for (const { resource, group } of API_RESOURCES) {
      const what = { resource, apiGroup: group };
      const writes = buildRequests(ALL_REQUESTERS, WRITES, ['prod'], what);
      expect(writes.map((spec) => getLevel(changes, spec))).toEqual(
        writes.map((spec) => getLevel(baseline, spec)),
      );
      const reads = buildRequests(USERS, READS, ['prod'], what);
      expect(listLevels(changes, reads)).toEqual([kept.includes(resource) ? 'Metadata' : 'None']);
      expect(
        listLevels(changes, buildRequests([{ noUser: true }, ANONYMOUS], READS, ['prod'], what)),
      ).toEqual(['Metadata']);
    }
    for (const url of ['/apis', '/metrics']) {
      for (const verb of ['get', 'head'])
        expect(getLevel(changes, { user: 'alice', url, verb })).toBe('None');
      expect(getLevel(changes, { user: 'alice', url, verb: 'post' })).toBe('Metadata');
      expect(getLevel(changes, { noUser: true, url })).toBe('Metadata');
    }
  });

  test('the "pci" preset records every request by people, and no routine of machines', () => {
    const people = [...HUMAN_USERS.slice(0, 4), { noUser: true }];
    const machines = [...COMPONENTS, ...HUMAN_USERS.slice(4)];
    for (const { resource, group } of API_RESOURCES)
      expect(
        listLevels(getPreset('pci'), buildRequests(people, VERBS, ['prod'], { resource, apiGroup: group })),
      ).not.toContain('None');
    for (const resource of ['leases', 'configmaps', 'events', 'pods/status'])
      expect(listLevels(getPreset('pci'), buildRequests(machines, VERBS, ['prod'], { resource }))).toEqual([
        'None',
      ]);
  });

  test('the "humans" preset records requests from the configured groups, but not ConfigMap requests from other users', () => {
    const policy = getPreset('humans');
    for (const verb of VERBS) {
      for (const group of PARAMETERS.groups) {
        const admin = { user: 'alice', groups: [group], verb, namespace: 'prod' };
        expect(getLevel(policy, { ...admin, resource: 'pods' })).toBe('Request');
        expect(getLevel(policy, { ...admin, resource: 'configmaps' })).toBe('Metadata');
      }
      for (const who of [...COMPONENTS, { user: 'bob', groups: ['admins'] }, { noUser: true }])
        expect(getLevel(policy, { ...who, verb, resource: 'configmaps', namespace: 'prod' })).toBe('None');
    }
    expect(getLevel(policy, { user: 'alice', groups: ['oidc:admins'], url: '/apis' })).toBe('Metadata');
  });
});

test('each preset has a summary and an intended audience, and gives a reason for each of its rules', () => {
  expect(PRESETS.map(({ name }) => name)).toEqual([
    'minimal',
    'baseline',
    'cis',
    'write-bodies',
    'gke',
    'k0rdent',
    'changes',
    'pci',
    'humans',
  ]);
  for (const preset of PRESETS) {
    const { summary, forWhom } = preset;
    for (const text of [summary, forWhom]) expect(text.length).toBeGreaterThan(10);
    for (const { why } of preset.build(PARAMETERS).rules) expect(why).toMatch(/[.)]$/);
  }
});

test('policies built from the same preset do not share rule objects', () => {
  for (const preset of PRESETS) {
    const [one, two] = [buildPolicy(preset), buildPolicy(preset)];
    for (const rule of one.rules ?? []) rule.verbs?.push('x');
    expect(two).toEqual(buildPolicy(preset));
  }
});
