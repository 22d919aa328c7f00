import { eventually } from '../../support/eventually.ts';
import { NONE_FOR_BOB, REQUEST_RULES } from '../../support/fleet.ts';
import { clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import {
  expectNoRollout,
  METADATA,
  REQUEST,
  listRevisionAnnotations,
  rollOut,
  WITHOUT_BOB,
} from '../../support/rollout-steps.ts';
import type { Scenario } from '../../support/scenario.ts';
import { runRelease } from '../../support/under-release.ts';
import { beginEdit, createScenario } from '../../support/open-rollout.ts';

describe('the canary annotation', () => {
  let s: Scenario;
  beforeEach(async () => {
    s = await createScenario();
  });
  afterEach(() => s.stop());

  /** Starts two canaries, and checks how many parts their annotations have. */
  async function expectWritten(parts: number): Promise<void> {
    await beginEdit(s, 'finished', REQUEST_RULES, REQUEST);
    await beginEdit(s, 'deleted', NONE_FOR_BOB, WITHOUT_BOB);
    const canaries = await listRevisionAnnotations(s, 'canary');
    expect(canaries.map((canary) => canary.split('/').length)).toEqual([parts, parts]);
  }

  async function deleteCanary(): Promise<void> {
    await s.api.delete(clusterDeployments(s.namespace, 'deleted-canary'));
    await s.api.delete(helmReleases(s.namespace, 'deleted-canary'));
    await s.api.delete(configMaps(s.namespace, 'deleted-canary-audit-policy'));
  }

  /** Only the annotation shows that a canary was deleted. A finished canary's annotation is removed if its name and UID match. */
  async function expectRead(): Promise<void> {
    await s.waitFor('deleted-next', 'False', 'CanaryDeleted');
    expect(await s.hash('finished-next')).toBe(METADATA);
    await rollOut(s, 'finished-canary', REQUEST);
    await s.waitForHash('finished-next', REQUEST);
    await eventually(async () =>
      expect(await listRevisionAnnotations(s, 'canary')).toEqual([expect.stringContaining('deleted-canary')]),
    );
    expect(await s.hash('deleted-next')).toBe(METADATA);
  }

  test('the operator can read the three-part canary annotation that release 0.3.0 writes', async () => {
    await runRelease(s, '0.3.0', () => expectWritten(3));
    await deleteCanary();
    await s.restartOperator();
    await expectNoRollout(s);
    await expectRead();
  });

  test('release 0.3.0 reads a canary annotation that has the control-plane kind as a fourth part', async () => {
    await s.restartOperator();
    await expectWritten(4);
    await s.operator.stop();
    await deleteCanary();
    await runRelease(s, '0.3.0', expectRead);
  });
});
