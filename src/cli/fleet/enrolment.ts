import { MANAGEMENTS } from '../../api/kinds.ts';
import { ANNOTATION_DEFAULT } from '../../api/names.ts';
import type { ClusterStore } from '../../operator/controllers/cluster-store.ts';
import type { UnenrolledCluster } from '../../operator/controllers/unenrolled.ts';
import {
  describeUnsupportedCluster,
  isKubeadm,
  PLAIN_POLICY,
  suggestInjection,
  suggestPath,
} from '../../operator/plan/reports/cluster/missing-target.ts';
import type { PlanSettings } from '../../operator/plan/types.ts';

type Settings = Pick<PlanSettings, 'injection'>;

/** Says that a Cluster has no ClusterDeployment, and gives the steps that enrol it. */
export function describeUnenrolled(
  found: UnenrolledCluster,
  cache: ClusterStore,
  settings: Settings,
): string {
  const subject = `Cluster ${found.cluster.key} has no ClusterDeployment to reference a policy.`;
  if (found.isExempt) return subject;
  const steps = cache.crd(MANAGEMENTS)?.served
    ? `Do not create a ClusterDeployment, because KCM would deploy a cluster for it. ${PLAIN_POLICY}`
    : suggestEnrolment(found, settings);
  return `${subject} ${steps} To opt out, annotate the Cluster with ${ANNOTATION_DEFAULT}=false.`;
}

function suggestEnrolment({ cluster, target }: UnenrolledCluster, settings: Settings): string {
  const create = (name: string) =>
    `create the ClusterDeployment "${name}" in namespace "${cluster.namespace}", with spec.auditPolicy.`;
  if (target === undefined)
    return (
      describeUnsupportedCluster(cluster) ?? `${suggestPath(cluster, settings)} Then ${create(cluster.name)}`
    );
  if (target.terms.kind !== 'HelmRelease') return `To enrol it, ${create(target.name)}`;
  const throughFlux = `If its chart uses audit.policyRef, ${create(target.name)}`;
  return isKubeadm(cluster) && settings.injection !== false
    ? `${throughFlux} Otherwise use injection. ${suggestInjection(cluster, settings)} Then ${create(cluster.name)}`
    : `${throughFlux} ${target.terms.guide}`;
}
