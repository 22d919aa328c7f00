import { selectLosses } from '../../../../../src/logs/simulate/evaluate/reliability.ts';
import { CATCH_ALL, event, policyWithRules, simulate, urlEvent, type Json } from '../events.ts';

const machine = (name: string) => ({
  username: `system:serviceaccount:ci:${name}`,
  groups: ['system:serviceaccounts', 'system:serviceaccounts:ci', 'system:authenticated'],
});
const node = { username: 'system:node:a', groups: ['system:nodes', 'system:authenticated'] };
const scheduler = { username: 'system:kube-scheduler', groups: ['system:authenticated'] };
const inKubeSystem = (name: string) => ({ username: `system:serviceaccount:kube-system:${name}` });
const DAEMON_SETS = '/apis/apps/v1/namespaces/kube-system/daemonsets';
const DROP_ALL = policyWithRules({ level: 'None' });
const api = (path: string) => `/api/v1/namespaces/a/${path}`;
const denied = { responseStatus: { metadata: {}, code: 403 } };

/** Returns the requests that an investigation misses if policy `after` replaces a policy that records everything. */
function listMissed(log: readonly Json[], after = DROP_ALL) {
  const [comparison] = simulate(log, { policies: [CATCH_ALL, after] }).comparisons;
  return selectLosses(comparison!).changes;
}

test.each<[string, Json]>([
  [
    'a ServiceAccount deletes a namespace',
    { user: machine('bot'), verb: 'delete', requestURI: '/api/v1/namespaces/a' },
  ],
  [
    'a ServiceAccount deletes all pods',
    { user: machine('bot'), verb: 'deletecollection', requestURI: api('pods') },
  ],
  ['a controller deletes a pod', { user: scheduler, verb: 'delete', requestURI: api('pods/b') }],
  ['a ServiceAccount is denied', { user: machine('bot'), requestURI: api('pods'), ...denied }],
  ['a node is denied', { user: node, requestURI: api('pods'), ...denied }],
  ['a node reads a secret', { user: node, requestURI: api('secrets/b') }],
  ['a ServiceAccount reads a secret', { user: machine('bot'), requestURI: api('secrets/b') }],
  ['a ServiceAccount opens a shell', { user: machine('bot'), requestURI: api('pods/b/exec') }],
  [
    'a controller grants permissions',
    { user: scheduler, verb: 'update', requestURI: '/apis/rbac.authorization.k8s.io/v1/clusterroles/a' },
  ],
  [
    'a proxy impersonates a user',
    { user: machine('proxy'), requestURI: api('pods'), impersonatedUser: { username: 'jane' } },
  ],
  ['a ServiceAccount creates a DaemonSet', { user: machine('bot'), verb: 'create', requestURI: DAEMON_SETS }],
  [
    'a ServiceAccount changes a service',
    { user: machine('bot'), verb: 'patch', requestURI: api('services/b') },
  ],
  [
    'a ServiceAccount deletes an event',
    { user: machine('bot'), verb: 'delete', requestURI: api('events/b') },
  ],
  ['a node creates a pod', { user: node, verb: 'create', requestURI: api('pods') }],
  [
    'an add-on in kube-system creates a pod',
    { user: inKubeSystem('ebs-csi-controller'), verb: 'create', requestURI: api('pods') },
  ],
  [
    'a built-in controller creates a DaemonSet',
    { user: inKubeSystem('clusterrole-aggregation-controller'), verb: 'create', requestURI: DAEMON_SETS },
  ],
  [
    'a user logs in to OpenShift',
    {
      user: { username: 'system:anonymous' },
      verb: 'post',
      requestURI: '/login',
      annotations: { 'authentication.openshift.io/username': 'dora' },
    },
  ],
  ['a user lists pods', { requestURI: api('pods') }],
  ['access to a URL is denied', { requestURI: '/metrics', ...denied }],
])('a dropped request is reported as a security-relevant loss when %s', (_, fields) => {
  const request = String(fields.requestURI).startsWith('/api') ? event(fields) : urlEvent('/', fields);
  expect(listMissed([request])).toMatchObject([{ kind: 'lost', requests: 1, isRoutine: false }]);
});

test.each<[string, Json]>([
  ['a ServiceAccount reads pods', { user: machine('bot'), requestURI: api('pods') }],
  [
    'a built-in controller creates a pod',
    { user: inKubeSystem('replicaset-controller'), verb: 'create', requestURI: api('pods') },
  ],
  [
    'the namespace controller deletes events',
    { user: inKubeSystem('namespace-controller'), verb: 'deletecollection', requestURI: api('events') },
  ],
  [
    'a ServiceAccount updates a status',
    { user: machine('bot'), verb: 'patch', requestURI: api('pods/b/status') },
  ],
  [
    'a ServiceAccount checks the permissions of its caller',
    {
      user: machine('bot'),
      verb: 'create',
      requestURI: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
    },
  ],
  [
    'a ServiceAccount deletes a lease',
    {
      user: machine('bot'),
      verb: 'delete',
      requestURI: '/apis/coordination.k8s.io/v1/namespaces/a/leases/b',
    },
  ],
  [
    'a kubelet reviews a token',
    { user: node, verb: 'create', requestURI: '/apis/authentication.k8s.io/v1/tokenreviews' },
  ],
])('a dropped request is reported as routine when %s', (_, fields) => {
  expect(listMissed([event(fields)])).toEqual([]);
});

