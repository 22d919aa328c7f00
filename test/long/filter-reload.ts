import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { buildOtel } from '../collectors/ask.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';

/**
 * Reloads a real collector's filter with SIGHUP while lines arrive: `node test/long/filter-reload.ts`. Exits with 1 if an event is lost or
 * duplicated.
 */
const RELOADS = 10;

const folder = await mkdtemp(join(tmpdir(), 'filter-reload-'));
const [log, output, filter] = ['audit.log', 'output.json', 'filter.yaml'].map((name) =>
  join(folder, name),
) as [string, string, string];
await mkdir(join(folder, 'state'));
await writeFile(log, '');
await writeFile(
  join(folder, 'collector.yaml'),
  JSON.stringify({
    extensions: { file_storage: { directory: join(folder, 'state') } },
    receivers: { file_log: { include: [log], start_at: 'beginning', storage: 'file_storage' } },
    exporters: { file: { path: output, append: true, flush_interval: '100ms' } },
    service: {
      extensions: ['file_storage'],

      pipelines: {
        logs: {
          receivers: ['file_log'],
          processors: ['transform/audit-policy', 'filter/audit-policy'],
          exporters: ['file'],
        },
      },
    },
  }),
);
const configs = ['collector.yaml', 'filter.yaml'].map((name) => `--config=${join(folder, name)}`);
const program = await buildOtel();

/**
 * Writes the filter for a policy with this level. Every policy keeps all events, so a missing event was lost. The level shows which policy
 * was active.
 */
const write = (level: string): Promise<void> =>
  writeFile(filter, renderCollectorConfig({ rules: [{ level }] }, 'otel'));

interface Logs {
  resourceLogs: { scopeLogs: { logRecords: { body: { stringValue: string } }[] }[] }[];
}

async function readEvents(): Promise<{ auditID: string; level: string }[]> {
  const text = await readFile(output, 'utf8').catch(() => '');
  return text
    .slice(0, text.lastIndexOf('\n') + 1)
    .split('\n')
    .filter((line) => line !== '')
    .flatMap((line) => (JSON.parse(line) as Logs).resourceLogs)
    .flatMap(({ scopeLogs }) => scopeLogs.flatMap(({ logRecords }) => logRecords))
    .map(({ body }) => JSON.parse(body.stringValue) as { auditID: string; level: string });
}

let written = 0;
/** Writes lines until the collector's output meets the condition. */
async function writeUntil(isDone: (found: Awaited<ReturnType<typeof readEvents>>) => boolean): Promise<void> {
  while (!isDone(await readEvents())) {
    for (let i = 0; i < 20; i++) {
      const event = {
        kind: 'Event',
        level: 'Request',
        auditID: String(written++),
        verb: 'get',
        user: { username: 'a' },
      };
      await appendFile(log, `${JSON.stringify(event)}\n`);
      await sleep(1);
    }
    if (collector.exitCode !== null) throw new Error(`the collector ended with ${collector.exitCode}`);
  }
}

await write('Metadata');
const collector = spawn(program, configs, { stdio: 'inherit' });
endWithThisProcess(collector);
await writeUntil((found) => found.length > 0);
for (let reload = 1; reload <= RELOADS; reload++) {
  const level = reload % 2 ? 'Request' : 'Metadata';
  await write(level);
  collector.kill('SIGHUP');
  await writeUntil((found) => found.at(-1)?.level === level);
}
while ((await readEvents()).length < written && collector.exitCode === null) await sleep(100);
const found = await readEvents();
const distinct = new Set(found.map(({ auditID }) => auditID)).size;
console.log(
  `${written} events, ${RELOADS} reloads: ${written - distinct} lost, ${found.length - distinct} doubled`,
);

// A broken filter stops the collector. docs/reference/collectors.md gives the command that detects the fault in advance.
await writeFile(filter, 'processors: { transform/audit-policy: { log_statements: [nonsense] } }');
const [refused] = (await once(spawn(program, ['validate', ...configs], { stdio: 'ignore' }), 'close')) as [
  number,
];
collector.kill('SIGHUP');
const [status] = (await once(collector, 'close')) as [number];
console.log(`a broken filter: "validate" ends with ${refused}, and the collector with ${status}`);
await rm(folder, { recursive: true });
process.exitCode = Number(distinct !== written || found.length !== distinct || refused === 0 || status === 0);
