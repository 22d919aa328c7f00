import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually } from '../support/eventually.ts';
import { asRecord, dig } from '../support/json.ts';
import { readKofConfig, readKofReceiver } from './examples.ts';

/** Checks that the kof example gives an injected log the fields that kof's queries use. */
export async function assertKofExtractsFields(program: string, injectedLog: string): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'audit-policy-kof-'));
  const [log, output] = [join(root, 'hostfs', injectedLog), join(root, 'output.json')];
  mkdirSync(dirname(log), { recursive: true });
  writeFileSync(log, `${JSON.stringify({ auditID: 'a', user: { username: 'alice' } })}\n`);
  const processors = asRecord(dig(readKofConfig(), 'processors'), 'processors');
  const config = {
    receivers: { file_log: { ...asRecord(readKofReceiver(root), 'receiver'), include_file_path: true } },
    processors,
    exporters: { file: { path: output } },
    service: {
      pipelines: {
        logs: { receivers: ['file_log'], processors: Object.keys(processors), exporters: ['file'] },
      },
    },
  };
  const child = spawn(program, [`--config=yaml:${JSON.stringify(config)}`], { stdio: 'ignore' });
  try {
    await eventually(() =>
      assert.match(readFileSync(output, 'utf8'), /"audit\.user\.username","value":\{"stringValue":"alice"/),
    );
  } finally {
    if (child.kill()) await once(child, 'close');
    rmSync(root, { recursive: true });
  }
}
