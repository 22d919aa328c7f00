import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  COPIED_POLICY,
  enableShipping,
  startCopiedFleet,
  type CopiedFleet,
} from '../test/support/copied-fleet.ts';
import { PROGRAM } from './simulate/jq.ts';

const SIZES = [20, 100];
const COMMANDS = [
  'status -A',
  'status -A --watch --timeout 1m',
  'get -A',
  'adopt --check -A',
  `hold -A ${COPIED_POLICY}`,
  `resume -A ${COPIED_POLICY}`,
  `undo -A ${COPIED_POLICY}`,
];
const SHIPPING_COMMANDS = [
  'enrol audit -A --first team-0/edge --store https://logs.example/otlp --image example/shipper:1',
  'unship --all -A',
];

/** Counts the requests of commands for fleets in which each namespace has one cluster and a copy of one policy. */
export async function* benchCopies(): AsyncGenerator<string> {
  for (const size of SIZES) {
    const site = await startCopiedFleet(size);
    const folder = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
    try {
      yield `${size} clusters, each in its own namespace:\n`;
      for (const command of COMMANDS) yield await countRequests(site, command, folder);
      await enableShipping(site);
      for (const command of SHIPPING_COMMANDS) yield await countRequests(site, command, folder);
    } finally {
      rmSync(folder, { recursive: true });
      await site.stop();
    }
  }
}

async function countRequests(site: CopiedFleet, command: string, cwd: string): Promise<string> {
  const { requests } = await site.record((kubeconfig) =>
    promisify(execFile)(process.execPath, [PROGRAM, ...command.split(' '), '--kubeconfig', kubeconfig], {
      cwd,
    }),
  );
  const first = requests.findIndex(({ isWrite }) => isWrite);
  return `  ${String(requests.length).padStart(5)} requests  ${command}${first < 0 ? '' : `, the first write after ${first}`}\n`;
}
