import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { Api } from '../api.ts';
import { ControlPlanes } from '../control-planes.ts';
import { eventually } from '../eventually.ts';
import { METADATA_RULES, REQUEST_RULES, type Fleet } from '../fleet.ts';
import { createFluxStandIn } from '../flux-stand-in.ts';
import { asArray, dig } from '../json.ts';
import { configMaps } from '../kinds.ts';
import type { Shape } from '../providers.ts';

/** The namespace of one run. */
export interface World {
  readonly api: Api;
  readonly fleet: Fleet;
  readonly clusters: readonly string[];
}

/** A change that users make to a fleet while the operator may be killed after any of its writes. */
export interface CrashScenario {
  readonly name: string;
  /** Flags for `manager`. */
  readonly args: readonly string[];
  /** Creates the objects before the change. The operator runs, and is not killed. */
  arrange(world: World): Promise<unknown>;
  /** Makes the change. Writes are counted from here on. */
  act(world: World): Promise<unknown>;
  /** Makes a further change while the operator is down. Only for scenarios in which it is killed once. */
  whileDown?(world: World): Promise<unknown>;
  /** Whether the clusters have control planes that show which policy they read. */
  readonly hasControlPlanes?: true;
  /** Throws until an undisturbed operator has completed the change. */
  isDone(world: World): Promise<void>;
}

const METADATA_HASH = 'da099788';
const REQUEST_HASH = '61d03756';
/** The text that KCM renders for `METADATA_RULES`. */
const METADATA_YAML = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n';
/** The user's own values, to which the operator adds its keys. */
const VALUES = { audit: { logPath: '-' }, other: 1 };

export const SCENARIOS: readonly CrashScenario[] = [
  {
    name: 'create',
    args: [],
    arrange: (world) => forEachCluster(world, (cluster) => world.fleet.createRelease(cluster, VALUES)),
    act: createAll,
    isDone: (world) => assertAllHaveHash(world, METADATA_HASH),
  },
  {
    name: 'edit',
    args: [],
    arrange: deliver,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    isDone: (world) => assertAllHaveHash(world, REQUEST_HASH),
  },
  {
    name: 'reference',
    args: [],
    async arrange(world) {
      await world.fleet.createPolicy('q', REQUEST_RULES);
      await deliver(world);
    },
    act: (world) => forEachCluster(world, (cluster) => world.fleet.setReference(cluster, 'q')),
    isDone: (world) => assertAllHaveHash(world, REQUEST_HASH),
  },
  {
    name: 'clear',
    args: ['--configmap-retention', '300ms'],
    arrange: deliver,
    act: clear,
    isDone: assertAllCleared,
  },
  {
    name: 'takeover',
    args: [],
    arrange: createKcmLeftovers,
    act: referencePolicy,
    isDone: (world) => assertAllHaveHash(world, METADATA_HASH),
  },
  {
    name: 'takeover-edit',
    args: [],
    arrange: adoptAll,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    isDone: (world) => assertAllHaveHash(world, REQUEST_HASH),
  },
  {
    name: 'takeover-clear',
    args: ['--configmap-retention', '300ms'],
    arrange: adoptAll,
    act: clear,
    isDone: assertAllCleared,
  },
];

/** Scenarios in which the operator waits until the control planes show the change. Only the long tests use them. */
export const WITH_CONTROL_PLANES: readonly CrashScenario[] = [
  {
    name: 'edit-proven',
    args: [],
    hasControlPlanes: true,
    arrange: deliverToControlPlanes,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    isDone: (world) => assertAllHaveHash(world, REQUEST_HASH),
  },
  {
    name: 'clear-proven',
    args: ['--configmap-retention', '300ms'],
    hasControlPlanes: true,
    arrange: deliverToControlPlanes,
    act: clear,
    isDone: assertAllCleared,
  },
];

/** Scenarios in which users make another change before the operator has restarted. */
export const EDITED_WHILE_DOWN: readonly CrashScenario[] = [
  {
    name: 'create-edited',
    args: [],
    arrange: (world) => forEachCluster(world, (cluster) => world.fleet.createRelease(cluster, VALUES)),
    act: createAll,
    whileDown: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    isDone: (world) => assertAllHaveHash(world, REQUEST_HASH),
  },
  {
    name: 'edit-taken-back',
    args: [],
    arrange: deliver,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    whileDown: ({ fleet }) => fleet.editPolicy('p', METADATA_RULES),
    isDone: (world) => assertAllHaveHash(world, METADATA_HASH),
  },
  {
    name: 'edit-made-bad',
    args: [],
    arrange: deliver,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    whileDown: ({ fleet }) => fleet.editPolicy('p', [{ level: 'None', user: ['x'] }]),
    isDone: assertLastGoodKept,
  },
  {
    name: 'edit-cleared',
    args: ['--configmap-retention', '300ms'],
    arrange: deliver,
    act: ({ fleet }) => fleet.editPolicy('p', REQUEST_RULES),
    whileDown: clear,
    isDone: assertAllCleared,
  },
];

/**
 * Returns the scenario with this name.
 * @throws RangeError if there is none
 */
export function findScenario(name: string): CrashScenario {
  const found = [...SCENARIOS, ...WITH_CONTROL_PLANES, ...EDITED_WHILE_DOWN].find(
    (scenario) => scenario.name === name,
  );
  if (found === undefined) throw new RangeError(`no scenario is called ${name}`);
  return found;
}

