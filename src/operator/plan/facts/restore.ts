import { DEFAULT_SETTINGS } from '../defaults.ts';
import type { RolloutEntry } from '../objects/changes.ts';
import type { Canary } from '../objects/revision.ts';
import type { Observed } from '../types.ts';

/**
 * A restored cluster is not a new cluster (ADR 21), although its objects have new uids, generation 1 and no status. Velero creates the
 * ConfigMap and the ClusterDeployment first, then the HelmRelease, and the Cluster last.
 * https://github.com/vmware-tanzu/velero/blob/v1.18.2/pkg/cmd/server/config/config.go#L107
 */

export type Objects = Partial<Observed>;

/** Reports whether the cluster is older than its objects. This stays true after the restore has finished. */
export function isRestored(observed: Objects): boolean {
  return hasRestoredRecord(observed) || hasRestoreLabel(observed);
}

/** Reports whether a restored cluster's Cluster has yet to return. Until then, the cluster looks as if it did not use Cluster API. */
export function isAwaitingCluster(observed: Objects): boolean {
  const { capiCluster, now = Infinity, target, unread } = observed;
  if (capiCluster !== undefined || unread?.includes('cluster')) return false;
  if (!isRestored(observed)) return false;
  const phases = readRolloutEntries(observed).map(({ phase }) => phase);
  // Only a cluster with a Cluster can have a confirmed rollout, or be recorded as a canary.
  if (phases.includes('done') || findRestoredCanary(observed) !== undefined) return true;
  // The first update of an adopted or rebuilt cluster leaves no trace of its Cluster until that update is done.
  const isFirstUpdate = phases.length === 1 && observed.configMap?.stateBefore !== 'new';
  // These are the usual phases without Cluster API. Otherwise nothing shows whether there was a Cluster, so the wait must end.
  if (phases.includes('applied') || (phases[0] === 'rolling' && !isFirstUpdate)) return false;
  return now < (target?.createdMs ?? now) + DEFAULT_SETTINGS.rollDeadlineMs;
}

/** Returns the canary annotation that was written together with a restored cluster's record. */
export function findRestoredCanary(observed: Objects): Canary | undefined {
  if (!isRestored(observed)) return undefined;
  const { annotatedRevisions, configMap } = observed;
  return annotatedRevisions?.find(({ canary }) => canary && canary.uid === configMap?.before?.uid)?.canary;
}

/** A target from a backup has its policy reference. A target from Git has none, and may belong to a new cluster of the same name. */
function hasRestoredRecord({ configMap, deployment, target }: Objects): boolean {
  const { before, deploymentUid = deployment?.uid } = configMap ?? {};
  if (target === undefined) return deploymentUid !== deployment?.uid;
  return target.policyRef !== undefined && before !== undefined && before.uid !== target.uid;
}

/** The label also covers a cluster without a record. */
function hasRestoreLabel({ configMap, deployment, target }: Objects): boolean {
  if (target?.hasRestoreLabel) return true;
  // A draft has no cluster yet.
  if (!deployment?.hasRestoreLabel || deployment.dryRun) return false;
  // KCM's backup omits the HelmRelease, and a Git sync can create a HelmRelease before Velero does.
  if (target === undefined || target.flux.managedByKcm || configMap?.hasRestoreLabel) return true;
  // A cluster that awaits its first policy has no ConfigMap, so only the time links its HelmRelease to the restore.
  return (target.createdMs ?? Infinity) < (deployment.createdMs ?? 0) + DEFAULT_SETTINGS.rollDeadlineMs;
}

function readRolloutEntries({ configMap, report }: Objects): readonly RolloutEntry[] {
  return configMap?.changes.length ? configMap.changes : (report?.changes ?? []);
}
