import { createHash } from 'node:crypto';
import { parse } from 'yaml';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import type { KubeObject } from '../../support/api.ts';
import { dig } from '../../support/json.ts';
import { machines, secrets } from '../../support/kinds.ts';
import type { Management } from './management.ts';
import { serveWorkloadApi } from './workload-api.ts';

const CLUSTER_NAME = 'cluster.x-k8s.io/cluster-name';
const PROVISIONED = { initialization: { provisioned: true } };
const NODE_CONDITIONS = Object.entries({
  Ready: 'True',
  MemoryPressure: 'False',
  DiskPressure: 'False',
  PIDPressure: 'False',
}).map(([type, status]) => ({ type, status, reason: 'Simulated' }));

export const hashPolicy = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 8);
const decode = (text: unknown) => Buffer.from(String(text), 'base64').toString();

/** Returns the hash of the policy with which a host records, or else `no-policy`, `no-log` or `dead`. */
function evaluateUserData(text: string): string {
  const entries = dig(parse(text), 'write_files') as { path: string; content: string; encoding?: string }[];
  const files = new Map(
    entries.map(({ content, encoding, path }) => [path, encoding === 'base64' ? decode(content) : content]),
  );
  const flags = (dig(parse(files.get('/etc/rancher/rke2/config.yaml') ?? ''), 'kube-apiserver-arg') ??
    []) as string[];
  const findFlag = (name: string) =>
    flags.findLast((flag) => flag.startsWith(`${name}=`))?.slice(name.length + 1);
  const path = findFlag('audit-policy-file');
  if (path === undefined) return 'no-policy';
  const policy = files.get(path);
  if (policy === undefined || policy.includes(FATAL)) return 'dead';
  return findFlag('audit-log-path') ? hashPolicy(policy) : 'no-log';
}

/** The infrastructure provider of one namespace. Each host boots from its Machine's real bootstrap data. */
export class Hosts {
  /** While this is false, new Machines get no host. */
  isAvailable = true;
  readonly #management: Management;
  readonly #namespace: string;
  readonly #cleanup: AsyncDisposableStack;
  readonly #states = new Map<string, string>();
  readonly #initialized = new Set<unknown>();

  constructor(management: Management, namespace: string, cleanup: AsyncDisposableStack) {
    this.#management = management;
    this.#namespace = namespace;
    this.#cleanup = cleanup;
  }

  /** Returns the sorted states of a cluster's Machines. A Machine without a host is `waiting`. */
  async listStates(cluster: string): Promise<string[]> {
    const found = await this.#management.api.list(machines(this.#namespace), {
      labelSelector: `${CLUSTER_NAME}=${cluster}`,
    });
    return found.map(({ metadata }) => this.#states.get(metadata.name) ?? 'waiting').sort();
  }

  async reconcile(): Promise<void> {
    const { api } = this.#management;
    for (const { metadata, status } of await api.list(resourcePath('NodeCluster', this.#namespace))) {
      const cluster = metadata.labels?.[CLUSTER_NAME];
      if (cluster !== undefined && status === undefined) await this.#serve(metadata.name, cluster);
    }
    for (const machine of await api.list(machines(this.#namespace)))
      if (this.isAvailable && !this.#states.has(machine.metadata.name)) await this.#boot(machine);
  }

  async #serve(name: string, cluster: string): Promise<void> {
    const { api, controlPlane } = this.#management;
    const { kubeconfig, port } = this.#cleanup.use(
      await serveWorkloadApi(controlPlane, `${this.#namespace}=${cluster}`, () =>
        this.#initialized.has(cluster),
      ),
    );
    await api.create(secrets(this.#namespace), {
      metadata: { name: `${cluster}-kubeconfig`, labels: { [CLUSTER_NAME]: cluster } },
      stringData: { value: kubeconfig },
    });
    await api.mergePatch(resourcePath('NodeCluster', this.#namespace, name), {
      spec: { controlPlaneEndpoint: { host: '127.0.0.1', port } },
      status: PROVISIONED,
    });
  }

  async #boot({ metadata: { name }, spec = {} }: KubeObject): Promise<void> {
    const { api } = this.#management;
    const secret = dig(spec, 'bootstrap', 'dataSecretName');
    if (typeof secret !== 'string') return;
    const state = evaluateUserData(decode((await api.get(secrets(this.#namespace, secret))).data?.value));
    const providerID = `simulated://${name}`;
    const host = resourcePath('NodeMachine', this.#namespace, String(dig(spec, 'infrastructureRef', 'name')));
    await api.mergePatch(host, { spec: { providerID }, status: PROVISIONED });
    this.#states.set(name, state);
    if (state === 'dead') return;
    this.#initialized.add(spec.clusterName);
    await api.create('/api/v1/nodes', {
      metadata: {
        name,
        labels: { [this.#namespace]: spec.clusterName, 'node-role.kubernetes.io/control-plane': 'true' },
      },
      spec: { providerID },
      status: { conditions: NODE_CONDITIONS, nodeInfo: { kubeletVersion: spec.version } },
    });
  }
}
