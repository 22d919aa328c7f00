import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildOtel } from '../test/collectors/ask.ts';
import { OtlpStore } from '../test/shipper/store.ts';
import { eventually } from '../test/support/eventually.ts';
import { generateBaselineLog } from './baseline-log.ts';
import { readCpuSeconds, readMemory } from './measure/usage.ts';
import { generateAuditLog } from './simulate/cluster/audit-log.ts';

const RUNS = 3;
/** A program runs at a steady rate for twice this time, and the second half counts. */
const STEADY_SECONDS = 30;

type Prepare = (logs: string, state: string, store: string, compression: string) => string[];

interface Program {
  name: string;
  prepare: Prepare;
  compression: string;
}

/** The image's options for Node.js. */
const NODE_OPTIONS = readFileSync('Dockerfile', 'utf8').match(/--max-[\w-]+=\d+/g) ?? [];

const prepareShip: Prepare = (logs, state, store, compression) => [
  ...[process.execPath, ...NODE_OPTIONS, 'dist/start.mjs', 'ship', `--folder=${logs}`, `--state=${state}`],
  ...[
    `--store=${store}${compression === 'zstd' ? '/insert/opentelemetry' : ''}`,
    '--cluster=edge-1',
    '--node=node-1',
  ],
];

/** The least that the Collector needs to survive an outage: a file receiver, and a queue on disk. It neither shortens nor retries rejections. */
const prepareCollector =
  (program: string): Prepare =>
  (logs, state, store, compression) => {
    const batch = { sizer: 'bytes', min_size: 1e6, max_size: 2e6 };
    const queue = {
      storage: 'file_storage',
      sizer: 'bytes',
      queue_size: 5e8,
      block_on_overflow: true,
      num_consumers: 1,
      batch,
    };
    const config = {
      extensions: { file_storage: { directory: state } },
      receivers: {
        file_log: {
          include: [`${logs}/*.log`],
          start_at: 'beginning',
          storage: 'file_storage',
          max_log_size: '128MiB',
        },
      },
      exporters: { otlp_http: { endpoint: store, compression, sending_queue: queue } },
      service: {
        extensions: ['file_storage'],
        telemetry: { metrics: { level: 'none' } },
        pipelines: { logs: { receivers: ['file_log'], exporters: ['otlp_http'] } },
      },
    };
    return [program, `--config=yaml:${JSON.stringify(config)}`];
  };

/** Ships the same log with `ship` and with the OpenTelemetry Collector, in turns. Yields one line for each measurement. */
export async function* benchShip(): AsyncGenerator<string> {
  const collector = prepareCollector(await buildOtel());
  const programs = ['gzip', 'zstd'].flatMap((compression) => [
    { name: `ship, ${compression}`, prepare: prepareShip, compression },
    { name: `Collector, ${compression}`, prepare: collector, compression },
  ]);
  const baseline = generateBaselineLog(100e6);
  yield `CPU time from the start, and peak memory, as the median of ${RUNS} runs:\n`;
  for (const [content, generate, files] of [
    ['under baseline', () => baseline, 1],
    ['under baseline', () => baseline, 10],
    ['with all bodies', () => generateAuditLog(5, true), 1],
    ['of failed writes of Secrets', () => [...generateAuditLog(120, false)].map(toFailedWrite), 1],
  ] as const)
    yield* benchBacklog(programs, content, [...generate()], files);
  for (const rate of [1000, 0]) yield* benchRate(programs, baseline, rate);
}

