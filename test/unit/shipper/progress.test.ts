import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findLogs } from '../../../src/shipper/find-logs.ts';
import { readShippedMs } from '../../../src/shipper/progress.ts';
import { ACCEPTED, Rig } from './rig.ts';

const DOWN = { result: 'rejected', reason: '503' } as const;

test.each([
  ['accepts the events', ACCEPTED, true],
  ['is down', DOWN, false],
  ['has kept only some events', { result: 'partial', reason: 'some' } as const, false],
])('the log counts as shipped only if the store has it: the store %s', async (_, answer, isShipped) => {
  using rig = new Rig();
  rig.answer = () => answer;
  rig.write('{}\n');
  expect(await rig.catchUp()).toBe(isShipped);
});

test('deleting the set-aside events ends the hold', async () => {
  using rig = new Rig();
  rig.answer = () => ({ result: 'partial', reason: 'some' });
  rig.write('{}\n');
  await rig.ship();
  for (const { id } of rig.state.setAside.segments) rmSync(join(rig.root, `state/set-aside/at-${id}.log`));
  expect(await rig.catchUp()).toBe(true);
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
  expect(await rig.catchUp()).toBe(true);
});

describe('with a clock that the test sets', () => {
  const setClock = (ms: number) => jest.spyOn(Date, 'now').mockReturnValue(ms);
  afterEach(() => jest.restoreAllMocks());

  test('a store that stays one batch behind has the log up to the time of its last batch', async () => {
    using rig = new Rig();
    rig.answer = () => DOWN;
    for (const ms of [1000, 2000]) {
      setClock(ms);
      rig.write('{}\n');
      await rig.ship();
    }
    rig.answer = () => ACCEPTED;
    await rig.sender.sendNext();
    await rig.copier.copy();
    expect([rig.stored.length, readShippedMs(rig.state.folder)]).toEqual([1, 1000]);
  });

  test('after a restart with an earlier clock, unsent events are not shipped', async () => {
    using rig = new Rig();
    rig.answer = () => DOWN;
    for (const ms of [2000, 1000]) {
      setClock(ms);
      rig.kill();
      rig.write('{}\n');
      await rig.ship(1);
    }
    expect(readShippedMs(rig.state.folder)).toBe(0);
  });
});

test('while a folder cannot be listed, its log is not shipped, and keeps its position', async () => {
  using rig = new Rig();
  const [folder, moved] = [join(rig.root, 'logs'), join(rig.root, 'moved')];
  rig.write('{}\n');
  await rig.copier.copy();
  renameSync(folder, moved);
  writeFileSync(folder, '');
  await rig.ship();
  rmSync(join(rig.state.folder, 'shipped'));
  await rig.catchUp();
  expect(readShippedMs(rig.state.folder)).toBe(0);
  rmSync(folder);
  renameSync(moved, folder);
  expect([await rig.catchUp(), rig.stored]).toEqual([true, ['{}']]);
});

test('given-up events are not shipped before they have been read again and sent', async () => {
  using rig = new Rig();
  rig.write(`${JSON.stringify({ text: 'a'.repeat(100_000) })}\n`.repeat(100));
  await rig.copier.copy();
  rig.freeShare = () => 0.15;
  await rig.copier.copy();
  while ((await rig.sender.sendNext()) !== 'idle');
  await rig.copier.copy();
  expect([rig.stored.length < 100, readShippedMs(rig.state.folder)]).toEqual([true, 0]);
});
