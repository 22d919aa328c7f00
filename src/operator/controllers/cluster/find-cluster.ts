import { isNamedAfter, listPossibleReleases, mayBeRunning } from '../../plan/facts/takeover.ts';
import type { CapiCluster } from '../../plan/objects/capi-cluster.ts';
import { withInjectionTarget } from '../../plan/objects/injection-target.ts';
import type { ClusterStore } from '../cluster-store.ts';

/** Finds the Cluster API Cluster for a ClusterDeployment. If several are labelled, the first by name wins, to keep the choice stable. */
export function findCapiCluster(cache: ClusterStore, key: string): CapiCluster | undefined {
  const [named, target] = [cache.clusters.get(key), cache.targets.get(key)];
  if (named && target?.injection) return withInjectionTarget(named, target);
  return cache.clusters.byIndex('deployment', key).sort(compareNames)[0] ?? findUnlabelledCluster(cache, key);
}

/** Finds the running Cluster that a HelmRelease is about to take over. See plan/facts/takeover.ts. */
function findUnlabelledCluster(
  { clusters, deployments, helmReleases, targets }: ClusterStore,
  key: string,
): CapiCluster | undefined {
  const release = helmReleases.get(key);
  if (release === undefined || release.flux.managedByKcm || release.flux.remoteTarget) return undefined;
  const keys = [key, `${release.namespace}/${release.flux.releaseName ?? release.name}`];
  const candidates = keys
    .flatMap((each) => clusters.byIndex('possibleRelease', each).concat(clusters.get(each) ?? []))
    .filter((cluster) => cluster.target === undefined && mayBeRunning(cluster))
    .sort((a, b) => a.name.length - b.name.length || compareNames(a, b));
  const named = candidates.find((cluster) => isNamedAfter(cluster, release));
  // Any other match is a guess. A successful release would have labelled that Cluster, and so ends the guess.
  if (named !== undefined || release.flux.deployed) return named;
  const isServed = (other: CapiCluster) =>
    helmReleases.get(other.key) ?? (deployments.get(other.key) && targets.get(other.key));
  return candidates.find((cluster) => cluster.key === key || !isServed(cluster));
}

/** Returns the key of every ClusterDeployment for which `findCapiCluster` could return one of these Clusters. */
export function listDeploymentKeys(
  { deployments, helmReleases }: ClusterStore,
  ...clusters: (CapiCluster | undefined)[]
): string[] {
  const keys = clusters.flatMap((cluster) => {
    if (cluster === undefined) return [];
    const releases = [cluster.key, ...listPossibleReleases(cluster)];
    const renamed = releases.flatMap((each) => helmReleases.byIndex('releaseName', each));
    return [cluster.deploymentKey, ...releases, ...renamed.map(({ key }) => key)];
  });
  return [...new Set(keys)].filter((key) => deployments.get(key) !== undefined);
}

function compareNames(a: CapiCluster, b: CapiCluster): number {
  return a.name < b.name ? -1 : 1;
}
