import { listTestedReleases } from '../../fixtures/released/programs.ts';
import { sharedApi } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { createNamespace } from '../../support/namespace.ts';
import { compareReleases } from '../../support/release-order.ts';
import {
  annotate,
  apply,
  expectNoRollout,
  listHalts,
  install,
  METADATA,
  getControlPlanes,
  REQUEST,
  rollOut,
  waitForRecord,
} from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';
import { POLL_MS, runRelease, type EditPolicy } from '../../support/under-release.ts';

/** Earlier releases alternate with the current operator while a rollout is unfinished or has failed. */

describe.each(listTestedReleases())('release %s', (version) => {
  const time = new TimeLapse();
  let s: Scenario;
  /** Another namespace with the same policy. The operator of `s` watches it, too. */
  let other: Scenario;

  beforeEach(async () => {
    const api = await sharedApi();
    other = Scenario.adopt(api, await createNamespace(api, 'turns-other'));
    await other.operator.stop();
    s = await Scenario.startWithoutFlux('turns', {
      alsoNamespaces: [other.namespace],
      clock: time.clock,
      settings: { pollIntervalMs: POLL_MS },
    });
    for (const each of [s, other]) await each.fleet.createPolicy('p');
  });
  afterEach(() => Promise.all([s.stop(), other.stop()]));

  /** Replaces the current operator with the released version while `play` runs. */
  async function runWithRelease(play: (editPolicy: EditPolicy) => Promise<void>): Promise<void> {
    await s.operator.stop();
    await runRelease(s, version, play, ['--watch-namespace', other.namespace]);
    await s.restartOperator();
  }

  test('after an operator upgrade, a cluster whose HelmRelease has failed blocks the other clusters until it recovers', async () => {
    await runWithRelease(async (editPolicy) => {
      await Promise.all([install(s, 'canary'), install(s, 'next', { wave: 1 })]);
      await editPolicy('p', REQUEST_RULES);
      await s.waitForHash('canary', REQUEST);
      await s.flux.stall(s.namespace, 'canary');
      await s.waitFor('canary', 'False', 'RolloutFailed');
      // Only 0.1.0 halts a revision for this, and records no time with the halt.
      await eventually(async () => expect(await listHalts(s)).toHaveLength(version === '0.1.0' ? 1 : 0));
    });
    await s.waitFor('canary', 'False', 'RolloutFailed', 'Stalled (RetriesExceeded): Helm upgrade failed');
    await s.waitFor('next', 'False', version === '0.1.0' ? 'ChangeHalted' : 'ChangeQueued');
    await expectNoRollout(s);

    await rollOut(s, 'canary', REQUEST);
    await rollOut(s, 'next', REQUEST);
    expect(await listHalts(s)).toEqual([]);
  });

  test.each([
    ['rolled out', true],
    ['only verified', false],
  ])(
    'after repeated operator upgrades, an unfinished rollback is not reported as done if the new operator has %s the target revision',
    async (_, rollsOut) => {
      const edit = async (rules: unknown, hash: string) => {
        await s.fleet.editPolicy('p', rules);
        await rollOut(s, 'c', hash);
        await waitForRecord(s, 'c', 'done', hash);
      };
      await runWithRelease(async () => {
        await install(s, 'c');
        if (rollsOut) await edit(REQUEST_RULES, REQUEST);
      });
      await expectNoRollout(s);
      if (rollsOut) await edit(METADATA_RULES, METADATA);
      await waitForRecord(s, 'c', 'verified', METADATA);

      await runWithRelease(async () => {
        await edit(REQUEST_RULES, REQUEST);
        await s.fleet.editPolicy('p', METADATA_RULES);
        await s.waitForHash('c', METADATA);
        // The provider is idle, so its old conditions stay True. Releases before 0.3.0 mistake that for a finished rollout.
        await apply(s, 'c', METADATA);
        if (compareReleases(version, '0.3.0') >= 0)
          await s.waitFor(
            'c',
            'Unknown',
            'RollingOut',
            `its provider has not ${version === '0.3.0' ? 'begun' : `started the ${compareReleases(version, '0.8.0') >= 0 ? 'update' : 'rollout'}`}`,
          );
        else await waitForRecord(s, 'c', 'done', METADATA);
      });
      await s.waitFor('c', 'Unknown', 'RollingOut', 'its provider has not started the update');
      await getControlPlanes(s).step('c');
      await s.waitFor('c', 'True', 'Succeeded', METADATA);
      await expectNoRollout(s);
    },
  );

  test('downgrading the operator does not resume a halted rollout in either namespace', async () => {
    await Promise.all([
      install(s, 'canary'),
      install(s, 'next', { wave: 1 }),
      install(other, 'far', { wave: 1 }),
    ]);
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await s.waitForHash('canary', REQUEST);
    await other.fleet.editPolicy('p', REQUEST_RULES);
    await apply(s, 'canary', REQUEST);
    await getControlPlanes(s).step('canary', { isBad: (hash) => hash === REQUEST });
    await time.skipUntil(s, 'canary', 'RolloutFailed');
    const waiting = [
      [s, 'next'],
      [other, 'far'],
    ] as const;
    /** Pausing in between proves that the currently running operator wrote the condition. */
    const expectHalted = async () => {
      for (const [where, cluster] of waiting) {
        await annotate(where, cluster, 'paused', 'true');
        await where.waitFor(cluster, 'False', 'Paused');
        await annotate(where, cluster, 'paused', null);
        await where.waitFor(cluster, 'False', 'ChangeHalted');
        expect(await where.hash(cluster)).toBe(METADATA);
        expect(await listHalts(where)).toHaveLength(1);
      }
    };
    await expectHalted();
    await runWithRelease(expectHalted);
    await expectHalted();
    // The release has not seen the skipped time, and may have reopened the rollout.
    await time.skipUntil(s, 'canary', 'RolloutFailed');
    await expectNoRollout(s);
  });
});
