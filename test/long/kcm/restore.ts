import assert from 'node:assert/strict';
import type { KubeObject } from '../../support/api.ts';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { toRestored } from '../../support/velero.ts';
import { until } from './fleet.ts';
import { SYSTEM } from './manager.ts';
import { ALL, type World } from './world.ts';

const RUNBOOK = 'docs/runbooks/backup-restore.md';
const BACKUP_LABEL = 'k0rdent.mirantis.com/component';
const RESTORED = [
  kinds.helmReleases,
  kinds.configMaps,
  kinds.controllerRevisions,
  kinds.auditReports,
  kinds.clusterDeployments,
].map((toPath) => toPath('fleet'));

/**
 * Simulates the restore of a ManagementBackup. Objects with KCM's label return without their uid, owners and status, and the others are lost.
 * KCM then creates the HelmReleases again. The Clusters return last, while the operator runs. Policies and control planes stay in place.
 * @param unmanaged the ClusterDeployment whose managedFields are not restored
 */
export async function restoreBackup(w: World, unmanaged: string): Promise<void> {
  const clusters = await w.api.list(kinds.capiClusters('fleet'));
  await w.whileOperatorIsDown(() => restoreObjects(w, RESTORED, unmanaged));
  await w.fleet.settle();
  await restoreClusters(w, clusters);
}

/** Like `restoreBackup`, but also restores the policies, and installs the operator last, with the runbook's commands. */
export async function restoreByRunbook(w: World): Promise<void> {
  const { api } = w;
  const follow = (part: string) => {
    const command = readSectionCommands(RUNBOOK).find((each) => each.includes(part));
    assert.ok(command, `${RUNBOOK} has no command with ${part}`);
    return w.run(command.replace('values.yaml', '~/values.yaml'));
  };
  await w.run(`kubectl label clusterauditpolicies --all -A ${BACKUP_LABEL}=kcm`);
  await follow('helm get values');
  const clusters = await api.list(kinds.capiClusters('fleet'));
  await w.run(`helm uninstall ${RELEASE} -n ${NAMESPACE}`);
  // Without its Role, the operator cannot release its Lease.
  await api.delete(kinds.leases(NAMESPACE, RELEASE));
  await restoreObjects(w, [kinds.auditPolicies('fleet'), kinds.auditPolicies(SYSTEM), ...RESTORED]);
  await restoreClusters(w, clusters);
  for (const part of ['helm upgrade --install', 'audit-policy check', 'audit-policy status'])
    await follow(part);
}

async function restoreObjects(w: World, collections: string[], unmanaged?: string): Promise<void> {
  const { api } = w;
  // Flux does not uninstall a suspended release.
  for (const name of ALL)
    await api.mergePatch(kinds.helmReleases('fleet', name), { spec: { suspend: true } });
  await withoutKcm(w, async () => {
    for (const name of ALL) await api.delete(kinds.capiClusters('fleet', name));
    for (const collection of collections)
      for (const object of await api.list(collection)) {
        const { labels, managedFields, name } = object.metadata;
        const path = `${collection}/${name}`;
        await until(() => api.mergePatch(path, { metadata: { finalizers: null } }));
        await api.delete(path);
        await until(async () => assert.equal(await api.find(path), undefined));
        if (labels?.[BACKUP_LABEL] !== 'kcm') continue;
        await api.create(collection, toRestored(object), { fieldManager: 'restore' });
        if (name !== unmanaged) await api.mergePatch(path, { metadata: { managedFields } });
      }
  });
  for (const name of ALL)
    await until(async () => assert.ok(dig(await api.get(kinds.clusterDeployments('fleet', name)), 'status')));
}

async function restoreClusters({ api }: World, clusters: readonly KubeObject[]): Promise<void> {
  for (const cluster of clusters) {
    const path = kinds.capiClusters('fleet', cluster.metadata.name);
    // Helm may have created the Cluster again.
    await until(
      async () => (await api.find(path)) ?? api.create(kinds.capiClusters('fleet'), toRestored(cluster)),
    );
    await api.patchStatus(path, cluster.status ?? {});
  }
}

async function withoutKcm({ api, kcm }: World, action: () => Promise<void>): Promise<void> {
  await kcm.kill();
  const removed: [string, object][] = [];
  for (const toPath of [kinds.mutatingWebhookConfigurations, kinds.webhookConfigurations])
    for (const configuration of await api.list(toPath())) {
      if (!configuration.metadata.name.startsWith('kcm')) continue;
      removed.push([toPath(), toRestored(configuration)]);
      await api.delete(toPath(configuration.metadata.name));
    }
  await action();
  await kcm.start();
  for (const [path, configuration] of removed) await api.create(path, configuration);
}
