import { isFinished, type RolloutEntry } from '../objects/changes.ts';

/** The revision on the control-plane nodes of a cluster; the shape of `-o json`. The hash of a removed policy is `none`. */
export interface RunningRevision {
  /**
   * - `confirmed`: the provider has confirmed that all nodes run `hash`
   * - `unconfirmed`: Flux has applied `hash`, but the nodes cannot be observed
   * - `changing`: the rollout of `to` is unfinished or has failed, so a node may run either revision
   * - `unknown`: the nodes cannot be observed during a rollout, or the control plane does not read the delivered revision
   */
  confidence: 'confirmed' | 'unconfirmed' | 'changing' | 'unknown';
  /** Null unless `confirmed` or `unconfirmed`. */
  hash: string | null;
  /** While `changing`, the revision that all nodes ran right before; null if there was no such revision. */
  from: string | null;
  to: string | null;
}

export const UNKNOWN_REVISION: RunningRevision = { confidence: 'unknown', hash: null, from: null, to: null };

/**
 * Derives the running revision from a rollout record; null if the cluster never had a policy.
 * @param changes the newest first
 * @param isVerified the provider has confirmed the newest entry
 * @param areNodesObservable the provider is known to report the revision of its nodes
 */
export function findRunningRevision(
  changes: readonly Pick<RolloutEntry, 'hash' | 'state'>[],
  { isVerified, areNodesObservable }: { isVerified: boolean; areNodesObservable: boolean },
): RunningRevision | null {
  const [last, previous] = changes;
  if (last === undefined) return null;
  if (isFinished(last.state))
    return { ...UNKNOWN_REVISION, confidence: isVerified ? 'confirmed' : 'unconfirmed', hash: last.hash };
  const from = previous?.state === 'done' ? previous.hash : null;
  if (last.state === 'notConsumed' || (from === null && !areNodesObservable)) return UNKNOWN_REVISION;
  return { confidence: 'changing', hash: null, from, to: last.hash };
}
