import assert from 'node:assert/strict';
import { Command, Option } from 'commander';
import { withMachines } from './machines/management.ts';
import { Site } from './machines/site.ts';
import { buildImages } from './node/workspace.ts';
import { skipUnlessProvided } from './provided.ts';
import { buildProviderOptions } from './shipping/network.ts';
import { shipStandardOutput } from './shipping/standard-output.ts';
import { followReadme } from './shipping/three-nodes.ts';
import { IMAGE } from './shipping/user.ts';
import { Store } from './stores/programs.ts';

/** Replaces real nodes, and counts every request in the real VictoriaLogs: `node test/long/shipping.ts [--scenario NAME]...`. */
const SCENARIOS = { 'three-nodes': followReadme, 'standard-output': shipStandardOutput };

const names = Object.keys(SCENARIOS);
const { scenario: chosen = names } = new Command('node test/long/shipping.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

skipUnlessProvided('shipping', 'AUDIT_POLICY_TEST_STORES', ['victoria-logs']);
await withMachines(
  async (management, workspace) => {
    await buildImages('bundle', workspace.dir, IMAGE);
    const store = await Store.prepare('VictoriaLogs', workspace.dir);
    await store.start();
    try {
      // They run in turn, because the README's commands select all namespaces.
      for (const [index, [name, test]] of Object.entries(SCENARIOS).entries()) {
        if (!chosen.includes(name)) continue;
        const site = new Site(management, workspace, name, buildProviderOptions(6443 + index));
        assert.ok(await site.runScenario(() => test(site, store)), `${name} failed`);
      }
    } finally {
      await store.stop();
    }
  },
  { needsLogs: true },
);
