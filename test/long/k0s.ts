import assert from 'node:assert/strict';
import { Command, Option } from 'commander';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { followHostExample } from './k0s/host-example.ts';
import { buildHostedImages, testHostedClusters } from './k0s/hosted.ts';
import { installPrograms, skipWithoutReleases } from './k0s/programs.ts';
import { skipUnlessNodesCanRun } from './node/requirements.ts';
import { runInWorkspace } from './node/workspace.ts';

/**
 * Runs the real k0s on a host and under k0smotron: `node test/long/k0s.ts [--scenario NAME]...`. The scenarios run side by side.
 * The exit status is 1 when a scenario fails, and 77 when this machine cannot run the test.
 */

const SCENARIOS = { host: followHostExample, hosted: testHostedClusters };

const names = Object.keys(SCENARIOS) as (keyof typeof SCENARIOS)[];
const { scenario: chosen = names } = new Command('node test/long/k0s.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: typeof names }>();

if (!isIsolated()) {
  skipWithoutReleases();
  skipUnlessNodesCanRun('dnsmasq', 'etcdctl', 'getent', 'go', 'tini', 'useradd');
  await ensureBundle();
  await prepareManagementCluster();
  rerunIsolated();
}

await runInWorkspace(async (workspace) => {
  await installPrograms(workspace);
  const version = await buildHostedImages(workspace);
  const results = await Promise.allSettled(chosen.map((name) => SCENARIOS[name](workspace, version)));
  for (const [index, result] of results.entries())
    console.log(`-- ${chosen[index]}:`, result.status === 'fulfilled' ? 'passed' : result.reason);
  assert.ok(
    results.every(({ status }) => status === 'fulfilled'),
    'a scenario failed',
  );
});
