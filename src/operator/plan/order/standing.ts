import { DEFAULT_SETTINGS } from '../defaults.ts';
import { checkPolicyMounted } from '../facts/control-plane.ts';
import { appliesPolicyRef, getDesiredHash } from '../facts/deployed-state.ts';
import type { ClusterFacts } from '../facts/facts.ts';
import type { RolloutRecord } from '../facts/record.ts';
import { getPropagation } from '../objects/audit-policy.ts';
import { isFinished } from '../objects/changes.ts';
import { deriveSignals } from '../progress/signals.ts';

/** What the current process remembers about a cluster, besides its last plan. */
export interface MemberMemory {
  /** When `describeIntent` last changed, or the process started, in epoch milliseconds. */
  intentSinceMs?: number;
  /** True if the cluster's reconciles have been failing for the whole rollout deadline. No other cluster waits for it any longer. */
  isUnreachable?: boolean;
  rollDeadlineMs?: number;
}

/** What a cluster's latest rollout means for the other clusters. */
interface Standing {
  phase: 'rolling' | 'stuck' | 'failed' | 'ended';
  takesSlot: boolean;
  /** True if no other cluster should wait for the change that is queued behind this rollout. */
  mayNeverEnd?: true;
  /** When a rollout whose record is lost counts as stuck. */
  lostUntilMs?: number | undefined;
}

const ENDED: Standing = { phase: 'ended', takesSlot: false };
const FAILED: Standing = { phase: 'failed', takesSlot: false };
const PASSED_OVER: Standing = { ...ENDED, mayNeverEnd: true };

export function classifyRollout(facts: ClusterFacts, memory: MemberMemory): Standing {
  const { record } = facts;
  if (record === undefined) return ENDED;
  if (!canRecordResult(facts, record)) return PASSED_OVER;
  if (record.phase === 'failed') return FAILED;
  if (record.phase === 'stuck') return classifyOverdue(facts, record, memory);
  if (record.phase === 'rolling') return classifyRolling(facts, record, memory);
  return ENDED;
}

function classifyRolling(facts: ClusterFacts, record: RolloutRecord, memory: MemberMemory): Standing {
  // The operator cannot record a missed deadline if its writes fail, or if a pause keeps it from restoring the ConfigMap.
  const lostUntilMs = findLostRecordDeadline(facts, memory);
  if (memory.isUnreachable || facts.now >= (lostUntilMs ?? Infinity))
    return classifyOverdue(facts, record, memory);

  const replacesNoNode = record.stateBefore === 'new' || facts.target?.flux.schemaError !== undefined;
  if (replacesNoNode) return ENDED;

  // A cluster that was already broken does not take a rollout slot, or it would keep the fix from reaching other clusters.
  const wasHealthy =
    record.stateBefore === undefined ? isBeingRestored(facts) : record.stateBefore === 'healthy';
  return { phase: 'rolling', takesSlot: wasHealthy || hasSuperseded(record), lostUntilMs };
}

function classifyOverdue(
  facts: ClusterFacts,
  record: RolloutRecord,
  { isUnreachable }: MemberMemory,
): Standing {
  const testsRevision = record.stateBefore === 'healthy' || isRepeatedAttempt(record);
  // A broken cluster stays the canary of its fix, or each attempt would break another cluster.
  const isRepair = record.stateBefore === 'unhealthy';
  if (!(testsRevision || isRepair) || !mayBeBroken(facts, record.hash)) return PASSED_OVER;
  return {
    phase: 'stuck',
    takesSlot: testsRevision && !isUnreachable && !isSick(facts, record),
    mayNeverEnd: true,
  };
}

function findLostRecordDeadline(
  facts: ClusterFacts,
  { intentSinceMs = 0, rollDeadlineMs = DEFAULT_SETTINGS.rollDeadlineMs }: MemberMemory,
): number | undefined {
  if (facts.configMap !== undefined || isBeingRestored(facts)) return undefined;
  return intentSinceMs + rollDeadlineMs;
}

/** A cluster that returns to a revision that it has never finished may be unhealthy because of that revision. */
function isRepeatedAttempt({ earlier, hash }: RolloutRecord): boolean {
  const attempts = earlier.filter((entry) => entry.hash === hash);
  return attempts.length > 0 && !attempts.some(({ phase }) => isFinished(phase));
}

/** A revision has not broken a cluster if all nodes that booted with it are ready. */
function mayBeBroken({ controlPlane }: ClusterFacts, hash: string): boolean {
  const { newNodes } = controlPlane.nodes ?? {};
  return (
    controlPlane.isApiServerLost || newNodes !== 'ready' || checkPolicyMounted(controlPlane, hash) !== 'reads'
  );
}

/**
 * Reports whether a stuck cluster shows a problem of its own, and therefore frees its slot. Without such a problem, Flux or the provider is
 * down. Freeing the slot would then queue the change on the whole fleet, and all clusters would roll together when that controller returns.
 */
function isSick(facts: ClusterFacts, record: RolloutRecord): boolean {
  const { controlPlane, controlPlaneStatus, target } = facts;
  const { isUnanswered, missingPermission, nodes } = controlPlaneStatus ?? {};
  const { failure, isAwaitingPolicy, isRetried, waitsFor } = target ?? {};
  const { isTimeout, suspended } = target?.flux ?? {};
  const { healthProblem, isApiServerDown, pausedObject } = controlPlane;
  const isTargetFailing = failure !== undefined && !(isRetried && isTimeout);
  return [
    healthProblem !== undefined && !mayBeResuming(facts, record),
    isApiServerDown,
    pausedObject,
    isUnanswered,
    missingPermission,
    nodes === 'silent',
    suspended,
    waitsFor,
    isAwaitingPolicy,
    isTargetFailing,
  ].some(Boolean);
}

/** When a provider returns, the Cluster shows its first new Machine as a health problem before the record is `rolling` again. */
function mayBeResuming(facts: ClusterFacts, record: RolloutRecord): boolean {
  const { nodes, spec } = deriveSignals(facts, record, DEFAULT_SETTINGS);
  return spec !== 'other' && (nodes === 'unchanged' || nodes === 'changing');
}

/** Reports whether the latest rollout replaced one that was still in progress. */
export function hasSuperseded(record: RolloutRecord | undefined): boolean {
  return record?.earlier[0]?.phase === 'rolling';
}

export function isHeldBack({ deployment, policy }: ClusterFacts): boolean {
  if (deployment.paused) return true;
  if (policy === undefined) return false;
  return policy.paused || getPropagation(policy) === 'Hold' || policy.copiedFrom?.isUnreadable === true;
}

export function isWritable({ deployment, policy }: ClusterFacts): boolean {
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
