import { isFinished, NO_POLICY, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';

/** A cluster's rollouts, newest first. */
export interface History {
  cluster: string;
  entries: readonly Pick<RolloutEntry, 'hash' | 'phase'>[];
}

/**
 * Finds the last revision that each cluster ran, other than the current revision. A revision does not count if its rollout never finished
 * on that cluster, or if it is halted. Revisions from before a removal of the policy do not count either.
 * @returns the sorted clusters of each hash. Several hashes mean that the clusters disagree.
 */
export function findPreviousRevisions(
  histories: readonly History[],
  current: string | undefined,
  isHalted: (hash: string) => boolean,
): Map<string, string[]> {
  const previous = new Map<string, string[]>();
  for (const { cluster, entries } of histories.toSorted((a, b) => (a.cluster < b.cluster ? -1 : 1))) {
    const { hash = NO_POLICY } =
      entries.find((entry) => entry.hash !== current && isFinished(entry.phase) && !isHalted(entry.hash)) ??
      {};
    if (hash === NO_POLICY) continue;
    const clusters = previous.get(hash) ?? [];
    clusters.push(cluster);
    previous.set(hash, clusters);
  }
  return previous;
}

/** Reports whether a cluster had the revision `older` before its last rollout of `newer`. */
export function wasLeftFor(histories: readonly History[], older: string | undefined, newer: string): boolean {
  return histories.some(({ entries }) => {
    const hashes: (string | undefined)[] = entries.map(({ hash }) => hash);
    return hashes.includes(newer) && hashes.includes(older, hashes.indexOf(newer));
  });
}
