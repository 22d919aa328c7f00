import { isFinished } from '../objects/changes.ts';
import type { ClusterFacts } from '../state/facts.ts';
import { evaluateWindows } from '../window/schedule.ts';
import { findRecoveryDeadline, findSoakEnd } from './soak.ts';
import {
  getDecisiveWait,
  isTypo,
  needsNewCanary,
  type LastPlan,
  type Typo,
  type WaveBlocker,
} from './waits.ts';

/** How a cluster that is neither queued nor rolling out delays later waves. */
export interface WaveHold {
  /** Later waves wait until this time, in epoch milliseconds. Infinity while the cluster waits for its window. */
  holdsUntilMs?: number | undefined;
  blocker?: WaveBlocker;
  /** The later waves of the typo's authors wait without a deadline. */
  typo?: Typo;
}

function holdUntil({ now }: ClusterFacts, kind: WaveBlocker['kind'], untilMs = now): WaveHold | undefined {
  return now < untilMs ? { holdsUntilMs: untilMs, blocker: { kind, untilMs } } : undefined;
}

/** Returns the hold of a cluster that has its desired revision. */
export function findSoakHold(
  facts: ClusterFacts,
  watchedSinceMs: number,
  rollDeadlineMs: number,
): WaveHold | undefined {
  const { policy, record } = facts;
  if (policy !== undefined && policy.soakMs === undefined) {
    const deadlineMs = record && isFinished(record.phase) ? record.sinceMs + rollDeadlineMs : undefined;
    return { ...holdUntil(facts, 'typo', deadlineMs), typo: 'invalidSoak' };
  }
  return (
    holdUntil(facts, 'soak', findSoakEnd(facts)) ??
    holdUntil(facts, 'unready', findRecoveryDeadline(facts, watchedSinceMs, rollDeadlineMs))
  );
}

/** Returns the hold of a cluster whose change waits. Later waves wait too, so that the canary comes from the earliest wave. */
export function findGateHold(facts: ClusterFacts, { deadlines, gates }: LastPlan): WaveHold | undefined {
  const wait = getDecisiveWait(gates);
  if (wait === 'nothing') return undefined;
  if (wait === 'newCanary') return { blocker: { kind: wait } };
  const deadlineMs = Math.min(...Object.values(deadlines));
  if (deadlineMs < Infinity) {
    const isPassedOver = Object.entries(deadlines).some(
      ([name, ms]) => gates[name] === 'cluster' && ms <= facts.now,
    );
    const typo = isPassedOver ? undefined : Object.values(gates).find(isTypo);
    const kind = wait === 'cluster' ? 'unready' : typo ? 'typo' : 'consent';
    return { ...holdUntil(facts, kind, deadlineMs), ...(typo && { typo }) };
  }
  if (wait !== 'window') return undefined;
  if (needsNewCanary(gates)) return { holdsUntilMs: Infinity, blocker: { kind: 'newCanary' } };
  const { isOpen, untilMs } = evaluateWindows(facts.deployment.schedule?.windows ?? [], facts.now);
  return {
    holdsUntilMs: Infinity,
    ...(!isOpen && untilMs < Infinity && { blocker: { kind: wait, untilMs } }),
  };
}
