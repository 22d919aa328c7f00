import { setTimeout as sleep } from 'node:timers/promises';
import { type Api, ApiError, type KubeObject } from '../../support/api.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { capiClusters } from '../../support/kinds.ts';
import { isUpToDate } from '../../support/provider/model.ts';
import { extractHash } from '../../support/provider/specs.ts';

export const CONTROL_PLANES = '/apis/controlplane.cluster.x-k8s.io/v1beta2/kubeadmcontrolplanes';
const NOT_INITIALIZED = {
  type: 'ControlPlaneInitialized',
  status: 'False',
  reason: 'NotInitialized',
  message: '',
};

/** Prepares a management cluster for `SimulatedKubeadm`. No provider runs yet, so there is nothing to stop. */
export async function installKubeadmCrds(api: Api): Promise<() => undefined> {
  await installControlPlaneCrds(api);
  return () => undefined;
}

/** Simulates Cluster API for KubeadmControlPlanes that have the name of their Cluster, in all namespaces. */
export class SimulatedKubeadm {
  /** The name of the cluster for each change of a running control plane's spec, oldest first. */
  readonly updates: string[] = [];
  /** The revisions with which a node does not start. */
  readonly badHashes = new Set<string | undefined>();
  /** The new clusters whose first node starts only once the spec has a policy. */
  readonly slowClusters = new Set<string>();
  readonly #generations = new Map<string, number | undefined>();
  readonly #api: Api;
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(api: Api) {
    this.#api = api;
    this.#running = this.#run();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  isRunning(name: string): boolean {
    return this.#generations.has(name);
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      for (const controlPlane of await this.#api.list(CONTROL_PLANES))
        await this.#reconcile(controlPlane).catch((error: unknown) => {
          // Flux creates and deletes a cluster's objects one by one.
          if (!(error instanceof ApiError) || error.status !== 404) throw error;
        });
      await sleep(500);
    }
  }

  async #reconcile({ metadata, spec = {} }: KubeObject): Promise<void> {
    const { creationTimestamp, generation, name, namespace = '' } = metadata;
    if (this.#generations.get(name) === generation) return;
    if (this.slowClusters.has(name) && extractHash(spec) === undefined) {
      const conditions = [{ ...NOT_INITIALIZED, lastTransitionTime: creationTimestamp }];
      await this.#api.patchStatus(capiClusters(namespace, name), { conditions });
      return;
    }
    if (this.isRunning(name)) this.updates.push(name);
    const planes = new ControlPlanes(this.#api, namespace);
    const step = () => planes.step(name, { isBad: (hash) => this.badHashes.has(hash) });
    const { plane } = await step();
    // After a revert, the user deletes the broken Machine.
    for (const node of plane.nodes.filter((each) => each.state === 'dead' && !isUpToDate(plane, each))) {
      await planes.deleteNode(name, node.name);
      await step();
    }
    this.#generations.set(name, generation);
  }
}
