import { createHash } from 'node:crypto';
import type { PlanSettings } from '../../../src/operator/plan/types.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { dig } from '../../support/json.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../../support/fleet.ts';
import { isSettled } from '../../support/flux-status.ts';
import { auditPolicies, clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { TimeLapse } from '../../support/time-lapse.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';

const time = new TimeLapse();

const clusterNames = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `c-${String(i).padStart(2, '0')}`);

async function start(
  prefix: string,
  maxConcurrentChanges: number,
  clusters: number,
  settings: Partial<PlanSettings> = {},
) {
  const s = await Scenario.start(prefix, {
    clock: time.clock,
    settings: { maxConcurrentChanges, ...settings },
  });
  await s.fleet.createPolicy('p', METADATA_RULES);
  await Promise.all(clusterNames(clusters).map((name) => s.deliver(name, 'p')));
  return s;
}

const propagate = (s: Scenario, value: string | null) =>
  s.api.mergePatch(auditPolicies(s.namespace, 'p'), {
    metadata: { annotations: { 'auditpolicy.dev/propagation': value } },
  });

/** Counts the HelmReleases that reference a hash, and how many of them Flux has not settled, from a single list request. */
async function sample(s: Scenario, hash: string): Promise<{ named: number; rolling: number }> {
  const releases = await s.api.list(helmReleases(s.namespace));
  const naming = releases.filter(
    (release) => dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash') === hash,
  );
  return { named: naming.length, rolling: naming.filter((release) => !isSettled(release)).length };
}

test('an edit rolls out to one canary first, then to the remaining clusters at most three at a time', async () => {
  const s = await start('bounded', 3, 14);
  try {
    await s.pauseFlux();
    const flux = createFluxStandIn(s.api).run({ namespace: s.namespace, intervalMs: 30, upgradeMs: 150 });
    const writes = s.operator.writes.length;
    await s.fleet.editPolicy('p', REQUEST_RULES);
    let most = 0;
    await eventually(
      async () => {
        const { named, rolling } = await sample(s, REQUEST);
        most = Math.max(most, rolling);
        expect(rolling).toBeLessThanOrEqual(named === rolling ? 1 : 3);
        expect(named).toBe(14);
      },
      { intervalMs: 10 },
    );
    expect(most).toBe(3);
    for (const name of clusterNames(14)) await s.waitFor(name, 'True', 'Succeeded');
    const applied = s.writesSince(writes).filter((write) => write.startsWith('apply HelmRelease/'));
    expect(applied.toSorted()).toEqual(clusterNames(14).map((name) => `apply HelmRelease/${name}`));
    await flux.stop();
  } finally {
    await s.stop();
  }
});

describe('while the concurrency limit is reached', () => {
  let s: Scenario;
  beforeAll(async () => {
    s = await start('queued', 1, 3, { canary: false });
    await s.pauseFlux();
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await eventually(async () => {
      if ((await listWaiting()).length !== 2) throw new Error('not two wait yet');
    });
  });
  afterAll(() => s.stop());

  const listWaiting = async (waitReasons = ['ChangeQueued']): Promise<string[]> => {
    const reasons = await Promise.all(
      clusterNames(3).map(async (name) =>
        waitReasons.includes((await s.condition(name))?.reason ?? '') ? [name] : [],
      ),
    );
    return reasons.flat();
  };

  test('a restarted operator still respects the concurrency limit', async () => {
    const [name = ''] = await listWaiting();
    await s.restartOperator();
    const from = await s.settledWrites();
    expect(s.writesSince(from)).toEqual([]);
    expect(await s.hash(name)).toBe(METADATA);
  });

  test('a failed rollout halts only the affected policy, and other policies can still roll out', async () => {
    const [first = '', second = ''] = await listWaiting();
    const failed = clusterNames(3).find((name) => name !== first && name !== second) ?? '';
    const planes = new ControlPlanes(s.api, s.namespace);
    await planes.create(failed, 'OtherControlPlane');
    await planes.takeDown(failed);
    await time.skipUntil(s, failed, 'RolloutFailed');
    await s.waitFor(failed, 'False', 'RolloutFailed', 'its API server has not answered since');
    for (const name of [first, second]) await s.waitFor(name, 'False', 'ChangeHalted', `"${failed}"`);
    await s.fleet.createPolicy('other', NONE_FOR_BOB);
    await s.fleet.setReference(first, 'other');
    await s.waitFor(first, 'True', 'Succeeded', 'other');
    expect(await s.hash(second)).toBe(METADATA);
  });

  test('a rollout stays halted after the failed cluster is deleted, until the policy is edited', async () => {
    const second = (await listWaiting(['ChangeHalted']))[0] ?? '';
    const failed = (await listWaiting(['RolloutFailed']))[0] ?? '';
    await s.api.delete(clusterDeployments(s.namespace, failed));
    await s.settledWrites();
    await s.waitFor(second, 'False', 'ChangeHalted');
    s.resumeFlux();
    await s.fleet.editPolicy('p', NONE_FOR_BOB);
    await s.waitFor(second, 'True', 'Succeeded');
  });
});

