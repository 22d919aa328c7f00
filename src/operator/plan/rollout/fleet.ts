import type { ReasonDoc } from '../../../api/reasons.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import { checkPolicyMounted, OBSERVABILITY, type Observability } from '../state/control-plane.ts';
import { getAcceptedPolicy, appliesPolicyRef } from '../state/deployed-state.ts';
import { deriveFacts, type ClusterFacts } from '../state/facts.ts';
import type { RolloutRecord } from '../state/record.ts';
import { getPropagation } from '../status/policy-status.ts';
import type { Observed } from '../types.ts';

/** The parts of an installed cluster's state that affect when other clusters can start their rollouts (ADR 7). */
export interface FleetMember {
  key: string;
  /** The uid of the cluster's HelmRelease. */
  uid: string;
  namespace: string;
  wave: number;
  /** The control-plane kind, or an empty string if the cluster does not use Cluster API. */
  kind: string;
  visibility: Observability;
  /** The hash that the cluster should run. Undefined while its policy is missing or invalid. */
  desired: string | undefined;
  /** True if the cluster does not have the desired revision yet, but will receive it automatically. */
  isWaiting: boolean;
  /** The hash of the cluster's most recent rollout. */
  recorded: string;
  /** A stuck rollout is only reported as `stuck` if the revision could still break this cluster without the other clusters noticing. */
  phase: 'rolling' | 'stuck' | 'failed' | 'ended';
  /** True if the cluster counts towards `--max-concurrent-changes`. */
  takesSlot: boolean;
  /** The revisions that the cluster has finished rolling out, each with the level of observability that its rollout had. */
  finished: ReadonlyMap<string, Observability>;
  /** Later waves must wait until this time (epoch milliseconds), because this cluster is busy or still in its soak time. */
  holdsUntilMs: number | undefined;
  /** The hash that is currently being written to the values. */
  starting?: string;
}

export interface LastPlan {
  desired: string | undefined;
  waitsFor: ReasonDoc['waitsFor'];
  /** When the cluster was first reconciled with this revision, plus the rollout deadline, in epoch milliseconds. */
  deadlineMs?: number;
}

/** Returns the hash that a cluster should run, or `none`. Returns undefined while the policy is missing or invalid. */
export function getDesiredHash(observed: Pick<Observed, 'deployment' | 'policy'>): string | undefined {
  return observed.deployment.auditPolicy === undefined ? NO_POLICY : getAcceptedPolicy(observed)?.hash;
}

/** Summarizes a cluster for fleet-wide decisions. A cluster is treated as queued until it is reconciled with its desired revision. */
export function toFleetMember(observed: Observed, lastPlan?: LastPlan): FleetMember | undefined {
  const facts = deriveFacts(observed);
  const { controlPlane, deployment, helmRelease, record } = facts;
  if (helmRelease === undefined || !facts.isInstalled || facts.isObserver || deployment.deleting)
    return undefined;
  const desired = getDesiredHash(facts);
  const { visibility } = controlPlane;
  const { hash = NO_POLICY, stateBefore = isBeingRestored(facts) ? 'healthy' : undefined } = record ?? {};
  const state = record === undefined || !canRecordResult(facts, record) ? 'applied' : record.state;
  const isRolling = state === 'rolling' && stateBefore !== 'new' && helmRelease.schemaError === undefined;
  const isStuck = state === 'stuck' && stateBefore === 'healthy' && !hasWorkingNode(facts, hash);
  // Flux stops trying once it has exhausted its retries.
  const hasGivenUp = helmRelease.failure !== undefined && !helmRelease.isRetried;
  const waitsFor = lastPlan !== undefined && lastPlan.desired === desired ? lastPlan.waitsFor : 'turn';
  const isDesired = desired === facts.valuesHash;
  return {
    key: deployment.key,
    uid: helmRelease.uid,
    namespace: deployment.namespace,
    wave: deployment.wave,
    kind: facts.capiCluster?.controlPlane?.kind ?? '',
    visibility,
    desired,
    isWaiting: desired !== undefined && !isDesired && isTransient(facts, waitsFor, state === 'stuck'),
    recorded: hash,
    phase: isRolling
      ? 'rolling'
      : isStuck && controlPlane.isObservable
        ? 'stuck'
        : state === 'failed'
          ? state
          : 'ended',
    // A cluster that was already broken does not take a rollout slot, or it would keep the fix from reaching other clusters.
    takesSlot:
      (isRolling && (stateBefore === 'healthy' || hasSuperseded(record))) || (isStuck && !hasGivenUp),
    finished: listFinished(record, visibility),
    holdsUntilMs: isDesired ? findSoakEnd(facts) : findBusyDeadline(facts, waitsFor, lastPlan),
  };
}

