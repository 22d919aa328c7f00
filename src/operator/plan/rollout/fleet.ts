import type { ReasonDoc } from '../../../api/reasons.ts';
import {
  getAcceptedPolicy,
  appliesPolicyRef,
  isObserver,
  determineOwnership,
} from '../state/deployed-state.ts';
import {
  isObservable,
  isApiServerLost,
  isInstalled,
  getReportedNodes,
  checkPolicyMounted,
  VISIBILITY,
  determineVisibility,
  type Visibility,
} from '../state/control-plane.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import { getPropagation } from '../status/policy-status.ts';
import type { Observed } from '../types.ts';
import { readRolloutRecord, getValuesHash, type RolloutRecord } from '../state/record.ts';

/** An installed cluster, as far as it decides when the others may change (ADR 7). */
export interface FleetMember {
  key: string;
  /** The uid of its HelmRelease. */
  uid: string;
  namespace: string;
  wave: number;
  /** The kind of its control plane; empty without Cluster API. */
  kind: string;
  visibility: Visibility;
  /** The revision that it should run; undefined while its policy is missing or invalid. */
  desired: string | undefined;
  /** It does not have the desired revision, and will get it without a person's help. */
  isWaiting: boolean;
  /** The revision in its record. */
  recorded: string;
  /** `stuck` only if the revision may still break it unseen by the others. */
  phase: 'rolling' | 'stuck' | 'failed' | 'ended';
  /** It takes one of the slots of `--max-concurrent-changes`. */
  takesSlot: boolean;
  /** The revisions that it has finished, and how much of that was seen. */
  finished: ReadonlyMap<string, Visibility>;
  /** Higher waves wait for it until this time, because it soaks or is busy. Epoch milliseconds. */
  holdsUntilMs: number | undefined;
  /** The revision whose values are being written now. */
  starting?: string;
}

/** The result of a cluster's last plan. */
export interface LastPlan {
  desired: string | undefined;
  waitsFor: ReasonDoc['waitsFor'];
  /** One roll deadline after its first plan for this revision, epoch milliseconds. */
  deadlineMs?: number;
}

/** Returns the hash that a cluster should run, or `none`; undefined while its policy is missing or invalid. */
export function getDesiredHash(observed: Pick<Observed, 'deployment' | 'policy'>): string | undefined {
  return observed.deployment.auditPolicy === undefined ? NO_POLICY : getAcceptedPolicy(observed)?.hash;
}

/** Describes a cluster for the others. Until it is planned for its desired revision, it counts as one that waits for its turn. */
export function toFleetMember(observed: Observed, lastPlan?: LastPlan): FleetMember | undefined {
  const { deployment, helmRelease } = observed;
  if (helmRelease === undefined || !isInstalled(observed) || isObserver(observed) || deployment.deleting)
    return undefined;
  const record = readRolloutRecord(observed);
  const desired = getDesiredHash(observed);
  const visibility = determineVisibility(observed);
  const { hash = NO_POLICY, stateBefore = isBeingRestored(observed) ? 'healthy' : undefined } = record ?? {};
  const state = record === undefined || !canRecordEnd(observed, record) ? 'applied' : record.state;
  const isRolling = state === 'rolling' && stateBefore !== 'new' && helmRelease.refusal === undefined;
  const isStuck = state === 'stuck' && stateBefore === 'healthy' && !hasWorkingNode(observed, hash);
  // Flux starts nothing by itself after it has given up.
  const hasGivenUp = helmRelease.failure !== undefined && !helmRelease.isRetried;
  const waitsFor = lastPlan !== undefined && lastPlan.desired === desired ? lastPlan.waitsFor : 'turn';
  const isDesired = desired === getValuesHash(observed);
  return {
    key: deployment.key,
    uid: helmRelease.uid,
    namespace: deployment.namespace,
    wave: deployment.wave,
    kind: observed.capiCluster?.controlPlane?.kind ?? '',
    visibility,
    desired,
    isWaiting: desired !== undefined && !isDesired && isTransient(observed, waitsFor, state === 'stuck'),
    recorded: hash,
    phase: isRolling
      ? 'rolling'
      : isStuck && isObservable(observed)
        ? 'stuck'
        : state === 'failed'
          ? state
          : 'ended',
    // A cluster that was broken before takes no slot, or it would block the correction of the others.
    takesSlot:
      (isRolling && (stateBefore === 'healthy' || hasSuperseded(record))) || (isStuck && !hasGivenUp),
    finished: listFinished(record, visibility),
    holdsUntilMs: isDesired ? findSoakEnd(observed, record) : findBusyEnd(observed, waitsFor, lastPlan),
  };
}