test('a partially written change is reverted, and does not count towards the concurrency limit', async () => {
  const s = await start('half-written', 1, 12);
  try {
    await s.api.mergePatch(clusterDeployments(s.namespace, 'c-11'), {
      metadata: { annotations: { 'auditpolicy.dev/wave': '1' } },
    });
    await s.pauseFlux();
    await s.operator.stop();
    await s.fleet.editPolicy('p', REQUEST_RULES);
    // Change the ConfigMap but not the values, as if the operator had been killed between the two writes.
    const { uid, generation = 0 } = (await s.fleet.release('c-11')).metadata;
    const content = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Request\n';
    const changes = (await s.configMap('c-11'))?.metadata.annotations?.['auditpolicy.dev/changes'];
    await s.api.mergePatch(configMaps(s.namespace, 'c-11-audit-policy'), {
      metadata: {
        annotations: {
          'auditpolicy.dev/sha256': createHash('sha256').update(content).digest('hex'),
          'auditpolicy.dev/helmrelease-before': `${uid}/${String(generation)}`,
          'auditpolicy.dev/well': 'true',
          'auditpolicy.dev/changes': `${REQUEST}/rolling/${new Date().toISOString()} ${changes ?? ''}`,
        },
      },
      data: { policy: content },
    });
    await s.restartOperator();
    await s.waitFor('c-11', 'False', 'ChangeQueued');
    await s.waitForContent('c-11', 'level: Metadata');
    await eventually(async () => {
      expect(await sample(s, REQUEST)).toEqual({ named: 1, rolling: 1 });
      const reasons = await Promise.all(
        clusterNames(12).map(async (name) => (await s.condition(name))?.reason),
      );
      expect(reasons.filter((reason) => reason === 'ChangeQueued')).toHaveLength(11);
    });
    s.resumeFlux();
    for (const name of clusterNames(12)) await s.waitForHash(name, REQUEST);
  } finally {
    await s.stop();
  }
});

test('a rollout that misses its deadline counts as failed, and another policy may roll out', async () => {
  const s = await start('never-ends', 1, 2);
  const planes = new ControlPlanes(s.api, s.namespace);
  try {
    await s.fleet.createPolicy('other', NONE_FOR_BOB);
    await s.pauseFlux();
    await s.fleet.editPolicy('p', REQUEST_RULES);
    await eventually(async () => expect(await sample(s, REQUEST)).toEqual({ named: 1, rolling: 1 }));
    const [first, second] = (await s.hash('c-00')) === REQUEST ? ['c-00', 'c-01'] : ['c-01', 'c-00'];
    await planes.create(first, 'OtherControlPlane');
    await planes.setRolledOut(first, 'OtherControlPlane', false);
    await time.skipUntil(s, first, 'RolloutFailed');
    await s.waitFor(second, 'False', 'ChangeHalted', 'it has not finished');
    await s.fleet.setReference(second, 'other');
    await eventually(async () => expect(await s.hash(second)).not.toBe(METADATA));
  } finally {
    await s.stop();
  }
});

