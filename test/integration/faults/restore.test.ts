import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConnection } from '../../../src/framework/kube/kubeconfig.ts';
import { HttpTransport } from '../../../src/framework/kube/http-transport.ts';
import { createLeaseClient } from '../../../src/framework/kube/lease-client.ts';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { systemClock } from '../../../src/framework/runtime/clock.ts';
import { LeaderElector } from '../../../src/framework/runtime/leader-election.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { FaultProxy } from '../../support/fault-proxy/index.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { configMaps, leases } from '../../support/kinds.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';
import { Scenario } from '../../support/scenario.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';
/** The number of writes that the restore loses. It must exceed the number that a starting API server makes. */
const LOST_WRITES = 200;

/** A separate API server, because the tests restore its data from a backup. */
let controlPlane: ControlPlane;
let folder: string;
let api: Api;
let s: Scenario;
let proxy: FaultProxy;
let elector: ReturnType<typeof startLeader>;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'audit-policy-restore-'));
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  await installRbac(api);
});
afterEach(async () => {
  await s.stop();
  await proxy.close();
  await elector.stop();
});
afterAll(async () => {
  api.close();
  await controlPlane.stop();
  await rm(folder, { recursive: true, force: true });
});

/** Holds a Lease until the test ends. */
function startLeader(): { stop: () => Promise<void> } {
  const connection = loadConnection({ path: controlPlane.kubeconfig, env: {} });
  const wire = { clock: systemClock, random: Math.random };
  const transport = new HttpTransport({ ...wire, connection, userAgent: 'test' });
  const elector = new LeaderElector({
    ...wire,
    leases: createLeaseClient({ transport, namespace: 'default', name: 'leader', fieldManager: 'test' }),
    identity: 'a',
    leaseDurationMs: 60_000,
    renewDeadlineMs: 50_000,
    retryPeriodMs: 200,
  });
  const stop = new AbortController();
  const stopped = new Promise<void>((resolve) => stop.signal.addEventListener('abort', () => resolve()));
  const running = elector.run(() => stopped, stop.signal);
  return {
    async stop() {
      stop.abort(new Error('the test is over'));
      await running;
      transport.close();
    },
  };
}

const readLeaseVersion = async () =>
  Number((await api.get(leases('default', 'leader'))).metadata.resourceVersion);

test.each([
  ['with bumped revisions', 'configmaps', true],
  ['with the revisions of the backup', 'helmreleases', false],
])(
  'after etcd is restored %s, the operator waits for its list of %s, delivers new edits and renews its Lease',
  async (_, lateKind, bumpRevision) => {
    elector = startLeader();
    proxy = await FaultProxy.start(await writeOperatorKubeconfig(api, join(folder, 'operator')));
    let writesAtDetection: number | undefined;
    const logger = createLogger('warn', {
      write(line) {
        if (line.includes('etcd was restored')) writesAtDetection ??= s.operator.writes.length;
      },
    });
    const server = await apiFromKubeconfig(controlPlane.kubeconfig);
    const operator = { kubeconfig: proxy.kubeconfig, clock: createScaledClock(10), logger };
    s = await Scenario.start('restore', operator, server);
    for (const [cluster, policy] of [
      ['c', 'p'],
      ['d', 'q'],
    ] as const) {
      await s.fleet.createPolicy(policy, METADATA_RULES);
      await s.deliver(cluster, policy);
    }
    await s.settledWrites();
    await controlPlane.backUp();
    const filler = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'lost-' } };
    for (let count = 0; count < LOST_WRITES; count += 20)
      await Promise.all(Array.from({ length: 20 }, () => api.create(configMaps('default'), filler)));
    for (const policy of ['p', 'q']) await s.fleet.editPolicy(policy, REQUEST_RULES);
    for (const cluster of ['c', 'd']) await s.waitFor(cluster, 'True', 'Succeeded', REQUEST);
    await s.pauseFlux();
    await s.settledWrites();
    const match = {
      kind: lateKind,
      method: 'GET',
      also: ({ name }: { name: string | undefined }) => name === undefined,
    };
    const removeFault = proxy.add({ match, fault: { do: 'answer', status: 503 } });
    await controlPlane.restore({ bumpRevision });
    s.resumeFlux();

    // The cache now mixes restored objects with lost ones.
    await eventually(() => expect(writesAtDetection).toBeDefined());
    const countAttempts = () => proxy.requests.filter(({ kind, fault }) => kind === lateKind && fault).length;
    const attempts = countAttempts();
    await eventually(() => expect(countAttempts()).toBeGreaterThan(attempts + 1));
    expect(s.writesSince(writesAtDetection!)).toEqual([]);
    removeFault();
    for (const cluster of ['c', 'd']) await s.waitFor(cluster, 'True', 'Succeeded', METADATA);

    // Policy "p" gets its lost edit again. Policy "q" gets another edit, which has the same generation as its lost one.
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await s.fleet.editPolicy('q', [{ level: 'None' }]);
    await s.waitForHash('c', REQUEST);
    await s.waitForContent('c', 'level: Request\n');
    await s.waitForContent('d', 'level: None\n');
    // The operator writes the ConfigMap first, and the values soon after it.
    const last = await eventually(async () => {
      const hash = String(await s.hash('d'));
      expect([METADATA, REQUEST]).not.toContain(hash);
      return hash;
    });
    await s.waitFor('c', 'True', 'Succeeded', REQUEST);
    await s.waitFor('d', 'True', 'Succeeded', last);
    const renewed = await readLeaseVersion();
    await eventually(async () => expect(await readLeaseVersion()).not.toBe(renewed));
  },
);
