import * as fs from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { buildEvent } from '../../collectors/large-events.ts';
import { POD_LOG, Rig, toRecords } from './rig.ts';

/** Plays steps on a log whose writer keeps its file open, as kube-apiserver does. Only a step that says so lets the shipper run. */
async function play(steps: string) {
  using rig = new Rig();
  const locate = (name: string) => join(rig.root, 'logs', name);
  let descriptor = fs.openSync(locate('audit.log'), 'a');
  const written: string[] = [];
  const reopen = (flags: string) => {
    fs.closeSync(descriptor);
    descriptor = fs.openSync(locate('audit.log'), flags);
  };
  const actions: Record<string, (a: string, b: string) => unknown> = {
    write: () => fs.writeSync(descriptor, `${written[written.push(buildEvent(`${written.length}`)) - 1]}\n`),
    reopen: () => reopen('a'),
    reopenWithoutAppend: () => reopen('w'),
    ship: () => rig.ship(),
    kill: () => rig.kill(),
    move: (from, to) => fs.renameSync(locate(from), locate(to)),
    copy: (from, to) => fs.copyFileSync(locate(from), locate(to)),
    gzip: (name) => fs.writeFileSync(locate(`${name}.gz`), gzipSync(fs.readFileSync(locate(name)))),
    create: (name) => fs.writeFileSync(locate(name), ''),
    line: (name) => fs.writeFileSync(locate(name), '\n'),
    forget: () => {
      fs.rmSync(rig.state.folder, { recursive: true });
      rig.stored.length = 0;
      rig.kill();
    },
    age: (name) => fs.utimesSync(locate(name), 1, 1),
    truncate: (name) => fs.truncateSync(locate(name)),
    delete: (name) => fs.rmSync(locate(name)),
    acknowledge: () => fs.rmSync(join(rig.state.folder, 'gaps'), { recursive: true }),
  };
  for (const [action, a, b] of `write, ship, ${steps}`.split(', ').map((step) => step.split(' ')))
    await actions[action!]!(a!, b!);
  const isShipped = await rig.catchUp();
  fs.closeSync(descriptor);
  const missing = written.filter((line) => !rig.stored.includes(line)).length;
  return {
    missing,
    extra: rig.stored.length - written.length + missing,
    gaps: rig.state.counts.gaps,
    isShipped,
  };
}

const BACKUP = 'audit-2027-01-09T10-00-00.000.log';
const LOGROTATE = 'move audit.log audit.log.1, create audit.log';

test.each([
  'delete audit.log, ship, write, ship, write',
  `move audit.log ${BACKUP}, reopen, write, ship, delete audit.log, ship, write`,
  'delete audit.log, ship, write, ship, reopen, write, ship, write, ship, kill',
  `${LOGROTATE}, ship, write, ship, delete audit.log.1, ${LOGROTATE}, ship, write`,
  `${LOGROTATE}, ship, write, ship, kill, write, ship, write`,
  `kill, ${LOGROTATE}, write, ship, write`,
  `kill, age audit.log, ${LOGROTATE}, reopen, write, move audit.log.1 audit.log.2, ${LOGROTATE}, ship, write`,
  `${LOGROTATE}, write, forget, ship, write, ship, kill, write`,
  `${LOGROTATE}, write, move audit.log ${BACKUP}, reopen, write`,
  'copy audit.log edited, move edited audit.log, ship, write, ship, write',
  `move audit.log ${BACKUP}, reopen, gzip ${BACKUP}, delete ${BACKUP}, ship, kill, write`,
])('every event arrives once after: %s', async (steps) => {
  expect(await play(steps)).toEqual({ missing: 0, extra: 0, gaps: 0, isShipped: true });
});

test.each([
  ['write, copy audit.log audit.log.1, truncate audit.log, ship, write', 0],
  ['write, gzip audit.log, move audit.log.gz audit.log.1.gz, truncate audit.log, write, write', 0],
  ['write, truncate audit.log, write, write', 1],
  ['delete audit.log, ship, kill, write', 1],
  ['delete audit.log, line audit.log, ship, kill, write', 1],
  ['copy audit.log edited, move edited audit.log, ship, kill, write', 1],
  [`kill, ${LOGROTATE}, gzip audit.log.1, delete audit.log.1, write`, 1],
  ['kill, write, copy audit.log audit.log.1, write, truncate audit.log, write', 1],
  [`move audit.log ${BACKUP}, reopen, write, ship, kill, delete audit.log, create audit.log, write`, 1],
])('the log has a gap, and does not count as shipped, after: %s', async (steps, missing) => {
  expect(await play(steps)).toEqual({ missing, extra: 0, gaps: 1, isShipped: false });
});

test('if the writer keeps its offset, each truncation is a gap, and the store gets no zeros', async () => {
  const truncation = 'truncate audit.log, write, ship, ';
  const steps = `move audit.log audit.log.1, reopenWithoutAppend, ${'write, ship, '.repeat(3)}${truncation.repeat(3)}write`;
  expect(await play(steps)).toEqual({ missing: 0, extra: 0, gaps: 3, isShipped: false });
});

test('an empty log beside a compressed copy does not count as shipped', async () => {
  const steps = `${LOGROTATE}, gzip audit.log.1, delete audit.log.1, forget, write`;
  expect(await play(steps)).toMatchObject({ missing: 2, isShipped: false });
});

test.each([
  ['truncate audit.log, ship, kill, write', false],
  ['truncate audit.log, ship, acknowledge, write', true],
  ['kill, delete audit.log, ship, acknowledge', false],
])('only an acknowledged gap in a readable log counts as shipped: %s', async (steps, isShipped) => {
  expect(await play(steps)).toMatchObject({ gaps: 1, isShipped });
});

test('a gap can be acknowledged again after a user has deleted the whole folder', async () => {
  const gap = 'truncate audit.log, ship, acknowledge, write, ship, ';
  expect(await play(`${gap}${gap}write`)).toMatchObject({ gaps: 2, isShipped: true });
});

test("the log of a Pod's earlier container can vanish during a reboot", async () => {
  using rig = new Rig(POD_LOG);
  const log = join(rig.root, 'logs', POD_LOG);
  rig.write(...toRecords(buildEvent('first')));
  fs.writeFileSync(log.replace('0.log', '1.log'), toRecords(buildEvent('second'))[0]!);
  await rig.ship();
  rig.kill();
  fs.rmSync(log);
  expect([await rig.catchUp(), rig.stored.length, rig.state.counts.gaps]).toEqual([true, 2, 0]);
});

test('a kill during a long pass repeats at most a few megabytes', async () => {
  using rig = new Rig();
  const lines = Array.from({ length: 200 }, (_, index) =>
    buildEvent(`${index}`, { userAgent: 'a'.repeat(100_000) }),
  );
  rig.write(`${lines.join('\n')}\n`);
  await rig.copier.copy();
  rig.kill();
  await rig.ship();
  expect(new Set(rig.stored)).toEqual(new Set(lines));
  expect(rig.stored.length).toBeLessThan(235);
});
