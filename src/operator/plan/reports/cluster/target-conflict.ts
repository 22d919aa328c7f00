import { KUBEADM_CONTROL_PLANES } from '../../../../api/kinds.ts';
import { LABEL_DELIVERY } from '../../../../api/names.ts';
import { INJECTION_SELECTOR } from '../../objects/injection-target.ts';
import type { Assessment } from '../../progress/assess.ts';

/** Names the two delivery paths of a cluster, and says how to leave one of them. */
export function describeTargetConflict(cluster: Assessment): string {
  const { capiCluster, controlPlane, target, targetProblem } = cluster;
  if (targetProblem === 'both' && !target?.injection)
    return `Cluster "${capiCluster?.name ?? ''}": has both the label ${LABEL_DELIVERY} and a HelmRelease, so neither receives changes. Remove the label, or the HelmRelease if it has not installed the cluster.`;
  return `${controlPlane.label}: has the label ${INJECTION_SELECTOR}, but ${describeInjectionObstacle(cluster)}`;
}

function describeInjectionObstacle({ capiCluster, deployment, target, terms }: Assessment): string {
  const { controlPlane, name = '' } = capiCluster ?? {};
  if (controlPlane?.kind !== KUBEADM_CONTROL_PLANES.kind)
    return 'injection covers only kubeadm. Remove the label.';
  if (target?.kcm) return 'KCM delivers its policy. Remove the label.';
  if (target?.injection)
    return `its Cluster has the label ${LABEL_DELIVERY}=annotation, or its HelmRelease has audit.policyRef. Remove that label or reference.`;
  if (target?.policyRef)
    return `the ${terms.place} of ${terms.kind} "${target.name}" already have a policy. Remove the label. To switch to injection instead, clear spec.auditPolicy, and set it again when that policy is removed.`;
  if (name !== deployment.name) return `its Cluster is "${name}". Give the ClusterDeployment that name.`;
  return 'the operator does not watch it. Set the chart value injection.enabled, or remove the label.';
}
