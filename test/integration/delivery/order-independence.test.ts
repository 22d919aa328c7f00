import { readEndState, replaceName, pickRevertAnnotations } from '../../support/end-state.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES, policyManifest } from '../../support/fleet.ts';
import { auditPolicies, capiClusters, clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
/** A fleet whose operator deletes a ConfigMap soon after it is no longer referenced. */
let short: Scenario;
beforeAll(async () => {
  s = await Scenario.start('differential');
  short = await Scenario.start('differential-short', { settings: { configMapRetentionMs: 300 } });
  for (const each of [s, short]) {
    await each.fleet.createPolicy('metadata', METADATA_RULES);
    await each.fleet.createPolicy('request', REQUEST_RULES);
  }
});
afterAll(async () => {
  await s.stop();
  await short.stop();
});

const PAUSED = { metadata: { annotations: { 'auditpolicy.dev/paused': 'true' } } };
const NOT_PAUSED = { metadata: { annotations: { 'auditpolicy.dev/paused': null } } };

function capiCluster(name: string) {
  return {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name, labels: { 'helm.toolkit.fluxcd.io/name': name } },
    spec: { controlPlaneEndpoint: { host: '127.0.0.1', port: 6443 } },
  };
}

/** Returns the state of one cluster and its policies, without the ControllerRevisions of earlier policies. */
async function readState(scenario: Scenario, name: string) {
  const {
    policies,
    deployments,
    helmReleases: releases,
    configMaps,
  } = await readEndState(
    scenario.api,
    scenario.namespace,
    (found) => found === name || found === `${name}-audit-policy` || found === `${name}-policy`,
  );
  const state = { policies, deployments, helmReleases: releases, configMaps, revisions: {} };
  return replaceName(state, name, '<name>');
}

/**
 * Fields that depend on how often the HelmRelease has changed: its generation, its change count, and its generation before the operator's
 * last change.
 */
const HISTORY = new Set(['generation', 'auditpolicy.dev/changes', 'auditpolicy.dev/helmrelease-before']);

/** Returns the state without the counters that a change and its reversal increment. */
function withoutHistory(state: unknown): unknown {
  return JSON.parse(JSON.stringify(state, (key, value: unknown) => (HISTORY.has(key) ? undefined : value)));
}

async function generation(scenario: Scenario, name: string): Promise<number> {
  return (await scenario.fleet.release(name)).metadata.generation ?? 0;
}

