import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { readClusterAuditPolicy } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { readClusterAuditReport } from '../../../../../src/operator/plan/objects/audit-report.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../../../../src/operator/plan/objects/config-map.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';
import { readHelmRelease } from '../../../../../src/operator/plan/objects/helm-release.ts';
import { readKeptRevision } from '../../../../../src/operator/plan/objects/revision.ts';

/**
 * A text that another writer may put into every field that the operator reads. Only names stay short, because the API server
 * limits them.
 */
const LONG = 'x'.repeat(300_000);
const many = <T>(make: (index: number) => T): T[] => Array.from({ length: 5_000 }, (_, i) => make(i));
const map = (value: string) => Object.fromEntries(many((i) => [`key-${i}`, value]));
const owned = {
  'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': { 'f:hash': {}, [`f:${LONG}`]: {} } } } },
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
  ].map((name) => [name, LONG]),
);
const condition = { status: 'True', reason: LONG, message: LONG, lastTransitionTime: LONG };
const FILLED = {
  metadata: {
    name: 'n',
    namespace: 'ns',
    annotations: {
      ...annotations,
      'auditpolicy.dev/reverted': `${LONG}/1`,
      'auditpolicy.dev/helmrelease-before': `${LONG}/1`,
    },
    ownerReferences: many((i) => ({ apiVersion: 'v1', kind: 'k', name: LONG.slice(0, 50), uid: `${i}` })),
    managedFields: many((i) => ({ manager: `m${i}`, operation: 'Apply', fieldsV1: owned })),
  },
  spec: {
    auditPolicy: LONG,
    targetNamespace: LONG,
    values: { audit: { policyRef: { name: LONG, key: LONG, hash: LONG, ...map('x') } } },
  },
  status: {
    region: LONG,
    k8sVersion: LONG,
    hash: LONG,
    sha256: LONG,
    lastHandledReconcileAt: LONG,
    lastAttemptedGeneration: 0,
    conditions: [
      ...many((i) => ({ type: `t${i}`, status: 'True', reason: 'r', message: 'm' })),
      ...['ClusterAuditPolicyReady', 'Ready', 'Stalled', 'Agrees'].map((type) => ({ type, ...condition })),
    ],
  },
  data: { policy: LONG, ...map('x') },
  binaryData: map('eA=='),
};

test.each<[string, (raw: unknown) => unknown]>([
  ['ClusterAuditPolicy', readClusterAuditPolicy],
  ['ClusterAuditReport', readClusterAuditReport],
  ['Cluster', readCapiCluster],
  ['ClusterDeployment', readClusterDeployment],
  ['ConfigMap', readPolicyConfigMap],
  ['HelmRelease', readHelmRelease],
  ['ControllerRevision', readKeptRevision],
])('a %s full of foreign data is kept in less than 12 kB', (_, read) => {
  expect(JSON.stringify(read(FILLED)).length).toBeLessThan(12_000);
});

const SCHEMA_ERROR =
  "with chart demo@1.0.0: values don't meet the specifications of the schema\n- at '/audit': not allowed ";

test.each<[string, (raw: unknown) => unknown, object]>([
  ['Cluster', readCapiCluster, { spec: { controlPlaneRef: { kind: LONG, name: LONG } } }],
  [
    'HelmRelease',
    readHelmRelease,
    {
      status: {
        lastAttemptedGeneration: 0,
        lastAttemptedRevision: LONG,
        conditions: [
          { type: 'Released', status: 'False', reason: 'UpgradeFailed', message: SCHEMA_ERROR + LONG },
        ],
      },
    },
  ],
  [
    'K0sControlPlane',
    readControlPlane,
    {
      kind: 'K0sControlPlane',
      spec: { k0sConfigSpec: { k0s: { spec: { api: { extraArgs: { 'audit-policy-file': LONG } } } } } },
      status: { version: LONG },
    },
  ],
])('the beginning of a text in a %s does not keep the rest of it in memory', (_, read, raw) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const text = JSON.stringify(raw);
  collect();
  const before = process.memoryUsage().heapUsed;
  const kept = Array.from({ length: 50 }, () => read(JSON.parse(text)));
  collect();
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(10 * LONG.length);
  expect(kept).toHaveLength(50);
});
