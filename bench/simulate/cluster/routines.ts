import { API_RESOURCES } from '../../../src/policy/kubernetes-api.ts';
import {
  APISERVER,
  createComponentClient,
  createControllerClient,
  EXPIRED,
  createKubeletClient,
  KUBERNETES,
  NODES,
  createUserClient,
  derivePodName,
  PROBE,
  UNVERSIONED,
  createWorkloadClient,
  type Client,
} from './clients.ts';

/** A request that a client repeats. */
export interface Routine {
  client: Client;
  everySeconds: number;
  /** The HTTP method, or WATCH for a GET that lasts for some minutes. */
  method: string;
  /** `{namespace}`, `{app}` and `{pod}` are filled in from a pod that is picked at random for each request. */
  uri: string;
  status: number;
  /** The object name in the body of a POST. `{id}` is replaced by a unique value. */
  name: string;
  /** Returns the fraction of the requests that are sent at this time. */
  when: (time: Date) => number;
}

/** A client with one line for each routine: seconds, method, URI, and optionally a status or a name. */
type Habit = readonly [client: Client, lines: string, when?: Routine['when']];

const isOfficeHour = (time: Date): boolean => time.getUTCHours() >= 8 && time.getUTCHours() < 18;
const isBusiestHour = (time: Date): boolean => time.getUTCHours() === 11;
const inOfficeHours = (time: Date): number => (isBusiestHour(time) ? 1 : isOfficeHour(time) ? 0.5 : 0);
/** Controllers work when users change objects, and a little at night. */
const afterChanges = (time: Date): number => Math.max(inOfficeHours(time), 0.1);
/** Pipelines run for half of each office hour, and for most of the busiest hour. */
const inPipelines = (time: Date): number =>
  isOfficeHour(time) && time.getUTCMinutes() % 30 < (isBusiestHour(time) ? 22 : 15) ? 1 : 0;
/** Restricts a 60-second routine to one request per day. */
const at = (clock: string) => (time: Date) => (time.toISOString().slice(11, 16) === clock ? 1 : 0);

/** Six pods for each of 20 applications. */
export const PODS = ['shop', 'billing', 'search', 'mail', 'reports'].flatMap((namespace, first) =>
  ['web', 'api', 'worker', 'cache'].flatMap((app, second) =>
    [0, 1, 2, 3, 4, 5].map((replica) => ({
      namespace,
      app,
      pod: derivePodName(app, `${namespace}/${replica}`),
      node: NODES[(first * 5 + second * 7 + replica) % NODES.length]!,
    })),
  ),
);

const LEASES = '/apis/coordination.k8s.io/v1/namespaces';
const NAMESPACE = '/api/v1/namespaces/{namespace}';
const DEPLOYMENT = '/apis/apps/v1/namespaces/{namespace}/deployments/{app}';
/** Metrics endpoints check whether Prometheus is allowed to scrape them. */
const REVIEWS = `
  100 POST /apis/authentication.k8s.io/v1/tokenreviews
  100 POST /apis/authorization.k8s.io/v1/subjectaccessreviews`;
const DISCOVERY = `
  30 GET /api
  30 GET /apis`;

function listNodeHabits(node: string): Habit[] {
  const own = `
    10 PUT ${LEASES}/kube-node-lease/leases/${node}?timeout=10s
    300 PATCH /api/v1/nodes/${node}/status?timeout=10s
    450 WATCH /api/v1/nodes?fieldSelector=metadata.name%3D${node}
    450 WATCH /api/v1/pods?fieldSelector=spec.nodeName%3D${node}
    450 WATCH /apis/node.k8s.io/v1/runtimeclasses`;
  const services = `
    450 WATCH /api/v1/services
    450 WATCH /apis/discovery.k8s.io/v1/endpointslices`;
  const pods = PODS.filter((pod) => pod.node === node).flatMap(({ namespace, app, pod }): Habit[] => {
    const path = `/api/v1/namespaces/${namespace}`;
    const mounts = `
      450 WATCH ${path}/configmaps?fieldSelector=metadata.name%3D${app}
      450 WATCH ${path}/secrets?fieldSelector=metadata.name%3D${app}
      2900 POST ${path}/serviceaccounts/${app}/token`;
    const restarts = `
      400 PATCH ${path}/pods/${pod}/status
      400 POST ${path}/events ${pod}.{id}`;
    return [
      [createKubeletClient(node), mounts],
      [createKubeletClient(node), restarts, afterChanges],
    ];
  });
  const proxy = createWorkloadClient('kube-system', 'kube-proxy', `kube-proxy/${KUBERNETES}`, node);
  return [[createKubeletClient(node), own + REVIEWS], [proxy, services], ...pods];
}

