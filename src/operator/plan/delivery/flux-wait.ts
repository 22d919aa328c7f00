import type { Assessment } from '../assess.ts';
import { buildClusterCondition, joinSentences } from '../messages.ts';
import { changesValues, type Plan } from '../types.ts';

/** Says in the condition that Flux waits for a policy (ADR 18), whatever keeps the operator from delivering one. */
export function withFluxWaitReported(cluster: Assessment, plan: Plan): Plan {
  const { target } = cluster;
  const { actions, condition } = plan;
  if (!target?.isAwaitingPolicy || target.deleting || condition === 'keep' || actions.some(changesValues))
    return plan;
  const { message, reason } =
    condition === 'remove'
      ? ({ reason: 'PolicyRequired', message: 'Reference a policy in spec.auditPolicy.' } as const)
      : condition;
  const wait = `Flux waits for a policy, and until then neither installs nor upgrades HelmRelease "${target.name}". To run the cluster without auditing instead, remove the ${target.terms.requirement}, in Git if it is set there.`;
  const reported = buildClusterCondition(cluster, 'False', reason, joinSentences(message, wait));
  // The plan has compared its own, shorter message with the stored condition, and would repeat its Event at every reconcile.
  const isRepeated = cluster.deployment.condition?.message === reported.message;
  return { ...plan, condition: reported, events: isRepeated ? [] : plan.events };
}
