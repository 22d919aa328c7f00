import type { Assessment } from '../assess.ts';
import { isObservable, describeHealthProblem, isInstalled } from '../state/control-plane.ts';
import { isFinished, type RolloutEntry } from '../objects/changes.ts';
import { findHashAtRisk, isRunning } from '../state/recreated-release.ts';
import type { Action, RecordWrite } from '../types.ts';

/** Returns the record of a rollout whose values are written next. */
export function startRecord(cluster: Assessment, hash: string): RecordWrite {
  const { now, rollout } = cluster;
  const { changes, phase, record } = rollout;
  const stateBefore = assessCurrentHealth(cluster, hash);
  if (record?.hash !== hash || !record.isDisplaced || phase === 'failed' || stateBefore === 'new')
    return {
      ...withReleaseSnapshot(cluster, [{ hash, state: 'rolling', sinceMs: now }, ...changes]),
      stateBefore,
    };
  // Another writer has removed this revision, so its rollout goes on. The provider has to confirm a `done` again.
  // A revision that had finished here is not to blame for what happens next.
  const entry = {
    hash,
    state: record.state === 'done' ? 'done' : 'rolling',
    sinceMs: record.sinceMs,
  } as const;
  return {
    ...withReleaseSnapshot(cluster, [entry, ...record.earlier]),
    stateBefore: isFinished(record.state)
      ? 'unhealthy'
      : record.stateBefore === 'healthy'
        ? 'healthy'
        : stateBefore,
  };
}

/** Only the failure of a cluster that was healthy is blamed on the revision. */
function assessCurrentHealth(cluster: Assessment, hash: string): NonNullable<RecordWrite['stateBefore']> {
  if (!isInstalled(cluster)) return 'new';
  // A write that only keeps a running cluster audited is not blamed for anything, is never reverted, and takes no slot.
  if (isRunning(cluster, hash) || findHashAtRisk(cluster) !== undefined) return 'unhealthy';
  const isKnown = isObservable(cluster)
    ? cluster.controlPlaneStatus?.nodes !== 'silent'
    : isFinished(cluster.rollout.phase);
  return isKnown && describeHealthProblem(cluster) === undefined && !cluster.capiCluster?.apiServerLost
    ? 'healthy'
    : 'unhealthy';
}

/** Adds the state of the HelmRelease, by which later plans recognise an interrupted write and a rollback. */
export function withReleaseSnapshot(
  { helmRelease }: Assessment,
  changes: readonly RolloutEntry[],
): RecordWrite {
  const { deployed, failure, generation = 0, hasFailedBefore, newest, settled, uid = '' } = helmRelease ?? {};
  // Flux rolls back to the last release that succeeded, which need not be the newest.
  const release = {
    version: newest?.version ?? 0,
    digest: deployed?.digest ?? '',
    ...(!settled && (failure ?? hasFailedBefore) !== undefined && { wasFailing: true as const }),
  };
  return { changes, before: { uid, generation }, release };
}

/**
 * Returns the present record, for a write that begins no rollout. If the ConfigMap was deleted during one, the cluster counts as having
 * been healthy, unless a node of an earlier revision is broken: a needless halt is better than a missing one. The next plan then
 * finds a failure, and halts the revision first.
 */
export function continueRecord(cluster: Assessment): RecordWrite {
  const { changes, isVerified, phase, record } = cluster.rollout;
  const isLost =
    cluster.configMap === undefined &&
    record?.state === 'rolling' &&
    (phase === 'rolling' || phase === 'failed');
  if (!isLost) return { changes, isVerified };
  const { earlier, hash, sinceMs, state } = record;
  return {
    changes: [{ hash, state, sinceMs }, ...earlier],
    stateBefore: !isInstalled(cluster)
      ? 'new'
      : cluster.rollout.nodes === 'blocked'
        ? 'unhealthy'
        : 'healthy',
  };
}

/** These actions write the ConfigMap, and the record with it. */
const RECORD_WRITERS: ReadonlySet<Action['type']> = new Set([
  'CreateConfigMap',
  'PatchConfigMap',
  'DeleteConfigMap',
  'MarkReleased',
  'MarkChange',
]);

/** Records a new phase, unless another write of the plan does. */
export function planRecordWrites(cluster: Assessment, planned: readonly Action[]): Action[] {
  const { configMap, ownership, rollout } = cluster;
  if (configMap === undefined || ownership !== 'ours' || !rollout.isRecordOutdated) return [];
  if (planned.some(({ type }) => RECORD_WRITERS.has(type) || type === 'MarkRefused')) return [];
  return [{ type: 'MarkChange', configMap, ...continueRecord(cluster) }];
}
