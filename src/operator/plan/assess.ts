import type { AcceptedPolicy } from '../../policy/content.ts';
import {
  getAcceptedPolicy,
  isValuesWritePending,
  findDeployedRef,
  chooseOwner,
  hasDesiredMetadata,
  isDelivered,
  isObserver,
  listOtherManagers,
  listConflictingManagers,
  determineOwnership,
  findRemoteTarget,
  type DeployedPolicyRef,
  type Ownership,
} from './state/deployed-state.ts';
import { describeQuorumRisk } from './messages.ts';
import type { Owner, Reverts } from './objects/config-map.ts';
import type { PolicyRefOwner } from './objects/managed-fields.ts';
import { evaluateRollout, type Rollout } from './rollout/phase.ts';
import { findLostRevision } from './state/recreated-release.ts';
import type { Observed, PlanSettings } from './types.ts';
import { determineTargetVersion, type TargetVersion } from './state/version.ts';

/** One cluster as it was observed, with every fact that follows from that: derived once, read by all steps of the plan. */
export interface Assessment extends Observed {
  settings: PlanSettings;
  /** KCM delivers policies to this cluster; the operator only observes. */
  isObserver: boolean;
  /** The other cluster or namespace that the release goes to, in words. */
  remoteTarget: string | undefined;

  /** The policy that the deployment names, unless it is missing or invalid. */
  desired: AcceptedPolicy | undefined;
  /** The reference in the values. The control plane runs the revision with its hash. */
  deployed: DeployedPolicyRef | undefined;
  /** The values name the desired policy. */
  areValuesCurrent: boolean;
  /** The values name the desired policy, and the ConfigMap holds exactly that. */
  isDelivered: boolean;

  /** The owner of the ConfigMap; undefined when there is none. */
  ownership: Ownership | undefined;
  /** The object that must own the ConfigMap. */
  owner: Owner;
  /** The other managers that own keys of the reference. */
  otherManagers: readonly PolicyRefOwner[];
  /** The other managers whose keys must change for the desired policy. */
  conflictingManagers: readonly PolicyRefOwner[];

  /** The lowest Kubernetes version that may read the policy now. */
  target: TargetVersion;
  /** The same, as if no rollout were in progress. Messages name it, so that they do not change with every rollout. */
  settledTarget: TargetVersion;
  /** The progress of the last rollout. */
  rollout: Rollout;
  /** Explains why etcd can lose its quorum during a rollout. */
  quorumWarning: string | undefined;

  /** The sha256 of the revision that was delivered, and that another writer has removed from the values or replaced there. */
  replaced: string | undefined;
  /** The revision to reapply to the values, and how often that was necessary. */
  reverted: Reverted | undefined;
  /** How often another writer has replaced the desired revision, this time included; undefined when it is not replaced now. */
  desiredReverts: Reverts | undefined;
}

/** A revision that was delivered for the policy that the cluster names, until another writer replaced it. */
export interface Reverted {
  sha256: string;
  /** This time included. */
  reverts: Reverts;
}

export function assessCluster(observed: Observed, settings: PlanSettings): Assessment {
  const { configMap, deployment, helmRelease } = observed;
  const { assumedVersion } = settings;
  const runningVersion = observed.controlPlaneStatus?.controlPlane?.version;
  const desired = getAcceptedPolicy(observed);
  const deployed = findDeployedRef(observed);
  const replaced = findReplacedRevision(observed, deployed?.hash);
  const reverted = findRevertedRevision(observed, deployed?.hash, replaced);
  const rollout = evaluateRollout(observed, settings);
  return {
    ...observed,
    settings,
    isObserver: isObserver(observed),
    remoteTarget: findRemoteTarget(observed),
    desired,
    deployed,
    areValuesCurrent: desired !== undefined && deployed?.hash === desired.hash,
    isDelivered: isDelivered(observed),
    ownership: configMap && determineOwnership(configMap, observed),
    owner: chooseOwner(observed),
    otherManagers: listOtherManagers(helmRelease),
    conflictingManagers: desired === undefined ? [] : listConflictingManagers(helmRelease, desired.hash),
    target: determineTargetVersion({ deployment, helmRelease, runningVersion }, assumedVersion),
    settledTarget: determineTargetVersion({ deployment, runningVersion }, assumedVersion),
    rollout,
    quorumWarning: describeQuorumRisk(observed),
    replaced,
    reverted,
    desiredReverts: replaced !== undefined && replaced === desired?.sha256 ? reverted?.reverts : undefined,
  };
}

/**
 * Finds the revision that another writer has replaced in the values. Reads it from the annotations of the ConfigMap, because that writer
 * may have changed the bytes, too. An interrupted write of our own is no replacement.
 */
function findReplacedRevision(observed: Observed, deployedHash: string | undefined): string | undefined {
  const sha256 = observed.configMap?.annotatedSha256;
  if (sha256?.slice(0, 8) === deployedHash || observed.configMap?.refusedBy !== undefined) return undefined;
  return observed.isValuesWriteUnfinished || isValuesWritePending(observed) ? undefined : sha256;
}

/** Finds the revision to reapply, and counts the replacement. The annotations are trusted only as the delivery left them. */
function findRevertedRevision(
  observed: Observed,
  deployedHash: string | undefined,
  replaced: string | undefined,
): Reverted | undefined {
  const annotated = replaced ?? findInterruptedReapply(observed, deployedHash);
  const isTrusted = annotated !== undefined && hasDesiredMetadata(observed, annotated);
  const sha256 = isTrusted ? annotated : findLostRevision(observed);
  if (observed.helmRelease === undefined || sha256 === undefined) return undefined;
  const { uid } = observed.helmRelease;
  const reverts = observed.configMap?.reverts;
  const counted = reverts?.helmReleaseUid === uid ? reverts.count : 0;
  return { sha256, reverts: { helmReleaseUid: uid, count: replaced === undefined ? counted : counted + 1 } };
}

/**
 * Finds a revision that was being reapplied when the process was killed between the two writes: it is counted already. A first delivery has
 * no count.
 */
function findInterruptedReapply(observed: Observed, deployedHash: string | undefined): string | undefined {
  const { configMap, helmRelease } = observed;
  if (!isValuesWritePending(observed) || configMap?.reverts?.helmReleaseUid !== helmRelease?.uid)
    return undefined;
  const sha256 = configMap?.annotatedSha256;
  return sha256?.slice(0, 8) === deployedHash ? undefined : sha256;
}

/**
 * Reports whether KCM left these keys behind. It wrote them once, and nobody applies them again. They name our ConfigMap with the hash of
 * its content, or of its content before it was made ready for new values.
 */
export function areKcmLeftovers(cluster: Assessment, owners: readonly PolicyRefOwner[]): boolean {
  const { configMap, deployed } = cluster;
  return (
    deployed !== undefined &&
    configMap !== undefined &&
    owners.every(({ applies }) => !applies) &&
    deployed.isComplete &&
    cluster.ownership !== 'foreign' &&
    (isValuesWritePending(cluster) || configMap.sha256?.startsWith(deployed.hash) === true)
  );
}
