import type { Reason } from '../../../api/reasons.ts';
import { count } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import { joinSentences } from '../messages.ts';
import { isFinished, NO_POLICY, wasLostAfterRollout } from '../objects/changes.ts';
import { checkPolicyMounted } from '../state/control-plane.ts';
import {
  describeOutage,
  describeBlocker,
  describeSuspension,
  describePause,
  describeUnknownNodes,
  describeIdleProvider,
  describePendingNode,
  suggestVerify,
} from './blocker.ts';
import { formatRetryCommand } from './commands.ts';
import { announceEtcdStep } from './etcd-step.ts';
import { isSuspect } from './summary.ts';
import { suggestPolicyFix, suggestWayBack } from './way-back.ts';
import { suggestRepair } from './repair-advice.ts';

/** The status condition for a rollout that is still in progress or has failed. */
export interface RolloutCondition {
  status: 'False' | 'Unknown';
  reason: Reason;
  message: string;
  /** True if the message was copied from the existing condition, in which case it must be used unchanged. */
  isRepeated?: true;
}

/** Describes the rollout of the current values. Returns undefined if the rollout has succeeded or cannot be observed. */
export function describeRollout(cluster: Assessment): RolloutCondition | undefined {
  const { controlPlane, deployment, target, record, rollout } = cluster;
  const { nodes, phase, spec } = rollout;
  if (record === undefined || target === undefined) return undefined;
  if (isFinished(phase)) return describeUnconfirmed(cluster);
  const isRemoval = record.hash === NO_POLICY;
  const subject = isRemoval
    ? 'The removal of the policy'
    : `Policy "${deployment.auditPolicy ?? ''}" (hash ${record.hash})`;

  const isObstructed = nodes === 'obstructed' && spec !== 'other' && record.stateBefore !== 'new';
  const isStuck = phase === 'stuck' && controlPlane.pausedObject === undefined;
  if (isObstructed && (isStuck || (phase === 'failed' && !controlPlane.mayHaveFailedNode)))
    return toFailure(
      controlPlane.mayHaveFailedNode
        ? `${subject}: the rollout is stuck, and nothing shows that the policy is the cause.`
        : `${subject}: the rollout is stuck because of an unrelated problem in the cluster.`,
      describeBlocker(cluster),
      'The rollout continues when that problem is fixed.',
      suggestVerify(cluster),
    );
  if (phase === 'failed')
    return toFailure(
      `${subject}: the rollout has failed (${describeFailureCause(cluster)}).`,
      ...suggestRecovery(cluster),
    );
  // The chart is not to blame for a removal that Flux has failed to apply.
  const isRemovalFailing = isRemoval && target.failure !== undefined && rollout.flux !== 'rolledBack';
  if (phase === 'notConsumed' && !isRemovalFailing) {
    const what = isRemoval
      ? `${subject} has not reached the control plane.`
      : `${subject} is ${wasLostAfterRollout(rollout.changes) ? 'no longer in use' : 'delivered but not in use'}.`;
    return { status: 'False', reason: 'NotConsumed', message: `${what} ${describeNotConsumed(cluster)}` };
  }
  // Flux can time out while the provider is still replacing nodes. The provider continues regardless.
  const isProgressing = spec === 'revision' && (target.isRetried === true || nodes === 'blocked');
  if (target.failure !== undefined && !isProgressing)
    return toFailure(
      `${subject}: ${target.terms.controller} could not roll it out (${target.failure}).`,
      describePause(cluster) ??
        (spec === 'revision' && nodes === 'unchanged' ? describeIdleProvider(cluster) : undefined),
      describePendingNode(cluster),
      ...suggestFluxFix(cluster),
    );
  // Flux can retry indefinitely and clears its error during each attempt, so the failure is reported until Flux succeeds.
  // https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/reconcile/atomic_release.go#L260
  const { message = '', reason } = deployment.condition ?? {};
  const isRepeating =
    target.attemptedGeneration === target.generation && !target.settled && spec !== 'revision';
  if (isRepeating && reason === ('RolloutFailed' satisfies Reason) && target.flux.hasFailedBefore)
    return { ...toFailure(message), isRepeated: true };
  if (!reportsProgress(cluster) && (phase !== 'stuck' || !cluster.isInstalled)) return undefined;
  const blocker = describeBlocker(cluster);
  return isRemoval ? toRollingOut(REMOVAL_IN_PROGRESS, blocker) : describeInProgress(subject, blocker);
}

/** If the control plane cannot be observed, a delivery counts as a success, unless the installation has been waiting for that delivery. */
export function reportsProgress({ controlPlane, isInstalled, target }: Assessment): boolean {
  return controlPlane.isObservable || (!isInstalled && target?.isPolicyRequired === true);
}

function toFailure(...parts: (string | undefined)[]): RolloutCondition {
  return { status: 'False', reason: 'RolloutFailed', message: joinSentences(...parts) };
}

function toRollingOut(...parts: (string | undefined)[]): RolloutCondition {
  return { status: 'Unknown', reason: 'RollingOut', message: joinSentences(...parts) };
}

export const REMOVAL_IN_PROGRESS = 'The removal of the policy has not reached all control-plane nodes yet.';

/**
 * Describes a rollout that an older operator marked as finished but that the provider has not confirmed. The rollout is not reopened,
 * because a node that has since failed for an unrelated reason would then halt the revision.
 */