/** Reports whether the revision is safe for this cluster, meaning that at least one node has started with it and none has failed. */
function hasWorkingNode({ controlPlane }: ClusterFacts, hash: string): boolean {
  if (controlPlane.isApiServerLost || controlPlane.nodes?.newNodes !== 'ready') return false;
  return checkPolicyMounted(controlPlane, hash) === 'reads';
}

/** Reports whether the latest rollout replaced one that was still in progress. */
export function hasSuperseded(record: RolloutRecord | undefined): boolean {
  return record?.earlier[0]?.state === 'rolling';
}

/** Reports whether the next plan will restore a deleted or unlabelled ConfigMap. The cluster keeps its rollout slot until then. */
function isBeingRestored({ configMap, deployment, helmRelease, policy }: ClusterFacts): boolean {
  const isWritable = !deployment.paused && !deployment.dryRun && policy?.paused !== true;
  return configMap === undefined && isWritable && helmRelease !== undefined && appliesPolicyRef(helmRelease);
}

/** The rollout result is stored on the ConfigMap. If the ConfigMap cannot be restored, other clusters would wait for it forever. */
function canRecordResult(facts: ClusterFacts, { hash }: RolloutRecord): boolean {
  const { configMap, storedRevisions } = facts;
  if (configMap !== undefined) return facts.ownership === 'ours';
  return getDesiredHash(facts) === hash || storedRevisions.some((sha256) => sha256.startsWith(hash));
}

function isTransient(
  { deployment, policy }: ClusterFacts,
  waitsFor: LastPlan['waitsFor'],
  isStuck: boolean,
): boolean {
  if (waitsFor !== 'release') return waitsFor === 'turn' || (waitsFor === 'end' && !isStuck);
  // Once the pause or hold annotation is removed, the cluster counts as queued, even before its next reconcile.
  const isHeld = policy !== undefined && (policy.paused || getPropagation(policy) === 'Hold');
  return !deployment.paused && !isHeld;
}

function listFinished(
  record: RolloutRecord | undefined,
  visibility: Observability,
): Map<string, Observability> {
  const finished = new Map<string, Observability>();
  for (const entry of record ? [record, ...record.earlier] : []) {
    if (!isFinished(entry.state) || finished.get(entry.hash) === OBSERVABILITY.policy) continue;
    const isConfirmed = entry === record ? record.isVerified : entry.state === 'done';
    const unconfirmed = visibility === OBSERVABILITY.flux ? visibility : OBSERVABILITY.health;
    finished.set(entry.hash, isConfirmed ? OBSERVABILITY.policy : unconfirmed);
  }
  return finished;
}

/** Returns the time at which the cluster's soak time ends and later waves can start, or undefined if no soak time is running. */
export function findSoakEnd({ now, policy, record }: ClusterFacts): number | undefined {
  if (!policy?.soakMs || record === undefined || !isFinished(record.state)) return undefined;
  if (record.stateBefore === undefined || record.stateBefore === 'new') return undefined;
  const untilMs = record.sinceMs + policy.soakMs;
  return now < untilMs ? untilMs : undefined;
}

/** Later waves wait for a busy cluster, so that the canary comes from the earliest wave. A deadline keeps the fleet from stalling. */
function findBusyDeadline(
  { now }: ClusterFacts,
  waitsFor: LastPlan['waitsFor'],
  lastPlan?: LastPlan,
): number | undefined {
  const { deadlineMs = now } = lastPlan ?? {};
  return waitsFor === 'cluster' && now < deadlineMs ? deadlineMs : undefined;
}

export function listMemberRevisions({ desired, finished, recorded, starting }: FleetMember): Set<string> {
  return new Set([desired, recorded, starting, ...finished.keys()].filter((hash) => hash !== undefined));
}
