import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { runBesideKcm } from './argo-cd/beside-kcm.ts';
import { startManagement } from './argo-cd/management.ts';
import { skipUnlessArgoCanRun } from './argo-cd/programs.ts';
import { runStandalone } from './argo-cd/standalone.ts';
import { prepareManagement } from './kcm/management.ts';

/**
 * Lets the real Argo CD apply examples/argo-cd: `node test/long/argo-cd.ts`.
 * The exit status is 1 when a step fails, and 77 when this machine cannot run the test.
 */

if (!isIsolated()) {
  skipUnlessArgoCanRun();
  await prepareManagement();
  rerunIsolated();
}

const dir = mkdtempSync(join(tmpdir(), 'audit-policy-argo-'));
console.log(`The logs are in ${dir}, and stay there after a failure.`);
for (const [name, scenario] of Object.entries({ standalone: runStandalone, kcm: runBesideKcm })) {
  console.log(`\n-- ${name}`);
  await using cleanup = new AsyncDisposableStack();
  await scenario(await startManagement(join(dir, name), cleanup));
  console.log('passed');
}
rmSync(dir, { recursive: true });
