import { join } from 'node:path';
import type { PlanSettings } from '../../src/operator/plan/types.ts';
import { TestFolder } from '../unit/cli/run.ts';
import { apiFromKubeconfig } from './api.ts';
import { runOn } from './cli.ts';
import { eventually } from './eventually.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  type InjectionServer,
} from './injection-server.ts';
import { writeOperatorKubeconfig } from './install-rbac.ts';
import { capiClusters, namespaces } from './kinds.ts';
import { createRunningPlane, stepUntilStable, withSpec } from './provider/model.ts';
import { publish } from './provider/publish.ts';
import { Scenario } from './scenario.ts';

const KIND = 'KubeadmControlPlane';
export const OWN_CONFIG = { files: [{ path: '/etc/motd', content: 'hello' }] };
export const INJECTION_SETTINGS = { injection: true, pollIntervalMs: 300 };

export function buildCluster(name: string, release?: string) {
  const labels = release && { 'helm.toolkit.fluxcd.io/name': release };
  const controlPlaneRef = { apiGroup: 'controlplane.cluster.x-k8s.io', kind: KIND, name: `${name}-cp` };
  return {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name, labels },
    spec: { controlPlaneRef },
  };
}

/** A namespace of running kubeadm clusters with its own operator, under the real chart. The test decides when an update finishes. */
export class KubeadmFleet {
  readonly scenario: Scenario;
  readonly folder = new TestFolder();
  readonly #kubeconfig: string;

  private constructor(scenario: Scenario, kubeconfig: string) {
    this.scenario = scenario;
    this.#kubeconfig = kubeconfig;
  }

  static async start(
    { admin, server }: InjectionServer,
    namespace: string,
    settings: Partial<PlanSettings> = {},
  ): Promise<KubeadmFleet> {
    await admin.create(namespaces(), { metadata: { name: namespace } });
    const kubeconfig = await writeOperatorKubeconfig(admin, join(server.dir, 'operator'));
    const scenario = Scenario.adopt(await apiFromKubeconfig(server.kubeconfig), namespace, {
      kubeconfig,
      settings: { ...INJECTION_SETTINGS, ...settings },
    });
    scenario.resumeFlux();
    return new KubeadmFleet(scenario, server.kubeconfig);
  }

  async stop(): Promise<void> {
    await this.scenario.stop();
    this.folder.remove();
  }

  /** Returns the path of a cluster's control plane. */
  path(cluster: string): string {
    return kubeadmControlPlanes(this.scenario.namespace, `${cluster}-cp`);
  }

  run(...args: string[]) {
    return runOn(this.#kubeconfig, [...args, '-n', this.scenario.namespace]);
  }

  writeObjects(...objects: object[]): string {
    return this.folder.write('objects.yaml', objects.map((each) => JSON.stringify(each)).join('\n---\n'));
  }

  async readInjected(cluster: string): Promise<string | undefined> {
    return (await this.scenario.api.get(this.path(cluster))).metadata.annotations?.[INJECTED];
  }

  applyAsOwner(name: string) {
    const manifest = buildControlPlane(`${name}-cp`, OWN_CONFIG, {
      labels: { 'cluster.x-k8s.io/cluster-name': name },
    });
    return this.scenario.api.apply(this.path(name), manifest, { fieldManager: 'owner' });
  }

  /** @param release the HelmRelease that has installed the cluster */
  async createCluster(name: string, release?: string): Promise<void> {
    const { api, fleet, namespace } = this.scenario;
    if (release) await fleet.createRelease(release);
    await api.create(capiClusters(namespace), buildCluster(name, release));
    await this.applyAsOwner(name);
    await this.finishUpdate(name, true);
  }

  async createLabelled(name: string, spec: object = {}): Promise<void> {
    await this.createCluster(name);
    await this.scenario.api.mergePatch(this.path(name), { metadata: { labels: INJECTION_LABELS }, spec });
    await this.finishUpdate(name);
  }

  /** Reports that all nodes have the current spec. */
  async finishUpdate(name: string, isNew = false): Promise<void> {
    const { objects, plane } = await this.#read(name);
    await publish(objects, plane, isNew ? undefined : plane);
  }

  /** Waits for a first policy, and reports that its first node does not start. */
  async breakUpdate(name: string): Promise<void> {
    await eventually(async () => expect(await this.readInjected(name)).toBeDefined());
    const { objects, plane } = await this.#read(name);
    const before = createRunningPlane(name, KIND, { replicas: plane.replicas });
    const updated = withSpec(before, plane.desired.spec, plane.desired.generation);
    await publish(objects, stepUntilStable(updated, (hash) => hash !== undefined).at(-1)!, before);
  }

  /** Returns a cluster's objects, and a healthy control plane that has their spec. */
  async #read(name: string) {
    const { api, namespace } = this.scenario;
    const find = async (path: string) => ({ path, object: await api.get(path) });
    const [cluster, controlPlane] = [await find(capiClusters(namespace, name)), await find(this.path(name))];
    const { metadata, spec = {} } = controlPlane.object;
    return {
      objects: { api, namespace, cluster, controlPlane },
      plane: createRunningPlane(name, KIND, spec, metadata.generation),
    };
  }

  async finishWhen(name: string, hasPolicy: boolean): Promise<void> {
    await eventually(async () => expect((await this.readInjected(name)) !== undefined).toBe(hasPolicy));
    await this.finishUpdate(name);
  }
}
