import { canDeliver, findContent } from '../facts/deployed-state.ts';
import type { RolloutRecord } from '../facts/record.ts';
import { isFinished, isInProgress, NO_POLICY, type RolloutEntry } from '../objects/changes.ts';
import { isForced } from '../order/change.ts';
import type { Assessment } from '../progress/assess.ts';
import type { Action, Decision } from '../types.ts';
import { releaseCanary } from './halt-and-canary.ts';
import { withReleaseSnapshot } from './record.ts';
import { writeConfigMap } from './repair.ts';

/** Takes back a revision that has frozen the topology of a labelled Cluster (faulty-class.ts). No other write is ever taken back. */
export function planRevert(cluster: Assessment): Decision | undefined {
  const { record } = cluster;
  if (record === undefined || !isRevertNeeded(cluster, record) || !isRevertSafe(cluster, record))
    return undefined;
  const actions = planRevertWrites(cluster, record);
  return actions && { step: 'revert', actions: [...releaseCanary(cluster, true), ...actions] };
}

function isRevertNeeded(cluster: Assessment, { earlier, hash }: RolloutRecord): boolean {
  const { configMap, fleet, target, rollout } = cluster;
  if (configMap?.classError?.hash !== hash || fleet === undefined) return false;
  if (!isInProgress(rollout.phase) || isForced(cluster, { hash })) return false;
  // A cluster that requires a policy would stay frozen without one.
  return !target?.isPolicyRequired || (earlier[0]?.hash ?? NO_POLICY) !== NO_POLICY;
}

/** The control plane's spec has never had the revision, so the revert replaces no node. */
function isRevertSafe(
  cluster: Assessment,
  { earlier: [previous], isDisplaced, stateBefore }: RolloutRecord,
): boolean {
  const { configMap, deployment, ownership, rollout } = cluster;
  if (deployment.dryRun || ownership !== 'ours' || isDisplaced) return false;
  // Without `release`, the rollout record may have been lost, so an empty rollout record does not prove that the cluster had no policy.
  const isPreviousGood = previous ? isFinished(previous.phase) : configMap?.release !== undefined;
  return stateBefore !== 'new' && isPreviousGood && rollout.spec === 'other';
}

function planRevertWrites(cluster: Assessment, { earlier, hash }: RolloutRecord): Action[] | undefined {
  const { configMap, controlPlane, target, now } = cluster;
  if (configMap === undefined || target === undefined) return undefined;
  const withoutPolicy = controlPlane.reportsPolicy ? 'done' : 'applied';
  const previous: RolloutEntry = earlier[0] ?? { hash: NO_POLICY, phase: withoutPolicy, sinceMs: now };
  if (!canDeliver(cluster, previous.hash)) return undefined;
  // Keep the reverted entry in the rollout record, in case the process is killed before it updates the Helm values.
  const changes = [previous, { hash, phase: 'stuck', sinceMs: now } as const, ...earlier];
  const record = { ...withReleaseSnapshot(cluster, changes), isVerified: previous.phase === 'done' };
  if (previous.hash === NO_POLICY)
    return [
      { type: 'MarkReleased', configMap, releasedAt: new Date(now).toISOString(), ...record },
      { type: 'ReleasePolicyRef', target },
    ];
  const content = findContent(previous.hash, cluster);
  return (
    content && [
      ...writeConfigMap(cluster, false, { content, ...record }),
      { type: 'SetPolicyRef', target, hash: previous.hash, overLeftBehind: false },
    ]
  );
}
