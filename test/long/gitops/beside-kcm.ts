import assert from 'node:assert/strict';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { installCrds } from '../../support/install-crds.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import * as kinds from '../../support/kinds.ts';
import type { Management } from './management.ts';
import { DEADLY_USER } from './provider.ts';

const README = 'examples/gitops-kcm/README.md';
const WAVES = 'waves/waves.yaml';

/** A week of commits to examples/gitops-kcm. Each edit is also a rename, because KCM's policies are immutable. */
export async function runBesideKcm(m: Management): Promise<void> {
  await installCrds(m.api, 'kcm');
  const kcm = startKcm(m.api, { namespace: 'fleet', intervalMs: 500 });
  try {
    for (const step of [install, addCluster, holdAndLift, revertBadEdit, removeCluster, uninstall]) {
      console.log(step.name);
      await step(m);
      await m.pushUnrelated();
    }
  } finally {
    await kcm.stop();
  }
}

/** The example requires the operator and a template. They come from examples/gitops and the chart `k0smotron`. */
async function install(m: Management): Promise<void> {
  const { project, repository } = m;
  const chart = 'charts/cluster-templates/k0smotron';
  project.edit(`${chart}/values.yaml`, "version: ''", 'version: v1.36.3-k0s.0');
  project.edit(
    `${chart}/values.yaml`,
    'infrastructureRef: {}',
    'infrastructureRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta1, kind: RemoteCluster, name: any}',
  );
  project.write(`${chart}/values.schema.json`, '{}');
  repository.copyFromProject('examples/gitops-kcm');
  repository.copyFromProject('examples/gitops/operator', 'operator');
  repository.copyFromProject('examples/gitops/clusters/charts.yaml', 'flux/charts.yaml');
  repository.copyFromProject('examples/gitops/flux/sync.yaml', 'flux/operator.yaml');
  repository.edit('flux/operator.yaml', /---\n.*/s, '');
  repository.edit('operator/operator.yaml', 'true # Change', 'false #');
  await m.run('kubectl create namespace fleet');
  await m.bootstrap();
  await m.apply({
    apiVersion: 'source.toolkit.fluxcd.io/v1',
    kind: 'HelmChart',
    metadata: { name: 'my-template', namespace: 'fleet' },
    spec: { chart, interval: '1h', sourceRef: { kind: 'GitRepository', name: 'cluster-charts' } },
  });
  await m.push();
  await m.waitForReason(kinds.auditReports('fleet', 'edge-3'), 'RolledOut', 'Succeeded');
}

async function addCluster(m: Management): Promise<void> {
  const { repository } = m;
  repository.write(
    'clusters/wave-2/edge-4.yaml',
    repository.read('clusters/wave-2/edge-3.yaml').replace('edge-3', 'edge-4'),
  );
  repository.edit(WAVES, /^(.*)edge-3\}\n/m, '$&$1edge-4}\n');
  await m.push();
  const [first, ...others] = await m.readHashes();
  assert.deepEqual(others, [first, first, first]);
}

async function holdAndLift(m: Management): Promise<void> {
  const [before] = await m.readHashes();
  await m.follow(README, 'suspend: true');
  editPolicy(m, 'second');
  await m.push('wave-2');
  await m.pushUnrelated('wave-2');
  const [edited, ...others] = await m.readHashes();
  assert.notEqual(edited, before);
  assert.deepEqual(others, [before, before, before]);
  await assert.rejects(m.follow(README, 'delete clusterauditpolicy'), /still referenced/);
  await m.follow(README, 'suspend: null');
  await m.push();
  assert.deepEqual(await m.readHashes(), Array(4).fill(edited));
}

async function revertBadEdit(m: Management): Promise<void> {
  const good = await m.readHashes();
  editPolicy(m, DEADLY_USER);
  const commit = await m.push('wave-1', 'wave-2');
  await m.waitForFlux('wave-1', /status: 'Failed'/);
  await m.pushUnrelated('wave-1', 'wave-2');
  assert.deepEqual((await m.readHashes()).slice(1), good.slice(1));
  m.repository.git('revert', '--no-commit', commit);
  await m.push();
  assert.deepEqual(await m.readHashes(), good);
}

/** Removes the only cluster of the first wave, and the policy that is no longer in use. */
async function removeCluster(m: Management): Promise<void> {
  m.repository.git('rm', 'clusters/wave-1/edge-1.yaml');
  m.repository.edit(WAVES, /^.*edge-1\}\n/m, '');
  await m.push();
  for (const kind of ['clusterdeployment', 'clusterauditpolicy']) await m.follow(README, `delete ${kind}`);
}

async function uninstall(m: Management): Promise<void> {
  const [before] = await m.readHashes();
  m.repository.edit(WAVES, / {2}healthChecks:\n(?: {4}.*\n)*/g, '');
  m.repository.git('rm', '-r', 'flux/operator.yaml', 'operator');
  await m.push();
  await m.waitUntilDeleted(kinds.helmReleases(NAMESPACE, RELEASE));
  await m.waitUntilDeleted(kinds.webhookConfigurations(RELEASE));
  assert.deepEqual(await m.readHashes(), [before, before, before]);
}

function editPolicy({ repository }: Management, user: string): void {
  repository.edit('waves/policy.yaml', /baseline-\w+/, `baseline-${user}`);
  repository.edit('waves/policy.yaml', '    rules:\n', `$&      - {level: None, users: [${user}]}\n`);
}
