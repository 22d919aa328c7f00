import { isFinished, NO_POLICY, type RolloutEntry } from '../objects/changes.ts';
import type { Evidence } from '../objects/history.ts';

type Entry = Pick<RolloutEntry, 'hash' | 'phase'>;

/** What a rollout record says about a cluster's control-plane nodes. */
export interface RunningRevisions {
  /** The revisions that a node may run, newest first. `none` stands for no policy. */
  hashes: string[];
  /** The record cannot show whether the API servers write a log. */
  evidence: Exclude<Evidence, 'noLog'>;
  /** The last update that has finished, if the record has one. */
  finished: Entry | undefined;
  /** The updates since then, newest first. */
  unfinished: readonly Entry[];
}

/**
 * Returns the revisions that a cluster's nodes may run: that of the last finished update, and every later one. The history, `status` and
 * its reports for auditors all derive their answers from this function.
 * @param changes the entries of a rollout record, newest first
 */
export function findRunningRevisions(changes: readonly Entry[]): RunningRevisions {
  const index = changes.findIndex(({ phase }) => isFinished(phase));
  const [finished, unfinished] = [changes[index], index < 0 ? changes : changes.slice(0, index)];
  const hashes = [...new Set([...unfinished, ...(finished ? [finished] : [])].map(({ hash }) => hash))];
  const running = { hashes, finished, unfinished };
  // A node that started while the control plane had lost its policy may still be running.
  if (finished === undefined || unfinished.some(({ phase }) => phase === 'notConsumed'))
    return { ...running, evidence: 'unknown' };
  if (hashes.includes(NO_POLICY)) return { ...running, evidence: 'none' };
  return { ...running, evidence: finished.phase === 'done' ? 'confirmed' : 'unconfirmed' };
}
