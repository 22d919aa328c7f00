import { DEFAULT_SETTINGS } from '../defaults.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import { checkPolicyMounted, OBSERVABILITY, type Observability } from '../state/control-plane.ts';
import { getAcceptedPolicy, appliesPolicyRef } from '../state/deployed-state.ts';
import { deriveFacts, type ClusterFacts } from '../state/facts.ts';
import type { RolloutRecord } from '../state/record.ts';
import { getPropagation } from '../status/policy-status.ts';
import type { Observed } from '../types.ts';
import { findTestState, type TestState } from './test-state.ts';
import { getDecisiveWait, isQueued, type LastPlan, type WaitsFor } from './waits.ts';
import { findGateHold, findSoakHold, type WaveHold } from './wave-hold.ts';

/** The parts of an installed cluster's state that affect when other clusters can start their rollouts (ADR 7). */
export interface FleetMember extends WaveHold {
  key: string;
  /** The uid of the cluster's HelmRelease. */
  uid: string;
  namespace: string;
  wave: number;
  /** The control-plane kind, or an empty string if the cluster does not use Cluster API. */
  kind: string;
  /** The cluster's ClusterClass, and the hash that this class could not apply here. */
  classKey?: string | undefined;
  rejected?: string | undefined;
  observability: Observability;
  /** The hash that the cluster should run. Undefined while its policy is missing or invalid. */
  desired: string | undefined;
  /** True if the cluster does not have the desired revision yet, but will receive it automatically. */
  isWaiting: boolean;
  /** The hash of the cluster's most recent rollout. */
  recorded: string;
  /** A stuck rollout is only reported as `stuck` if the revision may have broken this cluster without the other clusters noticing. */
  phase: 'rolling' | 'stuck' | 'failed' | 'ended';
  /** True if the cluster counts towards `--max-concurrent-changes`. */
  takesSlot: boolean;
  /** The revisions that the cluster has finished rolling out, each with the level of observability that its rollout had. */
  finished: ReadonlyMap<string, Observability>;
  /** Set once the most recent rollout has finished. `down` means that Cluster API reports an outage of the API server. */
  runs?: 'up' | 'down';
  /** True if the desired revision was written to this cluster before. */
  hasTried?: boolean;
  test?: TestState | undefined;
  /** The hash that is currently being written to the values. */
  starting?: string;
}

/** What the current process remembers about a cluster, besides its last plan. */
export interface MemberHistory {
  /** When `describeIntent` last changed, or the process started, in epoch milliseconds. */
  intentSinceMs?: number;
  /** True if the cluster's reconciles have been failing for the whole rollout deadline. No other cluster waits for it any longer. */
  isUnreachable?: boolean;
  rollDeadlineMs?: number;
}

/** Summarizes the settings with which a user can make a change due. */
export function describeIntent(observed: Observed): string {
  const { deployment, target, policy } = observed;
  const isHeld =
    deployment.paused || deployment.dryRun || target?.flux.suspended === true || policy?.paused === true;
  return [
    getDesiredHash(observed),
    deployment.wave,
    isHeld,
    policy?.propagation,
    policy?.copiedFrom?.isUnreadable,
  ].join();
}

/** Returns the hash that a cluster should run, or `none`. Returns undefined while the policy is missing or invalid. */
export function getDesiredHash(observed: Pick<Observed, 'deployment' | 'policy'>): string | undefined {
  return observed.deployment.auditPolicy === undefined ? NO_POLICY : getAcceptedPolicy(observed)?.hash;
}

/** Summarizes a cluster for fleet-wide decisions. A cluster is treated as queued until it is reconciled with its desired revision. */
export function toFleetMember(
  observed: Observed,
  lastPlan?: LastPlan,
  history: MemberHistory = {},
): FleetMember | undefined {
  const {
    intentSinceMs = 0,
    isUnreachable = false,
    rollDeadlineMs = DEFAULT_SETTINGS.rollDeadlineMs,
  } = history;
  const facts = deriveFacts(observed);
  const { controlPlane, deployment, target, record } = facts;
  if (target === undefined || !facts.isInstalled || facts.isObserver || deployment.deleting) return undefined;
  const desired = getDesiredHash(facts);
  const { observability } = controlPlane;
  const { hash = NO_POLICY, stateBefore = isBeingRestored(facts) ? 'healthy' : undefined } = record ?? {};
  const isUntracked = record !== undefined && !canRecordResult(facts, record);
  const stored = record === undefined || isUntracked ? 'applied' : record.phase;
  // The operator cannot record a missed deadline if its writes fail, or if a pause keeps it from restoring the ConfigMap.
  const isRecordLost = stored === 'rolling' && facts.configMap === undefined && !isBeingRestored(facts);
  const lostUntilMs = isRecordLost ? intentSinceMs + rollDeadlineMs : undefined;
  const isOverdue = isUnreachable || facts.now >= (lostUntilMs ?? Infinity);
  const state = isOverdue && stored === 'rolling' ? 'stuck' : stored;
  const isRolling = state === 'rolling' && stateBefore !== 'new' && target.flux.schemaError === undefined;
  const isTest = record !== undefined && (record.stateBefore === 'healthy' || isRepeatedAttempt(record));
  const isStuck = state === 'stuck' && isTest && mayBeBroken(facts, hash);
  const plan = lastPlan?.desired === desired && !isUnreachable ? lastPlan : undefined;
  const waitsFor = plan || isUnreachable ? getDecisiveWait(plan?.gates) : 'turn';
  const isDesired = desired === facts.valuesHash;
  const hold = isDesired
    ? findSoakHold(facts, intentSinceMs, rollDeadlineMs)
    : plan && findGateHold(facts, plan);
  return {
    key: deployment.key,
    uid: target.uid,
    namespace: deployment.namespace,
    wave: deployment.wave,
    kind: facts.capiCluster?.controlPlane?.kind ?? '',
    classKey: facts.capiCluster?.classKey,
    // A cluster that cannot end its record would keep the class waiting after a fix.
    rejected: isWritable(facts) ? facts.configMap?.classError?.hash : undefined,
    observability,
    desired,
    isWaiting:
      desired !== undefined && !isDesired && isTransient(facts, waitsFor, state === 'stuck' || isUntracked),
    recorded: hash,
    phase: isRolling ? 'rolling' : isStuck ? 'stuck' : state === 'failed' ? state : 'ended',
    // A cluster that was already broken does not take a rollout slot, or it would keep the fix from reaching other clusters.
    takesSlot:
      (isRolling && (stateBefore === 'healthy' || hasSuperseded(record))) ||
      (isStuck && !isUnreachable && !isSick(facts)),
    finished: listFinished(record, observability),
    ...(record && isFinished(record.phase) && { runs: controlPlane.isApiServerDown ? 'down' : 'up' }),
    hasTried: desired === hash || record?.earlier.some((entry) => entry.hash === desired) === true,
    test: findTestState(facts, { hold, isReconciled: lastPlan !== undefined, isRolling }),
    ...hold,
    ...(isRolling && lostUntilMs !== undefined && { holdsUntilMs: lostUntilMs }),
  };
}

