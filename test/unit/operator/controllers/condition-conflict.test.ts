import type { Condition } from '../../../../src/api/condition.ts';
import { ConditionConflict } from '../../../../src/operator/controllers/cluster/condition-conflict.ts';
import { deployment } from '../plan/fixtures.ts';

const MINUTE = 60_000;
const bare = deployment();
const { key } = bare;

const word = (message: string): Condition => ({
  type: 'ClusterAuditPolicyReady',
  status: 'True',
  reason: 'Succeeded',
  message,
  lastTransitionTime: '2026-11-01T12:00:00Z',
});
const OURS = word('ours');
const THEIRS = word('');

function contest() {
  const rests: number[] = [];
  const it = new ConditionConflict((_deployment, _losses, restMs) => rests.push(restMs));
  /** Writes the operator's condition at `at`, and replaces it a second later. Returns whether the operator would write it again. */
  const round = (at: number, ours: Condition = OURS): boolean => {
    it.written(bare, ours, at);
    return it.seen({ ...bare, condition: THEIRS }, at + 1000).condition === THEIRS;
  };
  return { it, rests, round };
}

test('a condition that another writer replaces is written three times, then rests for five minutes', () => {
  const { it, rests, round } = contest();
  expect([round(0), round(2000), round(4000)]).toEqual([true, true, false]);
  expect(rests).toEqual([5 * MINUTE]);
  expect(it.seen({ ...bare, condition: THEIRS }, 6000).condition).toBe(OURS);
  expect(it.restMs(key, 6000)).toBe(5 * MINUTE - 1000);
});

test('each rest is twice as long as the previous rest, up to an hour', () => {
  const { it, rests, round } = contest();
  let at = 0;
  for (let i = 0; i < 9; i += 1) {
    round(at);
    at += 2000 + (it.restMs(key, at + 1000) ?? 0);
    expect(it.seen({ ...bare, condition: THEIRS }, at).condition).toBe(THEIRS);
  }
  expect(rests.map((ms) => ms / MINUTE)).toEqual([5, 10, 20, 40, 60, 60, 60]);
});

test('a replaced condition counts once, however often the cluster is read', () => {
  const { it, rests, round } = contest();
  round(0);
  for (let i = 1; i < 9; i += 1) it.seen({ ...bare, condition: THEIRS }, i * 1000);
  expect(rests).toEqual([]);
});

test('a condition that lasted ten minutes resets the count', () => {
  const { it, rests, round } = contest();
  for (const at of [0, 2000]) round(at);
  it.written(bare, OURS, 4000);
  it.seen({ ...bare, condition: THEIRS }, 4000 + 10 * MINUTE);
  expect(rests).toEqual([]);
  round(5000 + 10 * MINUTE);
  expect(rests).toEqual([]);
  round(6000 + 10 * MINUTE);
  expect(rests).toHaveLength(1);
});

test('a new condition is written although the old condition rests', () => {
  const { it, rests, round } = contest();
  for (const at of [0, 2000, 4000]) round(at);
  expect(round(6000, word('new'))).toBe(true);
  expect(it.restMs(key, 6000)).toBeUndefined();
  expect(rests).toHaveLength(1);
});

test('a removal rests as well, after another writer has restored its condition three times', () => {
  const { it } = contest();
  for (const at of [0, 2000, 4000]) {
    it.written(bare, undefined, at);
    it.seen({ ...bare, condition: THEIRS }, at + 1000);
  }
  expect(it.seen({ ...bare, condition: THEIRS }, 6000)).not.toHaveProperty('condition');
});

test('a condition that another writer removes three times rests as well', () => {
  const { it } = contest();
  for (const at of [0, 2000, 4000]) {
    it.written(bare, OURS, at);
    it.seen(bare, at + 1000);
  }
  expect(it.seen(bare, 6000).condition).toBe(OURS);
});

test('a condition that still stands is read unchanged, and a forgotten cluster has no rest', () => {
  const { it, round } = contest();
  const standing = { ...bare, condition: { ...OURS, lastTransitionTime: '2026-11-02T00:00:00Z' } };
  for (const at of [0, 2000, 4000]) round(at);
  expect(it.seen(standing, 5000)).toBe(standing);
  it.forget(key);
  expect(it.seen({ ...bare, condition: THEIRS }, 6000).condition).toBe(THEIRS);
  expect(it.restMs(key, 6000)).toBeUndefined();
});
