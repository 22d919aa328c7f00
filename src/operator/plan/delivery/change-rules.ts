import { formatDuration } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import { joinSentences, describeInvalidWave } from '../messages.ts';
import { isFinished, isInProgress, NO_POLICY } from '../objects/changes.ts';
import { OTHER_NAMESPACE, HIDDEN_CLUSTER } from '../objects/revision.ts';
import { isLeftoverBroken } from '../rollout/blocker.ts';
import { findRollbackCommand, formatChangeNowCommand } from '../rollout/commands.ts';
import { suggestPolicyFix } from '../rollout/condition.ts';
import { isReplacing } from '../rollout/signals.ts';
import { isSuspect } from '../rollout/summary.ts';
import { checkPolicyMounted } from '../state/control-plane.ts';
import { isBrokenBy } from '../state/record.ts';
import { getPropagation } from '../status/policy-status.ts';
import type { FailedCheck, PlanSettings } from '../types.ts';
import { findWindowChange, isWindowClosed, waitingForWindow } from '../window/rule.ts';
import { type Change, isForced as changeNowRequested, describeChange, suggestChangeNow } from './change.ts';
import {
  rolloutIsInProgress,
  controlPlaneUnreadable,
  policyIsNotConsumed,
  controlPlaneIsUnhealthy,
  pausedOrPending,
  targetIsNotReady,
  quorumRiskNeedsConsent,
  revertWouldBreakEtcd,
} from './readiness-rules.ts';

type Rule = (cluster: Assessment, change: Change) => FailedCheck | 'passes' | undefined;

/**
 * The rules that decide whether a change may start (ADR 7). Each rule is named after the statement that it tests, and evaluation stops at
 * the first rule that matches. A matching `passIf` rule starts the change immediately. Any other matching rule returns the reason why the
 * change must wait, although some rules exempt policy removals.
 */
const RULES: readonly Rule[] = [
  passIf(changeNowRequested), // A user has set the change-now annotation.
  controlPlaneIsManaged, // A managed control plane ignores the values.
  passIf(clusterWouldBeUnaudited), // A revision that passed its canary beats having no policy, even if it is halted.
  revisionIsHalted, // The revision is known to break clusters.
  passIf(clusterIsNotInstalled), // There are no control-plane nodes to replace yet.
  revertWouldBreakEtcd, // The provider would delete one of two etcd members.
  passIf(clusterIsBroken), // The change may be the fix.
  passIf(stuckClusterMayNeedFix), // An unrelated problem may be masking a failure of the last revision.
  passIf(revisionWasRemoved), // The change only restores a revision that someone else removed.
  passIf(newNodeIsNotReady), // A node that never starts must not delay the fix.
  rolloutIsInProgress, // Two overlapping changes would be impossible to tell apart.
  controlPlaneUnreadable, // The health of the control plane is unknown.
  policyIsNotConsumed, // The new nodes would not read the policy.
  controlPlaneIsUnhealthy, // A rollout could break the remaining nodes.
  quorumRiskNeedsConsent, // A rollout can destroy etcd.
  pausedOrPending, // The rollout would be deferred to an unpredictable time.
  targetIsNotReady, // A Flux failure could not be attributed to the revision.
  waitingForWindow, // This follows the health rules, so that a sick cluster delays later waves only until its deadline.
  passIf(propagationIsImmediate), // The policy opts out of waves, canaries and the concurrency limit.
  waitingForWaveOrCanary, // Earlier waves and the canary exist to catch problems first.
  commitMayBeIncomplete, // The objects of one commit arrive in any order.
  concurrencyLimitReached, // A latent problem must not reach the whole fleet.
];

/** Returns the reason why a change must wait, or undefined if it can start. */
export function evaluateChangeRules(cluster: Assessment, change: Change): FailedCheck | undefined {
  for (const rule of RULES) {
    const result = rule(cluster, change);
    if (result === 'passes') return undefined;
    if (result === undefined) continue;
    // No watch event signals that a window has opened or closed.
    const requeueAfterMs = findWindowChange(cluster) - cluster.now;
    return requeueAfterMs < (result.requeueAfterMs ?? Infinity) ? { ...result, requeueAfterMs } : result;
  }
  return undefined;
}

function passIf(statement: (cluster: Assessment, change: Change) => boolean): Rule {
  return (cluster, change) => (statement(cluster, change) ? 'passes' : undefined);
}