async function forEachCluster(
  { clusters }: World,
  what: (cluster: string) => Promise<unknown>,
): Promise<void> {
  await Promise.all(clusters.map(what));
}

async function createAll(world: World): Promise<void> {
  await world.fleet.createPolicy('p', METADATA_RULES);
  await referencePolicy(world);
}

async function deliver(world: World): Promise<void> {
  const { fleet } = world;
  await fleet.createPolicy('p', METADATA_RULES);
  await forEachCluster(world, async (cluster) => {
    await fleet.createRelease(cluster, VALUES);
    await fleet.createDeployment(cluster, { auditPolicy: 'p' });
  });
  await waitUntil(() => assertAllHaveHash(world, METADATA_HASH));
}

/** Returns the kind and size of a cluster's control plane. */
export function getShape(cluster: string): Shape {
  const kinds = [
    'K0sControlPlane',
    'K0smotronControlPlane',
    'KubeadmControlPlane',
    'RKE2ControlPlane',
  ] as const;
  return { kind: kinds[Number(cluster.slice(1)) % kinds.length] ?? kinds[0], nodes: 3 };
}

async function deliverToControlPlanes(world: World): Promise<void> {
  const planes = new ControlPlanes(world.api, world.fleet.namespace);
  await forEachCluster(world, async (cluster) => {
    await planes.create(cluster, getShape(cluster).kind);
    await world.fleet.createRelease(cluster, VALUES);
    await createFluxStandIn(world.api).settle(world.fleet.namespace, cluster);
  });
  await createAll(world);
  await waitUntil(() => assertAllHaveHash(world, METADATA_HASH));
}

/** Creates the state that KCM leaves behind: a ConfigMap without a label, values that reference it, and a completed rollout. */
async function createKcmLeftovers(world: World): Promise<void> {
  const { api, fleet } = world;
  await fleet.createPolicy('p', METADATA_RULES);
  await forEachCluster(world, async (cluster) => {
    const name = `${cluster}-audit-policy`;
    await api.create(configMaps(fleet.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name },
      data: { policy: METADATA_YAML },
    });
    const policyRef = { name, key: 'policy', hash: METADATA_HASH };
    await fleet.createRelease(cluster, { ...VALUES, audit: { ...VALUES.audit, policyRef } });
  });
  await waitUntil(() => forEachCluster(world, (cluster) => isSettled(fleet, cluster)));
}

function referencePolicy(world: World): Promise<void> {
  return forEachCluster(world, (cluster) => world.fleet.createDeployment(cluster, { auditPolicy: 'p' }));
}

async function adoptAll(world: World): Promise<void> {
  await createKcmLeftovers(world);
  await referencePolicy(world);
  await waitUntil(() => assertAllHaveHash(world, METADATA_HASH));
}

function clear(world: World): Promise<void> {
  return forEachCluster(world, (cluster) => world.fleet.setReference(cluster, null));
}

/** Checks that every cluster has this policy and reports it, and that Flux has rolled it out. */
async function assertAllHaveHash(world: World, hash: string): Promise<void> {
  const { fleet } = world;
  await forEachCluster(world, async (cluster) => {
    assert.equal(await readConsistentHash(world, cluster), hash);
    const [condition] = await readConditions(fleet, cluster);
    assert.equal(dig(condition, 'reason'), 'Succeeded');
    assert.match(String(dig(condition, 'message')), new RegExp(hash));
  });
}

/**
 * Checks that the policy is reported as invalid, and that every cluster has the complete revision that its values reference, whether old or
 * new.
 */
async function assertLastGoodKept(world: World): Promise<void> {
  await forEachCluster(world, async (cluster) => {
    const [condition] = await readConditions(world.fleet, cluster);
    assert.equal(dig(condition, 'reason'), 'PolicyRefused');
    assert.ok([METADATA_HASH, REQUEST_HASH].includes(await readConsistentHash(world, cluster)));
  });
}

/** Returns the hash that a settled release's values reference, after checking that the ConfigMap has that content. */
async function readConsistentHash({ api, fleet }: World, cluster: string): Promise<string> {
  const hash = dig(await isSettled(fleet, cluster), 'spec', 'values', 'audit', 'policyRef', 'hash');
  const configMap = await api.get(configMaps(fleet.namespace, `${cluster}-audit-policy`));
  const content = configMap.data?.policy ?? '';
  const sha256 = createHash('sha256').update(content).digest('hex');
  assert.equal(sha256.slice(0, 8), hash);
  return sha256.slice(0, 8);
}

async function assertAllCleared(world: World): Promise<void> {
  const { api, fleet } = world;
  await forEachCluster(world, async (cluster) => {
    const release = await isSettled(fleet, cluster);
    assert.deepEqual(dig(release, 'spec', 'values'), VALUES);
    assert.deepEqual(await readConditions(fleet, cluster), []);
    assert.equal(await api.find(configMaps(fleet.namespace, `${cluster}-audit-policy`)), undefined);
  });
}

async function isSettled(fleet: Fleet, cluster: string) {
  const release = await fleet.release(cluster);
  assert.equal(dig(release, 'status', 'observedGeneration'), release.metadata.generation);
  return release;
}

async function readConditions(fleet: Fleet, cluster: string): Promise<unknown[]> {
  return asArray(dig(await fleet.deployment(cluster), 'status', 'conditions') ?? [], 'conditions');
}

function waitUntil(check: () => Promise<void>): Promise<void> {
  return eventually(check, { intervalMs: 100 });
}
