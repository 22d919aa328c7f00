import { getPropagation } from '../objects/audit-policy.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { Observed } from '../types.ts';
import type { FleetIndex } from './summary.ts';

/**
 * Returns the revision that a cluster's neighbours run while they wait for the same desired revision, unless that revision has reached the
 * cluster's wave. Only its own namespace counts, or a tenant could choose the rules of another tenant's cluster.
 */
export function findTestedRevision(
  { deployment: { namespace, wave }, policy, predecessor, target }: Observed,
  desired: string,
  fleet: FleetIndex,
): string | undefined {
  if (target === undefined || target.policyRef !== undefined) return undefined;
  const { halt, highestRunningWave, listBehind, lowestWave } = fleet.summary(namespace, desired);
  const isHeld = policy !== undefined && getPropagation(policy) === 'Hold';
  const hasArrived = !isHeld && Math.min(highestRunningWave, lowestWave) >= wave;
  // A rebuilt cluster continues with the revision that it had.
  const isDue = hasArrived || predecessor?.sha256?.startsWith(desired);
  if (halt === undefined && isDue) return undefined;
  const { maxPolicyBytes: limit = Infinity } = target;
  return listBehind(namespace)
    .filter(
      ({ latestHash, maxPolicyBytes = Infinity }) => latestHash !== NO_POLICY && maxPolicyBytes <= limit,
    )
    .sort((a, b) => b.wave - a.wave || a.key.localeCompare(b.key))
    .find(({ latestHash }) => fleet.summary(namespace, latestHash).halt === undefined)?.latestHash;
}
