import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import type { ProxiedRequest } from '../../support/fault-proxy/index.ts';
import { startFaultyScenario, type FaultyScenario } from '../../support/faulty-scenario.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { dig } from '../../support/json.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const DOWNTIME_MS = 10 * MINUTE_MS;
const COMPACTION_S = 1;

/** A separate API server, because the tests stop and start it. */
let controlPlane: ControlPlane;
let folder: string;
let api: Api;
let server: { api: Api; operatorKubeconfig: string; adminKubeconfig: string };
let faulty: FaultyScenario;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'audit-policy-downtime-'));
  controlPlane = await startControlPlane({ extraArgs: [`--etcd-compaction-interval=${COMPACTION_S}s`] });
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  await installRbac(api);
});
beforeEach(async () => {
  server = {
    api: await apiFromKubeconfig(controlPlane.kubeconfig),
    operatorKubeconfig: await writeOperatorKubeconfig(api, join(folder, 'operator')),
    adminKubeconfig: controlPlane.kubeconfig,
  };
});
afterEach(() => faulty.stop());
afterAll(async () => {
  api.close();
  await controlPlane.stop();
  await rm(folder, { recursive: true, force: true });
});

const collection = ({ kind, query }: ProxiedRequest) => `${kind} ${query.get('fieldSelector') ?? ''}`;

/** Stops Flux, and the API server for ten minutes. Returns how many watches were open before. */
async function simulateDowntime(): Promise<{ watched: number }> {
  const watched = faulty.proxy.openWatches().length;
  await faulty.scenario.pauseFlux();
  await controlPlane.stopApiserver('SIGKILL');
  await faulty.clock.pass(DOWNTIME_MS);
  await controlPlane.restartApiserver();
  return { watched };
}

/** Skips through the operator's back-off until all its watches are open again. */
async function findBack(watched: number): Promise<void> {
  for (let tries = 0; tries < 40 && faulty.proxy.openWatches().length < watched; tries += 1) {
    await faulty.clock.pass(5 * SECOND_MS);
  }
  expect(faulty.proxy.openWatches().length).toBeGreaterThanOrEqual(watched);
}

test('the operator sends few requests during a ten-minute API server outage, then delivers the edit without a burst of requests', async () => {
  faulty = await startFaultyScenario(
    'downtime',
    { settings: { rollDeadlineMs: 24 * 60 * MINUTE_MS } },
    server,
  );
  const { chronicle, clock, proxy, scenario } = faulty;
  await scenario.fleet.createPolicy('p', METADATA_RULES);
  const clusters = ['a', 'b', 'c'];
  for (const cluster of clusters) await scenario.deliver(cluster, 'p');
  await scenario.settledWrites();
  // The edit arrives at the last moment. Its first writes fail, so that all of its work falls within the downtime.
  proxy.add({ match: { isWrite: true }, fault: { do: 'reset', when: 'before' }, times: 3 });
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  const from = proxy.requests.length + 1;
  const outageAt = clock.monotonic();
  clock.keepTimersPunctual();
  // The restart takes real time. The proxy ends the outage for all watches at the same moment, however slowly the API server starts.
  const endOutage = proxy.add({
    match: { also: () => clock.monotonic() > outageAt + DOWNTIME_MS },
    fault: { do: 'reset', when: 'before' },
  });
  const { watched } = await simulateDowntime();

  const seconds = DOWNTIME_MS / SECOND_MS;
  for (const [, requests] of Map.groupBy(proxy.findRequests({}, from), collection)) {
    expect(requests.length / seconds).toBeLessThan(1);
  }
  expect(proxy.findRequests({ method: 'GET' }, from).length).toBeGreaterThan(50);

  const back = proxy.requests.length + 1;
  const backAt = clock.monotonic();
  endOutage();
  scenario.resumeFlux();
  await findBack(watched);
  // The maximum back-off is five minutes plus up to 10% jitter.
  await clock.pass(6 * MINUTE_MS);
  for (const cluster of clusters) {
    await scenario.waitForHash(cluster, REQUEST);
    await scenario.waitFor(cluster, 'True', 'Succeeded', REQUEST);
    await eventually(() => expect(chronicle.listRollouts(cluster)).toEqual([undefined, METADATA, REQUEST]));
  }
  // The watches reconnect at different times, not all within one second.
  const watches = proxy.findRequests({ isWatch: true }, back).filter(({ status }) => status === 200);
  const firsts = [...Map.groupBy(watches, collection).values()].map(([first]) => (first?.at ?? 0) - backAt);
  expect(firsts).toHaveLength(watched);
  expect(Math.max(...firsts) - Math.min(...firsts)).toBeGreaterThan(2 * SECOND_MS);
  for (const [, requests] of Map.groupBy(proxy.findRequests({}, back), collection)) {
    expect(requests.length).toBeLessThan(60);
  }
});

