import { compareVersions } from '../../../policy/kubernetes-version.ts';
import { determineTargetVersion } from '../facts/version.ts';
import { getPropagation } from '../objects/audit-policy.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import type { FleetMember } from './member.ts';
import type { FleetIndex } from './summary.ts';

/**
 * Returns the revision that a cluster's neighbours run while they wait for the same desired revision, unless that revision has reached the
 * cluster's wave. Only its own namespace counts, or a tenant could choose the rules of another tenant's cluster.
 */
export function findTestedRevision(
  observed: Observed,
  desired: string,
  fleet: FleetIndex,
  settings: PlanSettings,
): string | undefined {
  const {
    deployment: { namespace, wave },
    policy,
    predecessor,
    target,
  } = observed;
  if (target === undefined || target.policyRef !== undefined) return undefined;
  const { halt, highestRunningWave, listBehind, lowestWave } = fleet.summary(namespace, desired);
  const isStopped = halt !== undefined || (policy !== undefined && getPropagation(policy) === 'Hold');
  if (!isStopped && Math.min(highestRunningWave, lowestWave) >= wave) return undefined;
  // A rebuilt cluster continues with the revision that it had.
  if (halt === undefined && predecessor?.sha256?.startsWith(desired)) return undefined;
  // A neighbour that returns to the desired revision runs a withdrawn revision. A neighbour that the rollout has passed may run a very old one.
  const isCurrent = ({ finished, wave }: FleetMember) =>
    !finished.has(desired) && (isStopped || wave > highestRunningWave || wave >= lowestWave);
  return listBehind(namespace)
    .filter((member) => isCurrent(member) && canRunRevision(observed, member, settings))
    .sort((a, b) => b.wave - a.wave || a.key.localeCompare(b.key))
    .find(({ latestHash }) => fleet.summary(namespace, latestHash).halt === undefined)?.latestHash;
}

/** Reports whether a cluster's delivery path and Kubernetes version accept its neighbour's latest revision. */
function canRunRevision(observed: Observed, neighbour: FleetMember, settings: PlanSettings): boolean {
  const { latestHash, maxPolicyBytes = Infinity, oldestVersion } = neighbour;
  if (latestHash === NO_POLICY || maxPolicyBytes > (observed.target?.maxPolicyBytes ?? Infinity))
    return false;
  const { version } = determineTargetVersion(
    { ...observed, runningVersion: observed.controlPlaneStatus?.controlPlane?.version },
    settings.assumedVersion,
  );
  return oldestVersion === undefined || compareVersions(version, oldestVersion) >= 0;
}
