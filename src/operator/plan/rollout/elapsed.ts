import { DEFAULT_SETTINGS } from '../defaults.ts';
import { getReportedNodes } from '../state/control-plane.ts';
import { countUpdated } from '../objects/nodes.ts';
import type { Elapsed, Observed, PlanSettings } from '../types.ts';
import { isReplacing, deriveSignals } from './signals.ts';
import { readStoredEntries, readRolloutRecord } from '../state/record.ts';

/** The starts of the durations of one rollout, by a monotonic clock. Only the process that measures them keeps them. */
export interface Timers {
  /** The values that they belong to. */
  subject: string;
  /** The end of the last outage of the management cluster, epoch milliseconds. */
  unreachableUntil: number | undefined;
  step: number;
  startedMs: number;
  obstructedMs: number | undefined;
  apiServerLostMs: number | undefined;
  settledMs: number | undefined;
  updatedNodes: number;
  waitsFor: { name: string; sinceMs: number } | undefined;
}

/** The deadline begins again at each of these steps, so that a slow Flux or provider does not use up the time of the nodes. */
const STEPS = { written: 0, applied: 1, begun: 2 };

/** Advances the timers of a cluster to the present observation; undefined if it has no rollout. */
export function advanceTimers(
  before: Timers | undefined,
  observed: Observed,
  monotonicMs: number,
  settings: PlanSettings,
): Timers | undefined {
  const { capiCluster, helmRelease, now, unreachableUntil } = observed;
  const record = readRolloutRecord(observed);
  if (record === undefined || helmRelease === undefined) return undefined;
  const { attemptedGeneration, generation, settled, uid } = helmRelease;
  // No rollout can go on during an outage of the management cluster, so all durations begin again after it.
  const subject = `${uid}/${generation}/${record.hash}`;
  const same = before?.subject === subject ? before : undefined;
  const last = same?.unreachableUntil === unreachableUntil ? same : undefined;
  const signals = deriveSignals(observed, record, settings);
  const { nodes, spec } = signals;
  const isApplied = spec === 'revision' || (spec === 'unknown' && attemptedGeneration === generation);
  const step = !isApplied ? STEPS.written : isReplacing(signals) ? STEPS.begun : STEPS.applied;
  const { updated = countUpdated(capiCluster?.nodes ?? {}), waitsFor } = getReportedNodes(observed) ?? {};
  const isSameNode = last?.waitsFor?.name === waitsFor?.name;
  // Nothing wakes a cluster when an outage ends, so this observation may come much later.
  const outageEndMs = monotonicMs - Math.max(0, now - (unreachableUntil ?? now));
  const updatedNodes = Math.max(same?.updatedNodes ?? 0, step === STEPS.begun ? updated : 0);
  const startedMs =
    same !== undefined && step <= same.step
      ? (last?.startedMs ?? Math.max(same.startedMs, outageEndMs))
      : monotonicMs;
  const isObstructed = nodes === 'obstructed';
  const isSameBlocker = isObstructed && updatedNodes === last?.updatedNodes;
  // The time that an obstacle has cost is given back when it ends.
  const lostMs = isSameBlocker ? 0 : monotonicMs - Math.max(last?.obstructedMs ?? monotonicMs, startedMs);
  return {
    subject,
    unreachableUntil,
    // Behind a broken node of an earlier revision, the rollout has not begun yet. A stuck or failed one begins again with its next node.
    step: nodes === 'blocked' || record.state !== 'rolling' ? step : Math.max(step, last?.step ?? step),
    startedMs: startedMs + lostMs,
    obstructedMs: isObstructed ? ((isSameBlocker ? last.obstructedMs : undefined) ?? monotonicMs) : undefined,
    apiServerLostMs: isObstructed
      ? undefined
      : capiCluster?.apiServerLost && (last?.apiServerLostMs ?? monotonicMs),
    settledMs: settled && !capiCluster?.isTopologyPending ? (last?.settledMs ?? monotonicMs) : undefined,
    updatedNodes,
    waitsFor: isSameNode ? last?.waitsFor : waitsFor && { name: waitsFor.name, sinceMs: now },
  };
}

export function measureElapsed(timers: Timers, monotonicMs: number): Elapsed {
  const since = (startMs = monotonicMs) => monotonicMs - startMs;
  return {
    rolloutMs: since(timers.startedMs),
    obstructedMs: since(timers.obstructedMs),
    apiServerLostMs: since(timers.apiServerLostMs),
    settledMs: since(timers.settledMs),
    updatedNodes: timers.updatedNodes,
    ...(timers.waitsFor ? { waitingSinceMs: timers.waitsFor.sinceMs } : {}),
  };
}

/**
 * Estimates the durations for a command, which sees a cluster only once. The rollout is as old as the operator's record says. Without
 * such a record, its age is unknown: it is old enough to name what it waits for, and never exceeds its deadline.
 */
export function estimateElapsed(observed: Observed): Elapsed {
  const { capiCluster, now } = observed;
  const [last] = readStoredEntries(observed);
  const isRecorded = last?.state === 'rolling' && last.hash === readRolloutRecord(observed)?.hash;
  const rolloutMs = isRecorded ? now - last.sinceMs : DEFAULT_SETTINGS.pollIntervalMs;
  const updatedNodes = getReportedNodes(observed)?.updated ?? countUpdated(capiCluster?.nodes ?? {});
  return { rolloutMs, obstructedMs: 0, apiServerLostMs: 0, settledMs: rolloutMs, updatedNodes };
}
