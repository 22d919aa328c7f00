import type { KubeClient } from '../../../framework/kube/client.ts';
import { findDeployedRef } from '../../plan/state/deployed-state.ts';
import type { Observed, Plan } from '../../plan/types.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { refreshDependencies, refreshDeployment } from './refresh.ts';

/**
 * Keeps a process that has just started from replacing a deployed revision by an older revision (ADR 9). It knows only its first lists, and a
 * list may be outdated: from an API server that lags behind, or older than the list of another kind. A read by name comes from etcd itself.
 */
export class StaleCacheGuard {
  readonly #client: KubeClient;
  readonly #cache: ClusterStore;

  constructor(client: KubeClient, cache: ClusterStore) {
    this.#client = client;
    this.#cache = cache;
  }

  /**
   * Reports whether the cluster must be read before its plan is carried out: the plan changes a cluster with a deployed revision, and depends
   * on an object that is known from a first list only. This is never so for clusters that this process has delivered itself.
   */
  isNeeded(observed: Observed, { actions }: Plan): boolean {
    const { configMap, deployment, helmRelease, policy } = observed;
    const isDeployed = configMap !== undefined || findDeployedRef(observed) !== undefined;
    if (actions.length === 0 || !isDeployed) return false;
    if (this.#cache.confirmed.get(deployment.key) === (deployment.auditPolicy ?? '')) return false;
    const { configMaps, deployments, helmReleases, policies } = this.#cache;
    return (
      this.#cache.isFromInitialList(deployments, deployment) ||
      this.#cache.isFromInitialList(policies, policy) ||
      this.#cache.isFromInitialList(helmReleases, helmRelease) ||
      this.#cache.isFromInitialList(configMaps, configMap)
    );
  }

  /** Reads the cluster into the cache. @throws KubeError */
  async confirm({ deployment }: Observed, signal: AbortSignal): Promise<void> {
    // The deployment first: it names the policy.
    await refreshDeployment(this.#client, this.#cache, deployment, signal);
    const now = this.#cache.deployments.get(deployment.key);
    if (now === undefined) return;
    await refreshDependencies(this.#client, this.#cache, now, signal);
    this.#cache.confirmed.set(now.key, now.auditPolicy ?? '');
  }
}
