import type { Assessment } from '../assess.ts';
import { isForced } from './change.ts';
import { MAX_REWRITES } from '../defaults.ts';
import { appliesPolicyRef } from '../state/deployed-state.ts';
import { isProviderPaused, VISIBILITY, determineVisibility } from '../state/control-plane.ts';
import { joinSentences } from '../messages.ts';
import { isFinished, isInProgress, NO_POLICY, type RolloutEntry } from '../objects/changes.ts';
import { findContent, writeConfigMap } from './repair.ts';
import type { Action, Plan } from '../types.ts';
import { getDesiredHash } from '../rollout/fleet.ts';
import { isUntouched } from '../rollout/signals.ts';
import { withReleaseSnapshot } from '../rollout/record-writes.ts';
import { hasFluxApplied, isRolledBack, type RolloutRecord } from '../state/record.ts';
import { releaseCanary } from '../rollout/halt-and-canary.ts';

/**
 * Reverts a revision that has reached no node, also in a suspended HelmRelease. Otherwise it would start whenever
 * the obstacle goes, even after it has broken another cluster. Returns undefined if there is nothing to revert.
 */
export function planRevert(cluster: Assessment): Plan | undefined {
  const { helmRelease, rollout } = cluster;
  const { record } = rollout;
  if (record === undefined || !isRevertNeeded(cluster, record) || !isRevertSafe(cluster, record))
    return undefined;
  const actions = planRevertWrites(cluster, record);
  if (actions === undefined) return undefined;
  const previous = record.earlier[0]?.hash ?? NO_POLICY;
  const { failure, name = '', waitsFor } = helmRelease ?? {};
  const fluxMessage = failure ?? waitsFor;
  const message = joinSentences(
    `HelmRelease "${name}": hash ${record.hash} has reached no node, so the values name ${previous === NO_POLICY ? 'no policy' : `hash ${previous}`} again.`,
    fluxMessage && `Flux says: ${fluxMessage}.`,
  );
  return {
    actions: [...releaseCanary(cluster, true), ...actions],
    condition: 'keep',
    events: [{ reason: 'RolloutReverted', message }],
  };
}

function isRevertNeeded(cluster: Assessment, { earlier, hash }: RolloutRecord): boolean {
  const { configMap, fleet, helmRelease, rollout } = cluster;
  if (hash === NO_POLICY || fleet?.recorded === undefined || isForced(cluster, { hash })) return false;
  const { halt, isPromoted } = fleet.recorded;
  // After a rollback, Flux tries the revision again when the HelmRelease is resumed.
  const willRetry = helmRelease?.suspended === true && rollout.phase === 'failed' && !hasFluxApplied(cluster);
  if (!isInProgress(rollout.phase) && !willRetry) return false;
  const needsManualResume = helmRelease?.suspended === true || isProviderPaused(cluster);
  // The person who resumes the cluster must not start a revision that was corrected or halted meanwhile.
  if (needsManualResume && (halt !== undefined || getDesiredHash(cluster) !== hash)) return true;
  // An upgrade of the operator changes no values, so a rollout of an older one stays.
  if ((isPromoted && halt === undefined) || configMap?.release === undefined) return false;
  // Flux has rolled back because of the pause. After the pause, that would look like a failure of the revision.
  if (needsManualResume && isRolledBack(cluster)) return true;
  // A cluster on which Flux fails every time would otherwise alternate between two revisions for ever.
  const reverts = earlier.filter((entry) => entry.hash === hash && entry.state === 'stuck').length;
  return rollout.phase === 'stuck' && (helmRelease?.failure === undefined || reverts < MAX_REWRITES);
}

function isRevertSafe(cluster: Assessment, { earlier, isDisplaced, stateBefore }: RolloutRecord): boolean {
  const { configMap, deployment, helmRelease, otherManagers, ownership, rollout } = cluster;
  if (
    helmRelease === undefined ||
    helmRelease.deleting ||
    deployment.dryRun ||
    cluster.remoteTarget !== undefined
  )
    return false;
  const isOnlyOurs =
    ownership === 'ours' && appliesPolicyRef(helmRelease) && otherManagers.length === 0 && !isDisplaced;
  // Without `release`, the record may have been lost, so it does not prove that the cluster had no policy before.
  const [previous] = earlier;
  const isPreviousGood = previous ? isFinished(previous.state) : configMap?.release !== undefined;
  // Reverting a write that only kept the cluster audited would remove or replace the policy that it runs.
  const mayBeRestored =
    stateBefore === 'unhealthy' &&
    (rollout.spec === 'revision' || (previous?.hash ?? NO_POLICY) === NO_POLICY);
  // An idle provider may begin at any moment. Only for a halted revision is a revert better than to wait for the result.
  const isHaltedAndIdle = rollout.nodes === 'unchanged' && cluster.fleet?.recorded?.halt !== undefined;
  return (
    isOnlyOurs &&
    isPreviousGood &&
    stateBefore !== 'new' &&
    !mayBeRestored &&
    (isUntouched(cluster, rollout) || isHaltedAndIdle)
  );
}

function planRevertWrites(cluster: Assessment, { earlier, hash }: RolloutRecord): Action[] | undefined {
  const { configMap, helmRelease, now, owner } = cluster;
  if (configMap === undefined || helmRelease === undefined) return undefined;
  const withoutPolicy = determineVisibility(cluster) === VISIBILITY.policy ? 'done' : 'applied';
  const previous: RolloutEntry = earlier[0] ?? { hash: NO_POLICY, state: withoutPolicy, sinceMs: now };
  // The reverted entry stays, because the process may be killed before the values are written.
  const changes = [previous, { hash, state: 'stuck', sinceMs: now } as const, ...earlier];
  const record = { ...withReleaseSnapshot(cluster, changes), isVerified: previous.state === 'done' };
  if (previous.hash === NO_POLICY)
    return [
      { type: 'MarkReleased', configMap, releasedAt: new Date(now).toISOString(), ...record },
      { type: 'ReleasePolicyRef', helmRelease },
    ];
  const content = findContent(previous.hash, cluster);
  return (
    content && [
      ...writeConfigMap(configMap, false, { content, owner, ...record }),
      { type: 'SetPolicyRef', helmRelease, hash: previous.hash, overLeftBehind: false },
    ]
  );
}
