import type { Assessment } from '../state/assess.ts';
import {
  canBeSeen,
  healthProblem,
  isInstalled,
  isManaged,
  mayHaveFailedNode,
  nodesOf,
  readingOf,
} from '../state/control-plane.ts';
import { controlPlaneNumber, sentences, unreadableWave } from '../messages.ts';
import { durationText } from '../../../text/format.ts';
import { isOpen, NO_POLICY } from '../objects/changes.ts';
import { ELSEWHERE, HIDDEN_CLUSTER } from '../objects/revision.ts';
import { propagationOf } from '../status/policy-status.ts';
import { changeNowCommand, rollbackCommand } from '../rollout/commands.ts';
import { isReplacing } from '../rollout/observation.ts';
import { isBrokenBy } from '../rollout/record.ts';
import { correctionAdvice } from '../rollout/condition.ts';
import { isSuspect } from '../rollout/summary.ts';
import { findEndangeredHash } from '../state/recreated-release.ts';
import type { FailedCheck, PlanSettings } from '../types.ts';
import {
  inProgress,
  unread,
  notConsumed,
  unhealthy,
  idle,
  releaseNotReady,
  singleNode,
} from './readiness-rules.ts';
import { type Change, isForced, named, changeNowAdvice } from './change.ts';

type Rule = (cluster: Assessment, change: Change) => FailedCheck | 'passes' | undefined;

/**
 * Read from the top (ADR 7): the first rule that gives an answer decides. `passes` means that the change starts now.
 */
const RULES: readonly Rule[] = [
  forced, // A user has set annotation change-now.
  managed, // The provider of a managed control plane ignores the values.
  wouldBeUnaudited, // A proven revision is better than no policy, even if it is halted.
  halted, // The revision is known to break clusters.
  notInstalled, // No control plane could roll yet.
  broken, // A broken cluster needs the correction.
  obstructed, // An obstacle may hide that the last revision broke it.
  reapplied, // Another writer has removed this very revision.
  superseding, // A node that does not start must not delay the correction.
  inProgress, // Two changes at once cannot be told apart.
  unread, // Nothing is known about its health.
  notConsumed, // New machines would not read it.
  unhealthy, // A rollout could break the rest.
  singleNode, // A rollout can destroy etcd.
  idle, // The values would wait there, and start at a time that nobody chose.
  releaseNotReady, // Flux' result would say nothing about the revision.
  immediate, // The policy has propagation Immediate.
  behindOthers, // Lower waves and the canary are there to find faults.
  queued, // A fault that shows only after a while must not reach the whole fleet.
];

/** Explains why a change must wait; undefined if it may start. */
export function changeMustWait(cluster: Assessment, change: Change): FailedCheck | undefined {
  for (const rule of RULES) {
    const answer = rule(cluster, change);
    if (answer !== undefined) return answer === 'passes' ? undefined : answer;
  }
  return undefined;
}

function forced(cluster: Assessment, change: Change): 'passes' | undefined {
  return isForced(cluster, change) ? 'passes' : undefined;
}

/** The message does not suggest change-now, which would only write values that the control plane ignores. */
function managed(cluster: Assessment, { hash }: Change): FailedCheck | 'passes' | undefined {
  const reading = isManaged(cluster) ? readingOf(cluster, hash) : undefined;
  if (typeof reading !== 'object') return undefined;
  return hash === NO_POLICY ? 'passes' : { reason: 'NotConsumed', message: reading.missing };
}

/** A HelmRelease that was created again has lost the recorded revision, so that is not being installed. */
function notInstalled(cluster: Assessment): 'passes' | undefined {
  const { phase, record } = cluster.rollout;
  return !isInstalled(cluster) && (phase !== 'rolling' || record?.isDisplaced) ? 'passes' : undefined;
}

