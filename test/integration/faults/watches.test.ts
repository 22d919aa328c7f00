import { eventually } from '../../support/eventually.ts';
import { startFaultyScenario, type FaultyScenario } from '../../support/faulty-scenario.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { configMaps, helmReleases } from '../../support/kinds.ts';
import type { LogLine } from '../../support/operator-process.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';
const NONE_RULES = [{ level: 'None' }];
const NONE = '5321b167';
const LAST = 'e7eefec5';
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Time for an event to reach the proxy. These tests break the watches, so they cannot wait for the caches to catch up. */
const QUIET_MS = 300;

let faulty: FaultyScenario;
beforeEach(async () => {
  // The skipped time puts the clock ahead of the API server's timestamps. The long deadline keeps rollouts from failing because of that.
  faulty = await startFaultyScenario('watches', { settings: { rollDeadlineMs: 24 * HOUR_MS } });
  await faulty.scenario.fleet.createPolicy('p', METADATA_RULES);
  await faulty.scenario.deliver('c', 'p');
});
afterEach(() => faulty.stop());

const waitQuietPeriod = () => new Promise((resolve) => setTimeout(resolve, QUIET_MS));
const findLogLines = (message: string) => faulty.log.filter(({ msg }) => msg === message);

/** Returns the `steps` that occur in the order of `expected`, each at most once. */
function findSubsequence<T>(steps: readonly T[], expected: readonly T[]): T[] {
  let at = 0;
  return steps.filter((step) => {
    const found = expected.indexOf(step, at);
    if (found >= 0) at = found + 1;
    return found >= 0;
  });
}

describe('events that never arrive', () => {
  test('a missed policy update reaches the cluster at the next relist, within an hour', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    const removeFault = proxy.add({ match: { isWatch: true }, fault: { do: 'dropEvents' } });
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await waitQuietPeriod();
    removeFault();
    await clock.pass(30 * MINUTE_MS);
    expect(await scenario.hash('c')).toBe(METADATA);
    await clock.pass(31 * MINUTE_MS);
    await scenario.waitForHash('c', REQUEST);
    await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
    expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
  });

  test('after missed events, the relist restores a deleted ConfigMap and finds a new cluster', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    const removeFault = proxy.add({ match: { isWatch: true }, fault: { do: 'dropEvents' } });
    await scenario.api.delete(configMaps(scenario.namespace, 'c-audit-policy'));
    await scenario.fleet.createRelease('late');
    await scenario.fleet.createDeployment('late', { auditPolicy: 'p' });
    await waitQuietPeriod();
    removeFault();
    await clock.pass(HOUR_MS + MINUTE_MS);
    await scenario.waitForContent('c', 'level: Metadata');
    await scenario.waitForHash('late', METADATA);
    expect(chronicle.countGenerations('c')).toBe(2);
    await eventually(() => expect(chronicle.listRollouts('late')).toEqual([undefined, METADATA]));
  });
});

