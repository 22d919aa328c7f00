import { isSameCondition, type ConditionContent } from '../../api/condition.ts';
import type { EventReason } from '../../api/events.ts';
import { ANNOTATION_WAVE } from '../../api/names.ts';
import { CLUSTER_CONDITION, type Reason } from '../../api/reasons.ts';
import { formatMessage, quoted } from '../../text/escape.ts';
import { LAST_WAVE, getReferenceField } from './objects/cluster-deployment.ts';
import type { PolicyRefOwner } from './objects/managed-fields.ts';
import { getControlPlaneSize, isHosted, isManaged } from './state/control-plane.ts';
import type { ClusterCondition, Observed, PlannedEvent } from './types.ts';

export function buildClusterCondition(
  { deployment }: Pick<Observed, 'deployment'>,
  status: ConditionContent['status'],
  reason: Reason,
  message: string,
): ClusterCondition {
  return {
    type: CLUSTER_CONDITION,
    status,
    reason,
    message: formatMessage(message),
    observedGeneration: deployment.generation,
  };
}

/** Returns an Event only if the condition has changed. */
export function planEventOnChange(
  { deployment }: Pick<Observed, 'deployment'>,
  condition: ConditionContent,
  reason: EventReason,
): PlannedEvent[] {
  const before = deployment.condition;
  const isNew =
    before === undefined ||
    !isSameCondition({ ...before, observedGeneration: 0 }, { ...condition, observedGeneration: 0 });
  return isNew ? [{ reason, message: condition.message }] : [];
}

/** Returns an Event when a rollout has just failed or the control plane turns out to be ignoring the policy. */
export function planProblemEvents(
  observed: Pick<Observed, 'deployment'>,
  condition: ClusterCondition | 'keep',
): PlannedEvent[] {
  if (condition === 'keep' || condition.status !== 'False') return [];
  const reason = condition.reason === 'RolloutFailed' ? 'RolloutFailed' : 'PolicyNotConsumed';
  return planEventOnChange(observed, condition, reason);
}

export function joinSentences(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(' ');
}

export function describeInvalidReference(deployment: Observed['deployment']): string {
  return `${getReferenceField(deployment)} is ${quoted(deployment.auditPolicy ?? '')}, which is not an object name. Reference a ClusterAuditPolicy in the same namespace.`;
}

/** Returns a warning if a ClusterDeployment field looks like a misspelling of `spec.auditPolicy`. */
export function describeMisspelledField({ misspelled, name }: Observed['deployment']): string | undefined {
  if (misspelled === undefined) return undefined;
  return `ClusterDeployment "${name}": spec has a field ${quoted(misspelled)}, which is ignored. Rename it to spec.auditPolicy.`;
}

/** Returns a warning if the wave annotation is not an integer. */
export function describeInvalidWave({ wave }: Observed['deployment']): string | undefined {
  if (wave !== LAST_WAVE) return undefined;
  return `Annotation ${ANNOTATION_WAVE} is not a whole number, so this cluster changes after all others. Use a value such as "1".`;
}

export function formatManagers(owners: readonly Pick<PolicyRefOwner, 'manager'>[]): string {
  return [...new Set(owners.map(({ manager }) => `"${manager}"`))].join(', ');
}

/**
 * Returns a warning if a rollout could cause etcd to lose quorum. Replacing a single node temporarily creates a two-member etcd cluster,
 * and an even-sized cluster is no more fault-tolerant than the next smaller one. Hosted control planes run etcd separately.
 */
export function describeQuorumRisk(
  observed: Pick<Observed, 'deployment' | 'target' | 'capiCluster' | 'controlPlaneStatus'>,
): string | undefined {
  if (isHosted(observed) || isManaged(observed)) return undefined;
  const nodes = getControlPlaneSize(observed);
  if (nodes === undefined || nodes < 1 || (nodes > 1 && nodes % 2 === 1)) return undefined;
  const size = nodes === 1 ? '1 node' : `${nodes} nodes, an even number`;
  return joinSentences(
    nodes === 1 && observed.target?.flux.hasRemediation
      ? `Remove spec.upgrade.remediation from HelmRelease "${observed.target.name}" at its source, because a rollback can destroy etcd.`
      : undefined,
    `The control plane has ${size}, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.`,
  );
}

/** Returns a warning if a rollout replaces the only pod of a hosted control plane. docs/reference/rollout-rules.md has the measurement. */
export function describeHostedOutage(
  observed: Pick<Observed, 'deployment' | 'target' | 'capiCluster'>,
): string | undefined {
  if (!isHosted(observed) || getControlPlaneSize(observed) !== 1) return undefined;
  return 'The control plane has 1 pod, so each policy change leaves the cluster without an API for about 75 seconds. Add a second pod to avoid this.';
}
