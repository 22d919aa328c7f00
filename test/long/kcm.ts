import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { prepareManagement, startManagement } from './kcm/management.ts';
import { skipUnlessKcmCanRun } from './kcm/release.ts';
import { runScenario } from './kcm/scenario.ts';

/**
 * Rolls policies out through the real KCM: `node test/long/kcm.ts`.
 * The exit status is 1 when a step fails, and 77 when this machine cannot run the test.
 */

if (!isIsolated()) {
  skipUnlessKcmCanRun();
  await prepareManagement();
  rerunIsolated();
}

const dir = mkdtempSync(join(tmpdir(), 'audit-policy-kcm-'));
console.log(`The logs are in ${dir}, and stay there after a failure.`);
const cleanup = new AsyncDisposableStack();
try {
  await runScenario(await startManagement(dir, cleanup));
} finally {
  await cleanup.disposeAsync();
}
rmSync(dir, { recursive: true });
