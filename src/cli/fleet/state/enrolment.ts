import { MANAGEMENTS } from '../../../api/kinds.ts';
import { ANNOTATION_DEFAULT, configMapName } from '../../../api/names.ts';
import type { ClusterStore } from '../../../operator/controllers/cluster-store.ts';
import type { UnenrolledCluster } from '../../../operator/controllers/unenrolled.ts';
import { reportsDefiniteOutage } from '../../../operator/plan/facts/control-plane.ts';
import type { RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import {
  describeUnsupportedCluster,
  isKubeadm,
  PLAIN_POLICY,
  suggestInjection,
  suggestPath,
} from '../../../operator/plan/reports/cluster/missing-target.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import { joinSentences } from '../../../text/format.ts';

type Settings = Pick<PlanSettings, 'injection'>;

/** Says that a Cluster has no ClusterDeployment, and gives the steps that enrol it. */
export function describeUnenrolled(
  found: UnenrolledCluster,
  cache: ClusterStore,
  settings: Settings,
): string {
  const hash = found.target?.policyRef?.hash;
  const subject = hash
    ? `Cluster ${found.cluster.key} still has revision ${hash}, but gets no edit or revert, because its ClusterDeployment is gone.`
    : `Cluster ${found.cluster.key} has no ClusterDeployment to reference a policy.`;
  if (found.isExempt) return subject;
  const hasKcm = cache.crd(MANAGEMENTS)?.served;
  if (hash && !hasKcm)
    return joinSentences(
      subject,
      isLeftUnhealthy(found, cache)
        ? 'Its control plane is unhealthy, and that revision may be the cause.'
        : undefined,
      `Apply its ClusterDeployment again, or write one with ${formatEnrolCommand(found)}. That restarts nothing if the rules are the same.`,
    );
  const steps = hasKcm
    ? `Do not create a ClusterDeployment, because KCM would deploy a cluster for it. ${PLAIN_POLICY}`
    : suggestEnrolment(found, settings);
  return `${subject} ${steps} To opt out, annotate the Cluster with ${ANNOTATION_DEFAULT}=false.`;
}

/** Returns the rollout record that the operator has left on the ConfigMap. Nobody updates it without a ClusterDeployment. */
export function readLeftRecord({ target }: UnenrolledCluster, cache: ClusterStore): readonly RolloutEntry[] {
  const changes = (target?.policyRef && cache.configMaps.get(configMapName(target.key))?.changes) ?? [];
  return changes[0]?.hash === target?.policyRef?.hash ? changes : [];
}

/** Reports whether a cluster that still has a policy is unhealthy, or has failed and is not known to have recovered. */
export function isLeftUnhealthy(found: UnenrolledCluster, cache: ClusterStore): boolean {
  const { cluster, isExempt, target } = found;
  if (isExempt || target?.policyRef === undefined) return false;
  const { ControlPlaneMachinesReady: areMachinesReady } = cluster.conditions;
  const hasFailed = readLeftRecord(found, cache)[0]?.phase === 'failed';
  return reportsDefiniteOutage(cluster) || areMachinesReady === false || (hasFailed && !areMachinesReady);
}

function formatEnrolCommand({ cluster }: UnenrolledCluster, flag = ''): string {
  return `"kubectl audit-policy enrol FOLDER -n ${cluster.namespace}${flag}"`;
}

function suggestEnrolment(found: UnenrolledCluster, settings: Settings): string {
  const { cluster, target } = found;
  const create = (name: string, flag?: string) =>
    `write the ClusterDeployment "${name}" with ${formatEnrolCommand(found, flag)}.`;
  if (target === undefined)
    return (
      describeUnsupportedCluster(cluster) ?? `${suggestPath(cluster, settings)} Then ${create(cluster.name)}`
    );
  if (target.terms.kind !== 'HelmRelease') return `To enrol it, ${create(target.name)}`;
  const throughFlux = `If its chart uses audit.policyRef, ${create(target.name, ' --flux')}`;
  return isKubeadm(cluster) && settings.injection !== false
    ? `${throughFlux} Otherwise use injection. ${suggestInjection(cluster, settings)} Then ${create(cluster.name)}`
    : `${throughFlux} ${target.terms.guide}`;
}
