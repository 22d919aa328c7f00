import { CLUSTER_DEPLOYMENTS, MANAGEMENTS } from '../../../../src/api/kinds.ts';
import { ClusterStore, readCrd } from '../../../../src/operator/controllers/cluster-store.ts';
import { ControllerMemory } from '../../../../src/operator/controllers/cluster/memory.ts';
import { observe } from '../../../../src/operator/controllers/cluster/observe.ts';
import { RolloutLimiter } from '../../../../src/operator/controllers/cluster/rollout-limiter.ts';
import { createLogger } from '../../../../src/framework/observability/logger.ts';
import { DEFAULT_SETTINGS } from '../../../../src/operator/plan/defaults.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../../../src/operator/plan/objects/config-map.ts';
import { readHelmRelease } from '../../../../src/operator/plan/objects/helm-release.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import type { Wait } from '../../../../src/operator/plan/waits.ts';
import type { FleetState, PlanSettings } from '../../../../src/operator/plan/types.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const POLICY = readClusterAuditPolicy({
  metadata: { name: 'p', namespace: 'ns', uid: 'p', resourceVersion: '1' },
  spec: { policy: { rules: [{ level: 'Metadata' }] } },
});
let version = 0;
let clock: FakeClock;
let woken: string[];
let slots: RolloutLimiter;
let cache: ClusterStore;

beforeEach(() => {
  clock = new FakeClock();
  woken = [];
  cache = new ClusterStore();
  cache.policies.upsert(POLICY);
  slots = createLimiter();
  for (const name of ['a', 'b', 'c', 'd', 'e']) deployment(name);
});

function createLimiter(settings: Partial<PlanSettings> = {}): RolloutLimiter {
  return new RolloutLimiter({
    storePendingTests: () => undefined,
    cache,
    memory: new ControllerMemory(cache),
    observe: (key) => observe(cache, key, clock.now()),
    clock,
    logger: createLogger('silent'),
    settings: { ...DEFAULT_SETTINGS, maxConcurrentChanges: 2, ...settings },
    wake: (key) => woken.push(key),
  });
}

function deployment(name: string, wave?: string): void {
  const annotations = wave === undefined ? {} : { 'auditpolicy.dev/wave': wave };
  const metadata = { ...meta(name), annotations };
  cache.deployments.upsert(readClusterDeployment({ metadata, spec: { auditPolicy: 'p' } }));
}

/** Returns the other clusters from the point of view of one cluster. */
function fleet(key: string): FleetState {
  const observed = observe(cache, key, clock.now());
  if (observed === undefined) throw new Error(`no ${key}`);
  return slots.observeFleet(observed);
}

/** Reconciles a cluster whose plan writes nothing. */
function reconcileWithoutWrites(key: string, ...waits: Wait[]): void {
  fleet(key);
  slots.finishReconcile(key, waits);
}

const waitsForWave = (key: string): boolean => fleet(key).wait === 'wave';
const countOthersChanging = (key: string): number => fleet(key).changing;

function meta(name: string) {
  version += 1;
  return { name, namespace: 'ns', uid: name, resourceVersion: String(version), generation: 2 };
}

/** Installs KCM 1.10, or removes it. */
function setKcmPresent(isPresent: boolean): void {
  version += 1;
  const resourceVersion = String(version);
  for (const kind of [CLUSTER_DEPLOYMENTS, MANAGEMENTS]) {
    const schema = {
      openAPIV3Schema: { properties: { spec: { 'x-kubernetes-preserve-unknown-fields': true } } },
    };
    const versions = [{ name: 'v1beta1', served: isPresent, schema }];
    const name = `${kind.plural}.${kind.group}`;
    cache.crds.upsert(readCrd({ metadata: { name, resourceVersion }, spec: { versions } }, kind));
  }
}

