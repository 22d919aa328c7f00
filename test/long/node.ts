import { mkdtemp, rm } from 'node:fs/promises';
import { Command, Option } from 'commander';
import { ensureBinaries } from '../control-plane/build.ts';
import { ensureTools } from '../tools/build.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';
import { patchAuditingNode, patchFreshNode } from './node/host-example.ts';
import { withNode } from './node/node.ts';
import { deliverPolicies } from './node/operator.ts';
import { interruption } from './node/processes.ts';
import { findSkipReason } from './node/requirements.ts';
import { prepareWorkspace } from './node/workspace.ts';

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
];

const names = SCENARIOS.map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/node.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

const skipReason = findSkipReason();
if (skipReason !== undefined) {
  console.log(`Skipped: ${skipReason}. See test/long/node/README.md.`);
  process.exit(SKIPPED_EXIT_STATUS);
}
const { etcd } = await ensureBinaries();
const { helm } = await ensureTools();

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
// TMPDIR is ignored, because a node replaces /var and /run with its own folders.
const dir = await mkdtemp('/tmp/audit-policy-node-');
try {
  console.log('build the Dockerfile and the images of the node');
  const workspace = await prepareWorkspace(dir, helm, etcd);
  for (const { name, what, run } of SCENARIOS.filter(({ name }) => chosen.includes(name))) {
    console.log(`\n-- ${name}: ${what} (Kubernetes ${workspace.kubernetesVersion})`);
    await withNode(workspace, run);
    console.log('passed');
  }
} catch (error) {
  console.error(interruption.signal.aborted ? 'Interrupted.' : error);
  process.exitCode = 1;
} finally {
  await rm(dir, { recursive: true, maxRetries: 10 });
}
