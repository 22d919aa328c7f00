import type { Reason } from '../../../api/reasons.ts';
import { NO_POLICY, type RolloutEntry } from '../objects/changes.ts';
import type { HistoryEntry } from '../objects/history.ts';
import type { Observed } from '../types.ts';
import { findDeletion } from './deletion.ts';
import { isObserver, isValuesWritePending } from './deployed-state.ts';
import { findLastReport, findLastSeen } from './last-report.ts';
import { readRolloutRecord, type RolloutRecord } from './record.ts';
import { isRestored } from './restore.ts';
import { findRunningRevisions } from './running-revisions.ts';

type NodeState = Pick<HistoryEntry, 'evidence' | 'hashes' | 'state'>;

/** The time in which the operator finds what has happened while it was not watching, in epoch milliseconds. */
export interface CatchUp {
  fromMs: number;
  untilMs: number;
}

/**
 * Adds what has happened since a history's newest entry: first the entries of the rollout record, and then the cluster's current state.
 * The record keeps only the last phase of each update, so an update that has ended in the meantime gets an unknown start. That is also how
 * the history begins for a cluster of an earlier release.
 * @param history newest first
 * @returns `history` itself if nothing has happened
 */
export function extendHistory(
  history: readonly HistoryEntry[],
  observed: Observed,
  catchUp: CatchUp,
): readonly HistoryEntry[] {
  const [last] = history;
  const record = ignoreWavering(readRolloutRecord(observed), last);
  if (last === undefined && record === undefined) return history;
  const deletion = last && describeDeletion(observed, last);
  // A record that was reset for a rebuild describes neither the deleted cluster nor its successor.
  const changes = record && !deletion && !(last && isDeletion(last)) ? [record, ...record.earlier] : [];
  const isUnlogged = findLastSeen(observed) === 'unlogged';
  const add = (entries: readonly HistoryEntry[], next: NodeState, sinceMs: number) =>
    append(entries, next, sinceMs, mayBeLate({ ...next, sinceMs }, last, observed, catchUp));
  const recorded = changes.reduceRight(
    (entries, { sinceMs }, index) =>
      sinceMs > (last?.sinceMs ?? 0)
        ? add(entries, toNodeState(changes.slice(index), isUnlogged), sinceMs)
        : entries,
    history,
  );
  return add(recorded, deletion ?? describeNow(observed, record, recorded[0], isUnlogged), observed.now);
}

/** Without its ClusterDeployment, nobody watches a cluster. */
export function suspendHistory(history: readonly HistoryEntry[], nowMs: number): readonly HistoryEntry[] {
  const [last] = history;
  return last && !isDeletion(last)
    ? append(history, { ...last, evidence: 'unknown' }, nowMs, false)
    : history;
}

/** Without Cluster API, the result is derived from Flux, and so wavers during an unrelated upgrade. */
function ignoreWavering(
  record: RolloutRecord | undefined,
  last: HistoryEntry | undefined,
): RolloutRecord | undefined {
  if (record?.phase !== 'rolling' || last?.state !== 'applied' || !isCovered(last)) return record;
  const isSameUpdate = last.hashes[0] === record.hash && (record.earlier[0]?.sinceMs ?? 0) <= last.sinceMs;
  return isSameUpdate ? { ...record, phase: 'applied', sinceMs: last.sinceMs } : record;
}

/** The operator dates its own writes. It only notices a loss, a write by KCM, or a Cluster that a restore had hidden. */
function mayBeLate(
  next: NodeState & { sinceMs: number },
  last: HistoryEntry | undefined,
  observed: Observed,
  { fromMs, untilMs }: CatchUp,
): boolean {
  if (last?.state === 'deleted' && isRestored(observed)) return true;
  const isNoticed = !isCovered(next) && next.sinceMs >= fromMs;
  const isByKcm = isObserver(observed) && next.state === 'rolling';
  return (isNoticed || isByKcm) && next.sinceMs < untilMs;
}

