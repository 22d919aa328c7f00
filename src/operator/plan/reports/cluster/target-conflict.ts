import { KUBEADM_CONTROL_PLANES } from '../../../../api/kinds.ts';
import { LABEL_DELIVERY } from '../../../../api/names.ts';
import { joinSentences } from '../../../../text/format.ts';
import { INJECTION_SELECTOR } from '../../objects/injection-target.ts';
import type { DeliveryTarget } from '../../objects/target.ts';
import type { Assessment } from '../../progress/assess.ts';

/** Injection adds no log while the chart still sets one, so a node that is created before Flux has removed that flag gets neither log. */
const FLUX_RACE =
  "If the chart uses the policy, set the Cluster's spec.paused before that, and unset it when Flux has finished. Otherwise a new node can start without a log. The log then moves to the folder of injection.";

/** Names the two delivery paths of a cluster, and says how to leave one of them. */
export function describeTargetConflict(cluster: Assessment): string {
  const { capiCluster, controlPlane, target, targetProblem } = cluster;
  if (targetProblem?.rival && !target?.injection)
    return `Cluster "${capiCluster?.name ?? ''}": has both the label ${LABEL_DELIVERY} and a HelmRelease, so neither receives changes. Remove the label, or the HelmRelease if it has not installed the cluster.`;
  return `${controlPlane.label}: has the label ${INJECTION_SELECTOR}, but ${describeInjectionObstacle(cluster)}`;
}

function describeInjectionObstacle({
  capiCluster,
  deployment,
  settings,
  target,
  targetProblem,
}: Assessment): string {
  const { controlPlane, name = '' } = capiCluster ?? {};
  if (controlPlane?.kind !== KUBEADM_CONTROL_PLANES.kind)
    return 'injection covers only kubeadm. Remove the label.';
  if (target?.kcm ?? target?.flux.managedByKcm) return 'KCM delivers its policy. Remove the label.';
  if (settings.injection === false)
    return 'the operator does not watch it. Set the chart value injection.enabled, or remove the label.';
  if (name !== deployment.name)
    return `its Cluster is "${name}". Give the ClusterDeployment that name, or remove the label.`;
  const other = targetProblem?.rival ?? (target?.policyRef && target);
  if (other === undefined)
    return 'the operator has not listed it yet. If this persists, run "kubectl audit-policy check".';
  return joinSentences(
    other.cluster
      ? `its Cluster has the label ${LABEL_DELIVERY}=annotation.`
      : `the values of HelmRelease "${other.name}" already have a policy.`,
    // Admission keeps the label of an injected control plane.
    target?.injection && target.policyRef
      ? undefined
      : `To stay on that path, remove the control plane's label in Git, or run "kubectl label kubeadmcontrolplane -n ${deployment.namespace} ${controlPlane.name} ${LABEL_DELIVERY}-".`,
    suggestLeaving(other),
  );
}

/** Clearing `spec.auditPolicy` would work too, but `requirePolicy` denies it, and the nodes would be replaced twice. */
function suggestLeaving({ cluster, isPolicyRequired, name, namespace, terms }: DeliveryTarget): string {
  const command = cluster
    ? `label clusters.cluster.x-k8s.io -n ${namespace} ${name} ${LABEL_DELIVERY}-`
    : `patch helmrelease -n ${namespace} ${name} --type=merge -p 'spec: {values: {audit: {policyRef: null}}}'`;
  const first = isPolicyRequired ? `first remove the ${terms.kind}'s ${terms.requirement}. Then ` : '';
  return joinSentences(
    `To use injection, which can replace the nodes without a canary, ${first}remove ${cluster ? "the Cluster's label" : 'audit.policyRef'} in Git if it is set there, or else run "kubectl ${command}".`,
    cluster ? undefined : FLUX_RACE,
  );
}
