import { Command, Option } from 'commander';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { runBesideKcm } from './gitops/beside-kcm.ts';
import { withManagement } from './gitops/management.ts';
import { startProvider } from './gitops/provider.ts';
import { runStandalone } from './gitops/standalone.ts';

/** Lets the real Flux apply the GitOps examples from a Git repository on loopback: `node test/long/gitops.ts [--example NAME]`. */

const EXAMPLES = { gitops: runStandalone, 'gitops-kcm': runBesideKcm };

const { example } = new Command('node test/long/gitops.ts')
  .addOption(new Option('--example <name>', 'run only this example').choices(Object.keys(EXAMPLES)))
  .parse()
  .opts<{ example?: string }>();

await ensureBundle();
for (const [name, scenario] of Object.entries(EXAMPLES)) {
  if (example !== undefined && example !== name) continue;
  console.log(`\n-- examples/${name}`);
  await withManagement(startProvider, scenario);
  console.log('passed');
}
