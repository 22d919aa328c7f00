import {
  hasOpenGap,
  isFinished,
  NO_POLICY,
  wasLostAfterRollout,
  type RolloutEntry,
} from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { Halt, StoredRevision } from '../objects/revision.ts';
import type { DeliveryTarget } from '../objects/target.ts';
import type { Observed, Snapshot } from '../types.ts';
import { getObservability, isInstalled, isManaged, OBSERVABILITY } from './control-plane.ts';
import { isValuesWritePending, findDeployedRef, hasOwnHash, isObserver } from './deployed-state.ts';
import { isRestored } from './restore.ts';
import { wasMistakenForRunning } from './takeover.ts';

/** The revision last written to a cluster, and the progress of its rollout. Fleet-wide decisions are based only on this state. */
export interface RolloutRecord extends RolloutEntry {
  /** The previous rollouts, newest first. */
  earlier: readonly RolloutEntry[];
  /** The health of the cluster before the write, or undefined if that information was lost. */
  stateBefore: PolicyConfigMap['stateBefore'];
  /** True if the provider has confirmed that all nodes run the revision. A `done` phase from an older operator version may be wrong. */
  isVerified: boolean;
  /** True if another writer has overwritten the revision in the Helm values. */
  isDisplaced: boolean;
}

/** Reads the state of a cluster's latest rollout. Returns undefined if the Helm values have never referenced a policy. */
export function readRolloutRecord(observed: Observed): RolloutRecord | undefined {
  const hash = getValuesHash(observed);
  const changes = (isObserver(observed) ? readReportEntries : readConfigMapEntries)(observed, hash);
  const [last, ...earlier] = changes;
  if (last === undefined) return undefined;

  const isDisplaced = last.hash !== hash;
  const isVerified = isEntryVerified(observed, last);
  const entry = isDisplaced || hasOpenGap(changes) ? last : withFluxResult(observed, last);
  return {
    ...entry,
    earlier,
    stateBefore: findStateBefore(observed, changes, isVerified),
    isVerified,
    isDisplaced,
  };
}

function isEntryVerified(observed: Observed, { hash, phase }: RolloutEntry): boolean {
  if (phase !== 'done') return false;
  return isObserver(observed) ? isStillVerified(observed) : observed.configMap?.verified === hash;
}

/** Without Cluster API, the result is derived from the HelmRelease. It is only stored if a timestamp is needed for the soak time. */
function withFluxResult(observed: Observed, entry: RolloutEntry): RolloutEntry {
  const { now, policy, target } = observed;
  if (entry.phase !== 'rolling' || policy?.soakMs) return entry;
  if (!isFluxOnly(observed, entry.hash) || !isWriteApplied(observed)) return entry;
  return {
    ...entry,
    phase: 'applied',
    sinceMs: target?.flux.deployed?.timeMs ?? Math.min(entry.sinceMs, now),
  };
}

function findStateBefore(
  observed: Observed,
  changes: readonly RolloutEntry[],
  isVerified: boolean,
): RolloutRecord['stateBefore'] {
  // A revision that has already run on this cluster is not blamed for a failure during the repair.
  if (wasLostAfterRollout(changes)) return 'unhealthy';
  const [, previous] = changes;
  if (isObserver(observed)) return inferStateBefore(observed, previous);
  if (previous === undefined && wasMistakenForRunning(observed) && !isRestored(observed)) return 'new';

  // A fix has made the cluster healthy, so an outage during its soak time counts against it.
  const stored = observed.configMap?.stateBefore;
  const isFix = stored === 'unhealthy' && previous !== undefined && !isFinished(previous.phase);
  return isFix && isVerified ? 'healthy' : stored;
}

function isFluxOnly(observed: Observed, hash: string): boolean {
  return getObservability(observed) === OBSERVABILITY.flux && (hash === NO_POLICY || !isManaged(observed));
}

/** Returns the hash in the values, or `none`. */
export function getValuesHash(observed: Observed): string {
  return findDeployedRef(observed)?.hash ?? NO_POLICY;
}

