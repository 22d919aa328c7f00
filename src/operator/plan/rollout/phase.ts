import {
  isObservable,
  isReadableKind,
  describeHealthProblem,
  isUpgrading,
  getReportedNodes,
  VISIBILITY,
  determineVisibility,
} from '../state/control-plane.ts';
import { getControlPlaneSize } from '../messages.ts';
import { isFinished, isInProgress, type Phase, type RolloutEntry } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import { getDownLimitMs, isReplacing, deriveSignals, type RolloutSignals } from './signals.ts';
import { readRolloutRecord, getValuesHash, type RolloutRecord } from '../state/record.ts';

type Row = readonly [
  spec: RolloutSignals['spec'] | 'any',
  nodes: RolloutSignals['nodes'] | 'any',
  flux: RolloutSignals['flux'] | 'any',
  deadline: 'exceeded' | 'any',
  phase: Phase,
];

/** The phase of a rollout: the first row that fits (ADR 7). A provider that reports nothing never makes a rollout succeed. */
const PHASES: readonly Row[] = [
  ['any', 'down', 'any', 'any', 'failed'],
  ['any', 'any', 'rolledBack', 'any', 'failed'], // Flux would do so on the next cluster, too.
  ['any', 'changing', 'any', 'exceeded', 'failed'],
  ['revision', 'updated', 'any', 'any', 'done'], // Whatever Flux says.
  ['other', 'any', 'settled', 'any', 'notConsumed'], // The chart ignores the values.
  ['any', 'unknown', 'settled', 'any', 'applied'], // The provider never reports the policy of its nodes.
  ['any', 'any', 'any', 'exceeded', 'stuck'],
];

/** The last rollout of a cluster: its record, and what the cluster shows now. */
export interface Rollout extends RolloutSignals {
  phase: Phase;
  /** Undefined if the values never named a policy. */
  record: RolloutRecord | undefined;
  /** The entries that the record should have now, the newest first. */
  changes: readonly RolloutEntry[];
  isVerified: boolean;
  /** The record must be written, because it differs from the two fields above. */
  isRecordOutdated: boolean;
  /** The control plane cannot be read or needs a moment, so nothing contradicts the record yet. */
  isInconclusive: boolean;
  /** The time that the nodes have in all. */
  deadlineMs: number;
  /** When to evaluate it again although no watched object changes; Infinity for never. */
  requeueAfterMs: number;
}

const NEVER_CHANGED: Rollout = {
  spec: 'unknown',
  nodes: 'unknown',
  flux: 'open',
  phase: 'done',
  record: undefined,
  changes: [],
  isVerified: false,
  isRecordOutdated: false,
  isInconclusive: false,
  deadlineMs: Infinity,
  requeueAfterMs: Infinity,
};

export function evaluateRollout(observed: Observed, settings: PlanSettings): Rollout {
  const record = readRolloutRecord(observed);
  if (record === undefined) return NEVER_CHANGED;
  const { elapsed, controlPlaneStatus, now } = observed;
  const signals = deriveSignals(observed, record, settings);
  const lastNode = (getControlPlaneSize(observed) ?? 1) - 1;
  const deadlineMs =
    settings.rollDeadlineMs * (1 + Math.max(0, Math.min(elapsed?.updatedNodes ?? 0, lastNode)));
  const isExceeded = elapsed !== undefined && timeLeftMs(observed, { ...signals, deadlineMs }, settings) <= 0;
  const found = nextPhase(observed, record, signals, lookUp(signals, isExceeded));
  const { earlier, hash, sinceMs, state } = record;
  const own = [{ hash, state: found, sinceMs: found === state ? sinceMs : now }, ...earlier];
  const isReplaced = record.isDisplaced && hasSurvivedOtherValues(observed);
  const isVerified = !isReplaced && found === 'done' && (record.isVerified || isConfirmed(signals));
  const phase = isReplaced ? 'applied' : found;
  const isUnread =
    isReadableKind(observed) &&
    (controlPlaneStatus === undefined || controlPlaneStatus.isUnanswered === true);
  const rollout = {
    ...signals,
    phase,
    record,
    changes: isReplaced ? [{ hash: getValuesHash(observed), state: phase, sinceMs: now }, ...own] : own,
    isVerified,
    isRecordOutdated: isReplaced || phase !== state || isVerified !== record.isVerified,
    isInconclusive: isUnread || (signals.spec === 'other' && signals.flux === 'settling'),
    deadlineMs,
  };
  return { ...rollout, requeueAfterMs: nextCheckMs(observed, rollout, settings) };
}

/** A problem of the cluster itself has a deadline of its own, and does not use up the time that the nodes have to start. */
function timeLeftMs(
  { elapsed }: Observed,
  { deadlineMs, nodes }: Pick<Rollout, 'deadlineMs' | 'nodes'>,
  { rollDeadlineMs }: PlanSettings,
): number {
  const { obstructedMs = 0, rolloutMs = 0 } = elapsed ?? {};
  return nodes === 'obstructed' ? rollDeadlineMs - obstructedMs : deadlineMs - rolloutMs;
}

