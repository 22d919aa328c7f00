import { isUnaudited } from '../../order/gates.ts';
import type { Assessment } from '../../progress/assess.ts';
import { isTestBlocked, type Wait } from '../../waits.ts';
import { suggestRevert } from './way-back.ts';

/** This module advises a cluster that waits for a test. `status` looks for its two sentences, because a tenant cannot see the cause. */

export const CANARY_WAVE_DOWN =
  'A cluster of the canary wave has this revision, but is not working, so the revision may be the cause.';
export const RECORDS_NOTHING = 'This cluster has no audit policy, so it records nothing.';

/** The usual advice for these waits is to force the revision on a cluster. */
const ENDED_BY_FORCE: readonly Wait[] = ['unproven', 'abandoned', 'stuckCanary', 'lostCanary'];
/** While proof is missing, one of these waits can be reported instead. */
const ORDINARY_WAITS: readonly Wait[] = ['canaryWaveTest', 'wave', 'canary', 'window', 'invalidWindow'];

/** Returns what has happened and the next step, if the revision may have broken the canary wave. Forcing it could break this cluster too. */
export function describeSuspectRevision(
  cluster: Assessment,
  wait: Wait,
  change: string,
): [what: string, next: string] | undefined {
  const { blocker, isCanaryWaveDown } = cluster.fleet ?? {};
  const needsCanary = wait === 'wave' && blocker?.delay === 'newCanary';
  if (!isCanaryWaveDown || !(ENDED_BY_FORCE.includes(wait) || needsCanary)) return undefined;
  const revert = suggestRevert(cluster).replace(/^./, (first) => first.toLowerCase());
  return [
    `${change} waits. ${CANARY_WAVE_DOWN}`,
    `The canary wave may be in another namespace, which "status -A" shows. ${suggestWaitOrRepair('its cluster')} Otherwise, ${revert}`,
  ];
}

/** The operator cannot tell a cluster that is starting from a cluster that never will. */
export function suggestWaitOrRepair(subject: string): string {
  return `If ${subject} is still starting, wait. If you find another cause there, repair that cluster.`;
}

/** A cluster whose target waits for the policy does not run yet, so it misses no events. */
export function describeMissingAudit(cluster: Assessment, wait: Wait): string | undefined {
  const awaitsProof = cluster.fleet?.isProofMissing === true && ORDINARY_WAITS.includes(wait);
  if (wait !== 'halt' && !isTestBlocked(wait) && !awaitsProof) return undefined;
  return isUnaudited(cluster) && !cluster.target?.isAwaitingPolicy ? RECORDS_NOTHING : undefined;
}