function listControlPlaneHabits(): Habit[] {
  const watches = API_RESOURCES.filter(({ resource }) => !/review|componentstatuses/.test(resource)).map(
    ({ group, version, resource }) =>
      `450 WATCH ${group === '' ? '/api' : `/apis/${group}`}/${version}/${resource}`,
  );
  const server = `
    5 GET /openapi/v3
    10 PUT ${LEASES}/kube-system/leases/apiserver-qk3vd7m5nxr2c6tzjw4hb9yfse`;
  const probes = `
    1 GET /readyz
    10 GET /livez`;
  const scaling = `
    5 GET ${DEPLOYMENT}/scale
    5 GET /apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods?labelSelector=app%3D{app}`;
  const replicas = `
    8 POST ${NAMESPACE}/pods
    8 POST ${NAMESPACE}/events {app}.{id}`;
  const scheduling = `
    8 POST ${NAMESPACE}/pods/{pod}/binding
    8 POST ${NAMESPACE}/events {pod}.{id}`;
  const endpoints = '4 PUT /apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices/{app}-x7k2p';
  return [
    [APISERVER, server],
    [PROBE, probes],
    ...['kube-controller-manager', 'kube-scheduler'].map((name): Habit => [
      createComponentClient(name, 'leader-election'),
      `2 PUT ${LEASES}/kube-system/leases/${name}?timeout=5s`,
    ]),
    [createComponentClient('kube-controller-manager', 'shared-informers'), watches.join('\n')],
    [createControllerClient('generic-garbage-collector'), DISCOVERY],
    [createControllerClient('resourcequota-controller'), DISCOVERY],
    [createControllerClient('horizontal-pod-autoscaler'), scaling],
    [createControllerClient('deployment-controller'), `4 PUT ${DEPLOYMENT}/status`, afterChanges],
    [createControllerClient('replicaset-controller'), replicas, afterChanges],
    [createComponentClient('kube-scheduler', 'scheduler'), scheduling, afterChanges],
    [createControllerClient('endpointslice-controller'), endpoints, afterChanges],
  ];
}

/** Namespace, name, seconds between renewals of the lease, and the custom resources. */
const OPERATORS: readonly (readonly [string, string, number, string])[] = [
  ['cert-manager', 'cert-manager', 15, 'cert-manager.io/v1 certificates certificaterequests issuers'],
  ['monitoring', 'prometheus-operator', 0, 'monitoring.coreos.com/v1 servicemonitors prometheusrules'],
  ['envoy-gateway-system', 'envoy-gateway', 2, 'gateway.networking.k8s.io/v1 httproutes gateways'],
  ['flux-system', 'source-controller', 5, 'source.toolkit.fluxcd.io/v1 gitrepositories helmcharts'],
  ['flux-system', 'kustomize-controller', 5, 'kustomize.toolkit.fluxcd.io/v1 kustomizations'],
  ['flux-system', 'helm-controller', 5, 'helm.toolkit.fluxcd.io/v2 helmreleases'],
  ['flux-system', 'notification-controller', 5, 'notification.toolkit.fluxcd.io/v1 receivers'],
  ['external-dns', 'external-dns', 0, 'externaldns.k8s.io/v1alpha1 dnsendpoints'],
  ['kube-system', 'cluster-autoscaler', 2, 'autoscaling.x-k8s.io/v1 provisioningrequests'],
  ['kube-system', 'csi-controller', 5, 'snapshot.storage.k8s.io/v1 volumesnapshots'],
];

const AUTOSCALER_STATUS = '/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status';
/** Requests that only one of the operators sends. */
const SPECIAL: Readonly<Record<string, string>> = {
  'cluster-autoscaler': `
    10 GET ${AUTOSCALER_STATUS}
    10 PUT ${AUTOSCALER_STATUS}`,
  'helm-controller': `
    10 GET ${NAMESPACE}/secrets/sh.helm.release.v1.{app}.v12`,
  // A dry run of each object shows whether another writer has changed it.
  'kustomize-controller': `
    3 PATCH ${DEPLOYMENT}?dryRun=All&fieldManager=kustomize-controller&force=true`,
};