test('API server downtime does not count towards deadlines or retention periods', async () => {
  const settings = { rollDeadlineMs: 5 * MINUTE_MS, configMapRetentionMs: 5 * MINUTE_MS };
  faulty = await startFaultyScenario('deadlines', { settings }, server);
  const { chronicle, clock, scenario } = faulty;
  await scenario.fleet.createPolicy('p', METADATA_RULES);
  await scenario.fleet.createPolicy('q', METADATA_RULES);
  await scenario.deliver('rolling', 'p');
  await scenario.deliver('cleared', 'q');
  await scenario.fleet.setReference('cleared', null);
  await eventually(async () => expect(await scenario.hash('cleared')).toBeUndefined());
  await scenario.waitUntilSettled('cleared');
  await scenario.pauseFlux();
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  await scenario.waitForHash('rolling', REQUEST);
  await scenario.flux.begin(scenario.namespace, 'rolling');
  const planes = new ControlPlanes(server.api, scenario.namespace);
  await planes.create('rolling', 'OtherControlPlane');
  await planes.setRolledOut('rolling', 'OtherControlPlane', false);
  await scenario.fleet.editPolicy('p', [{ level: 'None' }]);
  await scenario.waitFor('rolling', 'False', 'RollInProgress');
  const { watched } = await simulateDowntime();

  // Flux and the control planes could not work during the downtime either, so it does not count against their deadline.
  await findBack(watched);
  await clock.pass(MINUTE_MS);
  await scenario.settledWrites();
  expect((await scenario.condition('rolling'))?.reason).toBe('RollInProgress');
  expect(await scenario.configMap('cleared')).toBeDefined();

  // Time while the API server runs counts as usual.
  await clock.pass(6 * MINUTE_MS);
  await eventually(async () => expect(await scenario.hash('rolling')).not.toBe(REQUEST));
  await eventually(async () => expect(await scenario.configMap('cleared')).toBeUndefined());
  await eventually(() => expect(chronicle.listRollouts('rolling')).toHaveLength(4));
});

test('after an etcd compaction, the operator relists all objects without starting a new rollout', async () => {
  faulty = await startFaultyScenario(
    'compaction',
    { settings: { rollDeadlineMs: 24 * 60 * MINUTE_MS } },
    server,
  );
  const { chronicle, clock, log, proxy, scenario } = faulty;
  await scenario.fleet.createPolicy('p', METADATA_RULES);
  await scenario.deliver('c', 'p');
  await scenario.deliver('same', 'p');
  const writes = await scenario.settledWrites();
  const watched = proxy.openWatches().length;
  const cut = proxy.add({ match: {}, fault: { do: 'reset', when: 'before' } });
  proxy.dropConnections();
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  await scenario.fleet.editPolicy('p', METADATA_RULES);
  for (let count = 0; count < 4; count += 1) {
    await scenario.fleet.createPolicy(`other-${count}`);
    await sleep(COMPACTION_S * SECOND_MS);
  }
  await scenario.pauseFlux();
  await controlPlane.restartApiserver();
  scenario.resumeFlux();
  cut();
  await findBack(watched);
  const listGoneErrors = () => log.filter(({ err }) => dig(err, 'code') === 'Gone').map(({ kind }) => kind);
  await eventually(() =>
    expect(listGoneErrors()).toEqual(expect.arrayContaining(['clusterauditpolicies', 'helmreleases'])),
  );
  await clock.pass(MINUTE_MS);
  await scenario.settledWrites();
  const since = scenario.writesSince(writes);
  expect(since.filter((write) => !write.includes('ClusterAuditPolicy/'))).toEqual([]);
  expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA]);
  expect(chronicle.countGenerations('same')).toBe(2);
});
