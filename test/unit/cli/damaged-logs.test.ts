import { execFileSync } from 'node:child_process';
import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { createRandom } from '../../support/random.ts';
import { event, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const buildLog = (prefix: string, length = 5): string =>
  toJsonLines(Array.from({ length }, (_, index) => event({ auditID: `${prefix}${index}` })));
const [WHOLE, FIRST, SECOND] = [buildLog('whole'), buildLog('a'), buildLog('b')];
const WHOLE_FILE = folder.write('whole.log', WHOLE);
const POLICY = 'examples/recording/metadata.yaml';

/** Like the program zstd, adds a checksum. Without one, no reader can notice a changed byte. */
const zstd = (text: string | Buffer): Buffer =>
  zstdCompressSync(text, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
const gzip = (text: string | Buffer): Buffer => gzipSync(text);

async function* inChunks(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let start = 0; start < bytes.length; start += size)
    yield await Promise.resolve(bytes.subarray(start, start + size));
}

describe.each([
  { name: 'one.gz', parts: [gzip(FIRST + SECOND)], unseenCuts: [0] },
  { name: 'two.gz', parts: [gzip(FIRST), gzip(SECOND)], unseenCuts: [0] },
  { name: 'one.zst', parts: [zstd(FIRST + SECOND)], unseenCuts: [0] },
  { name: 'two.zst', parts: [zstd(FIRST), zstd(SECOND)], unseenCuts: [0, 1, 2, 3] },
])('$name beside a whole log', ({ name, parts, unseenCuts }) => {
  const bytes = Buffer.concat(parts);
  const starts = [0, parts[0]!.length];
  const random = createRandom(Number(process.env.AUDIT_POLICY_TEST_SEED ?? 1));
  const below = (limit: number): number => Math.floor(random() * limit);
  /** The offsets around the start and the end of each part, and a sample of the others. */
  const offsets = [
    ...[...starts, bytes.length].flatMap((edge) => Array.from({ length: 16 }, (_, at) => edge + at - 8)),
    ...Array.from({ length: 30 }, () => below(bytes.length)),
  ].filter((at) => at >= 0 && at < bytes.length);
  const filterFile = (damaged: Buffer) => run(['filter', WHOLE_FILE, folder.write(name, damaged)]);
  const filterStream = (damaged: Buffer, size = 1 + below(bytes.length)) =>
    run(['filter', WHOLE_FILE, '-'], { stdin: inChunks(damaged, size) });

  test('a cut fails, unless it leaves only whole parts and at most three bytes of a zstd frame', async () => {
    for (const at of offsets.filter((at) => !starts.some((start) => unseenCuts.includes(at - start)))) {
      const cut = bytes.subarray(0, at);
      const results = [await filterFile(cut), await filterStream(cut)];
      expect([at, ...results.map(({ code }) => code)]).toEqual([at, 1, 1]);
    }
  });

  test('a flipped bit fails, unless it changes no event', async () => {
    for (const at of offsets) {
      const flipped = Buffer.from(bytes);
      flipped[at]! ^= 1 << below(8);
      const { code, out } = await filterFile(flipped);
      expect([at, code === 1 || out === WHOLE + FIRST + SECOND]).toEqual([at, true]);
    }
  });

  test('appended bytes fail, also in a chunk of their own', async () => {
    const noise = Array.from({ length: 10 }, (_, at) => Array.from({ length: at + 2 }, () => below(256)));
    for (const tail of ['\0', '\0'.repeat(512), '\n', WHOLE, ...noise]) {
      const longer = Buffer.concat([bytes, Buffer.from(tail)]);
      const results = [await filterFile(longer), await filterStream(longer, bytes.length)];
      expect([tail, ...results.map(({ code }) => code)]).toEqual([tail, 1, 1]);
    }
  });
});

test.each([gzip, zstd])('%p data of several chunks is read to its last event', async (compress) => {
  const log = buildLog('long', 1500);
  const { code, out } = await run(['filter'], { stdin: inChunks(compress(log), 999) });
  expect([code, out === log]).toEqual([0, true]);
});

const toUtf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const UTF_16 = [
  ['UTF-16', toUtf16(`\ufeff${FIRST}`)],
  ['UTF-16', toUtf16(`\ufeff${FIRST}`).swap16()],
  ['UTF-16LE', toUtf16(FIRST)],
  ['UTF-16BE', toUtf16(FIRST).swap16()],
] as const;

test.each(UTF_16)('the message for %s has an iconv command that converts it (%#)', async (from, bytes) => {
  const file = folder.write('16.log', bytes);
  const { code, out, err } = await run(['filter', file]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain('"iconv -f UTF-16 -t UTF-8 FILE"');
  expect(err).toContain(`-f ${from}`);
  const stdin = execFileSync('iconv', ['-f', from, '-t', 'UTF-8', file]);
  expect(await run(['filter'], { stdin })).toEqual({ code: 0, out: FIRST, err: '' });
});

const BODIES = toJsonLines([event({ level: 'RequestResponse', responseObject: { kind: 'Pod' } })]);
const TIMED = toJsonLines(
  [0, 1].map((second) => event({ requestReceivedTimestamp: `2026-01-01T00:00:0${second}.000000Z` })),
);
const TIMED_FILE = folder.write('timed.log', TIMED);

describe.each([
  ['filter', ['filter']],
  ['simulate', ['simulate']],
  ['simulate --compare-with', ['simulate', TIMED_FILE, '--compare-with']],
  ['simulate --bodies', ['simulate', '-f', POLICY, TIMED_FILE, '--bodies']],
  ['explain --event', ['explain', '-f', POLICY, '--event']],
])('%s', (_, args) => {
  folder.write('logs/whole.log', TIMED + BODIES);
  const runBeside = (bytes: Buffer) => {
    folder.write('logs/other', bytes);
    return run([...args, `${folder.path}/logs`]);
  };
  const afterText = (...parts: Buffer[]): Buffer => Buffer.concat([Buffer.from(SECOND), ...parts]);

  test.each([
    ['a whole log', gzip(FIRST)],
    ['UTF-16 text without events', toUtf16('\ufeffstarted\n')],
  ])('exits with 0 for %s beside a whole log', async (_, bytes) => {
    expect((await runBeside(bytes)).code).toBe(0);
  });

  test.each<readonly [string, Buffer, string]>([
    ['cut gzip data', gzip(FIRST).subarray(0, -4), 'gzip data is truncated'],
    ['cut zstd data', zstd(FIRST).subarray(0, -4), 'zstd data is truncated'],
    ['padded gzip data', Buffer.concat([gzip(FIRST), Buffer.alloc(9)]), 'gzip -dcf FILE'],
    ['zstd data after text', afterText(zstd(FIRST)), 'data follows the text'],
    ['gzip data after text and padding', afterText(Buffer.alloc(9), gzip(FIRST)), 'data follows the text'],
    ...UTF_16.map(([from, bytes]) => [from, bytes, 'iconv'] as const),
    ['UTF-16 in gzip', gzip(toUtf16(FIRST)), 'iconv'],
    ['UTF-16 after UTF-8', afterText(toUtf16(FIRST)), 'iconv'],
  ])('exits with 1 for %s beside a whole log (%#)', async (_, bytes, message) => {
    const { code, err } = await runBeside(bytes);
    expect(code).toBe(1);
    expect(err).toContain(message);
  });
});
