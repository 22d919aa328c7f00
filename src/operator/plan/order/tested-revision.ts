import { compareVersions } from '../../../policy/kubernetes-version.ts';
import { determineTargetVersion } from '../facts/version.ts';
import { getPropagation } from '../objects/audit-policy.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import type { FleetMember } from './member.ts';
import { findCanaryWaveInFleet, findNeededProof } from './proof-wait.ts';
import type { FleetIndex } from './summary.ts';

/**
 * Returns the revision that a cluster's neighbours run while they wait for the same desired revision, unless that revision has proof and has
 * reached the cluster's wave. Only its own namespace counts, or a tenant could choose the rules of another tenant's cluster.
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
  const { followers, halt, highestRunningWave, listBehind, lowestWave } = fleet.summary(namespace, desired);
  // A rebuilt cluster continues with the revision that it had.
  if (halt === undefined && predecessor?.sha256?.startsWith(desired)) return undefined;
  const propagation = policy && getPropagation(policy);
  const isStopped = halt !== undefined || propagation === 'Hold';
  const isOnItsWay = Math.min(highestRunningWave, lowestWave) < wave;
  const findAwaited = (neighbour: FleetMember, hash: string) =>
    propagation === 'Immediate' ? undefined : findAwaitedCanaryWave(hash, wave, neighbour, fleet);

  // A wave can run an untested revision, for example if KCM has created one of its clusters. But without a staging cluster, the proof may
  // merely be lost, so a paused neighbour, which has no reservation, then does not count.
  const awaitsProof = (neighbour: FleetMember) => {
    const awaited = findAwaited(neighbour, desired);
    if (awaited === undefined) return false;
    return neighbour.reservation !== undefined || Math.min(...followers.listWaves(neighbour.kind)) <= awaited;
  };
  // A neighbour that the rollout has passed may run a very old revision.
  const isAhead = (neighbour: FleetMember) =>
    isOnItsWay && (neighbour.wave > highestRunningWave || neighbour.wave >= lowestWave);
  // A neighbour that returns to the desired revision runs a withdrawn revision.
  const isUsable = (neighbour: FleetMember) =>
    !neighbour.finished.has(desired) &&
    (isStopped || isAhead(neighbour) || awaitsProof(neighbour)) &&
    canRunRevision(observed, neighbour, settings) &&
    fleet.summary(namespace, neighbour.latestHash).halt === undefined;

  const usable = listBehind(namespace)
    .filter(isUsable)
    .sort((a, b) => b.wave - a.wave || a.key.localeCompare(b.key));
  const isVerifiedInCanaryWave = (neighbour: FleetMember) =>
    findAwaited(neighbour, neighbour.latestHash) === undefined;
  // A revision without proof may be a withdrawn edit. So it replaces only a stopped revision, or an unproven one that production still awaits.
  const isLastResort = (neighbour: FleetMember) =>
    isStopped || (isAhead(neighbour) && neighbour.wave > (findAwaited(neighbour, desired) ?? Infinity));
  return (usable.find(isVerifiedInCanaryWave) ?? usable.find(isLastResort))?.latestHash;
}

/**
 * Returns the canary wave that a revision has yet to pass before it may reach `wave`. A new cluster has no canary wave yet, and may have no
 * control-plane kind, so it takes its neighbour's.
 */
function findAwaitedCanaryWave(
  hash: string,
  wave: number,
  neighbour: FleetMember,
  fleet: FleetIndex,
): number | undefined {
  const canaryWave = findCanaryWaveInFleet(neighbour, fleet);
  const newcomer = { desired: hash, finished: new Map(), kind: neighbour.kind, wave };
  const state = findNeededProof(newcomer, canaryWave, fleet.summary(neighbour.namespace, hash)) ?? 'passed';
  return state === 'passed' ? undefined : canaryWave?.wave;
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
