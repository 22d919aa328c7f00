import * as kinds from '../../../src/api/kinds.ts';
import { historyName } from '../../../src/api/names.ts';
import { buildCoverage } from '../../../src/cli/fleet/audit-coverage/coverage.ts';
import { describeNodes } from '../../../src/cli/fleet/state/periods.ts';
import { readStoredRevision } from '../../../src/operator/plan/objects/revision.ts';
import type { Traits } from '../cluster.ts';
import { playHistory } from '../history.ts';
import { mergePatch } from '../memory-api.ts';
import { toPath } from '../model.ts';
import { readPast } from '../period-invariants.ts';
import { REBUILDS } from '../rebuild.ts';
import { Scenario } from '../scenario.ts';

const PATHS: [string, Partial<Traits>][] = [
  ['Flux', { hasDependency: true }],
  ['KCM', { hasKcm: true }],
  ['a ClusterClass', { hasClass: true }],
  ['injection', { injection: 'vendor HelmRelease' }],
];

const readPeriods = async (s: Scenario) => (await readPast(s.model))[0]!.periods.map(({ period }) => period);
const toMinutes = (from: string | null, until: string | null) =>
  (Date.parse(until!) - Date.parse(from!)) / 60_000;

/** Every revision of the model records one user, so the minimum that asks for B's user passes B alone. */
async function judge(s: Scenario, users: string[], sinceMs: number) {
  const minimum = { policy: { rules: [{ level: 'Metadata' as const, users }] }, reasons: ['a user'] };
  return buildCoverage([minimum], await readPast(s.model), s.model.clock.now(), sinceMs).rows[0]!.verdict;
}

async function rollOut(s: Scenario, revision: string): Promise<void> {
  s.edit(revision);
  await s.passUntil(() => s.written('edge') === revision && s.hasArrived('edge'));
}

describe.each(PATHS)('with %s', (_, traits) => {
  const FLEET = { edge: { traits } };

  test('a stalled update is a period with mixed nodes, from its start to its end', () =>
    Scenario.play(FLEET, async (s) => {
      await s.pass(10);
      s.cluster('edge').cannotDrainUntil = s.model.now + 20;
      const startMs = s.model.clock.now();
      await rollOut(s, 'B');
      const endMs = s.model.clock.now();
      await s.pass(5);
      const periods = await readPeriods(s);
      const mixed = periods.filter(({ hashes }) => hashes.length === 2);
      expect(new Set(mixed.map(({ hashes }) => hashes.join()))).toEqual(
        new Set([`${s.hash('B')},${s.hash('A')}`]),
      );
      expect(Date.parse(mixed.at(-1)!.from!) - startMs).toBeLessThan(60_000);
      expect(toMinutes(mixed.at(-1)!.from, mixed[0]!.until)).toBeGreaterThanOrEqual(20);
      expect(periods[0]).toMatchObject({
        from: mixed[0]!.until,
        hashes: [s.hash('B')],
        evidence: 'confirmed',
      });
      expect(await judge(s, ['B'], endMs)).toBe('Pass');
      expect(await judge(s, ['B'], endMs - 5 * 60_000)).toBe('Fail');
    }));

  test('updates and a restart leave no gap', () =>
    Scenario.play(FLEET, async (s) => {
      await rollOut(s, 'B');
      await s.model.kill();
      s.model.start();
      await rollOut(s, 'A');
      expect((await readPeriods(s)).slice(0, -2).map(describeNodes)).toEqual([
        'on all nodes',
        'mixed nodes (updating)',
        'on all nodes',
        'mixed nodes (updating)',
        'on all nodes',
      ]);
    }));

  test('the time before the first record never passes', () =>
    Scenario.play(FLEET, async (s) => {
      await s.pass(2);
      expect(await judge(s, ['A'], s.model.clock.now() - 60_000)).toBe('Pass');
      expect(await judge(s, ['A'], 0)).toBe('Not verified');
    }));

  test.each(REBUILDS)('a rebuild of the %s adds to the history', (kind) =>
    Scenario.play(FLEET, async (s) => {
      await rollOut(s, 'B');
      const before = (await readPeriods(s)).slice(1);
      await s.rebuild('edge', kind, 30);
      await s.passUntil(() => s.hasArrived('edge'));
      const periods = await readPeriods(s);
      expect(periods.slice(-before.length)).toEqual(before);
      const gap = periods.find(({ state }) => state === 'deleted')!;
      expect(toMinutes(gap.from, gap.until)).toBeGreaterThanOrEqual(30);
      expect(periods[0]).toMatchObject({ hashes: [s.hash('B')], evidence: 'confirmed' });
    }),
  );

  test('the record of an earlier release opens with unknown starts', () =>
    Scenario.play(FLEET, async (s) => {
      await rollOut(s, 'B');
      const [done, , first] = await readPeriods(s);
      await s.model.kill();
      s.model.api.remove(toPath(kinds.CONTROLLER_REVISIONS, { namespace: 'ns', name: historyName('edge') }));
      const writes = s.model.api.writes.length;
      s.model.start();
      await s.pass(5);
      expect((await readPeriods(s)).slice(0, 3)).toMatchObject([
        { from: done!.from, hashes: [s.hash('B')] },
        { from: null, until: done!.from, hashes: [s.hash('B'), s.hash('A')] },
        { from: first!.from, until: null, hashes: [s.hash('A')] },
      ]);
      expect(s.model.api.writes.slice(writes)).toEqual([]);
    }));
});

