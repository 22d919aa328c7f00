import type { Assessment } from '../assess.ts';
import { isForced } from '../delivery/change.ts';
import { isObservable, isInstalled, getReportedNodes } from '../state/control-plane.ts';
import { isFinished } from '../objects/changes.ts';
import { OTHER_NAMESPACE, type Halt } from '../objects/revision.ts';
import { isRunning } from '../state/recreated-release.ts';
import type { Action, RevisionState } from '../types.ts';
import { hasSuperseded } from './fleet.ts';
import { usesCanary } from './gate.ts';
import { isBrokenBy, findAnnotatedRevision, type RolloutRecord } from '../state/record.ts';
import { describeFailureCause, isUnrelatedRollback } from './condition.ts';

/** The record has whole seconds. */
const SECOND_MS = 1000;

/**
 * Begins, copies and ends halts (ADR 7). A cluster writes only the revisions of its own namespace. These writes precede that of its
 * record: once that says `failed`, the other clusters no longer wait for it.
 */
export function planHaltWrites(cluster: Assessment): Action[] {
  const { desired, fleet, storedRevisions, rollout } = cluster;
  const { record } = rollout;
  const sha256 = record && storedRevisions.find((stored) => stored.startsWith(record.hash));
  const own =
    record && sha256 && fleet?.recorded
      ? planOwnHaltWrite(cluster, record, sha256, fleet.recorded)
      : undefined;
  if (desired === undefined || fleet?.desired === undefined || (own && sha256 === desired.sha256))
    return own ? [own] : [];
  const shared =
    planHaltCleanup(cluster, desired.sha256, fleet.desired) ?? planHaltCopy(cluster, fleet.desired.halt);
  return [own, shared].filter((action) => action !== undefined);
}

function planOwnHaltWrite(
  cluster: Assessment,
  record: RolloutRecord,
  sha256: string,
  state: RevisionState,
): Action | undefined {
  const { deployment, now, ownership } = cluster;
  const { halt, haltEndedMs = -Infinity } = state;
  if (ownership !== 'ours') return undefined;
  if (halt === undefined && isRevisionAtFault(cluster, record, state)) {
    const { name, namespace } = deployment;
    // A clock that was set back must not make the halt look like one that has ended.
    const sinceMs = Math.max(now, haltEndedMs + 1);
    return {
      type: 'MarkBroken',
      sha256,
      halt: { namespace, cluster: name, error: describeFailureCause(cluster), sinceMs },
    };
  }
  const endedMs = halt && findHaltEnd(cluster, record, halt, state);
  return endedMs === undefined
    ? planHaltCleanup(cluster, sha256, state)
    : { type: 'MarkBroken', sha256, endedMs };
}

function isRevisionAtFault(
  cluster: Assessment,
  record: RolloutRecord,
  { haltEndedMs = -Infinity, isPromoted }: RevisionState,
): boolean {
  const { flux, nodes, phase } = cluster.rollout;
  if (phase !== 'failed') return false;
  // Another cluster has run the revision successfully since this failure.
  if (record.state === 'failed' && record.sinceMs + SECOND_MS <= haltEndedMs) return false;
  // The cluster was in a rollout when this one began, but the node that does not start has this revision.
  const hasBrokenNewNode = hasSuperseded(record) && getReportedNodes(cluster)?.waitsFor?.state === 'new';
  if (record.stateBefore !== 'healthy' && !hasBrokenNewNode) return false;
  // An operator before 0.3.0 wrote these values, perhaps long ago, so the node may have been made for another change.
  const { before, release } = cluster.configMap ?? {};
  if (isPromoted && before !== undefined && release === undefined) return false;
  if (nodes === 'down') return true;
  if (flux === 'rolledBack') return !isUnrelatedRollback(cluster);
  // Without a promotion, a recorded failure is enough, unless Flux is only repeating what it has rolled back.
  return nodes === 'changing' || (!isPromoted && nodes !== 'obstructed' && !release?.wasFailing);
}

