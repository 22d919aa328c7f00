import type { Condition, ConditionContent } from '../../../../api/condition.ts';
import type { EventReason } from '../../../../api/events.ts';
import { ANNOTATION_PROPAGATION, ANNOTATION_WAVE, ANNOTATION_WINDOW } from '../../../../api/names.ts';
import { CLUSTER_CONDITION, type Reason } from '../../../../api/reasons.ts';
import type { AcceptedPolicy } from '../../../../policy/content.ts';
import { formatVersion } from '../../../../policy/kubernetes-version.ts';
import { formatErrors } from '../../../../policy/problem.ts';
import { formatMessage, quoted } from '../../../../text/escape.ts';
import { getControlPlaneSize, isHosted } from '../../facts/control-plane.ts';
import type { TargetVersion } from '../../facts/version.ts';
import type { ClusterAuditPolicy } from '../../objects/audit-policy.ts';
import { getReferenceField, LAST_WAVE, type ClusterDeployment } from '../../objects/cluster-deployment.ts';
import type { PolicyRefOwner } from '../../objects/managed-fields.ts';
import type { ClusterCondition, Observed } from '../../types.ts';
import { formatHoldRemoval } from './commands.ts';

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

/** Returns a warning if a rollout replaces the only pod of a hosted control plane. docs/reference/providers.md has the measurement. */
export function describeHostedOutage(
  observed: Pick<Observed, 'deployment' | 'target' | 'capiCluster'>,
): string | undefined {
  if (!isHosted(observed) || getControlPlaneSize(observed) !== 1) return undefined;
  return 'The control plane has 1 pod, so each policy change leaves the cluster without an API for over a minute. Add a second pod to avoid this.';
}

/** Explains which annotation is blocking a policy edit and how to unblock it. */
export function describeHold(policy: ClusterAuditPolicy): string {
  const { name, propagation = '', copiedFrom: source } = policy;
  const { namespace } = source?.isHeld ? source : policy;
  const annotation = `Annotation ${ANNOTATION_PROPAGATION}${source?.isHeld ? ` of its source in namespace "${namespace}"` : ''}`;
  return propagation === 'Hold'
    ? `${annotation} is Hold. To end the hold, remove the annotation in Git, or run ${formatHoldRemoval(name, namespace)}.`
    : `${annotation} is ${JSON.stringify(propagation.slice(0, 40))}, which counts as Hold. Write Immediate or Hold, or remove it.`;
}

export function describeUnreadableSource({
  name,
  copiedFrom: source,
}: ClusterAuditPolicy): string | undefined {
  if (!source?.isUnreadable) return undefined;
  return `ClusterAuditPolicy "${name}": the operator cannot read its source in namespace "${source.namespace}", so its hold and soak time are unknown. Restore the source, or add that namespace to the chart value watchNamespaces.`;
}

export function describeInvalidWindow({ name, schedule }: ClusterDeployment): string | undefined {
  if (schedule?.problem === undefined) return undefined;
  return `ClusterDeployment "${name}": annotation ${ANNOTATION_WINDOW} is invalid, because ${schedule.problem}. Write a window such as "Mon-Fri 22:00-04:00 Europe/Berlin", or remove the annotation.`;
}

export function describeTargetVersion(target: TargetVersion): string {
  const version = formatVersion(target.version);
  if (target.unreadableAnnotation !== undefined) {
    return `Checked for Kubernetes ${version}. Annotation auditpolicy.dev/kubernetes-version is ${JSON.stringify(target.unreadableAnnotation.slice(0, 40))}, which is not a version. Use a value such as "v1.34".`;
  }
  return target.assumed
    ? `Kubernetes version unknown, assumed ${version}.`
    : `Checked for Kubernetes ${version}.`;
}

/** Explains why the cluster's kube-apiserver would reject a policy that newer versions accept, or returns undefined if it would not. */
export function describeUnsupportedPolicy(
  name: string,
  policy: AcceptedPolicy,
  target: TargetVersion,
): string | undefined {
  const problems = policy.checkVersion(target.version);
  if (problems.length === 0) return undefined;
  return `ClusterAuditPolicy "${name}": not supported by kube-apiserver ${formatVersion(target.version)} of this cluster. ${formatErrors(problems)} ${describeTargetVersion(target)}`;
}

/** A condition before a loss of auditing, or Flux's wait for a policy, has been added. */
export interface Finding {
  status: ConditionContent['status'];
  reason: Reason;
  message: string;
  /** The Event to emit if the condition changes. */
  event?: EventReason | undefined;
  /** True if the stored condition stays, because it says more or the new observation is inconclusive. */
  isKept?: boolean;
  /** True if the message is that of the stored condition, so that nothing may be added to it again. */
  isRepeated?: true;
  wait?: Condition['wait'];
}

export type Description = Finding | 'keep' | 'remove';

export function describeFluxWait(target: Observed['target']): string | undefined {
  if (!target?.isAwaitingPolicy || target.deleting) return undefined;
  return `Flux waits for a policy, and until then neither installs nor upgrades HelmRelease "${target.name}". To run the cluster without auditing instead, remove the ${target.terms.requirement}, in Git if it is set there.`;
}
