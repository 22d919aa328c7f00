import { Command, Option } from 'commander';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { followHostExample } from './k0s/host-example.ts';
import { buildHostedImages, testHostedClusters } from './k0s/hosted.ts';
import { testMachines } from './k0s/machines/scenario.ts';
import { installPrograms, skipWithoutReleases } from './k0s/programs.ts';
import { interruption } from './node/processes.ts';
import { skipUnlessNodesCanRun } from './node/requirements.ts';
import { runInWorkspace } from './node/workspace.ts';

/**
 * Runs the real k0s on a host, in pods and on machines: `node test/long/k0s.ts [--scenario NAME]...`.
 * The exit status is 1 when a scenario fails, and 77 when this machine cannot run the test.
 */

const SCENARIOS = { host: followHostExample, hosted: testHostedClusters, machines: testMachines };

const names = Object.keys(SCENARIOS) as (keyof typeof SCENARIOS)[];
const { scenario: chosen = names } = new Command('node test/long/k0s.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: typeof names }>();

if (!isIsolated()) {
  skipWithoutReleases();
  skipUnlessNodesCanRun('cloud-init', 'dnsmasq', 'etcdctl', 'getent', 'go', 'tini', 'useradd');
  await ensureBundle();
  await prepareManagementCluster();
  rerunIsolated();
}

await runInWorkspace(async (workspace) => {
  await installPrograms(workspace);
  const version = await buildHostedImages(workspace);
  // Each management cluster runs k0smotron, whose webhook has a fixed port.
  for (const group of [['machines'], ['host', 'hosted']] as const) {
    const running = group.filter((name) => chosen.includes(name));
    const results = await Promise.allSettled(running.map((name) => SCENARIOS[name](workspace, version)));
    for (const [index, result] of results.entries())
      console.log(`-- ${running[index]}:`, result.status === 'fulfilled' ? 'passed' : result.reason);
    if (results.some(({ status }) => status === 'rejected')) process.exitCode = 1;
    interruption.signal.throwIfAborted();
  }
});