/** Returns the time with which this cluster ends a halt: the broken cluster has recovered, or a user has forced the revision here. */
function findHaltEnd(
  cluster: Assessment,
  record: RolloutRecord,
  halt: Halt,
  { isPromoted }: RevisionState,
): number | undefined {
  const { isVerified, phase } = cluster.rollout;
  const { sinceMs } = halt;
  if (sinceMs === undefined || record.isDisplaced) return undefined;
  // That ends only this halt: another cluster that is still broken begins the next one.
  if (isBrokenBy(cluster, halt))
    return isVerified || phase === 'applied' || phase === 'notConsumed' ? sinceMs : undefined;
  // The annotation stays after it has been used, so only a rollout that succeeds during the halt counts.
  // Without Cluster API, the end is not stored, and the time of the write counts.
  const storedMs = cluster.configMap?.changes[0]?.sinceMs ?? 0;
  const hasSucceeded =
    phase === 'applied'
      ? isPromoted && (!isFinished(record.state) || storedMs > sinceMs)
      : isVerified && !isFinished(record.state);
  return hasSucceeded && isForced(cluster, record) ? Math.max(cluster.now, sinceMs) : undefined;
}

/** Completes a halt of version 0.1.0, which has no time, and removes a halt that has ended in another namespace. */
function planHaltCleanup(cluster: Assessment, sha256: string, state: RevisionState): Action | undefined {
  const { halt } = findAnnotatedRevision(cluster, sha256) ?? {};
  if (halt === undefined) return undefined;
  const { haltEndedMs = -Infinity } = state;
  if (halt.sinceMs === undefined)
    return { type: 'MarkBroken', sha256, halt: { ...halt, sinceMs: Math.max(cluster.now, haltEndedMs + 1) } };
  return halt.sinceMs <= haltEndedMs ? { type: 'MarkBroken', sha256, endedMs: haltEndedMs } : undefined;
}

/** Copies the halt of another namespace, so that it outlives that namespace and a downgrade. None of its text is copied. */
function planHaltCopy(cluster: Assessment, halt: Halt | undefined): Action | undefined {
  const { deployment, desired } = cluster;
  if (desired === undefined || halt?.sinceMs === undefined || deployment.paused || deployment.dryRun)
    return undefined;
  const { sha256, yaml } = desired;
  if (findAnnotatedRevision(cluster, sha256)?.halt !== undefined) return undefined;
  const copy = {
    namespace: deployment.namespace,
    cluster: OTHER_NAMESPACE,
    error: 'see "status -A"',
    sinceMs: halt.sinceMs,
  };
  return { type: 'MarkBroken', sha256, yaml, halt: copy };
}

/** Names the cluster as the canary of the desired revision, before its values are written. That record outlives the cluster. */
export function claimCanary(cluster: Assessment, sha256: string): Action[] {
  const { deployment, fleet, helmRelease, settings } = cluster;
  const hash = sha256.slice(0, 8);
  if (isRunning(cluster, hash)) return [];
  if (helmRelease === undefined || !usesCanary(settings) || !isInstalled(cluster) || !isObservable(cluster))
    return [];
  // A cluster that starts past its gate does not take the canary's place, unless a person has chosen it for a lost one.
  const isChosen = fleet?.gate === 'lostCanary' && deployment.changeNow === hash;
  if (fleet?.desired?.isPromoted !== false || (fleet.gate !== undefined && !isChosen)) return [];
  const kind = cluster.capiCluster?.controlPlane?.kind;
  const canary = { key: deployment.key, uid: helmRelease.uid, ...(kind && { kind }) };
  return isCanary(cluster, sha256) ? [] : [{ type: 'MarkCanary', sha256, canary }];
}

/** Removes the name of the canary once it has finished, or when its revision is reverted. */
export function releaseCanary(cluster: Assessment, isReverted = false): Action[] {
  const { phase, record } = cluster.rollout;
  if (record === undefined || !isCanary(cluster, record.hash)) return [];
  const hasEnded = !record.isDisplaced && (isFinished(phase) || phase === 'notConsumed');
  const { sha256 = '' } = findAnnotatedRevision(cluster, record.hash) ?? {};
  return hasEnded || isReverted ? [{ type: 'MarkCanary', sha256 }] : [];
}

function isCanary(cluster: Assessment, hash: string): boolean {
  const { canary } = findAnnotatedRevision(cluster, hash) ?? {};
  return canary?.key === cluster.deployment.key && canary.uid === cluster.helmRelease?.uid;
}
