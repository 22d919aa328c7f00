import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureBundle } from '../tools/demo/bundle.ts';
import { ensureBinaries } from './control-plane/build.ts';
import { fetchUpstreamCrds } from './control-plane/crds.ts';
import { REPO_ROOT } from './control-plane/paths.ts';
import { renderSchemas } from './crds/upstream/generate.ts';
import { ensureReleasedBundle } from './fixtures/released/last-release.ts';
import { ensureChromium } from './support/chromium.ts';
import { ensureTools } from './tools/build.ts';
import { listMissingTools } from './tools/missing.ts';
import { ensurePromtool } from './tools/promtool.ts';

/**
 * Prepares everything that the tests need. Tests have timeouts, so none of them downloads or compiles anything. `npm run test:all` runs
 * this file first, and each Jest project prepares its own part.
 *
 * Only the tests of the bundling itself (image, licences, logins) bundle again, which takes half a second.
 */

export async function prepareBundle(): Promise<void> {
  await step('bundling the program', () => ensureBundle());
}

export async function prepareBrowser(): Promise<void> {
  await step('unpacking Chromium', () => ensureChromium());
}

/** Prepares the integration tests of `npm test`, which accept the same binaries as the demo. */
export async function prepareCore(): Promise<void> {
  await prepareBundle();
  process.env.KUBEBUILDER_ASSETS = dirname((await ensureBinaries({ allowConda: true, log })).etcd);
}

/** Runs the quick steps first, so that a missing tool is reported within seconds. */
export async function prepareIntegration(): Promise<void> {
  await prepareBundle();
  const locks = globSync('test/crds*.lock', { cwd: REPO_ROOT });
  await step('fetching the CRDs of other projects', () =>
    Promise.all(locks.map((lock) => fetchUpstreamCrds(join(REPO_ROOT, lock)))),
  );
  await step('fetching the sources of the generated schemas', renderSchemas);
  await ensurePromtool(log);
  await ensureBinaries({ log });
  await ensureTools(log);
  await ensureReleasedBundle(log);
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
    const missing = await listMissingTools();
    if (missing.length > 0)
      throw new Error(
        ['Install these tools, or run "npm test", which needs none of them:', ...missing].join('\n- '),
      );
    await prepareIntegration();
    log('all tools are ready');
  } catch (error) {
    log(error instanceof Error ? error.message : String(error));
    process.exitCode = 1;
  }
}

// Not awaited, because Jest cannot load a module with top-level await.
if (import.meta.main) void prepareAll();
