import { readConditions, type Condition } from '../../../api/condition.ts';
import { ROLLED_OUT } from '../../../api/rolled-out.ts';
import {
  hasOpenGap,
  isFinished,
  NO_POLICY,
  wasLostAfterRollout,
  type RolloutEntry,
} from '../objects/changes.ts';
import { checkPolicyMounted, NO_BACKEND } from '../state/control-plane.ts';
import { isObserver } from '../state/deployed-state.ts';
import type { ClusterFacts } from '../state/facts.ts';
import type { RolloutRecord } from '../state/record.ts';
import type { Observed } from '../types.ts';

/** This module decides whether the objects show that auditing has stopped or resumed. lost-policy.ts reports the result. */

/** Returns what the operator last said about the cluster's rollout, which is all that survives a restart besides the record. */
export function findLastReport(observed: Observed): Condition | undefined {
  if (!isObserver(observed)) return observed.deployment.condition;
  return readConditions(observed.report).find(({ type }) => type === ROLLED_OUT);
}

/** Where the nodes cannot confirm a revision, `applied` is the best result. */
export function hasRunRevision(
  { controlPlane }: ClusterFacts,
  { hash, isVerified, phase }: RolloutRecord,
): boolean {
  if (isVerified) return true;
  return phase === 'applied' && hash !== NO_POLICY && controlPlane.isReadable && !controlPlane.reportsPolicy;
}

/**
 * Returns the history with a new gap if the control plane loses its last finished revision while a later rollout is open, for example in a
 * suspended HelmRelease. The open rollout keeps its phase, so that a canary stays the canary.
 */
export function withEarlierLoss(facts: ClusterFacts, changes: RolloutEntry[]): RolloutEntry[] {
  const index = changes.findIndex(({ phase }) => isFinished(phase));
  const finished = changes[index];
  if (finished === undefined || index === 0 || hasOpenGap(changes) || facts.record?.isDisplaced)
    return changes;
  const hashes = changes.slice(0, index + 1).map(({ hash }) => hash);
  if (hashes.includes(NO_POLICY) || !hasStoppedAuditing(facts, hashes)) return changes;
  if (finished.phase === 'applied' && facts.controlPlane.reportsPolicy) return changes;
  return changes.toSpliced(index, 0, { hash: finished.hash, phase: 'notConsumed', sinceMs: facts.now });
}

function hasStoppedAuditing(facts: ClusterFacts, hashes: readonly string[]): boolean {
  const { controlPlane, controlPlaneStatus } = facts;
  if (controlPlane.object === undefined) return false;
  const { hasBackend, policyFile } = controlPlane.object;
  if (!hasBackend && controlPlaneStatus?.recordingPolicyFile !== undefined) return true;
  // KCM may have delivered a revision that the operator has missed.
  if (facts.isObserver && policyFile !== undefined) return false;
  return hashes.every((hash) => checkPolicyMounted(controlPlane, hash) !== 'reads');
}

/** A repair keeps the policy's file name, so the nodes can look current until the provider has seen the repair. */
export function isRepairUnseen({ controlPlane, now }: ClusterFacts, record: RolloutRecord): boolean {
  const changes = [record, ...record.earlier];
  if (isFinished(record.phase) || !wasLostAfterRollout(changes)) return false;
  if (controlPlane.isUpgrading) return true;
  const podsWrittenMs = controlPlane.nodes?.writtenMs;
  if (podsWrittenMs === undefined) return false;
  // If k0smotron never applied the edit, the pods are still those that the operator has confirmed. The timestamp has whole seconds.
  const confirmedMs = changes.find(({ phase }) => phase === 'done')?.sinceMs ?? 0;
  if (podsWrittenMs > 0 && podsWrittenMs + 1000 <= confirmedMs) return false;
  const lostMs = changes.find(({ phase }) => phase === 'notConsumed')?.sinceMs ?? now;
  const noticedMs = record.phase === 'notConsumed' ? now : record.sinceMs;
  // A write that only removes a field leaves no timestamp, and a write after the repair moves the timestamp.
  const { writtenMs = 0 } = controlPlane.object ?? {};
  const repairedMs = writtenMs > lostMs ? Math.min(writtenMs, noticedMs) : noticedMs;
  return podsWrittenMs < repairedMs - (repairedMs % 1000);
}

/** Reports whether the spec reads the last finished revision or a later one. */
export function readsRecentRevision(
  { controlPlane }: ClusterFacts,
  changes: readonly RolloutEntry[],
): boolean {
  const recent = changes.slice(0, changes.findIndex(({ phase }) => isFinished(phase)) + 1);
  return recent.some(({ hash }) => hash !== NO_POLICY && checkPolicyMounted(controlPlane, hash) === 'reads');
}

/**
 * Reports whether some nodes have no backend, without relying on a gap in the history. There is no gap if the control plane never had a
 * backend, or if the evidence was lost in a restart of the operator or with the record.
 */
export function isBackendMissing(facts: ClusterFacts, changes: readonly RolloutEntry[]): boolean {
  if (!readsRecentRevision(facts, changes)) return isBackendPending(facts);
  if (facts.controlPlane.backendProblem !== undefined) return true;
  const isOpen = changes[0] !== undefined && !isFinished(changes[0].phase);
  return isOpen ? wasBackendMissing(facts) : isBackendPending(facts);
}

export const UNCONFIRMED_REPAIR = 'its spec enables auditing, but the repair is unconfirmed';

/** `RolloutFailed` takes the place of the reason, and then only the message shows the loss. */
function wasBackendMissing(facts: ClusterFacts): boolean {
  const { message = '', reason } = findLastReport(facts) ?? {};
  return (
    reason === 'NothingRecorded' || [NO_BACKEND, UNCONFIRMED_REPAIR].some((text) => message.includes(text))
  );
}

/** A control plane that never had a backend has no gap in its history. It still records nothing until its nodes have the new backend. */
export function isBackendPending(facts: ClusterFacts): boolean {
  const { nodes, object, reportsPolicy } = facts.controlPlane;
  if (!reportsPolicy || !object?.hasBackend || findLastReport(facts)?.reason !== 'NothingRecorded')
    return false;
  if (!facts.record?.isVerified || facts.record.earlier[0]?.phase === 'notConsumed') return false;
  if (nodes === undefined || nodes.hasOutdated) return true;
  return (nodes.writtenMs ?? Infinity) < (object.writtenMs ?? 0);
}
