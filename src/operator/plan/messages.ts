import { isSameCondition, type ConditionContent } from '../../api/condition.ts';
import type { EventReason } from '../../api/events.ts';
import { ANNOTATION_WAVE } from '../../api/names.ts';
import { CLUSTER_CONDITION, type Reason } from '../../api/reasons.ts';
import { formatMessage, quoted } from '../../text/escape.ts';
import { isHosted, isManaged } from './state/control-plane.ts';
import { LAST_WAVE } from './objects/cluster-deployment.ts';
import type { PolicyRefOwner } from './objects/managed-fields.ts';
import type { ClusterCondition, Observed, PlannedEvent } from './types.ts';

/** Makes the condition of a deployment, for its present generation. */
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

/** Returns the event for a new condition, and none for an unchanged one. */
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

/** Returns the event for a rollout that has just failed, or that the control plane does not use. */
export function planProblemEvents(
  cluster: Pick<Observed, 'deployment'>,
  condition: ClusterCondition | 'keep',
): PlannedEvent[] {
  if (condition === 'keep' || condition.status !== 'False') return [];
  const reason = condition.reason === 'RolloutFailed' ? 'RolloutFailed' : 'PolicyNotConsumed';
  return planEventOnChange(cluster, condition, reason);
}

/** Joins sentences, and omits undefined ones. */
export function joinSentences(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(' ');
}

/** Explains a reference that cannot be the name of a policy. */
export function describeInvalidReference(auditPolicy: string): string {
  return `spec.auditPolicy is ${quoted(auditPolicy)}, which is not an object name. Reference a ClusterAuditPolicy in the same namespace.`;
}

/** Warns about a field of the ClusterDeployment that looks like a misspelled reference; undefined if there is none. */
export function describeMisspelledField({ misspelled, name }: Observed['deployment']): string | undefined {
  if (misspelled === undefined) return undefined;
  return `ClusterDeployment "${name}": spec has a field ${quoted(misspelled)}, which references no policy. Write spec.auditPolicy.`;
}

/** Warns about an annotation that is no wave; undefined if it is one. */
export function describeInvalidWave({ wave }: Observed['deployment']): string | undefined {
  if (wave !== LAST_WAVE) return undefined;
  return `Annotation ${ANNOTATION_WAVE} is not a whole number, so this cluster changes after all others. Write it like "1".`;
}

/** Names field managers, each once. */
export function formatManagers(owners: readonly Pick<PolicyRefOwner, 'manager'>[]): string {
  return [...new Set(owners.map(({ manager }) => `"${manager}"`))].join(', ');
}

type ControlPlane = Pick<Observed, 'deployment' | 'helmRelease' | 'capiCluster' | 'controlPlaneStatus'>;

/** Returns the number of control-plane nodes: from Cluster API, else from the values, else from the deployment. */
export function getControlPlaneSize(cluster: ControlPlane): number | undefined {
  const { capiCluster, deployment, controlPlaneStatus, helmRelease } = cluster;
  return (
    capiCluster?.nodes.desired ??
    controlPlaneStatus?.controlPlane?.nodes ??
    helmRelease?.controlPlaneNumber ??
    deployment.controlPlaneNumber
  );
}

/**
 * Warns about control planes whose rollout can cost etcd its quorum. With one node, a rollout goes through two members; an even number
 * tolerates no more failures than one node less. Hosted control planes keep their etcd elsewhere.
 */
export function describeQuorumRisk(cluster: ControlPlane): string | undefined {
  if (isHosted(cluster) || isManaged(cluster)) return undefined;
  const nodes = getControlPlaneSize(cluster);
  if (nodes === undefined || nodes < 1 || (nodes > 1 && nodes % 2 === 1)) return undefined;
  const size = nodes === 1 ? '1 node' : `${nodes} nodes, an even number`;
  return `The control plane has ${size}, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.`;
}

export function describeRetainedHash(hash: string): string {
  return `Hash ${hash} stays deployed.`;
}