/** Adds a HelmRelease whose values the operator has just written, with the Flux upgrade in the given state. */
function release(
  name: string,
  state: 'rolling' | 'settled' | 'failed' | 'not installed',
  labels = {},
  hash = 'da099788',
): void {
  const done = state === 'settled';
  const policyRef = { name: `${name}-audit-policy`, key: 'policy', hash };
  const raw = {
    metadata: {
      ...meta(name),
      labels,
      managedFields: [
        {
          manager: 'audit-policy-operator',
          operation: 'Apply',
          time: new Date(clock.now()).toISOString(),
          fieldsV1: { 'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': { 'f:hash': {} } } } } },
        },
      ],
    },
    spec: { values: { audit: { policyRef } } },
    status: {
      observedGeneration: done ? 2 : 1,
      lastAttemptedGeneration: done || state === 'failed' ? 2 : 1,
      conditions: [
        state === 'failed'
          ? { type: 'Ready', status: 'False', reason: 'UpgradeFailed' }
          : { type: 'Ready', status: 'True' },
      ],
      history: state === 'not installed' ? [] : [{ status: 'deployed' }],
    },
  };
  const wasInstalled = cache.helmReleases.get(`ns/${name}`) !== undefined;
  cache.helmReleases.upsert(readHelmRelease(raw));
  if (state !== 'not installed' && !wasInstalled) addRolloutRecord(name);
}

/** Adds a ConfigMap that records a rollout on a healthy cluster, followed by any earlier rollouts. */
function addRolloutRecord(name: string, earlier = '', last = 'da099788/rolling'): void {
  const changes = `${last}/${new Date(clock.now()).toISOString()} ${earlier}`;
  const annotations = { 'auditpolicy.dev/well': 'true', 'auditpolicy.dev/changes': changes };
  cache.configMaps.upsert(
    readPolicyConfigMap({
      metadata: { ...meta(`${name}-audit-policy`), annotations },
      data: { policy: 'x' },
    }),
  );
}

test('a cluster occupies exactly one rollout slot while it is rolling out or has a write in flight', () => {
  release('a', 'rolling');
  release('b', 'settled');
  slots.acquireSlot('ns/a', 'da099788');
  slots.acquireSlot('ns/b', 'da099788');
  expect(countOthersChanging('ns/c')).toBe(2);
  expect(countOthersChanging('ns/a')).toBe(1);
  slots.finishReconcile('ns/a', []);
  slots.finishReconcile('ns/b', []);
  expect(countOthersChanging('ns/c')).toBe(1);
});

test.each(['settled', 'not installed'] as const)(
  'a HelmRelease that is %s does not occupy a rollout slot',
  (state) => {
    release('a', state);
    expect(countOthersChanging('ns/b')).toBe(0);
  },
);

test('a HelmRelease whose ClusterDeployment is missing or deleted does not occupy a rollout slot', () => {
  release('x', 'rolling');
  expect(countOthersChanging('ns/b')).toBe(0);
  release('a', 'rolling');
  expect(countOthersChanging('ns/b')).toBe(1);
  cache.deployments.remove('ns/a');
  expect(countOthersChanging('ns/b')).toBe(0);
});

test('a rollout started by KCM does not occupy a slot', () => {
  setKcmPresent(true);
  release('a', 'rolling', { 'k0rdent.mirantis.com/managed': 'true' });
  expect(countOthersChanging('ns/b')).toBe(0);
  release('b', 'rolling');
  expect(countOthersChanging('ns/c')).toBe(1);
});

test('KCM-managed rollouts free their slots when KCM is installed, and occupy them again when KCM is removed', () => {
  release('a', 'rolling', { 'k0rdent.mirantis.com/managed': 'true' });
  release('b', 'rolling');
  slots.finishReconcile('ns/c', ['wave']);
  setKcmPresent(true);
  expect(countOthersChanging('ns/c')).toBe(1);
  expect(woken).toEqual(['ns/c']);
  setKcmPresent(false);
  expect(countOthersChanging('ns/c')).toBe(2);
});

