import type { ClusterFacts } from '../facts/facts.ts';
import { isFinished } from '../objects/changes.ts';
import { evaluateWindows } from '../objects/window/schedule.ts';
import { findRecoveryDeadline, findSoakEnd } from '../progress/soak.ts';
import {
  findDecisiveDelay,
  hasDelay,
  isQueued,
  WAITS,
  type Delay,
  type Typo,
  type Wait,
  type WaveBlocker,
} from '../waits.ts';

/** How a cluster that is neither queued nor rolling out delays later waves. */
export interface WaveDelay {
  /** Later waves wait until this time, in epoch milliseconds. Infinity while the cluster waits for its window. */
  delaysUntilMs?: number | undefined;
  blocker?: WaveBlocker;
  /** The later waves of the typo's authors wait without a deadline. */
  typo?: Typo;
}

function delayUntil(
  { now }: ClusterFacts,
  delay: WaveBlocker['delay'],
  untilMs = now,
): WaveDelay | undefined {
  return now < untilMs ? { delaysUntilMs: untilMs, blocker: { delay, untilMs } } : undefined;
}

/** Returns the delay of a cluster that has its desired revision. */
export function findSoakDelay(
  facts: ClusterFacts,
  watchedSinceMs: number,
  rollDeadlineMs: number,
): WaveDelay | undefined {
  const { policy, record } = facts;
  if (policy !== undefined && policy.soakMs === undefined) {
    const deadlineMs = record && isFinished(record.phase) ? record.sinceMs + rollDeadlineMs : undefined;
    return { ...delayUntil(facts, 'typo', deadlineMs), typo: 'soakTypo' };
  }
  return (
    delayUntil(facts, 'soak', findSoakEnd(facts)) ??
    delayUntil(facts, 'recovery', findRecoveryDeadline(facts, watchedSinceMs, rollDeadlineMs))
  );
}

/** What a cluster was waiting for when it was last reconciled. */
export interface LastPlan {
  desired: string | undefined;
  waits: readonly Wait[];
  /** When each wait stops delaying later waves, in epoch milliseconds. Once any deadline has passed, the cluster delays nobody. */
  deadlines: Readonly<Partial<Record<Wait, number>>>;
}

/**
 * Gives each new wait a deadline, which it keeps until it ends or the revision changes. No deadline runs during the cluster's own update,
 * which makes it look unhealthy. The deadline for consent starts when the condition asks for consent, and outlasts the window. The deadline for
 * shipping passes as soon as the window opens, because a later wave with another window would otherwise never start.
 */
export function advanceDeadlines(
  last: LastPlan | undefined,
  desired: string | undefined,
  waits: readonly Wait[],
  deadlineMs: number,
): LastPlan {
  const decisive = findDecisiveDelay(waits);
  // Only the next write shows whether a rejection has ended. Otherwise two rejected clusters would restart each other's deadline forever.
  if (
    last?.waits.includes('rejected') &&
    last.desired === desired &&
    (isQueued(decisive) || decisive === 'window')
  )
    return { ...last, waits: ['rejected', ...waits] };
  const deadlines: Partial<Record<Wait, number>> = {};
  for (const wait of decisive === 'update' || isQueued(decisive) ? [] : waits) {
    const running = last?.desired === desired ? last?.deadlines[wait] : undefined;
    const deadline = running ?? startDeadline(wait, decisive, deadlineMs);
    if (deadline !== undefined) deadlines[wait] = deadline;
  }
  return { desired, waits, deadlines };
}

/** Returns undefined if the wait has no deadline yet. */
function startDeadline(wait: Wait, decisive: Delay, deadlineMs: number): number | undefined {
  const { delay } = WAITS[wait];
  if (wait === 'shipping') return decisive === delay ? 0 : undefined;
  const isAsking = delay === 'consent' && decisive === delay;
  return delay === 'recovery' || delay === 'typo' || isAsking ? deadlineMs : undefined;
}

/** Returns the delay of a cluster whose change waits. Later waves wait too, so that the canary comes from the earliest wave. */
export function findWaitDelay(facts: ClusterFacts, { deadlines, waits }: LastPlan): WaveDelay | undefined {
  const delay = findDecisiveDelay(waits);
  if (delay === 'none') return undefined;
  if (delay === 'newCanary') return { blocker: { delay } };
  const deadlineMs = Math.min(...Object.values(deadlines));
  if (deadlineMs < Infinity) {
    const overdue = waits.filter((wait) => (deadlines[wait] ?? Infinity) <= facts.now);
    const typo = hasDelay(overdue, 'recovery') ? undefined : findTypo(waits);
    const cause = delay === 'recovery' ? delay : typo ? 'typo' : 'consent';
    return { ...delayUntil(facts, cause, deadlineMs), ...(typo && { typo }) };
  }
  if (delay !== 'window') return undefined;
  if (hasDelay(waits, 'newCanary')) return { delaysUntilMs: Infinity, blocker: { delay: 'newCanary' } };
  const { isOpen, untilMs } = evaluateWindows(facts.deployment.schedule?.windows ?? [], facts.now);
  return { delaysUntilMs: Infinity, ...(!isOpen && untilMs < Infinity && { blocker: { delay, untilMs } }) };
}

function findTypo(waits: readonly Wait[]): Typo | undefined {
  if (waits.includes('invalidWindow')) return 'windowTypo';
  return waits.find((wait) => wait === 'windowTypo' || wait === 'soakTypo');
}
