import assert from 'node:assert/strict';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import * as kinds from '../../support/kinds.ts';
import { extractAcceptance } from '../acceptance.ts';
import { findCondition, type Management, until } from './management.ts';
import { DEADLY_USER } from './provider.ts';

const README = 'examples/gitops-kcm/README.md';
const POLICY_FILE = 'fleet/policy.yaml';
const HOLD = '  annotations: {auditpolicy.dev/propagation: Hold}\n';

/** A week of commits to examples/gitops-kcm. Each edit is also a rename, because KCM's policies are immutable. */
export async function runBesideKcm(m: Management): Promise<void> {
  await installCrds(m.api, 'kcm');
  const kcm = startKcm(m.api, { namespace: 'fleet', intervalMs: 500 });
  try {
    for (const step of [
      install,
      optIn,
      holdAndEdit,
      revertBadEdit,
      acceptAndRevertGap,
      optOut,
      removeCluster,
      uninstall,
    ]) {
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
    'infrastructureRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: RemoteCluster, name: any}',
  );
  project.write(`${chart}/values.schema.json`, '{}');
  repository.copyFromProject('examples/gitops-kcm');
  repository.copyFromProject('examples/gitops/operator', 'operator');
  repository.copyFromProject('examples/gitops/clusters/charts.yaml', 'flux/charts.yaml');
  repository.copyFromProject('examples/gitops/flux/sync.yaml', 'flux/operator.yaml');
  repository.edit('flux/operator.yaml', /---\n.*/s, '');
  repository.edit('operator/operator.yaml', 'true # Change', 'false #');
  repository.edit('flux/sync.yaml', '# dependsOn', 'dependsOn');
  for (const name of ['edge-1', 'edge-2']) moveToField(m, name);
  await m.run('kubectl create namespace fleet');
  await m.bootstrap(['kcmRollouts: {enabled: true}']);
  await m.apply({
    apiVersion: 'source.toolkit.fluxcd.io/v1',
    kind: 'HelmChart',
    metadata: { name: 'my-template', namespace: 'fleet' },
    spec: { chart, interval: '1h', sourceRef: { kind: 'GitRepository', name: 'cluster-charts' } },
  });
  await m.push();
  await waitUntilRunning(m, 'baseline-v1');
}

async function optIn(m: Management): Promise<void> {
  const before = await readGenerations(m);
  m.repository.copyFromProject('examples/gitops-kcm/fleet', 'fleet');
  await m.push();
  for (const name of ['edge-1', 'edge-2'])
    await m.waitForReason(kinds.auditReports('fleet', name), 'ClusterAuditPolicyReady', 'Succeeded');
  assert.deepEqual(await readGenerations(m), before);
}

async function holdAndEdit(m: Management): Promise<void> {
  const before = await m.readHashes();
  editPolicy(m, 'second');
  m.repository.edit(POLICY_FILE, 'metadata:\n', `$&${HOLD}`);
  await m.push();
  await waitForReport(m, 'edge-1', 'ChangeHeld');
  assert.deepEqual(await m.readHashes(), before);
  await assert.rejects(m.follow(README, 'delete clusterauditpolicy'), /still referenced/);
  m.repository.edit(POLICY_FILE, HOLD, '');
  await m.push();
  await waitUntilRunning(m, 'baseline-second');
  assert.ok(!(await m.readHashes()).includes(before[0]));
  for (const part of ['status', 'delete clusterauditpolicy']) await m.follow(README, part);
}

async function revertBadEdit(m: Management): Promise<void> {
  const good = await m.readHashes();
  const readOthers = async () => (await readGenerations(m)).filter(({ name }) => name !== 'edge-1');
  const others = await readOthers();
  editPolicy(m, DEADLY_USER);
  const commit = await m.push();
  await waitForReport(m, 'edge-1', 'RolloutFailed');
  for (const name of ['edge-2', 'edge-3']) await waitForReport(m, name, 'ChangeHalted');
  await m.pushUnrelated();
  const create = `sed s/edge-3/new/ ${m.repository.dir}/fleet/edge-3.yaml | kubectl create --dry-run=server -f -`;
  await until(() => assert.rejects(m.run(create), /denied the request: .* is halted/));
  m.repository.git('revert', '--no-commit', commit);
  await m.push();
  await waitUntilRunning(m, 'baseline-second');
  assert.deepEqual(await m.readHashes(), good);
  assert.deepEqual(await readOthers(), others);
}

/** The revert creates the deleted policy again, from exactly the files that were denied. */
async function acceptAndRevertGap(m: Management): Promise<void> {
  const { api, repository } = m;
  editPolicy(m, 'gap', 'None');
  const acceptance = extractAcceptance(
    await m.pushDenied('fleet', /rule 1 drops access to secrets, .*kubectl exec/),
  );
  repository.git('tag', 'denied');
  repository.edit(POLICY_FILE, 'metadata:\n', `$&  annotations: {${acceptance}}\n`);
  await m.push();
  await waitUntilRunning(m, 'baseline-gap');
  const withGap = await m.readHashes();

  repository.git('checkout', 'denied^', 'fleet');
  await m.push();
  await waitUntilRunning(m, 'baseline-second');
  assert.ok(!(await m.readHashes()).includes(withGap[0]));
  await until(() => api.delete(kinds.auditPolicies('fleet', 'baseline-gap')));

  repository.git('checkout', 'denied', 'fleet');
  await m.push();
  await waitUntilRunning(m, 'baseline-gap');
  assert.deepEqual(await m.readHashes(), withGap);
}

/** One cluster gets the field back in Git, and another only loses the annotation. */
async function optOut(m: Management): Promise<void> {
  const before = await readGenerations(m);
  moveToField(m, 'edge-2');
  m.repository.edit('fleet/edge-1.yaml', /.*auditpolicy.dev\/policy.*\n/, '');
  await m.push();
  await until(async () => {
    for (const name of ['edge-1', 'edge-2'])
      assert.ok(
        !findCondition(await m.api.get(kinds.auditReports('fleet', name)), 'ClusterAuditPolicyReady'),
      );
  });
  await waitUntilRunning(m, 'baseline-gap');
  assert.deepEqual(await readGenerations(m), before);
}

async function removeCluster(m: Management): Promise<void> {
  m.repository.git('rm', 'fleet/edge-1.yaml');
  await m.push();
  await m.follow(README, 'delete clusterdeployment');
}

/** Without the operator, a new cluster is audited or denied, and clusters can still opt out. */
async function uninstall(m: Management): Promise<void> {
  const { repository } = m;
  const [hash] = await m.readHashes();
  const hasWebhook = await m.api.find(kinds.mutatingWebhookConfigurations(`${RELEASE}-keep-policy`));
  repository.edit('flux/sync.yaml', 'dependsOn', '# dependsOn');
  repository.git('rm', '-r', 'flux/operator.yaml', 'operator');
  await m.push();
  await m.waitUntilDeleted(kinds.helmReleases(NAMESPACE, RELEASE));
  await m.waitUntilDeleted(kinds.webhookConfigurations(RELEASE));
  repository.write('fleet/edge-4.yaml', repository.read('fleet/edge-3.yaml').replace('edge-3', 'edge-4'));
  if (hasWebhook) {
    await assert.rejects(
      m.run(`kubectl create -f ${repository.dir}/fleet/edge-4.yaml`),
      /did not fill it in/,
    );
    moveToField(m, 'edge-4');
  }
  await m.push();
  await m.waitForReason(kinds.helmReleases('fleet', 'edge-4'), 'Ready', 'InstallSucceeded');
  assert.deepEqual(await m.readHashes(), [hash, hash, hash]);

  const before = await readGenerations(m);
  for (const name of hasWebhook ? ['edge-3'] : ['edge-3', 'edge-4']) moveToField(m, name);
  await m.push();
  await m.follow(README, `delete ${hasWebhook ? 'validating' : 'mutating'}admissionpolicy`);
  assert.deepEqual(await readGenerations(m), before);
}

function moveToField({ repository }: Management, name: string): void {
  repository.edit(`fleet/${name}.yaml`, / +auditpolicy.dev\/policy: (\S+)\n(.*)/s, '$2  auditPolicy: $1\n');
}

function editPolicy({ repository }: Management, user: string, level = 'Metadata'): void {
  for (const file of repository.git('ls-files', 'fleet').split('\n'))
    repository.edit(file, /baseline-\w+/, `baseline-${user}`);
  repository.edit(POLICY_FILE, '    rules:\n', `$&      - {level: ${level}, users: [${user}]}\n`);
}

/** An unchanged generation proves that a spec has not changed, not even for a moment. */
async function readGenerations({ api }: Management) {
  const lists = [kinds.clusterDeployments, kinds.helmReleases].map((path) => api.list(path('fleet')));
  return (await Promise.all(lists))
    .flat()
    .map(({ metadata: { name, generation } }) => ({ name, generation }));
}

function waitForReport(m: Management, name: string, reason: string): Promise<string> {
  return m.waitForReason(kinds.auditReports('fleet', name), 'RolledOut', reason);
}

async function waitUntilRunning({ api }: Management, policy: string): Promise<void> {
  for (const { metadata } of await api.list(kinds.clusterDeployments('fleet')))
    await until(async () => {
      const report = await api.get(kinds.auditReports('fleet', metadata.name));
      assert.equal(dig(report, 'status', 'policy', 'name'), policy);
      assert.equal(
        dig(findCondition(report, 'RolledOut'), 'reason'),
        'Succeeded',
        JSON.stringify(report.status),
      );
    });
}
