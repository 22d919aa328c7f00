import { isTransient, REASONS, type Reason } from '../../../api/reasons.ts';
import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { changesValues, type Plan } from '../../../operator/plan/types.ts';
import { isReported } from '../../../operator/plan/reports/cluster/describe.ts';

/**
 * The effect of a plan on its cluster, in increasing order of impact.
 * - `nothing`: no write is needed
 * - `condition`: only the condition is written
 * - `configMap`: the ConfigMap is written or adopted, without a rollout
 * - `waits`: the change is delayed until a temporary problem clears
 * - `refused`: the change is blocked until a user takes action
 * - `rolls`: the values change, so the control plane rolls
 * - `observer`: KCM delivers the policy, and the operator only observes
 */
export type PlanEffect = 'nothing' | 'condition' | 'configMap' | 'waits' | 'refused' | 'rolls' | 'observer';

export interface RolloutImpact {
  outlook: PlanEffect;
  /** True if the control plane will be rolled, either now or once the change is unblocked. */
  willRoll: boolean;
  /** The reason and message from the condition. Only set if `outlook` is `waits` or `refused`. */
  reason?: Reason;
  message?: string;
  /** A warning that etcd could lose quorum. Only set if the control plane rolls. */
  warning?: string;
}

export function classifyPlan(facts: ClusterFacts, plan: Plan): RolloutImpact {
  if (facts.isObserver) return { outlook: 'observer', willRoll: false };
  const { actions, condition } = plan;
  if (actions.some(changesValues)) return withRollout(facts, { outlook: 'rolls' });
  if (typeof condition !== 'string' && condition.status === 'False') {
    const { message, reason } = condition;
    if (!isTransient(reason)) return { outlook: 'refused', willRoll: false, reason, message };
    const waiting = { outlook: 'waits', reason, message } as const;
    return REASONS[reason].stage === 'delayed'
      ? withRollout(facts, waiting)
      : { ...waiting, willRoll: false };
  }
  if (actions.length > 0) return { outlook: 'configMap', willRoll: false };
  return { outlook: isReported(facts, plan) ? 'nothing' : 'condition', willRoll: false };
}

function withRollout(facts: ClusterFacts, base: Omit<RolloutImpact, 'willRoll' | 'warning'>): RolloutImpact {
  const warning = facts.quorumWarning;
  return { ...base, willRoll: true, ...(warning === undefined ? {} : { warning }) };
}
