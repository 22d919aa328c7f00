import { Command, Option } from 'commander';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { findIsolationProblem, isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';
import { runAuditFolder } from './gitops/audit-folder.ts';
import { runBesideKcm } from './gitops/beside-kcm.ts';
import { runCanaryWave } from './gitops/canary-wave.ts';
import { runEnrol } from './gitops/enrol.ts';
import { prepareFlux } from './gitops/flux.ts';
import { runInjection } from './gitops/injection.ts';
import { startClusterApi } from './gitops/kubeadm-fleet.ts';
import { withManagement } from './gitops/management.ts';
import { startProvider } from './gitops/provider.ts';
import { installKubeadmCrds } from './gitops/simulated-kubeadm.ts';
import { runStandalone } from './gitops/standalone.ts';

/**
 * Lets the real Flux apply the GitOps examples from a Git repository on loopback: `node test/long/gitops.ts [--scenario NAME]...`.
 * The exit status is 1 when a step fails, and 77 when this machine cannot run the scenario `injection`.
 */

const SCENARIOS = {
  gitops: () => withManagement(startProvider, runStandalone),
  'canary-wave': () => withManagement(startProvider, runCanaryWave),
  enrol: () => withManagement(startProvider, runEnrol),
  'audit-folder': () => withManagement(installKubeadmCrds, runAuditFolder),
  'gitops-kcm': () => withManagement(startProvider, runBesideKcm),
  injection: () => withManagement(startClusterApi, runInjection),
};

const names = Object.keys(SCENARIOS);
const { scenario: chosen = names } = new Command('node test/long/gitops.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

await ensureBundle();
if (chosen.includes('injection') && !isIsolated() && findIsolationProblem() === undefined) {
  await prepareManagementCluster();
  await prepareFlux();
  rerunIsolated();
}

for (const [name, scenario] of Object.entries(SCENARIOS).filter(([each]) => chosen.includes(each))) {
  console.log(`\n-- ${name}`);
  if (name === 'injection' && !isIsolated()) {
    console.log(`Skipped: Cluster API needs a network namespace. ${findIsolationProblem()}`);
    process.exitCode = SKIPPED_EXIT_STATUS;
    continue;
  }
  await scenario();
  console.log('passed');
}
