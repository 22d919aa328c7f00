import type { Reason } from '../../../../api/reasons.ts';
import { joinSentences } from '../../../../text/format.ts';
import { isFinished, NO_POLICY, wasLostAfterRollout } from '../../objects/changes.ts';
import type { DeliveryTarget } from '../../objects/target.ts';
import type { Assessment } from '../../progress/assess.ts';
import { describeFailureCause } from '../../progress/failure-cause.ts';
import {
  describeBlocker,
  describeIdleProvider,
  describePause,
  describePendingNode,
  describeUnknownNodes,
  isFirstMachineDead,
  suggestVerify,
} from './blocker.ts';
import { describeNotConsumed, findLoss } from './lost-policy.ts';
import type { Finding } from './messages.ts';
import { suggestFluxFix, suggestRecovery } from './recovery-advice.ts';

/** Describes the rollout of the current values. Returns undefined if the rollout has succeeded or cannot be observed. */
export function describeRollout(cluster: Assessment): Finding | undefined {
  const { record, rollout, target } = cluster;
  if (record === undefined || target === undefined) return undefined;
  if (isFinished(rollout.phase)) return describeUnconfirmed(cluster);
  if (isFirstMachineDead(cluster))
    return toFailure(`${formatSubject(cluster)}: the update cannot start.`, describePendingNode(cluster));
  if (isStuckOnUnrelatedProblem(cluster)) return describeUnrelatedProblem(cluster);
  if (rollout.phase === 'failed') return describeFailedRollout(cluster);
  if (isIgnoredByControlPlane(cluster)) return describeIgnoredChange(cluster);
  if (hasTargetFailed(cluster, target)) return describeTargetFailure(cluster, target);
  if (isRetryingReportedFailure(cluster, target)) return repeatFailure(cluster);
  return describeProgress(cluster);
}

function isRemoval({ record }: Assessment): boolean {
  return record?.hash === NO_POLICY;
}

function formatSubject(cluster: Assessment): string {
  if (isRemoval(cluster)) return 'The removal of the policy';
  return `Policy "${cluster.deployment.auditPolicy ?? ''}" (revision ${cluster.record?.hash ?? ''})`;
}

function isStuckOnUnrelatedProblem({ controlPlane, record, rollout }: Assessment): boolean {
  if (rollout.nodes !== 'obstructed' || rollout.spec === 'other') return false;
  if (record?.stateBefore === 'new') return false;
  if (rollout.phase === 'stuck') return controlPlane.pausedObject === undefined;
  return rollout.phase === 'failed' && !controlPlane.mayHaveFailedNode;
}

function describeUnrelatedProblem(cluster: Assessment): Finding {
  const subject = formatSubject(cluster);
  return toFailure(
    cluster.controlPlane.mayHaveFailedNode
      ? `${subject}: the update is stuck, and nothing shows that the policy is the cause.`
      : `${subject}: the update is stuck because of an unrelated problem in the cluster.`,
    describeBlocker(cluster),
    'The update continues when that problem is fixed.',
    suggestVerify(cluster),
  );
}

function describeFailedRollout(cluster: Assessment): Finding {
  return toFailure(
    `${formatSubject(cluster)}: the update has failed (${describeFailureCause(cluster)}).`,
    ...suggestRecovery(cluster),
  );
}

function isIgnoredByControlPlane(cluster: Assessment): boolean {
  const { rollout, target } = cluster;
  // The chart is not to blame for a removal that Flux has failed to apply.
  const isRemovalFailing =
    isRemoval(cluster) && target?.failure !== undefined && rollout.flux !== 'rolledBack';
  return rollout.phase === 'notConsumed' && !isRemovalFailing;
}

function describeIgnoredChange(cluster: Assessment): Finding {
  const unused = wasLostAfterRollout(cluster.rollout.changes)
    ? 'is no longer in use'
    : 'is delivered but not in use';
  const problem = isRemoval(cluster) ? 'has not reached the control plane' : unused;
  // If the spec still has the policy, or cannot be read, only the loss is known.
  const loss = cluster.rollout.spec === 'other' ? undefined : findLoss(cluster);
  const message = loss?.message ?? `${formatSubject(cluster)} ${problem}. ${describeNotConsumed(cluster)}`;
  return { status: 'False', reason: 'NotConsumed', message, event: 'PolicyNotConsumed' };
}

function hasTargetFailed({ rollout }: Assessment, { failure, isRetried }: DeliveryTarget): boolean {
  // Flux can time out while the provider is still replacing nodes. The provider continues regardless.
  const isProgressing = rollout.spec === 'revision' && (isRetried === true || rollout.nodes === 'leftover');
  return failure !== undefined && !isProgressing;
}

function describeTargetFailure(cluster: Assessment, { failure = '', terms }: DeliveryTarget): Finding {
  return toFailure(
    `${formatSubject(cluster)}: ${terms.controller} could not apply it (${failure}).`,
    describePause(cluster) ?? describeIdleProvider(cluster),
    describePendingNode(cluster),
    ...suggestFluxFix(cluster),
  );
}

/**
 * Flux can retry indefinitely and clears its error during each attempt, so the failure is reported until Flux succeeds.
 * https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/reconcile/atomic_release.go#L260
 */
function isRetryingReportedFailure({ deployment, rollout }: Assessment, target: DeliveryTarget): boolean {
  if (deployment.condition?.reason !== ('RolloutFailed' satisfies Reason)) return false;
  if (target.settled || rollout.spec === 'revision') return false;
  return target.attemptedGeneration === target.generation && target.flux.hasFailedBefore === true;
}

function repeatFailure({ deployment }: Assessment): Finding {
  return { ...toFailure(deployment.condition?.message), isRepeated: true };
}

function describeProgress(cluster: Assessment): Finding | undefined {
  const isOverdue = cluster.rollout.phase === 'stuck' && cluster.isInstalled;
  if (!reportsProgress(cluster) && !isOverdue) return undefined;
  const blocker = describeBlocker(cluster);
  return isRemoval(cluster)
    ? toRollingOut(REMOVAL_IN_PROGRESS, blocker)
    : describeInProgress(formatSubject(cluster), blocker);
}

/** If the control plane cannot be observed, a delivery counts as a success, unless the installation has been waiting for that delivery. */
export function reportsProgress({ controlPlane, isInstalled, target }: Assessment): boolean {
  return controlPlane.isObservable || (!isInstalled && target?.isPolicyRequired === true);
}

function toFailure(...parts: (string | undefined)[]): Finding {
  return {
    status: 'False',
    reason: 'RolloutFailed',
    event: 'RolloutFailed',
    message: joinSentences(...parts),
  };
}

export function toRollingOut(...parts: (string | undefined)[]): Finding {
  return { status: 'Unknown', reason: 'RollingOut', message: joinSentences(...parts) };
}

export const REMOVAL_IN_PROGRESS = 'The removal of the policy has not reached all control-plane nodes yet.';

/**
 * Describes a rollout that an older operator marked as finished but that the provider has not confirmed. The rollout is not reopened,
 * because a node that has since failed for an unrelated reason would then halt the revision.
 */
function describeUnconfirmed(cluster: Assessment): Finding | undefined {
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

export function describeInProgress(subject: string, blocker?: string): Finding {
  return toRollingOut(`${subject} is delivered. Not all control-plane nodes use it yet.`, blocker);
}
