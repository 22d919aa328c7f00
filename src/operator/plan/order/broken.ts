import { isBrokenBy } from '../facts/record.ts';
import { isFinished, isInProgress } from '../objects/changes.ts';
import type { Assessment } from '../progress/assess.ts';
import { isLeftoverBroken } from '../progress/failure-cause.ts';
import { isSuspect } from './summary.ts';

/** Reports whether a policy may have broken the cluster. A fix may then start, even though the cluster is unhealthy and its rollout is unfinished. */
export function mayBeBrokenByPolicy(cluster: Assessment): boolean {
  const { nodes, phase } = cluster.rollout;
  if (nodes === 'leftover' && isLeftoverBroken(cluster)) return true;
  if (isInProgress(phase))
    return (
      hasNeverStarted(cluster) || onlyFluxShowsFailure(cluster) || (phase === 'stuck' && isStillDown(cluster))
    );
  if (hasRecoveredWhilePaused(cluster)) return false;
  // A failed cluster counts as broken until it is seen to be healthy again.
  if (phase === 'failed') return !isSeenHealthy(cluster);
  return isFinished(phase) && isSeenUnhealthy(cluster) && failedWithHalt(cluster);
}

/** A provider may not start an update while the API server is down. A revert, or a later fix, must then replace the untested revision. */
export function isStillDown({ controlPlane, fleet, record, rollout }: Assessment): boolean {
  // Without an earlier rollout, the cluster may still be starting.
  const isRepair = record?.stateBefore === 'unhealthy' && record.earlier.length > 0;
  return (
    isRepair && isInProgress(rollout.phase) && controlPlane.isApiServerDown && isSuspect(fleet?.recorded)
  );
}

/** The policy itself may be what prevents a new cluster from starting. */
export function installationIsStuck({ record, rollout }: Assessment): boolean {
  return rollout.phase === 'stuck' && record?.stateBefore === 'new';
}

function hasNeverStarted(cluster: Assessment): boolean {
  const { capiCluster, controlPlane, rollout } = cluster;
  if (!installationIsStuck(cluster) || isSeenHealthy(cluster)) return false;
  if ((capiCluster?.nodes.ready ?? 0) > 0) return false;
  const hasOtherCause =
    rollout.nodes === 'obstructed' ||
    capiCluster?.nodes.present === 0 ||
    controlPlane.pausedObject !== undefined;
  return !hasOtherCause;
}

/** Without Cluster API, a Flux failure is the only sign of a broken cluster. */
function onlyFluxShowsFailure({ controlPlane, target }: Assessment): boolean {
  return target?.failure !== undefined && !controlPlane.isObservable;
}

/** A paused Cluster keeps its last conditions, even after its nodes have recovered. */
function hasRecoveredWhilePaused({ capiCluster, controlPlane }: Assessment): boolean {
  return capiCluster?.pausedBy !== undefined && controlPlane.nodes?.isSteady === true;
}

function isSeenUnhealthy({ controlPlane, rollout }: Assessment): boolean {
  return controlPlane.healthProblem !== undefined || rollout.nodes === 'down';
}

function isSeenHealthy(cluster: Assessment): boolean {
  return (
    cluster.controlPlane.isObservable && cluster.rollout.nodes !== 'unreported' && !isSeenUnhealthy(cluster)
  );
}

/** A halt explains a finished cluster's problem only if the halt names that cluster, or the API server went down at about that time. */
function failedWithHalt(cluster: Assessment): boolean {
  const { capiCluster, controlPlane, elapsed, fleet, now, settings } = cluster;
  const { halt } = fleet?.recorded ?? {};
  if (halt === undefined) return false;
  const downSinceMs = capiCluster?.apiServerLost?.sinceMs ?? now - (elapsed?.apiServerLostMs ?? 0);
  const isSameIncident = downSinceMs <= (halt.sinceMs ?? now) + settings.rollDeadlineMs;
  return isBrokenBy(cluster, halt) || (controlPlane.isApiServerDown && isSameIncident);
}
