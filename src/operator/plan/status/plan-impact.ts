import { isSameCondition } from '../../../api/condition.ts';
import { isTransient, REASONS, type Reason } from '../../../api/reasons.ts';
import { isObserver } from '../state/deployed-state.ts';
import { describeQuorumRisk } from '../messages.ts';
import { changesValues, type Observed, type Plan } from '../types.ts';

/**
 * The effect of a plan on its cluster, the smallest first.
 * - `nothing`
 * - `condition`: only the condition is written
 * - `configMap`: the ConfigMap is written or adopted, and nothing rolls
 * - `waits`: nothing is written until a temporary cause has passed
 * - `refused`: nothing is written until a person acts
 * - `rolls`: the values change, so the control plane rolls
 * - `observer`: KCM delivers the policy, and the operator writes nothing
 */
export type Outlook = 'nothing' | 'condition' | 'configMap' | 'waits' | 'refused' | 'rolls' | 'observer';

export interface RolloutImpact {
  outlook: Outlook;
  /** The control plane rolls, now or after the wait. */
  willRoll: boolean;
  /** The condition's reason and message, if the plan waits or is refused. */
  reason?: Reason;
  message?: string;
  /** Why a rollout can cost etcd its quorum; absent when nothing rolls. */
  warning?: string;
}

/** Returns what a plan would do to its cluster. Pure. */
export function classifyPlan(observed: Observed, plan: Plan): RolloutImpact {
  if (isObserver(observed)) return { outlook: 'observer', willRoll: false };
  const { actions, condition } = plan;
  if (actions.some(changesValues)) return withRollout(observed, { outlook: 'rolls' });
  if (typeof condition !== 'string' && condition.status === 'False') {
    const { message, reason } = condition;
    if (!isTransient(reason)) return { outlook: 'refused', willRoll: false, reason, message };
    const waiting = { outlook: 'waits', reason, message } as const;
    return REASONS[reason].stage === 'delayed'
      ? withRollout(observed, waiting)
      : { ...waiting, willRoll: false };
  }
  if (actions.length > 0) return { outlook: 'configMap', willRoll: false };
  return { outlook: isReported(observed, plan) ? 'nothing' : 'condition', willRoll: false };
}

function withRollout(observed: Observed, base: Omit<RolloutImpact, 'willRoll' | 'warning'>): RolloutImpact {
  const warning = describeQuorumRisk(observed);
  return { ...base, willRoll: true, ...(warning === undefined ? {} : { warning }) };
}

function isReported({ deployment }: Observed, { condition }: Plan): boolean {
  const before = deployment.condition;
  if (condition === 'keep') return true;
  if (condition === 'remove') return before === undefined;
  return before !== undefined && isSameCondition(before, condition);
}
