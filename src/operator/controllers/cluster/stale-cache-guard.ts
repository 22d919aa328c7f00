import type { KubeClient } from '../../../framework/kube/client.ts';
import { findDeployedRef } from '../../plan/facts/deployed-state.ts';
import type { Observed, Plan } from '../../plan/types.ts';
import type { ClusterStore } from '../cluster-store.ts';
import type { ControllerMemory } from './memory.ts';
import { refreshDependencies, refreshDeployment } from './refresh.ts';

/**
 * Reports whether a plan would change a deployed revision based on an object that is known only from an initial list (ADR 9). Such a list
 * can be stale: it may come from a lagging API server, or predate the list of another kind. Acting on it could roll a cluster back to an
 * older revision. Returns false for a cluster that this process has already updated.
 */
export function dependsOnInitialList(
  { cache, memory }: { cache: ClusterStore; memory: ControllerMemory },
  observed: Observed,
  { actions }: Plan,
): boolean {
  const { configMap, deployment, policy } = observed;
  const isDeployed = configMap !== undefined || findDeployedRef(observed) !== undefined;
  if (actions.length === 0 || !isDeployed) return false;
  const confirmed = memory.find(deployment.key)?.confirmed;
  if (confirmed?.listEpoch === cache.listEpoch && confirmed.policy === (deployment.auditPolicy ?? ''))
    return false;
  return (
    cache.isFromInitialList(cache.deployments, deployment) ||
    cache.isFromInitialList(cache.policies, policy) ||
    isTargetFromInitialList(cache, observed) ||
    cache.isFromInitialList(cache.configMaps, configMap)
  );
}

function isTargetFromInitialList(cache: ClusterStore, { capiCluster, target }: Observed): boolean {
  if (target?.cluster) return cache.isFromInitialList(cache.clusters, capiCluster);
  if (!target?.injection) return cache.isFromInitialList(cache.helmReleases, target);
  const store = cache.labelledControlPlanes;
  return cache.isFromInitialList(store, store.get(`${target.namespace}/${target.injection.controlPlane}`));
}

/** Refreshes the cluster's objects in the cache with GET requests, which are served from etcd and cannot be stale. */
export async function rereadCluster(
  { client, cache, memory }: { client: KubeClient; cache: ClusterStore; memory: ControllerMemory },
  { deployment }: Observed,
  signal: AbortSignal,
): Promise<void> {
  // Read the ClusterDeployment first, because it determines which policy to read.
  await refreshDeployment(client, cache, deployment, signal);
  const current = cache.deployments.get(deployment.key);
  if (current === undefined) return;
  await refreshDependencies(client, cache, current, signal);
  memory.get(current.key).confirmed = { policy: current.auditPolicy ?? '', listEpoch: cache.listEpoch };
}
