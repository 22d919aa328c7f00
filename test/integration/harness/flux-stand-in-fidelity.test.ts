import { readHelmRelease } from '../../../src/operator/plan/objects/helm-release.ts';
import { releaseManifest } from '../../support/fleet.ts';
import { computeNextStatus, type Outcome } from '../../support/flux-status.ts';
import { eventuallyRolled, startFluxWorld, type FluxWorld } from '../../support/flux-world.ts';
import { asArray, dig } from '../../support/json.ts';
import { helmReleases } from '../../support/kinds.ts';
import type { KubeObject } from '../../support/kube-object.ts';
import { createNamespace } from '../../support/namespace.ts';

/** Compares the Flux stand-in that most tests use with the real helm-controller, on every field that the operator reads. */

let world: FluxWorld;
let namespace: string;
beforeAll(async () => {
  world = await startFluxWorld();
  namespace = await createNamespace(world.api, 'agrees');
  await world.charts.publish(world.api, namespace, 'template-1');
});
afterAll(() => world.stop());

const REFUSED = '22222222';
const SLOW = '33333333';
const withHash = (hash: string) => ({ audit: { policyRef: { name: 'x', key: 'policy', hash } } });

/** A HelmRelease reconciled by the real helm-controller, and the status that the stand-in would give it. */
interface Pair {
  readonly name: string;
  status: Record<string, unknown>;
}

async function create(name: string, spec: Record<string, unknown> = {}): Promise<Pair> {
  const values = { ...withHash('11111111'), refusedHash: REFUSED, slowHash: SLOW };
  await world.api.create(helmReleases(namespace), releaseManifest(name, values, spec));
  return { name, status: {} };
}

const change = ({ name }: Pair, spec: Record<string, unknown>): Promise<KubeObject> =>
  world.api.mergePatch(helmReleases(namespace, name), { spec });

/** Has the stand-in simulate an outcome, and waits until helm-controller reaches the same status. */
async function expectSameStatus(pair: Pair, outcome: Outcome): Promise<Record<string, unknown>> {
  const release = await world.api.get(helmReleases(namespace, pair.name));
  const next = computeNextStatus({ ...release, status: pair.status }, outcome, new Date());
  pair.status = mergePatch(pair.status, next);
  const expected = pickComparable({ ...release, status: pair.status });
  await eventuallyRolled(async () => {
    expect(pickComparable(await world.api.get(helmReleases(namespace, pair.name)))).toEqual(expected);
  });
  return expected;
}

function mergePatch(
  status: Record<string, unknown>,
  patch: Record<string, unknown>,
): Record<string, unknown> {
  return Object.fromEntries(Object.entries({ ...status, ...patch }).filter(([, value]) => value !== null));
}

/** Returns the result of `readHelmRelease` and the fields that it reads. Generations are relative to the current one. */
function pickComparable(release: KubeObject): Record<string, unknown> {
  const { generation = 0 } = release.metadata;
  const status = release.status ?? {};
  const { settled, failure, installed, isRetried, flux } = readHelmRelease(release);
  const { suspended, hasFailedBefore, isRemediated } = flux;
  // The stand-in words the cause differently.
  const reason = failure?.replace(/: .*/, '');
  const conditions = asArray(status.conditions ?? [], 'conditions').map((entry): [string, string] => [
    String(dig(entry, 'type')),
    [dig(entry, 'status'), dig(entry, 'reason'), Number(dig(entry, 'observedGeneration')) - generation].join(
      ' ',
    ),
  ]);
  return {
    read: { settled, failure: reason, installed, suspended, hasFailedBefore, isRemediated, isRetried },
    observed: Number(status.observedGeneration) - generation,
    attempted: Number(status.lastAttemptedGeneration) - generation,
    failures: [status.failures, status.installFailures, status.upgradeFailures],
    conditions: Object.fromEntries(conditions),
    history: asArray(status.history ?? [], 'history').map((entry) => ({
      version: dig(entry, 'version'),
      status: dig(entry, 'status'),
      isAttempted: dig(entry, 'configDigest') === status.lastAttemptedConfigDigest,
    })),
  };
}

