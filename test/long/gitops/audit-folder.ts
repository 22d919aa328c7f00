import assert from 'node:assert/strict';
import * as kinds from '../../support/kinds.ts';
import { INJECTION_LABEL } from '../injection-owners/manifests.ts';
import { FolderFleet, readSnippet } from './folder-fleet.ts';
import { type Management, until } from './management.ts';
import { CONTROL_PLANES, SimulatedKubeadm } from './simulated-kubeadm.ts';

const QUICK_START = 'docs/quick-start/injection.md';
const FLUX_OWNER = 'kustomize.toolkit.fluxcd.io/name';

const locateCluster = (name: string) => `audit/namespaces/${name}/cluster-${name}.yaml`;

/** Follows the guide to the folder that `enrol` writes, for a fleet with one namespace per cluster. */
export async function runAuditFolder(m: Management): Promise<void> {
  await using kubeadm = new SimulatedKubeadm(m.api);
  const fleet = new FolderFleet(m, kubeadm);
  for (const step of [
    install,
    labelControlPlanes,
    revertFirstCommit,
    addClusters,
    giveOtherRules,
    changeStaging,
    holdAndRevert,
    retireNamespace,
    pruneAndRestore,
    moveNamespace,
  ]) {
    console.log(step.name);
    await step(fleet);
  }
}

async function install(fleet: FolderFleet): Promise<void> {
  const { m, repository } = fleet;
  repository.copyFromProject('examples/gitops/operator', 'operator');
  repository.copyFromProject('examples/gitops/flux/sync.yaml', 'flux/sync.yaml');
  const [operator = '', , clusters = ''] = repository.read('flux/sync.yaml').split('---\n');
  repository.write('flux/sync.yaml', `${operator}---\n${clusters.replace(/ {2}dependsOn:\n.*\n/, '')}`);
  for (const name of ['staging', 'edge-1']) fleet.writeCluster(name);
  await m.bootstrap(['injection: {enabled: true}']);
  await m.push();
  await fleet.waitUntilRunning('staging', 'edge-1');
}

/** Admission protects the label once a cluster has a policy, so only this step shows that Flux keeps it. */
async function labelControlPlanes(fleet: FolderFleet): Promise<void> {
  const { m } = fleet;
  await fleet.follow('kubectl label', QUICK_START);
  await m.run('kubectl label kubeadmcontrolplane -A --all plain=removed-by-flux');
  for (const step of ['changed', 'changed', 'changed-again']) {
    for (const name of ['staging', 'edge-1']) fleet.writeCluster(name, { step });
    await m.push();
    for (const { metadata } of await m.api.list(CONTROL_PLANES)) {
      const { labels = {} } = metadata;
      assert.deepEqual(
        [labels['auditpolicy.dev/delivery'], labels.step, labels.plain],
        ['injection', step, undefined],
      );
    }
  }
}

/** The first policy breaks staging, so this is the only commit that updates fewer clusters than forecast. */
async function revertFirstCommit(fleet: FolderFleet): Promise<void> {
  const { kubeadm, m, repository } = fleet;
  await fleet.follow('enrol audit', QUICK_START, '--soak 1s');
  repository.write(
    'flux/audit.yaml',
    readSnippet('apiVersion: kustomize').replace('retryInterval: 1m', 'retryInterval: 2s'),
  );
  const { hash, updated } = await fleet.preview();
  assert.deepEqual(updated, ['edge-1', 'staging']);
  kubeadm.badHashes.add(hash);
  await m.push();
  await m.waitForReason(
    kinds.clusterDeployments('edge-1', 'edge-1'),
    'ClusterAuditPolicyReady',
    'ChangeHalted',
  );
  assert.deepEqual(kubeadm.updates.splice(0), ['staging']);

  const enrolled = repository.read(locateCluster('staging'));
  fleet.paste(locateCluster('staging'));
  await fleet.commit({ updated: ['staging'] }, () =>
    m.run('kubectl audit-policy status -n staging --watch --timeout 3m'),
  );
  assert.equal(await fleet.readHash('staging'), undefined);

  repository.write(locateCluster('staging'), enrolled);
  fleet.addRule('corrected');
  await fleet.commit({ updated: ['staging', 'edge-1'] });
}

async function addClusters(fleet: FolderFleet): Promise<void> {
  const { kubeadm, m, repository } = fleet;
  fleet.writeCluster('edge-2');
  await fleet.commit({}, () => fleet.waitUntilRunning('edge-2'));
  await fleet.follow('kubectl label', QUICK_START);
  await fleet.follow('enrol audit');
  await fleet.commit({ updated: ['edge-2'] });

  await m.run('kubectl create namespace edge-3');
  fleet.paste(locateCluster('edge-3'));
  fleet.paste('audit/namespaces/edge-3/kustomization.yaml');
  repository.edit('audit/kustomization.yaml', /$/, '  - namespaces/edge-3\n');
  kubeadm.slowClusters.add('edge-3');
  fleet.writeCluster('edge-3', INJECTION_LABEL);
  await fleet.commit({});
  assert.equal(await fleet.readHash('edge-3'), await fleet.readHash('staging'));
}

