import { isValuesWritePending, findDeployedRef, hasOwnHash, isObserver } from './deployed-state.ts';
import { isObservable, isInstalled, isManaged } from './control-plane.ts';
import { isFinished, NO_POLICY, type RolloutEntry } from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { Halt, StoredRevision } from '../objects/revision.ts';
import type { Observed } from '../types.ts';

/** The revision that the operator wrote last to a cluster, and how far it came. All other clusters decide by this record alone. */
export interface RolloutRecord extends RolloutEntry {
  /** The rollouts before it, the newest first. */
  earlier: readonly RolloutEntry[];
  /** How the cluster was before the write; undefined if that is lost. */
  stateBefore: PolicyConfigMap['stateBefore'];
  /** The provider has confirmed that all nodes run the revision. A `done` of an older operator may be wrong. */
  isVerified: boolean;
  /** Another writer has replaced the revision in the values. */
  isDisplaced: boolean;
}

/** Reads the rollout record of a cluster; undefined if its values never named a policy. */
export function readRolloutRecord(observed: Observed): RolloutRecord | undefined {
  const { configMap, helmRelease, now, policy } = observed;
  const [last, ...earlier] = isObserver(observed)
    ? readReportEntries(observed)
    : readConfigMapEntries(observed);
  if (last === undefined) return undefined;
  const isDisplaced = last.hash !== getValuesHash(observed);
  // Without Cluster API the result can be read from the HelmRelease, so it is not recorded. Only a soak needs the time of the end.
  const isFluxOnly = !isObservable(observed) && (last.hash === NO_POLICY || !isManaged(observed));
  const isApplied =
    last.state === 'rolling' && isFluxOnly && !isDisplaced && !policy?.soakMs && hasFluxApplied(observed);
  return {
    ...last,
    ...(isApplied && {
      state: 'applied',
      sinceMs: helmRelease?.deployed?.timeMs ?? Math.min(last.sinceMs, now),
    }),
    earlier,
    stateBefore: isObserver(observed) ? inferStateBefore(observed, earlier[0]) : configMap?.stateBefore,
    isVerified:
      last.state === 'done' &&
      (isObserver(observed) ? isStillVerified(observed) : configMap?.verified === last.hash),
    isDisplaced,
  };
}

/** Returns the hash in the values, or `none`. */
export function getValuesHash(observed: Observed): string {
  return findDeployedRef(observed)?.hash ?? NO_POLICY;
}

/** Returns the entries as they are stored. Beside KCM, a record on the ConfigMap is a leftover that nobody updates. */
export function readStoredEntries(observed: Observed): readonly RolloutEntry[] {
  return (isObserver(observed) ? observed.report : observed.configMap)?.changes ?? [];
}

/** Returns the entries of a report, and a new one if KCM has written other values since. */
function readReportEntries(observed: Observed): readonly RolloutEntry[] {
  const stored = readStoredEntries(observed);
  const hash = getValuesHash(observed);
  if ((stored[0]?.hash ?? NO_POLICY) === hash) return stored;
  // A removal leaves no time in managedFields.
  const writtenMs = findWriteTimeMs(observed) ?? 0;
  return [{ hash, state: 'rolling', sinceMs: writtenMs > 0 ? writtenMs : observed.now }, ...stored];
}

function findWriteTimeMs({ helmRelease }: Observed): number | undefined {
  return helmRelease?.policyRefOwners.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
}

/** The operator sees KCM's write only afterwards, when the nodes may be changing already. So the previous rollout stands in for their health. */
function inferStateBefore(
  observed: Observed,
  previous: RolloutEntry | undefined,
): RolloutRecord['stateBefore'] {
  if (!isInstalled(observed) || observed.capiCluster?.isInitializing) return 'new';
  return previous === undefined || isFinished(previous.state) ? 'healthy' : 'unhealthy';
}

/** In two generations that the operator has missed, KCM may have rolled out another policy and then returned to this one. */
function isStillVerified({ helmRelease, report }: Observed): boolean {
  const { generation = 0, uid } = report?.verified ?? {};
  return helmRelease !== undefined && helmRelease.uid === uid && helmRelease.generation <= generation + 1;
}

