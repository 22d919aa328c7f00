import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { readClusterAuditPolicy } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { readClusterAuditReport } from '../../../../../src/operator/plan/objects/audit-report.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../../../../src/operator/plan/objects/config-map.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';
import { readHelmRelease } from '../../../../../src/operator/plan/objects/helm-release.ts';
import { readStoredRevision } from '../../../../../src/operator/plan/objects/revision.ts';

/** Another client could put this string into any field that the operator reads, except for names, which the API server limits. */
const LONG_STRING = 'x'.repeat(300_000);
const generateMany = <T>(make: (index: number) => T): T[] => Array.from({ length: 5_000 }, (_, i) => make(i));
const map = (value: string) => Object.fromEntries(generateMany((i) => [`key-${i}`, value]));
const owned = {
  'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': { 'f:hash': {}, [`f:${LONG_STRING}`]: {} } } } },
};

const annotations = Object.fromEntries(
  [
    'auditpolicy.dev/cluster-deployment-uid',
    'auditpolicy.dev/kubernetes-version',
    'auditpolicy.dev/policy',
    'auditpolicy.dev/propagation',
    'auditpolicy.dev/released-at',
    'auditpolicy.dev/sha256',
    'reconcile.fluxcd.io/requestedAt',
  ].map((name) => [name, LONG_STRING]),
);
const condition = {
  status: 'True',
  reason: LONG_STRING,
  message: LONG_STRING,
  lastTransitionTime: LONG_STRING,
};
const OVERSIZED_OBJECT = {
  metadata: {
    name: 'n',
    namespace: 'ns',
    annotations: {
      ...annotations,
      'auditpolicy.dev/reverted': `${LONG_STRING}/1`,
      'auditpolicy.dev/helmrelease-before': `${LONG_STRING}/1`,
    },
    ownerReferences: generateMany((i) => ({
      apiVersion: 'v1',
      kind: 'k',
      name: LONG_STRING.slice(0, 50),
      uid: `${i}`,
    })),
    managedFields: generateMany((i) => ({ manager: `m${i}`, operation: 'Apply', fieldsV1: owned })),
  },
  spec: {
    auditPolicy: LONG_STRING,
    targetNamespace: LONG_STRING,
    values: { audit: { policyRef: { name: LONG_STRING, key: LONG_STRING, hash: LONG_STRING, ...map('x') } } },
  },
  status: {
    region: LONG_STRING,
    k8sVersion: LONG_STRING,
    hash: LONG_STRING,
    sha256: LONG_STRING,
    lastHandledReconcileAt: LONG_STRING,
    lastAttemptedGeneration: 0,
    conditions: [
      ...generateMany((i) => ({ type: `t${i}`, status: 'True', reason: 'r', message: 'm' })),
      ...['ClusterAuditPolicyReady', 'Ready', 'Stalled', 'Agrees'].map((type) => ({ type, ...condition })),
    ],
  },
  data: { policy: LONG_STRING, ...map('x') },
  binaryData: map('eA=='),
};

test.each<[string, (raw: unknown) => unknown]>([
  ['ClusterAuditPolicy', readClusterAuditPolicy],
  ['ClusterAuditReport', readClusterAuditReport],
  ['Cluster', readCapiCluster],
  ['ClusterDeployment', readClusterDeployment],
  ['ConfigMap', readPolicyConfigMap],
  ['HelmRelease', readHelmRelease],
  ['ControllerRevision', readStoredRevision],
])('a %s with oversized fields uses less than 12 kB in the cache', (_, read) => {
  expect(JSON.stringify(read(OVERSIZED_OBJECT)).length).toBeLessThan(12_000);
});

const SCHEMA_ERROR =
  "with chart demo@1.0.0: values don't meet the specifications of the schema\n- at '/audit': not allowed ";

test.each<[string, (raw: unknown) => unknown, object]>([
  ['Cluster', readCapiCluster, { spec: { controlPlaneRef: { kind: LONG_STRING, name: LONG_STRING } } }],
  [
    'HelmRelease',
    readHelmRelease,
    {
      status: {
        lastAttemptedGeneration: 0,
        lastAttemptedRevision: LONG_STRING,
        conditions: [
          { type: 'Released', status: 'False', reason: 'UpgradeFailed', message: SCHEMA_ERROR + LONG_STRING },
        ],
      },
    },
  ],
  [
    'K0sControlPlane',
    readControlPlane,
    {
      kind: 'K0sControlPlane',
      spec: {
        k0sConfigSpec: { k0s: { spec: { api: { extraArgs: { 'audit-policy-file': LONG_STRING } } } } },
      },
      status: { version: LONG_STRING },
    },
  ],
])('a truncated string from a %s does not keep the original string in memory', (_, read, raw) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const text = JSON.stringify(raw);
  collect();
  const before = process.memoryUsage().heapUsed;
  const kept = Array.from({ length: 50 }, () => read(JSON.parse(text)));
  collect();
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(10 * LONG_STRING.length);
  expect(kept).toHaveLength(50);
});
