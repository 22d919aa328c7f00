import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { helmReleases } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

const METADATA = 'da099788';

/** Another writer restores yesterday's values from its repository. They reference a policy that the operator itself once delivered. */
test('when Argo CD restores old values, the operator rewrites them at most twice, even across a restart', async () => {
  const s = await Scenario.start('yesterday');
  const fieldManager = 'argocd-controller';
  const path = helmReleases(s.namespace, 'c');
  const wanted = {
    audit: { policyRef: { hash: METADATA, key: 'policy', name: 'c-audit-policy' } },
    workers: 3,
  };
  const stop = new AbortController();
  let puts = 0;
  await s.fleet.createPolicy('p', METADATA_RULES);
  await s.deliver('c', 'p', { workers: 3 });
  await s.settledWrites();
  const generation = async () => (await s.fleet.release('c')).metadata.generation ?? 0;
  const before = await generation();
  const revertContinuously = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const release = await s.fleet.release('c');
      if ((await s.hash('c')) !== METADATA) {
        const whole = { ...release, spec: { ...release.spec, values: wanted } };
        await s.api.replace(path, whole, { fieldManager }).then(
          () => (puts += 1),
          () => undefined,
        );
      }
      await sleep(20);
    }
  };
  const healing = revertContinuously();
  const listValuesWrites = (since: number) =>
    s.writesSince(since).filter((write) => write.includes('HelmRelease/'));
  try {
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await eventually(() => expect(puts).toBeGreaterThan(0));
    await s.writesAfterQuiet(2500);
    expect(puts).toBeLessThanOrEqual(3);
    // These are the edit and two rewrites. Only successful writes count, because a busy writer can cause a conflict, after which the
    // operator retries.
    expect((await generation()) - before - puts).toBeLessThanOrEqual(3);
    const said = await s.condition('c');
    expect(['Reverted', 'FieldConflict']).toContain(said?.reason);
    expect(said?.message).toContain('"argocd-controller"');
    // A node that starts now must find the revision that the values reference.
    await s.waitForContent('c', 'level: Metadata\n');
    await s.restartOperator();
    await s.settledWrites();
    expect(listValuesWrites(0)).toEqual([]);
  } finally {
    stop.abort();
    await healing;
    await s.stop();
  }
});
