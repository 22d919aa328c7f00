import type { Reason } from '../../../../api/reasons.ts';
import { joinSentences } from '../../../../text/format.ts';
import { checkPolicyMounted } from '../../facts/control-plane.ts';
import { findLastReport, isLossReason } from '../../facts/last-report.ts';
import { hasOpenGap, isFinished, NO_POLICY, wasLostAfterRollout } from '../../objects/changes.ts';
import type { Assessment } from '../../progress/assess.ts';
import { readsRecentRevision } from '../../progress/loss.ts';
import type { Description, Finding } from './messages.ts';
import { isKubeadm, suggestInjection } from './missing-target.ts';
import { describeMissingBackend, suggestRepair, suggestUnpause } from './repair-advice.ts';
import { describeReadError } from './unreadable.ts';

export interface Loss {
  reason: 'NotConsumed' | 'NothingRecorded';
  message: string;
}

/** Describes a loss of auditing, from when the spec shows it until the nodes show its repair. */
export function findLoss(cluster: Assessment): Loss | undefined {
  const { controlPlane, deployment, record, rollout } = cluster;
  if (record === undefined || record.isDisplaced || deployment.auditPolicy === undefined) return undefined;
  const hasGap = hasOpenGap(rollout.changes);
  if (!hasGap && rollout.seen !== 'unlogged') return undefined;
  const isBackend = !hasGap || findLastReport(cluster)?.reason === 'NothingRecorded';
  const reason = isBackend ? 'NothingRecorded' : 'NotConsumed';
  if (controlPlane.object === undefined)
    return {
      reason,
      message: `The cluster has stopped auditing, and any repair is unconfirmed. ${describeReadError(cluster)}`,
    };
  const lostPolicy = describeLostPolicy(cluster);
  if (lostPolicy !== undefined) return { reason: 'NotConsumed', message: lostPolicy };
  const lostBackend = describeMissingBackend(cluster);
  if (lostBackend !== undefined) return { reason: 'NothingRecorded', message: lostBackend };
  return { reason, message: describeUnconfirmedRepair(cluster) };
}

function describeLostPolicy(cluster: Assessment): string | undefined {
  const { changes, phase, spec } = cluster.rollout;
  if (spec === 'revision') return undefined;
  if (phase === 'notConsumed') return describeNotConsumed(cluster);
  if (readsRecentRevision(cluster, changes)) return undefined;
  const finished = changes.find((entry) => isFinished(entry.phase));
  const mount = checkPolicyMounted(cluster.controlPlane, finished?.hash ?? cluster.valuesHash);
  return typeof mount === 'object' ? joinSentences(mount.finding, suggestRepair(cluster)) : undefined;
}

function describeUnconfirmedRepair(cluster: Assessment): string {
  const { controlPlane, rollout } = cluster;
  const { isHosted, label, nodes } = controlPlane;
  const isSetUntouched = isHosted && rollout.nodes === 'unchanged' && nodes?.hasOutdated === false;
  return joinSentences(
    `${label}: its spec enables auditing, but the repair is unconfirmed until all ${isHosted ? 'pods' : 'nodes'} have that spec.`,
    isSetUntouched
      ? 'k0smotron has not updated its StatefulSet since. If it never applied the edit, only the next update can confirm the repair.'
      : undefined,
    suggestUnpause(cluster),
  );
}

/** Returns a note if the latest rollout is a repair that only the spec shows. */
export function describeUnobservableRepair({ rollout }: Assessment): string | undefined {
  if (rollout.phase !== 'applied' || !wasLostAfterRollout(rollout.changes)) return undefined;
  return 'The control plane had stopped auditing, and its repair is unconfirmed. Run kubectl audit-policy verify.';
}

/** Puts a loss before whatever else a condition says. A repair that fails keeps its reason, because its alert is more urgent. */
export function mergeLoss(
  cluster: Assessment,
  loss: Loss,
  other: { reason: string; message: string; isRepeated?: true },
): { reason: Reason; message: string } {
  const hasFailed = other.reason === 'RolloutFailed' && ['failed', 'stuck'].includes(cluster.rollout.phase);
  const reason = hasFailed ? 'RolloutFailed' : loss.reason;
  if (other.reason === 'Succeeded') return loss;
  // A repeated message has included the loss since the loss was recorded. The messages of the two loss reasons always do.
  if (other.isRepeated && cluster.rollout.isRecordOutdated) return { ...loss, reason };
  const hasLoss = other.isRepeated ?? isLossReason(other.reason);
  return { reason, message: hasLoss ? other.message : joinSentences(loss.message, other.message) };
}

/** Reports a loss, so that no pause, hold, halt, invalid edit or state of Flux can hide it. Returns undefined if there is no loss. */
export function addLoss(cluster: Assessment, found: Description, isWriting: boolean): Finding | undefined {
  const loss = findLoss(cluster);
  if (loss === undefined) return undefined;
  const stored = cluster.deployment.condition?.reason;
  const { message, reason } = typeof found === 'string' ? loss : mergeLoss(cluster, loss, found);
  const isKept = isLossReason(stored) && cluster.controlPlaneStatus?.isUnanswered === true && !isWriting;
  const event = reason === 'RolloutFailed' ? reason : 'PolicyNotConsumed';
  return { status: 'False', reason, message, isKept, ...(!isWriting && stored !== reason && { event }) };
}

export function describeNotConsumed(cluster: Assessment): string {
  const { controlPlane, target, record, rollout } = cluster;
  if (rollout.flux === 'rolledBack')
    return `Flux has rolled it back${target?.failure ? ` (${target.failure})` : ''}.`;
  const hash = record?.hash ?? NO_POLICY;
  if (hash === NO_POLICY)
    return `${controlPlane.label}: it still references the old policy file. Check the cluster ${cluster.terms.template}.`;
  const mount = checkPolicyMounted(controlPlane, hash);
  if (typeof mount !== 'object') return 'The control plane does not read the policy.';
  if (mount.finding === undefined) return mount.missing;
  if (!wasLostAfterRollout(rollout.changes)) return joinSentences(mount.missing, offerInjection(cluster));
  return joinSentences(
    mount.finding,
    `The control plane was changed after its update to ${hash}.`,
    suggestRepair(cluster),
  );
}

/** A chart that ignores the policy can be meant for injection. Its control plane loses a label from kubectl when the release is recreated. */
function offerInjection({ capiCluster, settings, target }: Assessment): string | undefined {
  if (!settings.injection || target?.terms.kind !== 'HelmRelease' || target.flux.managedByKcm)
    return undefined;
  return capiCluster && isKubeadm(capiCluster)
    ? `Or use injection. ${suggestInjection(capiCluster, settings)}`
    : undefined;
}
