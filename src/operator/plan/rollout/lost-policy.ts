import type { Assessment } from '../assess.ts';
import { buildClusterCondition, joinSentences, planEventOnChange } from '../messages.ts';
import { wasLostAfterRollout } from '../objects/changes.ts';
import { changesValues, type Plan } from '../types.ts';
import { describeNotConsumed } from './condition.ts';

/** Describes the missing backend of a control plane that still reads the policy. Returns undefined unless the history has an open gap. */
export function describeLostBackend({ controlPlane, rollout }: Assessment): string | undefined {
  const isLost = rollout.phase === 'notConsumed' && wasLostAfterRollout(rollout.changes);
  return isLost && rollout.spec === 'revision' ? controlPlane.backendProblem : undefined;
}

/**
 * Puts the loss of the deployed policy or of the backend first in the condition, so that a pause, a hold or an invalid edit cannot hide
 * that loss. A halt keeps its reason, because its alert is more urgent.
 */
export function withLossReported(cluster: Assessment, plan: Plan): Plan {
  const { deployment, record, rollout } = cluster;
  const isLost = rollout.phase === 'notConsumed' && wasLostAfterRollout(rollout.changes);
  if (!isLost || record?.isDisplaced || deployment.auditPolicy === undefined) return plan;
  if (typeof plan.condition === 'string' || plan.actions.some(changesValues)) return plan;
  const { message, reason } = plan.condition;
  if (reason === 'ChangeHalted') return plan;
  const repairs = plan.events.filter((event) => event.reason === 'AuditPolicyConfigMapRepaired');
  if (rollout.spec === 'unknown' && deployment.condition?.reason === 'NothingRecorded')
    return { ...plan, condition: 'keep', keepsReport: true, events: repairs };
  const lostPolicy = describeNotConsumed(cluster);
  const lostBackend = describeLostBackend(cluster);
  const lossReason = lostBackend === undefined ? 'NotConsumed' : 'NothingRecorded';
  // The message of an edit that waits for the repair assumes that the policy was lost.
  const details = joinSentences(lostBackend ?? lostPolicy, message.replace(`${lostPolicy} `, ''));
  const condition =
    reason === lossReason ? plan.condition : buildClusterCondition(cluster, 'False', lossReason, details);
  const events = [...repairs, ...planEventOnChange(cluster, condition, 'PolicyNotConsumed')];
  return { ...plan, condition, events };
}
