import { Command, Option } from 'commander';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { findIsolationProblem, isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';
import { testForcedApply, testReplaceAfterClearing } from './injection-owners/denials.ts';
import { startManagement } from './injection-owners/management.ts';
import { OWNERS } from './injection-owners/owners.ts';
import { Tenant } from './injection-owners/tenant.ts';
import { testWrites } from './injection-owners/writes.ts';

/**
 * Lets each kind of owner write control planes that have an injected policy: `node test/long/injection-owners.ts [--scenario NAME]...`.
 * The exit status is 1 when a scenario fails, and 77 when this machine cannot run the test.
 */

const SCENARIOS = [
  ...Object.entries(OWNERS).map(([name, owner]) => ({
    name,
    test: (tenant: Tenant) => testWrites(tenant, owner),
  })),
  { name: 'replace-after-clearing', test: testReplaceAfterClearing },
  // This scenario breaks the mutation, so it must be the last.
  { name: 'forced-apply', test: testForcedApply },
];

const names = SCENARIOS.map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/injection-owners.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

if (!isIsolated()) {
  const problem = findIsolationProblem();
  if (problem !== undefined) {
    console.log(`Skipped: Cluster API needs a network namespace. ${problem}`);
    process.exit(SKIPPED_EXIT_STATUS);
  }
  await prepareManagementCluster();
  rerunIsolated();
}

await using cleanup = new AsyncDisposableStack();
const management = await startManagement(cleanup);
for (const { name, test } of SCENARIOS.filter((each) => chosen.includes(each.name))) {
  console.log(`-- ${name}`);
  try {
    await test(await Tenant.create(management, name));
    console.log('passed');
  } catch (error) {
    console.log(error);
    process.exitCode = 1;
  }
}
