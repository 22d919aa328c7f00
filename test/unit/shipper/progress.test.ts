import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findLogs } from '../../../src/shipper/find-logs.ts';
import { readShippedMs } from '../../../src/shipper/progress.ts';
import { ACCEPTED, Rig } from './rig.ts';

/** Reports whether a guard whose hold begins now would let go. */
async function catchesUp(rig: Rig): Promise<boolean> {
  const startMs = Date.now();
  for (let pass = 0; pass < 3; pass++) await rig.ship();
  return Math.round(readShippedMs(rig.state.folder)) >= startMs;
}

test.each([
  ['accepts the events', ACCEPTED, true],
  ['is down', { result: 'rejected', reason: '503' } as const, false],
  ['has kept only some events', { result: 'partial', reason: 'some' } as const, false],
])('the log counts as shipped only if the store has it: the store %s', async (_, answer, isShipped) => {
  using rig = new Rig();
  rig.answer = () => answer;
  rig.write('{}\n');
  expect(await catchesUp(rig)).toBe(isShipped);
});

test('deleting the set-aside events ends the hold', async () => {
  using rig = new Rig();
  rig.answer = () => ({ result: 'partial', reason: 'some' });
  rig.write('{}\n');
  await rig.ship();
  for (const { id } of rig.state.setAside.segments) rmSync(join(rig.root, `state/set-aside/at-${id}.log`));
  expect(await catchesUp(rig)).toBe(true);
});

test('events that a full disk keeps in their file are not shipped', async () => {
  using rig = new Rig();
  rig.freeShare = () => 0.18;
  rig.write(`${JSON.stringify({ text: 'a'.repeat(100_000) })}\n`.repeat(120));
  await rig.copier.copy();
  while ((await rig.sender.sendNext()) !== 'idle');
  await rig.copier.copy();
  expect([rig.stored.length < 120, readShippedMs(rig.state.folder)]).toEqual([true, 0]);
});

test("a log's own path selects its rotated files, and no other log of its folder", () => {
  using rig = new Rig();
  rig.rotate();
  writeFileSync(join(rig.root, 'logs/auth.log'), '');
  const log = join(rig.root, 'logs/audit.log');
  expect([...findLogs(log, 'node-1')].map(([path, paths]) => [path, paths.length])).toEqual([[log, 2]]);
});

test('a log that is no longer selected does not keep the others from counting as shipped', async () => {
  using rig = new Rig();
  writeFileSync(join(rig.root, 'logs/other.log'), 'text\n');
  rig.write('{}\n');
  await rig.ship();
  rig.source = 'logs/audit.log';
  rig.kill();
  expect(await catchesUp(rig)).toBe(true);
});
