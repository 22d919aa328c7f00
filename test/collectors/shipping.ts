import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import { asRecord, dig } from '../support/json.ts';
import { COLLECTOR_ENV, readExample, toRotatedPath } from './examples.ts';

const POLICY = { rules: [{ level: 'Metadata', verbs: ['delete'] }] };
const MAX_WAIT_MS = 60_000;

/** Returns the settings of an example's receiver, which reads its files below `root`. */
export type ReadReceiver = (root: string) => unknown;

function writeWithFolder(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Returns the arguments that run a receiver in the pipeline of otel-file.yaml, and export to the file `output`. */
function buildArguments(readReceiver: ReadReceiver, root: string, output: string): string[] {
  const example = asRecord(readExample('otel-file', root), 'example');
  mkdirSync(String(dig(example, 'extensions', 'file_storage', 'directory')), { recursive: true });
  example.receivers = { file_log: readReceiver(root) };
  example.exporters = { file: { path: output, append: true, flush_interval: '100ms' } };
  const logs = asRecord(dig(example, 'service', 'pipelines', 'logs'), 'pipeline');
  asRecord(example.service, 'service').pipelines = { logs: { ...logs, exporters: ['file'] } };
  return [JSON.stringify(example), renderCollectorConfig(POLICY, 'otel')].map(
    (text) => `--config=yaml:${text}`,
  );
}

/**
 * Asserts that a collector filters each log and ships each event once, before and after a rotation. Only the first log's folder exists
 * when the collector starts.
 */
export async function assertShipsLogs(
  program: string,
  readReceiver: ReadReceiver,
  logs: readonly string[],
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'collector-examples-'));
  const output = writeWithFolder(join(root, 'output'), '');
  const expected: string[] = [];
  const readShipped = (): string[] => readFileSync(output, 'utf8').match(/event-\w+-\d+/g) ?? [];

  function writeLog(log: string): void {
    const events = ['get', 'delete'].map((verb) => ({
      kind: 'Event',
      level: 'Metadata',
      auditID: `event-${verb}-${expected.length}`,
      verb,
      user: { username: 'alice' },
    }));
    writeWithFolder(root + log, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
    expected.push(`event-delete-${expected.length}`);
  }

  async function waitUntilShipped(log: string): Promise<void> {
    const deadline = Date.now() + MAX_WAIT_MS;
    while (readShipped().length < expected.length) {
      assert(collector.exitCode === null && Date.now() < deadline, `${log} was not shipped`);
      await sleep(100);
    }
  }

  writeLog(logs[0]!);
  const collector = spawn(program, buildArguments(readReceiver, root, output), {
    stdio: 'inherit',
    env: COLLECTOR_ENV,
  });
  endWithThisProcess(collector);
  const closed = once(collector, 'close');
  try {
    for (const log of logs) {
      if (log !== logs[0]) writeLog(log);
      await waitUntilShipped(log);
      renameSync(root + log, root + toRotatedPath(log));
      writeLog(log);
      await waitUntilShipped(log);
    }
    assert.deepEqual(readShipped(), expected);
  } finally {
    collector.kill();
    await closed;
    rmSync(root, { recursive: true });
  }
}
