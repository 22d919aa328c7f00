import type { Reason } from '../../../api/reasons.ts';
import type { Assessment } from '../assess.ts';
import {
  describeHealthProblem,
  isUpgrading,
  getControlPlaneKind,
  getReportedNodes,
  findPausedObject,
  describeReadProblem,
} from '../state/control-plane.ts';
import { joinSentences } from '../messages.ts';
import { isFinished, isInProgress, NO_POLICY } from '../objects/changes.ts';
import { formatRetryCommand } from '../rollout/commands.ts';
import { isUntouched } from '../rollout/signals.ts';
import { describeNotConsumed } from '../rollout/condition.ts';
import { describePendingNode, describeBlocker, describeUpgrade } from '../rollout/blocker.ts';
import { isSuspect } from '../rollout/summary.ts';
import type { FailedCheck } from '../types.ts';
import { type Change, describeChange, suggestChangeNow } from './change.ts';

/** The rules of change-rules.ts that ask whether the cluster itself is ready for a change. */

export function rolloutIsInProgress(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { helmRelease, rollout } = cluster;
  const { nodes, phase, record } = rollout;
  if (record === undefined || !isInProgress(phase)) return undefined;
  // A rollout that replaces no node, and will not end by itself, gives way to the next one.
  const isAbandoned = phase === 'stuck' || helmRelease?.failure !== undefined;
  if (isAbandoned && (nodes === 'unchanged' || nodes === 'unknown' || isUntouched(cluster, rollout)))
    return undefined;
  const last = record.hash === NO_POLICY ? 'without an audit policy' : `of hash ${record.hash}`;
  return {
    reason: 'RollInProgress',
    message: joinSentences(
      `${describeChange(change)} waits until the rollout ${last} is finished.`,
      describeBlocker(cluster),
      suggestChangeNow(cluster, change),
    ),
  };
}

export function controlPlaneUnreadable(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { isUnanswered, missingPermission, nodes } = cluster.controlPlaneStatus ?? {};
  if (!isUnanswered && (missingPermission === undefined || nodes !== undefined)) return undefined;
  return {
    reason: 'RollInProgress',
    message: joinSentences(
      `${describeChange(change)} waits until the control plane can be read.`,
      describeReadProblem(cluster),
    ),
    ...(isUnanswered ? { keepsReport: true } : {}),
    requeueAfterMs: cluster.settings.pollIntervalMs,
  };
}

/** A control plane that does not read the policy would get new machines for a file that nobody opens. */
export function policyIsNotConsumed(cluster: Assessment, change: Change): FailedCheck | 'passes' | undefined {
  const { flux, phase, record } = cluster.rollout;
  if (phase !== 'notConsumed' || flux === 'rolledBack' || record?.hash === NO_POLICY) return undefined;
  if (change.hash === NO_POLICY) return 'passes';
  return {
    reason: 'NotConsumed',
    message: joinSentences(
      describeNotConsumed(cluster),
      `${describeChange(change)} waits until this is fixed.`,
      suggestChangeNow(cluster, change),
    ),
  };
}

export function controlPlaneIsUnhealthy(cluster: Assessment, change: Change): FailedCheck | undefined {
  const isSilent = cluster.controlPlaneStatus?.nodes === 'silent';
  const problem =
    (isUpgrading(cluster) && getReportedNodes(cluster)?.hasOutdated ? describeUpgrade(cluster) : undefined) ??
    describeHealthProblem(cluster) ??
    (isSilent
      ? `Cluster "${cluster.capiCluster?.name ?? ''}": its provider reports no nodes, so its health is unknown.`
      : undefined);
  if (problem === undefined) return undefined;
  return {
    reason: 'ControlPlaneUnwell',
    message: joinSentences(
      problem,
      `${describeChange(change)} waits until the control plane is healthy.`,
      describePendingNode(cluster, isFinished(cluster.rollout.phase) && hasFluxTried(cluster)),
      suggestChangeNow(cluster, change),
    ),
    requeueAfterMs: cluster.settings.pollIntervalMs,
  };
}

export function pausedOrPending(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { helmRelease, settings } = cluster;
  const paused = findPausedObject(cluster);
  if (paused !== undefined)
    return {
      reason: 'ControlPlanePaused',
      message: `${paused}: paused in Cluster API. ${describeChange(change)} waits until the pause ends.`,
      requeueAfterMs: settings.pollIntervalMs,
    };
  if (helmRelease === undefined || hasFluxTried(cluster)) return undefined;
  const { name, waitsFor } = helmRelease;
  return {
    reason: 'HelmReleasePending',
    message: `HelmRelease "${name}": Flux has not tried its current values${waitsFor ? ` (${waitsFor})` : ''}. ${describeChange(change)} waits until it has.`,
  };
}

/**
 * Keeps a HelmRelease that is busy or already failing from being the canary. It gets the revision once that is promoted: new values make
 * Flux try again, and a rollback then halts nothing.
 */
export function helmReleaseIsNotReady(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { configMap, fleet, helmRelease, rollout, settings } = cluster;
  if (helmRelease === undefined || helmRelease.settled || change.hash === NO_POLICY) return undefined;
  const { failure, generation, isRemediated, isRetried, isTimeout, name } = helmRelease;
  // The last revision may be why Flux fails, and then this one is the fix.
  const needsFix = !isFinished(rollout.phase) && isSuspect(fleet?.recorded);
  // Helm only stopped waiting for the nodes of the last rollout, which have started since.
  const wasSlow = isTimeout && !isRemediated && configMap?.before?.generation === generation - 1;
  if (needsFix || wasSlow || fleet?.desired?.isPromoted) return undefined;
  const isReported = cluster.deployment.condition?.reason === ('HelmReleasePending' satisfies Reason);
  return {
    reason: 'HelmReleasePending',
    message: joinSentences(
      `HelmRelease "${name}": ${failure === undefined ? 'not ready' : `Flux fails with its current values (${failure})`}.`,
      `${describeChange(change)} waits until the HelmRelease is ready, or another cluster has run the policy.`,
      failure === undefined || isRetried
        ? suggestChangeNow(cluster, change)
        : `Remove the cause, then let Flux try again with ${formatRetryCommand(helmRelease)}.`,
    ),
    // Flux forgets its error during each retry, and each new message is a write.
    ...(failure === undefined && isReported && helmRelease.hasFailedBefore && { keepsReport: true }),
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function hasFluxTried({ helmRelease }: Assessment): boolean {
  return helmRelease?.attemptedGeneration === helmRelease?.generation;
}

export function quorumRiskNeedsConsent(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { quorumWarning, settings } = cluster;
  if (
    getControlPlaneKind(cluster)?.canLoseEtcd !== true ||
    quorumWarning === undefined ||
    settings.singleControlPlane === 'warn'
  )
    return undefined;
  return {
    reason: 'ConsentNeeded',
    message: joinSentences(
      quorumWarning,
      `${describeChange(change)} waits for your consent.`,
      suggestChangeNow(cluster, change),
    ),
    event: 'SingleControlPlane',
  };
}
