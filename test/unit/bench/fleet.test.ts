import { pickOtherPolicy, planFleet, sampleClusters } from '../../../bench/fleet/fleet.ts';
import { LARGEST, SMALLEST, buildBenchPolicies } from '../../../bench/fleet/policies.ts';
import { NEWEST_TESTED, OLDEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { validatePolicy } from '../../../src/policy/validate.ts';

const policies = buildBenchPolicies(40);

describe('buildBenchPolicies', () => {
  test('the benchmark policies are valid for every tested Kubernetes version', () => {
    for (const { policy } of policies) {
      expect(validatePolicy(policy, OLDEST_TESTED)).toEqual([]);
      expect(validatePolicy(policy, NEWEST_TESTED)).toEqual([]);
    }
  });

  test('the benchmark policies are all different, and have the expected sizes', () => {
    expect(new Set(policies.map(({ hash }) => hash)).size).toBe(policies.length);
    const sizes = policies.map(({ yaml }) => Buffer.byteLength(yaml));
    expect(Math.min(...sizes)).toBeGreaterThan(SMALLEST - 400);
    expect(Math.max(...sizes)).toBeGreaterThan(LARGEST - 400);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(LARGEST);
  });

  test('the benchmark policies are generated deterministically', () => {
    expect(buildBenchPolicies(40)).toEqual(policies);
  });
});

describe('fleet', () => {
  const fleet = planFleet('ns', 100, policies);

  test('every policy is in use, and pickOtherPolicy returns a different policy', () => {
    expect(new Set(fleet.clusters.map(({ policy }) => policy.name)).size).toBe(policies.length);
    for (const cluster of fleet.clusters) {
      expect(pickOtherPolicy(fleet, cluster).hash).not.toBe(cluster.policy.hash);
    }
  });

  test('sampleClusters selects distinct clusters from across the fleet', () => {
    const taken = sampleClusters(fleet, 50).map(({ name }) => name);
    expect(new Set(taken).size).toBe(50);
    expect([taken[0], taken[49]]).toEqual(['cluster-00000', 'cluster-00098']);
    expect(sampleClusters(fleet, 1000)).toHaveLength(100);
  });
});
