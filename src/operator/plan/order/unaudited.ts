import { MAX_NEW_CLUSTER_AGE_MS } from '../facts/takeover.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { Assessment } from '../progress/assess.ts';
import type { Change } from './change.ts';
import { findRestorableRevision } from './restorable.ts';

/**
 * Reports whether a running cluster has no policy only because its target was applied before the operator could write one. That happens to
 * a new cluster, and in a rebuild from Git if the earlier revision cannot be restored.
 */
export function isUnauditedSinceCreation(cluster: Assessment, { hash }: Change): boolean {
  const { configMap, deployed, record, target } = cluster;
  if (hash === NO_POLICY || deployed !== undefined || cluster.isRestored) return false;
  // Flux has left the earlier revision in place, or the owner has a policy of its own.
  if (
    (target?.isAwaitingPolicy ?? target?.injection) &&
    cluster.controlPlane.object?.policyFile !== undefined
  )
    return false;
  if (cluster.capiCluster?.isInitializing && record === undefined) return true;
  const { before, releasedAt } = configMap ?? {};
  const wasLostWithTarget =
    configMap !== undefined && before?.uid !== target?.uid && releasedAt === undefined;
  return (wasLostWithTarget || wasReferencedAtCreation(cluster)) && !findRestorableRevision(cluster, true);
}

function wasReferencedAtCreation({ capiCluster, deployment, now, target }: Assessment): boolean {
  const { condition, createdMs = now, generation } = deployment;
  if (target?.createdMs === undefined) return false;
  const waitingSinceMs = condition?.status === 'False' ? Date.parse(condition.lastTransitionTime) : now;
  // Version 0.5.0 has promised this cluster its window, and upgrading the operator must not start a rollout.
  const hasWindow = condition?.reason === 'OutsideWindow' || condition?.reason === 'InvalidWindow';
  if (hasWindow && waitingSinceMs >= target.createdMs) return false;
  const referencedMs = Math.max(
    generation === 1 ? createdMs : waitingSinceMs,
    target.injection?.labelledMs ?? 0,
  );
  // A new HelmRelease can take over an old Cluster.
  const clusterCreatedMs = capiCluster ? (capiCluster.createdMs ?? 0) : Infinity;
  return referencedMs <= Math.min(target.createdMs, clusterCreatedMs) + MAX_NEW_CLUSTER_AGE_MS;
}