describe('the operator sees stale objects', () => {
  test('a retired ConfigMap is deleted only once, even if the cluster is reconciled before the watch reports the deletion', async () => {
    const { proxy, scenario } = faulty;
    await scenario.restartOperator({ settings: { configMapRetentionMs: 0 } });
    const event = ({ type }: { type: string }) => type === 'DELETED';
    proxy.add({ match: { kind: 'configmaps', isWatch: true }, fault: { do: 'dropEvents', event } });
    await scenario.fleet.setReference('c', null);
    await eventually(async () => expect(await scenario.configMap('c')).toBeUndefined());
    const { idle, outcomes } = scenario.operator;
    await idle.waitForEmptyQueues();
    const reconciles = outcomes.length;
    await scenario.api.mergePatch(helmReleases(scenario.namespace, 'c'), {
      metadata: { labels: { a: 'b' } },
    });
    await eventually(() => expect(outcomes.length).toBeGreaterThan(reconciles));
    expect(scenario.writesSince(0).filter((write) => write.startsWith('delete '))).toEqual([
      'delete ConfigMap/c-audit-policy',
    ]);
  });

  test('replaying old events on every watch has no effect', async () => {
    const { chronicle, proxy, scenario } = faulty;
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
    await scenario.waitUntilSettled('c');
    const writes = await scenario.settledWrites();
    expect(proxy.replay({ isWatch: true })).toBeGreaterThan(10);
    await waitQuietPeriod();
    expect(await scenario.settledWrites()).toBe(writes);
    expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
    expect(chronicle.listContents('c')).toEqual([undefined, METADATA, REQUEST]);
  });

  test('a running operator rejects stale lists, and continues once the lists are current again', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    const snapshot = await proxy.takeSnapshot();
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
    await scenario.waitUntilSettled('c');
    const removeFault = proxy.add({ match: {}, fault: { do: 'stale', snapshot } });
    const writes = await scenario.settledWrites();
    proxy.endWatches({}, 410);
    await eventually(() =>
      expect(findLogLines('watch interrupted').map(({ err }) => dig(err, 'type'))).toContain(
        'StaleListError',
      ),
    );
    // After 30 seconds, the operator would interpret the stale lists as a restored backup.
    await clock.pass(20_000);
    expect(await scenario.settledWrites()).toBe(writes);
    removeFault();
    await clock.pass(MINUTE_MS);
    await scenario.fleet.editPolicy('p', NONE_RULES);
    await eventually(() => expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST, NONE]));
  });

  test.each(['clusterauditpolicies', 'clusterdeployments', 'configmaps', 'helmreleases', ''])(
    'an operator that starts with stale lists of %j does not restore an older policy',
    async (kind) => {
      const { chronicle, clock, proxy, scenario } = faulty;
      await scenario.fleet.createPolicy('q', NONE_RULES);
      await scenario.fleet.editPolicy('p', REQUEST_RULES);
      await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
      const snapshot = await proxy.takeSnapshot();
      // After the snapshot, the cluster switches to another policy, which is then also edited.
      await scenario.fleet.editPolicy('q', METADATA_RULES);
      await scenario.fleet.setReference('c', 'q');
      await scenario.waitForHash('c', METADATA);
      await scenario.fleet.editPolicy('q', [{ level: 'RequestResponse' }]);
      await eventually(async () => expect(await scenario.hash('c')).not.toBe(METADATA));
      await scenario.waitFor('c', 'True', 'Succeeded');
      await scenario.waitUntilSettled('c');
      const hash = String(await scenario.hash('c'));
      await scenario.waitFor('c', 'True', 'Succeeded', hash);

      await scenario.operator.stop();
      const rolls = chronicle.listRollouts('c');
      const contents = chronicle.listContents('c');
      const fault = { do: 'stale', snapshot } as const;
      const removeFault = proxy.add({ match: kind === '' ? {} : { kind }, fault });
      await scenario.restartOperator();
      await eventually(() => expect(findLogLines('ready')).toHaveLength(2));
      await waitQuietPeriod();
      await clock.pass(2 * MINUTE_MS);
      expect(chronicle.listRollouts('c')).toEqual(rolls);
      expect(chronicle.listContents('c')).toEqual(contents);
      removeFault();
      proxy.dropConnections();
      await clock.pass(5 * MINUTE_MS);
      await waitQuietPeriod();
      await scenario.waitFor('c', 'True', 'Succeeded', hash);
      expect(chronicle.listRollouts('c')).toEqual(rolls);
      expect(chronicle.listContents('c')).toEqual(contents);
    },
  );

  test.each(['clusterauditpolicies', 'clusterdeployments', 'configmaps', 'helmreleases'])(
    'a delayed watch of %s neither restores an older policy nor repeats a rollout',
    async (kind) => {
      const { chronicle, clock, proxy, scenario } = faulty;
      const removeFault = proxy.add({
        match: { kind, isWatch: true },
        fault: { do: 'delayEvents', ms: 20_000 },
      });
      for (const rules of [REQUEST_RULES, NONE_RULES, [{ level: 'RequestResponse' }]]) {
        await scenario.fleet.editPolicy('p', rules);
        await clock.pass(8000);
        await waitQuietPeriod();
      }
      await scenario.fleet.createPolicy('q', REQUEST_RULES);
      await scenario.fleet.setReference('c', 'q');
      await clock.pass(MINUTE_MS);
      await waitQuietPeriod();
      removeFault();
      await clock.pass(2 * MINUTE_MS);
      await scenario.waitForHash('c', REQUEST);
      await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
      const expected = [undefined, METADATA, REQUEST, NONE, LAST, REQUEST];
      for (const steps of [chronicle.listRollouts('c'), chronicle.listContents('c')]) {
        expect(steps).toEqual(findSubsequence(steps, expected));
      }
      const annotations = (await scenario.configMap('c'))?.metadata.annotations;
      expect(annotations).not.toHaveProperty('auditpolicy.dev/reverted');
    },
  );
});