function listOperatorHabits([namespace, name, renewal, custom]: (typeof OPERATORS)[number]): Habit[] {
  const client = createWorkloadClient(namespace, name, `${name}/${UNVERSIONED}`);
  const elector = { ...client, agent: `${client.agent}/leader-election` };
  const [group = '', ...resources] = custom.split(' ');
  const watches = resources.map((resource) => `\n450 WATCH /apis/${group}/${resource}`).join('');
  const common = `
    450 WATCH /api/v1/secrets
    450 WATCH /api/v1/services`;
  const reconciliations = `
    20 PATCH /apis/${group}/namespaces/{namespace}/${resources[0]}/{app}/status?fieldManager=${name}
    20 POST ${NAMESPACE}/events {app}.{id}`;
  const lease: Habit = [elector, `${renewal} PUT ${LEASES}/${namespace}/leases/${name}?timeout=5s`];
  return [
    [client, watches + common + REVIEWS + (SPECIAL[name] ?? '')],
    [client, reconciliations, afterChanges],
    ...(renewal === 0 ? [] : [lease]),
  ];
}

function listUserHabits(): Habit[] {
  const kubectl = `
    60 GET ${NAMESPACE}/pods?limit=500
    200 GET ${NAMESPACE}/pods/{pod}
    200 GET ${NAMESPACE}/events?fieldSelector=involvedObject.name%3D{pod}&limit=500
    240 GET ${NAMESPACE}/pods/{pod}/log?container={app}
    900 GET ${NAMESPACE}/pods/{app} 404
    900 GET /openapi/v3?timeout=32s
    900 GET ${DEPLOYMENT}
    900 PATCH ${DEPLOYMENT}?fieldManager=kubectl-client-side-apply&fieldValidation=Strict`;
  const forbidden = `
    1800 GET /api/v1/nodes?limit=500 403`;
  const shell = `60 GET ${NAMESPACE}/pods/{pod}/exec?command=sh&container={app}&stdin=true&stdout=true&tty=true 101`;
  const binding = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/edit';
  const alice = createUserClient('alice', 'platform', 'cluster-admin');
  const bob = createUserClient('bob', 'developers', 'edit');
  const carol = createUserClient('carol', 'platform', 'cluster-admin');
  const dan = createUserClient('dan', 'developers', 'edit');
  return [
    [alice, kubectl, inOfficeHours],
    [bob, kubectl + forbidden, inOfficeHours],
    [carol, kubectl, inOfficeHours],
    [dan, kubectl + forbidden, inOfficeHours],
    [EXPIRED, `60 GET ${NAMESPACE}/pods?limit=500 401`, at('10:08')],
    [EXPIRED, `60 GET ${NAMESPACE}/pods?limit=500 401`, at('10:09')],
    [carol, shell, at('10:42')],
    [bob, '60 GET /api/v1/namespaces/billing/secrets/database', at('11:07')],
    [alice, `60 PATCH ${binding}?fieldManager=kubectl-edit`, at('11:31')],
  ];
}

/** A script that polls until a rollout is complete. */
const pipeline: Habit = [
  createWorkloadClient('ci', 'deployer', 'OpenAPI-Generator/35.0.0/python'),
  ['web', 'api', 'worker'].map((app) => `1 GET /apis/apps/v1/namespaces/shop/deployments/${app}`).join('\n'),
  inPipelines,
];

export const ROUTINES: readonly Routine[] = [
  ...NODES.flatMap(listNodeHabits),
  ...listControlPlaneHabits(),
  ...OPERATORS.flatMap(listOperatorHabits),
  ...listUserHabits(),
  pipeline,
].flatMap(([client, lines, when = () => 1]) =>
  lines
    .trim()
    .split('\n')
    .map((line) => {
      const [seconds, method = '', uri = '', last = ''] = line.trim().split(' ');
      const status = /^\d+$/.test(last) ? Number(last) : undefined;
      const usual = method === 'POST' ? 201 : 200;
      const name = status === undefined ? last : '';
      return { client, everySeconds: Number(seconds), method, uri, status: status ?? usual, name, when };
    }),
);
