import { LABEL_DELIVERY } from '../../../../api/names.ts';
import type { CapiCluster } from '../../objects/capi-cluster.ts';
import { findControlPlaneKind } from '../../objects/control-plane-kinds.ts';

const CLASS_KINDS = ['KubeadmControlPlane', 'RKE2ControlPlane'];
export const PLAIN_POLICY =
  'Put the policy into the control plane yourself: see "A plain policy" in "kubectl audit-policy docs control-planes".';

/** Explains why the ClusterDeployment with this Cluster's name cannot deliver to it, and gives the one step that helps. */
export function describeMissingTarget(cluster: CapiCluster): string {
  const { appliedBy, deploymentKey, key, name, namespace, remoteRelease } = cluster;
  const subject = `Cluster "${name}": no policy can be delivered.`;
  if (deploymentKey === key)
    return `${subject} Flux has applied it from HelmRelease "${name}", which is missing. Create that HelmRelease again, from Git or a backup.`;
  if (deploymentKey !== '') {
    const release = deploymentKey.slice(namespace.length + 1);
    return `${subject} Flux applies it from HelmRelease "${release}", so rename this ClusterDeployment to "${release}". Do not rename the HelmRelease, because Flux would delete the cluster.`;
  }
  if (remoteRelease !== undefined)
    return `${subject} Flux applies it from HelmRelease ${remoteRelease}, and spec.targetNamespace is not supported. Do not move the HelmRelease, because Flux would delete the cluster. ${PLAIN_POLICY}`;
  return `${subject} It is applied by ${appliedBy ?? 'an unknown tool'}, without a HelmRelease. ${suggestTarget(cluster)}`;
}

function suggestTarget({ classKey, controlPlane }: CapiCluster): string {
  const { kind } = controlPlane ?? {};
  if (kind !== undefined) {
    const { audit, runs } = findControlPlaneKind(kind) ?? {};
    if (runs === 'managed') return `A ${kind} takes no policy. Enable its provider's audit log instead.`;
    if (audit === undefined) return `The operator cannot read a ${kind}. ${PLAIN_POLICY}`;
    if (classKey && !CLASS_KINDS.includes(kind))
      return `A ClusterClass with a ${kind} is not supported. ${PLAIN_POLICY}`;
  }
  return classKey
    ? `Patch its ClusterClass, and then add the label ${LABEL_DELIVERY}=annotation: see "kubectl audit-policy docs cluster-class".`
    : 'To add a HelmRelease without deleting the cluster, follow "kubectl audit-policy docs adoption".';
}
