import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import type { DeliveryTarget } from '../../../operator/plan/objects/target.ts';
import {
  describeMissingTarget,
  PLAIN_POLICY,
} from '../../../operator/plan/reports/cluster/missing-target.ts';
import { joinSentences } from '../../../text/format.ts';
import { usesInjection, type ClusterApiObjects } from './cluster-api.ts';
import { warn, type Finding } from './finding.ts';

const NO_OBJECT =
  'No HelmRelease or Cluster has this name. If the cluster exists, give the ClusterDeployment the name of its HelmRelease, or of its Cluster if you use a delivery label.';

export interface TargetInputs extends ClusterApiObjects {
  releases: ReadonlyMap<string, DeliveryTarget>;
  /** Whether the operator has injection turned on, if that is known. */
  injection: boolean | undefined;
}

/**
 * Returns a warning for each cluster that cannot receive a policy.
 * @param unserved the ClusterDeployments without a usable HelmRelease, which may still have a labelled Cluster
 */
export function checkTargets(unserved: readonly ClusterDeployment[], fleet: TargetInputs): Finding[] {
  return unserved.flatMap((deployment) => {
    const problem = findProblem(deployment, fleet);
    if (problem === undefined) return [];
    return warn('target', joinSentences(`ClusterDeployment ${deployment.key} has no target.`, problem));
  });
}

function findProblem(
  { condition, deleting, dryRun, key }: ClusterDeployment,
  fleet: TargetInputs,
): string | undefined {
  const [release, isInjected] = [fleet.releases.get(key), usesInjection(fleet, key)];
  if (deleting || dryRun || isInjected) return undefined;
  if (release?.flux.remoteTarget)
    return `Its HelmRelease installs into ${release.flux.remoteTarget}, which is not supported. ${PLAIN_POLICY}`;
  // A user who may not list Clusters or control planes still gets the operator's answer.
  if (isInjected === undefined)
    return condition?.reason === 'HelmReleaseNotFound' ? condition.message : undefined;
  const cluster = fleet.clusters?.get(key);
  if (cluster === undefined) return NO_OBJECT;
  return cluster.target ? undefined : describeMissingTarget(cluster, fleet);
}
