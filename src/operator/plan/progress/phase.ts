import type { ClusterFacts } from '../facts/facts.ts';
import type { RolloutRecord } from '../facts/record.ts';
import {
  hasOpenGap,
  isFinished,
  NO_POLICY,
  wasLostAfterRollout,
  type Phase,
  type RolloutEntry,
  type Seen,
} from '../objects/changes.ts';
import type { PlanSettings } from '../types.ts';
import { advanceSeen, hasRunRevision, isBackendPending, withEarlierLoss } from './loss.ts';
import { chooseRequeueMs } from './requeue.ts';
import { deriveSignals, isReplacing, type RolloutSignals } from './signals.ts';
import { hasOutageSinceSoak } from './soak.ts';

interface PhaseInput extends RolloutSignals {
  facts: ClusterFacts;
  record: RolloutRecord;
  isPastDeadline: boolean;
}

/**
 * The rollout state machine (ADR 7). The first statement that is true selects the phase, and `recorded` keeps the phase in the record. If
 * no statement is true, the phase is `rolling`.
 *
 * A rollout starts as `rolling` when the values are written. It becomes `done` when the provider confirms that every node runs the
 * revision, or `applied` when Flux succeeds and the provider cannot report the policy of its nodes. It becomes `failed` when there are
 * signs that the revision broke the cluster, `notConsumed` when the control plane ignores the values, and `stuck` when the deadline passes
 * without a result. A provider that stays silent never makes a rollout succeed. Once a rollout has left `rolling`, it needs a definite
 * signal to change phase again, so that neither an operator restart nor a later, unrelated problem can reopen it. An outage during
 * the soak time is such a signal. So is a control plane that is no longer configured with the revision or has lost its audit
 * backend, which makes the phase `notConsumed` until its spec is repaired. The repair is then a rollout like any other.
 */
const TRANSITIONS: readonly (readonly [
  statement: (input: PhaseInput) => boolean,
  phase: Phase | 'recorded',
])[] = [
  [clusterIsBeingDeleted, 'recorded'],
  [apiServerFailedDuringSoak, 'failed'],
  [controlPlaneLostBackend, 'notConsumed'],
  [machineLostRevision, 'notConsumed'],
  [allNodesRunRevision, 'done'],
  [controlPlaneLostRevision, 'notConsumed'],
  [chartIgnoresValues, 'notConsumed'],
  [finishedRolloutWasRolledBack, 'notConsumed'],
  [finishedRolloutStillHolds, 'recorded'],
  [installationIsFailing, 'stuck'],
  [policyIsStillNotConsumed, 'recorded'],
  [rolloutHasFailed, 'failed'],
  [onlyFluxCanConfirm, 'applied'],
  [failedRolloutIsNotRetried, 'recorded'],
  [stuckRolloutHasNotStarted, 'recorded'],
  [deadlineHasPassed, 'stuck'],
];

function choosePhase(input: PhaseInput): Phase {
  const phase = TRANSITIONS.find(([statement]) => statement(input))?.[1] ?? 'rolling';
  return phase === 'recorded' ? input.record.phase : phase;
}

function clusterIsBeingDeleted({ facts }: PhaseInput): boolean {
  return facts.deletion !== undefined;
}

function apiServerFailedDuringSoak({ facts, nodes }: PhaseInput): boolean {
  return nodes === 'down' && hasOutageSinceSoak(facts);
}

/** A control plane that never had a backend finishes its updates as usual, so that it keeps receiving edits. */
function controlPlaneLostBackend({ facts, nodes, record, spec }: PhaseInput): boolean {
  if (spec !== 'revision' || record.hash === NO_POLICY) return false;
  if (facts.controlPlane.backendProblem === undefined) return false;
  const changes = [record, ...record.earlier];
  // A later revision keeps its slot until its nodes have started.
  if (hasOpenGap(changes))
    return record.phase === 'notConsumed' || wasLostAfterRollout(changes) || nodes === 'updated';
  return hasRunRevision(facts, record) && facts.lastSeen !== 'unlogged';
}

/** The spec was edited and repaired before the operator could read it. */
function machineLostRevision({ facts, record, spec }: PhaseInput): boolean {
  if (!record.isVerified || record.hash === NO_POLICY || spec !== 'revision') return false;
  return facts.controlPlane.nodes?.hasUnaudited === true && !isBackendPending(facts);
}