test('after ten edits during a rollout, each cluster reaches the newest revision in at most two changes', async () => {
  const s = await start('edited-often', 2, 4);
  try {
    await s.pauseFlux();
    const readGenerations = () =>
      Promise.all(
        clusterNames(4).map(async (name) => (await s.fleet.release(name)).metadata.generation ?? 0),
      );
    const before = await readGenerations();
    for (let edit = 0; edit < 9; edit += 1) {
      await s.fleet.editPolicy('p', [
        { level: 'None', users: [`user-${String(edit)}`] },
        { level: 'Metadata' },
      ]);
    }
    await s.fleet.editPolicy('p', REQUEST_RULES);
    s.resumeFlux();
    for (const name of clusterNames(4)) {
      await s.waitForHash(name, REQUEST);
      await s.waitFor(name, 'True', 'Succeeded');
    }
    const after = await readGenerations();
    for (const [index, generation] of after.entries()) {
      expect(generation - (before[index] ?? 0)).toBeLessThanOrEqual(2);
    }
  } finally {
    await s.stop();
  }
});

describe('auditpolicy.dev/propagation', () => {
  let s: Scenario;
  beforeAll(async () => {
    s = await start('propagation', 1, 3);
  });
  afterAll(() => s.stop());

  test('with Hold propagation, an edit reaches neither running nor new clusters, and the policy status reports the hold', async () => {
    await propagate(s, 'Hold');
    await s.fleet.editPolicy('p', REQUEST_RULES);
    for (const name of clusterNames(3)) {
      await s.waitFor(name, 'False', 'ChangeHeld', 'auditpolicy.dev/propagation is Hold');
      expect(await s.hash(name)).toBe(METADATA);
    }
    await s.fleet.createRelease('late');
    await s.fleet.createDeployment('late', { auditPolicy: 'p' });
    await s.waitForHash('late', METADATA);
    await s.waitFor('late', 'False', 'ChangeHeld');
    await eventually(async () => {
      const policy = await s.api.get(auditPolicies(s.namespace, 'p'));
      expect(JSON.stringify(policy.status)).toContain('auditpolicy.dev/propagation is Hold');
    });
  });

  test('with Hold propagation, a deleted ConfigMap is restored with the deployed policy', async () => {
    await s.api.delete(`/api/v1/namespaces/${s.namespace}/configmaps/c-00-audit-policy`);
    await s.waitForContent('c-00', 'level: Metadata\n');
    await s.waitFor('c-00', 'False', 'ChangeHeld');
  });

  test('with Hold propagation, if another writer removes the reference, the operator restores the reference to the deployed policy', async () => {
    await s.api.mergePatch(helmReleases(s.namespace, 'c-01'), { spec: { values: { audit: null } } });
    await s.waitForHash('c-01', METADATA);
    await s.waitFor('c-01', 'False', 'ChangeHeld', `Revision ${METADATA} stays deployed.`);
    await s.waitUntilSettled('c-01');
  });

  test('with Immediate propagation, all clusters are updated at the same time, ignoring the concurrency limit', async () => {
    await s.pauseFlux();
    await propagate(s, 'Immediate');
    for (const name of clusterNames(3)) await s.waitForHash(name, REQUEST);
    s.resumeFlux();
    for (const name of clusterNames(3)) await s.waitFor(name, 'True', 'Succeeded');
    expect((await s.configMap('c-00'))?.metadata.annotations).toMatchObject({
      'auditpolicy.dev/policy': 'p',
    });
  });

  test('an edit that also changes the propagation annotation is rolled out according to the new annotation', async () => {
    await propagate(s, 'Hold');
    await s.api.mergePatch(auditPolicies(s.namespace, 'p'), {
      metadata: { annotations: { 'auditpolicy.dev/propagation': 'Immediate' } },
      spec: { policy: { rules: NONE_FOR_BOB } },
    });
    for (const name of clusterNames(3)) await s.waitFor(name, 'True', 'Succeeded');
    await s.api.mergePatch(auditPolicies(s.namespace, 'p'), {
      metadata: { annotations: { 'auditpolicy.dev/propagation': 'Hold' } },
      spec: { policy: { rules: METADATA_RULES } },
    });
    for (const name of clusterNames(3)) await s.waitFor(name, 'False', 'ChangeHeld');
    expect(await sample(s, METADATA)).toEqual({ named: 0, rolling: 0 });
  });
});