test('every revision that the history names stays stored, beyond the limit and the rollout record', () =>
  Scenario.play({ edge: { traits: { minutes: 0 } } }, async (s) => {
    for (let edit = 0; edit < 32; edit += 1) await rollOut(s, `edit ${edit}`);
    const { periods } = (await readPast(s.model))[0]!;
    const revisions = periods.flatMap((each) => each.revisions);
    expect(new Set(revisions.map(({ hash }) => hash)).size).toBe(33);
    expect(revisions.filter(({ policy }) => policy === undefined)).toEqual([]);
    // As before, a return skips the check for gaps only for the running revision and ten unused ones.
    await s.pass(1);
    const stored = [...s.model.api.objects].filter(([path]) => /\/audit-policy-\w{64}$/.test(path));
    expect(stored.filter(([, object]) => !readStoredRevision(object).isUndelivered)).toHaveLength(11);
  }));

test('a cluster that keeps its policy after losing the reference still passes', () =>
  Scenario.play({ edge: {} }, async (s) => {
    const path = toPath(kinds.CLUSTER_DEPLOYMENTS, s.cluster('edge'));
    s.model.api.put(path, mergePatch(s.model.api.objects.get(path), { spec: { auditPolicy: null } }));
    await s.model.pass();
    expect(s.condition('edge').reason).toBe('PolicyRequired');
    expect(await judge(s, ['A'], s.model.clock.now() - 60_000)).toBe('Pass');
  }));

test('the time without a ClusterDeployment never passes, but the time before it does', () =>
  Scenario.play({ edge: {} }, async (s) => {
    await s.pass(10);
    const path = toPath(kinds.CLUSTER_DEPLOYMENTS, s.cluster('edge'));
    const saved = s.model.api.objects.get(path);
    const prunedMs = s.model.clock.now();
    s.model.api.remove(path);
    for (let minute = 0; minute < 30; minute += 1) await s.model.pass();
    s.model.api.put(path, mergePatch(saved, { metadata: { uid: 'second' }, status: null }));
    await s.pass(5);
    const [, gap, before] = await readPeriods(s);
    expect([gap!.evidence, before!.evidence]).toEqual(['unknown', 'confirmed']);
    expect(Math.abs(Date.parse(gap!.from!) - prunedMs)).toBeLessThan(60_000);
    expect(await judge(s, ['A'], prunedMs)).toBe('Not verified');
    expect(await judge(s, ['A'], s.model.clock.now() - 60_000)).toBe('Pass');
  }));

test('a history has two owners, so that it survives the deletion of either', () =>
  Scenario.play({ edge: { traits: { hasClass: true } } }, async (s) => {
    await s.pass(1);
    const path = toPath(kinds.CONTROLLER_REVISIONS, { namespace: 'ns', name: historyName('edge') });
    expect(s.model.api.objects.get(path)).toMatchObject({
      metadata: { ownerReferences: [{ kind: 'ClusterDeployment' }, { kind: 'Cluster' }] },
    });
  }));

test('a time in which the API servers had the policy but no log never passes', () =>
  Scenario.play({ edge: {} }, async (s) => {
    await s.pass(10);
    const sinceMs = s.model.clock.now();
    s.cluster('edge').editControlPlane(s.hash('A'), false);
    for (let minute = 0; minute < 20; minute += 1) await s.model.pass();
    s.cluster('edge').repairControlPlane();
    for (let minute = 0; minute < 30; minute += 1) await s.model.pass();
    expect(await judge(s, ['A'], s.model.clock.now() - 60_000)).toBe('Pass');
    expect(await judge(s, ['A'], sinceMs)).toBe('Not verified');
  }));

test('a period without a policy outlasts the ConfigMap, and fails', () =>
  Scenario.play({ edge: {} }, async (s) => {
    await s.pass(1);
    const sinceMs = s.model.clock.now();
    s.model.editDeployment('edge', { policy: undefined });
    await s.passUntil(() => s.model.history(s.cluster('edge'))[0] === undefined);
    s.model.editDeployment('edge', { policy: 'p' });
    await s.passUntil(() => s.written('edge') === 'A' && s.hasArrived('edge'));
    expect((await readPeriods(s)).map(describeNodes).slice(0, 5)).toEqual([
      'on all nodes',
      'not known (updating)',
      'no policy',
      'some nodes without a policy (updating)',
      'on all nodes',
    ]);
    expect(await judge(s, ['A'], sinceMs)).toBe('Fail');
  }));

test.each([
  ['is up', false, expect.any(String) as unknown],
  ['is down', true, null],
])(
  'if another writer removes the audit flags while the operator %s, the gap begins no later',
  (_, isDown, from) =>
    Scenario.play({ edge: {} }, async (s) => {
      await s.pass(10);
      if (isDown) await s.model.kill();
      s.cluster('edge').editControlPlane('none', true);
      for (let minute = 0; minute < 20; minute += 1) await s.model.pass();
      s.model.start();
      await s.model.pass();
      expect((await readPeriods(s))[0]).toMatchObject({ state: 'notConsumed', evidence: 'unknown', from });
    }),
);

test('the random histories give the periods many claims and passes to check', async () => {
  const totals = { claims: 0, passes: 0 };
  for (const seed of [2, 3]) await playHistory(seed, { onPeriod: (what) => (totals[what] += 1) });
  expect(totals.claims).toBeGreaterThan(500);
  expect(totals.passes).toBeGreaterThan(3);
});
