import type { WaitFacts } from '../../../../api/condition.ts';
import { NO_POLICY } from '../../objects/changes.ts';
import { isUnaudited } from '../../order/gates.ts';
import { isUnauditedSinceCreation } from '../../order/unaudited.ts';
import type { Assessment } from '../../progress/assess.ts';
import { isTestBlocked, type Wait } from '../../waits.ts';
import { suggestRevert } from './way-back.ts';

/** This module advises a cluster that waits for a test. It also reports the facts behind the advice, because a tenant cannot see the cause. */

/** The usual advice for these waits is to force the revision on a cluster. */
const ENDED_BY_FORCE: readonly Wait[] = ['unproven', 'abandoned', 'stuckCanary', 'lostCanary'];
/** While proof is missing, one of these waits can be reported instead. */
const ORDINARY_WAITS: readonly Wait[] = ['canaryWaveTest', 'wave', 'canary', 'window', 'invalidWindow'];

/** Returns the facts of a halt, of a wait that force could end, and of any wait of an unaudited cluster. An ordinary queue has none. */
export function findWaitFacts(cluster: Assessment, wait: Wait): WaitFacts | undefined {
  const facts = {
    hash: cluster.desired?.hash ?? NO_POLICY,
    isRevisionSuspect: isRevisionSuspect(cluster, wait),
    isUnaudited: waitsUnaudited(cluster, wait),
    hasStartedUnaudited: hasStartedUnaudited(cluster),
  };
  return wait === 'halt' || isEndedByForce(cluster, wait) || facts.isUnaudited ? facts : undefined;
}

function isEndedByForce({ fleet }: Assessment, wait: Wait): boolean {
  return ENDED_BY_FORCE.includes(wait) || (wait === 'wave' && fleet?.blocker?.delay === 'newCanary');
}

function isRevisionSuspect(cluster: Assessment, wait: Wait): boolean {
  return cluster.fleet?.isCanaryWaveDown === true && isEndedByForce(cluster, wait);
}

/** Returns what has happened and the next step, if the revision may have broken the canary wave. Forcing it could break this cluster too. */
export function describeSuspectRevision(
  cluster: Assessment,
  wait: Wait,
  change: string,
): [what: string, next: string] | undefined {
  if (!isRevisionSuspect(cluster, wait)) return undefined;
  const revert = suggestRevert(cluster).replace(/^./, (first) => first.toLowerCase());
  return [
    `${change} waits. A cluster of the canary wave has this revision, but is not working, so the revision may be the cause.`,
    `The canary wave may be in another namespace, which "status -A" shows. ${suggestWaitOrRepair('its cluster')} Otherwise, ${revert}`,
  ];
}

/** The operator cannot tell a cluster that is starting from a cluster that never will. */
export function suggestWaitOrRepair(subject: string): string {
  return `If ${subject} is still starting, wait. If you find another cause there, repair that cluster.`;
}

export function describeMissingAudit(cluster: Assessment, wait: Wait): string | undefined {
  return waitsUnaudited(cluster, wait)
    ? 'This cluster has no audit policy, so it records nothing.'
    : undefined;
}

/** A cluster whose target waits for the policy does not run yet, so it misses no events. */
function waitsUnaudited(cluster: Assessment, wait: Wait): boolean {
  if (hasStartedUnaudited(cluster)) return true;
  const awaitsProof = cluster.fleet?.isProofMissing === true && ORDINARY_WAITS.includes(wait);
  if (wait !== 'halt' && !isTestBlocked(wait) && !awaitsProof) return false;
  return isUnaudited(cluster) && !cluster.target?.isAwaitingPolicy;
}

function hasStartedUnaudited(cluster: Assessment): boolean {
  const { controlPlane, desired, isInstalled } = cluster;
  if (desired === undefined || !isInstalled || controlPlane.isManaged) return false;
  return isUnaudited(cluster) && isUnauditedSinceCreation(cluster, { hash: desired.hash });
}
