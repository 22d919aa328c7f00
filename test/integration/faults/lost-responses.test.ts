import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import type { Match } from '../../support/fault-proxy/index.ts';
import { startFaultyScenario, type FaultyScenario } from '../../support/faulty-scenario.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { helmReleases } from '../../support/kinds.ts';

const REQUEST = '61d03756';
const valuesWrite: Match = { method: 'PATCH', kind: 'helmreleases', isWrite: true };

let faulty: FaultyScenario;
beforeEach(async () => {
  // The skipped time puts the clock ahead of the API server's timestamps. The long deadline keeps rollouts from failing because of that.
  faulty = await startFaultyScenario('lost', {
    settings: { rollDeadlineMs: 86_400_000, maxConcurrentChanges: 1 },
  });
  await faulty.scenario.fleet.createPolicy('p', METADATA_RULES);
});
afterEach(() => faulty.stop());

async function countReleasesWithHash(hash: string): Promise<number> {
  const { scenario } = faulty;
  const releases = await scenario.api.list(helmReleases(scenario.namespace));
  return releases.filter((release) => dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash') === hash)
    .length;
}

test('a policy rollout stays within the concurrency limit even if API responses are lost', async () => {
  const { clock, proxy, scenario } = faulty;
  const clusters = ['a', 'b', 'c', 'd'];
  for (const name of clusters) await scenario.deliver(name, 'p');
  // The operator must have seen that all clusters are settled. Otherwise the edit waits for them forever.
  await scenario.writesAfterQuiet(5_000);
  await scenario.pauseFlux();
  const faultRemovers = [
    proxy.add({ match: valuesWrite, fault: { do: 'reset', when: 'after' } }),
    proxy.add({
      match: { method: 'GET', kind: 'helmreleases', isWatch: false },
      fault: { do: 'answer', status: 500 },
    }),
    proxy.add({ match: { isWatch: true, kind: 'helmreleases' }, fault: { do: 'dropEvents' } }),
  ];
  const from = proxy.requests.length + 1;
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  await eventually(() => expect(proxy.findRequests(valuesWrite, from).length).toBeGreaterThan(0));
  await clock.pass(300_000);
  expect(await countReleasesWithHash(REQUEST)).toBe(1);
  for (const removeFault of faultRemovers) removeFault();
  scenario.resumeFlux();
  // The maximum back-off is five minutes plus up to 10% jitter.
  await clock.pass(330_000);
  for (const name of clusters) await scenario.waitForHash(name, REQUEST);
});

test('the operator does not count a lost response as a revert by another writer, so it still restores its values twice', async () => {
  const { clock, proxy, scenario } = faulty;
  await scenario.deliver('c', 'p', { theirs: 0 });
  proxy.add({ match: valuesWrite, fault: { do: 'reset', when: 'after' }, times: 2 });
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  await scenario.waitForHash('c', REQUEST);
  await clock.pass(60_000);
  await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
  await scenario.waitUntilSettled('c');
  // managedFields has one-second resolution, so the rival counts as the last writer only if it writes in a later second.
  await sleep(1000);
  let turns = 0;
  for (; turns < 6; turns += 1) {
    const release = await scenario.fleet.release('c');
    const whole = { ...release, spec: { ...release.spec, values: { theirs: turns } } };
    await scenario.api.replace(helmReleases(scenario.namespace, 'c'), whole, { fieldManager: 'rival' });
    await scenario.waitUntilSettled('c');
    await scenario.settledWrites();
    if ((await scenario.hash('c')) === undefined) break;
    await scenario.waitUntilSettled('c');
  }
  expect(turns).toBe(2);
  await scenario.waitFor('c', 'False', 'Reverted', '"rival"');
});
