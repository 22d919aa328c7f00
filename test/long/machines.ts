import assert from 'node:assert/strict';
import { Command, Option } from 'commander';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../cluster-api/management-cluster.ts';
import { startManagers } from '../cluster-api/manager.ts';
import { isIsolated, rerunIsolated } from '../cluster-api/network-namespace.ts';
import type { ControlPlane } from '../control-plane/start.ts';
import type { Api } from '../support/api.ts';
import { prepareFlux } from './gitops/flux.ts';
import { type Management, withManagement } from './gitops/management.ts';
import { followQuickStart } from './machines/cluster-class.ts';
import {
  testInjectionAtCreation,
  testInjectionWithoutAuditing,
  testInjectionWithOwnPolicy,
} from './machines/injection.ts';
import { testLifecycle } from './machines/lifecycle.ts';
import { createBridge } from './machines/network.ts';
import { installProviderCrds } from './machines/provider.ts';
import { Site } from './machines/site.ts';
import { skipUnlessNodesCanRun } from './node/requirements.ts';
import { runInWorkspace } from './node/workspace.ts';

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

async function startProviders(api: Api, controlPlane: ControlPlane): Promise<() => unknown> {
  await installProviderCrds(api);
  const managers = await startManagers(controlPlane, api);
  await createBridge();
  return () => Promise.all(Object.values(managers).map((manager) => manager.stop()));
}

/** Installs examples/gitops without its cluster. */
async function installOperator(management: Management): Promise<void> {
  management.repository.copyFromProject('examples/gitops');
  management.repository.edit('clusters/kustomization.yaml', '  - edge-1.yaml\n', '');
  await management.bootstrap(['clusterClass: {enabled: true}', 'injection: {enabled: true}'], '150s');
  await management.push('audit-rollout');
}

const names = BATCHES.flat().map(({ name }) => name);
const { scenario: chosen = names } = new Command('node test/long/machines.ts')
  .addOption(new Option('--scenario <name...>', 'run only these scenarios').choices(names))
  .parse()
  .opts<{ scenario?: string[] }>();

if (!isIsolated()) {
  skipUnlessNodesCanRun('cloud-init', 'etcdctl', 'git', 'go');
  await ensureBundle();
  await prepareManagementCluster();
  await prepareFlux();
  rerunIsolated();
}

await runInWorkspace((workspace) =>
  withManagement(startProviders, async (management) => {
    await installOperator(management);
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
  }),
);
