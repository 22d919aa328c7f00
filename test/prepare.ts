import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBundle } from '../tools/demo/bundle.ts';
import { ensureBinaries } from './control-plane/build.ts';
import { fetchUpstreamCrds } from './control-plane/crds.ts';
import { REPO_ROOT } from './control-plane/paths.ts';
import { ensureChromium } from './support/chromium.ts';
import { ensureTools } from './tools/build.ts';
import { ensurePromtool } from './tools/promtool.ts';

/**
 * Prepares everything that the tests need. Tests have timeouts, so none of them downloads or compiles anything. `npm test` runs this file
 * first, and each Jest project prepares its own part. A missing tool aborts the run with a message that says what to install.
 *
 * Only the tests of the bundling itself (image, licences, logins) bundle again, which takes half a second.
 */

export async function prepareBundle(): Promise<void> {
  await step('bundling the program', () => ensureBundle());
}

export async function prepareBrowser(): Promise<void> {
  await step('unpacking Chromium', () => ensureChromium());
}

/** Runs the quick steps first, so that a missing tool is reported within seconds. */
export async function prepareIntegration(): Promise<void> {
  await prepareBundle();
  const locks = globSync('test/crds*.lock', { cwd: REPO_ROOT });
  await step('fetching the CRDs of other projects', () =>
    Promise.all(locks.map((lock) => fetchUpstreamCrds(join(REPO_ROOT, lock)))),
  );
  await ensurePromtool(log);
  await ensureBinaries({ log });
  await ensureTools(log);
}

function requireJq(): void {
  if (spawnSync('jq', ['--version']).status !== 0)
    throw new Error('jq is not installed. Install it: the tests run the jq examples of the docs.');
}

/** Runs a step, and logs its name if it takes long enough to be noticed. */
async function step(what: string, make: () => Promise<unknown>): Promise<void> {
  const timer = setTimeout(log, 500, what);
  try {
    await make();
  } finally {
    clearTimeout(timer);
  }
}

function log(line: string): void {
  process.stderr.write(`${line}\n`);
}

async function prepareAll(): Promise<void> {
  try {
    requireJq();
    await prepareBrowser();
    await prepareIntegration();
    log('all tools are ready');
  } catch (error) {
    log(error instanceof Error ? error.message : String(error));
    process.exitCode = 1;
  }
}

// Not awaited, because Jest cannot load a module with top-level await.
if (import.meta.main) void prepareAll();
