import { parseGapIds } from '../../analysis/lint/enforcement/acceptance.ts';
import type { Predecessor } from '../../analysis/lint/enforcement/verdict.ts';
import type { ClusterStore } from '../controllers/cluster-store.ts';

/**
 * Finds the stored policy from which an edit has kept one of these ids. With KCM, an edit is a new policy that starts as a copy, so the
 * newest policy with such an id counts. Other namespaces must not count, because the denial names that policy.
 */
export function findPredecessor(
  { policies }: ClusterStore,
  { name, namespace }: { name: string; namespace: string },
  ids: readonly string[],
): Predecessor | undefined {
  const carried = new Set(ids);
  const own = policies.get(`${namespace}/${name}`);
  const [newest] = (own ? [own] : policies.byIndex('namespace', namespace))
    .filter(
      ({ content, gapAnnotation }) =>
        content.accepted && parseGapIds(gapAnnotation).some((id) => carried.has(id)),
    )
    .sort((a, b) => (b.createdMs ?? 0) - (a.createdMs ?? 0));
  return newest?.content.accepted && { name: newest.name, policy: newest.content.accepted.policy };
}