test('the fake helm-controller matches the real one for install, upgrade, suspend and resume', async () => {
  const pair = await create('lives');
  expect(await expectSameStatus(pair, 'succeeded')).toMatchObject({
    read: { settled: true, installed: true },
  });
  await change(pair, { values: withHash('44444444') });
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { suspend: true, values: withHash('55555555') });
  expect(await expectSameStatus(pair, 'succeeded')).toMatchObject({
    read: { settled: false, suspended: true },
    observed: 0,
    attempted: -1,
  });
  await change(pair, { suspend: false });
  await expectSameStatus(pair, 'succeeded');
});

test('the fake helm-controller matches the real one when an upgrade stalls and new values succeed', async () => {
  const pair = await create('stalled');
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { values: withHash(REFUSED) });
  expect(await expectSameStatus(pair, 'stalled')).toMatchObject({
    read: { failure: 'Stalled (RetriesExceeded)' },
  });
  await change(pair, { values: withHash('44444444') });
  expect(await expectSameStatus(pair, 'succeeded')).toMatchObject({ read: { settled: true } });
});

test('the fake helm-controller matches the real one when a failed upgrade is retried', async () => {
  const pair = await create('failed', {
    upgrade: { strategy: { name: 'RetryOnFailure', retryInterval: '5m' } },
  });
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { values: withHash(REFUSED) });
  expect(await expectSameStatus(pair, 'failed')).toMatchObject({
    read: { settled: false, failure: 'UpgradeFailed' },
  });
  await change(pair, { values: withHash('44444444') });
  await expectSameStatus(pair, 'succeeded');
});

test('the fake helm-controller matches the real one when an upgrade is rolled back and new values succeed', async () => {
  const pair = await create('remediated', {
    upgrade: { remediation: { retries: 0, remediateLastFailure: true } },
  });
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { values: withHash(REFUSED) });
  expect(await expectSameStatus(pair, 'remediated')).toMatchObject({
    read: { settled: false, failure: 'Stalled (RetriesExceeded)' },
    conditions: { Remediated: 'True RollbackSucceeded 0', Ready: 'False RollbackSucceeded 0' },
  });
  await change(pair, { values: withHash('44444444') });
  await expectSameStatus(pair, 'succeeded');
});

test('the fake helm-controller matches the real one while an upgrade is in progress after a failure', async () => {
  const pair = await create('begun');
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { values: withHash(REFUSED) });
  await expectSameStatus(pair, 'stalled');
  await change(pair, { values: withHash(SLOW) });
  expect(await expectSameStatus(pair, 'progressing')).toMatchObject({
    read: { settled: false, failure: undefined },
    conditions: { Released: 'False UpgradeFailed -1', Ready: 'Unknown Progressing 0' },
  });
});

test('helm-controller keeps the failure count while retrying, and resets it when the values change', async () => {
  const pair = await create('repeated', {
    upgrade: { timeout: '2s', strategy: { name: 'RetryOnFailure', retryInterval: '1s' } },
  });
  await expectSameStatus(pair, 'succeeded');
  await change(pair, { values: withHash(SLOW) });
  const read = () => world.api.get(helmReleases(namespace, pair.name));
  await eventuallyRolled(async () => expect(readHelmRelease(await read()).flux.isTimeout).toBe(true));
  const repeating = await eventuallyRolled(async () => {
    const release = await read();
    expect(pickComparable(release)).toMatchObject({ conditions: { Ready: 'Unknown Progressing 0' } });
    return release;
  });
  expect(readHelmRelease(repeating)).toMatchObject({ flux: { hasFailedBefore: true }, settled: false });
  await change(pair, { values: withHash('44444444') });
  await eventuallyRolled(async () => {
    expect(pickComparable(await read())).toMatchObject({
      read: { settled: true, hasFailedBefore: undefined },
    });
  });
});