/** Returns the stored entries, corrected for writes that were interrupted or that an older operator did not record. */
function readConfigMapEntries(observed: Observed): readonly RolloutEntry[] {
  const { configMap } = observed;
  const stored = configMap?.changes ?? [];
  const hash = getValuesHash(observed);
  if (stored[0]?.hash === hash) return stored;
  const isRemoved = (configMap?.releasedAt ?? configMap?.refusedBy) !== undefined;
  const intended = isRemoved ? NO_POLICY : configMap?.annotatedSha256?.slice(0, 8);
  if (stored.length === 0 || intended === hash) return withUnrecorded(observed, stored);
  const areValuesOurs = hasOwnHash(observed.helmRelease);
  if (!isValuesWritePending(observed) && !areValuesOurs) return stored;
  // The ConfigMap is written before the values, and this write of the values never happened.
  const earlier = stored.slice(1);
  // A reference that another writer removed was being restored, under its own entry.
  if (configMap?.reverts !== undefined && !areValuesOurs) return stored;
  return earlier[0]?.hash === hash ? earlier : withUnrecorded(observed, earlier);
}

/** Adds an entry for values that have none: another writer or an older operator wrote them, or the ConfigMap is lost. */
function withUnrecorded(observed: Observed, earlier: readonly RolloutEntry[]): readonly RolloutEntry[] {
  const { configMap, deployment, helmRelease, now } = observed;
  const hash = getValuesHash(observed);
  const writtenMs =
    hash === NO_POLICY ? configMap && parseReleasedAt(configMap, now) : findWriteTimeMs(observed);
  if (hash === NO_POLICY && writtenMs === undefined && earlier.length === 0) return [];
  // The first builds of version 0.1.0 kept no record, so their rollouts may have ended long ago.
  const isOld = configMap?.labelled && configMap.changes.length === 0 && configMap.stateBefore === undefined;
  const hasFailed = findAnnotatedRevision(observed, hash)?.halt?.cluster === deployment.name;
  const state = hasFailed ? 'failed' : isOld && helmRelease?.settled ? 'applied' : 'rolling';
  return [{ hash, state, sinceMs: writtenMs ?? now }, ...earlier];
}

/** Returns the kept revision with this hash in the cluster's namespace, if it has a halt or a canary. */
export function findAnnotatedRevision(
  { annotatedRevisions }: Observed,
  hash: string,
): StoredRevision | undefined {
  return annotatedRevisions?.find(({ sha256 }) => sha256.startsWith(hash));
}

/** Whether a halt names this cluster. One that was created again under the same name is another cluster. */
export function isBrokenBy({ configMap, deployment, helmRelease }: Observed, halt: Halt): boolean {
  const isSame = configMap?.before === undefined || configMap.before.uid === helmRelease?.uid;
  return halt.namespace === deployment.namespace && halt.cluster === deployment.name && isSame;
}

/** Returns the state of the HelmRelease before the operator's last write of the values. */
function readOwnWrite(observed: Observed): Pick<PolicyConfigMap, 'before' | 'release'> {
  return isObserver(observed) ? {} : (observed.configMap ?? {});
}

/** Whether Flux has applied the values that the operator wrote last, even if it is busy with a later change or suspended now. */
export function hasFluxApplied(observed: Observed): boolean {
  const { helmRelease } = observed;
  if (helmRelease === undefined || helmRelease.settled) return helmRelease !== undefined;
  const { attemptedGeneration, deployed, failure, generation, newest, uid } = helmRelease;
  if (deployed === undefined) return false;
  const isDeployed = newest?.isAttempt === true && newest.version === deployed.version;
  if (attemptedGeneration === generation && isDeployed && failure === undefined) return true;
  const { before, release } = readOwnWrite(observed);
  // The operator's own write made the generation after `before`.
  if (before?.uid !== uid || attemptedGeneration <= before.generation || generation === before.generation + 1)
    return false;
  if (release === undefined) return failure === undefined;
  return deployed.version > release.version && deployed.digest !== release.digest;
}

/** Whether Flux has failed with the current values, and has restored the release from before the operator's write. */
export function isRolledBack(observed: Observed): boolean {
  const { failure, isRemediated, newest, uid } = observed.helmRelease ?? {};
  if (failure === undefined || newest === undefined || newest.isAttempt) return false;
  const { before, release } = readOwnWrite(observed);
  if (release === undefined || before?.uid !== uid) return isRemediated === true;
  // If Flux was still working on earlier values at the time of the write, it rolls back to those, which have another digest.
  return newest.version > release.version && (newest.digest === release.digest || isRemediated === true);
}

/** Clocks of two replicas differ by less than this. */
const MAX_SKEW_MS = 5 * 60_000;

/**
 * Returns when the values stopped naming a ConfigMap, epoch milliseconds. Everybody who may write ConfigMaps can set the annotation, so
 * one that is not a time is ignored, and so is one in the future: it would keep the ConfigMap for ever.
 */
export function parseReleasedAt({ releasedAt }: PolicyConfigMap, now: number): number | undefined {
  const released = releasedAt === undefined ? Number.NaN : Date.parse(releasedAt);
  return Number.isNaN(released) || released > now + MAX_SKEW_MS ? undefined : released;
}
