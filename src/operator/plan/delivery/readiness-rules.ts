import type { Reason } from '../../../api/reasons.ts';
import type { Assessment } from '../state/assess.ts';
import {
  healthProblem,
  isUpgrading,
  kindOf,
  nodesOf,
  pausedObject,
  whyUnread,
} from '../state/control-plane.ts';
import { sentences } from '../messages.ts';
import { isFinished, isOpen, NO_POLICY } from '../objects/changes.ts';
import { retryCommand } from '../rollout/commands.ts';
import { isUntouched } from '../rollout/observation.ts';
import { whyNotConsumed } from '../rollout/condition.ts';
import { nodeSentence, obstacleOf, upgradeSentence } from '../rollout/blocker.ts';
import { isSuspect } from '../rollout/summary.ts';
import type { FailedCheck } from '../types.ts';
import { type Change, named, changeNowAdvice } from './change.ts';

/** The rules of change-rules.ts that ask whether the cluster itself is ready for a change. */

export function inProgress(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { helmRelease, rollout } = cluster;
  const { nodes, phase, record } = rollout;
  if (record === undefined || !isOpen(phase)) return undefined;
  // A rollout that replaces no node, and will not end by itself, gives way to the next one.
  const isAbandoned = phase === 'stuck' || helmRelease?.failure !== undefined;
  if (isAbandoned && (nodes === 'unchanged' || nodes === 'unknown' || isUntouched(cluster, rollout)))
    return undefined;
  const last = record.hash === NO_POLICY ? 'without an audit policy' : `of hash ${record.hash}`;
  return {
    reason: 'RollInProgress',
    message: sentences(
      `${named(change)} waits until the rollout ${last} is finished.`,
      obstacleOf(cluster),
      changeNowAdvice(cluster, change),
    ),
  };
}

export function unread(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { isUnanswered, missingPermission, nodes } = cluster.evidence ?? {};
  if (!isUnanswered && (missingPermission === undefined || nodes !== undefined)) return undefined;
  return {
    reason: 'RollInProgress',
    message: sentences(`${named(change)} waits until the control plane can be read.`, whyUnread(cluster)),
    ...(isUnanswered ? { keepsReport: true } : {}),
    requeueAfterMs: cluster.settings.pollIntervalMs,
  };
}

/** A control plane that does not read the policy would get new machines for a file that nobody opens. */
export function notConsumed(cluster: Assessment, change: Change): FailedCheck | 'passes' | undefined {
  const { flux, phase, record } = cluster.rollout;
  if (phase !== 'notConsumed' || flux === 'rolledBack' || record?.hash === NO_POLICY) return undefined;
  if (change.hash === NO_POLICY) return 'passes';
  return {
    reason: 'NotConsumed',
    message: sentences(
      whyNotConsumed(cluster),
      `${named(change)} waits until this is fixed.`,
      changeNowAdvice(cluster, change),
    ),
  };
}

export function unhealthy(cluster: Assessment, change: Change): FailedCheck | undefined {
  const isSilent = cluster.evidence?.nodes === 'silent';
  const problem =
    (isUpgrading(cluster) && nodesOf(cluster)?.hasOutdated ? upgradeSentence(cluster) : undefined) ??
    healthProblem(cluster) ??
    (isSilent
      ? `Cluster "${cluster.capiCluster?.name ?? ''}": its provider reports no nodes, so its health is unknown.`
      : undefined);
  if (problem === undefined) return undefined;
  return {
    reason: 'ControlPlaneUnwell',
    message: sentences(
      problem,
      `${named(change)} waits until the control plane is healthy.`,
      nodeSentence(cluster, isFinished(cluster.rollout.phase) && hasFluxTried(cluster)),
      changeNowAdvice(cluster, change),
    ),
    requeueAfterMs: cluster.settings.pollIntervalMs,
  };
}

export function idle(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { helmRelease, settings } = cluster;
  const paused = pausedObject(cluster);
  if (paused !== undefined)
    return {
      reason: 'ControlPlanePaused',
      message: `${paused}: paused in Cluster API. ${named(change)} waits until the pause ends.`,
      requeueAfterMs: settings.pollIntervalMs,
    };
  if (helmRelease === undefined || hasFluxTried(cluster)) return undefined;
  const { name, waitsFor } = helmRelease;
  return {
    reason: 'HelmReleasePending',
    message: `HelmRelease "${name}": Flux has not tried its current values${waitsFor ? ` (${waitsFor})` : ''}. ${named(change)} waits until it has.`,
  };
}

/**
 * Keeps a HelmRelease that is busy or already failing from being the canary. It gets the revision once that is promoted: new values make
 * Flux try again, and a rollback then halts nothing.
 */
export function releaseNotReady(cluster: Assessment, change: Change): FailedCheck | undefined {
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
    message: sentences(
      `HelmRelease "${name}": ${failure === undefined ? 'not ready' : `Flux fails with its current values (${failure})`}.`,
      `${named(change)} waits until the HelmRelease is ready, or another cluster has run the policy.`,
      failure === undefined || isRetried
        ? changeNowAdvice(cluster, change)
        : `Remove the cause, then let Flux try again with ${retryCommand(helmRelease)}.`,
    ),
    // Flux forgets its error during each retry, and each new message is a write.
    ...(failure === undefined && isReported && helmRelease.hasFailedBefore && { keepsReport: true }),
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function hasFluxTried({ helmRelease }: Assessment): boolean {
  return helmRelease?.attemptedGeneration === helmRelease?.generation;
}

export function singleNode(cluster: Assessment, change: Change): FailedCheck | undefined {
  const { quorumWarning, settings } = cluster;
  if (
    kindOf(cluster)?.canLoseEtcd !== true ||
    quorumWarning === undefined ||
    settings.singleControlPlane === 'warn'
  )
    return undefined;
  return {
    reason: 'ConsentNeeded',
    message: sentences(
      quorumWarning,
      `${named(change)} waits for your consent.`,
      changeNowAdvice(cluster, change),
    ),
    event: 'SingleControlPlane',
  };
}