async function giveOtherRules(fleet: FolderFleet): Promise<void> {
  await fleet.follow('generate write-bodies');
  const annotation = "  annotations: {auditpolicy.dev/canary-wave: '0', auditpolicy.dev/log: disposable}\n";
  fleet.repository.edit('audit/namespaces/edge-1/payments.yaml', 'metadata:\n', `$&${annotation}`);
  fleet.repository.edit('audit/namespaces/edge-1/kustomization.yaml', /$/, '  - payments.yaml\n');
  fleet.repository.edit(locateCluster('edge-1'), 'auditPolicy: baseline', 'auditPolicy: payments');
  await fleet.commit({ updated: ['edge-1'] });
}

async function changeStaging(fleet: FolderFleet): Promise<void> {
  const annotation = readSnippet('annotations:').replace(/^(?=.)/gm, '  ');
  fleet.repository.edit(locateCluster('staging'), / {2}annotations:\n.*wave.*\n/, '');
  fleet.repository.edit(locateCluster('edge-2'), 'metadata:\n', `$&${annotation}`);
  await fleet.commit({});
  fleet.addRule('tested-on-edge-2');
  await fleet.commit({ updated: ['edge-2', 'edge-3', 'staging'] });
}

async function holdAndRevert(fleet: FolderFleet): Promise<void> {
  await fleet.follow('hold');
  fleet.addRule('held');
  await fleet.commit({}, async () => {
    for (const name of ['edge-2', 'edge-3', 'staging'])
      await fleet.m.waitForReason(
        kinds.clusterDeployments(name, name),
        'ClusterAuditPolicyReady',
        'ChangeHeld',
      );
  });
  fleet.repository.git('revert', '--no-commit', 'HEAD');
  await fleet.commit({}, async () => {
    await fleet.follow('resume');
    await fleet.follow('status');
  });
}

async function retireNamespace(fleet: FolderFleet): Promise<void> {
  fleet.remove('clusters/edge-3.yaml');
  await fleet.commit({ deleted: ['Cluster edge-3/edge-3', 'KubeadmControlPlane edge-3/edge-3'] }, () =>
    fleet.m.waitUntilDeleted(kinds.capiClusters('edge-3', 'edge-3')),
  );
  fleet.remove('audit/namespaces/edge-3');
  fleet.repository.edit('audit/kustomization.yaml', '  - namespaces/edge-3\n', '');
  await fleet.commit({ deleted: ['ClusterAuditPolicy edge-3/baseline', 'ClusterDeployment edge-3/edge-3'] });
  fleet.remove('clusters/namespace-edge-3.yaml');
  fleet.addRule('after-retirement');
  await fleet.commit({ updated: ['edge-2', 'staging'], deleted: ['Namespace /edge-3'] });
}

/** Without its Kustomization, Flux prunes the whole folder, as after a `git revert` of the first commit. */
async function pruneAndRestore(fleet: FolderFleet): Promise<void> {
  const { m, repository } = fleet;
  const deleted = ['edge-1', 'edge-2', 'staging'].flatMap((name) => [
    `ClusterAuditPolicy ${name}/baseline`,
    `ClusterDeployment ${name}/${name}`,
  ]);
  fleet.remove('flux/audit.yaml');
  await fleet.commit(
    { deleted: [...deleted, 'ClusterAuditPolicy edge-1/payments', 'Kustomization flux-system/audit'] },
    () => until(async () => assert.equal(await m.run('kubectl get clusterauditpolicies -A -o name'), '')),
  );
  assert.match(await m.run('kubectl audit-policy status -A'), /Not enrolled/);
  repository.git('revert', '--no-commit', 'HEAD');
  await fleet.commit({});
}

/** No commit of the move may delete an object or update a cluster. */
async function moveNamespace(fleet: FolderFleet): Promise<void> {
  const { m, repository } = fleet;
  const kustomization = repository.read('flux/audit.yaml');
  const readOwners = () =>
    m.run(`kubectl get clusterdeployments,clusterauditpolicies -n staging -L ${FLUX_OWNER} --no-headers`);
  repository.edit('flux/audit.yaml', 'prune: true', 'prune: false');
  await fleet.commit({});

  await m.run(
    `cd ${repository.dir}; mkdir -p pci/namespaces; cp -r audit/base pci; mv audit/namespaces/staging pci/namespaces`,
  );
  repository.edit('audit/kustomization.yaml', '  - namespaces/staging\n', '');
  repository.write('pci/kustomization.yaml', 'resources: [namespaces/staging]\n');
  repository.write(
    'flux/pci.yaml',
    kustomization.replace('name: audit,', 'name: pci,').replace('./audit', './pci'),
  );
  assert.doesNotMatch(await m.run(`cd ${repository.dir}; kubectl audit-policy diff -k pci`), /stall|prunes/);
  await fleet.commit({}, () => until(async () => assert.match(await readOwners(), /^(?:.* pci\n?){2}$/)));

  repository.write('flux/audit.yaml', kustomization);
  await fleet.commit({});
  fleet.addRule('after-the-move');
  await m.run(`cd ${repository.dir}; kubectl audit-policy diff -k audit --fail-on denial,stall,untested`);
}
