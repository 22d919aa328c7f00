import assert from 'node:assert/strict';
import type { ControlPlane } from '../../control-plane/start.ts';
import { NAMESPACE, readEnv, RELEASE } from '../../support/chart.ts';
import { deploymentManifest, releaseManifest } from '../../support/fleet.ts';
import { deployments, helmReleases } from '../../support/kinds.ts';
import { buildCluster, formatManifests, INJECTION_LABEL } from '../injection-owners/manifests.ts';
import { listHelmDrifts, listKustomizeActions, reconcileRelease } from './drift.ts';
import { KubeadmFleet, readAdmissionUids } from './kubeadm-fleet.ts';
import type { Management } from './management.ts';

/** The name of each HelmRelease, and the name of its Cluster. */
const RELEASES = { same: 'same', 'vendor-release': 'other' };
const CLUSTERS = ['plain', ...Object.values(RELEASES)];

/** Injects a policy into plain manifests and into a vendor's chart, and then removes the operator. */
export async function runInjection(m: Management, { dir }: ControlPlane): Promise<void> {
  const { api, repository } = m;
  await using clusters = new KubeadmFleet(api, CLUSTERS);

  console.log('create the clusters');
  writeRepository(m);
  await m.bootstrap(['injection: {enabled: true}'], '30m');
  await m.push('audit-rollout');
  const admissionUids = await readAdmissionUids(api);
  await clusters.waitForBoots('first none');

  console.log('label the control planes, and reference the policy');
  await m.run('kubectl label kubeadmcontrolplane -n fleet same other auditpolicy.dev/delivery=injection');
  writePlainCluster(m, INJECTION_LABEL);
  const references = CLUSTERS.map((name) => deploymentManifest(name, { auditPolicy: 'baseline' }));
  repository.write('clusters/references.yaml', formatManifests(references));
  repository.edit('clusters/kustomization.yaml', ']', ', references.yaml]');
  await m.push('audit-rollout');
  const hash = await clusters.waitForRollout();
  await clusters.waitForBoots('first none', `first ${hash}`);
  const generations = await clusters.readGenerations();

  /** Lets each owner write its control plane with a new label, and then look for drift. */
  async function assertOwnersChangeNothing(step: string): Promise<void> {
    writePlainCluster(m, { ...INJECTION_LABEL, step });
    repository.edit('clusters/releases.yaml', /step: .*/g, `step: ${step}`);
    await m.push('audit-rollout');
    await m.run(
      `kubectl wait kubeadmcontrolplanes -n fleet --all --timeout=5m --for=jsonpath={.metadata.labels.step}=${step}`,
    );
    await m.push('audit-rollout');
    assert.equal(listKustomizeActions(dir, 'KubeadmControlPlane/fleet/plain').at(-1), 'unchanged');
    for (const name of Object.keys(RELEASES)) {
      await reconcileRelease(api, helmReleases('fleet', name));
      assert.deepEqual(m.history.list(name, 'values'), [undefined], `${name} got a policyRef`);
    }
    assert.deepEqual(listHelmDrifts(dir), []);
    assert.deepEqual(await clusters.readGenerations(), generations);
    assert.deepEqual(await readAdmissionUids(api), admissionUids);
  }

  console.log('apply again');
  await assertOwnersChangeNothing('injected');
  await m.push();
  const report = await m.run('kubectl audit-policy check -A; kubectl audit-policy status -A');
  assert.doesNotMatch(report, /dependsOn|No policy/);

  console.log('turn injection off');
  repository.edit('operator/operator.yaml', 'injection: {enabled: true}', 'injection: {enabled: false}');
  await m.push('audit-rollout');
  assert.notEqual(readEnv(await api.get(deployments(NAMESPACE, RELEASE))).AUDIT_POLICY_INJECTION, 'true');
  await assertOwnersChangeNothing('disabled');

  console.log('prune the operator');
  repository.edit('operator/operator.yaml', /^---.*/ms, '');
  await m.push('audit-rollout');
  await m.waitUntilDeleted(helmReleases(NAMESPACE, RELEASE));
  await m.waitUntilDeleted(deployments(NAMESPACE, RELEASE));
  await assertOwnersChangeNothing('pruned');
  await clusters.waitForBoots('first none', `first ${hash}`);
}

/** Copies examples/gitops, and replaces its clusters. */
function writeRepository(m: Management): void {
  const { repository } = m;
  repository.copyFromProject('examples/gitops');
  repository.edit(
    'clusters/kustomization.yaml',
    /resources:.*/s,
    'namespace: fleet\nresources: [plain.yaml, releases.yaml]\n',
  );
  writePlainCluster(m, { step: 'created' });

  const labels = { step: '{{ .Values.step }}' };
  const templates = buildCluster({
    name: '{{ .Values.cluster }}',
    version: 'v1beta2',
    shape: 'files',
    labels,
  });
  repository.write('vendor/Chart.yaml', 'apiVersion: v2\nname: vendor\nversion: 1.0.0\n');
  repository.write('vendor/templates/cluster.yaml', formatManifests(templates));
  const sourceRef = { kind: 'GitRepository', namespace: 'flux-system', name: 'flux-system' };
  const spec = {
    chartRef: undefined,
    chart: { spec: { chart: 'vendor', sourceRef } },
    driftDetection: { mode: 'enabled' },
  };
  const releases = Object.entries(RELEASES).map(([name, cluster]) =>
    releaseManifest(name, { cluster, step: 'created' }, spec),
  );
  repository.write('clusters/releases.yaml', formatManifests(releases));
}

function writePlainCluster({ repository }: Management, labels: Record<string, string>): void {
  const manifests = buildCluster({ name: 'plain', version: 'v1beta2', shape: 'files', labels });
  repository.write('clusters/plain.yaml', formatManifests(manifests));
}