describe('reconcile.fluxcd.io/requestedAt', () => {
  let s: Scenario;
  beforeAll(async () => {
    s = await start('requested', 10, 1);
  });
  afterAll(() => s.stop());

  const requestReconcile = (path: string, value: string) =>
    s.api.mergePatch(path, { metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': value } } });

  test('a reconcile request on a ClusterDeployment makes the operator re-read the objects without writing', async () => {
    const from = await s.settledWrites();
    const exchanges = s.operator.exchanges.length;
    await requestReconcile(clusterDeployments(s.namespace, 'c-00'), '2026-11-21T10:00:00Z');
    await eventually(() => {
      const gets = s.operator.exchanges
        .slice(exchanges)
        .filter(({ method, isStream }) => method === 'GET' && !isStream);
      expect(gets.map(({ path }) => path.split('/').slice(-2).join('/')).toSorted()).toEqual([
        'clusterauditpolicies/p',
        'configmaps/c-00-audit-policy',
        'helmreleases/c-00',
      ]);
    });
    await s.settledWrites();
    expect(s.writesSince(from)).toEqual([]);
  });

  test('a reconcile request on a policy is acknowledged in its status', async () => {
    await requestReconcile(auditPolicies(s.namespace, 'p'), '2026-11-21T10:00:01Z');
    await eventually(async () => {
      const policy = await s.api.get(auditPolicies(s.namespace, 'p'));
      expect(policy.status?.lastHandledReconcileAt).toBe('2026-11-21T10:00:01Z');
    });
  });
});

test('an edit rolls out in waves after a hold or a pause has ended', async () => {
  const s = await start('released', 10, 4);
  const annotate = (path: string, annotations: Record<string, string | null>) =>
    s.api.mergePatch(path, { metadata: { annotations } });
  const policy = auditPolicies(s.namespace, 'p');
  try {
    for (const name of ['c-02', 'c-03'])
      await annotate(clusterDeployments(s.namespace, name), { 'auditpolicy.dev/wave': '1' });
    await annotate(policy, { 'auditpolicy.dev/soak': '30m', 'auditpolicy.dev/propagation': 'Hold' });
    await s.fleet.editPolicy('p', REQUEST_RULES);
    for (const name of clusterNames(4)) await s.waitFor(name, 'False', 'ChangeHeld');
    await annotate(policy, { 'auditpolicy.dev/propagation': null });
    for (const name of ['c-00', 'c-01']) await s.waitForHash(name, REQUEST);
    for (const name of ['c-02', 'c-03']) {
      await s.waitFor(name, 'False', 'ChangeQueued', 'Wave 1 waits');
      expect(await s.hash(name)).toBe(METADATA);
    }
    await annotate(policy, { 'auditpolicy.dev/paused': 'true' });
    await s.fleet.editPolicy('p', NONE_FOR_BOB);
    for (const name of clusterNames(4)) await s.waitFor(name, 'False', 'Paused');
    await annotate(policy, { 'auditpolicy.dev/paused': null });
    for (const name of ['c-02', 'c-03']) {
      await s.waitFor(name, 'False', 'ChangeQueued', 'Wave 1 waits');
      expect(await s.hash(name)).toBe(METADATA);
    }
  } finally {
    await s.stop();
  }
});
