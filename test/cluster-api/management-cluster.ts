import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBinaries } from '../control-plane/build.ts';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../support/api.ts';
import { startHelmController } from '../support/flux-controller.ts';
import { installCrdFiles, installCrds } from '../support/install-crds.ts';
import { installAdmissionPolicy, installRbac } from '../support/install-rbac.ts';
import { ensureTools } from '../tools/build.ts';
import { ensureClusterApi, type ManagerName } from './build.ts';
import { type Manager, startManagers } from './manager.ts';

export const FLUX_CRDS = join(REPO_ROOT, 'test/crds-flux.lock');

/** kube-apiserver, Cluster API and helm-controller, with the operator's CRDs, RBAC and admission policy. */
export interface ManagementCluster {
  readonly controlPlane: ControlPlane;
  /** A client with admin permissions. */
  readonly api: Api;
  readonly managers: Readonly<Record<ManagerName, Manager>>;
  /** Keeps helm-controller from running during `action`, so that no new values are applied. Calls may overlap. */
  whileFluxIsFrozen(action: () => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

/** Downloads and compiles everything that `startManagementCluster` needs, so that it can run without a network. */
export async function prepareManagementCluster(): Promise<void> {
  await Promise.all([fetchUpstreamCrds(), fetchUpstreamCrds(FLUX_CRDS)]);
  await ensureBinaries();
  await ensureTools();
  await ensureClusterApi();
}

/** Starts a management cluster with its data and logs in `dataDir`. Its processes never outlive this process. */
export async function startManagementCluster(dataDir: string): Promise<ManagementCluster> {
  const controlPlane = await startControlPlane({ dataDir });
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await Promise.all([
    installCrds(api),
    installRbac(api),
    installCrdFiles(api, await fetchUpstreamCrds(FLUX_CRDS)),
  ]);
  await installAdmissionPolicy(api);

  const managers = await startManagers(controlPlane, api);
  const helmController = await startHelmController(controlPlane);
  const fluxPid = Number(readFileSync(join(controlPlane.dir, 'helm-controller.pid'), 'utf8'));
  let freezes = 0;
  return {
    controlPlane,
    api,
    managers,
    async whileFluxIsFrozen(action) {
      freezes += 1;
      process.kill(fluxPid, 'SIGSTOP');
      try {
        await action();
      } finally {
        freezes -= 1;
        if (freezes === 0) process.kill(fluxPid, 'SIGCONT');
      }
    },
    async stop() {
      api.close();
      await Promise.all([helmController, ...Object.values(managers)].map((program) => program.stop()));
      await controlPlane.stop();
    },
  };
}