/** The provider's confirmation is sufficient, even if Flux is still waiting or has stopped retrying. */
function allNodesRunRevision({ flux, nodes, spec }: RolloutSignals): boolean {
  return spec === 'revision' && nodes === 'updated' && flux !== 'rolledBack';
}

/** The state of Flux or the topology does not matter here, because a deferred upgrade keeps a topology unreconciled for days. */
function controlPlaneLostRevision({ facts, record, spec }: PhaseInput): boolean {
  if (spec !== 'other' || !hasRunRevision(facts, record) || record.isDisplaced) return false;
  // After a write that version 0.6.0 or older has taken back, the spec keeps the reverted revision until Flux catches up.
  const [previous] = record.earlier;
  const isReverting =
    previous?.phase === 'stuck' && facts.controlPlane.object?.policyFile?.includes(previous.hash);
  return isReverting !== true;
}

function chartIgnoresValues({ flux, spec }: PhaseInput): boolean {
  return spec === 'other' && flux === 'settled';
}

function finishedRolloutWasRolledBack({ flux, record, spec }: PhaseInput): boolean {
  return isFinished(record.phase) && flux === 'rolledBack' && spec === 'other';
}

/** A finished rollout is only reopened if it was never verified and the provider reports that the nodes run a different policy. */
function finishedRolloutStillHolds({
  facts: { controlPlane },
  flux,
  nodes,
  record,
  spec,
}: PhaseInput): boolean {
  if (!isFinished(record.phase)) return false;
  if (record.isDisplaced || record.isVerified || !controlPlane.reportsPolicy) return true;
  // Nodes also become outdated during a Kubernetes upgrade or any other change to the cluster.
  if (controlPlane.isUpgrading || (nodes === 'obstructed' && spec !== 'other')) return true;
  return controlPlane.nodes?.hasOutdated !== true && !(spec === 'other' && flux === 'open');
}

/** An installation can fail for many reasons and can take longer than a rollout, so the revision is not blamed for the failure. */
function installationIsFailing(input: PhaseInput): boolean {
  return input.record.stateBefore === 'new' && rolloutHasFailed(input);
}

function policyIsStillNotConsumed({ record, spec }: PhaseInput): boolean {
  return record.phase === 'notConsumed' && spec !== 'revision';
}

/** A Flux rollback counts as a failure, because Flux would also roll back on the next cluster. */
function rolloutHasFailed({ flux, isPastDeadline, nodes }: PhaseInput): boolean {
  return nodes === 'down' || flux === 'rolledBack' || (nodes === 'changing' && isPastDeadline);
}

function onlyFluxCanConfirm({ facts, flux, nodes, record, spec }: PhaseInput): boolean {
  if (nodes !== 'unknown' || flux !== 'settled') return false;
  if (spec !== 'revision' && hasOpenGap([record, ...record.earlier])) return false;
  const { configMap, controlPlane, target } = facts;
  if (record.phase !== 'failed' || controlPlane.isObservable || configMap?.release === undefined) return true;
  // The Cluster may have been deleted after the failure. Ignore Flux's first attempt, because its success predates the failure.
  return (target?.flux.deployed?.version ?? 0) > configMap.release.version + 1;
}

/** The rollout does not restart when a MachineHealthCheck replaces the broken Machine. */
function failedRolloutIsNotRetried(input: PhaseInput): boolean {
  return input.record.phase === 'failed' && !isFluxRetrying(input);
}

/** Reports whether Flux has reapplied a revision that was rolled back but not halted. If so, the deadline restarts. */
function isFluxRetrying(input: PhaseInput): boolean {
  const { configMap, fleet, target } = input.facts;
  // The failed attempt and its rollback each create one Helm release. A restored ConfigMap has no snapshot to compare with.
  const versionBefore = configMap?.release?.version ?? (configMap?.before === undefined ? 0 : Infinity);
  if ((target?.flux.newest?.version ?? 0) < versionBefore + 2) return false;
  if (fleet?.recorded === undefined || input.record.stateBefore !== 'healthy') return false;
  const { halt, haltEndedMs = -Infinity } = fleet.recorded;
  const wasHalted = halt !== undefined || haltEndedMs >= input.record.sinceMs;
  return !wasHalted && input.spec !== 'other' && isReplacing(input);
}

function stuckRolloutHasNotStarted({ nodes, record, spec }: PhaseInput): boolean {
  const hasStarted = nodes === 'changing' && spec !== 'other' && record.stateBefore !== 'new';
  return record.phase === 'stuck' && !hasStarted;
}