test('a single denied request is listed separately from many similar allowed requests', () => {
  const poll = { user: machine('bot'), requestURI: api('pods') };
  const log = [...Array.from({ length: 50 }, () => event(poll)), event({ ...poll, ...denied })];
  expect(listMissed(log)).toMatchObject([{ requests: 1 }]);
});

test('a pod created by an ordinary account is listed separately from pods created by a controller', () => {
  const log = [inKubeSystem('replicaset-controller'), machine('bot')].map((user) =>
    event({ user, verb: 'create', requestURI: api('pods') }),
  );
  expect(listMissed(log)).toMatchObject([{ requests: 1, example: { user: machine('bot').username } }]);
});

test('each account that deleted an object is listed separately', () => {
  const log = ['a', 'b'].map((name) =>
    event({ user: machine(name), verb: 'delete', requestURI: '/api/v1/namespaces/a' }),
  );
  expect(listMissed(log).map(({ example }) => example.user)).toEqual([
    machine('a').username,
    machine('b').username,
  ]);
});

test('each user who deleted an object through a proxy is listed separately', () => {
  const log = ['jane', 'joe'].map((username) =>
    event({ user: machine('proxy'), impersonatedUser: { username }, verb: 'delete' }),
  );
  expect(listMissed(log).map(({ example }) => example.impersonatedUser)).toEqual(['jane', 'joe']);
});

test('a dropped shell session counts as one lost request, whether the session is still open or has closed', () => {
  const shell = { requestURI: api('pods/b/exec'), auditID: 'shell' };
  const [start, end] = ['ResponseStarted', 'ResponseComplete'].map((stage) => event({ ...shell, stage }));
  for (const log of [[start!], [start!, end!], [end!]])
    expect(listMissed(log)).toMatchObject([{ resource: 'pods/exec', requests: 1 }]);
  expect(listMissed([start!, end!], { ...CATCH_ALL, omitStages: ['ResponseStarted'] })).toEqual([]);
  expect(listMissed([start!], { ...CATCH_ALL, omitStages: ['ResponseStarted'] })).toMatchObject([
    { requests: 1 },
  ]);
});

test('a dropped request is counted as lost exactly once, whether it was denied or never completed', () => {
  const deletion = { verb: 'deletecollection', requestURI: api('secrets') };
  const received = event({ ...deletion, stage: 'RequestReceived', responseStatus: undefined });
  expect(listMissed([received])).toMatchObject([{ resource: 'secrets', requests: 1 }]);
  expect(listMissed([received, event({ ...deletion, ...denied })])).toMatchObject([{ requests: 1 }]);
});

test("dropping requests for the API server's host logs or debug flags counts as a security-relevant loss", () => {
  const log = [
    urlEvent('/logs/auth.log', { user: machine('bot') }),
    urlEvent('/debug/flags/v', { verb: 'put' }),
    urlEvent('/debug/pprof/heap', { user: machine('profiler') }),
  ];
  expect(listMissed(log).map(({ example }) => example.path)).toEqual(['/debug/flags/v', '/logs/auth.log']);
});

test('in the list of dropped requests, the creation of a workload ranks above frequent changes by ServiceAccounts', () => {
  const patch = () => event({ user: machine('bot'), verb: 'patch', requestURI: api('services/b') });
  const log = [patch(), patch(), event({ user: machine('bot'), verb: 'create', requestURI: DAEMON_SETS })];
  expect(listMissed(log).map(({ resource }) => resource)).toEqual(['daemonsets.apps', 'services']);
});

test('the list of dropped requests starts with changes by human users, followed by deletions from least to most frequent', () => {
  const times = (number: number, fields: Json) => Array.from({ length: number }, () => event(fields));
  const log = [
    ...times(9, { user: machine('bot'), requestURI: api('secrets') }),
    ...times(8, { user: machine('bot'), verb: 'update', requestURI: api('configmaps/b') }),
    ...times(7, { user: machine('bot'), verb: 'delete', requestURI: api('pods/b') }),
    ...times(1, { user: machine('bot'), verb: 'delete', requestURI: '/api/v1/namespaces/a' }),
    ...times(1, { verb: 'update', requestURI: api('pods/b') }),
  ];
  expect(listMissed(log).map(({ verb, resource }) => `${verb} ${resource}`)).toEqual([
    'update pods',
    'delete namespaces',
    'delete pods',
    'update configmaps',
    'get secrets',
  ]);
});

test('a dropped delete request is still reported when there are thousands of other kinds of requests', () => {
  const log = Array.from({ length: 2100 }, (_, i) =>
    event({ user: machine('bot'), requestURI: `/apis/example.com/v1/things${i}` }),
  );
  const deletion = event({ user: machine('bot'), verb: 'delete', requestURI: '/api/v1/namespaces/a' });
  expect(listMissed([...log, deletion])).toMatchObject([
    { verb: 'delete', resource: 'namespaces', requests: 1 },
  ]);
});
