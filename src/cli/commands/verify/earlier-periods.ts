import { isFinished, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import type { StoredRevision } from '../../../operator/plan/objects/revision.ts';

/** A span of time in epoch milliseconds, without its end. */
export interface Period {
  fromMs: number;
  toMs: number;
}

/**
 * Returns the periods before the latest rollout in which a revision's file name could only have had that revision's content.
 *
 * The rollout record has the time of each rollout's last phase, not of its start. The next rollout therefore began no earlier than the end of
 * this one, and no earlier than the creation of its stored revision.
 * @param changes a cluster's rollouts, newest first
 * @param revisions the stored revisions of the cluster's namespace
 */
export function findEarlierPeriods(
  hash: string,
  changes: readonly RolloutEntry[],
  revisions: readonly Pick<StoredRevision, 'sha256' | 'createdMs'>[],
): Period[] {
  return changes.flatMap((entry, index) => {
    const next = changes[index - 1];
    if (next === undefined || entry.hash !== hash || !isFinished(entry.phase)) return [];
    const older = changes.slice(index + 1);
    const isRepeated = older.some((rollout) => rollout.hash === hash);
    const { createdMs = 0 } = revisions.find(({ sha256 }) => sha256.startsWith(next.hash)) ?? {};
    // A revision that is newer than its rollout was deleted and stored again.
    const nextMs = next.phase === 'rolling' ? next.sinceMs : createdMs <= next.sinceMs ? createdMs : 0;
    return {
      fromMs: isRepeated ? entry.sinceMs : (older[0]?.sinceMs ?? 0),
      toMs: Math.max(entry.sinceMs, nextMs),
    };
  });
}
