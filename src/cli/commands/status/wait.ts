import type { HaltState } from '../../fleet/state/halt-state.ts';
import { isBrokenByDesired } from '../../fleet/print/heading.ts';
import type { ClusterState } from '../../fleet/state/cluster-state.ts';
import { FAILED_STATE } from '../../fleet/state/state-names.ts';

const MAX_REVERT_DELAY_MS = 60_000;

/**
 * Decides when `--watch --timeout` gives up on a revision.
 *
 * A halt that begins during the wait ends the wait immediately. A halt that is already there is ambiguous: the job may belong to the bad
 * commit, or to a revert that is about to arrive. That halt ends the wait after a minute, so that a later revert cannot make the bad
 * commit's job succeed. The minute does not run while a cluster tries the revision again, because a success ends the halt.
 */
export class HaltDetector {
  #known: ReadonlySet<string> | undefined;
  #idleSinceMs = 0;

  /**
   * Returns the revision to give up on, if there is one. Call it after each read.
   * @param halts null if the user cannot read them
   */
  observe(
    clusters: readonly ClusterState[],
    halts: readonly HaltState[] | null,
    nowMs: number,
  ): string | undefined {
    const signs = new Map(
      clusters.flatMap((cluster) =>
        listSigns(cluster, halts).map((sign) => [sign, cluster.policy?.hash ?? undefined] as const),
      ),
    );
    const hashes = new Set(signs.values());
    const isRetrying = clusters.some(
      ({ delivered, policy, state }) => delivered && state === 'RollingOut' && hashes.has(policy?.hash ?? ''),
    );
    const known = this.#known;
    this.#known = new Set(signs.keys());
    if (known === undefined || isRetrying) this.#idleSinceMs = nowMs;
    const isOverdue = nowMs - this.#idleSinceMs >= MAX_REVERT_DELAY_MS;
    return known && [...signs].find(([sign]) => isOverdue || !known.has(sign))?.[1];
  }
}

/** Returns a key for each sign that the cluster's desired revision is halted. A retry that fails adds a key. */
function listSigns(cluster: ClusterState, halts: readonly HaltState[] | null): string[] {
  const { delivered, mode, name, namespace, ok, policy, state } = cluster;
  if (ok || !policy?.hash) return [];
  const failure = `${policy.hash} broke ${namespace}/${name}`;
  if (halts?.some(({ hash }) => hash === policy.hash))
    return state === FAILED_STATE && delivered ? [policy.hash, failure] : [policy.hash];
  if (state === 'ChangeHalted') return [policy.hash];
  // A tenant's only cluster has no neighbour that reports the halt, and nothing halts KCM's own deliveries.
  return (halts === null || mode === 'observer') && isBrokenByDesired(cluster) ? [failure] : [];
}
