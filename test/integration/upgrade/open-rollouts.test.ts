import { listTestedReleases } from '../../fixtures/released/programs.ts';
import { eventually } from '../../support/eventually.ts';
import { REQUEST_RULES } from '../../support/fleet.ts';
import {
  annotate,
  expectNoRollout,
  listHalts,
  install,
  METADATA,
  getControlPlanes,
  REQUEST,
  rollOut,
  waitForRecord,
} from '../../support/rollout-steps.ts';
import type { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';
import { POLL_MS, runRelease } from '../../support/under-release.ts';
import { beginEdit, createScenario } from '../../support/open-rollout.ts';

/** The operator is replaced by another version while rollouts, halts and Kubernetes upgrades are unfinished. */

/** The deadline for each node. */
const DEADLINE_MINUTES = 2;

/**
 * Releases before 0.3.0 mistake a stale Cluster status for a finished rollout. Flux therefore stays busy, and the release must be stopped
 * between the change of the control plane's spec and the change of its status.
 */
async function replaceFirstNode(s: Scenario, cluster: string, isBad: boolean): Promise<void> {
  await getControlPlanes(s).render(cluster, 'KubeadmControlPlane', REQUEST);
  await getControlPlanes(s).step(cluster, { steps: 4, isBad: () => isBad });
}

describe.each(listTestedReleases())('an upgrade from release %s', (version) => {
  let s: Scenario;
  beforeEach(async () => {
    s = await createScenario();
  });
  afterEach(() => s.stop());

  test('an operator upgrade does not halt an unedited policy while clusters are stuck in a Kubernetes upgrade', async () => {
    const stuck = ['no-quota', 'dead-node'];
    await runRelease(s, version, async () => {
      await s.fleet.createPolicy('p');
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
    await runRelease(s, version, async (editPolicy, whileStopped) => {
      await beginEdit(s, 'p', REQUEST_RULES, REQUEST, editPolicy);
      await whileStopped(() => replaceFirstNode(s, 'p-canary', false));
      await s.waitFor('p-next', 'False', 'ChangeQueued');
    });
    await s.flux.settle(s.namespace, 'p-canary');
    await s.restartOperator();
    await expectNoRollout(s);
    await s.waitFor('p-canary', 'Unknown', 'RollingOut');

    await getControlPlanes(s).step('p-canary');
    await rollOut(s, 'p-next', REQUEST);
  });

  test('an operator upgrade during a halt does not modify any HelmRelease, and the halt remains in effect', async () => {
    await runRelease(s, version, async (editPolicy, whileStopped) => {
      await beginEdit(s, 'p', REQUEST_RULES, REQUEST, editPolicy);
      await whileStopped(() => replaceFirstNode(s, 'p-canary', true));
    });
    await s.flux.settle(s.namespace, 'p-canary');
    expect(await s.hash('p-next')).toBe(METADATA);
    // Release 0.1.0 sometimes starts the next cluster when the deadline passes, before it has written the halt.
    await annotate(s, 'p-next', 'paused', 'true');
    const waitUntilHalted = async () => {
      await s.waitFor('p-canary', 'False', 'RolloutFailed');
      await eventually(async () => expect(await listHalts(s)).toHaveLength(1));
    };
    // A released binary cannot skip time, so it is restarted with a short deadline.
    await runRelease(s, version, waitUntilHalted, ['--roll-deadline', '1s']);
    await annotate(s, 'p-next', 'paused', null);
    await s.restartOperator();
    await expectNoRollout(s);
    await s.waitFor(
      'p-next',
      'False',
      'ChangeHalted',
      `${REQUEST} is halted, because it broke cluster "p-canary"`,
    );
    expect(await listHalts(s)).toEqual([expect.stringContaining('p-canary')]);
  });
});
