import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildOtel } from '../test/collectors/ask.ts';
import { OtlpStore } from '../test/shipper/store.ts';
import { eventually } from '../test/support/eventually.ts';
import { readCpuSeconds, readMemory } from './measure/usage.ts';
import { generateAuditLog } from './simulate/cluster/audit-log.ts';
import { PROGRAM } from './simulate/jq.ts';

const RUNS = 3;
const IDLE_SECONDS = 30;

type Prepare = (logs: string, state: string, store: string) => string[];

/** The image's options for Node.js. */
const NODE_OPTIONS = readFileSync('Dockerfile', 'utf8').match(/--max-[\w-]+=\d+/g) ?? [];

const prepareShip: Prepare = (logs, state, store) => [
  ...[process.execPath, ...NODE_OPTIONS, PROGRAM, 'ship', `--folder=${logs}`, `--state=${state}`],
  ...[`--store=${store}`, '--cluster=edge-1', '--node=node-1'],
];

/** The least that the Collector needs to survive an outage: a file receiver, and a queue on disk. It neither shortens nor retries rejections. */
const prepareCollector =
  (program: string): Prepare =>
  (logs, state, store) => {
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
      exporters: { otlp_http: { endpoint: store, compression: 'gzip', sending_queue: queue } },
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
  const shippers = { ship: prepareShip, Collector: prepareCollector(await buildOtel()) };
  yield `CPU time from the start, peak memory, and CPU share while idle, as the median of ${RUNS} runs:\n`;
  for (const [content, generate, files] of [
    ['without bodies', () => generateAuditLog(120, false), 1],
    ['with bodies', () => generateAuditLog(5, true), 1],
    ['without bodies', () => generateAuditLog(120, false), 10],
    ['of failed writes of Secrets', () => [...generateAuditLog(120, false)].map(toFailedWrite), 1],
  ] as const) {
    const logs = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
    try {
      const lines = [...generate()];
      const text = `${lines.join('\n')}\n`;
      for (let file = 0; file < files; file++)
        appendFileSync(
          join(logs, `audit-2026-11-24T10-00-0${file}.000.log`),
          text.replace('"auditID":"', `$&${file}`),
        );
      yield `${((text.length * files) / 1e6).toFixed(0)} MB ${content}\n`;
      for (const [name, prepare] of Object.entries(shippers)) {
        const runs: Awaited<ReturnType<typeof measure>>[] = [];
        for (let run = 0; run < RUNS; run++)
          runs.push(await measure(prepare, logs, lines.length * files, run === 0 && files > 1));
        const median = (key: 'seconds' | 'mebibytes') =>
          runs.map((run) => run[key]).sort((a, b) => a - b)[RUNS >> 1]!;
        yield `  ${name.padEnd(10)} ${median('seconds').toFixed(2).padStart(6)} s  ${median('mebibytes').toFixed(0)} MiB  ${runs[0]!.idle}\n`;
      }
    } finally {
      rmSync(logs, { recursive: true });
    }
  }
}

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

async function measure(
  prepare: Prepare,
  logs: string,
  events: number,
  hasIdleTime: boolean,
): Promise<{ seconds: number; mebibytes: number; idle: string }> {
  const state = join(logs, 'state');
  mkdirSync(state);
  const store = await OtlpStore.start();
  let received = 0;
  store.reply = ({ length }) => ((received += length), { status: 200, kept: [] });
  const [program = '', ...args] = prepare(logs, state, store.url);
  const child = spawn(program, args, { env: {}, stdio: ['ignore', 'ignore', 'inherit'] });
  const closed = once(child, 'close');
  try {
    await eventually(
      () => {
        if (received < events) throw new Error(`${received} of ${events} events have arrived`);
      },
      { timeoutMs: 600_000 },
    );
    const [seconds, { peakRss }] = [await readCpuSeconds(child.pid!), await readMemory(child.pid!)];
    const measureIdle = async () => {
      await sleep(IDLE_SECONDS * 1000);
      const before = await readCpuSeconds(child.pid!);
      await sleep(IDLE_SECONDS * 1000);
      return `${((((await readCpuSeconds(child.pid!)) - before) / IDLE_SECONDS) * 100).toFixed(2)} %`;
    };
    return { seconds, mebibytes: peakRss / 2 ** 20, idle: hasIdleTime ? await measureIdle() : '' };
  } finally {
    child.kill('SIGKILL');
    await closed;
    store.close();
    rmSync(state, { recursive: true });
  }
}
