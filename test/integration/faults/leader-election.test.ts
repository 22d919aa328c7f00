import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES, REQUEST_RULES, type Fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { dig } from '../../support/json.ts';
import { leases } from '../../support/kinds.ts';
import { buildProgram, type BuiltProgram, type OperatorProcess } from '../../support/operator-process.ts';
import { parseLogTime, Replicas } from '../../support/replicas.ts';

const QUICK = ['--lease-duration=6s', '--renew-deadline=4s', '--retry-period=500ms'];
/** With these long durations, only a watch can tell the standby that the leader has released the Lease. */
const SLOW = ['--lease-duration=1200s', '--renew-deadline=1100s', '--retry-period=800s'];
const ENDPOINTS = ['--metrics-bind-address=127.0.0.1:0', '--health-probe-bind-address=127.0.0.1:0'];
const METADATA = 'da099788';
const REQUEST = '61d03756';

const cleanups: (() => Promise<void>)[] = [];
let program: BuiltProgram;
let replicas: Replicas;
let objects: Fleet;

beforeAll(async () => {
  program = buildProgram();
  replicas = await Replicas.create(program);
  objects = fleet(replicas.api, replicas.namespace);
  await objects.createPolicy('metadata', METADATA_RULES);
  await objects.createPolicy('request', REQUEST_RULES);
});

afterEach(async () => {
  await replicas.killAll();
  for (const cleanup of cleanups.splice(0)) await cleanup();
  await replicas.api.delete(leases(replicas.ownNamespace, 'audit-policy-operator'));
});

afterAll(async () => {
  await replicas.close();
  program.remove();
});

async function createCluster(name: string, auditPolicy: string): Promise<void> {
  await objects.createRelease(name);
  await objects.createDeployment(name, { auditPolicy });
}

/** Returns how many of these clusters have the policy with this hash deployed. */
async function countDelivered(hash: string, names: readonly string[]): Promise<number> {
  const releases = await Promise.all(names.map((name) => objects.release(name)));
  return releases.filter((each) => dig(each, 'spec', 'values', 'audit', 'policyRef', 'hash') === hash).length;
}

async function waitUntilDelivered(hash: string, ...names: string[]): Promise<void> {
  await eventually(async () => expect(await countDelivered(hash, names)).toBe(names.length));
}

/** Waits until Flux has rolled out the values. */
async function waitUntilSettled(name: string): Promise<void> {
  await eventually(async () => {
    const release = await objects.release(name);
    expect(dig(release, 'status', 'observedGeneration')).toBe(release.metadata.generation);
    expect(dig(release, 'status', 'conditions')).toContainEqual(
      expect.objectContaining({ type: 'Ready', status: 'True' }),
    );
  });
}

const lease = () => replicas.api.get(leases(replicas.ownNamespace, 'audit-policy-operator'));

/** Starts a leader, and a standby whose cache is complete. */
async function startBoth(first: string, second: string, args: readonly string[]) {
  const leader = await replicas.start(first, args);
  await leader.waitForLog('leading');
  const standby = await replicas.start(second, args);
  await standby.waitForLog('ready');
  await standby.waitForLog('another process leads');
  return { leader, standby };
}

/** Prints how long there was no leader. The test sets no limit, because the time depends on the machine. */
function printFailOverTime(what: string, endedAt: number, next: OperatorProcess): void {
  const [leading] = next.log('leading');
  process.stderr.write(`${what}: ${parseLogTime(leading!) - endedAt} ms\n`);
}

test('only one of two replicas writes, and the standby takes over immediately after the leader gets SIGTERM', async () => {
  const { leader, standby } = await startBoth('term-a', 'term-b', [...SLOW, ...ENDPOINTS]);
  await createCluster('c1', 'metadata');
  await waitUntilDelivered(METADATA, 'c1');
  expect(standby.log('leading')).toEqual([]);
  expect(await replicas.listWrites('term-b')).toEqual([]);
  for (const [each, isLeading] of [
    [leader, 1],
    [standby, 0],
  ] as const) {
    // A standby also serves webhooks, so it is ready.
    expect(await each.get('probes', '/readyz')).toEqual({ status: 200, text: 'ok\n' });
    expect((await each.get('metrics', '/metrics')).text).toContain(`\naudit_policy_leader ${isLeading}\n`);
  }
  expect(await lease()).toMatchObject({ spec: { leaseDurationSeconds: 1200, leaseTransitions: 0 } });

  const stoppedAt = Date.now();
  expect(await leader.stop()).toEqual({ code: 0, signal: null });
  // This takes far less than the retry period, because the standby is notified by a watch.
  await standby.waitForLog('leading');
  printFailOverTime('SIGTERM', stoppedAt, standby);
  expect(await lease()).toMatchObject({ spec: { leaseTransitions: 1 } });
  await createCluster('c2', 'metadata');
  await waitUntilDelivered(METADATA, 'c2');

  expect(await standby.stop()).toEqual({ code: 0, signal: null });
  expect(await lease()).toMatchObject({ spec: { holderIdentity: '' } });
});

