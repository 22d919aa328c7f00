import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { ensureClusterApi } from '../cluster-api/build.ts';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { runBesideKcm } from './argo-cd/beside-kcm.ts';
import { runInjection } from './argo-cd/injection.ts';
import { startManagement } from './argo-cd/management.ts';
import { skipUnlessArgoCanRun } from './argo-cd/programs.ts';
import { runStandalone } from './argo-cd/standalone.ts';
import { startClusterApi } from './gitops/kubeadm-fleet.ts';
import { startProvider } from './gitops/provider.ts';
import { prepareManagement } from './kcm/management.ts';

/**
 * Lets the real Argo CD apply examples/argo-cd: `node test/long/argo-cd.ts [--scenario NAME]...`.
 * The exit status is 1 when a step fails, and 77 when this machine cannot run the test.
 */

const SCENARIOS = [
  { name: 'standalone', run: runStandalone, startProviders: startProvider },
  { name: 'kcm', run: runBesideKcm, startProviders: startProvider },
  { name: 'injection', run: runInjection, startProviders: startClusterApi },
];

const names = SCENARIOS.map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/argo-cd.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

if (!isIsolated()) {
  skipUnlessArgoCanRun();
  await prepareManagement();
  if (chosen.includes('injection')) await ensureClusterApi();
  rerunIsolated();
}

const dir = mkdtempSync(join(tmpdir(), 'audit-policy-argo-'));
console.log(`The logs are in ${dir}, and stay there after a failure.`);
for (const { name, run, startProviders } of SCENARIOS.filter((each) => chosen.includes(each.name))) {
  console.log(`\n-- ${name}`);
  await using cleanup = new AsyncDisposableStack();
  await run(await startManagement(join(dir, name), cleanup, startProviders));
  console.log('passed');
}
rmSync(dir, { recursive: true });
