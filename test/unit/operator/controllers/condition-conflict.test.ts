import type { Condition } from '../../../../src/api/condition.ts';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { ConditionConflict } from '../../../../src/operator/controllers/cluster/condition-conflict.ts';
import { ControllerMemory } from '../../../../src/operator/controllers/cluster/memory.ts';
import { deployment } from '../plan/fixtures.ts';

const MINUTE = 60_000;
const bare = deployment();
const { key } = bare;

const buildCondition = (message: string): Condition => ({
  type: 'ClusterAuditPolicyReady',
  status: 'True',
  reason: 'Succeeded',
  message,
  lastTransitionTime: '2026-11-01T12:00:00Z',
});
const OURS = buildCondition('ours');
const THEIRS = buildCondition('');

function setUp() {
  const backoffs: number[] = [];
  const memory = new ControllerMemory(new ClusterStore());
  const conflict = new ConditionConflict(memory, (_deployment, _losses, backoffMs) =>
    backoffs.push(backoffMs),
  );
  /** Writes the operator's condition at time `at`, and overwrites it a second later. Returns whether the operator would rewrite it. */
  const round = (at: number, ours: Condition = OURS): boolean => {
    conflict.recordWrite(bare, ours, at);
    return conflict.observe({ ...bare, condition: THEIRS }, at + 1000).condition === THEIRS;
  };
  return { memory, conflict, backoffs, round };
}

test('the operator backs off for five minutes after its condition is overwritten three times', () => {
  const { conflict, backoffs, round } = setUp();
  expect([round(0), round(2000), round(4000)]).toEqual([true, true, false]);
  expect(backoffs).toEqual([5 * MINUTE]);
  expect(conflict.observe({ ...bare, condition: THEIRS }, 6000).condition).toBe(OURS);
  expect(conflict.getBackoffMs(key, 6000)).toBe(5 * MINUTE - 1000);
});

test('the back-off for an overwritten condition doubles each time, up to an hour', () => {
  const { conflict, backoffs, round } = setUp();
  let at = 0;
  for (let i = 0; i < 9; i += 1) {
    round(at);
    at += 2000 + (conflict.getBackoffMs(key, at + 1000) ?? 0);
    expect(conflict.observe({ ...bare, condition: THEIRS }, at).condition).toBe(THEIRS);
  }
  expect(backoffs.map((ms) => ms / MINUTE)).toEqual([5, 10, 20, 40, 60, 60, 60]);
});

test('each overwrite is counted once, no matter how often the cluster is reconciled', () => {
  const { conflict, backoffs, round } = setUp();
  round(0);
  for (let i = 1; i < 9; i += 1) conflict.observe({ ...bare, condition: THEIRS }, i * 1000);
  expect(backoffs).toEqual([]);
});

test('the overwrite count resets once the condition has not been overwritten for ten minutes', () => {
  const { conflict, backoffs, round } = setUp();
  for (const at of [0, 2000]) round(at);
  conflict.recordWrite(bare, OURS, 4000);
  conflict.observe({ ...bare, condition: THEIRS }, 4000 + 10 * MINUTE);
  expect(backoffs).toEqual([]);
  round(5000 + 10 * MINUTE);
  expect(backoffs).toEqual([]);
  round(6000 + 10 * MINUTE);
  expect(backoffs).toHaveLength(1);
});

test('a new condition is written even during the back-off for the old condition', () => {
  const { conflict, backoffs, round } = setUp();
  for (const at of [0, 2000, 4000]) round(at);
  expect(round(6000, buildCondition('new'))).toBe(true);
  expect(conflict.getBackoffMs(key, 6000)).toBeUndefined();
  expect(backoffs).toHaveLength(1);
});

test('the operator backs off after another writer restores a removed condition three times', () => {
  const { conflict } = setUp();
  for (const at of [0, 2000, 4000]) {
    conflict.recordWrite(bare, undefined, at);
    conflict.observe({ ...bare, condition: THEIRS }, at + 1000);
  }
  expect(conflict.observe({ ...bare, condition: THEIRS }, 6000)).not.toHaveProperty('condition');
});

test("the operator backs off after another writer removes the operator's condition three times", () => {
  const { conflict } = setUp();
  for (const at of [0, 2000, 4000]) {
    conflict.recordWrite(bare, OURS, at);
    conflict.observe(bare, at + 1000);
  }
  expect(conflict.observe(bare, 6000).condition).toBe(OURS);
});

test('an intact condition is returned unchanged, and deleting a cluster clears its back-off', () => {
  const { memory, conflict, round } = setUp();
  const standing = { ...bare, condition: { ...OURS, lastTransitionTime: '2026-11-02T00:00:00Z' } };
  for (const at of [0, 2000, 4000]) round(at);
  expect(conflict.observe(standing, 5000)).toBe(standing);
  memory.forgetIfDeleted(key);
  expect(conflict.observe({ ...bare, condition: THEIRS }, 6000).condition).toBe(THEIRS);
  expect(conflict.getBackoffMs(key, 6000)).toBeUndefined();
});
