import { UNREADABLE_MS } from '../defaults.ts';
import type { ClusterFacts } from '../facts/facts.ts';
import { measureUntilCountExpires } from '../facts/replacements.ts';
import { mayHaveBlockedDrain } from '../facts/shipping.ts';
import { isFinished, isInProgress, type Phase } from '../objects/changes.ts';
import type { PlanSettings } from '../types.ts';
import { isBackendPending } from './loss.ts';
import { getDownLimitMs, type RolloutSignals } from './signals.ts';
import { hasOutageSinceSoak } from './soak.ts';

interface Result extends RolloutSignals {
  phase: Phase;
  isVerified: boolean;
  isInconclusive: boolean;
}

/** The poll interval is multiplied by this factor while a control plane needs user intervention. */
const SLOW_POLL_FACTOR = 5;
/** The factor for a control plane that no watch covers, after its rollout has succeeded. */
const IDLE_POLL_FACTOR = 3;
const NEVER = Infinity;

/** Returns the time until the next poll, or until a timer can change the result. */
export function chooseRequeueMs(
  facts: ClusterFacts,
  result: Result,
  timeLeftMs: number,
  settings: PlanSettings,
): number {
  const { pollIntervalMs } = settings;
  const { elapsed, statusExpiresInMs = NEVER, target } = facts;
  const times = [
    statusExpiresInMs,
    pollIntervalMs * choosePollFactor(facts, result),
    result.phase === 'rolling' && target ? timeLeftMs : NEVER,
    elapsed?.unreadableMs === undefined ? NEVER : UNREADABLE_MS - elapsed.unreadableMs,
    measureUntilSettled(facts, result, pollIntervalMs),
    measureUntilDown(facts, result),
    measureUntilCountExpires(facts, settings),
  ];
  return Math.min(...times.filter((ms) => ms > 0));
}

/** The status of control planes is not watched, so they are polled until their rollout succeeds. */
function choosePollFactor(facts: ClusterFacts, { isInconclusive, isVerified, phase }: Result): number {
  const { controlPlane, controlPlaneStatus, controlPlaneWatch } = facts;
  if (!controlPlane.isReadable) return NEVER;
  if (phase === 'rolling' || isInconclusive || isBackendPending(facts) || mayHaveBlockedDrain(facts))
    return 1;
  // The watch opens, and triggers a reconcile, as soon as a supported API version is served.
  if (controlPlaneWatch === 'none' && !controlPlaneStatus?.isVersionUnknown) return IDLE_POLL_FACTOR;
  const hasSucceeded = controlPlane.reportsPolicy ? isVerified : isFinished(phase);
  return hasSucceeded ? NEVER : SLOW_POLL_FACTOR;
}

function measureUntilSettled(
  { elapsed }: ClusterFacts,
  { flux, phase, spec }: Result,
  pollIntervalMs: number,
): number {
  if (flux !== 'settling') return NEVER;
  if (isFinished(phase) && spec !== 'other') return NEVER;
  return pollIntervalMs - (elapsed?.settledMs ?? 0);
}

function measureUntilDown(facts: ClusterFacts, { phase }: Result): number {
  if (facts.capiCluster?.apiServerLost === undefined) return NEVER;
  if (!isInProgress(phase) && !hasOutageSinceSoak(facts)) return NEVER;
  return getDownLimitMs(facts.controlPlane) - (facts.elapsed?.apiServerLostMs ?? 0);
}
