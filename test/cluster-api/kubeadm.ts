import { setTimeout as sleep } from 'node:timers/promises';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { type Api, createApi, type KubeObject } from '../support/api.ts';
import { asString, dig } from '../support/json.ts';
import { configMaps, secrets } from '../support/kinds.ts';
import { resourcePath } from './kinds.ts';
import { type ApiServerConfiguration, buildStaticPod, type Volume } from './static-pod.ts';

/** A policy that contains this word stops kube-apiserver from starting. It represents any fault that validation cannot detect. */
export const FATAL = 'fatal';

const POLL_MS = 500;
const POLICY_FLAG = '--audit-policy-file=';
const KUBEADM_CONFIG = configMaps('kube-system', 'kubeadm-config');

/** A startup duration that outlasts every test. */
export const NEVER = '1000h';

/** The spec of a DevMachineTemplate whose Machines do not start until KubeadmStandIn lets them. */
export const WAITING_MACHINE = buildMachineSpec({ node: NEVER, apiServer: NEVER });

/** The configuration with which a control-plane Machine has booted. */
export interface Node {
  /** File contents by path, from the bootstrap data. */
  readonly files: Readonly<Record<string, string>>;
  /** The extra flags of kube-apiserver after kubeadm's patches, as `--name=value`. */
  readonly flags: readonly string[];
  /** The extra volumes of kube-apiserver. */
  readonly volumes: readonly Volume[];
  /** The content of the file passed to the last `--audit-policy-file`. */
  readonly policy: string | undefined;
  /** The reason why kube-apiserver does not start, if any. */
  readonly fault: string | undefined;
}

interface CloudConfig {
  write_files: { path: string; content: string; encoding?: string }[];
}

interface ClusterConfiguration {
  apiServer?: ApiServerConfiguration;
}

/**
 * Stands in for cloud-init and kubeadm on the Machines of one namespace, because the in-memory provider ignores
 * bootstrap data. A Machine whose kube-apiserver would not start gets no Node: its kubelet uses that API server.
 */
