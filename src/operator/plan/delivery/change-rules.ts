import type { Assessment } from '../assess.ts';
import {
  isObservable,
  describeHealthProblem,
  isInstalled,
  isManaged,
  mayHaveFailedNode,
  getReportedNodes,
  checkPolicyMounted,
} from '../state/control-plane.ts';
import { getControlPlaneSize, joinSentences, describeInvalidWave } from '../messages.ts';
import { formatDuration } from '../../../text/format.ts';
import { isInProgress, NO_POLICY } from '../objects/changes.ts';
import { OTHER_NAMESPACE, HIDDEN_CLUSTER } from '../objects/revision.ts';
import { getPropagation } from '../status/policy-status.ts';
import { formatChangeNowCommand, formatRollbackCommand } from '../rollout/commands.ts';
import { isReplacing } from '../rollout/signals.ts';
import { isBrokenBy } from '../state/record.ts';
import { suggestPolicyFix } from '../rollout/condition.ts';
import { isSuspect } from '../rollout/summary.ts';
import { findHashAtRisk } from '../state/recreated-release.ts';
import type { FailedCheck, PlanSettings } from '../types.ts';
import {
  rolloutIsInProgress,
  controlPlaneUnreadable,
  policyIsNotConsumed,
  controlPlaneIsUnhealthy,
  pausedOrPending,
  helmReleaseIsNotReady,
  quorumRiskNeedsConsent,
} from './readiness-rules.ts';
import { type Change, isForced, describeChange, suggestChangeNow } from './change.ts';

type Rule = (cluster: Assessment, change: Change) => FailedCheck | 'passes' | undefined;

/**
 * Read from the top (ADR 7): the first rule that gives an answer decides. `passes` means that the change starts now.
 */
const RULES: readonly Rule[] = [
  changeNowRequested, // A user has set annotation change-now.
  controlPlaneIsManaged, // The provider of a managed control plane ignores the values.
  clusterWouldBeUnaudited, // A proven revision is better than no policy, even if it is halted.
  revisionIsHalted, // The revision is known to break clusters.
  clusterIsNotInstalled, // No control plane could roll yet.
  clusterIsBroken, // A broken cluster needs the correction.
  stuckClusterMayNeedFix, // An obstacle may hide that the last revision broke it.
  revisionWasRemoved, // Another writer has removed this very revision.
  newNodeIsNotReady, // A node that does not start must not delay the correction.
  rolloutIsInProgress, // Two changes at once cannot be told apart.
  controlPlaneUnreadable, // Nothing is known about its health.
  policyIsNotConsumed, // New machines would not read it.
  controlPlaneIsUnhealthy, // A rollout could break the rest.
  quorumRiskNeedsConsent, // A rollout can destroy etcd.
  pausedOrPending, // The values would wait there, and start at a time that nobody chose.
  helmReleaseIsNotReady, // Flux' result would say nothing about the revision.
  propagationIsImmediate, // The policy has propagation Immediate.
  waitingForWaveOrCanary, // Lower waves and the canary are there to find faults.
  concurrencyLimitReached, // A fault that shows only after a while must not reach the whole fleet.
];

/** Explains why a change must wait; undefined if it may start. */
export function evaluateChangeRules(cluster: Assessment, change: Change): FailedCheck | undefined {
  for (const rule of RULES) {
    const result = rule(cluster, change);
    if (result !== undefined) return result === 'passes' ? undefined : result;
  }
  return undefined;
}

function changeNowRequested(cluster: Assessment, change: Change): 'passes' | undefined {
  return isForced(cluster, change) ? 'passes' : undefined;
}

/** The message does not suggest change-now, which would only write values that the control plane ignores. */
function controlPlaneIsManaged(cluster: Assessment, { hash }: Change): FailedCheck | 'passes' | undefined {
  const reading = isManaged(cluster) ? checkPolicyMounted(cluster, hash) : undefined;
  if (typeof reading !== 'object') return undefined;
  return hash === NO_POLICY ? 'passes' : { reason: 'NotConsumed', message: reading.missing };
}

/** A HelmRelease that was created again has lost the recorded revision, so that is not being installed. */
function clusterIsNotInstalled(cluster: Assessment): 'passes' | undefined {
  const { phase, record } = cluster.rollout;
  return !isInstalled(cluster) && (phase !== 'rolling' || record?.isDisplaced) ? 'passes' : undefined;
}

