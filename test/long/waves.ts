import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { HELM_RELEASES } from '../../src/api/kinds.ts';
import { forEachLimit } from '../../src/cli/fleet/read/read-fleet.ts';
import { readIdentity } from '../../src/framework/runtime/object-identity.ts';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { installControlPlaneCrds, type ControlPlaneKind } from '../support/control-planes.ts';
import { eventually } from '../support/eventually.ts';
import { FaultProxy } from '../support/fault-proxy/index.ts';
import { deploymentManifest, fleet, METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../support/fleet.ts';
import { createFluxStandIn } from '../support/flux-stand-in.ts';
import { installCrds } from '../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../support/install-rbac.ts';
import { asArray, asRecord, dig } from '../support/json.ts';
import { auditPolicies, clusterDeployments } from '../support/kinds.ts';
import { createTestClient, startReflector, stopReflectors } from '../support/kube-client.ts';
import { asObject } from '../support/kube-object.ts';
import { createNamespace } from '../support/namespace.ts';
import { buildQuickProgram, OperatorProcess } from '../support/operator-process.ts';
import { Providers } from '../support/providers.ts';
import { waitUntilQuiet } from '../support/quiet.ts';

/**
 * Rolls out a policy that breaks some control planes, followed by a good policy, to a simulated fleet in three waves. The operator is
 * killed repeatedly. Exits with 1 if a rule of ADR 7 is violated. `node test/long/waves.ts [--seed N] [--clusters N] [--kills N]`
 */
const LIMIT = 10;
const PATIENCE = { timeoutMs: 1_800_000, intervalMs: 1000 };

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Math.trunc(Math.random() * 2 ** 31)) },
    clusters: { type: 'string', default: '500' },
    kills: { type: 'string', default: '20' },
  },
});
const seed = Number(values.seed);
const count = Number(values.clusters);
const names = Array.from({ length: count }, (_, index) => `c-${String(index).padStart(3, '0')}`);
/** 10% of the clusters are in wave 0, and 30% are in wave 1. */
const getWave = (name: string): number => [0, 1, 1, 1][Number(name.slice(-1))] ?? 2;
const KINDS: readonly ControlPlaneKind[] = ['K0sControlPlane', 'KubeadmControlPlane', 'RKE2ControlPlane'];
const getShape = (name: string) => ({
  kind: KINDS[Number(name.slice(-1)) % KINDS.length] ?? 'K0sControlPlane',
  nodes: 3,
});
const victims = await fc.sample(fc.constantFrom(...names.filter((name) => getWave(name) === 1)), {
  seed,
  numRuns: 3,
});
const kills = await fc.sample(
  fc.noBias(fc.integer({ min: 1, max: Math.ceil((count * 12) / Number(values.kills)) })),
  {
    seed,
    numRuns: Number(values.kills),
  },
);
console.log(`seed ${seed}: ${victims.join(', ')} break; kills after so many writes: ${kills.join(', ')}`);

await ensureBundle();
const program = buildQuickProgram();
const controlPlane = await startControlPlane();
const api = await apiFromKubeconfig(controlPlane.kubeconfig);
await installCrds(api);
await installControlPlaneCrds(api);
await installRbac(api);
const proxy = await FaultProxy.start(await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator')));
const namespace = await createNamespace(api, 'waves');
const clusters = fleet(api, namespace);
let deadly = '';
const providers = new Providers(
  api,
  namespace,
  getShape,
  (name, hash) => hash === deadly && victims.includes(name),
);
const direct = createTestClient(controlPlane.kubeconfig, 'witness');
startReflector({
  listWatcher: direct.client.listWatcher(HELM_RELEASES, { namespace }),
  project: (raw) => {
    providers.record(asObject(raw));
    return readIdentity(raw);
  },
});
// A dead node leaves its cluster available, so only the deadline reveals it.
const start = () => new OperatorProcess(program, proxy.kubeconfig, namespace, ['--roll-deadline', '1m']);
let operator = start();
let killed = 0;

/** Starts to kill the operator after the seeded numbers of writes. */
function beginKilling(): void {
  let writes = 0;
  proxy.onWriteAnswered = async ({ kind }) => {
    if (kind === 'events') return undefined;
    writes += 1;
    if (writes !== kills[killed]) return undefined;
    killed += 1;
    // Writes from the dying process that are still in flight do not count.
    writes = -Infinity;
    await operator.kill();
    operator = start();
    writes = 0;
    return 'reset';
  };
}

async function edit(rules: unknown): Promise<string> {
  const { metadata } = await clusters.editPolicy('p', rules);
  return eventually(async () => {
    const { status } = await api.get(auditPolicies(namespace, 'p'));
    assert.equal(status?.observedGeneration, metadata.generation);
    return String(status?.hash);
  }, PATIENCE);
}

/** Returns how many clusters have each reason. */
async function countReasons(): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const deployment of await api.list(clusterDeployments(namespace))) {
    const conditions = asArray(dig(deployment, 'status', 'conditions') ?? [], 'conditions');
    const reason = String(asRecord(conditions[0] ?? {}, 'condition').reason);
    found.set(reason, (found.get(reason) ?? 0) + 1);
  }
  return found;
}

