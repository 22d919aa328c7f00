import { NODE_ADDRESS } from './management.ts';
import { K0S_FLAG } from './programs.ts';

export const K0S_IMAGE = 'registry.example.com/k0s';
export const ETCD_IMAGE = 'registry.example.com/etcd:test';
export const WEBHOOK = { secretName: 'audit-webhook', secretKey: 'kubeconfig' };

/** edge-1 is the canary. Its API server fails every request whose first event the collector rejects. */
export const CLUSTERS = [
  { name: 'edge-1', replicas: 2, apiPort: 30441, mode: 'blocking-strict', wave: '0' },
  { name: 'edge-2', replicas: 1, apiPort: 30442, mode: 'batch', wave: '1' },
] as const;

/** k0smotron's probes wait 60 seconds for a pod, and time out after one second on a busy machine. */
const PROBES = {
  name: 'controller',
  readinessProbe: { initialDelaySeconds: 10, timeoutSeconds: 10 },
  livenessProbe: { timeoutSeconds: 10 },
};
const PATCH = {
  target: { kind: 'StatefulSet', component: 'control-plane' },
  patch: {
    type: 'strategic',
    content: JSON.stringify({ spec: { template: { spec: { containers: [PROBES] } } } }),
  },
};

/** Returns both clusters without a policy, and volumes for their four etcd members. */
export function renderFleet(version: string): string {
  const volumes = ['a', 'b', 'c', 'd'].map((name) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      hostPath: { path: `/var/volumes/${name}` },
    },
  }));
  const items = [...volumes, ...CLUSTERS.flatMap((cluster) => buildCluster(cluster, version))];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

function buildCluster(
  { name, replicas, apiPort, mode, wave }: (typeof CLUSTERS)[number],
  version: string,
): object[] {
  const metadata = { name, namespace: 'fleet' };
  const infrastructure = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'RemoteCluster' };
  const spec = {
    image: K0S_IMAGE,
    storage: { etcd: { image: ETCD_IMAGE } },
    externalAddress: NODE_ADDRESS,
    service: { type: 'NodePort', apiPort, konnectivityPort: apiPort + 100 },
    controlPlaneFlags: [K0S_FLAG],
    k0sConfig: { spec: { telemetry: { enabled: false } } },
    patches: [PATCH],
  };
  const values = {
    version,
    replicas,
    infrastructureRef: { ...infrastructure, name },
    controlPlane: { spec },
    audit: { webhook: { ...WEBHOOK, mode } },
  };
  return [
    { ...infrastructure, metadata, spec: { controlPlaneEndpoint: { host: NODE_ADDRESS, port: apiPort } } },
    {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterDeployment',
      metadata: { ...metadata, annotations: { 'auditpolicy.dev/wave': wave } },
      spec: {},
    },
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata,
      spec: { interval: '10m', chartRef: { kind: 'HelmChart', name: 'k0smotron' }, values },
    },
  ];
}

/** Returns a revision of the policy. The collector rejects the events of the stage RequestReceived. */
export function renderPolicy(user: string, omitStages = ['RequestReceived']): string {
  const rules = [
    { level: 'None', users: [user] },
    { level: 'None', resources: [{ group: 'coordination.k8s.io' }] },
    { level: 'Metadata' },
  ];
  return JSON.stringify({
    apiVersion: 'k0rdent.mirantis.com/v1beta1',
    kind: 'ClusterAuditPolicy',
    metadata: { name: 'baseline', namespace: 'fleet' },
    spec: { policy: { omitStages, rules } },
  });
}
