import { checkPolicyMounted } from '../facts/control-plane.ts';
import type { ClusterFacts } from '../facts/facts.ts';
import type { RolloutRecord } from '../facts/record.ts';
import {
  hasOpenGap,
  isFinished,
  NO_POLICY,
  wasLostAfterRollout,
  type RolloutEntry,
  type Seen,
} from '../objects/changes.ts';

/** This module decides whether the objects show that auditing has stopped or resumed. lost-policy.ts reports the result. */

/** Where the nodes cannot confirm a revision, `applied` is the best result. */
export function hasRunRevision(
  { controlPlane }: ClusterFacts,
  { hash, isVerified, phase }: RolloutRecord,
): boolean {
  if (isVerified) return true;
  return phase === 'applied' && hash !== NO_POLICY && controlPlane.isReadable && !controlPlane.reportsPolicy;
}

/**
 * Returns the rollout record with a new gap if the control plane loses its last finished revision while a later rollout is open, for example in a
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
  const { controlPlane, lastSeen } = facts;
  if (controlPlane.object === undefined) return false;
  const { hasBackend, policyFile } = controlPlane.object;
  if (!hasBackend && lastSeen !== 'unlogged') return true;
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

/** Returns the next value of `auditpolicy.dev/seen`, given the updated rollout record. */
export function advanceSeen(facts: ClusterFacts, changes: readonly RolloutEntry[]): Seen | undefined {
  const { controlPlane, lastSeen } = facts;
  const [last] = changes;
  if (last === undefined || last.hash === NO_POLICY || hasOpenGap(changes)) return undefined;
  const isUnlogged = controlPlane.object?.hasBackend
    ? isBackendPending(facts) || (lastSeen === 'unlogged' && !isFinished(last.phase))
    : lastSeen === 'unlogged' || readsRecentRevision(facts, changes);
  if (isUnlogged) return 'unlogged';
  if (last.phase !== 'applied') return undefined;
  if (controlPlane.object === undefined) return lastSeen;
  return controlPlane.reportsPolicy ? undefined : 'readable';
}

/** A control plane that never had a backend has no gap in its rollout record. It still records nothing until its nodes have the new backend. */
export function isBackendPending(facts: ClusterFacts): boolean {
  const { nodes, object, reportsPolicy } = facts.controlPlane;
  if (facts.lastSeen !== 'unlogged' || !facts.record?.isVerified) return false;
  if (!reportsPolicy || !object?.hasBackend) return false;
  if (nodes === undefined || nodes.hasOutdated) return true;
  return (nodes.writtenMs ?? Infinity) < (object.writtenMs ?? 0);
}

export function isUnread({ controlPlane, valuesHash }: ClusterFacts): boolean {
  return controlPlane.object === undefined && valuesHash !== NO_POLICY;
}

export function wasReadable({ controlPlane, lastSeen, record }: ClusterFacts): boolean {
  if (record?.isVerified || lastSeen !== undefined) return true;
  const changes = record ? [record, ...record.earlier] : [];
  return controlPlane.isReadable && changes.some(({ phase }) => phase === 'done');
}
