import { formatDuration } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import { joinSentences, describeInvalidWave } from '../messages.ts';
import { OTHER_NAMESPACE, HIDDEN_CLUSTER } from '../objects/revision.ts';
import { findRollbackCommand, formatChangeNowCommand } from '../rollout/commands.ts';
import { suggestPolicyFix } from '../rollout/condition.ts';
import { isBrokenBy } from '../state/record.ts';
import type { FailedCheck, PlanSettings } from '../types.ts';
import { type Change, describeChange, suggestChangeNow } from './change.ts';

/** The gates that depend on other clusters. gates.ts names them. */

/** A halted revision may only be retried on the cluster that it broke, even if that cluster has since moved to another revision. */
export function revisionIsHalted(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { controlPlane, deployment, fleet, rollout } = cluster;
  const { halt } = fleet?.desired ?? {};
  if (halt === undefined) return undefined;
  if (isBrokenBy(cluster, halt) && rollout.changes.some(({ hash }) => hash === change.hash)) return undefined;
  // Names and error messages from other namespaces must not leak to tenants.
  const isOwn = halt.namespace === deployment.namespace && halt.cluster !== OTHER_NAMESPACE;
  const isUnaudited =
    (cluster.deployed ?? cluster.overwritten ?? controlPlane.object?.policyFile) === undefined;
  // Flux may install a new cluster before the operator has seen it.
  const isNew = isUnaudited && (cluster.capiCluster?.createdMs ?? 0) > (halt.sinceMs ?? Infinity);
  if (isNew && fleet?.desired?.isPromoted) return undefined;
  const rollback = findRollbackCommand(cluster);
  return {
    reason: 'ChangeHalted',
    message: joinSentences(
      rollback === undefined
        ? suggestPolicyFix(cluster)
        : `Revert the edit in Git. If the policy is not in Git, run ${rollback}.`,
      `${describeChange(change)} is halted, because it broke ${isOwn ? `cluster "${halt.cluster}" (${halt.error})` : HIDDEN_CLUSTER}.`,
      isUnaudited ? 'This cluster has no audit policy, so it records nothing.' : undefined,
      `If the policy was not the cause, repair that cluster. To retry here instead, which can break this cluster too, run ${formatChangeNowCommand(deployment, change.hash)}.`,
    ),
    event: 'ChangeHalted',
  };
}

/** The message does not name the blocking cluster, because that cluster may be in another namespace or may change over time. */
export function waitingForWave({ deployment, fleet }: Assessment, change: Change): FailedCheck | undefined {
  if (fleet?.gate !== 'wave') return undefined;
  const soakMs = change.policy?.soakMs ?? 0;
  const done = soakMs === 0 ? 'are done' : `have run this policy for ${formatDuration(soakMs)}`;
  return queueChange(
    change,
    describeInvalidWave(deployment) ?? `Wave ${deployment.wave} waits until all lower waves ${done}.`,
  );
}

export function waitingForCanary({ deployment, fleet }: Assessment, change: Change): FailedCheck | undefined {
  switch (fleet?.gate) {
    case 'canary':
      return queueChange(change, 'Another cluster gets this policy first, as the canary (--canary).');
    case 'stuckCanary':
      return queueChange(
        change,
        'Its canary is stuck, so the result is unknown. Find that cluster with "kubectl audit-policy status -A", and repair it.',
        `To try the policy here instead, which can break this cluster, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      );
    case 'lostCanary':
      return {
        reason: 'CanaryDeleted',
        message: `${describeChange(change)} waits. Its canary was deleted before the result was known, and the policy may have broken it. If the policy was not the cause, choose a new canary. To choose this cluster, which the policy can break too, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      };
    case 'wave':
    case undefined:
      return undefined;
  }
}

export function commitMayBeIncomplete(
  { deployment, fleet }: Assessment,
  change: Change,
): FailedCheck | undefined {
  if (fleet?.commitWaitMs === undefined) return undefined;
  const why = `Wave ${deployment.wave} waits up to a minute, in case the same commit also changes a lower wave.`;
  return { ...queueChange(change, why), requeueAfterMs: fleet.commitWaitMs };
}

function queueChange(change: Change, ...why: string[]): FailedCheck {
  return {
    reason: 'ChangeQueued',
    message: joinSentences(`${describeChange(change)} is waiting for its turn.`, ...why),
  };
}

export function concurrencyLimitReached(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { fleet, settings } = cluster;
  if (fleet === undefined) return undefined;
  const maxChanges = getConcurrencyLimit(settings, fleet.clusters);
  if (fleet.changing < maxChanges) return undefined;
  const limit = `At most ${maxChanges} ${maxChanges === 1 ? 'cluster changes' : 'clusters change'} at a time (--max-concurrent-changes).`;
  return queueChange(change, limit, suggestChangeNow(cluster, change));
}

/** Returns how many clusters can roll out concurrently. The default is 10 or 1% of the fleet, whichever is greater. */
export function getConcurrencyLimit(
  { maxConcurrentChanges }: Pick<PlanSettings, 'maxConcurrentChanges'>,
  clusters: number,
): number {
  if (maxConcurrentChanges === 0) return Infinity;
  return maxConcurrentChanges ?? Math.max(10, Math.floor(clusters / 100));
}
