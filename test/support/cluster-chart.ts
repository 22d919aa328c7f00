import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { type Api, type KubeObject, apiFromKubeconfig } from './api.ts';
import { type Manifest, parseManifests, manifestPath } from './chart.ts';
import { installCrdFiles } from './install-crds.ts';
import { asRecord } from './json.ts';
import { configMaps } from './kinds.ts';
import { createNamespace } from './namespace.ts';
import { runHelm } from './run-helm.ts';

/** A namespace of an API server with the CRDs of Cluster API and its providers, in which the cluster charts are rendered and applied. No controller runs. */
export interface ChartBench {
  readonly api: Api;
  readonly namespace: string;
  /** Writes the ConfigMap of a cluster as the operator does, and returns `audit.policyRef`. */
  deliver(name: string, policy: string): Promise<object>;
  /** Renders a chart with access to the server, so that `lookup` works as it does under Flux. */
  render(folder: string, name: string, values: object): Promise<Manifest[]>;
  /** Applies objects server-side as Flux does, rejecting unknown fields. Returns them as stored. */
  apply(objects: readonly Manifest[]): Promise<KubeObject[]>;
  stop(): void;
}

export async function startChartBench(kubeconfig: string): Promise<ChartBench> {
  const api = await apiFromKubeconfig(kubeconfig);
  const namespace = await createNamespace(api, 'charts');
  const healthChecks = await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-cluster-templates.lock'));
  await installCrdFiles(api, healthChecks);
  const options = { fieldManager: 'helm-controller', force: true, fieldValidation: 'Strict' } as const;
  return {
    api,
    namespace,
    async deliver(cluster, policy) {
      const name = `${cluster}-audit-policy`;
      const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { policy } };
      await api.apply(configMaps(namespace, name), configMap, options);
      return { name, key: 'policy', hash: createHash('sha256').update(policy).digest('hex').slice(0, 8) };
    },
    async render(folder, name, values) {
      const flags = Object.entries(values).map(
        ([key, value]) => `--set-json=${key}=${JSON.stringify(value)}`,
      );
      // Helm 4 checks the owner of existing objects, and `apply` does not set Helm's labels.
      const args = [
        'template',
        name,
        folder,
        '--namespace',
        namespace,
        '--dry-run=server',
        '--take-ownership',
        ...flags,
      ];
      return parseManifests(await runHelm(args, kubeconfig));
    },
    apply: (objects) =>
      Promise.all(
        objects.map((object) => {
          const metadata = { ...asRecord(object.metadata, 'metadata'), namespace };
          return api.apply(manifestPath({ ...object, metadata }), object, options);
        }),
      ),
    stop: () => api.close(),
  };
}

/** Returns the example for the value `audit` from docs/reference/cluster-charts.md. */
export function readDocumentedSettings(): { webhook: { secretName: string; secretKey: string } } {
  const page = readFileSync(join(REPO_ROOT, 'docs/reference/cluster-charts.md'), 'utf8');
  const [, example] = /```yaml\naudit:\n(.*?)```/s.exec(page) ?? [];
  if (example === undefined) throw new Error('docs/reference/cluster-charts.md has no example for audit');
  return parse(example) as ReturnType<typeof readDocumentedSettings>;
}
