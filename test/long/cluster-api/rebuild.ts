import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ANNOTATION_CANARY_WAVE,
  ANNOTATION_REQUESTED_AT,
  ANNOTATION_SOAK,
  ANNOTATION_WAVE,
  ANNOTATION_WINDOW,
  configMapName,
} from '../../../src/api/names.ts';
import { resourcePath } from '../../cluster-api/kinds.ts';
import type { Api } from '../../support/api.ts';
import { auditPolicies, clusterDeployments, configMaps, helmReleases, secrets } from '../../support/kinds.ts';
import { buildWindow } from '../../support/window.ts';
import { backdateCluster } from './backdate.ts';
import { Cluster } from './cluster.ts';
import { type Fleet, POLICY, type Revision } from './fleet.ts';
import { until } from './until.ts';

export const SOAK_SECONDS = 10;

/** Returns a window that opens in twelve hours. */
export const buildClosedWindow = (): string => buildWindow(Date.now() + 12 * 3_600_000)[ANNOTATION_WINDOW];

/** Staging passes an edit while production's window is closed, and is then rebuilt in both ways. Production needs no second soak time. */
export async function testRebuild(fleet: Fleet): Promise<void> {
  const { api, management, namespace } = fleet;
  const annotatePolicy = (annotations: object) =>
    api.mergePatch(auditPolicies(namespace, POLICY), { metadata: { annotations } });
  const first = await fleet.writePolicy('first');
  const staging = await Cluster.install(fleet, 'staging', { hasPolicy: true });
  const prod = await Cluster.install(fleet, 'prod', { hasPolicy: true });
  await staging.annotate(ANNOTATION_WAVE, '-1');
  await prod.annotate(ANNOTATION_WINDOW, buildClosedWindow());
  for (const cluster of [staging, prod]) {
    await cluster.waitUntilRunning(first);
    await backdateCluster(management.controlPlane.etcdUrl, namespace, cluster.name);
  }
  await fleet.waitForSuccess();

  await annotatePolicy({ [ANNOTATION_CANARY_WAVE]: '-1', [ANNOTATION_SOAK]: `${SOAK_SECONDS}s` });
  const edited = await fleet.writePolicy('edited');
  await staging.waitUntilRunning(edited);
  await staging.waitForCondition('Succeeded', new RegExp(edited.hash));
  await sleep(SOAK_SECONDS * 1000);

  await deleteCluster(fleet, staging);
  // A second soak time would now outlast the test, however slow the host is.
  await annotatePolicy({ [ANNOTATION_SOAK]: '1d' });
  await forceUpgrade(fleet, staging);
  await waitUntilRebuilt(fleet, staging, edited);

  await deleteRelease(fleet, staging);
  await staging.reinstall();
  await waitUntilRebuilt(fleet, staging, edited);

  assert.equal(await prod.readValuesHash(), first.hash);
  await prod.annotate(ANNOTATION_WINDOW, null);
  await prod.waitUntilRunning(edited);
  await prod.waitForCondition('Succeeded', new RegExp(edited.hash));

  // This cluster's ConfigMap is collected, and the chart cannot be rendered until the operator has restored it.
  const readUid = async () => (await api.get(configMaps(namespace, configMapName('prod')))).metadata.uid;
  const collected = await readUid();
  await deleteCluster(fleet, prod);
  await until(async () => assert.notEqual(await readUid(), collected, 'the ConfigMap is not collected'));
  await forceUpgrade(fleet, prod);
  await waitUntilRebuilt(fleet, prod, edited);

  for (const cluster of [staging, prod]) {
    await deleteRelease(fleet, cluster);
    fleet.record(`${cluster.name}: delete the ClusterDeployment`);
    await api.delete(clusterDeployments(namespace, cluster.name));
    await waitUntilGone(api, configMaps(namespace, configMapName(cluster.name)));
  }
}

/** Waits until the current Cluster is the only owner of its ConfigMap, as `clusterctl move` requires. */
export function waitForSoleOwner(api: Api, namespace: string, name: string): Promise<void> {
  return until(async () => {
    const cluster = await api.get(resourcePath('Cluster', namespace, name));
    const { ownerReferences = [] } = (await api.get(configMaps(namespace, configMapName(name)))).metadata;
    assert.deepEqual(
      ownerReferences.map(({ kind, uid }) => [kind, uid]),
      [['Cluster', cluster.metadata.uid]],
    );
  });
}

export function waitUntilGone(api: Api, path: string): Promise<void> {
  return until(async () => assert.equal(await api.find(path), undefined));
}

async function deleteCluster(fleet: Fleet, cluster: Cluster): Promise<void> {
  fleet.record(`${cluster.name}: delete the Cluster, and keep the HelmRelease`);
  await fleet.api.delete(resourcePath('Cluster', fleet.namespace, cluster.name));
  await waitForTeardown(fleet, cluster);
  await cluster.waitForCondition('ClusterDeleting', /was deleted/);
}

async function deleteRelease(fleet: Fleet, cluster: Cluster): Promise<void> {
  fleet.record(`${cluster.name}: delete the HelmRelease`);
  const path = helmReleases(fleet.namespace, cluster.name);
  await fleet.api.delete(path);
  await waitUntilGone(fleet.api, path);
  await waitForTeardown(fleet, cluster);
}

/** The Secret of the certificate authority shows that the garbage collector has noticed the deletion. */
async function waitForTeardown({ api, namespace }: Fleet, { name }: Cluster): Promise<void> {
  await waitUntilGone(api, resourcePath('Cluster', namespace, name));
  await waitUntilGone(api, secrets(namespace, `${name}-ca`));
}

/** Without drift detection, helm-controller creates a deleted object again only in an upgrade, as after `flux reconcile helmrelease --force`. */
async function forceUpgrade(fleet: Fleet, { name }: Cluster): Promise<void> {
  const { api, namespace } = fleet;
  const request = async (...keys: string[]) => {
    const token = randomUUID();
    const args = ['annotate', 'helmrelease', name, '--overwrite', ...keys.map((key) => `${key}=${token}`)];
    fleet.record(`$ kubectl ${args.join(' ')}`);
    await fleet.runTool('kubectl', ...args);
    await until(async () =>
      assert.equal((await api.get(helmReleases(namespace, name))).status?.lastHandledReconcileAt, token),
    );
  };
  await fleet.apply('DevCluster', name, { backend: { inMemory: {} } });
  await request(ANNOTATION_REQUESTED_AT);
  assert.equal(await api.find(resourcePath('Cluster', namespace, name)), undefined);
  await request(ANNOTATION_REQUESTED_AT, 'reconcile.fluxcd.io/forceAt');
}

async function waitUntilRebuilt(fleet: Fleet, cluster: Cluster, revision: Revision): Promise<void> {
  await cluster.waitUntilRunning(revision);
  await cluster.waitForCondition('Succeeded', new RegExp(revision.hash));
  await waitForSoleOwner(fleet.api, fleet.namespace, cluster.name);
}
