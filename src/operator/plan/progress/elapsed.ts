import { DEFAULT_SETTINGS } from '../defaults.ts';
import { getReportedNodes } from '../facts/control-plane.ts';
import { deriveFacts, type ClusterFacts } from '../facts/facts.ts';
import { readRolloutRecord, readStoredEntries } from '../facts/record.ts';
import { countUpdatedNodes } from '../objects/nodes.ts';
import type { DeliveryTarget } from '../objects/target.ts';
import type { ElapsedTimes, Observed, PlanSettings } from '../types.ts';
import { isUnread, wasReadable } from './loss.ts';
import { deriveSignals, isReplacing, type RolloutSignals } from './signals.ts';

/** The monotonic start times of a rollout's timers. They are held in memory and do not survive a restart. */
export interface Timers {
  /** Identifies the rollout that is being timed, by HelmRelease uid, generation and policy hash. */
  subject: string;
  /** When the last management cluster outage ended, in epoch milliseconds. */
  unreachableUntil: number | undefined;
  step: number;
  startedMs: number;
  obstructedMs: number | undefined;
  apiServerLostMs: number | undefined;
  settledMs: number | undefined;
  updatedNodes: number;
  waitsFor: { name: string; sinceMs: number } | undefined;
  /** Since when a node of an earlier revision has been able to start. */
  bootedMs: number | undefined;
  unreadableMs: number | undefined;
  wasRead: boolean;
}

/**
 * A rollout passes through three steps: the operator writes the values, Flux applies them to the control-plane object, and the provider
 * starts replacing nodes. The deadline restarts at each step, so that a slow Flux or provider does not use up the time that the nodes need
 * to start.
 */
const STEPS = { written: 0, applied: 1, begun: 2 };

/** Updates a cluster's timers from the latest observation. Returns undefined if the cluster has no rollout, or is being deleted. */
export function advanceTimers(
  before: Timers | undefined,
  observed: Observed,
  monotonicMs: number,
  settings: PlanSettings,
): Timers | undefined {
  const facts = deriveFacts(observed);
  const { record, target, unreachableUntil } = facts;
  if (record === undefined || target === undefined || facts.deletion !== undefined) return undefined;

  const subject = `${target.uid}/${target.generation}/${record.hash}`;
  const previous = before?.subject === subject ? before : undefined;
  // Rollouts cannot progress during a management cluster outage, so all timers restart when the outage ends.
  const running = previous?.unreachableUntil === unreachableUntil ? { ...previous } : {};
  const signals = deriveSignals(facts, record, settings);
  const tick = { facts, monotonicMs, previous, running, signals, step: findStep(target, signals) };
  const updatedNodes = countPeakNodes(tick);
  const wasRead = previous?.wasRead === true || facts.controlPlane.object !== undefined || wasReadable(facts);
  return {
    subject,
    wasRead,
    unreachableUntil,
    step: findFurthestStep(tick),
    updatedNodes,
    ...advanceDeadline(tick, updatedNodes),
    ...advanceNodeTimers(tick),
    apiServerLostMs: keepTimer(tick, 'apiServerLostMs', isOutageCounted(tick)),
    settledMs: keepTimer(tick, 'settledMs', target.settled && !facts.capiCluster?.isTopologyPending),
    unreadableMs: keepTimer(tick, 'unreadableMs', wasRead && isUnread(facts)),
  };
}

/** One observation of a rollout, with the timers that it continues. */
interface Tick {
  facts: ClusterFacts;
  signals: RolloutSignals;
  step: number;
  monotonicMs: number;
  /** Undefined if the rollout is new. */
  previous: Timers | undefined;
  /** The same timers, but also empty after an outage of the management cluster. */
  running: Partial<Timers>;
}

/** Starts or continues a timer while its condition holds, and clears that timer otherwise. */
function keepTimer(
  { monotonicMs, running }: Tick,
  name: keyof Timers & `${string}Ms`,
  holds: boolean,
): number | undefined {
  return holds ? (running[name] ?? monotonicMs) : undefined;
}

function findStep({ attemptedGeneration, generation }: DeliveryTarget, signals: RolloutSignals): number {
  if (signals.spec === 'other') return STEPS.written;
  if (signals.spec === 'unknown' && attemptedGeneration !== generation) return STEPS.written;
  return isReplacing(signals) ? STEPS.begun : STEPS.applied;
}

