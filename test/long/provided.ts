import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findIsolationProblem } from '../cluster-api/network-namespace.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';

/** Skips a test unless the folder in an environment variable has its files, and its programs can run in a network namespace. */
export function skipUnlessProvided(test: string, variable: string, files: readonly string[]): void {
  const folder = process.env[variable];
  const missing = files.filter((name) => !folder || !existsSync(join(folder, name)));
  if (missing.length > 0)
    skip(`set ${variable} to a folder that has ${missing.join(', ')}. See test/long/${test}/README.md.`);
  const problem = findIsolationProblem();
  if (problem !== undefined)
    skip(`the programs listen on all addresses, so this test needs a network namespace. ${problem}`);
}

function skip(reason: string): never {
  console.log(`Skipped: ${reason}`);
  process.exit(SKIPPED_EXIT_STATUS);
}