/** The cluster is being installed, or Flux is about to replace its nodes with ones that have no policy. */
function clusterWouldBeUnaudited(cluster: Assessment): 'passes' | undefined {
  const { fleet, reverted, rollout } = cluster;
  const isNew = !isInstalled(cluster) && rollout.record === undefined;
  const hasNoFallback = reverted === undefined && (isNew || findHashAtRisk(cluster) !== undefined);
  return hasNoFallback && fleet?.desired?.isPromoted ? 'passes' : undefined;
}

/** A halt outlives the broken cluster, which may have another revision by now, and then try this one again. */
function revisionIsHalted(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { deployment, fleet, rollout } = cluster;
  const { halt } = fleet?.desired ?? {};
  if (halt === undefined) return undefined;
  if (isBrokenBy(cluster, halt) && rollout.changes.some(({ hash }) => hash === change.hash)) return undefined;
  // Tenants must not learn names or texts of other namespaces.
  const isOwn = halt.namespace === deployment.namespace && halt.cluster !== OTHER_NAMESPACE;
  const isUnaudited =
    (cluster.deployed ?? cluster.reverted ?? cluster.controlPlaneStatus?.controlPlane?.policyFile) ===
    undefined;
  // Flux may install a new cluster before the operator has seen it.
  const isNew = isUnaudited && (cluster.capiCluster?.createdMs ?? 0) > (halt.sinceMs ?? Infinity);
  if (isNew && fleet?.desired?.isPromoted) return undefined;
  return {
    reason: 'ChangeHalted',
    message: joinSentences(
      `${describeChange(change)} is halted, because it broke ${isOwn ? `cluster "${halt.cluster}" (${halt.error})` : HIDDEN_CLUSTER}.`,
      isUnaudited ? 'This cluster has no audit policy, so it records nothing.' : undefined,
      describeRollback(cluster, change) ?? suggestPolicyFix(cluster),
      `If the policy was not the cause, end the halt: repair that cluster, or retry here with ${formatChangeNowCommand(deployment, change.hash)}.`,
    ),
    event: 'ChangeHalted',
  };
}

/** Says how to restore the revision that this cluster runs. Undefined unless it is a stored, working revision of the same, editable policy. */
function describeRollback(cluster: Assessment, { policy }: Change): string | undefined {
  const { arePoliciesImmutable, configMap, fleet, storedRevisions, rollout } = cluster;
  const { record, phase } = rollout;
  if (policy === undefined || arePoliciesImmutable || configMap?.policy !== policy.name) return undefined;
  if (
    record === undefined ||
    isInProgress(phase) ||
    phase === 'failed' ||
    fleet?.recorded?.halt !== undefined
  )
    return undefined;
  const sha256 = storedRevisions.find((stored) => stored.startsWith(record.hash));
  return (
    sha256 &&
    `To go back to revision ${record.hash}, revert the commit if the policy is in Git. Otherwise run ${formatRollbackCommand(policy, sha256)}.`
  );
}

/** A broken cluster takes any revision that has not broken another one. Once it is healthy again, the other rules apply. */
function clusterIsBroken(cluster: Assessment): 'passes' | undefined {
  const { fleet, helmRelease, rollout } = cluster;
  const { nodes, phase, record } = rollout;
  const isUnhealthy = describeHealthProblem(cluster) !== undefined || nodes === 'down';
  const isBroken =
    (phase === 'failed' && (isUnhealthy || nodes === 'unreported' || !isObservable(cluster))) ||
    (isUnhealthy && fleet?.recorded?.halt !== undefined && !isInProgress(phase)) ||
    nodes === 'blocked' ||
    // The policy itself may keep a new cluster from starting.
    (phase === 'stuck' && record?.stateBefore === 'new') ||
    // Without Cluster API, a failure in Flux is the only evidence of a broken cluster.
    (isInProgress(phase) && helmRelease?.failure !== undefined && !isObservable(cluster));
  return isBroken ? 'passes' : undefined;
}

