import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { buildProgram, type BuiltProgram } from '../../support/operator-process.ts';
import { event, toJsonLines, urlEvent } from '../../unit/logs/simulate/events.ts';
import { TestFolder, type RunResult } from '../../unit/cli/run.ts';

const MIB = 1024 * 1024;
/** Module that prints the peak memory of the process in KiB; see hostile-files.test.ts. */
const TELL_RSS = `data:text/javascript,${encodeURIComponent(`
  import { existsSync, readFileSync } from 'node:fs';
  const status = '/proc/self/status';
  process.on('exit', () => {
    const peak = existsSync(status) ? /VmHWM:\\s+(\\d+)/.exec(readFileSync(status, 'utf8'))[1] : process.resourceUsage().maxRSS;
    process.stderr.write('\\nmaxRSS ' + peak);
  });`)}`;
const HEAP_MIB = 512;
/** Limit with room for a value of 128 MiB, which is in memory several times while its pieces are joined. */
const MAX_RSS_MIB = 800;

let folder: TestFolder;
let program: BuiltProgram;
let policies: string[];
beforeAll(() => {
  program = buildProgram();
  folder = new TestFolder();
  const head = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
  policies = [
    folder.write('a.yaml', `${head}rules: [{level: Metadata}]\n`),
    folder.write(
      'b.yaml',
      `${head}rules: [{level: None, users: [user-1]}, {level: RequestResponse, verbs: [create, get]}]\n`,
    ),
  ].flatMap((path) => ['-f', path]);
});
afterAll(() => {
  folder.remove();
  program.remove();
});

/** Runs `simulate` in its own process with a capped heap. A process that needs more is killed. */
async function simulate(
  args: readonly string[],
  stdin: Iterable<Buffer> = [],
): Promise<RunResult & { rssMib: number }> {
  const child = spawn(process.execPath, [
    `--max-old-space-size=${HEAP_MIB}`,
    '--import',
    TELL_RSS,
    program.path,
    'simulate',
    ...policies,
    ...args,
    '-o',
    'json',
  ]);
  const [out, err, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit') as Promise<[number]>,
    // The program may exit before it has read everything.
    pipeline(Readable.from(stdin), child.stdin).catch(() => undefined),
  ]);
  const [told = '', rss = 'NaN'] = err.split('\nmaxRSS ');
  return { code, out, err: told, rssMib: Number(rss) / 1024 };
}

function* repeatChunk(chunk: Buffer, times: number, ...behind: string[]): Generator<Buffer> {
  for (let i = 0; i < times; i++) yield chunk;
  for (const one of behind) yield Buffer.from(one);
}

const good = () => toJsonLines([event(), event()]);

test.each([
  ['of spaces', ' '],
  ['of braces', '{'],
  ['of brackets', '['],
  ['inside a string', 'x'],
])(
  'a 1 GiB line %s is skipped and reported without exceeding the memory limit',
  async (_, fill) => {
    const start = fill === 'x' ? '{"kind":"Event","requestObject":{"a":"' : '';
    const stdin = repeatChunk(Buffer.alloc(MIB, fill), 1024, `\n${good()}`);
    const { code, out, err, rssMib } = await simulate(
      ['-'],
      prepend(`${toJsonLines([event()])}${start}`, stdin),
    );
    expect({ code, err }).toEqual({
      code: 1,
      err: 'Skipped 1 unreadable line:\n  standard input:2: the line is longer than 128 MiB\n',
    });
    expect((JSON.parse(out) as Simulation).log.recorded.events).toBe(3);
    expect(rssMib).toBeLessThan(MAX_RSS_MIB);
  },
  120_000,
);

function* prepend(before: string, rest: Iterable<Buffer>): Generator<Buffer> {
  yield Buffer.from(before);
  yield* rest;
}

test('an unclosed 256 MiB list is rejected without exceeding the memory limit', async () => {
  const { code, err, rssMib } = await simulate(
    ['-'],
    prepend('[\n', repeatChunk(Buffer.alloc(MIB, `  {"auditID": "${'x'.repeat(100)}",\n`), 256)),
  );
  expect(code).toBe(2);
  expect(err).toMatch(/no audit event found\. standard input:1: the JSON value is larger than 128 MiB/);
  expect(rssMib).toBeLessThan(MAX_RSS_MIB);
}, 120_000);

test.each([
  ['spaces', ' '],
  ['braces', '{'],
])(
  'a gzip file that expands to a 1 GiB line of %s is skipped without exceeding the memory limit',
  async (_, fill) => {
    const member = gzipSync(Buffer.alloc(64 * MIB, fill));
    const bomb = Buffer.concat([
      gzipSync(good()),
      ...Array.from({ length: 16 }, () => member),
      gzipSync(`\n${good()}`),
    ]);
    const { code, out, err, rssMib } = await simulate([folder.write('bomb.log.gz', bomb)]);
    expect(code).toBe(1);
    expect(err).toContain('bomb.log.gz:3: the line is longer than 128 MiB');
    expect((JSON.parse(out) as Simulation).log).toMatchObject({
      recorded: { events: 4 },
      problems: { count: 1 },
    });
    expect(rssMib).toBeLessThan(MAX_RSS_MIB);
  },
  120_000,
);

test('output and memory stay bounded for eighty events with 1 MiB names', async () => {
  const long = 'x'.repeat(MIB);
  const lines = Array.from({ length: 80 }, (_, i) =>
    Buffer.from(toJsonLines([urlEvent(`/${i}${long}`, { verb: i % 2 ? 'get' : `${i}${long}` })])),
  );
  const { code, out, rssMib } = await simulate(['-'], lines);
  expect(code).toBe(0);
  expect((JSON.parse(out) as Simulation).log.recorded.events).toBe(80);
  expect(out.length).toBeLessThan(2 * MIB);
  expect(rssMib).toBeLessThan(MAX_RSS_MIB);
}, 120_000);

test('every event in a 130 MiB log is counted, and malformed lines are reported by line number', async () => {
  const verbs = ['get', 'create', 'list', 'watch', 'update'];
  const body = { data: 'x'.repeat(6000) };
  let size = 0;
  const lines: string[] = [];
  const cut = JSON.stringify(event()).slice(0, 200);
  for (let i = 0; size < 130 * MIB; i++) {
    const verb = verbs[i % verbs.length] ?? 'get';
    const hasBody = i % 3 === 0;
    const line =
      i % 5000 === 4999
        ? cut
        : JSON.stringify(
            event({
              verb,
              user: { username: `user-${i % 7}` },
              level: hasBody ? 'RequestResponse' : 'Metadata',
              requestURI: `/api/v1/namespaces/day/kind-${i % 11}/web`,
              requestReceivedTimestamp: new Date(Date.UTC(2026, 0, 1) + i * 777).toISOString(),
              more: 'x'.repeat(2000),
              ...(hasBody ? { requestObject: body, responseObject: { ...body, i } } : {}),
            }),
          );
    size += line.length + 1;
    lines.push(line);
  }
  const log = folder.write('audit.log', `${lines.join('\n')}\n`);
  const one = await simulate([log]);
  expect(one.code).toBe(1);
  const { problems, recorded } = (JSON.parse(one.out) as Simulation).log;
  const broken = lines.flatMap((line, index) => (line === cut ? [index + 1] : []));
  expect(problems.first.map(({ line }) => line)).toEqual(broken);
  expect(recorded.events).toBe(lines.length - broken.length);
}, 120_000);