/** Whether a node has started with the revision, and none has failed to. The revision can then no longer break this cluster. */
function hasWorkingNode(observed: Observed, hash: string): boolean {
  return (
    !isApiServerLost(observed) &&
    getReportedNodes(observed)?.newNodes === 'ready' &&
    checkPolicyMounted(observed, hash) === 'reads'
  );
}

/** Whether the revision of a record replaced one that was still rolling out. */
export function hasSuperseded(record: RolloutRecord | undefined): boolean {
  return record?.earlier[0]?.state === 'rolling';
}

/** Whether the ConfigMap is deleted or has lost its label, and the next plan restores it. A rollout keeps its slot meanwhile. */
function isBeingRestored({ configMap, deployment, helmRelease, policy }: Observed): boolean {
  const isWritable = !deployment.paused && !deployment.dryRun && policy?.paused !== true;
  return configMap === undefined && isWritable && helmRelease !== undefined && appliesPolicyRef(helmRelease);
}

/** Whether the cluster has the operator's ConfigMap, or will get it back. Otherwise its rollout would never end for the others. */
function canRecordEnd(observed: Observed, { hash }: RolloutRecord): boolean {
  const { configMap, storedRevisions } = observed;
  if (configMap !== undefined) return determineOwnership(configMap, observed) === 'ours';
  return getDesiredHash(observed) === hash || storedRevisions.some((sha256) => sha256.startsWith(hash));
}

function isTransient(
  { deployment, policy }: Observed,
  waitsFor: LastPlan['waitsFor'],
  isStuck: boolean,
): boolean {
  if (waitsFor !== 'release') return waitsFor === 'turn' || (waitsFor === 'end' && !isStuck);
  // Once the annotation is removed, the cluster waits for its turn, even before it is planned again.
  const isHeld = policy !== undefined && (policy.paused || getPropagation(policy) === 'Hold');
  return !deployment.paused && !isHeld;
}

function listFinished(record: RolloutRecord | undefined, visibility: Visibility): Map<string, Visibility> {
  const finished = new Map<string, Visibility>();
  for (const entry of record ? [record, ...record.earlier] : []) {
    if (!isFinished(entry.state) || finished.get(entry.hash) === VISIBILITY.policy) continue;
    const isConfirmed = entry === record ? record.isVerified : entry.state === 'done';
    const seen = visibility === VISIBILITY.flux ? visibility : VISIBILITY.health;
    finished.set(entry.hash, isConfirmed ? VISIBILITY.policy : seen);
  }
  return finished;
}

/** Returns until when a cluster must run its new revision before higher waves start; undefined if that is over, or was never asked. */
export function findSoakEnd(
  { now, policy }: Observed,
  record: RolloutRecord | undefined,
): number | undefined {
  if (!policy?.soakMs || record === undefined || !isFinished(record.state)) return undefined;
  if (record.stateBefore === undefined || record.stateBefore === 'new') return undefined;
  const untilMs = record.sinceMs + policy.soakMs;
  return now < untilMs ? untilMs : undefined;
}

/** A first wave that is busy for a short time must not make a later wave the canary, and a long wait must not stop the fleet. */
function findBusyEnd(
  { now }: Observed,
  waitsFor: LastPlan['waitsFor'],
  lastPlan?: LastPlan,
): number | undefined {
  const { deadlineMs = now } = lastPlan ?? {};
  return waitsFor === 'cluster' && now < deadlineMs ? deadlineMs : undefined;
}

/** Returns every revision whose summary depends on a member. */
export function listMemberRevisions({ desired, finished, recorded, starting }: FleetMember): Set<string> {
  return new Set([desired, recorded, starting, ...finished.keys()].filter((hash) => hash !== undefined));
}