/** The message does not suggest the change-now annotation, because the control plane would ignore the new values anyway. */
function controlPlaneIsManaged(cluster: Assessment, { hash }: Change): FailedCheck | 'passes' | undefined {
  const mount = cluster.controlPlane.isManaged ? checkPolicyMounted(cluster.controlPlane, hash) : undefined;
  if (typeof mount !== 'object') return undefined;
  return hash === NO_POLICY ? 'passes' : { reason: 'NotConsumed', message: mount.missing };
}

/** If the HelmRelease was recreated without the policy reference, the last recorded revision is not actually being installed. */
function clusterIsNotInstalled({ isInstalled, record, rollout }: Assessment): boolean {
  return !isInstalled && (rollout.phase !== 'rolling' || record?.isDisplaced === true);
}

/** Reports whether the cluster is being installed, or Flux is about to roll out nodes that do not have an audit policy. */
function clusterWouldBeUnaudited({
  fleet,
  hashAtRisk,
  isInstalled,
  record,
  overwritten,
}: Assessment): boolean {
  const isNew = !isInstalled && record === undefined;
  const hasNoFallback = overwritten === undefined && (isNew || hashAtRisk !== undefined);
  return hasNoFallback && fleet?.desired?.isPromoted === true;
}

/** A halted revision may only be retried on the cluster that it broke, even if that cluster has since moved to another revision. */
function revisionIsHalted(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { controlPlane, deployment, fleet, rollout } = cluster;
  const { halt } = fleet?.desired ?? {};
  if (halt === undefined) return undefined;
  if (isBrokenBy(cluster, halt) && rollout.changes.some(({ hash }) => hash === change.hash)) return undefined;
  // Names and error messages from other namespaces must not leak to tenants.
  const isOwn = halt.namespace === deployment.namespace && halt.cluster !== OTHER_NAMESPACE;
  const isUnaudited =
    (cluster.deployed ?? cluster.overwritten ?? controlPlane.object?.policyFile) === undefined;
  // Flux may install a new cluster before the operator has seen it.
  const isNew = isUnaudited && (cluster.capiCluster?.createdMs ?? 0) > (halt.sinceMs ?? Infinity);
  if (isNew && fleet?.desired?.isPromoted) return undefined;
  const rollback = findRollbackCommand(cluster);
  return {
    reason: 'ChangeHalted',
    message: joinSentences(
      rollback === undefined
        ? suggestPolicyFix(cluster)
        : `Revert the edit in Git. If the policy is not in Git, run ${rollback}.`,
      `${describeChange(change)} is halted, because it broke ${isOwn ? `cluster "${halt.cluster}" (${halt.error})` : HIDDEN_CLUSTER}.`,
      isUnaudited ? 'This cluster has no audit policy, so it records nothing.' : undefined,
      `If the policy was not the cause, repair that cluster. To retry here instead, which can break this cluster too, run ${formatChangeNowCommand(deployment, change.hash)}.`,
    ),
    event: 'ChangeHalted',
  };
}

/** Allows a fix to reach a broken cluster, even though the cluster is unhealthy and its rollout is unfinished. */
function clusterIsBroken(cluster: Assessment, change: Change): boolean {
  const { controlPlane, fleet, target, record, rollout } = cluster;
  const { nodes, phase } = rollout;
  // The node of an earlier revision may only be booting.
  if (nodes === 'blocked' && (isLeftoverBroken(cluster) || mayTryAsFix(cluster, change))) return true;
  if (isInProgress(phase)) {
    // The policy itself may be what prevents a new cluster from starting. An unrelated problem does not justify skipping the window.
    const mustWait =
      (nodes === 'obstructed' || controlPlane.pausedObject !== undefined) && isWindowClosed(cluster);
    const hasNeverStarted = phase === 'stuck' && record?.stateBefore === 'new' && !mustWait;
    // Without Cluster API, a Flux failure is the only sign of a broken cluster.
    return hasNeverStarted || (target?.failure !== undefined && !controlPlane.isObservable);
  }
  const isUnhealthy = controlPlane.healthProblem !== undefined || nodes === 'down';
  // A failed cluster counts as broken until it is seen to be healthy again.
  if (phase === 'failed') return isUnhealthy || nodes === 'unreported' || !controlPlane.isObservable;
  return isUnhealthy && fleet?.recorded?.halt !== undefined;
}

/** A stuck cluster is a poor canary. It only receives a possible fix after the fix is promoted, or if no other cluster can test it. */
function stuckClusterMayNeedFix(cluster: Assessment): boolean {
  const { controlPlane, fleet, rollout } = cluster;
  if (rollout.phase !== 'stuck' || rollout.nodes !== 'obstructed' || isWindowClosed(cluster)) return false;
  const mayNeedFix = isSuspect(fleet?.recorded) || controlPlane.mayHaveFailedNode;
  return mayNeedFix && (fleet?.desired?.isPromoted === true || fleet?.desired?.hasCandidate === false);
}

