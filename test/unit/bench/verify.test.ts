import { buildClusterDeployment, buildDeploymentStatus } from '../../../bench/fleet/cluster-deployment.ts';
import { planFleet } from '../../../bench/fleet/fleet.ts';
import { buildHelmRelease } from '../../../bench/fleet/helm-release.ts';
import { buildBenchPolicies } from '../../../bench/fleet/policies.ts';
import { verifyCluster } from '../../../bench/fleet/verify.ts';
import type { KubeObject } from '../../support/api.ts';
import { asArray, asRecord, dig } from '../../support/json.ts';

const NAMESPACE = 'fleet';
const [cluster] = planFleet(NAMESPACE, 1, buildBenchPolicies(2)).clusters;
const { name, policy } = cluster!;
const meta = { name, namespace: NAMESPACE, uid: 'u', resourceVersion: '1', creationTimestamp: '' };
const reference = { name: `${name}-audit-policy`, key: 'policy', hash: policy.hash };

function configMap(data: Record<string, string> = { policy: policy.yaml }): KubeObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: meta, data };
}

function release(policyRef: object = reference, more: object = {}): KubeObject {
  const values = asRecord(dig(buildHelmRelease(NAMESPACE, cluster!), 'spec', 'values'), 'values');
  const audit = { ...asRecord(values.audit, 'audit'), policyRef };
  return {
    apiVersion: 'v2',
    kind: 'HelmRelease',
    metadata: meta,
    spec: { values: { ...values, audit, ...more } },
  };
}

function deployment(ours: object[] = [condition()], without = ''): KubeObject {
  const status = asRecord(buildDeploymentStatus('2026-01-01T00:00:00Z'), 'status');
  const conditions = asArray(status.conditions, 'conditions').filter((each) => dig(each, 'type') !== without);
  const body = asRecord(buildClusterDeployment(NAMESPACE, cluster!), 'body');
  return {
    ...body,
    apiVersion: 'v1beta1',
    kind: 'ClusterDeployment',
    metadata: meta,
    status: { ...status, conditions: [...conditions, ...ours] },
  };
}

function condition(hash = policy.hash, status = 'True'): object {
  return { type: 'ClusterAuditPolicyReady', status, message: `hash ${hash} is in place` };
}

const right = { configMap: configMap(), release: release(), deployment: deployment() };

test('a cluster with the correct ConfigMap, values and condition passes verification', () => {
  expect(verifyCluster(NAMESPACE, cluster!, right)).toEqual([]);
});

test.each([
  ['a missing ConfigMap', { configMap: undefined }],
  ['a ConfigMap with one extra byte', { configMap: configMap({ policy: `${policy.yaml}\n` }) }],
  ['a ConfigMap with another key', { configMap: configMap({ policy: policy.yaml, more: '' }) }],
  ['a missing HelmRelease', { release: undefined }],
  ['a missing reference', { release: release(reference, { audit: {} }) }],
  ['a reference with the wrong hash', { release: release({ ...reference, hash: '00000000' }) }],
  ['a reference with the wrong key', { release: release({ ...reference, more: 1 }) }],
  ['changed user values', { release: release(reference, { workersNumber: 6 }) }],
  ['a missing condition', { deployment: deployment([]) }],
  ['a condition with the wrong hash', { deployment: deployment([condition('00000000')]) }],
  ['a False condition', { deployment: deployment([condition(policy.hash, 'False')]) }],
  ['a missing k0rdent condition', { deployment: deployment([condition()], 'TemplateReady') }],
])('verification fails for %s', (_, wrong) => {
  expect(verifyCluster(NAMESPACE, cluster!, { ...right, ...wrong })).not.toEqual([]);
});

test('verification fails for a duplicate condition', () => {
  const objects = { ...right, deployment: deployment([condition(), condition()]) };
  expect(verifyCluster(NAMESPACE, cluster!, objects)).toHaveLength(1);
});
