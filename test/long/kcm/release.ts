import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findIsolationProblem } from '../../cluster-api/network-namespace.ts';
import { SKIPPED_EXIT_STATUS } from '../checks.ts';

const VARIABLE = 'AUDIT_POLICY_TEST_KCM';
const FILES = ['manager', 'templates'] as const;

export function findReleaseFile(name: (typeof FILES)[number], below = ''): string {
  return resolve(process.env[VARIABLE] ?? '', join(name, below));
}

export function skipUnlessKcmCanRun(): void {
  const missing = FILES.filter((name) => !process.env[VARIABLE] || !existsSync(findReleaseFile(name)));
  if (missing.length > 0)
    skip(`set ${VARIABLE} to a folder that has ${missing.join(', ')}. See test/long/kcm/README.md.`);
  const problem = findIsolationProblem();
  if (problem !== undefined)
    skip(`KCM listens on all addresses, so this test needs a network namespace. ${problem}`);
}

function skip(reason: string): never {
  console.log(`Skipped: ${reason}`);
  process.exit(SKIPPED_EXIT_STATUS);
}
