import assert from 'node:assert/strict';
import { CLUSTER_CONDITION } from '../../../src/api/reasons.ts';
import { serveChart } from '../../support/flux-charts.ts';
import { createWebhookSecret } from '../../support/cluster-node.ts';
import { dig } from '../../support/json.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { findCondition } from '../gitops/management.ts';
import { type Node, withNode } from '../node/node.ts';
import { execute, until } from '../node/processes.ts';
import { buildImages, type Workspace } from '../node/workspace.ts';
import { Collector, COLLECTOR_URL } from './collector.ts';
import { Fleet, MAX_SECONDS, record } from './fleet.ts';
import { startManagement } from './management.ts';
import { CLUSTERS, ETCD_IMAGE, K0S_IMAGE, renderFleet, renderPolicy, WEBHOOK } from './manifests.ts';
import { findReleaseFile } from './programs.ts';

const STEPS = [deliverFirstPolicy, editPolicy, upgradeChart, restartOldPod, revertBadEdit, removePolicy];

/** Returns the version of k0s, which is also the tag of its image. */
export async function buildHostedImages({ dir }: Workspace): Promise<string> {
  const version = (await execute([findReleaseFile('k0s'), 'version'])).trim().replace('+', '-');
  await buildImages('k0s', dir, `${K0S_IMAGE}:${version}`, ETCD_IMAGE);
  return version;
}

export async function testHostedClusters(workspace: Workspace, version: string): Promise<void> {
  await withNode(workspace, (node) => runSteps(node, version), true);
}

async function runSteps(node: Node, version: string): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const fleet = new Fleet(node, await startManagement(node, cleanup));
  const chart = cleanup.adopt(await serveChart('charts/cluster-templates/k0smotron'), (server) =>
    server.close(),
  );
  await chart.publish(fleet.api, 'fleet', 'k0smotron');
  const collector = cleanup.use(new Collector());
  await collector.listen();
  await createWebhookSecret(fleet.api, 'fleet', WEBHOOK, COLLECTOR_URL);

  record('create two clusters without a policy');
  await fleet.apply(renderFleet(version));
  await until(() => fleet.assertPodsRun(undefined), MAX_SECONDS);
  await node.run(
    'kubectl wait clusters.cluster.x-k8s.io -n fleet --all --for=condition=ControlPlaneAvailable --timeout=10m',
  );
  for (const step of STEPS) {
    record(`== ${step.name}`);
    await step(fleet, collector);
  }
}

async function deliverFirstPolicy(fleet: Fleet): Promise<void> {
  await fleet.reference('baseline');
  await fleet.apply(renderPolicy('first'));
  await fleet.waitForRollout();
  await fleet.node.writeFile('edge-1.kubeconfig', await fleet.readKubeconfig('edge-1'));
  const readLogs = readSectionCommands('docs/quick-start/k0rdent.md').find((command) =>
    command.includes('app=k0smotron'),
  );
  await fleet.node.run('kubectl --kubeconfig edge-1.kubeconfig create secret generic precious');
  await until(async () => {
    const table = await fleet.node.run(
      `${readLogs}; kubectl audit-policy filter audit.log --name precious --verb create -o table`,
    );
    assert.match(table, /201 +create +secrets default\/precious/);
    record(table);
  }, 10);
}

async function editPolicy(fleet: Fleet, collector: Collector): Promise<void> {
  const change = fleet.apply(renderPolicy('second')).then(() => fleet.waitForRollout());
  const counts = CLUSTERS.map(async ({ name, mode }) => {
    const { answered, lost, outageSeconds } = await collector.countLosses(
      await fleet.readKubeconfig(name),
      change,
    );
    record(`  ${name} (${mode}) lost ${lost} of ${answered} events, and had no API for ${outageSeconds} s`);
    // A pod can lose one batch, which covers a second.
    assert.ok(answered > 20 && lost <= 3);
  });
  await Promise.all([change, ...counts]);
}

async function upgradeChart({ node }: Fleet): Promise<void> {
  const readGenerations = () =>
    node.run('kubectl get k0smotroncontrolplanes,statefulsets -n fleet -o jsonpath={..metadata.generation}');
  const before = await readGenerations();
  await node.run(`kubectl annotate helmreleases -n fleet --all reconcile.fluxcd.io/{requestedAt,forceAt}=now
    kubectl wait helmreleases -n fleet --all --for=jsonpath={.status.history[0].version}=4 --timeout=5m
    kubectl wait helmreleases -n fleet --all --for=condition=Ready --timeout=5m`);
  assert.equal(await readGenerations(), before);
  record('  unchanged values change no control plane or StatefulSet');
}

/** The StatefulSet replaces pod 1 first. It replaces pod 0 only after that pod has become ready again. */
async function restartOldPod(fleet: Fleet): Promise<void> {
  const [old, first] = await Promise.all([fleet.getPod('edge-1-0'), fleet.getPod('edge-1-1')]);
  await fleet.apply(renderPolicy('third'));
  await until(async () => assert.notEqual((await fleet.getPod('edge-1-1')).metadata.uid, first.metadata.uid));
  const container = (await fleet.identify('edge-1-0')).replace('containerd://', '');
  await fleet.node.run(`ctr --namespace k8s.io tasks kill --signal KILL ${container}`);
  const hash = await until(() => fleet.readRunningHash('edge-1-1'));
  await until(async () => assert.equal(await fleet.readRunningHash('edge-1-0'), hash));
  assert.equal((await fleet.getPod('edge-1-0')).metadata.uid, old.metadata.uid);
  record(`  the old pod has restarted with the flag for ${hash}`);
  await fleet.followStatus();
  await fleet.waitForRollout();
}

async function revertBadEdit(fleet: Fleet): Promise<void> {
  const healthy = await fleet.identify('edge-1-0', 'edge-2-0');
  await fleet.apply(renderPolicy('third', []));
  await fleet.waitForPolicy('ChangeHalted');
  const commands = (await fleet.followStatus()).join('\n');
  assert.match(commands, /kubectl audit-policy undo/);
  assert.doesNotMatch(commands, /delete/);
  await fleet.waitForRollout();
  assert.equal(await fleet.identify('edge-1-0', 'edge-2-0'), healthy);
  record('  the revert has healed edge-1, and no healthy pod was touched');
}

async function removePolicy(fleet: Fleet): Promise<void> {
  await fleet.node.run(
    'kubectl annotate clusterdeployment -n fleet edge-1 edge-2 auditpolicy.dev/default=false',
  );
  await fleet.reference(null);
  await until(async () => {
    for (const deployment of await fleet.api.list(clusterDeployments('fleet')))
      assert.equal(dig(findCondition(deployment, CLUSTER_CONDITION), 'message'), undefined);
  }, MAX_SECONDS);
  await fleet.assertPodsRun(undefined);
  await until(async () =>
    assert.doesNotMatch(await fleet.node.run('kubectl get configmaps -n fleet'), /-audit-/),
  );
  await fleet.node.run('kubectl --kubeconfig edge-1.kubeconfig get secret precious');
}
