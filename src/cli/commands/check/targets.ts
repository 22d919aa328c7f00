import { CAPI_CLUSTER_VERSIONS } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readCapiCluster, type CapiCluster } from '../../../operator/plan/objects/capi-cluster.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import type { DeliveryTarget } from '../../../operator/plan/objects/target.ts';
import {
  describeMissingTarget,
  PLAIN_POLICY,
} from '../../../operator/plan/reports/cluster/missing-target.ts';
import { joinSentences } from '../../../text/format.ts';
import { warn, type Finding } from './finding.ts';

const NO_OBJECT =
  'No HelmRelease or Cluster has this name. If the cluster exists, give the ClusterDeployment the name of its HelmRelease.';
const FIRST_WAVE =
  'It is in the first wave, but later waves do not wait for it, so production can get a policy first.';

/**
 * Returns a warning for each cluster that cannot receive a policy.
 * @param unserved the ClusterDeployments without a usable HelmRelease, which may still have a labelled Cluster
 */
export async function checkTargets(
  client: KubeClient,
  scopes: readonly object[],
  unserved: readonly ClusterDeployment[],
  {
    deployments,
    releases,
  }: { deployments: readonly ClusterDeployment[]; releases: ReadonlyMap<string, DeliveryTarget> },
): Promise<Finding[]> {
  if (unserved.length === 0) return [];
  const lists = await Promise.all(scopes.map((scope) => listClusters(client, scope))).catch(ignoreForbidden);
  const clusters = lists && new Map(lists.flat().map((cluster) => [cluster.key, cluster]));
  return unserved.flatMap((deployment) => {
    const problem = findProblem(deployment, releases.get(deployment.key), clusters);
    if (problem === undefined) return [];
    const order = isInFirstWave(deployment, deployments) ? FIRST_WAVE : undefined;
    return warn(
      'target',
      joinSentences(`ClusterDeployment ${deployment.key} has no target.`, order, problem),
    );
  });
}

function findProblem(
  { condition, deleting, dryRun, key }: ClusterDeployment,
  release: DeliveryTarget | undefined,
  clusters: ReadonlyMap<string, CapiCluster> | undefined,
): string | undefined {
  if (deleting || dryRun) return undefined;
  if (release?.flux.remoteTarget)
    return `Its HelmRelease installs into ${release.flux.remoteTarget}, which is not supported. ${PLAIN_POLICY}`;
  // A user who may not list Clusters still gets the operator's answer.
  if (clusters === undefined)
    return condition?.reason === 'HelmReleaseNotFound' ? condition.message : undefined;
  const cluster = clusters.get(key);
  if (cluster === undefined) return NO_OBJECT;
  return cluster.target ? undefined : describeMissingTarget(cluster, {});
}

/** Policies with other names can have the same rules, so any later wave counts, but only an earlier wave of the same policy. */
function isInFirstWave({ auditPolicy, wave }: ClusterDeployment, all: readonly ClusterDeployment[]): boolean {
  const hasEarlier = all.some((other) => other.wave < wave && other.auditPolicy === auditPolicy);
  return !hasEarlier && all.some((other) => other.wave > wave);
}

/** Lists the Clusters in the newest version that the API server serves. */
export async function listClusters(client: KubeClient, scope: object): Promise<CapiCluster[]> {
  for (const kind of CAPI_CLUSTER_VERSIONS) {
    try {
      return await listAll(client, kind, scope, readCapiCluster);
    } catch (error) {
      if (!isKubeError(error, 'NotFound')) throw error;
    }
  }
  return [];
}

export function ignoreForbidden(error: unknown): undefined {
  if (!isKubeError(error, 'Forbidden')) throw error;
}
