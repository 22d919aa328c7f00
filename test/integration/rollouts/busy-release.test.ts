import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { computeNextStatus } from '../../support/flux-status.ts';
import { helmReleases } from '../../support/kinds.ts';
import { METADATA, REQUEST } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

/** A promoted revision is written while Flux is applying a user's edit. Without Cluster API, only Flux shows when a rollout has ended. */
let s: Scenario;
beforeEach(async () => {
  s = await Scenario.start('busy-release', { settings: { maxConcurrentChanges: 1 } });
  await s.fleet.createPolicy('old', METADATA_RULES);
  await s.fleet.createPolicy('new', REQUEST_RULES);
  await s.deliver('canary', 'new');
  for (const name of ['busy', 'next']) await s.deliver(name, 'old');
  await s.settledWrites();
  await s.pauseFlux();

  const upgrading = await startUpgrade(2);
  for (const name of ['busy', 'next']) {
    await s.settledWrites();
    await s.fleet.setReference(name, 'new');
  }
  await s.waitForHash('busy', REQUEST);
  const status = computeNextStatus(upgrading, 'succeeded', new Date());
  await s.api.patchStatus(helmReleases(s.namespace, 'busy'), status);
});
afterEach(() => s.stop());

async function startUpgrade(replicas: number) {
  await s.api.mergePatch(helmReleases(s.namespace, 'busy'), { spec: { values: { replicas } } });
  return s.flux.begin(s.namespace, 'busy');
}

test('the release of the earlier edit does not free the slot when Flux starts on a later edit', async () => {
  await startUpgrade(3);
  await s.settledWrites();
  expect(await s.hash('next')).toBe(METADATA);

  await s.flux.settle(s.namespace, 'busy');
  await s.waitForHash('next', REQUEST);
});

test('once Flux has applied the revision, a later edit does not take the slot again', async () => {
  await s.flux.settle(s.namespace, 'busy');
  await s.waitForHash('next', REQUEST);
  await s.flux.settle(s.namespace, 'next');
  await startUpgrade(3);
  await s.settledWrites();
  await s.fleet.setReference('canary', 'old');
  await s.waitForHash('canary', METADATA);
});
