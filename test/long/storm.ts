import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { HELM_RELEASES } from '../../src/api/kinds.ts';
import { readIdentity } from '../../src/framework/runtime/object-identity.ts';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig, type KubeObject } from '../support/api.ts';
import { eventually } from '../support/eventually.ts';
import { FaultProxy } from '../support/fault-proxy/index.ts';
import { fleet, METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../support/fleet.ts';
import { createFluxStandIn } from '../support/flux-stand-in.ts';
import { installCrds } from '../support/install-crds.ts';
import { installRbac, OPERATOR_NAMESPACE, writeOperatorKubeconfig } from '../support/install-rbac.ts';
import { dig } from '../support/json.ts';
import * as paths from '../support/kinds.ts';
import { createTestClient, startReflector, stopReflectors } from '../support/kube-client.ts';
import { asObject } from '../support/kube-object.ts';
import { createNamespace } from '../support/namespace.ts';
import { buildProgram, OperatorProcess } from '../support/operator-process.ts';
import { waitUntilQuiet } from '../support/quiet.ts';
import { ChangeLog, KINDS, findPeakConcurrency } from './storm/changes.ts';

/**
 * Disrupts a fleet in many ways at the same time. Users edit, rename and delete objects, attackers tamper with them, and two replicas of
 * the built program are killed, frozen and cut off. After each round, the fleet must match a model that knows only the users' changes, and
 * the concurrency limit must never be exceeded. `node test/long/storm.ts [--seed N] [--clusters N] [--rounds N] [--calm]`. `--calm` leaves
 * the processes running, so that their memory use covers the whole run.
 */
const { values: args } = parseArgs({
  options: {
    seed: { type: 'string' },
    clusters: { type: 'string' },
    rounds: { type: 'string' },
    calm: { type: 'boolean' },
  },
});
const SEED = Number(args.seed ?? process.env.AUDIT_POLICY_TEST_SEED ?? Math.trunc(Math.random() * 2 ** 31));
const CLUSTERS = Number(args.clusters ?? process.env.AUDIT_POLICY_TEST_CLUSTERS ?? 300);
const ROUNDS = Number(args.rounds ?? process.env.AUDIT_POLICY_TEST_ROUNDS ?? 4);
/** The default of `--max-concurrent-changes`. */
const LIMIT = Math.max(10, Math.floor(CLUSTERS / 100));
const POLICIES = 12;
const LANES = 8;
const IDLE_MS = 30_000;
/** The maximum delay before the operator writes new counts to a policy's status. */
const COUNTS_MS = 35_000;
const MEMORY_EVERY_MS = 10_000;
/** The timeout is longer than the longest back-off. */
const PATIENCE = { timeoutMs: 420_000, intervalMs: 1_000 };

/** Policies as upstream renders them, written out literally so that a bug in src/policy cannot hide itself. */
const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n';
const CONTENTS = {
  metadata: { rules: METADATA_RULES, text: `${HEAD}- level: Metadata\n` },
  request: { rules: REQUEST_RULES, text: `${HEAD}- level: Request\n` },
  bob: { rules: NONE_FOR_BOB, text: `${HEAD}- level: None\n  users:\n  - bob\n- level: Metadata\n` },
  refused: { rules: [{ level: 'None', user: ['x'] }], text: undefined },
};
type Content = keyof typeof CONTENTS;
const hashContent = (content: Content | undefined): string | undefined => {
  const text = content === undefined ? undefined : CONTENTS[content].text;
  return text === undefined ? undefined : createHash('sha256').update(text).digest('hex').slice(0, 8);
};
const textByHash = new Map<unknown, string | undefined>(
  (['metadata', 'request', 'bob'] as const).map((content) => [hashContent(content), CONTENTS[content].text]),
);

const clusterStep = fc.record({
  do: fc.constantFrom(
    ...(['refer', 'refer', 'refer', 'clear', 'rename', 'remakeDeployment', 'remakeRelease'] as const),
    ...(['deleteMap', 'emptyMap', 'stripMap', 'dropReference', 'editRelease'] as const),
  ),
  cluster: fc.nat(CLUSTERS - 1),
  /** The index of a policy. The last policy never exists. */
  policy: fc.nat(POLICIES),
  pauseMs: fc.nat(1_500),
});
const policyStep = fc.record({
  policy: fc.nat(POLICIES - 1),
  content: fc.constantFrom<(Content | 'deleted')[]>(
    'metadata',
    'request',
    'bob',
    'metadata',
    'request',
    'bob',
    'refused',
    'deleted',
  ),
  pauseMs: fc.nat(4_000),
});
const fault = fc.record({
  do: fc.constantFrom('kill', 'stop', 'freeze', 'cut', 'expire', 'reset', 'refuse'),
  replica: fc.nat(1),
  pauseMs: fc.nat(8_000),
});

/** A cluster in the model, which tracks only the users' changes. */
interface Cluster {
  name: string;
  policy: string | null;
  /** Whether the cluster had a policy at the end of the last round, and no user has removed it since. */
  mustKeep: boolean;
  /** Whether an attacker has removed the reference from the current HelmRelease. The operator restores it only a few times. */
  hasLostReference: boolean;
}

interface Deployed {
  uid: string | undefined;
  hash: unknown;
}

await ensureBundle();
const program = buildProgram();
const controlPlane = await startControlPlane();
const api = await apiFromKubeconfig(controlPlane.kubeconfig);
await installCrds(api);
await installRbac(api);
const proxy = await FaultProxy.start(await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator')));
const namespace = await createNamespace(api, 'storm');
const users = fleet(api, namespace);
const flux = createFluxStandIn(api).run({ namespace, intervalMs: 500, upgradeMs: 100 });

/** Whether a Cluster API Cluster exists, even while the HelmRelease has no status. Every second cluster of the initial fleet has one. */
const hasCluster = (name: string) => /[02468]$/.test(name);
// Create the Clusters before the operators start. Until its watch has delivered a Cluster, an operator sees a new installation.
for (const name of Array.from({ length: CLUSTERS }, (_, index) => `c${index}`).filter(hasCluster))
  await api.create(paths.capiClusters(namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name, labels: { 'helm.toolkit.fluxcd.io/name': name } },
    spec: { paused: false },
  });
const changeLog = new ChangeLog(hasCluster);
const direct = createTestClient(controlPlane.kubeconfig, 'witness');
startReflector({
  listWatcher: direct.client.listWatcher(HELM_RELEASES, { namespace }),
  project: (raw) => {
    changeLog.record(asObject(raw));
    return readIdentity(raw);
  },
}).store.subscribe(({ after, key }) => {
  if (after === undefined) changeLog.recordDeletion(key.slice(namespace.length + 1));
});

const lease = ['--leader-elect', '--lease-duration', '6s', '--renew-deadline', '4s', '--retry-period', '1s'];
const start = () =>
  new OperatorProcess(program, proxy.kubeconfig, namespace, [
    ...['--namespace', OPERATOR_NAMESPACE, ...lease],
    ...['--configmap-retention', '2s', '--revision-history-limit', '0'],
  ]);
const replicas = [start(), start()];
const stopped: OperatorProcess[] = [];

const policies = new Map<string, Content>();
const clusters: Cluster[] = [];
/** The HelmRelease that each cluster had at the end of the last round, and the hash in its values. */
let before = new Map<string, Deployed>();
let least = 0;

/** Returns the operators' writes, except for Events and the Lease. */
const listWrites = () => proxy.writes.filter(({ kind }) => kind !== 'events' && kind !== 'leases');

async function create({ name, policy }: Cluster): Promise<void> {
  await users.createRelease(name, { replicas: 3 });
  await users.createDeployment(name, { auditPolicy: policy });
}

async function remove({ name }: Cluster): Promise<void> {
  await api.delete(paths.clusterDeployments(namespace, name));
  await api.delete(paths.helmReleases(namespace, name));
  if (hasCluster(name)) await api.delete(paths.capiClusters(namespace, name));
}

async function setPolicy(name: string, content: Content | 'deleted'): Promise<void> {
  const isThere = policies.has(name);
  if (content === 'deleted') {
    await api.delete(paths.auditPolicies(namespace, name));
    policies.delete(name);
    return;
  }
  const { rules } = CONTENTS[content];
  await (isThere ? users.editPolicy(name, rules) : users.createPolicy(name, rules));
  policies.set(name, content);
}

/**
 * Tampers with a delivered cluster's ConfigMap, and waits until the operator has repaired it. If the values did not reference the
 * ConfigMap, the operator would treat the changed content as foreign.
 */
async function tamper({ name, policy }: Cluster, patch: object | undefined): Promise<void> {
  const conditions = dig(await users.deployment(name), 'status', 'conditions');
  if (policy === null || dig(conditions, 0, 'reason') !== 'Succeeded') return;
  // The condition may still describe an earlier HelmRelease that was replaced since.
  if (dig(await users.release(name), 'spec', 'values', 'audit', 'policyRef') === undefined) return;
  const path = paths.configMaps(namespace, `${name}-audit-policy`);
  await (patch === undefined ? api.delete(path) : api.mergePatch(path, patch));
  await eventually(async () => {
    const map = await api.find(path);
    const hash = dig(await users.release(name), 'spec', 'values', 'audit', 'policyRef', 'hash');
    assert.equal(map?.data?.policy, textByHash.get(hash), `${name}: the ConfigMap is not repaired`);
    assert.ok(map?.metadata.labels, `${name}: the label is not repaired`);
  }, PATIENCE);
}

async function change(
  cluster: Cluster,
  step: ReturnType<typeof clusterStep.generate>['value'],
): Promise<void> {
  const release = paths.helmReleases(namespace, cluster.name);
  switch (step.do) {
    case 'refer':
    case 'clear':
      cluster.policy = step.do === 'clear' ? null : `p${step.policy}`;
      if (step.do === 'clear') cluster.mustKeep = false;
      await users.setReference(cluster.name, cluster.policy);
      return;
    case 'rename':
      await remove(cluster);
      Object.assign(cluster, { name: `${cluster.name}x`, mustKeep: false, hasLostReference: false });
      return create(cluster);
    case 'remakeDeployment':
      return changeLog.whileOrphaned(cluster.name, async () => {
        await api.delete(paths.clusterDeployments(namespace, cluster.name));
        return users.createDeployment(cluster.name, { auditPolicy: cluster.policy });
      });
    case 'remakeRelease':
      await api.delete(release);
      Object.assign(cluster, { mustKeep: false, hasLostReference: false });
      await users.createRelease(cluster.name, { replicas: 1 });
      return;
    case 'deleteMap':
      return tamper(cluster, undefined);
    case 'emptyMap':
      return tamper(cluster, { data: { policy: 'rules: []', extra: 'x' } });
    case 'stripMap':
      return tamper(cluster, { metadata: { labels: null, ownerReferences: null } });
    case 'dropReference':
      if (cluster.hasLostReference) return;
      // While the policy is invalid or missing, the operator does not restore the reference.
      Object.assign(cluster, { hasLostReference: true, mustKeep: false });
      changeLog.recordForeignWrite(await api.mergePatch(release, { spec: { values: { audit: null } } }));
      return;
    case 'editRelease':
      await api.mergePatch(release, { spec: { values: { replicas: step.pauseMs } } });
  }
}

/** Matches every write except Lease writes. With 20 rejected Lease writes, there would be no leader for 20 seconds. */
const match = { isWrite: true, also: ({ kind }: { kind: string }) => kind !== 'leases' };

async function injectFault({
  do: what,
  replica,
  pauseMs,
}: ReturnType<typeof fault.generate>['value']): Promise<void> {
  const operator = replicas[replica];
  if (what === 'kill' || what === 'stop') {
    await operator?.stop(what === 'kill' ? 'SIGKILL' : 'SIGTERM');
    stopped.push(...replicas.splice(replica, 1, start()));
  }
  if (what === 'freeze') operator?.signal('SIGSTOP');
  if (what === 'cut') proxy.dropConnections();
  if (what === 'expire') proxy.endWatches({}, 410);
  if (what === 'reset') proxy.add({ match, fault: { do: 'reset', when: 'after' }, times: 5 });
  if (what === 'refuse') proxy.add({ match, fault: { do: 'answer', status: 500 }, times: 20 });
  await sleep(pauseMs);
  operator?.signal('SIGCONT');
}

/** Deletes the objects of owners that no longer exist, like the garbage collector of a real cluster. */
async function collectGarbage(): Promise<void> {
  const lists = [paths.helmReleases, paths.capiClusters, paths.clusterDeployments].map((kind) =>
    api.list(kind(namespace)),
  );
  const uids = new Set((await Promise.all(lists)).flat().map(({ metadata }) => metadata.uid));
  for (const { metadata } of await api.list(paths.configMaps(namespace))) {
    const { uid, resourceVersion, ownerReferences: owners = [] } = metadata;
    if (owners.length === 0 || owners.some((owner) => uids.has(String(dig(owner, 'uid'))))) continue;
    const body = { preconditions: { uid, resourceVersion } };
    await api.raw('DELETE', paths.configMaps(namespace, metadata.name), { body });
  }
}

/**
 * Compares the fleet with the model.
 * @throws Error when they differ
 */
async function compare(): Promise<Map<string, Deployed>> {
  await collectGarbage();
  const kinds = [paths.clusterDeployments, paths.helmReleases, paths.configMaps, paths.controllerRevisions];
  const [deployments, releases, maps, revisions] = (
    await Promise.all(kinds.map((kind) => api.list(kind(namespace))))
  ).map((list) => new Map(list.map((object): [string, KubeObject] => [object.metadata.name, object])));
  const found = new Map<string, Deployed>();
  const problems: string[] = [];
  for (const { name, policy, mustKeep } of clusters) {
    const wished = policy === null ? undefined : policies.get(policy);
    const good = hashContent(wished);
    const condition = dig(deployments?.get(name), 'status', 'conditions', 0);
    const ref = dig(releases?.get(name), 'spec', 'values', 'audit', 'policyRef');
    const hash = dig(ref, 'hash');
    const map = maps?.get(`${name}-audit-policy`);
    maps?.delete(`${name}-audit-policy`);
    found.set(name, { uid: releases?.get(name)?.metadata.uid, hash });
    /** Whether the last good policy stays deployed because the referenced policy is invalid or missing. */
    const isHeld = policy !== null && good === undefined;
    const isRight =
      (hash === undefined
        ? ref === undefined
        : dig(ref, 'name') === `${name}-audit-policy` && textByHash.has(hash)) &&
      (map?.data?.policy === textByHash.get(hash) || (hash === undefined && isHeld)) &&
      dig(condition, 'status') === (policy === null ? undefined : isHeld ? 'False' : 'True') &&
      (isHeld ? hash !== undefined || !mustKeep : hash === good);
    const seen = JSON.stringify({ ref, data: map?.data, marks: map?.metadata, condition });
    if (!isRight)
      problems.push(`${name} with ${String(policy)} (${wished ?? 'none'}), must keep ${mustKeep}: ${seen}`);
  }
  for (const name of maps?.keys() ?? []) problems.push(`ConfigMap ${name} is left over`);
  const kept = new Set<unknown>(
    [...(revisions?.keys() ?? [])].map((name) => name.slice('audit-policy-'.length, -56)),
  );
  for (const [name, { hash }] of found)
    if (hash !== undefined && !kept.has(hash))
      problems.push(`${name}: the deployed content has no second copy`);
  if (problems.length > 0) throw new Error(`${problems.length} problems\n${problems.slice(0, 5).join('\n')}`);
  return found;
}

/** Waits until the operators write nothing more, and the fleet matches the model. */
async function settle(): Promise<void> {
  await eventually(compare, PATIENCE);
  await waitUntilQuiet(api, 3_000, () => listWrites().length);
  const now = await compare();
  for (const cluster of clusters) {
    const { uid, hash } = now.get(cluster.name)!;
    const last = before.get(cluster.name);
    if (hash !== (last?.uid === uid ? last?.hash : undefined)) least += 1;
    cluster.mustKeep = hash !== undefined;
  }
  before = now;
}

/** Prints the peak number of concurrent changes, and checks the changes that are subject to the limit. */
function checkLimit(): void {
  const changes = changeLog.listChanges();
  const filterByKind = (kind: string) => changes.filter((change) => change.kind === kind);
  for (const kind of KINDS)
    console.log(
      `${kind}: ${filterByKind(kind).length} changes, at most ${findPeakConcurrency(filterByKind(kind)).length} at once`,
    );
  console.log(`all kinds: at most ${findPeakConcurrency(changes).length} at once`);
  const most = findPeakConcurrency(filterByKind('limited'));
  assert.notEqual(most.length, 0, 'the watch has seen no change');
  const lines = most.map(
    ({ begin, end, hash, name }) => `${name} to ${String(hash)}, versions ${begin} to ${end}`,
  );
  assert.ok(most.length <= LIMIT, `${most.length} clusters were changing at once\n${lines.join('\n')}`);
}

const started = performance.now();
const seconds = () => `${((performance.now() - started) / 1000).toFixed(0).padStart(5)} s`;
async function printMemory(): Promise<void> {
  const resident = replicas.map(async ({ pid }) => {
    const status = await readFile(`/proc/${String(pid)}/status`, 'utf8').catch(() => '');
    return `${(Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1] ?? 0) / 1024).toFixed(0).padStart(4)} MiB`;
  });
  console.log(
    `${seconds()}  resident ${(await Promise.all(resident)).join(' ')}  ${listWrites().length} writes`,
  );
}
const memory = setInterval(() => void printMemory(), MEMORY_EVERY_MS);

console.log(`seed ${SEED}, ${CLUSTERS} clusters, ${ROUNDS} rounds`);
try {
  for (let i = 0; i < POLICIES; i++) await setPolicy(`p${i}`, i % 2 === 0 ? 'metadata' : 'request');
  for (let i = 0; i < CLUSTERS; i++) {
    clusters.push({ name: `c${i}`, policy: `p${i % POLICIES}`, mustKeep: false, hasLostReference: false });
    await create(clusters[i]!);
  }
  await settle();
  console.log(`${seconds()}  the fleet is delivered`);
  for (let round = 1; round <= ROUNDS; round++) {
    const sample = <T>(what: fc.Arbitrary<T>, numRuns: number) =>
      fc.sample(what, { numRuns, seed: SEED + round });
    const steps = await sample(clusterStep, CLUSTERS);
    const lanes = Array.from({ length: LANES }, async (_, lane) => {
      for (const step of steps.filter(({ cluster }) => cluster % LANES === lane)) {
        await change(clusters[step.cluster]!, step);
        await sleep(step.pauseMs);
      }
    });
    const runEdits = async () => {
      for (const { policy, content, pauseMs } of await sample(policyStep, 15)) {
        await setPolicy(`p${policy}`, content);
        await sleep(pauseMs);
      }
    };
    const runFaults = async () => {
      for (const each of args.calm === true ? [] : await sample(fault, 8)) await injectFault(each);
    };
    await Promise.all([...lanes, runEdits(), runFaults()]);
    proxy.clearRules();
    console.log(`${seconds()}  round ${round} is over`);
    await settle();
    console.log(`${seconds()}  round ${round} has settled as wished`);
  }
  checkLimit();
  const length = await waitUntilQuiet(api, COUNTS_MS, () => listWrites().length);
  await sleep(IDLE_MS);
  const late = listWrites().slice(length);
  assert.deepEqual(
    late.map(({ method, path, body }) => `${method} ${path} ${body}`),
    [],
  );
  const changes = listWrites().filter(({ kind, status }) => kind === 'helmreleases' && status < 300).length;
  console.log(`HelmRelease changes: ${changes}; ${least} would have done`);
  console.log(`ok     all ${ROUNDS} rounds end as wished, and ${IDLE_MS / 1000} idle seconds have no write`);
} catch (error) {
  console.log(`FAILED seed ${SEED}: ${error instanceof Error ? error.message : String(error)}`);
  // Prints each process's log lines about its watches and the incorrect clusters.
  const names = String(error instanceof Error && error.message).match(/^c\w+/gm) ?? [];
  const marks = ['watch interrupted', ...names.map((name) => `/${name}"`)];
  for (const { out, err, pid } of [...stopped, ...replicas]) {
    const lines = out.split('\n').filter((line) => marks.some((mark) => line.includes(mark)));
    console.log([`process ${String(pid)}:`, ...lines, err].join('\n'));
  }
  process.exitCode = 1;
} finally {
  clearInterval(memory);
  await Promise.all(replicas.map((replica) => replica.kill()));
  await stopReflectors();
  direct.close();
  await flux.stop();
  await proxy.close();
  api.close();
  await controlPlane.stop();
  program.remove();
}
