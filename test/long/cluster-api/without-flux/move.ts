import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureClusterApiTools } from '../../../cluster-api/build.ts';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { REPO_ROOT } from '../../../control-plane/paths.ts';
import { asArray, dig } from '../../../support/json.ts';
import { readSectionCommands } from '../../../support/reader.ts';
import { until } from '../until.ts';
import { type Platform, withPlatform } from './platform.ts';
import { addRule, waitForRollout } from './steps.ts';

const PATCHES = / {2}patches:.*/s;
const LIST_MACHINES = 'kubectl get machines -o name';

/** The new side's infrastructure provider starts only after its objects have arrived. */
export const DELETE_PROVIDER_WEBHOOKS =
  'kubectl delete mutatingwebhookconfigurations,validatingwebhookconfigurations cluster-api-infrastructure';

/** Starts a cluster with the patch of version 0.5.0, replaces that patch, and moves the cluster as the runbook says. */
export async function testMove(source: Platform): Promise<void> {
  source.copyExample();
  await source.installOperator();
  const current = source.files.read('class.yaml');
  const [released = ''] =
    PATCHES.exec(readFileSync(join(REPO_ROOT, 'test/fixtures/class-0.5.0.yaml'), 'utf8')) ?? [];
  source.files.write(
    'class.yaml',
    current.replace(PATCHES, () => released),
  );
  await source.run('kubectl apply -f .');
  await waitForRollout(source);
  const machines = await source.run(LIST_MACHINES);
  assert.match(await source.run('kubectl audit-policy check'), /its audit patch fits/);
  source.files.write('class.yaml', current);
  await source.run('kubectl apply -f .');
  await repairTidiedExport(source);

  // The in-memory provider has fixed ports, so only one can run.
  await withPlatform(
    `${source.controlPlane.dir}-new`,
    async (target) => {
      target.copyExample();
      await target.installOperator();
      await moveClusters(source, target, ['policy.yaml', '.'], async () => {
        for (const manager of Object.values(source.managers)) await manager.stop();
        // The new provider starts with empty workload clusters, so the stand-in must upload kubeadm's configuration again.
        target.kubeadm.nodes.clear();
        await target.managers.infrastructure.start();
        await until(() => assert.equal(target.kubeadm.nodes.size, 1));
      });
      assert.equal(await target.run(LIST_MACHINES), machines);
      addRule(target, 'moved');
      await target.run('kubectl apply -f .');
      const hash = await waitForRollout(target);
      assert.deepEqual(target.listBoots(), [...source.listBoots(), `edge-1 ${hash}`]);
    },
    'infrastructure',
  );
}

/** After an apply that included the operator's annotation, kubectl tries to delete it. The denial names the repair. */
async function repairTidiedExport(p: Platform): Promise<void> {
  const { apiVersion, kind, metadata } = await p.getCluster('edge-1');
  const { annotations, labels, name } = metadata;
  p.files.write(
    'export/cluster.json',
    JSON.stringify({ apiVersion, kind, metadata: { annotations, labels, name } }),
  );
  await p.run('kubectl apply set-last-applied -f export');
  assert.match(await p.run('kubectl apply -f edge-1.yaml', 1), /kubectl apply set-last-applied/);
  await p.run('kubectl apply set-last-applied -f edge-1.yaml; kubectl apply -f edge-1.yaml');
}

/** Runs the runbook's commands, and calls `switchProviders` after clusterctl. */
export async function moveClusters(
  source: Platform,
  target: Platform,
  [policies, manifests]: [string, string],
  switchProviders: () => Promise<void>,
): Promise<void> {
  // No garbage collector runs here to drop the references to Cluster API's deleted shim Secret, and clusterctl skips objects that have one.
  for (const kind of ['DevCluster', 'KubeadmControlPlane'] as const)
    for (const { metadata } of await source.api.list(resourcePath(kind, 'default'))) {
      const ownerReferences = asArray(dig(metadata, 'ownerReferences'), 'owners').filter(
        (owner) => dig(owner, 'kind') !== 'Secret',
      );
      await source.api.mergePatch(resourcePath(kind, 'default', metadata.name), {
        metadata: { ownerReferences },
      });
    }
  await target.run(DELETE_PROVIDER_WEBHOOKS);
  const { clusterctl } = await ensureClusterApiTools();
  const variables = `export PATH=${dirname(clusterctl)}:$PATH CLUSTERCTL_DISABLE_VERSIONCHECK=true NAMESPACE=default POLICIES=${policies} MANIFESTS=${manifests} NEW=${target.controlPlane.kubeconfig}`;
  const [moveCommand = 'false', ...others] = readSectionCommands(
    'docs/runbooks/move-clusters.md',
    'Without Flux',
  );
  await source.show(`${variables}\n${moveCommand}`);
  assert.equal(await source.run('kubectl get clusters,machines -o name'), '');
  await switchProviders();
  for (const command of others) await source.show(`${variables}\n${command}`);
}
