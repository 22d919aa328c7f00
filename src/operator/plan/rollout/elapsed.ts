import { DEFAULT_SETTINGS } from '../defaults.ts';
import { countUpdatedNodes } from '../objects/nodes.ts';
import { getReportedNodes } from '../state/control-plane.ts';
import { deriveFacts } from '../state/facts.ts';
import { readStoredEntries, readRolloutRecord } from '../state/record.ts';
import type { ElapsedTimes, Observed, PlanSettings } from '../types.ts';
import { isReplacing, deriveSignals } from './signals.ts';
import { isUnread, wasReadable } from './unreadable.ts';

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
}

/**
 * A rollout passes through three steps: the operator writes the values, Flux applies them to the control-plane object, and the provider
 * starts replacing nodes. The deadline restarts at each step, so that a slow Flux or provider does not use up the time that the nodes need
 * to start.
 */
const STEPS = { written: 0, applied: 1, begun: 2 };

/** Updates a cluster's timers from the latest observation. Returns undefined if the cluster has no rollout. */
export function advanceTimers(
  before: Timers | undefined,
  observed: Observed,
  monotonicMs: number,
  settings: PlanSettings,
): Timers | undefined {
  const facts = deriveFacts(observed);
  const { capiCluster, controlPlane, target, now, record, unreachableUntil } = facts;
  if (record === undefined || target === undefined) return undefined;
  const { attemptedGeneration, generation, settled, uid } = target;
  // Rollouts cannot progress during a management cluster outage, so all timers restart when the outage ends.
  const subject = `${uid}/${generation}/${record.hash}`;
  const same = before?.subject === subject ? before : undefined;
  const last = same?.unreachableUntil === unreachableUntil ? same : undefined;
  const signals = deriveSignals(facts, record, settings);
  const { nodes, spec } = signals;
  const isApplied = spec === 'revision' || (spec === 'unknown' && attemptedGeneration === generation);
  const step = !isApplied ? STEPS.written : isReplacing(signals) ? STEPS.begun : STEPS.applied;
  const { updated = countUpdatedNodes(capiCluster?.nodes ?? {}), waitsFor } = controlPlane.nodes ?? {};
  const isSameNode = last?.waitsFor?.name === waitsFor?.name;
  const canStart = waitsFor?.state === 'leftover' && !waitsFor.hasNoHost && !controlPlane.isProviderPaused;
  // The end of an outage does not trigger a reconcile, so the outage may have ended long before now.
  const outageEndMs = monotonicMs - Math.max(0, now - (unreachableUntil ?? now));
  const updatedNodes = Math.max(same?.updatedNodes ?? 0, step === STEPS.begun ? updated : 0);
  const startedMs =
    same !== undefined && step <= same.step
      ? (last?.startedMs ?? Math.max(same.startedMs, outageEndMs))
      : monotonicMs;
  const isObstructed = nodes === 'obstructed';
  const isSameBlocker = isObstructed && updatedNodes === last?.updatedNodes;
  // When an unrelated problem clears, extend the deadline by the time that was lost.
  const lostMs = isSameBlocker ? 0 : monotonicMs - Math.max(last?.obstructedMs ?? monotonicMs, startedMs);
  return {
    subject,
    unreachableUntil,
    // A rollout has not started while a node from an earlier revision blocks it. Stuck or failed rollouts restart with the next node.
    step: nodes === 'blocked' || record.phase !== 'rolling' ? step : Math.max(step, last?.step ?? step),
    startedMs: startedMs + lostMs,
    obstructedMs: isObstructed ? ((isSameBlocker ? last.obstructedMs : undefined) ?? monotonicMs) : undefined,
    apiServerLostMs: isObstructed
      ? undefined
      : capiCluster?.apiServerLost && (last?.apiServerLostMs ?? monotonicMs),
    settledMs: settled && !capiCluster?.isTopologyPending ? (last?.settledMs ?? monotonicMs) : undefined,
    updatedNodes,
    waitsFor: isSameNode ? last?.waitsFor : waitsFor && { name: waitsFor.name, sinceMs: now },
    unreadableMs:
      isUnread(facts) && (same?.unreadableMs !== undefined || wasReadable(facts))
        ? (last?.unreadableMs ?? monotonicMs)
        : undefined,
    bootedMs: canStart ? ((isSameNode ? last?.bootedMs : undefined) ?? monotonicMs) : undefined,
  };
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
 * Estimates the elapsed times for a CLI command, which only observes a cluster once. The rollout's age comes from the stored history.
 * Without a history, the rollout is treated as old enough to report what is blocking it, but never as past its deadline.
 */
export function estimateElapsed(observed: Observed): ElapsedTimes {
  const { capiCluster, now } = observed;
  const [last] = readStoredEntries(observed);
  const isRecorded = last?.phase === 'rolling' && last.hash === readRolloutRecord(observed)?.hash;
  const rolloutMs = isRecorded ? now - last.sinceMs : DEFAULT_SETTINGS.pollIntervalMs;
  const updatedNodes = getReportedNodes(observed)?.updated ?? countUpdatedNodes(capiCluster?.nodes ?? {});
  return { rolloutMs, obstructedMs: 0, apiServerLostMs: 0, settledMs: rolloutMs, updatedNodes };
}
