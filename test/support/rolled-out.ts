import { readHelmRelease } from '../../src/operator/plan/objects/helm-release.ts';
import type { Api } from './api.ts';
import { asArray, asRecord, dig } from './json.ts';
import { helmReleases, podTemplates, secrets } from './kinds.ts';

/** The result of a Helm release of test/charts/cluster-template. */
export interface RolledOut {
  /** Whether Flux has finished with the current values. */
  settled: boolean;
  /** The generation of the HelmRelease. */
  generation: number;
  /** Helm's history of the release, oldest first, as `1 superseded`. */
  versions: string[];
  /** The flag `--audit-policy-file` of the kube-apiserver. */
  policyFile: string | undefined;
  /** The mounted file, as `<ConfigMap>: <key> as <file>`. */
  mount: string | undefined;
  /** The chart value `note`. */
  note: string | undefined;
}

/** Returns the state of a rollout. A release that was never installed has no file, mount or note. */
export async function readRolledOut(api: Api, namespace: string, cluster: string): Promise<RolledOut> {
  const [release, kept, template] = await Promise.all([
    api.get(helmReleases(namespace, cluster)),
    api.list(secrets(namespace), { labelSelector: `owner=helm,name=${cluster}` }),
    api.find(podTemplates(namespace, `${cluster}-control-plane`)),
  ]);
  const { settled, generation } = readHelmRelease(release);
  const versions = kept
    .map(({ metadata: { labels = {} } }) => ({ version: Number(labels.version), status: labels.status }))
    .toSorted((a, b) => a.version - b.version)
    .map(({ version, status = '' }) => `${String(version)} ${status}`);
  const spec = dig(template, 'template', 'spec');
  const flag = asArray(dig(spec, 'containers', 0, 'args') ?? [], 'args')
    .map(String)
    .find((arg) => arg.startsWith('--audit-policy-file='));
  return {
    settled,
    generation,
    versions,
    policyFile: flag?.slice(flag.lastIndexOf('/') + 1),
    mount: describeMount(dig(spec, 'volumes', 0, 'configMap')),
    note: template?.metadata.annotations?.['example.com/note'],
  };
}

function describeMount(volume: unknown): string | undefined {
  if (volume === undefined) return undefined;
  const { key, path } = asRecord(dig(volume, 'items', 0), 'items[0]');
  return `${String(dig(volume, 'name'))}: ${String(key)} as ${String(path)}`;
}
