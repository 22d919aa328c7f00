/** Measures for how long a cluster's reconciles have been failing, on the monotonic clock. */
export interface FailureStreak {
  totalMs: number;
  /** The time of the last reconcile, if it failed. */
  failedAtMs: number | undefined;
  /** True if the cause is a cache that has not synced. Any reconcile proves that this has ended. */
  isUnsynced?: true;
}

/**
 * A reconcile is `inconclusive` if the cluster only waited for its turn, or if the management cluster was unreachable. It pauses the streak
 * without ending it. Otherwise two failing clusters could pass one slot back and forth forever.
 */
export type Attempt = 'succeeded' | 'failed' | 'unsynced' | 'inconclusive';

export function extendStreak(
  streak: FailureStreak | undefined,
  attempt: Attempt,
  nowMs: number,
): FailureStreak | undefined {
  if (attempt === 'succeeded' || (attempt === 'inconclusive' && (streak === undefined || streak.isUnsynced)))
    return undefined;
  const { failedAtMs = nowMs, totalMs = 0 } = streak ?? {};
  return {
    totalMs: totalMs + nowMs - failedAtMs,
    failedAtMs: attempt === 'inconclusive' ? undefined : nowMs,
    ...(attempt === 'unsynced' && { isUnsynced: true }),
  };
}

export function hasFailedFor(streak: FailureStreak | undefined, durationMs: number): boolean {
  return streak?.failedAtMs !== undefined && streak.totalMs >= durationMs;
}
