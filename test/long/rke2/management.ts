import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ensureClusterApi, type ManagerFiles } from '../../cluster-api/build.ts';
import { installManager } from '../../cluster-api/manager.ts';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { manifestPath, renderChart, set } from '../../support/chart.ts';
import { type ChartServer, serveChart } from '../../support/flux-charts.ts';
import { startHelmController } from '../../support/flux-controller.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installAdmissionPolicy, installRbac } from '../../support/install-rbac.ts';
import { secrets } from '../../support/kinds.ts';
import { Reader } from '../../support/reader.ts';
import { installProviderCrds } from '../machines/provider.ts';
import { skipUnlessProvided } from '../provided.ts';
import { SERVING_SECRET } from './workload-api.ts';

const VARIABLE = 'AUDIT_POLICY_TEST_RKE2';
const FOLDERS = { bootstrap: 'bootstrap', 'control-plane': 'controlplane' };

/** A management cluster with Cluster API's core, the RKE2 provider and helm-controller. */
export interface Management {
  readonly api: Api;
  readonly controlPlane: ControlPlane;
  readonly chart: ChartServer;
  readonly reader: Reader;
}

export function skipUnlessProviderCanRun(): void {
  skipUnlessProvided(
    'rke2',
    VARIABLE,
    Object.values(FOLDERS).flatMap((name) => [`${name}/manager`, `${name}/config`]),
  );
}

export async function startManagement(dataDir: string, cleanup: AsyncDisposableStack): Promise<Management> {
  const keep = <T extends { stop(): Promise<void> }>(program: T): T =>
    cleanup.adopt(program, () => program.stop());
  const controlPlane = keep(await startControlPlane({ dataDir }));
  const api = cleanup.adopt(await apiFromKubeconfig(controlPlane.kubeconfig), (client) => client.close());
  await Promise.all([
    installCrds(api),
    installRbac(api),
    installProviderCrds(api),
    installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-flux.lock'))),
  ]);
  await installAdmissionPolicy(api);
  const templates = ['rbac', 'cluster-class'].map((name) => `--show-only=templates/${name}.yaml`);
  for (const object of await renderChart([...set({ 'clusterClass.enabled': true }), ...templates]))
    await api.apply(manifestPath(object), object, { fieldManager: 'helm', force: true });
  await api.create(secrets('kube-system'), { metadata: { name: SERVING_SECRET } });

  const core = (await ensureClusterApi()).filter(({ name }) => name === 'core');
  const managers = [];
  for (const files of [...core, findFiles('bootstrap'), findFiles('control-plane')])
    managers.push(keep(await installManager(files, controlPlane, api)));
  await Promise.all(managers.map((manager) => manager.start()));
  keep(await startHelmController(controlPlane));
  const chart = cleanup.adopt(await serveChart('charts/cluster-templates/rke2'), (server) => server.close());
  return { api, controlPlane, chart, reader: keep(await Reader.start(controlPlane.kubeconfig)) };
}

function findFiles(name: keyof typeof FOLDERS): ManagerFiles {
  const find = (path: string) => resolve(process.env[VARIABLE] ?? '', FOLDERS[name], path);
  return {
    name,
    program: find('manager'),
    crds: globSync(find('config/crd/bases/*.yaml')),
    webhooks: find('config/webhook/manifests.yaml'),
  };
}
