import assert from 'node:assert/strict';
import { Command, Option } from 'commander';
import { followQuickStart } from './machines/cluster-class.ts';
import {
  testInjectionAtCreation,
  testInjectionWithoutAuditing,
  testInjectionWithOwnPolicy,
} from './machines/injection.ts';
import { testLifecycle } from './machines/lifecycle.ts';
import { withMachines } from './machines/management.ts';
import { Site } from './machines/site.ts';

/**
 * Lets Flux and Cluster API replace real nodes: `node test/long/machines.ts [--scenario NAME]...`.
 * The exit status is 1 when a scenario fails, and 77 when this machine cannot run a node.
 */

/** The scenarios of a batch run side by side. More nodes would overload two cores. */
const BATCHES: { name: string; test: (site: Site) => Promise<void>; namespace?: string }[][] = [
  [
    { name: 'one-node', test: (site: Site) => testLifecycle(site, 1) },
    { name: 'three-nodes', test: (site: Site) => testLifecycle(site, 3) },
    { name: 'cluster-class', test: followQuickStart, namespace: 'default' },
  ],
  [
    { name: 'injection', test: testInjectionWithOwnPolicy },
    { name: 'default-log', test: testInjectionWithoutAuditing },
    { name: 'injected-init', test: testInjectionAtCreation },
  ],
];

const names = BATCHES.flat().map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/machines.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

await withMachines(async (management, workspace) => {
  const results: boolean[] = [];
  for (const batch of BATCHES) {
    const running = batch
      .filter(({ name }) => chosen.includes(name))
      .map(({ name, namespace = name, test }) =>
        new Site(management, workspace, namespace).runScenario(test),
      );
    results.push(...(await Promise.all(running)));
  }
  assert.ok(results.every(Boolean), 'a scenario failed');
});