/** Returns the stored entries of the rollout record. If KCM delivers the policy, they are read from the report and the ConfigMap is ignored. */
export function readStoredEntries(observed: Observed): readonly RolloutEntry[] {
  return (isObserver(observed) ? observed.report : observed.configMap)?.changes ?? [];
}

/** Returns the report's entries, preceded by a new entry if KCM has since written different values. */
function readReportEntries(observed: Observed, hash: string): readonly RolloutEntry[] {
  const stored = observed.report?.changes ?? [];
  // A missing HelmRelease, as during a restore, does not show that the policy was removed.
  if (observed.target === undefined || (stored[0]?.hash ?? NO_POLICY) === hash) return stored;
  // Removing a field leaves no timestamp in managedFields.
  const writtenMs = findWriteTimeMs(observed) ?? 0;
  return [{ hash, phase: 'rolling', sinceMs: writtenMs > 0 ? writtenMs : observed.now }, ...stored];
}

export function findWriteTimeMs({ target }: Observed): number | undefined {
  return target?.policyRefOwners.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
}

/** The operator only sees KCM's update after the fact, when nodes may already be changing, so infer health from the last rollout. */
export function inferStateBefore(
  observed: Observed,
  previous: RolloutEntry | undefined,
): NonNullable<RolloutRecord['stateBefore']> {
  const isStarting = observed.capiCluster?.isInitializing === true && !isRestored(observed);
  if (!isInstalled(observed) || isStarting) return 'new';
  return previous === undefined || isFinished(previous.phase) ? 'healthy' : 'unhealthy';
}

/** If the operator has missed two generations, KCM may have rolled out a different policy and then switched back. */
export function isStillVerified({ target, report }: Observed): boolean {
  const { generation = 0, uid } = report?.verified ?? {};
  return target !== undefined && target.uid === uid && target.generation <= generation + 1;
}

/** Returns the stored rollout record, corrected for interrupted updates and for updates that an older operator did not record. */
function readConfigMapEntries(observed: Observed, hash: string): readonly RolloutEntry[] {
  const { configMap } = observed;
  const stored = configMap?.changes ?? [];
  if (stored[0]?.hash === hash) return stored;
  const isRemoved = (configMap?.releasedAt ?? configMap?.refusedBy) !== undefined;
  const intended = isRemoved ? NO_POLICY : configMap?.annotatedSha256?.slice(0, 8);
  if (stored.length === 0 || intended === hash) return addMissingEntry(observed, hash, stored);
  const areValuesOurs = hasOwnHash(observed.target);
  if (!isValuesWritePending(observed) && !areValuesOurs) return stored;
  // The ConfigMap is written before the values, and in this case the values were never written.
  const earlier = stored.slice(1);
  // The interrupted write was restoring a reference that another writer had removed, so it reused the existing entry.
  if (configMap?.reverts !== undefined && !areValuesOurs) return stored;
  return earlier[0]?.hash === hash ? earlier : addMissingEntry(observed, hash, earlier);
}

/** Adds the rollout record entry that is missing if someone else or an older operator set the values, or if the ConfigMap was lost. */
function addMissingEntry(
  observed: Observed,
  hash: string,
  earlier: readonly RolloutEntry[],
): readonly RolloutEntry[] {
  const { configMap, deployment, target, now } = observed;
  const writtenMs =
    hash === NO_POLICY ? configMap && parseReleasedAt(configMap, now) : findWriteTimeMs(observed);
  if (hash === NO_POLICY && writtenMs === undefined && earlier.length === 0) return [];
  // Early builds of version 0.1.0 did not store any rollout state, so the rollout may have finished long ago.
  const isOld = configMap?.labelled && configMap.changes.length === 0 && configMap.stateBefore === undefined;
  const hasFailed = findAnnotatedRevision(observed, hash)?.halt?.cluster === deployment.name;
  const phase = hasFailed ? 'failed' : isOld && target?.settled ? 'applied' : 'rolling';
  return [{ hash, phase, sinceMs: writtenMs ?? now }, ...earlier];
}

export function isStoredAsDelivered(
  { storedRevisions, undeliveredRevisions }: Observed,
  sha256: string,
): boolean {
  return (
    storedRevisions.includes(sha256) && !undeliveredRevisions?.some((revision) => revision.sha256 === sha256)
  );
}