function lookUp({ flux, nodes, spec }: RolloutSignals, isExceeded: boolean): Phase {
  const found = [spec, nodes, flux, isExceeded ? 'exceeded' : 'ahead'];
  const row = PHASES.find((cells) =>
    found.every((value, index) => cells[index] === 'any' || cells[index] === value),
  );
  return row?.[4] ?? 'rolling';
}

function isConfirmed({ flux, nodes, spec }: RolloutSignals): boolean {
  return spec === 'revision' && nodes === 'updated' && flux !== 'rolledBack';
}

/** Limits the steps from one phase to another, so that neither a restart nor a later problem reopens a rollout that has ended. */
function nextPhase(observed: Observed, record: RolloutRecord, signals: RolloutSignals, found: Phase): Phase {
  const { flux, nodes, spec } = signals;
  const { isDisplaced, isVerified, state, stateBefore } = record;
  if (found === 'done' || found === 'notConsumed') return found;
  if (isFinished(state)) {
    if (isDisplaced) return state;
    if (flux === 'rolledBack' && spec === 'other') return 'notConsumed';
    const runsAnother =
      getReportedNodes(observed)?.hasOutdated === true || (spec === 'other' && flux === 'open');
    const isContradicted = determineVisibility(observed) === VISIBILITY.policy && runsAnother;
    // Nodes are also outdated during a Kubernetes upgrade, or any other change of the cluster.
    if (
      isVerified ||
      !isContradicted ||
      isUpgrading(observed) ||
      (nodes === 'obstructed' && spec !== 'other')
    )
      return state;
  }
  // An installation can fail for many reasons, and take longer than a rollout.
  if (found === 'failed' && stateBefore === 'new') return 'stuck';
  if (state === 'notConsumed' && spec !== 'revision') return state;
  if (state === 'failed' && found === 'applied' && !hasRecovered(observed)) return state;
  if (!isInProgress(found)) return found;
  // A health check that replaces the broken Machine does not start the rollout again.
  if (state === 'failed') return isRetry(observed, record, signals) ? found : state;
  const hasBegun = nodes === 'changing' && spec !== 'other' && stateBefore !== 'new';
  return state === 'stuck' && !hasBegun ? state : found;
}

/** Whether Flux has applied the revision after a rollback that halted nothing. Its nodes then get their full time. */
function isRetry(
  { configMap, fleet, helmRelease }: Observed,
  record: RolloutRecord,
  signals: RolloutSignals,
): boolean {
  // The failed attempt and its rollback are one release each.
  if ((helmRelease?.newest?.version ?? 0) < (configMap?.release?.version ?? Infinity) + 2) return false;
  if (fleet?.recorded === undefined || record.stateBefore !== 'healthy') return false;
  const { halt, haltEndedMs = -Infinity } = fleet.recorded;
  const wasHalted = halt !== undefined || haltEndedMs >= record.sinceMs;
  return !wasHalted && signals.spec !== 'other' && isReplacing(signals);
}

/** Whether `applied` is news after a failure. If the Cluster is gone, Flux' success with the first attempt is older than the failure. */
function hasRecovered(observed: Observed): boolean {
  const { configMap, helmRelease } = observed;
  if (isObservable(observed) || configMap?.release === undefined) return true;
  return (helmRelease?.deployed?.version ?? 0) > configMap.release.version + 1;
}

/** Whether the values of another writer are in effect: Flux has applied them, and the control plane is healthy. */
function hasSurvivedOtherValues(observed: Observed): boolean {
  const { elapsed, helmRelease } = observed;
  if (!helmRelease?.settled || elapsed === undefined || describeHealthProblem(observed) !== undefined)
    return false;
  return (
    determineVisibility(observed) < VISIBILITY.policy || getReportedNodes(observed)?.hasOutdated !== true
  );
}

/** A control plane that waits for a person is read less often. */
const SLOW_POLLS = 5;

/** Control planes are not watched, so they are polled while their rollout has not succeeded. */
function nextCheckMs(
  observed: Observed,
  rollout: Omit<Rollout, 'requeueAfterMs'>,
  settings: PlanSettings,
): number {
  const { pollIntervalMs } = settings;
  const { apiServerLostMs = 0, settledMs = 0 } = observed.elapsed ?? {};
  const { flux, isInconclusive, isVerified, phase, spec } = rollout;
  const times: number[] = [];
  if (flux === 'settling' && (spec === 'other' || !isFinished(phase))) times.push(pollIntervalMs - settledMs);
  if (phase === 'rolling' && observed.helmRelease) times.push(timeLeftMs(observed, rollout, settings));
  if (isInProgress(phase) && observed.capiCluster?.apiServerLost)
    times.push(getDownLimitMs(observed) - apiServerLostMs);
  const isUnconfirmed =
    determineVisibility(observed) === VISIBILITY.policy ? !isVerified : !isFinished(phase);
  if (isReadableKind(observed) && (isUnconfirmed || isInconclusive))
    times.push(pollIntervalMs * (phase === 'rolling' || isInconclusive ? 1 : SLOW_POLLS));
  return Math.min(...times.filter((ms) => ms > 0));
}
