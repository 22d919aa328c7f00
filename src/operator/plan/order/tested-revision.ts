import { compareVersions } from '../../../policy/kubernetes-version.ts';
import { determineTargetVersion } from '../facts/version.ts';
import { getPropagation } from '../objects/audit-policy.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import type { FleetMember } from './member.ts';
import { findCanaryWaveInFleet } from './proof-wait.ts';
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
  const neighbours = listBehind(namespace).sort((a, b) => b.wave - a.wave || a.key.localeCompare(b.key));
  const isUnproven = (hash: string) => isProofMissing(hash, wave, neighbours[0], fleet);
  const isHeld = policy !== undefined && getPropagation(policy) === 'Hold';
  const isStopped = halt !== undefined || isHeld || isUnproven(desired);
  if (!isStopped && Math.min(highestRunningWave, lowestWave) >= wave) return undefined;
  // A rebuilt cluster continues with the revision that it had.
  if (halt === undefined && predecessor?.sha256?.startsWith(desired)) return undefined;
  // A neighbour that returns to the desired revision runs a withdrawn revision. A neighbour that the rollout has passed may run a very old one.
  const isCurrent = ({ finished, wave }: FleetMember) =>
    !finished.has(desired) && (isStopped || wave > highestRunningWave || wave >= lowestWave);
  const usable = neighbours.filter(
    (member) => isCurrent(member) && canRunRevision(observed, member, settings),
  );
  const hashes = [...new Set(usable.map(({ latestHash }) => latestHash))].filter(
    (hash) => fleet.summary(namespace, hash).halt === undefined,
  );
  return hashes.find((hash) => !isUnproven(hash)) ?? hashes[0];
}

/**
 * Reports whether a revision has yet to pass the canary wave before it may reach `wave`. A later cluster can run it nevertheless, for example
 * if KCM has created that cluster. A new cluster has no canary wave yet, so it takes its neighbour's.
 */
function isProofMissing(
  hash: string,
  wave: number,
  neighbour: FleetMember | undefined,
  fleet: FleetIndex,
): boolean {
  if (neighbour === undefined) return false;
  const canaryWave = findCanaryWaveInFleet(neighbour, fleet)?.wave ?? Infinity;
  return (
    wave > canaryWave &&
    fleet.summary(neighbour.namespace, hash).getProofState(undefined, canaryWave) !== 'passed'
  );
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
