import type { Assessment } from '../assess.ts';
import { buildClusterCondition, joinSentences, planEventOnChange } from '../messages.ts';
import { wasLostAfterRollout } from '../objects/changes.ts';
import { changesValues, type Plan } from '../types.ts';
import { describeNotConsumed } from './condition.ts';

/**
 * Puts the loss of the deployed policy first in the condition, so that a pause, a hold or an invalid edit cannot hide that loss. A halt
 * keeps its reason, because its alert is more urgent.
 */
export function withLossReported(cluster: Assessment, plan: Plan): Plan {
  const { deployment, record, rollout } = cluster;
  const isLost = rollout.phase === 'notConsumed' && wasLostAfterRollout(rollout.changes);
  if (!isLost || record?.isDisplaced || deployment.auditPolicy === undefined) return plan;
  if (typeof plan.condition === 'string' || plan.actions.some(changesValues)) return plan;
  const { message, reason } = plan.condition;
  if (reason === 'ChangeHalted') return plan;
  const condition =
    reason === 'NotConsumed'
      ? plan.condition
      : buildClusterCondition(
          cluster,
          'False',
          'NotConsumed',
          joinSentences(describeNotConsumed(cluster), message),
        );
  const repairs = plan.events.filter((event) => event.reason === 'AuditPolicyConfigMapRepaired');
  const events = [...repairs, ...planEventOnChange(cluster, condition, 'PolicyNotConsumed')];
  return { heldBy: reason, ...plan, condition, events };
}
