import { ensureBundle } from '../../../tools/demo/bundle.ts';
import { prepareManagementCluster } from '../../cluster-api/management-cluster.ts';
import { startManagers } from '../../cluster-api/manager.ts';
import { isIsolated, rerunIsolated } from '../../cluster-api/network-namespace.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import type { Api } from '../../support/api.ts';
import { prepareFlux } from '../gitops/flux.ts';
import { type Management, withManagement } from '../gitops/management.ts';
import { skipUnlessNodesCanRun } from '../node/requirements.ts';
import { runInWorkspace, type Workspace } from '../node/workspace.ts';
import { createBridge } from './network.ts';
import { installProviderCrds } from './provider.ts';

/** Runs a test in its own network namespace, with Flux, Cluster API and the operator of examples/gitops. */
export async function withMachines(
  test: (management: Management, workspace: Workspace) => Promise<void>,
  { needsLogs = false } = {},
): Promise<void> {
  if (!isIsolated()) {
    skipUnlessNodesCanRun('cloud-init', 'etcdctl', 'git', 'go');
    await ensureBundle();
    await prepareManagementCluster();
    await prepareFlux();
    rerunIsolated();
  }
  await runInWorkspace((workspace) =>
    withManagement(startProviders, async (management) => {
      management.repository.copyFromProject('examples/gitops');
      management.repository.edit('clusters/kustomization.yaml', '  - edge-1.yaml\n', '');
      await management.bootstrap(
        ['clusterClass: {enabled: true}', 'injection: {enabled: true}'],
        '150s',
        needsLogs ? '' : 'disposable',
      );
      await management.push('audit-rollout');
      await test(management, workspace);
    }),
  );
}

async function startProviders(api: Api, controlPlane: ControlPlane): Promise<() => unknown> {
  await installProviderCrds(api);
  const managers = await startManagers(controlPlane, api);
  await createBridge();
  return () => Promise.all(Object.values(managers).map((manager) => manager.stop()));
}