/** Returns the history that a rollout record shows by itself. */
export function convertChanges(changes: readonly RolloutEntry[]): readonly HistoryEntry[] {
  return changes.reduceRight<readonly HistoryEntry[]>(
    (entries, { sinceMs }, index) =>
      append(entries, toNodeState(changes.slice(index), false), sinceMs, false),
    [],
  );
}

function append(
  entries: readonly HistoryEntry[],
  next: NodeState,
  timeMs: number,
  isLate: boolean,
): readonly HistoryEntry[] {
  const [last] = entries;
  const sinceMs = Math.max(timeMs - (timeMs % 1000), last?.sinceMs ?? 0);
  if (last === undefined) return [{ ...next, sinceMs, isStartUnknown: false }];
  if (isSameState(last, next)) return entries;
  const isStartMissed = next.state !== 'rolling' && !next.hashes.every((hash) => last.hashes.includes(hash));
  if (!isStartMissed || !isCovered(last))
    return [{ ...next, sinceMs, isStartUnknown: isLate && isCovered(last) }, ...entries];
  const hashes = [...new Set([...next.hashes, ...last.hashes])];
  const evidence = next.evidence === 'confirmed' ? last.evidence : next.evidence;
  const update = { sinceMs, isStartUnknown: true, state: 'rolling', evidence, hashes } as const;
  return [{ ...next, sinceMs, isStartUnknown: false }, update, ...entries];
}

function isSameState(a: NodeState, b: NodeState): boolean {
  return a.state === b.state && a.evidence === b.evidence && a.hashes.join() === b.hashes.join();
}

/** Reports whether a state claims anything about the nodes. */
function isCovered({ evidence, state }: NodeState): boolean {
  return state === 'deleted' || (evidence !== 'unknown' && evidence !== 'noLog');
}

function isDeletion({ state }: NodeState): boolean {
  return state === 'deleting' || state === 'deleted';
}

function toNodeState(changes: readonly RolloutEntry[], isUnlogged: boolean): NodeState {
  const { evidence, hashes } = findRunningRevisions(changes);
  const hasPolicy = evidence === 'confirmed' || evidence === 'unconfirmed';
  return {
    state: changes[0]?.phase ?? 'rolling',
    hashes,
    evidence: hasPolicy && isUnlogged ? 'noLog' : evidence,
  };
}

function describeNow(
  observed: Observed,
  record: RolloutRecord | undefined,
  last: HistoryEntry | undefined,
  isUnlogged: boolean,
): NodeState {
  if (record === undefined) {
    // The ConfigMap goes some time after a removal.
    if (last?.hashes.join() === NO_POLICY && !isDeletion(last)) return last;
    return { state: 'applied', evidence: observed.target ? 'none' : 'unknown', hashes: [NO_POLICY] };
  }
  const state = toNodeState([record, ...record.earlier], isUnlogged);
  return isInDoubt(observed, record) && state.evidence !== 'none' ? { ...state, evidence: 'unknown' } : state;
}

function isInDoubt(observed: Observed, { isDisplaced, isVerified, phase }: RolloutRecord): boolean {
  if (observed.target === undefined || isDisplaced) return true;
  if (findLastReport(observed)?.reason === ('ControlPlaneUnreadable' satisfies Reason)) return true;
  // The write that begins the next update drops the confirmation.
  return phase === 'done' && !isVerified && !isValuesWritePending(observed);
}

/** Only a deletion that was seen shows that there is no cluster. `clusterctl move` deletes a paused Cluster that keeps running. */
function describeDeletion(observed: Observed, last: HistoryEntry): NodeState | undefined {
  const cluster = observed.capiCluster ?? observed.targetProblem?.clusterWithoutTarget;
  if (cluster === undefined)
    return isDeletion(last) && !observed.unread?.includes('cluster')
      ? { state: 'deleted', evidence: 'unknown', hashes: [NO_POLICY] }
      : undefined;
  if (findDeletion(observed) === undefined || cluster.pausedBy) return undefined;
  return { state: 'deleting', evidence: last.evidence, hashes: last.hashes };
}
