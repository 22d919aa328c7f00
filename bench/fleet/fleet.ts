import type { BenchPolicy } from './policies.ts';

/** One cluster of a fleet: its name and its current policy. */
export interface BenchCluster {
  name: string;
  policy: BenchPolicy;
  wave?: number;
}

/** The clusters of one namespace. A run measures several similar fleets. */
export interface Fleet {
  namespace: string;
  policies: readonly BenchPolicy[];
  clusters: BenchCluster[];
}

/** Returns a fleet of `size` clusters, which use the policies in turn. */
export function planFleet(namespace: string, size: number, policies: readonly BenchPolicy[]): Fleet {
  const clusters = Array.from({ length: size }, (_, index) => ({
    name: `cluster-${String(index).padStart(5, '0')}`,
    policy: policies[index % policies.length]!,
  }));
  return { namespace, policies, clusters };
}

/** Returns at most `count` clusters, spread evenly over the fleet. */
export function sampleClusters(fleet: Fleet, count: number): BenchCluster[] {
  const { clusters } = fleet;
  const taken = Math.min(count, clusters.length);
  return Array.from(
    { length: taken },
    (_, index) => clusters[Math.floor((index * clusters.length) / taken)]!,
  );
}

/** Returns the policy after the cluster's own, which has another content. */
export function pickOtherPolicy({ policies }: Fleet, cluster: BenchCluster): BenchPolicy {
  return policies[(policies.indexOf(cluster.policy) + 1) % policies.length]!;
}
