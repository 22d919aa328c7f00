import { LiveObjects } from '../../../../src/cli/fleet/forecast/live-objects.ts';
import { listPolicyObjects, applyOverlay } from '../../../../src/cli/fleet/forecast/overlay.ts';
import { readManifests } from '../../../../src/cli/input/manifests.ts';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';

test('overlaying a manifest on a live object preserves annotations that the manifest omits, as kubectl apply does', () => {
  const fleet = { cache: new ClusterStore() };
  const { policies } = fleet.cache;
  const annotations = { 'auditpolicy.dev/paused': 'true', 'auditpolicy.dev/propagation': 'Manual' };
  const stored = { metadata: { namespace: 'fleet', name: 'baseline', uid: '1', annotations } };
  const live = new LiveObjects();
  live.add(stored, 'ClusterAuditPolicy');
  policies.upsert(readClusterAuditPolicy(stored));
  const text = `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: {name: baseline, annotations: {auditpolicy.dev/soak: 1m}}
spec: {policy: {rules: [{level: Metadata}]}}
`;
  applyOverlay(
    fleet,
    listPolicyObjects(readManifests([{ name: 'baseline.yaml', text, isNamed: true }], 'fleet', live.merge)),
    [],
  );
  const found = policies.get('fleet/baseline');
  expect(found).toMatchObject({ uid: '1', paused: true, propagation: 'Manual', soakMs: 60_000 });
  expect(found?.content.accepted?.rules).toBe(1);
});

test('a ClusterDeployment keeps its annotations when an overlaid manifest changes its policy reference', () => {
  const cache = new ClusterStore();
  const metadata = { namespace: 'fleet', name: 'edge' };
  const annotations = { 'auditpolicy.dev/paused': 'true', 'auditpolicy.dev/kubernetes-version': 'v1.36' };
  const stored = { metadata: { ...metadata, annotations }, spec: { auditPolicy: 'old' } };
  const live = new LiveObjects();
  live.add(stored, 'ClusterDeployment');
  cache.deployments.upsert(readClusterDeployment(stored));
  const { references } = applyOverlay(
    { cache },
    [],
    [readClusterDeployment(live.merge({ metadata, spec: { auditPolicy: 'new' } }, 'ClusterDeployment'))],
  );
  expect(references).toMatchObject([{ name: 'edge', from: { name: 'old' }, to: { name: 'new' } }]);
  expect(cache.deployments.get('fleet/edge')).toMatchObject({
    auditPolicy: 'new',
    paused: true,
    annotatedVersion: 'v1.36',
  });
});

test.each([
  ['kustomize-controller', 'Apply', 'kubectl-annotate', false],
  ['kustomize-controller', 'Apply', 'flux-client-side-apply', true],
  ['argocd-controller', 'Apply', 'kubectl-annotate', true],
  ['helm', 'Update', 'kubectl-annotate', true],
  ['helm', 'Update', 'helm', false],
])('if %s (%s) omits a pause that %s has set, the pause stays: %s', (manager, operation, setter, paused) => {
  const pause = { 'f:metadata': { 'f:annotations': { 'f:auditpolicy.dev/paused': {} } } };
  const managedFields = [
    { manager, operation, fieldsV1: { 'f:spec': {}, ...(setter === manager && pause) } },
    ...(setter === manager ? [] : [{ manager: setter, operation: 'Update', fieldsV1: pause }]),
  ];
  const live = new LiveObjects();
  live.add(
    { metadata: { managedFields, annotations: { 'auditpolicy.dev/paused': 'true' } } },
    'ClusterDeployment',
  );
  expect(readClusterDeployment(live.merge({}, 'ClusterDeployment'))).toMatchObject({ paused });
});