async function* benchBacklog(
  programs: readonly Program[],
  content: string,
  lines: readonly string[],
  files: number,
): AsyncGenerator<string> {
  using logs = mkdtempDisposableSync(join(tmpdir(), 'audit-policy-bench-'));
  const text = `${lines.join('\n')}\n`;
  for (let file = 0; file < files; file++) {
    const name = file === 0 ? 'audit.log' : `audit-2026-11-24T10-00-0${file}.000.log`;
    appendFileSync(join(logs.path, name), text.replace('"auditID":"', `$&${file}`), { flush: true });
  }
  yield `${((text.length * files) / 1e6).toFixed(0)} MB ${content}\n`;
  const results = new Map(programs.map(({ name }) => [name, [] as number[][]]));
  for (let round = 0; round < RUNS; round++)
    for (const program of programs) {
      await using run = await start(program, logs.path);
      await run.waitFor(lines.length * files);
      results.get(program.name)!.push([await readCpuSeconds(run.pid), (await readMemory(run.pid)).peakRss]);
    }
  for (const [name, runs] of results) {
    const [seconds, bytes] = [0, 1].map(
      (index) => runs.map((run) => run[index]!).sort((a, b) => a - b)[RUNS >> 1]!,
    );
    yield formatResult(name, `${seconds!.toFixed(2)} s`, bytes!);
  }
}

/** All programs follow the same file at the same time. */
async function* benchRate(
  programs: readonly Program[],
  lines: readonly string[],
  perSecond: number,
): AsyncGenerator<string> {
  using logs = mkdtempDisposableSync(join(tmpdir(), 'audit-policy-bench-'));
  await using stack = new AsyncDisposableStack();
  let written = 0;
  const write = (count: number) =>
    appendFileSync(
      join(logs.path, 'audit.log'),
      Array.from({ length: count }, () => `${lines[written++ % lines.length]}\n`).join(''),
    );
  const play = async () => {
    const [first, sinceMs] = [written, performance.now()];
    for (let ms = 0; ms < STEADY_SECONDS * 1000; ms = performance.now() - sinceMs) {
      write(first + Math.floor((ms * perSecond) / 1000) - written);
      await sleep(20);
    }
  };
  write(10);
  const runs = await Promise.all(programs.map(async (program) => stack.use(await start(program, logs.path))));
  await play();
  const [startMs, before] = [
    performance.now(),
    await Promise.all(runs.map(({ pid }) => readCpuSeconds(pid))),
  ];
  await play();
  const [ms, after] = [
    performance.now() - startMs,
    await Promise.all(runs.map(({ pid }) => readCpuSeconds(pid))),
  ];
  yield `The share of a core at ${perSecond} events per second\n`;
  for (const [index, run] of runs.entries()) {
    await run.waitFor(written);
    const share = `${(((after[index]! - before[index]!) / ms) * 1e5).toFixed(2)} %`;
    yield formatResult(programs[index]!.name, share, (await readMemory(run.pid)).peakRss);
  }
}

const formatResult = (name: string, cpu: string, bytes: number): string =>
  `  ${name.padEnd(16)} ${cpu.padStart(8)}  ${(bytes / 2 ** 20).toFixed(0)} MiB\n`;

/** The worst case for redaction, which must parse and rewrite each such event. */
function toFailedWrite(line: string): string {
  return JSON.stringify({
    ...(JSON.parse(line) as object),
    verb: 'create',
    objectRef: { resource: 'secrets', namespace: 'a', name: 'b', apiVersion: 'v1' },
    responseStatus: {
      metadata: {},
      status: 'Failure',
      message: 'Secret "b" is invalid: data: Invalid value: "hunter2"',
      reason: 'Invalid',
      code: 422,
    },
  });
}

async function start({ compression, prepare }: Program, logs: string) {
  const state = mkdtempDisposableSync(join(tmpdir(), 'audit-policy-bench-'));
  const store = await OtlpStore.start();
  let received = 0;
  store.reply = ({ length }) => ((received += length), { status: 200, kept: [] });
  const [program = '', ...args] = prepare(logs, state.path, store.url, compression);
  const child = spawn(program, args, { env: {}, stdio: ['ignore', 'ignore', 'inherit'] });
  const closed = once(child, 'close');
  return {
    pid: child.pid!,
    waitFor: (events: number) =>
      eventually(
        () => {
          if (received < events) throw new Error(`${received} of ${events} events have arrived`);
        },
        { timeoutMs: 600_000 },
      ),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await closed;
      store.close();
      state.remove();
    },
  };
}
