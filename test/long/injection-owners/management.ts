import { join } from 'node:path';
import { ensureClusterApi } from '../../cluster-api/build.ts';
import { FLUX_CRDS } from '../../cluster-api/management-cluster.ts';
import { installManager } from '../../cluster-api/manager.ts';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { manifestPath, NAMESPACE, RELEASE, renderChart, set } from '../../support/chart.ts';
import { type ChartServer, serveChart } from '../../support/flux-charts.ts';
import { startHelmController } from '../../support/flux-controller.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { namespaces } from '../../support/kinds.ts';
import { createToken } from '../../support/namespace.ts';
import { saveLogs } from '../saved-logs.ts';

export const MANIFESTS_CHART = join(import.meta.dirname, 'chart');

/** A management cluster with helm-controller, Cluster API, and the chart's permissions and admission policies. */
export interface Management {
  readonly controlPlane: ControlPlane;
  readonly api: Api;
  /** A client with the token of the chart's ServiceAccount. The operator does not run. */
  readonly operatorApi: Api;
  readonly chart: ChartServer;
}

export async function startManagement(cleanup: AsyncDisposableStack): Promise<Management> {
  const keep = <T extends { stop(): Promise<void> }>(program: T): T =>
    cleanup.adopt(program, () => program.stop());
  const controlPlane = keep(await startControlPlane());
  cleanup.defer(() => saveLogs(controlPlane.dir));
  const api = cleanup.adopt(await apiFromKubeconfig(controlPlane.kubeconfig), (client) => client.close());
  await installCrdFiles(api, [...(await fetchUpstreamCrds()), ...(await fetchUpstreamCrds(FLUX_CRDS))]);

  const managers = [];
  for (const files of await ensureClusterApi())
    managers.push({ name: files.name, manager: keep(await installManager(files, controlPlane, api)) });
  const operatorApi = cleanup.adopt(api.as(await installChart(api)), (client) => client.close());
  // The providers serve only their webhooks, so no Machine is created.
  await Promise.all(
    managers.map(({ name, manager }) => (name === 'core' ? manager.start() : manager.idle())),
  );
  keep(await startHelmController(controlPlane));
  const chart = cleanup.adopt(await serveChart(MANIFESTS_CHART), (server) => server.close());
  return { controlPlane, api, operatorApi, chart };
}

/** Returns the token of the ServiceAccount. */
async function installChart(api: Api): Promise<string> {
  await api.create(namespaces(), { metadata: { name: NAMESPACE } });
  for (const manifest of await renderChart(set({ 'injection.enabled': true })))
    if (/ServiceAccount|Role|AdmissionPolicy/.test(String(manifest.kind)))
      await api.apply(manifestPath(manifest), manifest, { fieldManager: 'helm' });
  return await createToken(api, NAMESPACE, RELEASE);
}