/** A cluster that returns to a revision that it has never finished may be unhealthy because of that revision. */
export function isRepeatedAttempt({ earlier, hash }: RolloutRecord): boolean {
  const attempts = earlier.filter((entry) => entry.hash === hash);
  return attempts.length > 0 && !attempts.some(({ phase }) => isFinished(phase));
}

/** A revision has not broken a cluster if all nodes that booted with it are ready, or if its first Machine has no host. */
function mayBeBroken({ controlPlane }: ClusterFacts, hash: string): boolean {
  const { newNodes, waitsFor } = controlPlane.nodes ?? {};
  if (newNodes === 'none' && waitsFor?.state === 'provisioning') return false;
  return (
    controlPlane.isApiServerLost || newNodes !== 'ready' || checkPolicyMounted(controlPlane, hash) !== 'reads'
  );
}

/**
 * Reports whether a stuck cluster shows a problem of its own, and therefore frees its slot. Without such a problem, Flux or the provider is
 * down. Freeing the slot would then queue the change on the whole fleet, and all clusters would roll together when that controller returns.
 */
function isSick({ controlPlane, controlPlaneStatus, target }: ClusterFacts): boolean {
  const { isUnanswered, missingPermission, nodes } = controlPlaneStatus ?? {};
  const { failure, isRetried, waitsFor } = target ?? {};
  const { isTimeout, suspended } = target?.flux ?? {};
  const { healthProblem, isApiServerDown, pausedObject } = controlPlane;
  const isTargetFailing = failure !== undefined && !(isRetried && isTimeout);
  return [
    healthProblem,
    isApiServerDown,
    pausedObject,
    isUnanswered,
    missingPermission,
    nodes === 'silent',
    suspended,
    waitsFor,
    isTargetFailing,
  ].some(Boolean);
}

/** Reports whether the latest rollout replaced one that was still in progress. */
export function hasSuperseded(record: RolloutRecord | undefined): boolean {
  return record?.earlier[0]?.phase === 'rolling';
}

function isWritable({ deployment, policy }: ClusterFacts): boolean {
  return !deployment.paused && !deployment.dryRun && policy?.paused !== true;
}

/** Reports whether the next plan will restore a deleted or unlabelled ConfigMap. The cluster keeps its rollout slot until then. */
function isBeingRestored(facts: ClusterFacts): boolean {
  const { configMap, target } = facts;
  return configMap === undefined && isWritable(facts) && target !== undefined && appliesPolicyRef(target);
}

/** The rollout result is stored on the ConfigMap. If the ConfigMap cannot be restored, other clusters would wait for it forever. */
function canRecordResult(facts: ClusterFacts, { hash }: RolloutRecord): boolean {
  const { configMap, storedRevisions } = facts;
  if (configMap !== undefined) return facts.ownership === 'ours';
  return getDesiredHash(facts) === hash || storedRevisions.some((sha256) => sha256.startsWith(hash));
}

function isTransient(
  { deployment, policy }: ClusterFacts,
  waitsFor: WaitsFor,
  mayNeverEnd: boolean,
): boolean {
  if (waitsFor !== 'release') return isQueued(waitsFor) || (waitsFor === 'end' && !mayNeverEnd);
  // Once the pause or hold annotation is removed, the cluster counts as queued, even before its next reconcile.
  const isHeld = policy !== undefined && (policy.paused || getPropagation(policy) === 'Hold');
  return !deployment.paused && !isHeld && !policy?.copiedFrom?.isUnreadable;
}

function listFinished(
  record: RolloutRecord | undefined,
  observability: Observability,
): Map<string, Observability> {
  const finished = new Map<string, Observability>();
  for (const entry of record ? [record, ...record.earlier] : []) {
    if (!isFinished(entry.phase) || finished.get(entry.hash) === OBSERVABILITY.policy) continue;
    const isConfirmed = entry === record ? record.isVerified : entry.phase === 'done';
    const unconfirmed = observability === OBSERVABILITY.flux ? observability : OBSERVABILITY.health;
    finished.set(entry.hash, isConfirmed ? OBSERVABILITY.policy : unconfirmed);
  }
  return finished;
}

export function listMemberRevisions(member: FleetMember): Set<string> {
  const { desired, finished, recorded, rejected, starting } = member;
  const hashes = [desired, recorded, rejected, starting, ...finished.keys()];
  return new Set(hashes.filter((hash) => hash !== undefined));
}
