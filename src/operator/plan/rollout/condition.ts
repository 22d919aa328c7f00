import type { Reason } from '../../../api/reasons.ts';
import { count } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import {
  isObservable,
  formatControlPlaneName,
  describeHealthProblem,
  isInstalled,
  mayHaveFailedNode,
  findPausedObject,
  checkPolicyMounted,
  VISIBILITY,
  determineVisibility,
} from '../state/control-plane.ts';
import { joinSentences } from '../messages.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import { formatRetryCommand } from './commands.ts';
import { hasFluxApplied } from '../state/record.ts';
import { isSuspect } from './summary.ts';
import {
  describeOutage,
  describeBlocker,
  describeSuspension,
  describePause,
  describeUnknownNodes,
  describeIdleProvider,
  describePendingNode,
} from './blocker.ts';

/** The condition of a rollout that has not succeeded. */
export interface RolloutCondition {
  status: 'False' | 'Unknown';
  reason: Reason;
  message: string;
  /** The message is that of the present condition, so nothing is added to it. */
  isRepeated?: true;
}

/** Describes the rollout of the current values; undefined if it has succeeded, or if there is nothing to see of it. */
export function describeRollout(cluster: Assessment): RolloutCondition | undefined {
  const { deployment, helmRelease, rollout } = cluster;
  const { nodes, phase, record, spec } = rollout;
  if (record === undefined || helmRelease === undefined) return undefined;
  if (isFinished(phase)) return describeUnconfirmed(cluster);
  const isRemoval = record.hash === NO_POLICY;
  const subject = isRemoval
    ? 'The removal of the policy'
    : `Policy "${deployment.auditPolicy ?? ''}" (hash ${record.hash})`;
  const failed = (...parts: (string | undefined)[]): RolloutCondition => ({
    status: 'False',
    reason: 'RolloutFailed',
    message: joinSentences(...parts),
  });
  const isObstructed = nodes === 'obstructed' && spec !== 'other' && record.stateBefore !== 'new';
  if (
    isObstructed &&
    (phase === 'failed'
      ? !mayHaveFailedNode(cluster)
      : phase === 'stuck' && findPausedObject(cluster) === undefined)
  )
    return failed(
      mayHaveFailedNode(cluster)
        ? `${subject}: the rollout is stuck, and nothing shows that the policy is the cause.`
        : `${subject}: the rollout is stuck because of a problem of the cluster itself.`,
      describeBlocker(cluster),
      'It continues when that problem is solved.',
    );
  if (phase === 'failed')
    return failed(
      `${subject}: the rollout has failed (${describeFailureCause(cluster)}).`,
      ...suggestRecovery(cluster),
    );
  if (phase === 'notConsumed') {
    const what = isRemoval
      ? `${subject} has not reached the control plane.`
      : `${subject} is delivered but not in use.`;
    return {
      status: 'False',
      reason: 'NotConsumed',
      message: joinSentences(what, describeNotConsumed(cluster)),
    };
  }
  // Flux can time out while the provider replaces the nodes. The provider goes on.
  const isProgressing = spec === 'revision' && (helmRelease.isRetried === true || nodes === 'blocked');
  if (helmRelease.failure !== undefined && !isProgressing)
    return failed(
      `${subject}: Flux could not roll it out (${helmRelease.failure}).`,
      describePause(cluster) ??
        (spec === 'revision' && nodes === 'unchanged' ? describeIdleProvider(cluster) : undefined),
      describePendingNode(cluster),
      ...suggestFluxFix(cluster),
    );
  // Flux can repeat a failed attempt for ever, and forgets the failure during each attempt. Only its success is news.
  const { message = '', reason } = deployment.condition ?? {};
  const isRepeating =
    helmRelease.attemptedGeneration === helmRelease.generation && !helmRelease.settled && spec !== 'revision';
  if (isRepeating && reason === ('RolloutFailed' satisfies Reason) && helmRelease.hasFailedBefore)
    return { ...failed(message), isRepeated: true };
  if (!isObservable(cluster) && (phase !== 'stuck' || !isInstalled(cluster))) return undefined;
  const progress = isRemoval ? REMOVAL_IN_PROGRESS : describeInProgress(subject);
  return {
    status: 'Unknown',
    reason: 'RollingOut',
    message: joinSentences(progress, describeBlocker(cluster)),
  };
}

export const REMOVAL_IN_PROGRESS = 'The removal of the policy has not reached all control-plane nodes yet.';

/**
 * Reports a rollout that an older operator has recorded as finished, and that the provider does not confirm. It is not opened again: a
 * node may have failed since for another cause, and that must not halt the revision.
 */
