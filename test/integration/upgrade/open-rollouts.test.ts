import { sharedApi } from '../../support/api.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { capiClusters } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { POLL_MS } from '../../support/operator-process.ts';
import {
  apply,
  METADATA,
  expectNoRollout,
  listHalts,
  install,
  getControlPlanes,
  REQUEST,
  rollOut,
  waitForRecord,
} from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';
import { runRelease } from '../../support/under-release.ts';

/** The last release is upgraded while rollouts and Kubernetes upgrades are unfinished. */

/** The deadline for each node. */
const DEADLINE_MINUTES = 2;

let s: Scenario;
beforeEach(async () => {
  const api = await sharedApi();
  s = Scenario.adopt(api, await createNamespace(api, 'open'), { settings: { pollIntervalMs: POLL_MS } });
  await s.operator.stop();
  await s.fleet.createPolicy('p');
});
afterEach(() => s.stop());

/** Installs the clusters `canary` and `next`, and edits the policy until the canary has the edit in its values. */
async function beginEdit(): Promise<void> {
  await Promise.all([install(s, 'canary'), install(s, 'next', { wave: 1 })]);
  await s.fleet.editPolicy('p', REQUEST_RULES);
  await s.waitForHash('canary', REQUEST);
}

test('an operator upgrade does not halt an unedited policy while clusters are stuck in a Kubernetes upgrade', async () => {
  const stuck = ['no-quota', 'dead-node'];
  await runRelease(s, async () => {
    await Promise.all(stuck.map((cluster, wave) => install(s, cluster, { wave })));
    // An install never causes a halt, so the last rollout must have started on a healthy cluster.
    await s.fleet.editPolicy('p', REQUEST_RULES);
    for (const cluster of stuck) {
      await rollOut(s, cluster, REQUEST);
      await waitForRecord(s, cluster, 'done', REQUEST);
    }
    await getControlPlanes(s).exhaustQuota('no-quota');
    for (const cluster of stuck) await getControlPlanes(s).upgrade(cluster, 'v1.36.0');
    for (const cluster of stuck) await getControlPlanes(s).step(cluster, { isBad: () => true });
  });
  const time = new TimeLapse();
  const settings = { pollIntervalMs: POLL_MS, rollDeadlineMs: DEADLINE_MINUTES * 60_000 };
  await s.restartOperator({ clock: time.clock, settings });
  await s.settledWrites();
  // Skip past the combined deadlines of all three nodes.
  for (let round = 0; round < 2 * DEADLINE_MINUTES; round++)
    for (const cluster of stuck) await time.skipMinute(s, cluster);
  await expectNoRollout(s);
  expect(await listHalts(s)).toEqual([]);
  for (const cluster of stuck) expect((await s.condition(cluster))?.status).not.toBe('False');
  await s.fleet.createRelease('new');
  await s.fleet.createDeployment('new', { auditPolicy: 'p' });
  await s.waitForHash('new', REQUEST);
});

test("an operator upgrade does not modify any HelmRelease while the canary's nodes are being replaced, and the rollout continues", async () => {
  await runRelease(s, async () => {
    await beginEdit();
    await getControlPlanes(s).render('canary', 'KubeadmControlPlane', REQUEST);
    await getControlPlanes(s).step('canary', { steps: 4 });
    await s.waitFor('next', 'False', 'ChangeQueued');
  });
  await s.flux.settle(s.namespace, 'canary');
  await s.restartOperator();
  await expectNoRollout(s);
  await s.waitFor('canary', 'Unknown', 'RollingOut');

  await getControlPlanes(s).step('canary');
  await rollOut(s, 'next', REQUEST);
});

test('after an operator upgrade, a cluster whose HelmRelease has failed blocks the other clusters until it recovers', async () => {
  await runRelease(s, async () => {
    await beginEdit();
    await s.flux.stall(s.namespace, 'canary');
    await s.waitFor('canary', 'False', 'RolloutFailed');
  });
  await s.restartOperator();
  await s.waitFor('canary', 'False', 'RolloutFailed', 'Stalled (RetriesExceeded): Helm upgrade failed');
  await s.waitFor('next', 'False', 'ChangeQueued');
  await expectNoRollout(s);

  await rollOut(s, 'canary', REQUEST);
  await rollOut(s, 'next', REQUEST);
  expect(await listHalts(s)).toEqual([]);
});

test('after an operator upgrade, an unfinished revert is not reported as done', async () => {
  await runRelease(s, async () => {
    await install(s, 'c');
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await rollOut(s, 'c', REQUEST);
    await waitForRecord(s, 'c', 'done', REQUEST);
    await s.fleet.editPolicy('p', METADATA_RULES);
    await s.waitForHash('c', METADATA);
    // The provider is idle, so its old conditions stay True.
    await apply(s, 'c', METADATA);
    await s.waitFor('c', 'Unknown', 'RollingOut', 'its provider has not started the update');
  });
  await s.restartOperator();
  await expectNoRollout(s);
  await s.waitFor('c', 'Unknown', 'RollingOut', 'its provider has not started the update');
  await getControlPlanes(s).step('c');
  await s.waitFor('c', 'True', 'Succeeded', METADATA);
  await expectNoRollout(s);
});

/** If a chart has only the control plane, Flux never labels the Cluster. */
test('an operator upgrade changes neither the values nor the owners for an unlabelled Cluster', async () => {
  await s.fleet.createRelease('edge');
  await s.flux.settle(s.namespace, 'edge');
  await getControlPlanes(s).create('edge', 'KubeadmControlPlane', 3);
  await s.api.mergePatch(capiClusters(s.namespace, 'edge'), { metadata: { labels: null } });
  await s.fleet.createDeployment('edge', { auditPolicy: 'p' });
  await runRelease(s, async () => {
    await apply(s, 'edge', METADATA);
    await getControlPlanes(s).setRolledOut('edge', 'KubeadmControlPlane', true);
    await s.waitFor('edge', 'True', 'Succeeded');
  });
  await s.restartOperator();
  await expectNoRollout(s);
  await s.waitFor('edge', 'True', 'Succeeded', 'The control plane reads it');
  expect((await s.configMap('edge'))?.metadata.ownerReferences).not.toContainEqual(
    expect.objectContaining({ kind: 'Cluster' }),
  );
});