test('a standby with a stale cache does not restore an older policy when it takes over', async () => {
  const flux = createFluxStandIn(replicas.api).run({ namespace: replicas.namespace, intervalMs: 50 });
  const proxy = await replicas.startProxy('lag-b');
  cleanups.push(
    () => flux.stop(),
    () => proxy.close(),
  );
  const leader = await replicas.start('lag-a', QUICK);
  await leader.waitForLog('leading');
  const standby = await replicas.start('lag-b', QUICK, proxy);
  await standby.waitForLog('another process leads');
  await objects.createPolicy('lag', METADATA_RULES);
  await createCluster('lagging', 'lag');
  await waitUntilDelivered(METADATA, 'lagging');
  await waitUntilSettled('lagging');
  // The standby has seen the new policy after its first list, but it sees no later change of it.
  proxy.add({ match: { isWatch: true, kind: 'clusterauditpolicies' }, fault: { do: 'dropEvents' } });
  await objects.editPolicy('lag', REQUEST_RULES);
  await waitUntilDelivered(REQUEST, 'lagging');
  await waitUntilSettled('lagging');
  const { generation } = (await objects.release('lagging')).metadata;
  expect((await leader.stop()).code).toBe(0);
  await standby.waitForLog('leading');
  await eventually(() => {
    const read = proxy.requests.filter(({ kind, name }) => kind === 'clusterauditpolicies' && name === 'lag');
    expect(read.map(({ method, status }) => [method, status])).toContainEqual(['GET', 200]);
  });
  await createCluster('c5', 'metadata');
  await waitUntilDelivered(METADATA, 'c5');
  expect((await objects.release('lagging')).metadata.generation).toBe(generation);
  expect(await countDelivered(REQUEST, ['lagging'])).toBe(1);
  expect((await standby.stop()).code).toBe(0);
});

test('the standby takes over after the leader gets SIGKILL, and changes only the new cluster', async () => {
  const { leader, standby } = await startBoth('kill-a', 'kill-b', QUICK);
  await createCluster('c3', 'metadata');
  await waitUntilDelivered(METADATA, 'c3');
  const killedAt = Date.now();
  await leader.kill();
  await eventually(() => expect(standby.log('leading')).toHaveLength(1));
  printFailOverTime('SIGKILL', killedAt, standby);
  await createCluster('c4', 'metadata');
  await waitUntilDelivered(METADATA, 'c4');
  const touched = (await replicas.listWrites('kill-b')).filter(({ resource }) => resource === 'helmreleases');
  expect(touched).toHaveLength(1);
});

test('a leader that was frozen does not write anything when it resumes, and can be re-elected later', async () => {
  const inFlight = 4;
  const proxy = await replicas.startProxy('stop-a');
  const answers = Promise.withResolvers<undefined>();
  cleanups.push(() => proxy.close());
  const leader = await replicas.start('stop-a', [...QUICK, `--max-in-flight=${inFlight}`], proxy);
  await leader.waitForLog('leading');
  const standby = await replicas.start('stop-b', QUICK);
  await standby.waitForLog('another process leads');
  // Freeze the leader while it waits for responses. At any other moment, a write might have passed the lease check without having been
  // sent.
  let unanswered = 0;
  proxy.onWriteAnswered = ({ kind, number }) => {
    if (kind === 'leases' || number < 20) return undefined;
    unanswered += 1;
    return answers.promise;
  };
  const names = Array.from({ length: 40 }, (_, index) => `f${index}`);
  await Promise.all(names.map((name) => createCluster(name, 'request')));
  await eventually(() => expect(unanswered).toBe(inFlight));
  leader.signal('SIGSTOP');
  answers.resolve(undefined);
  await eventually(() => expect(standby.log('leading')).toHaveLength(1));
  const before = await replicas.listWrites('stop-a');
  expect(before.length).toBeGreaterThan(0);
  expect(before.filter(({ resource }) => resource === 'helmreleases').length).toBeLessThan(names.length);
  await waitUntilDelivered(REQUEST, ...names);
  leader.signal('SIGCONT');
  await leader.waitForLog('no longer leading: the lease was lost');
  await eventually(() => expect(leader.log('another process leads').length).toBeGreaterThan(0));
  // The list would also contain a rejected write.
  expect(await replicas.listWrites('stop-a')).toEqual(before);

  expect((await standby.stop()).code).toBe(0);
  await eventually(() => expect(leader.log('leading')).toHaveLength(2));
  await createCluster('after', 'metadata');
  await waitUntilDelivered(METADATA, 'after');
  expect(leader.err).toBe('');
});