function revisionWasRemoved({ record, overwritten, rollout }: Assessment, { hash }: Change): boolean {
  const last = rollout.changes.find((entry) => entry.hash === hash);
  const isFree = record?.hash === hash || !isInProgress(rollout.phase);
  return (
    overwritten?.sha256.startsWith(hash) === true && last !== undefined && last.phase !== 'failed' && isFree
  );
}

/** This rule does not apply to a single-node control plane, which is never ready while its node is being replaced. */
function newNodeIsNotReady(cluster: Assessment, change: Change): boolean {
  const { capiCluster, controlPlane, fleet, rollout } = cluster;
  if (!mayTryAsFix(cluster, change)) return false;
  if (rollout.phase !== 'rolling' || !isReplacing(rollout) || controlPlane.size === 1) return false;
  if (rollout.spec === 'other' || !isSuspect(fleet?.recorded)) return false;
  const { nodes } = controlPlane;
  return nodes
    ? nodes.waitsFor?.state === 'new' || nodes.waitsFor?.state === 'provisioning'
    : capiCluster?.conditions.ControlPlaneMachinesReady === false;
}

/** While a node may only be booting, nothing but a revert goes ahead of earlier waves or the window. */
function mayTryAsFix(cluster: Assessment, { hash }: Change): boolean {
  const { fleet, rollout } = cluster;
  if (rollout.changes.some((entry) => entry.hash === hash && isFinished(entry.phase))) return true;
  return fleet?.gate !== 'wave' && fleet?.commitWaitMs === undefined && !isWindowClosed(cluster);
}

function propagationIsImmediate(_: Assessment, { policy }: Change): boolean {
  return policy !== undefined && getPropagation(policy) === 'Immediate';
}

/** The message does not name the blocking cluster, because that cluster may be in another namespace or may change over time. */
function waitingForWaveOrCanary(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { deployment, fleet } = cluster;
  const soakMs = change.policy?.soakMs ?? 0;
  const done = soakMs === 0 ? 'are done' : `have run this policy for ${formatDuration(soakMs)}`;
  switch (fleet?.gate) {
    case 'wave':
      return queueChange(
        change,
        describeInvalidWave(deployment) ?? `Wave ${deployment.wave} waits until all lower waves ${done}.`,
      );
    case 'canary':
      return queueChange(change, 'Another cluster gets this policy first, as the canary (--canary).');
    case 'stuckCanary':
      return queueChange(
        change,
        'Its canary is stuck, so the result is unknown. Find that cluster with "kubectl audit-policy status -A", and repair it.',
        `To try the policy here instead, which can break this cluster, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      );
    case 'lostCanary':
      return {
        reason: 'CanaryDeleted',
        message: `${describeChange(change)} waits. Its canary was deleted before the result was known, and the policy may have broken it. If the policy was not the cause, choose a new canary. To choose this cluster, which the policy can break too, run ${formatChangeNowCommand(deployment, change.hash)}.`,
      };
    case undefined:
      return undefined;
  }
}

function commitMayBeIncomplete({ deployment, fleet }: Assessment, change: Change): FailedCheck | undefined {
  if (fleet?.commitWaitMs === undefined) return undefined;
  const why = `Wave ${deployment.wave} waits up to a minute, in case the same commit also changes a lower wave.`;
  return { ...queueChange(change, why), requeueAfterMs: fleet.commitWaitMs };
}

function queueChange(change: Change, ...why: string[]): FailedCheck {
  return {
    reason: 'ChangeQueued',
    message: joinSentences(`${describeChange(change)} is waiting for its turn.`, ...why),
  };
}

function concurrencyLimitReached(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { fleet, settings } = cluster;
  if (fleet === undefined) return undefined;
  const maxChanges = getConcurrencyLimit(settings, fleet.clusters);
  if (fleet.changing < maxChanges) return undefined;
  const limit = `At most ${maxChanges} ${maxChanges === 1 ? 'cluster changes' : 'clusters change'} at a time (--max-concurrent-changes).`;
  return queueChange(change, limit, suggestChangeNow(cluster, change));
}

/** Returns how many clusters can roll out concurrently. The default is 10 or 1% of the fleet, whichever is greater. */
export function getConcurrencyLimit(
  { maxConcurrentChanges }: Pick<PlanSettings, 'maxConcurrentChanges'>,
  clusters: number,
): number {
  if (maxConcurrentChanges === 0) return Infinity;
  return maxConcurrentChanges ?? Math.max(10, Math.floor(clusters / 100));
}