function findFurthestStep({ facts, running, signals, step }: Tick): number {
  // A rollout has not started while a node from an earlier revision blocks it.
  if (signals.nodes === 'leftover') return step;
  // A stuck or failed rollout restarts with its next node.
  if (facts.record?.phase !== 'rolling') return step;
  return Math.max(step, running.step ?? step);
}

function countPeakNodes({ facts: { capiCluster, controlPlane }, previous, step }: Tick): number {
  const peak = previous?.updatedNodes ?? 0;
  if (step !== STEPS.begun) return peak;
  return Math.max(peak, controlPlane.nodes?.updated ?? countUpdatedNodes(capiCluster?.nodes ?? {}));
}

function advanceDeadline(tick: Tick, updatedNodes: number): Pick<Timers, 'obstructedMs' | 'startedMs'> {
  const { monotonicMs, running, signals } = tick;
  const startedMs = findStepStart(tick);
  const obstructedMs = running.obstructedMs ?? monotonicMs;
  const isObstructed = signals.nodes === 'obstructed';
  const isSameObstruction = isObstructed && updatedNodes === running.updatedNodes;
  if (isSameObstruction) return { startedMs, obstructedMs };

  // When an unrelated problem clears, extend the deadline by the time that was lost.
  const lostMs = monotonicMs - Math.max(obstructedMs, startedMs);
  return { startedMs: startedMs + lostMs, obstructedMs: isObstructed ? monotonicMs : undefined };
}

function findStepStart({ facts, monotonicMs, previous, running, step }: Tick): number {
  if (previous === undefined || step > previous.step) return monotonicMs;
  if (running.startedMs !== undefined) return running.startedMs;
  // The end of an outage does not trigger a reconcile, so the outage may have ended long before now.
  const { now, unreachableUntil = now } = facts;
  return Math.max(previous.startedMs, monotonicMs - Math.max(0, now - unreachableUntil));
}

function advanceNodeTimers(tick: Tick): Pick<Timers, 'bootedMs' | 'waitsFor'> {
  const { facts, monotonicMs, running } = tick;
  const node = facts.controlPlane.nodes?.waitsFor;
  if (node === undefined) return { waitsFor: undefined, bootedMs: undefined };
  const canStart = node.state === 'leftover' && !node.hasNoHost && !facts.controlPlane.isProviderPaused;
  if (node.name === running.waitsFor?.name)
    return { waitsFor: running.waitsFor, bootedMs: keepTimer(tick, 'bootedMs', canStart) };
  return { waitsFor: { name: node.name, sinceMs: facts.now }, bootedMs: canStart ? monotonicMs : undefined };
}

function isOutageCounted({ facts, signals }: Tick): boolean {
  return facts.capiCluster?.apiServerLost !== undefined && signals.nodes !== 'obstructed';
}

export function measureElapsed(timers: Timers, monotonicMs: number): ElapsedTimes {
  const since = (startMs = monotonicMs) => monotonicMs - startMs;
  return {
    rolloutMs: since(timers.startedMs),
    obstructedMs: since(timers.obstructedMs),
    apiServerLostMs: since(timers.apiServerLostMs),
    settledMs: since(timers.settledMs),
    updatedNodes: timers.updatedNodes,
    ...(timers.waitsFor ? { waitingSinceMs: timers.waitsFor.sinceMs } : {}),
    ...(timers.unreadableMs === undefined ? {} : { unreadableMs: since(timers.unreadableMs) }),
    ...(timers.bootedMs === undefined ? {} : { leftoverMs: since(timers.bootedMs) }),
  };
}

/**
 * Estimates the elapsed times for a CLI command, which only observes a cluster once. The rollout's age comes from the stored rollout record.
 * Without a rollout record, the rollout is treated as old enough to report what is blocking it, but never as past its deadline.
 */
export function estimateElapsed(observed: Observed): ElapsedTimes {
  const { capiCluster, now } = observed;
  const [last] = readStoredEntries(observed);
  const isRecorded = last?.phase === 'rolling' && last.hash === readRolloutRecord(observed)?.hash;
  const rolloutMs = isRecorded ? now - last.sinceMs : DEFAULT_SETTINGS.pollIntervalMs;
  const updatedNodes = getReportedNodes(observed)?.updated ?? countUpdatedNodes(capiCluster?.nodes ?? {});
  return { rolloutMs, obstructedMs: 0, apiServerLostMs: 0, settledMs: rolloutMs, updatedNodes };
}
