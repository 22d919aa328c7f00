import { KUBEADM_CONTROL_PLANES } from '../../../../api/kinds.ts';
import { FLUX_SAFE_FLAG, isObjectName, LABEL_DELIVERY } from '../../../../api/names.ts';
import { joinSentences } from '../../../../text/format.ts';
import type { CapiCluster } from '../../objects/capi-cluster.ts';
import { findControlPlaneKind } from '../../objects/control-plane-kinds.ts';
import { INJECTION_SELECTOR } from '../../objects/injection-target.ts';
import { INJECTION_REPAIR_GUIDE, INJECTION_TERMS } from '../../objects/target-terms.ts';
import type { PlanSettings } from '../../types.ts';

type Settings = Pick<PlanSettings, 'injection'>;

export const PLAIN_POLICY =
  'Put the policy into the control plane yourself: see "A plain policy" in "kubectl audit-policy docs control-planes".';

/** Explains why the ClusterDeployment with this Cluster's name cannot deliver to it, and gives the one step that helps. */
export function describeMissingTarget(cluster: CapiCluster, settings: Settings): string {
  const { appliedBy, deploymentKey, key, name, namespace, remoteRelease } = cluster;
  const subject = `Cluster "${name}": no policy can be delivered.`;
  if (deploymentKey === key)
    return `${subject} Flux has applied it from HelmRelease "${name}", which is missing. Create that HelmRelease again, from Git or a backup.`;
  const release = deploymentKey.slice(namespace.length + 1);
  if (cluster.controlPlane?.kind === KUBEADM_CONTROL_PLANES.kind)
    return joinSentences(
      subject,
      suggestInjection(cluster, settings),
      release
        ? `If its chart uses audit.policyRef, rename this ClusterDeployment to "${release}" instead.`
        : undefined,
    );
  if (release)
    return `${subject} Flux applies it from HelmRelease "${release}", so rename this ClusterDeployment to "${release}". Do not rename the HelmRelease, because Flux would delete the cluster.`;
  if (remoteRelease !== undefined)
    return `${subject} Flux applies it from HelmRelease ${remoteRelease}, and spec.targetNamespace is not supported. Do not move the HelmRelease, because Flux would delete the cluster. ${PLAIN_POLICY}`;
  return `${subject} It is applied by ${appliedBy ?? 'an unknown tool'}, without a HelmRelease. ${suggestTarget(cluster)}`;
}

/** Explains why a cluster whose policy was injected no longer has a target. */
export function describeLostInjection(
  name: string,
  cluster: CapiCluster | undefined,
  settings: Settings,
): string {
  const subject = `Cluster "${name}": its policy was injected, but`;
  if (settings.injection === false)
    return `${subject} injection is turned off, so it receives no changes. Set the chart value injection.enabled again.`;
  if (cluster === undefined)
    return `${subject} the Cluster is missing. Restore it, or delete this ClusterDeployment.`;
  return `${subject} its control plane is missing or has lost the label ${INJECTION_SELECTOR}. Follow ${INJECTION_REPAIR_GUIDE}.`;
}

/** Gives the label command, or the steps that must precede it. */
function suggestInjection(
  { apiVersion, appliedBy = '', controlPlane, namespace }: CapiCluster,
  { injection }: Settings,
): string {
  const { guide } = INJECTION_TERMS;
  if (apiVersion.endsWith('/v1beta1'))
    return `Injection needs Cluster API 1.11 or newer. Upgrade it, or choose another path. ${guide}`;
  if (injection === false)
    return `Set the chart value injection.enabled, which needs Kubernetes 1.36, and then label its control plane. ${guide}`;
  const name = controlPlane && isObjectName(controlPlane.name) ? controlPlane.name : 'NAME';
  const flag = appliedBy.startsWith('Flux') ? ` ${FLUX_SAFE_FLAG}` : '';
  return joinSentences(
    injection ? undefined : 'The operator needs the chart value injection.enabled.',
    appliedBy.startsWith('Argo CD') ? `First turn on ServerSideDiff for ${appliedBy}.` : undefined,
    `To inject the policy, which replaces the control-plane nodes, run "kubectl label kubeadmcontrolplane -n ${namespace} ${name} ${INJECTION_SELECTOR}${flag}".`,
    guide,
  );
}

function suggestTarget({ classKey, controlPlane }: CapiCluster): string {
  const { kind } = controlPlane ?? {};
  if (kind !== undefined) {
    const { audit, runs } = findControlPlaneKind(kind) ?? {};
    if (runs === 'managed') return `A ${kind} takes no policy. Enable its provider's audit log instead.`;
    if (audit === undefined) return `The operator cannot read a ${kind}. ${PLAIN_POLICY}`;
    if (classKey && kind !== 'RKE2ControlPlane')
      return `A ClusterClass with a ${kind} is not supported. ${PLAIN_POLICY}`;
  }
  return classKey
    ? `Patch its ClusterClass, and then add the label ${LABEL_DELIVERY}=annotation: see "kubectl audit-policy docs cluster-class".`
    : 'To add a HelmRelease without deleting the cluster, follow "kubectl audit-policy docs adoption".';
}