function deadlineHasPassed({ isPastDeadline }: PhaseInput): boolean {
  return isPastDeadline;
}

/** The current state of a cluster's latest rollout. */
export interface Rollout extends RolloutSignals {
  phase: Phase;
  /** The updated rollout record, newest first. */
  changes: readonly RolloutEntry[];
  isVerified: boolean;
  seen?: Seen | undefined;
  /** True if the stored rollout state differs from `changes` or `isVerified` and has to be updated. */
  isRecordOutdated: boolean;
  /** True if the stored rollout state cannot be verified yet, because the control plane is unreadable or has not had time to react. */
  isInconclusive: boolean;
  /** The total time allowed for the nodes to start. */
  deadlineMs: number;
  /** When to re-evaluate the rollout if no watched object changes. Infinity means never. */
  requeueAfterMs: number;
}

const NO_ROLLOUT: Rollout = {
  spec: 'unknown',
  nodes: 'unknown',
  flux: 'open',
  phase: 'done',
  changes: [],
  isVerified: false,
  isRecordOutdated: false,
  isInconclusive: false,
  deadlineMs: Infinity,
  requeueAfterMs: Infinity,
};

export function evaluateRollout(facts: ClusterFacts, settings: PlanSettings): Rollout {
  const { controlPlane, controlPlaneStatus, elapsed, now, record } = facts;
  if (record === undefined) return NO_ROLLOUT;
  const signals = deriveSignals(facts, record, settings);
  const { flux, nodes, spec } = signals;
  const { obstructedMs = 0, rolloutMs = 0, updatedNodes = 0 } = elapsed ?? {};
  const deadlineMs =
    settings.rollDeadlineMs * (1 + Math.max(0, Math.min(updatedNodes, (controlPlane.size ?? 1) - 1)));
  // Use a separate deadline for an unrelated problem, so that the nodes still have their full time to start.
  const timeLeftMs = nodes === 'obstructed' ? settings.rollDeadlineMs - obstructedMs : deadlineMs - rolloutMs;
  const isPastDeadline = timeLeftMs <= 0;
  const phase = choosePhase({ spec, nodes, flux, facts, record, isPastDeadline });
  const entries = updateEntries(record, phase, now);
  const changes = withEarlierLoss(facts, entries);
  // Once another writer's values have taken effect, they are treated as the latest rollout.
  const isReplaced = record.isDisplaced && areOtherValuesInEffect(facts);
  if (isReplaced) changes.unshift({ hash: facts.valuesHash, phase: 'applied', sinceMs: now });
  const isVerified = !isReplaced && phase === 'done' && (record.isVerified || allNodesRunRevision(signals));
  const isUnread =
    controlPlane.isReadable && (controlPlaneStatus === undefined || controlPlaneStatus.isUnanswered === true);
  const rollout = {
    spec,
    nodes,
    flux,
    phase: isReplaced ? 'applied' : phase,
    changes,
    isVerified,
    seen: advanceSeen(facts, changes),
    isRecordOutdated:
      isReplaced || changes !== entries || phase !== record.phase || isVerified !== record.isVerified,
    isInconclusive: isUnread || (spec === 'other' && flux === 'settling'),
    deadlineMs,
  };
  return Object.assign(rollout, { requeueAfterMs: chooseRequeueMs(facts, rollout, timeLeftMs, settings) });
}

/** A new phase replaces the newest entry, except that the loss of a revision and its return stay in the record. */
function updateEntries(
  { earlier, hash, phase, sinceMs }: RolloutRecord,
  next: Phase,
  now: number,
): RolloutEntry[] {
  const entries = [{ hash, phase, sinceMs }, ...earlier];
  if (next === phase) return entries;
  const wasLost = wasLostAfterRollout(entries);
  const isLoss = next === 'notConsumed' && (isFinished(phase) || wasLost);
  const isReturn = phase === 'notConsumed' && wasLost;
  return [{ hash, phase: next, sinceMs: now }, ...(isLoss || isReturn ? entries : earlier)];
}

function areOtherValuesInEffect({ controlPlane, elapsed, target }: ClusterFacts): boolean {
  if (!target?.settled || elapsed === undefined || controlPlane.healthProblem !== undefined) return false;
  return !controlPlane.reportsPolicy || controlPlane.nodes?.hasOutdated !== true;
}
