import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import type { KubeObject } from '../../../support/api.ts';
import { deploymentManifest } from '../../../support/fleet.ts';
import { dig } from '../../../support/json.ts';
import { runPrintedCommand } from '../../../support/printed-command.ts';
import { readSectionCommands } from '../../../support/reader.ts';
import { toRestored } from '../../../support/velero.ts';
import { formatDocuments } from '../../machines/manifests.ts';
import { POLICY } from '../fleet.ts';
import { QUIET_MS, until } from '../until.ts';
import { DELETE_PROVIDER_WEBHOOKS, moveClusters } from '../without-flux/move.ts';
import { type Platform, withPlatform } from '../without-flux/platform.ts';
import { waitForCondition, waitForRollout, WATCH } from '../without-flux/steps.ts';
import {
  assertOwnersChangeNothing,
  CLUSTERS,
  INJECTION,
  listMachineNames,
  readConfigs,
  waitForControlPlanes,
} from './owners.ts';
import { startInjectedFleet } from './rollout.ts';

const RUNBOOK = 'docs/runbooks/backup-restore.md';

/** Velero restores a few resources first, then the others in alphabetical order, and Clusters last. */
const RESOURCES = [
  ...['secrets', 'configmaps', 'clusterclasses'],
  ...['clusterauditpolicies', 'clusterauditreports', 'clusterdeployments', 'controllerrevisions'],
  ...['devclusters', 'devclustertemplates', 'devmachines', 'devmachinetemplates'],
  ...['kubeadmconfigs', 'kubeadmcontrolplanes', 'kubeadmcontrolplanetemplates', 'machines'],
  'clusters',
];

type Transfer = (source: Platform, target: Platform) => Promise<void>;

export function testInjectedRestore(source: Platform): Promise<void> {
  return testTransfer(source, restore);
}

export function testInjectedMove(source: Platform): Promise<void> {
  return testTransfer(source, async (from, to) => {
    await to.installOperator(`${INJECTION},defaultPolicy=${POLICY}`);
    const deployments = CLUSTERS.map((name) => ({ ...deploymentManifest(name, {}), spec: {} }));
    from.files.write('deployments.yaml', formatDocuments(...deployments));
    await moveClusters(from, to, ['policy.yaml', 'deployments.yaml'], async () => {
      await switchProviders(from, to);
      await applyInWrongOrder(from, to);
    });
  });
}

/** The ClusterDeployments miss the default. `status` must fail, and its commands must repair them. */
async function applyInWrongOrder({ files }: Platform, target: Platform): Promise<void> {
  await target.show(`kubectl apply -f ${files.dir}/deployments.yaml -f ${files.dir}/policy.yaml`);
  for (const name of CLUSTERS) await waitForCondition(target, name, 'PolicyRequired');
  await sleep(QUIET_MS);
  await target.show('kubectl audit-policy status', 1);
  for (const name of CLUSTERS)
    await runPrintedCommand(
      await target.run(`kubectl audit-policy status ${name}`, 1),
      'patch',
      target.controlPlane.kubeconfig,
    );
}

/** Takes three injected clusters to another management cluster. No Machine may be replaced. */
async function testTransfer(source: Platform, transfer: Transfer): Promise<void> {
  const hash = await startInjectedFleet(source);
  const [machines, configs] = [await listMachineNames(source), await readConfigs(source)];

  // The in-memory provider has fixed ports, so only one can run.
  await withPlatform(
    `${source.controlPlane.dir}-new`,
    async (target) => {
      for (const name of CLUSTERS) target.files.write(`${name}.yaml`, source.files.read(`${name}.yaml`));
      for (const [name, node] of source.kubeadm.nodes) target.kubeadm.nodes.set(name, node);
      await transfer(source, target);
      assert.deepEqual(await readConfigs(target), configs);
      await waitForControlPlanes(target);
      await target.show(WATCH);

      await assertOwnersChangeNothing(target);
      await sleep(QUIET_MS);
      assert.deepEqual(await readConfigs(target), configs);
      await waitForControlPlanes(target);
      assert.deepEqual(await listMachineNames(target), machines);
      assert.equal(await waitForRollout(target), hash);
      await target.show('kubectl audit-policy check');
    },
    'infrastructure',
  );
}

async function restore(source: Platform, target: Platform): Promise<void> {
  await follow(source, 'helm get values');
  target.files.write('values.yaml', source.files.read('values.yaml'));
  target.files.copyFromProject('charts', 'charts');
  await follow(target, 'helm install');
  await withIdleBootstrapProvider(target, async () => {
    await copyObjects(source, target);
    await switchProviders(source, target);
  });
  await waitForControlPlanes(target);
  await assertOwnersChangeNothing(target);
  assert.equal(target.node.operator, undefined, 'the operator has started early');
  await follow(target, 'helm upgrade');
}

/**
 * Avoids a race in Cluster API. If a restored KubeadmConfig owns its Secret before it has a status, the control plane adopts that Secret
 * along with the Machine, and the Machine does not become ready. See `adoptOwnedSecrets` in
 * https://github.com/kubernetes-sigs/cluster-api/tree/v1.14.2/controlplane/kubeadm
 */
async function withIdleBootstrapProvider(
  { api, managers }: Platform,
  action: () => Promise<void>,
): Promise<void> {
  await managers.bootstrap.start('--namespace=kube-system');
  await action();
  await until(async () => {
    for (const { metadata } of await api.list(resourcePath('Machine', 'default')))
      assert.match(JSON.stringify(metadata.ownerReferences ?? []), /KubeadmControlPlane/);
  });
  await managers.bootstrap.start();
}

function follow(p: Platform, part: string): Promise<string> {
  const command = readSectionCommands(RUNBOOK).find((each) => each.includes(part));
  assert.ok(command, `${RUNBOOK} has no command with ${part}`);
  return p.show(command);
}

/** Stands in for Velero's backup and restore. */
async function copyObjects(source: Platform, target: Platform): Promise<void> {
  await source.run(`kubectl get ${RESOURCES.join()} -o json --show-managed-fields >backup.json`);
  await target.run(DELETE_PROVIDER_WEBHOOKS);
  for (const object of dig(JSON.parse(source.files.read('backup.json')), 'items') as KubeObject[]) {
    const { apiVersion, kind, metadata } = object;
    const plural = `${kind.toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`;
    const path = `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/default/${plural}`;
    await target.api.create(path, toRestored(object));
    await target.api.mergePatch(`${path}/${metadata.name}`, {
      metadata: { managedFields: dig(metadata, 'managedFields') },
    });
  }
}

async function switchProviders(source: Platform, target: Platform): Promise<void> {
  for (const manager of Object.values(source.managers)) await manager.stop();
  await target.managers.infrastructure.start();
}