function describeUnconfirmed(cluster: Assessment): RolloutCondition | undefined {
  const { controlPlane, record } = cluster;
  const { isInconclusive, isVerified, nodes } = cluster.rollout;
  if (isVerified || isInconclusive || record?.isDisplaced || !controlPlane.reportsPolicy) return undefined;
  const why =
    nodes === 'unreported'
      ? describeUnknownNodes(cluster)
      : (controlPlane.healthProblem ?? describePendingNode(cluster));
  const what = record?.hash === NO_POLICY ? 'no policy' : `hash ${record?.hash ?? ''}`;
  return toRollingOut(`${controlPlane.label}: has not confirmed that all nodes run ${what}.`, why);
}

export function describeInProgress(subject: string, blocker?: string): RolloutCondition {
  return toRollingOut(`${subject} is delivered. Not all control-plane nodes use it yet.`, blocker);
}

/** Returns the cause of a failed rollout as a clause to embed in a message. */
export function describeFailureCause(cluster: Assessment): string {
  const { deadlineMs, flux, nodes } = cluster.rollout;
  if (flux === 'rolledBack' && nodes !== 'down') return 'Flux has rolled it back';
  const lost = describeOutage(cluster);
  if (lost !== undefined) return `its ${lost}`;
  return nodes === 'changing'
    ? `it has not finished in ${count(Math.round(deadlineMs / 60_000), 'minute')}`
    : 'it has not reached all nodes';
}

function suggestRecovery(cluster: Assessment): (string | undefined)[] {
  const { deployment, fleet, target, record } = cluster;
  const { flux, nodes } = cluster.rollout;
  if (nodes === 'blocked') return [describePendingNode(cluster)];
  if (wasLostAfterRollout(cluster.rollout.changes))
    return [
      describePendingNode(cluster),
      'This revision has run here before, so check the node rather than the policy.',
    ];
  const isRolledBack = flux === 'rolledBack' && nodes !== 'down';
  const fix =
    record?.hash === NO_POLICY
      ? 'Repair the cluster, or reference a policy again.'
      : isRolledBack && isUnrelatedRollback(cluster)
        ? 'The cause is in this HelmRelease, not in the policy.'
        : joinSentences(announceEtcdStep(cluster), suggestWayBack(cluster));
  if (target?.flux.suspended && !cluster.isWriteApplied)
    return [describePendingNode(cluster), fix, describeSuspension(cluster)];
  if (target?.failure === undefined) return [describePendingNode(cluster), fix];
  const { isRetried, name } = target;
  const { isTimeout } = target.flux;
  // Do not quote the error. It comes and goes with each Flux retry, which would cause a status update per attempt.
  const quote = isRetried && flux !== 'rolledBack' ? undefined : `Flux says: ${target.failure}.`;
  const details = [quote, flux === 'rolledBack' ? undefined : describePendingNode(cluster)];
  // A halted revision may only be retried on the cluster where it caused the failure.
  const { halt } = fleet?.recorded ?? {};
  if (halt !== undefined && `${halt.namespace}/${halt.cluster}` !== deployment.key) return [...details, fix];
  if (isTimeout && flux === 'rolledBack')
    return [
      ...details,
      `If the nodes only need more time, raise spec.timeout of HelmRelease "${name}".`,
      fix,
    ];
  if (isTimeout || isRetried) return [...details, fix];
  return [
    ...details,
    fix,
    `If the policy was not the cause, fix the actual problem and run ${formatRetryCommand(target)}.`,
  ];
}

/**
 * Reports whether a rollback is unrelated to the revision, because the revision works on other clusters or the HelmRelease was already
 * failing. An earlier failure does not explain a timeout, which means that Helm applied the revision but the new nodes never started.
 */
export function isUnrelatedRollback({ configMap, fleet, target }: Assessment): boolean {
  return !isSuspect(fleet?.recorded) || (configMap?.release?.wasFailing === true && !target?.flux.isTimeout);
}

function suggestFluxFix(cluster: Assessment): (string | undefined)[] {
  const { fleet, target } = cluster;
  // Do not suggest a retry, which would apply a revision that is known to be bad.
  if (target === undefined || fleet?.recorded?.halt !== undefined) return [suggestPolicyFix(cluster)];
  const { isRetried, name } = target;
  const { isTimeout } = target.flux;
  if (isTimeout)
    return [
      `Flux timed out waiting for the release. Check the nodes, and raise spec.timeout of HelmRelease "${name}" if they need more time.`,
    ];
  if (isRetried) return [`Fix the cause. ${target.terms.controller} retries automatically.`];
  return [`Fix the cause, then make Flux retry with ${formatRetryCommand(target)}.`];
}

export function describeNotConsumed(cluster: Assessment): string {
  const { controlPlane, target, record, rollout } = cluster;
  if (rollout.flux === 'rolledBack')
    return `Flux has rolled it back${target?.failure ? ` (${target.failure})` : ''}.`;
  const hash = record?.hash ?? NO_POLICY;
  if (hash === NO_POLICY)
    return `${controlPlane.label}: it still references the old policy file. Check the cluster ${cluster.terms.template}.`;
  const mount = checkPolicyMounted(controlPlane, hash);
  if (typeof mount !== 'object') return 'The control plane does not read the policy.';
  if (mount.finding === undefined || !wasLostAfterRollout(rollout.changes)) return mount.missing;
  return joinSentences(
    mount.finding,
    `The control plane was changed after it had rolled out hash ${hash}.`,
    suggestRepair(cluster),
  );
}