/** Returns the stored revision with this hash in the cluster's namespace, if it has a halt or a canary. */
export function findAnnotatedRevision(
  { annotatedRevisions }: Observed,
  hash: string,
): StoredRevision | undefined {
  return annotatedRevisions?.find(({ sha256 }) => sha256.startsWith(hash));
}

/** Reports whether a halt refers to this cluster. A cluster that was recreated with the same name counts as a different cluster. */
export function isBrokenBy(observed: Observed, halt: Halt): boolean {
  const { configMap, deployment, target } = observed;
  const wasRestoredBroken = configMap?.changes[0]?.phase === 'failed' && isRestored(observed);
  const isSame = configMap?.before === undefined || configMap.before.uid === target?.uid || wasRestoredBroken;
  return halt.namespace === deployment.namespace && halt.cluster === deployment.name && isSame;
}

/** Returns the HelmRelease snapshot that was taken before the operator last wrote the values. */
function readSnapshot(observed: Observed): Snapshot {
  return isObserver(observed) ? {} : (observed.configMap ?? {});
}

/** Reports whether the latest release has succeeded, and has the values of Flux's last attempt. */
export function isAttemptDeployed(target: DeliveryTarget | undefined): boolean {
  const { deployed, newest } = target?.flux ?? {};
  return newest?.isAttempt === true && newest.version === deployed?.version;
}

/** Reports whether Flux has applied the operator's last write, even if Flux is now suspended or busy with a later change. */
export function isWriteApplied(observed: Observed): boolean {
  const { target } = observed;
  if (target === undefined || target.settled) return target !== undefined;
  const { attemptedGeneration, failure, generation, uid } = target;
  const { deployed } = target.flux;
  if (deployed === undefined) return false;
  const isDeployed = isAttemptDeployed(target);
  if (attemptedGeneration === generation && isDeployed && failure === undefined) return true;
  const { before, release } = readSnapshot(observed);
  if (before?.uid !== uid) return false;
  const writtenGeneration = before.generation + 1;
  if (attemptedGeneration < writtenGeneration || generation === writtenGeneration) return false;
  // A release can be newer than the snapshot and still have the earlier values, if Flux was applying those when the operator wrote.
  if (attemptedGeneration === writtenGeneration && !isDeployed) return false;
  if (release === undefined) return failure === undefined;
  return deployed.version > release.version && deployed.digest !== release.digest;
}

/** Reports whether Flux's last attempt failed, and Flux rolled back to the release from before the operator's update. */
export function isRolledBack(observed: Observed): boolean {
  const { attemptedGeneration = 0, failure, generation = 0, uid } = observed.target ?? {};
  const { isProgressing, isRemediated, newest } = observed.target?.flux ?? {};
  if (newest === undefined || newest.isAttempt) return false;
  const { before, release } = readSnapshot(observed);
  if (release === undefined || before === undefined || before.uid !== uid) return isRemediated === true;
  // Any later change to the spec, such as a suspension, outdates the failure. The rollout record shows the rollback until Flux tries again.
  const isAttemptOutdated = before.generation < attemptedGeneration && attemptedGeneration < generation;
  if (failure === undefined && (isProgressing || !isAttemptOutdated)) return false;
  // If Flux was still applying earlier values when the operator made its update, it rolls back to those, so the digest differs.
  return newest.version > release.version && (newest.digest === release.digest || isRemediated === true);
}

/** The maximum expected clock skew between two operator replicas. */
const MAX_SKEW_MS = 5 * 60_000;

/**
 * Returns the time at which the values stopped referencing the ConfigMap, in epoch milliseconds. Anyone who can write ConfigMaps can set the annotation,
 * so invalid times are ignored, as are future times, which would retain the ConfigMap forever.
 */
export function parseReleasedAt({ releasedAt }: PolicyConfigMap, now: number): number | undefined {
  const released = releasedAt === undefined ? Number.NaN : Date.parse(releasedAt);
  return Number.isNaN(released) || released > now + MAX_SKEW_MS ? undefined : released;
}