describe('the API server no longer has old resource versions', () => {
  test('the operator relists after a 410 on every watch, and no edit is lost or written twice', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    const writes = await scenario.settledWrites();
    proxy.endWatches({}, 410);
    await clock.pass(10_000);
    await eventually(() => expect(proxy.findRequests({ isWatchList: true }).length).toBeGreaterThan(12));
    expect(await scenario.settledWrites()).toBe(writes);

    // The API server rejects new watches with 410 while the policy changes.
    proxy.add({
      match: { isWatch: true, also: ({ isWatchList }) => !isWatchList },
      fault: { do: 'answer', status: 410 },
      times: 9,
    });
    // Bookmarks are dropped, too: one would confirm a list whose objects never arrived.
    const drop = proxy.add({ match: { isWatch: true }, fault: { do: 'dropEvents', event: () => true } });
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await waitQuietPeriod();
    drop();
    proxy.endWatches();
    // A back-off can begin at any time, so the clock keeps advancing. It stops after 30 minutes, before the hourly relist.
    await eventually(async () => {
      await clock.pass(2000);
      expect(await scenario.hash('c')).toBe(REQUEST);
      const message = expect.stringContaining(REQUEST) as string;
      expect(await scenario.condition('c')).toEqual({ status: 'True', reason: 'Succeeded', message });
    });
    expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
    expect(chronicle.listContents('c')).toEqual([undefined, METADATA, REQUEST]);
  });
});

describe('a watch hangs on a half-open connection', () => {
  test('the operator restarts a watch after 150 s of silence, and delivers the missed edit', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    await clock.pass(5 * MINUTE_MS);
    const isStall = ({ err }: LogLine) => dig(err, 'type') === 'WatchStalledError';
    expect(findLogLines('watch interrupted').filter(isStall)).toEqual([]);

    proxy.silenceWatches();
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await clock.pass(80_000);
    await waitQuietPeriod();
    expect(await scenario.hash('c')).toBe(METADATA);
    await clock.pass(80_000);
    await scenario.waitForHash('c', REQUEST);
    await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
    const stalls = findLogLines('watch interrupted').filter(isStall);
    expect(stalls).toContainEqual(expect.objectContaining({ level: 'warn', kind: 'clusterauditpolicies' }));
    expect(stalls.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['helmreleases', 'configmaps']));
    expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
  });

  test('a watch whose response never starts is also restarted', async () => {
    const { clock, proxy, scenario } = faulty;
    const removeFault = proxy.add({ match: { isWatch: true }, fault: { do: 'silence', when: 'before' } });
    proxy.endWatches({ kind: 'clusterauditpolicies' });
    await eventually(() => expect(proxy.requests.some(({ fault }) => fault === 'silence')).toBe(true));
    removeFault();
    await scenario.fleet.editPolicy('p', REQUEST_RULES);
    await clock.pass(170_000);
    await scenario.waitForHash('c', REQUEST);
    expect(findLogLines('watch interrupted')).not.toEqual([]);
  });
});

test('an operator that cannot list HelmReleases does not write anything until the list succeeds', async () => {
  const { clock, proxy, scenario } = faulty;
  await scenario.operator.stop();
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  const releases = { kind: 'helmreleases' };
  const removeFault = proxy.add({ match: releases, fault: { do: 'answer', status: 500 } });
  const from = proxy.requests.length + 1;
  await scenario.restartOperator();
  await clock.pass(MINUTE_MS);
  expect(proxy.findRequests(releases, from).length).toBeGreaterThan(2);
  expect(scenario.writesSince(0)).toEqual([]);
  removeFault();
  await clock.pass(MINUTE_MS);
  await scenario.waitForHash('c', REQUEST);
});
