import { mkdirSync, readdirSync, rmSync, statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32, gzipSync } from 'node:zlib';
import { LogFile } from '../../../src/shipper/log-file.ts';
import { LogReader } from '../../../src/shipper/log-reader.ts';
import { buildEvent } from '../../collectors/large-events.ts';
import { POD_LOG, Rig, toRecords } from './rig.ts';

const [A, B, C] = ['a', 'b', 'c'].map((id) => buildEvent(id)) as [string, string, string];

/** Writes 200 events of 100 KB. */
function writeBacklog(rig: Rig): string[] {
  const lines = Array.from({ length: 200 }, (_, index) =>
    buildEvent(`${index}`, { userAgent: 'a'.repeat(100_000) }),
  );
  rig.write(`${lines.join('\n')}\n`);
  return lines;
}

test('a restart after a rotation and a compression repeats nothing', async () => {
  using rig = new Rig();
  rig.write(`${A}\n`);
  await rig.ship();
  rig.write(`${B}\n`);
  rig.rotate();
  rig.compress();
  rig.write(`${A}\n${C}\n`);
  rig.kill();
  await rig.ship();
  expect(rig.stored).toEqual([A, B, A, C]);
});

test.each([
  [false, 0],
  [true, 1],
])(
  'if the rotated files are deleted while the shipper is down: %s, it counts %d gaps',
  async (isDeleted, gaps) => {
    using rig = new Rig();
    rig.write(`${A}\n`);
    await rig.ship();
    rig.kill();
    rig.rotate();
    if (isDeleted) rig.deleteRotated();
    rig.write(`${B}\n`);
    await rig.ship();
    expect([rig.stored, rig.state.counts.gaps]).toEqual([[A, B], gaps]);
  },
);

test('a truncated file is read from its beginning', async () => {
  using rig = new Rig();
  rig.write(`${A}\n${B}\n`);
  await rig.ship();
  truncateSync(join(rig.root, 'logs/audit.log'));
  rig.write(`${C}\n`);
  await rig.ship();
  expect(rig.stored).toEqual([A, B, C]);
});

test('a file that is being compressed is sent once', async () => {
  using rig = new Rig();
  const rotated = join(rig.root, 'logs/audit-2026-12-01T09-00-00.000.log');
  writeFileSync(rotated, `${A}\n`);
  writeFileSync(`${rotated}.gz`, gzipSync(`${A}\n`));
  await rig.ship();
  expect(rig.stored).toEqual([A]);
});

test('a pass that a rotation overtakes copies nothing, and has not reached the end', async () => {
  using rig = new Rig();
  const log = join(rig.root, 'logs/audit.log');
  const [reader, copied] = [new LogReader(log), [] as Buffer[]];
  const ignore = () => undefined;
  const sink = {
    hasRoom: () => true,
    append: (lines: Buffer[]) => copied.push(...lines),
    pause: () => Promise.resolve(),
    onGap: ignore,
  };
  await reader.copy([log], () => [log], sink);
  rig.rotate();
  rig.write(`${A}\n`);
  await reader.copy([log], () => readdirSync(dirname(log)).map((name) => join(dirname(log), name)), sink);
  reader.close();
  expect([copied, reader.isAtEnd]).toEqual([[], false]);
});

test("the unfinished last event of a deleted Pod's log is sent", async () => {
  using rig = new Rig(POD_LOG);
  rig.write(toRecords(A, 50)[0]!);
  await rig.ship();
  rmSync(join(rig.root, 'logs'), { recursive: true });
  await rig.ship();
  expect(rig.stored).toEqual([A.slice(0, 50)]);
});

test('a link that has replaced a listed file is not opened', () => {
  using rig = new Rig();
  const link = join(rig.root, 'logs/link.log');
  symlinkSync('audit.log', link);
  expect(() => new LogFile(link)).toThrow('ELOOP');
});

test('only its owner can read the queue, whose events are not redacted yet', async () => {
  using rig = new Rig();
  rig.write(`${A}\n`);
  await rig.copier.copy();
  const folder = join(rig.root, 'state/unsent');
  const paths = [folder, ...readdirSync(folder).map((name) => join(folder, name))];
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
});

test('a damaged compressed file is a gap, and blocks no later one', async () => {
  using rig = new Rig();
  writeFileSync(join(rig.root, 'logs/audit-2026-12-01T09-00-00.000.log.gz'), 'damaged');
  rig.write(`${A}\n`);
  await rig.ship();
  expect([rig.stored, rig.state.counts.gaps]).toEqual([[A], 1]);
});