/** The cluster is being installed, or Flux is about to replace its nodes with ones that have no policy. */
function wouldBeUnaudited(cluster: Assessment): 'passes' | undefined {
  const { fleet, reverted, rollout } = cluster;
  const isNew = !isInstalled(cluster) && rollout.record === undefined;
  const hasNoOther = reverted === undefined && (isNew || findEndangeredHash(cluster) !== undefined);
  return hasNoOther && fleet?.desired?.isPromoted ? 'passes' : undefined;
}

/** A halt outlives the broken cluster, which may have another revision by now, and then try this one again. */
function halted(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { deployment, fleet, rollout } = cluster;
  const { halt } = fleet?.desired ?? {};
  if (halt === undefined) return undefined;
  if (isBrokenBy(cluster, halt) && rollout.changes.some(({ hash }) => hash === change.hash)) return undefined;
  // Tenants must not learn names or texts of other namespaces.
  const isOwn = halt.namespace === deployment.namespace && halt.cluster !== ELSEWHERE;
  const isUnaudited =
    (cluster.deployed ?? cluster.reverted ?? cluster.evidence?.controlPlane?.policyFile) === undefined;
  // Flux may install a new cluster before the operator has seen it.
  const isNew = isUnaudited && (cluster.capiCluster?.createdMs ?? 0) > (halt.sinceMs ?? Infinity);
  if (isNew && fleet?.desired?.isPromoted) return undefined;
  return {
    reason: 'ChangeHalted',
    message: sentences(
      `${named(change)} is halted, because it broke ${isOwn ? `cluster "${halt.cluster}" (${halt.error})` : HIDDEN_CLUSTER}.`,
      isUnaudited ? 'This cluster has no audit policy, so it records nothing.' : undefined,
      describeRollback(cluster, change) ?? correctionAdvice(cluster),
      `If the policy was not the cause, end the halt: repair that cluster, or retry here with ${changeNowCommand(deployment, change.hash)}.`,
    ),
    event: 'ChangeHalted',
  };
}

/** Says how to restore the revision that this cluster runs. Undefined unless it is a stored, working revision of the same, editable policy. */
function describeRollback(cluster: Assessment, { policy }: Change): string | undefined {
  const { arePoliciesImmutable, configMap, fleet, keptRevisions, rollout } = cluster;
  const { record, phase } = rollout;
  if (policy === undefined || arePoliciesImmutable || configMap?.policy !== policy.name) return undefined;
  if (record === undefined || isOpen(phase) || phase === 'failed' || fleet?.recorded?.halt !== undefined)
    return undefined;
  const sha256 = keptRevisions.find((stored) => stored.startsWith(record.hash));
  return (
    sha256 &&
    `To go back to revision ${record.hash}, revert the commit if the policy is in Git. Otherwise run ${rollbackCommand(policy, sha256)}.`
  );
}

/** A broken cluster takes any revision that has not broken another one. Once it is healthy again, the other rules apply. */
function broken(cluster: Assessment): 'passes' | undefined {
  const { fleet, helmRelease, rollout } = cluster;
  const { nodes, phase, record } = rollout;
  const isUnhealthy = healthProblem(cluster) !== undefined || nodes === 'down';
  const isBroken =
    (phase === 'failed' && (isUnhealthy || nodes === 'unreported' || !canBeSeen(cluster))) ||
    (isUnhealthy && fleet?.recorded?.halt !== undefined && !isOpen(phase)) ||
    nodes === 'blocked' ||
    // The policy itself may keep a new cluster from starting.
    (phase === 'stuck' && record?.stateBefore === 'new') ||
    // Without Cluster API, a failure in Flux is the only evidence of a broken cluster.
    (isOpen(phase) && helmRelease?.failure !== undefined && !canBeSeen(cluster));
  return isBroken ? 'passes' : undefined;
}

