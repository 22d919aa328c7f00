import { Command, Option } from 'commander';
import { patchAuditingNode, patchFreshNode } from './node/host-example.ts';
import { withNode } from './node/node.ts';
import { deliverPolicies } from './node/operator.ts';
import { skipUnlessNodesCanRun } from './node/requirements.ts';
import { shipLogs } from './node/shipper.ts';
import { buildOperatorImage, runInWorkspace } from './node/workspace.ts';

/**
 * Runs the image, the charts and examples/hosts/kubeadm on real kubeadm nodes: `node test/long/node.ts [--scenario NAME]...`.
 * Each scenario gets a new node. The exit status is 1 when a scenario fails, and 77 when this machine cannot run a node.
 */

const SCENARIOS = [
  {
    name: 'operator',
    what: 'a policy and its edit reach the audit log of a new cluster',
    run: deliverPolicies,
  },
  {
    name: 'fresh-node',
    what: 'the example enables the audit log of an existing cluster',
    run: patchFreshNode,
  },
  {
    name: 'auditing-node',
    what: 'the example does not break a node that already audits',
    run: patchAuditingNode,
  },
  { name: 'shipper', what: "the shipper's Pod loses no event of standard output", run: shipLogs },
];

const names = SCENARIOS.map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/node.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

skipUnlessNodesCanRun();
await runInWorkspace(async (workspace) => {
  await buildOperatorImage(workspace);
  for (const { name, what, run } of SCENARIOS.filter(({ name }) => chosen.includes(name))) {
    console.log(`\n-- ${name}: ${what} (Kubernetes ${workspace.kubernetesVersion})`);
    await withNode(workspace, run);
    console.log('passed');
  }
});