test("only this node's API server counts, and only once it writes to standard output", async () => {
  using rig = new Rig(POD_LOG);
  for (const other of [POD_LOG.replace('node-1', 'node-10'), POD_LOG.replace('kube-system', 'default')]) {
    mkdirSync(dirname(join(rig.root, 'logs', other)), { recursive: true });
    writeFileSync(join(rig.root, 'logs', other), toRecords(B)[0]!);
  }
  rig.write(...toRecords('I1201 started', 100, 'stderr'));
  expect(await rig.copier.copy()).toHaveLength(1);
  rig.write(...toRecords(A));
  expect(await rig.copier.copy()).toEqual([]);
  rig.write(...toRecords(C));
  rmSync(join(rig.root, 'logs'), { recursive: true });
  await rig.ship();
  expect(rig.stored).toEqual([A, C]);
  expect([...rig.state.logs]).toEqual([]);
});

test('a disk that is nearly full loses nothing while the log has the events', async () => {
  using rig = new Rig();
  rig.freeShare = () => 0.05;
  const lines = writeBacklog(rig);
  await rig.copier.copy();
  expect(rig.state.unsent.bytes).toBeLessThan(5e6);
  expect(rig.copier.measureBacklog().bytes).toBeGreaterThan(19.9e6);
  await rig.ship();
  expect(rig.stored).toEqual(lines);
});

test.each([false, true])(
  'events that a short peak of disk usage has deleted from the queue are read from the log again, after a restart: %s',
  async (isRestarted) => {
    using rig = new Rig();
    rig.write(`${A}\n`);
    await rig.ship();
    await rig.copier.copy();
    const lines = writeBacklog(rig);
    await rig.copier.copy();
    rig.copier.save();
    if (isRestarted) rig.kill();
    rig.freeShare = () => 0.155;
    await rig.copier.copy();
    expect(rig.state.counts.givenUp).toBeGreaterThan(0);
    rig.freeShare = () => 0.5;
    await rig.ship();
    expect(new Set(rig.stored)).toEqual(new Set([A, ...lines]));
    expect(rig.stored.filter((line) => line === A)).toHaveLength(isRestarted ? 2 : 1);
  },
);

test.each([
  [0.17, false],
  [0.15, true],
])(
  'if the log is deleted during an outage with %d of the disk free, giving up the oldest events is %s',
  async (share, isGivenUp) => {
    using rig = new Rig();
    rig.freeShare = () => share;
    const lines = writeBacklog(rig);
    await rig.copier.copy();
    rig.rotate();
    rig.deleteRotated();
    await rig.ship();
    rig.kill();
    const { givenUp } = rig.state.counts;
    expect(givenUp > 0).toBe(isGivenUp);
    expect(rig.stored).toEqual(lines.slice(givenUp));
  },
);

describe('with a state folder that cannot be written', () => {
  const breakState = (rig: Rig) => rmSync(join(rig.root, 'state/unsent'), { recursive: true });

  test('the shipper is not ready, and a crash skips no event', async () => {
    using rig = new Rig();
    breakState(rig);
    rig.write(`${A}\n`);
    await rig.copier.copy();
    expect(await rig.copier.copy()).toHaveLength(1);
    rig.kill();
    await rig.ship();
    expect(rig.stored).toEqual([A]);
  });

  test.each([false, true])(
    'events still reach the store, and those of a deleted file are counted: %s',
    async (isDeleted) => {
      using rig = new Rig();
      breakState(rig);
      const lines = writeBacklog(rig);
      await rig.copier.copy();
      rig.rotate();
      if (isDeleted) rig.deleteRotated();
      do await rig.copier.copy();
      while ((await rig.sender.sendNext()) !== 'idle');
      const { givenUp } = rig.state.counts;
      expect([givenUp > 0, rig.stored]).toEqual([isDeleted, lines.slice(givenUp)]);
    },
  );
});

test('a state folder in format 1 opens whole', async () => {
  using rig = new Rig();
  const copied = `${A}\n${B}\n${C.slice(0, 50)}`;
  rig.write(copied, `${C.slice(50)}\n`);
  const log = {
    positions: [{ bytes: copied.length, crc: crc32(copied) }],
    hasEvents: true,
    line: btoa(C.slice(0, 50)),
    event: '',
  };
  const counts = { shortened: 1, setAside: 2, givenUp: 3, gaps: 4 };
  writeFileSync(
    join(rig.root, 'state/state.json'),
    JSON.stringify({ format: 1, counts, logs: [[join(rig.root, 'logs/audit.log'), log]] }),
  );
  writeFileSync(join(rig.root, 'state/unsent/at-1796119200000.log'), `${B}\n`);
  rig.kill();
  await rig.ship();
  expect([rig.stored, rig.state.counts]).toEqual([[B, C], counts]);
  expect(readdirSync(join(rig.root, 'state/unsent'))).toEqual([]);
});
