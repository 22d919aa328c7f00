import type { Reason } from '../../../api/reasons.ts';
import type { Assessment } from '../assess.ts';
import { buildClusterCondition, joinSentences, planEventOnChange } from '../messages.ts';
import { hasOpenGap, isFinished, wasLostAfterRollout } from '../objects/changes.ts';
import { checkPolicyMounted } from '../state/control-plane.ts';
import { changesValues, type Plan } from '../types.ts';
import { describeNotConsumed } from './condition.ts';
import {
  findLastReport,
  isBackendMissing,
  readsRecentRevision,
  UNCONFIRMED_REPAIR,
} from './loss-evidence.ts';
import { describeMissingBackend, suggestRepair, suggestUnpause } from './repair-advice.ts';
import { describeLastingReadError, describeReadError, UNREADABLE } from './unreadable.ts';

export interface Loss {
  reason: 'NotConsumed' | 'NothingRecorded';
  message: string;
}

export function isLossReason(reason: string | undefined): boolean {
  return reason === 'NotConsumed' || reason === 'NothingRecorded';
}

/** Describes a loss of auditing, from when the spec shows it until the nodes show its repair. */
export function findLoss(cluster: Assessment): Loss | undefined {
  const { controlPlane, deployment, record, rollout } = cluster;
  if (record === undefined || record.isDisplaced || deployment.auditPolicy === undefined) return undefined;
  const hasGap = hasOpenGap(rollout.changes);
  if (!hasGap && !isBackendMissing(cluster, rollout.changes)) return undefined;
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
    `${label}: ${UNCONFIRMED_REPAIR} until all ${isHosted ? 'pods' : 'nodes'} have that spec.`,
    isSetUntouched
      ? 'k0smotron has not updated its StatefulSet since. If it never applied the edit, only the next rollout can confirm the repair.'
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
  other: { reason: string; message: string },
): { reason: Reason; message: string } {
  const hasFailed = other.reason === 'RolloutFailed' && ['failed', 'stuck'].includes(cluster.rollout.phase);
  const reason = hasFailed ? 'RolloutFailed' : loss.reason;
  if (other.message.includes(loss.message)) return { reason, message: other.message };
  if (other.reason === 'Succeeded') return loss;
  // These messages assume that the spec has lost the policy.
  const rest =
    other.reason === 'NotConsumed' ? other.message.split(describeNotConsumed(cluster)).at(-1) : other.message;
  return { reason, message: joinSentences(loss.message, rest?.trim()).trim() };
}

/** Reports a loss or an unreadable control plane, so that no pause, hold, halt, invalid edit or state of Flux can hide it. */
export function withLossReported(cluster: Assessment, plan: Plan): Plan {
  const loss = findLoss(cluster);
  if (loss === undefined) return withReadErrorReported(cluster, plan);
  const repairs = plan.events.filter((event) => event.reason === 'AuditPolicyConfigMapRepaired');
  const isDelivery = plan.actions.some(changesValues);
  const stored = cluster.deployment.condition;
  if (isLossReason(stored?.reason) && cluster.controlPlaneStatus?.isUnanswered && !isDelivery)
    return { ...plan, condition: 'keep', keepsReport: true, events: repairs };
  const other = typeof plan.condition === 'string' ? undefined : plan.condition;
  if (other === undefined && stored?.message.includes(loss.message)) return plan;
  const { message, reason } = other ? mergeLoss(cluster, loss, other) : loss;
  const condition = buildClusterCondition(cluster, 'False', reason, message);
  if (isDelivery) return { ...plan, condition };
  if (stored?.reason === reason) return { ...plan, condition, events: repairs };
  const event = reason === 'RolloutFailed' ? reason : 'PolicyNotConsumed';
  return { ...plan, condition, events: [...repairs, ...planEventOnChange(cluster, condition, event)] };
}

function withReadErrorReported(cluster: Assessment, plan: Plan): Plan {
  const message = describeLastingReadError(cluster);
  if (message === undefined || plan.condition === 'remove' || plan.actions.some(changesValues)) return plan;
  const planned = plan.condition === 'keep' ? cluster.deployment.condition : plan.condition;
  if (planned?.status !== 'True') return plan;
  return { ...plan, condition: buildClusterCondition(cluster, 'Unknown', UNREADABLE, message) };
}