/** A stuck cluster would be a poor canary, so it gets a possible fix once that is promoted, or if no other cluster could promote it. */
function stuckClusterMayNeedFix(cluster: Assessment): 'passes' | undefined {
  const { fleet, rollout } = cluster;
  if (rollout.phase !== 'stuck' || rollout.nodes !== 'obstructed') return undefined;
  const mayNeedFix = isSuspect(fleet?.recorded) || mayHaveFailedNode(cluster);
  return mayNeedFix && (fleet?.desired?.isPromoted || fleet?.desired?.hasCandidate === false)
    ? 'passes'
    : undefined;
}

function revisionWasRemoved({ reverted, rollout }: Assessment, { hash }: Change): 'passes' | undefined {
  const last = rollout.changes.find((entry) => entry.hash === hash);
  const isFree = rollout.record?.hash === hash || !isInProgress(rollout.phase);
  return reverted?.sha256.startsWith(hash) && last && last.state !== 'failed' && isFree
    ? 'passes'
    : undefined;
}

/** A single node is never ready while it is replaced, so there the rollout in progress ends first. */
function newNodeIsNotReady(cluster: Assessment): 'passes' | undefined {
  const { capiCluster, fleet, rollout } = cluster;
  if (rollout.phase !== 'rolling' || !isReplacing(rollout) || getControlPlaneSize(cluster) === 1)
    return undefined;
  if (rollout.spec === 'other' || !isSuspect(fleet?.recorded)) return undefined;
  const nodes = getReportedNodes(cluster);
  const isUnready = nodes
    ? nodes.waitsFor?.state === 'new' || nodes.waitsFor?.state === 'provisioning'
    : capiCluster?.conditions.ControlPlaneMachinesReady === false;
  return isUnready ? 'passes' : undefined;
}

function propagationIsImmediate(_: Assessment, { policy }: Change): 'passes' | undefined {
  return policy !== undefined && getPropagation(policy) === 'Immediate' ? 'passes' : undefined;
}

/** Names no cluster: it may be in another namespace, and the message is not updated when another one takes its place. */
function waitingForWaveOrCanary(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { deployment, fleet } = cluster;
  const soakMs = change.policy?.soakMs ?? 0;
  const done = soakMs === 0 ? 'are done' : `have run this policy for ${formatDuration(soakMs)}`;
  switch (fleet?.gate) {
    case 'wave':
      return describeQueuedChange(
        change,
        describeInvalidWave(deployment) ?? `Wave ${deployment.wave} waits until all lower waves ${done}.`,
      );
    case 'canary':
      return describeQueuedChange(
        change,
        'Another cluster gets this policy first, as the canary (--canary).',
      );
    case 'stuckCanary':
      return describeQueuedChange(
        change,
        'Its canary is stuck, so the result is unknown. Repair that cluster, which "kubectl audit-policy status -A" names.',
        `To try the policy here instead, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      );
    case 'lostCanary':
      return {
        reason: 'CanaryDeleted',
        message: `${describeChange(change)} waits. Its canary was deleted before the result was known, and the policy may have broken it. If it has not, choose one new canary. For this cluster, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      };
    case undefined:
      return undefined;
  }
}

function describeQueuedChange(change: Change, ...why: string[]): FailedCheck {
  return {
    reason: 'ChangeQueued',
    message: joinSentences(`${describeChange(change)} waits for its turn.`, ...why),
  };
}

function concurrencyLimitReached(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { fleet, settings } = cluster;
  if (fleet === undefined) return undefined;
  const maxChanges = getConcurrencyLimit(settings, fleet.clusters);
  if (fleet.changing < maxChanges) return undefined;
  const limit = `At most ${maxChanges} ${maxChanges === 1 ? 'cluster changes' : 'clusters change'} at a time (--max-concurrent-changes).`;
  return describeQueuedChange(change, limit, suggestChangeNow(cluster, change));
}

/** Returns how many clusters may change at a time: by default 10, or 1 % of them if that is more. */
export function getConcurrencyLimit(
  { maxConcurrentChanges }: Pick<PlanSettings, 'maxConcurrentChanges'>,
  clusters: number,
): number {
  if (maxConcurrentChanges === 0) return Infinity;
  return maxConcurrentChanges ?? Math.max(10, Math.floor(clusters / 100));
}
