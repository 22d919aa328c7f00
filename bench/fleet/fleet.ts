import type { BenchPolicy } from './policies.ts';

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

/** Returns a fleet of `size` clusters, with policies assigned round-robin. */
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

/** Returns the next policy in the list, whose content differs from the cluster's current policy. */
export function pickOtherPolicy({ policies }: Fleet, cluster: BenchCluster): BenchPolicy {
  return policies[(policies.indexOf(cluster.policy) + 1) % policies.length]!;
}