const waitForHash = (hash: string) =>
  eventually(async () => {
    assert.equal(providers.with(hash).length, count);
    assert.deepEqual([...(await countReasons())], [['Succeeded', count]]);
  }, PATIENCE);

/** Returns the peak number of concurrent changes, according to the API server's own history. */
function findPeakConcurrency(): number {
  const steps = providers.listChanges().flatMap(({ begin, end }) => [
    { version: begin, change: 1 },
    { version: end, change: -1 },
  ]);
  let now = 0;
  return Math.max(...steps.toSorted((a, b) => a.version - b.version).map(({ change }) => (now += change)));
}

/** Checks that no cluster started a revision before all earlier waves had finished it. */
function checkWaves(hash: string): void {
  const changes = providers.listChanges().filter((change) => change.hash === hash);
  for (const { name, begin } of changes) {
    const lower = changes.filter((other) => getWave(other.name) < getWave(name));
    const early = lower.find(({ end }) => end > begin);
    assert.equal(early, undefined, `${name} did not wait for ${early?.name ?? ''}`);
  }
}

try {
  await clusters.createPolicy('p', METADATA_RULES);
  await forEachLimit(names, 16, async (name) => {
    await providers.create(name);
    const wave = { 'auditpolicy.dev/wave': String(getWave(name)) };
    await api.create(clusterDeployments(namespace), deploymentManifest(name, { auditPolicy: 'p' }, wave));
    await clusters.createRelease(name);
    // The cluster has a Cluster API Cluster, so its first policy waits until Flux has attempted the values.
    await createFluxStandIn(api).settle(namespace, name);
  });
  await waitForHash('da099788');
  console.log(`${count} clusters have their first policy`);

  beginKilling();
  deadly = '61d03756';
  await edit(REQUEST_RULES);
  await eventually(async () => assert.ok((await countReasons()).has('ChangeHalted')), PATIENCE);
  await waitUntilQuiet(api, 5000, () => proxy.writes.length);
  const reached = providers.with(deadly).toSorted();
  console.log(
    `halted at ${reached.length} clusters, ${providers.broken.size} of them broken; ${killed} kills`,
  );
  assert.ok(reached.length < count / 2);
  await operator.kill();
  operator = start();
  await operator.waitForLog('ready');
  await waitUntilQuiet(api, 5000, () => proxy.writes.length);
  assert.deepEqual(providers.with(deadly).toSorted(), reached, 'a deadly content went on after a restart');
  checkWaves(deadly);

  const good = await edit(NONE_FOR_BOB);
  await waitForHash(good);
  checkWaves(good);
  const most = findPeakConcurrency();
  assert.ok(most <= LIMIT, `${most} clusters were changing at the same time`);
  assert.equal(killed, kills.length, 'too few writes for all kills');
  console.log(`ok: never more than ${most} changing, wave after wave, ${killed} kills (seed ${seed})`);
} catch (error) {
  console.log(
    `FAILED (seed ${seed}, ${killed} kills): ${String(error)}\n${operator.out.slice(-2000)}${operator.err}`,
  );
  console.log(await countReasons());
  process.exitCode = 1;
} finally {
  proxy.onWriteAnswered = undefined;
  await operator.stop();
  await stopReflectors();
  direct.close();
  await proxy.close();
  api.close();
  await controlPlane.stop();
  program.remove();
}
