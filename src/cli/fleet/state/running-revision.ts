import { findRunningRevisions } from '../../../operator/plan/facts/running-revisions.ts';
import type { RolloutEntry } from '../../../operator/plan/objects/changes.ts';

/** The revision on a cluster's control-plane nodes, as printed by `-o json`. The hash is `none` after a removal. */
export interface RunningRevision {
  /**
   * - `confirmed`: the provider has confirmed that all nodes run `hash`
   * - `unconfirmed`: Flux has applied `hash`, but the nodes cannot be observed
   * - `changing`: the rollout of `to` is unfinished or has failed, so a node may run either revision
   * - `unknown`: the nodes cannot be observed during a rollout, or the control plane does not read the delivered revision
   */
  confidence: 'confirmed' | 'unconfirmed' | 'changing' | 'unknown';
  /** Null unless the confidence is `confirmed` or `unconfirmed`. */
  hash: string | null;
  /** While the confidence is `changing`, the revision that all nodes ran before the rollout, or null if there was none. */
  from: string | null;
  to: string | null;
}

export const UNKNOWN_REVISION: RunningRevision = { confidence: 'unknown', hash: null, from: null, to: null };

/**
 * Puts a rollout record's running revisions into the form of `-o json`. Returns null if the cluster has never had a policy.
 * @param changes the record's entries, newest first
 * @param isVerified whether the provider has confirmed the newest entry
 * @param areNodesObservable whether the provider is known to report the revision of its nodes
 */
export function toRunningRevision(
  changes: readonly Pick<RolloutEntry, 'hash' | 'phase'>[],
  { isVerified, areNodesObservable }: { isVerified: boolean; areNodesObservable: boolean },
): RunningRevision | null {
  const { finished, unfinished } = findRunningRevisions(changes);
  const [last] = unfinished;
  if (last === undefined) {
    const confidence = isVerified ? 'confirmed' : 'unconfirmed';
    return finished ? { ...UNKNOWN_REVISION, confidence, hash: finished.hash } : null;
  }
  const from = unfinished.length === 1 && finished?.phase === 'done' ? finished.hash : null;
  if (last.phase === 'notConsumed' || (from === null && !areNodesObservable)) return UNKNOWN_REVISION;
  return { confidence: 'changing', hash: null, from, to: last.hash };
}