function describeUnconfirmed(cluster: Assessment): RolloutCondition | undefined {
  const { isInconclusive, isVerified, nodes, record } = cluster.rollout;
  if (
    isVerified ||
    isInconclusive ||
    record?.isDisplaced ||
    determineVisibility(cluster) !== VISIBILITY.policy
  )
    return undefined;
  const why =
    nodes === 'unreported'
      ? describeUnknownNodes(cluster)
      : (describeHealthProblem(cluster) ?? describePendingNode(cluster));
  const what = record?.hash === NO_POLICY ? 'no policy' : `hash ${record?.hash ?? ''}`;
  const message = joinSentences(
    `${formatControlPlaneName(cluster)}: has not confirmed that all nodes run ${what}.`,
    why,
  );
  return { status: 'Unknown', reason: 'RollingOut', message };
}

export function describeInProgress(subject: string): string {
  return `${subject} is delivered. Not all control-plane nodes use it yet.`;
}

/** Returns why a rollout has failed, as a clause. */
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
  const { helmRelease, rollout } = cluster;
  const { flux, nodes, record } = rollout;
  if (nodes === 'blocked') return [describePendingNode(cluster)];
  const isRolledBack = flux === 'rolledBack' && nodes !== 'down';
  const fix =
    record?.hash === NO_POLICY
      ? 'Repair the cluster, or reference a policy again.'
      : isRolledBack && isUnrelatedRollback(cluster)
        ? 'The cause is in this HelmRelease, not in the policy.'
        : `${suggestPolicyFix(cluster)} This cluster gets the fix first.`;
  if (helmRelease?.suspended && !hasFluxApplied(cluster))
    return [describePendingNode(cluster), fix, describeSuspension(cluster)];
  if (helmRelease?.failure === undefined) return [describePendingNode(cluster), fix];
  const { isRetried, isTimeout, name } = helmRelease;
  // While Flux retries, its error comes and goes with each attempt, and each new message is a write.
  const quote = isRetried && flux !== 'rolledBack' ? undefined : `Flux says: ${helmRelease.failure}.`;
  const facts = [quote, flux === 'rolledBack' ? undefined : describePendingNode(cluster)];
  // Only the cluster that a revision has broken may try it again.
  const { halt } = cluster.fleet?.recorded ?? {};
  const { deployment } = cluster;
  if (halt !== undefined && `${halt.namespace}/${halt.cluster}` !== deployment.key) return [...facts, fix];
  if (isTimeout && flux === 'rolledBack')
    return [...facts, `If the nodes only need more time, raise spec.timeout of HelmRelease "${name}".`, fix];
  if (isTimeout || isRetried) return [...facts, fix];
  return [
    ...facts,
    fix,
    `If the policy was not the cause, remove that cause and run ${formatRetryCommand(helmRelease)}.`,
  ];
}

/**
 * Whether a rollback says more about this HelmRelease than about the revision, because the revision runs elsewhere or the HelmRelease was
 * already failing. The latter is no excuse for a timeout: Helm has then applied the revision, and waited in vain for its nodes.
 */
export function isUnrelatedRollback({ configMap, fleet, helmRelease }: Assessment): boolean {
  return !isSuspect(fleet?.recorded) || (configMap?.release?.wasFailing === true && !helmRelease?.isTimeout);
}

/** Says how to replace a bad revision. KCM's CRD allows no edit. */
export function suggestPolicyFix({ arePoliciesImmutable }: Assessment): string {
  return arePoliciesImmutable
    ? 'Create a fixed policy under a new name, and reference it in spec.auditPolicy.'
    : 'Fix the policy.';
}

function suggestFluxFix(cluster: Assessment): (string | undefined)[] {
  const { fleet, helmRelease } = cluster;
  // Another attempt would apply a revision that is known to be bad.
  if (helmRelease === undefined || fleet?.recorded?.halt !== undefined) return [suggestPolicyFix(cluster)];
  const { isRetried, isTimeout, name } = helmRelease;
  if (isTimeout)
    return [
      `Its wait for the release has ended. Check the nodes, and raise spec.timeout of HelmRelease "${name}" if they need more time.`,
    ];
  if (isRetried) return ['Remove the cause. Flux tries again automatically.'];
  return [`Remove the cause, then let Flux try again with ${formatRetryCommand(helmRelease)}.`];
}

/** Explains why a control plane does not use the revision that Flux has applied. */
export function describeNotConsumed(cluster: Assessment): string {
  const { helmRelease, rollout } = cluster;
  if (rollout.flux === 'rolledBack') return `Flux has rolled it back (${helmRelease?.failure ?? ''}).`;
  const hash = rollout.record?.hash ?? NO_POLICY;
  if (hash === NO_POLICY)
    return `${formatControlPlaneName(cluster)}: it still references the old policy file. Check the chart of the cluster.`;
  const reading = checkPolicyMounted(cluster, hash);
  return typeof reading === 'object' ? reading.missing : 'The control plane does not read the policy.';
}
