import type { Api } from './api.ts';
import { asString, dig, asRecord } from './json.ts';
import { configMaps, secrets } from './kinds.ts';
import type { KubeObject } from './kube-object.ts';
import type { NodeLayout } from './node-layout.ts';

interface Key {
  name: string;
  key: string;
}

/** A file, in the formats of all providers. */
interface File {
  path: string;
  content?: string;
  encoding?: 'base64';
  contentFrom?: { configMapRef?: Key; configMap?: Key; secretRef?: Key; secret?: Key };
}

interface Volume {
  path: string;
  configMap?: { name: string; items?: { key: string; path: string }[] };
  secret?: { secretName: string; items: { key: string; path: string }[] };
}

interface K0sConfig {
  spec: { api: { extraArgs: Record<string, string> } };
}

/** The parts of a spec that hold files and flags. The CRDs have validated their types. */
interface Specs {
  K0sControlPlane: { k0sConfigSpec: { files: File[]; k0s: K0sConfig } };
  K0smotronControlPlane: { mounts: Volume[]; k0sConfig: K0sConfig };
  KubeadmControlPlane: {
    kubeadmConfigSpec: {
      files: File[];
      clusterConfiguration: {
        apiServer: {
          extraArgs: { name: string; value: string }[];
          extraVolumes: { hostPath: string; mountPath: string; readOnly?: boolean }[];
        };
      };
    };
  };
  RKE2ControlPlane: { files: File[]; serverConfig: { kubeAPIServer: { extraArgs: string[] } } };
}

/**
 * Simulates a provider of Cluster API: converts a control-plane object to the files, mounts and flags of one of its API
 * servers.
 */
export async function buildNodeLayout(
  api: Api,
  controlPlane: Pick<KubeObject, 'kind' | 'spec'> & { metadata: { namespace?: string } },
): Promise<NodeLayout> {
  const namespace = asString(controlPlane.metadata.namespace, 'metadata.namespace');
  const fromConfigMap = async ({ name, key }: Key): Promise<string> =>
    asString(dig(await api.get(configMaps(namespace, name)), 'data', key), `${name}: ${key}`);
  const fromSecret = async ({ name, key }: Key): Promise<string> =>
    Buffer.from(
      asString(dig(await api.get(secrets(namespace, name)), 'data', key), `${name}: ${key}`),
      'base64',
    ).toString();

  async function resolveFiles(files: readonly File[]): Promise<Record<string, string>> {
    const contents: Record<string, string> = {};
    for (const { path, content, encoding, contentFrom = {} } of files) {
      const configMap = contentFrom.configMapRef ?? contentFrom.configMap;
      const secret = contentFrom.secretRef ?? contentFrom.secret;
      if (content !== undefined) contents[path] = Buffer.from(content, encoding).toString();
      else if (configMap !== undefined) contents[path] = await fromConfigMap(configMap);
      else if (secret !== undefined) contents[path] = await fromSecret(secret);
    }
    return contents;
  }

  async function resolveVolumes(volumes: readonly Volume[]): Promise<Record<string, string>> {
    const contents: Record<string, string> = {};
    for (const { path: directory, configMap, secret } of volumes) {
      if (configMap && !configMap.items) {
        const data = asRecord(dig(await api.get(configMaps(namespace, configMap.name)), 'data'), 'data');
        for (const [key, content] of Object.entries(data))
          contents[`${directory}/${key}`] = asString(content, key);
      }
      for (const { key, path } of configMap?.items ?? [])
        contents[`${directory}/${path}`] = await fromConfigMap({ name: configMap?.name ?? '', key });
      for (const { key, path } of secret?.items ?? [])
        contents[`${directory}/${path}`] = await fromSecret({ name: secret?.secretName ?? '', key });
    }
    return contents;
  }

  switch (controlPlane.kind) {
    case 'K0sControlPlane': {
      const { k0sConfigSpec } = controlPlane.spec as Specs['K0sControlPlane'];
      return { files: await resolveFiles(k0sConfigSpec.files), flags: buildK0sFlags(k0sConfigSpec.k0s) };
    }
    case 'K0smotronControlPlane': {
      const { mounts, k0sConfig } = controlPlane.spec as Specs['K0smotronControlPlane'];
      return { files: await resolveVolumes(mounts), flags: buildK0sFlags(k0sConfig) };
    }
    case 'KubeadmControlPlane': {
      const { kubeadmConfigSpec } = controlPlane.spec as Specs['KubeadmControlPlane'];
      const { extraArgs, extraVolumes } = kubeadmConfigSpec.clusterConfiguration.apiServer;
      return {
        files: await resolveFiles(kubeadmConfigSpec.files),
        flags: extraArgs.map(({ name, value }) => `--${name}=${value}`),
        mounts: extraVolumes.map(({ hostPath, mountPath, readOnly = false }) => ({
          host: hostPath,
          container: mountPath,
          readOnly,
        })),
      };
    }
    // RKE2 itself mounts every file that a flag names, and the directory of the log.
    case 'RKE2ControlPlane': {
      const { files, serverConfig } = controlPlane.spec as Specs['RKE2ControlPlane'];
      return {
        files: await resolveFiles(files),
        flags: serverConfig.kubeAPIServer.extraArgs.map((arg) => `--${arg}`),
      };
    }
    default:
      throw new Error(`no provider is played for ${controlPlane.kind}`);
  }
}

function buildK0sFlags({ spec }: K0sConfig): string[] {
  return Object.entries(spec.api.extraArgs).map(([name, value]) => `--${name}=${value}`);
}

/** Creates the Secret of `audit.webhook`, with a kubeconfig that sends the events to `url`. */
export async function createWebhookSecret(
  api: Api,
  namespace: string,
  { secretName, secretKey }: { secretName: string; secretKey: string },
  url: URL,
): Promise<void> {
  const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: collector, cluster: {server: "${url.href}"}}]
contexts: [{name: collector, context: {cluster: collector, user: ""}}]
current-context: collector
`;
  await api.create(secrets(namespace), {
    metadata: { name: secretName },
    stringData: { [secretKey]: kubeconfig },
  });
}