describe('undoing a change restores the previous state', () => {
  interface Way {
    what: string;
    there: (name: string) => Promise<unknown>;
    back: (name: string) => Promise<unknown>;
    /** Increase of the HelmRelease's generation, including the user's own changes. */
    changes: number;
    scenario?: () => Scenario;
  }
  const policy = (name: string) => auditPolicies(s.namespace, `${name}-policy`);
  const release = (name: string) => helmReleases(s.namespace, name);
  const deployment = (name: string) => clusterDeployments(s.namespace, name);
  const edit = (name: string, rules: unknown) => s.fleet.editPolicy(`${name}-policy`, rules);
  const suspend = (name: string, isSuspended: boolean | null) =>
    s.api.mergePatch(release(name), { spec: { suspend: isSuspended } });

  test.each<Way>([
    {
      what: 'a policy edit',
      there: (name) => edit(name, REQUEST_RULES),
      back: (name) => edit(name, METADATA_RULES),
      changes: 2,
    },
    {
      what: 'an invalid policy edit',
      there: (name) => edit(name, [{ level: 'None', user: ['x'] }]),
      back: (name) => edit(name, METADATA_RULES),
      changes: 0,
    },
    {
      what: 'a switch to another policy',
      there: (name) => s.fleet.setReference(name, 'request'),
      back: (name) => s.fleet.setReference(name, `${name}-policy`),
      changes: 2,
    },
    {
      what: 'a switch to a policy that does not exist',
      there: (name) => s.fleet.setReference(name, 'nowhere'),
      back: (name) => s.fleet.setReference(name, `${name}-policy`),
      changes: 0,
    },
    {
      what: 'the removal of the reference',
      there: (name) => s.fleet.setReference(name, null),
      back: (name) => s.fleet.setReference(name, `${name}-policy`),
      changes: 2,
    },
    {
      what: 'the removal of the reference and of the ConfigMap',
      scenario: () => short,
      there: async (name) => {
        await short.fleet.setReference(name, null);
        await eventually(async () => expect(await short.configMap(name)).toBeUndefined());
      },
      back: (name) => short.fleet.setReference(name, `${name}-policy`),
      changes: 2,
    },
    {
      what: 'the deletion of the policy',
      there: (name) => s.api.delete(policy(name)),
      back: (name) => s.fleet.createPolicy(`${name}-policy`, METADATA_RULES),
      changes: 0,
    },
    {
      what: 'a pause of the ClusterDeployment',
      there: (name) => s.api.mergePatch(deployment(name), PAUSED),
      back: (name) => s.api.mergePatch(deployment(name), NOT_PAUSED),
      changes: 0,
    },
    {
      what: 'an edit of a paused policy',
      there: async (name) => {
        await s.api.mergePatch(policy(name), PAUSED);
        await edit(name, REQUEST_RULES);
      },
      back: async (name) => {
        await edit(name, METADATA_RULES);
        await s.api.mergePatch(policy(name), NOT_PAUSED);
      },
      changes: 0,
    },
    {
      what: 'a suspension of the HelmRelease',
      there: (name) => suspend(name, true),
      back: (name) => suspend(name, null),
      changes: 2,
    },
    {
      what: 'a policy edit while the HelmRelease is suspended',
      there: async (name) => {
        await s.suspend(name);
        await edit(name, REQUEST_RULES);
        await s.waitFor(name, 'False', 'HelmReleaseSuspended');
      },
      back: async (name) => {
        await edit(name, METADATA_RULES);
        await suspend(name, null);
      },
      changes: 2,
    },
    {
      what: 'a change of the Kubernetes version',
      there: (name) =>
        s.api.mergePatch(deployment(name), {
          metadata: { annotations: { 'auditpolicy.dev/kubernetes-version': 'v1.36' } },
        }),
      back: (name) =>
        s.api.mergePatch(deployment(name), {
          metadata: { annotations: { 'auditpolicy.dev/kubernetes-version': null } },
        }),
      changes: 0,
    },
    {
      what: 'the creation of a CAPI Cluster',
      there: (name) => s.api.create(capiClusters(s.namespace), capiCluster(name)),
      back: (name) => s.api.delete(capiClusters(s.namespace, name)),
      changes: 0,
    },
  ])(
    'the previous state is restored after undoing $what',
    async ({ what, there, back, changes, scenario = () => s }) => {
      const on = scenario();
      const name = what.toLowerCase().replaceAll(/[^a-z]+/g, '-');
      await on.fleet.createPolicy(`${name}-policy`, METADATA_RULES);
      await on.deliver(name, `${name}-policy`, { audit: { logPath: '-' } });
      await on.settledWrites();
      const before = await readState(on, name);
      const generationBefore = await generation(on, name);

      await there(name);
      await eventually(async () => {
        expect(withoutHistory(await readState(on, name))).not.toEqual(withoutHistory(before));
      });
      await on.settledWrites();
      await back(name);
      const isBack = async () =>
        expect(withoutHistory(await readState(on, name))).toEqual(withoutHistory(before));
      await eventually(isBack);
      await on.settledWrites();
      await isBack();
      expect((await generation(on, name)) - generationBefore).toBe(changes);
    },
  );

  test('the operator restores values that another writer removes, and the only lasting change is the count of reverts', async () => {
    await s.fleet.createPolicy('rival-policy', METADATA_RULES);
    await s.deliver('rival', 'rival-policy', { other: 1 });
    await s.settledWrites();
    const before = await readEndState(s.api, s.namespace, (found) => found.startsWith('rival'));
    await s.api.mergePatch(release('rival'), { spec: { values: { audit: null } } });
    const left = { 'rival-audit-policy': '<uid of HelmRelease/rival>/1' };
    await eventually(async () => {
      const after = await readEndState(s.api, s.namespace, (found) => found.startsWith('rival'));
      expect(pickRevertAnnotations(after)).toEqual(left);
      const [map] = Object.values(after.configMaps);
      const [mapBefore] = Object.values(before.configMaps);
      expect(withoutHistory(map)).toMatchObject(withoutHistory(mapBefore) as object);
      expect(withoutHistory({ ...after, configMaps: {} })).toEqual(
        withoutHistory({ ...before, configMaps: {} }),
      );
    });
    expect(pickRevertAnnotations(before)).toEqual({});
  });
});

describe('creation order does not affect the final state', () => {
  type Kind = 'policy' | 'deployment' | 'release' | 'cluster';
  const create: Record<Kind, (name: string) => Promise<unknown>> = {
    policy: (name) =>
      s.api.create(auditPolicies(s.namespace), policyManifest(`${name}-policy`, REQUEST_RULES)),
    deployment: (name) => s.fleet.createDeployment(name, { auditPolicy: `${name}-policy` }),
    release: (name) => s.fleet.createRelease(name, { audit: { logPath: '-' } }),
    cluster: (name) => s.api.create(capiClusters(s.namespace), capiCluster(name)),
  };
  const orders = permutations(Object.keys(create) as Kind[]);

  test.each([
    ['with the operator settling after each step', 'slow', () => s.settledWrites()],
    ['with no pause between steps', 'fast', () => Promise.resolve(0)],
  ] as const)('all 24 creation orders lead to the same state, %s', async (_, prefix, look) => {
    expect(orders).toHaveLength(24);
    const names = orders.map((_order, index) => `${prefix}-${String.fromCharCode(97 + index)}-order`);
    const steps = [0, 1, 2, 3] as const;
    for (const step of steps) {
      await Promise.all(
        orders.map(async (order, index) => {
          const kind = order[step];
          if (kind) await create[kind](names[index] ?? '');
        }),
      );
      await look();
    }
    await eventually(async () => {
      for (const name of names) expect(await s.condition(name)).toMatchObject({ reason: 'Succeeded' });
    });
    for (const name of names) await s.waitUntilSettled(name);
    await s.settledWrites();
    const states = await Promise.all(names.map((name) => readState(s, name)));
    for (const state of states) expect(state).toEqual(states[0]);
    expect(states[0]).toMatchObject({
      deployments: { '<name>': { conditions: [{ status: 'True', reason: 'Succeeded', isCurrent: true }] } },
      // One generation for the creation and one for the values, regardless of the order.
      helmReleases: { '<name>': { generation: 2, isSettled: true } },
      configMaps: {
        '<name>-audit-policy': {
          ownerReferences: [{ kind: 'Cluster', name: '<name>', uid: '<uid of Cluster/<name>>' }],
        },
      },
    });
  });
});

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, index) =>
    permutations(items.toSpliced(index, 1)).map((rest) => [item, ...rest]),
  );
}