test('the limiter requeues one cluster per free slot, oldest first, and requeues another if a slot goes unused', () => {
  release('a', 'rolling');
  release('b', 'rolling');
  for (const name of ['c', 'd', 'e']) slots.finishReconcile(`ns/${name}`, ['wave']);
  expect(woken).toEqual([]);
  release('a', 'settled');
  expect(woken).toEqual(['ns/c']);
  release('b', 'settled');
  expect(woken).toEqual(['ns/c', 'ns/d']);
  slots.finishReconcile('ns/c', []);
  expect(woken).toEqual(['ns/c', 'ns/d', 'ns/e']);
});

test('a requeued cluster that still has to wait is requeued again later', () => {
  release('a', 'rolling');
  release('b', 'rolling');
  slots.finishReconcile('ns/c', ['wave']);
  release('a', 'settled');
  release('d', 'settled');
  slots.acquireSlot('ns/d', 'da099788');
  slots.finishReconcile('ns/c', ['wave']);
  expect(woken).toEqual(['ns/c']);
  slots.finishReconcile('ns/d', []);
  expect(woken).toEqual(['ns/c', 'ns/c']);
});

test('a stuck rollout keeps its slot until Flux gives up', () => {
  release('a', 'rolling');
  release('b', 'rolling');
  addRolloutRecord('a', '', 'da099788/stuck');
  expect(countOthersChanging('ns/c')).toBe(2);
  release('a', 'failed');
  expect(countOthersChanging('ns/c')).toBe(1);
});

describe('a new revision', () => {
  const waitsForCanary = (name: string) => fleet(`ns/${name}`).wait === 'canary';

  test('a new revision goes to one canary cluster first, and to the others once Flux has rolled it out to the canary', () => {
    release('b', 'settled', {}, '61d03756');
    release('a', 'rolling');
    expect(waitsForCanary('a')).toBe(false);
    expect(waitsForCanary('b')).toBe(true);
    slots.finishReconcile('ns/b', ['wave']);
    expect(woken).toEqual([]);
    release('a', 'settled');
    expect(waitsForCanary('b')).toBe(false);
    expect(woken).toEqual(['ns/b']);
  });

  test("other clusters wait for the canary while the canary's values are being written", () => {
    for (const name of ['a', 'b']) release(name, 'not installed');
    for (const name of ['a', 'b']) release(name, 'settled');
    cache.policies.upsert(
      readClusterAuditPolicy({ metadata: meta('p'), spec: { policy: { rules: [{ level: 'Request' }] } } }),
    );
    slots.acquireSlot('ns/a', '61d03756');
    expect(waitsForCanary('b')).toBe(true);
    expect(waitsForCanary('a')).toBe(false);
  });

  test('a new revision is delivered to a broken cluster first', () => {
    for (const name of ['a', 'b']) release(name, 'settled', {}, '61d03756');
    cache.clusters.upsert(
      readCapiCluster({
        metadata: { ...meta('a'), labels: { 'helm.toolkit.fluxcd.io/name': 'a' } },
        spec: { controlPlaneRef: { kind: 'K0sControlPlane', name: 'a' } },
      }),
    );
    addRolloutRecord('a', '', '61d03756/failed');
    expect(waitsForCanary('a')).toBe(false);
    expect(waitsForCanary('b')).toBe(true);
  });

  test('a new revision reaches the other clusters when a stuck canary eventually succeeds', () => {
    release('c', 'settled', {}, '61d03756');
    release('a', 'failed');
    addRolloutRecord('a', '', 'da099788/stuck');
    release('b', 'rolling');
    slots.finishReconcile('ns/c', ['wave']);
    expect([waitsForCanary('c'), woken]).toEqual([true, []]);
    release('a', 'settled');
    addRolloutRecord('a', '', 'da099788/applied');
    expect([waitsForCanary('c'), woken]).toEqual([false, ['ns/c']]);
  });

  test('a new revision uses every free rollout slot if --canary is off', () => {
    slots = createLimiter({ canary: false });
    release('a', 'rolling');
    release('b', 'rolling');
    release('c', 'settled', {}, '61d03756');
    slots.finishReconcile('ns/c', ['wave']);
    expect(woken).toEqual([]);
    cache.deployments.remove('ns/a');
    expect([waitsForCanary('c'), woken]).toEqual([false, ['ns/c']]);
  });

  test('a revision does not need a canary if any cluster has already run that revision', () => {
    release('a', 'rolling');
    release('b', 'settled');
    addRolloutRecord('b', 'da099788/done/2025-12-31T00:00:00Z');
    expect(waitsForCanary('c')).toBe(false);
  });
});