export class KubeadmStandIn {
  /** Every Machine that has booted, by name, including deleted Machines. */
  readonly nodes = new Map<string, Node>();
  /** The clusters whose new Machines do not boot yet, like real hosts in their first minutes. */
  readonly slowClusters = new Set<string>();
  /** The last error. Errors are normal while a workload cluster starts, so this is only used to explain a timeout. */
  lastError: unknown;
  readonly #api: Api;
  readonly #namespace: string;
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(api: Api, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  /** Calls `use` with a client for the in-memory API server of a cluster. */
  async withWorkloadApi<T>(cluster: string, use: (api: Api) => Promise<T>): Promise<T> {
    const endpoint = dig(parse(await this.#secret(`${cluster}-kubeconfig`)), 'clusters', 0, 'cluster');
    const ca = decodeBase64(
      asString(dig(endpoint, 'certificate-authority-data'), 'certificate-authority-data'),
    );
    // The in-memory API server requires no credentials.
    const api = createApi(asString(dig(endpoint, 'server'), 'server'), ca, '');
    try {
      return await use(api);
    } finally {
      api.close();
    }
  }

  async #run(): Promise<void> {
    const recordError = (error: unknown): undefined => void (this.lastError = error);
    while (!this.#isStopped) {
      const machines =
        (await this.#api.list(resourcePath('Machine', this.#namespace)).catch(recordError)) ?? [];
      const waiting = machines.filter(({ metadata }) => !this.nodes.has(metadata.name));
      await Promise.all(waiting.map((machine) => this.#boot(machine).catch(recordError)));
      await sleep(POLL_MS);
    }
  }

  /**
   * `kubeadm init` takes the flags from the bootstrap data, and uploads them to the ConfigMap kubeadm-config.
   * `kubeadm join` reads them from there. Both take the files and patches from the bootstrap data.
   */
  async #boot({ metadata, spec }: KubeObject): Promise<void> {
    const dataSecret = dig(spec, 'bootstrap', 'dataSecretName');
    if (typeof dataSecret !== 'string' || dig(spec, 'infrastructureRef', 'kind') !== 'DevMachine') return;
    const cluster = asString(spec?.clusterName, 'clusterName');
    if (this.slowClusters.has(cluster)) return;
    const files = decodeFiles(parse(await this.#secret(dataSecret)) as CloudConfig);
    const initial = findConfiguration(files, 'ClusterConfiguration') as ClusterConfiguration | undefined;
    const node = buildNode(files, initial ?? (await this.#download(cluster)));
    if (node.fault === undefined) {
      const devMachine = asString(dig(spec, 'infrastructureRef', 'name'), 'infrastructureRef.name');
      await this.#api.mergePatch(resourcePath('DevMachine', this.#namespace, devMachine), {
        spec: buildMachineSpec({ node: '1s', apiServer: '1s' }),
      });
      if (initial !== undefined) await this.#upload(cluster, initial);
    }
    this.nodes.set(metadata.name, node);
  }

  async #upload(cluster: string, configuration: ClusterConfiguration): Promise<void> {
    const data = { ClusterConfiguration: stringify(configuration) };
    await this.withWorkloadApi(cluster, (api) => api.mergePatch(KUBEADM_CONFIG, { data }));
  }

  async #download(cluster: string): Promise<ClusterConfiguration> {
    const { data } = await this.withWorkloadApi(cluster, (api) => api.get(KUBEADM_CONFIG));
    if (!data?.ClusterConfiguration) throw new Error(`${cluster}: kubeadm-config is still empty`);
    return parse(data.ClusterConfiguration) as ClusterConfiguration;
  }

  async #secret(name: string): Promise<string> {
    return decodeBase64(asString((await this.#api.get(secrets(this.#namespace, name))).data?.value, name));
  }
}

/** Returns the spec of a DevMachine whose components have these startup durations. */
export function buildMachineSpec(durations: Partial<Record<'vm' | 'node' | 'apiServer', string>>): object {
  const parts = Object.entries(durations).map(
    ([part, startupDuration]) => [part, { provisioning: { startupDuration } }] as const,
  );
  return { backend: { inMemory: Object.fromEntries(parts) } };
}

function decodeFiles({ write_files: files }: CloudConfig): Node['files'] {
  return Object.fromEntries(
    files.map(({ path, content, encoding }) => [
      path,
      encoding === 'base64' ? decodeBase64(content) : content,
    ]),
  );
}

/** Returns a document of kubeadm's configuration. Only the first Machine of a cluster has the documents for `kubeadm init`. */
function findConfiguration(files: Node['files'], kind: string): unknown {
  return parseAllDocuments(
    files['/run/kubeadm/kubeadm.yaml'] ?? files['/run/kubeadm/kubeadm-join-config.yaml'] ?? '',
  )
    .find((document) => document.get('kind') === kind)
    ?.toJS();
}

function buildNode(files: Node['files'], { apiServer = {} }: ClusterConfiguration): Node {
  const configuration =
    findConfiguration(files, 'InitConfiguration') ?? findConfiguration(files, 'JoinConfiguration');
  const directory = dig(configuration, 'patches', 'directory') as string | undefined;
  try {
    return loadPolicy({ files, ...buildStaticPod(apiServer, files, directory) });
  } catch (error) {
    return { files, flags: [], volumes: [], policy: undefined, fault: (error as Error).message };
  }
}

function loadPolicy(node: Omit<Node, 'policy' | 'fault'>): Node {
  const { files, flags, volumes } = node;
  const path = flags.findLast((flag) => flag.startsWith(POLICY_FLAG))?.slice(POLICY_FLAG.length);
  if (path === undefined) return { ...node, policy: undefined, fault: undefined };
  const volume = volumes.find(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
  const policy = volume && files[volume.hostPath + path.slice(volume.mountPath.length)];
  if (policy === undefined) return { ...node, policy, fault: `its container has no file ${path}` };
  return { ...node, policy, fault: policy.includes(FATAL) ? `its policy is "${FATAL}"` : undefined };
}

function decodeBase64(base64: string): string {
  return Buffer.from(base64, 'base64').toString();
}
