import type { ClusterProblem } from '../../framework/observability/metrics.ts';
import type { AcceptedPolicy } from '../../policy/content.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import type { Observed } from '../plan/types.ts';

/** Returns a function that lists the clusters whose policy has a recording rule, and yet records nothing. Each revision is analysed once. */
export function createContradictionLister(
  isContradictory: (policy: AuditPolicy) => boolean,
): (clusters: readonly Pick<Observed, 'deployment' | 'policy'>[]) => ClusterProblem[] {
  const results = new WeakMap<AcceptedPolicy, boolean>();
  return (clusters) => {
    const live = clusters.filter(({ deployment }) => !deployment.deleting);
    return [...Map.groupBy(live, ({ policy }) => policy?.content.accepted?.sha256).values()].flatMap(
      (same) => {
        const accepted = same[0]?.policy?.content.accepted;
        if (accepted === undefined) return [];
        if (!results.getOrInsertComputed(accepted, ({ policy }) => isContradictory(policy))) return [];
        return same.map(({ deployment: { name, namespace } }) => ({
          problem: 'records-nothing' as const,
          namespace,
          name,
        }));
      },
    );
  };
}