test('if the outcome of a write is unknown, the cluster keeps its rollout slot until the next reconcile', () => {
  release('a', 'settled');
  slots.acquireSlot('ns/a', 'da099788');
  slots.retainSlot('ns/a');
  slots.finishReconcile('ns/a', []);
  expect(countOthersChanging('ns/b')).toBe(1);
  slots.finishReconcile('ns/a', []);
  expect(countOthersChanging('ns/b')).toBe(0);
});

test('if a halt written by version 0.1.0 names two clusters, it is attributed to the first one', () => {
  const { sha256 = '' } = POLICY.content.accepted ?? {};
  const annotations = { 'auditpolicy.dev/broke': JSON.stringify({ a: 'late', b: 'late' }) };
  cache.revisions.upsert(
    readStoredRevision({ metadata: { ...meta(`audit-policy-${sha256}`), annotations } }),
  );
  expect(fleet('ns/c').desired?.halt).toEqual({ namespace: 'ns', cluster: 'a', error: 'late' });
});

describe('two waves', () => {
  // Even a ClusterDeployment without a HelmRelease delays later waves.
  beforeEach(() => {
    for (const name of ['b', 'd', 'e']) cache.deployments.remove(`ns/${name}`);
  });

  test('a cluster that moves to a later wave no longer blocks the next wave', () => {
    release('a', 'rolling');
    deployment('a', '0');
    release('c', 'settled');
    deployment('c', '1');
    slots.finishReconcile('ns/c', ['wave']);
    expect(woken).not.toContain('ns/c');
    deployment('a', '2');
    expect(woken).toContain('ns/c');
  });

  test('a cluster whose reconcile has failed still blocks the next wave', () => {
    for (const [name, wave] of Object.entries({ a: '0', c: '1' })) {
      release(name, 'settled');
      deployment(name, wave);
    }
    cache.policies.upsert(
      readClusterAuditPolicy({ metadata: meta('p'), spec: { policy: { rules: [{ level: 'Request' }] } } }),
    );
    expect(waitsForWave('ns/c')).toBe(true);
    slots.finishReconcile('ns/a', undefined);
    expect(waitsForWave('ns/c')).toBe(true);
    reconcileWithoutWrites('ns/a');
    expect(waitsForWave('ns/c')).toBe(false);
  });

  test.each([
    ['until it is restored', 'da099788', true],
    ['unless no stored revision is left', '61d03756', false],
  ])('a cluster whose ConfigMap is missing blocks the next wave, %s', (_, hash, isBehind) => {
    for (const [name, wave] of Object.entries({ a: '0', c: '1' })) {
      release(name, 'settled', {}, hash);
      deployment(name, wave);
    }
    cache.clusters.upsert(
      readCapiCluster({
        metadata: { ...meta('a'), labels: { 'helm.toolkit.fluxcd.io/name': 'a' } },
        spec: { controlPlaneRef: { kind: 'K0sControlPlane', name: 'a' } },
      }),
    );
    cache.configMaps.remove('ns/a-audit-policy');
    reconcileWithoutWrites('ns/a');
    expect(waitsForWave('ns/c')).toBe(isBehind);
  });

  test('an edit made while an earlier wave is being reconciled still waits for that wave', () => {
    for (const [name, wave] of Object.entries({ a: '0', c: '1' })) {
      release(name, 'settled');
      deployment(name, wave);
    }
    fleet('ns/a');
    cache.policies.upsert(
      readClusterAuditPolicy({ metadata: meta('p'), spec: { policy: { rules: [{ level: 'Request' }] } } }),
    );
    slots.finishReconcile('ns/a', []);
    expect(waitsForWave('ns/c')).toBe(true);
  });

  test('an edit that is taken off hold still waits for the earlier waves', () => {
    const edit = (annotations: Record<string, string>) => {
      const metadata = { ...meta('p'), uid: 'p', annotations };
      cache.policies.upsert(
        readClusterAuditPolicy({ metadata, spec: { policy: { rules: [{ level: 'Request' }] } } }),
      );
    };
    edit({ 'auditpolicy.dev/propagation': 'Hold' });
    for (const [name, wave] of Object.entries({ a: '0', c: '1' })) {
      deployment(name, wave);
      release(name, 'settled');
      reconcileWithoutWrites(`ns/${name}`, 'hold');
    }
    // A cluster with a changed reference does not wait for clusters whose change is on hold.
    expect(waitsForWave('ns/c')).toBe(false);
    edit({});
    expect(waitsForWave('ns/c')).toBe(true);
    reconcileWithoutWrites('ns/a');
    expect(waitsForWave('ns/c')).toBe(false);
  });
});