/** A stuck cluster would be a poor canary, so it gets a possible fix once that is promoted, or if no other cluster could promote it. */
function obstructed(cluster: Assessment): 'passes' | undefined {
  const { fleet, rollout } = cluster;
  if (rollout.phase !== 'stuck' || rollout.nodes !== 'obstructed') return undefined;
  const mayNeedFix = isSuspect(fleet?.recorded) || mayHaveFailedNode(cluster);
  return mayNeedFix && (fleet?.desired?.isPromoted || fleet?.desired?.hasCandidate === false)
    ? 'passes'
    : undefined;
}

function reapplied({ reverted, rollout }: Assessment, { hash }: Change): 'passes' | undefined {
  const last = rollout.changes.find((entry) => entry.hash === hash);
  const isFree = rollout.record?.hash === hash || !isOpen(rollout.phase);
  return reverted?.sha256.startsWith(hash) && last && last.state !== 'failed' && isFree
    ? 'passes'
    : undefined;
}

/** A single node is never ready while it is replaced, so there the rollout in progress ends first. */
function superseding(cluster: Assessment): 'passes' | undefined {
  const { capiCluster, fleet, rollout } = cluster;
  if (rollout.phase !== 'rolling' || !isReplacing(rollout) || controlPlaneNumber(cluster) === 1)
    return undefined;
  if (rollout.spec === 'other' || !isSuspect(fleet?.recorded)) return undefined;
  const nodes = nodesOf(cluster);
  const isUnready = nodes
    ? nodes.waitsFor?.state === 'new' || nodes.waitsFor?.state === 'provisioning'
    : capiCluster?.conditions.ControlPlaneMachinesReady === false;
  return isUnready ? 'passes' : undefined;
}

function immediate(_: Assessment, { policy }: Change): 'passes' | undefined {
  return policy !== undefined && propagationOf(policy) === 'Immediate' ? 'passes' : undefined;
}

/** Names no cluster: it may be in another namespace, and the message is not updated when another one takes its place. */
function behindOthers(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { deployment, fleet } = cluster;
  const soakMs = change.policy?.soakMs ?? 0;
  const done = soakMs === 0 ? 'are done' : `have run this policy for ${durationText(soakMs)}`;
  switch (fleet?.gate) {
    case 'wave':
      return waitsForTurn(
        change,
        unreadableWave(deployment) ?? `Wave ${deployment.wave} waits until all lower waves ${done}.`,
      );
    case 'canary':
      return waitsForTurn(change, 'Another cluster gets this policy first, as the canary (--canary).');
    case 'stuckCanary':
      return waitsForTurn(
        change,
        'Its canary is stuck, so the result is unknown. Repair that cluster, which "kubectl audit-policy status -A" names.',
        `To try the policy here instead, run ${changeNowCommand(deployment, change.hash)}.`,
      );
    case 'lostCanary':
      return {
        reason: 'CanaryDeleted',
        message: `${named(change)} waits. Its canary was deleted before the result was known, and the policy may have broken it. If it has not, choose one new canary. For this cluster, run ${changeNowCommand(deployment, change.hash)}.`,
      };
    case undefined:
      return undefined;
  }
}

function waitsForTurn(change: Change, ...why: string[]): FailedCheck {
  return { reason: 'ChangeQueued', message: sentences(`${named(change)} waits for its turn.`, ...why) };
}

function queued(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { fleet, settings } = cluster;
  if (fleet === undefined) return undefined;
  const most = maxChanges(settings, fleet.clusters);
  if (fleet.changing < most) return undefined;
  const limit = `At most ${most} ${most === 1 ? 'cluster changes' : 'clusters change'} at a time (--max-concurrent-changes).`;
  return waitsForTurn(change, limit, changeNowAdvice(cluster, change));
}

/** Returns how many clusters may change at a time: by default 10, or 1 % of them if that is more. */
export function maxChanges(
  { maxConcurrentChanges }: Pick<PlanSettings, 'maxConcurrentChanges'>,
  clusters: number,
): number {
  if (maxConcurrentChanges === 0) return Infinity;
  return maxConcurrentChanges ?? Math.max(10, Math.floor(clusters / 100));
}