describe.each([
  ['fleet', true],
  ['namespace', false],
] as const)('with rollout scope %s (shared across namespaces: %s)', (rolloutScope, isShared) => {
  const { hash = '', sha256 = '' } = POLICY.content.accepted ?? {};
  const otherNamespaceMeta = (name: string) => ({ ...meta(name), namespace: 'other' });

  beforeEach(() => {
    slots = createLimiter({ rolloutScope });
    release('c', 'settled', {}, '61d03756');
    woken = [];
  });

  test('clusters wait for a canary in another namespace only if the rollout scope spans namespaces', () => {
    const spec = { policy: { rules: [{ level: 'Metadata' }] } };
    cache.policies.upsert(readClusterAuditPolicy({ metadata: otherNamespaceMeta('p'), spec }));
    cache.deployments.upsert(
      readClusterDeployment({ metadata: otherNamespaceMeta('a'), spec: { auditPolicy: 'p' } }),
    );
    cache.helmReleases.upsert(
      readHelmRelease({ metadata: otherNamespaceMeta('a'), status: { history: [{}] } }),
    );
    slots.acquireSlot('other/a', hash);
    expect(fleet('ns/c')).toMatchObject({ changing: 1, wait: isShared ? 'canary' : undefined });
  });

  test('a halt in another namespace applies only if the rollout scope spans namespaces', () => {
    const metadata = {
      ...otherNamespaceMeta(`audit-policy-${sha256}`),
      annotations: { 'auditpolicy.dev/broke': '{"a":"late"}' },
    };
    expect(fleet('ns/c').desired?.halt).toBeUndefined();
    cache.revisions.upsert(readStoredRevision({ metadata }));
    expect(fleet('ns/c').desired?.halt?.namespace).toBe(isShared ? 'other' : undefined);
  });
});

test('a waiting cluster is requeued when the canary is deleted, so that its condition can ask the user to intervene', () => {
  const { sha256 = '' } = POLICY.content.accepted ?? {};
  const annotations = { 'auditpolicy.dev/canary': 'ns/a/a' };
  release('a', 'rolling');
  release('c', 'settled', {}, '61d03756');
  cache.revisions.upsert(
    readStoredRevision({ metadata: { ...meta(`audit-policy-${sha256}`), annotations } }),
  );
  reconcileWithoutWrites('ns/c', 'canary');
  expect(woken).toEqual([]);
  cache.deployments.remove('ns/a');
  expect([fleet('ns/c').wait, woken]).toEqual(['lostCanary', ['ns/c']]);
  reconcileWithoutWrites('ns/c', 'canary');
  expect(woken).toEqual(['ns/c']);
});
