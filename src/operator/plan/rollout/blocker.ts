import { isObjectName } from '../../../api/names.ts';
import { formatTime } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import {
  formatControlPlaneName,
  describeHealthProblem,
  isApiServerLost,
  isHosted,
  isUpgrading,
  getControlPlaneKind,
  getReportedNodes,
  findPausedObject,
  describeReadProblem,
} from '../state/control-plane.ts';
import { joinSentences } from '../messages.ts';
import { NO_POLICY } from '../objects/changes.ts';
import { findHashAtRisk } from '../state/recreated-release.ts';
import type { Observed } from '../types.ts';
import { formatResumeCommand } from './commands.ts';
import { isReplacing } from './signals.ts';
import { hasFluxApplied, findAnnotatedRevision, getValuesHash } from '../state/record.ts';

/** The sentences that say what a rollout waits for, and what a user can do about it. */

export function describeOutage(cluster: Assessment): string | undefined {
  const lost = cluster.capiCluster?.apiServerLost;
  if (lost === undefined || !isApiServerLost(cluster)) return undefined;
  return lost.sinceMs === undefined
    ? 'API server does not answer'
    : `API server has not answered since ${formatTime(lost.sinceMs)}`;
}

/** Names what an open rollout waits for, and what a user can do. Short waits are not named: each new message is a write. */
export function describeBlocker(cluster: Assessment): string | undefined {
  const { capiCluster, elapsed, helmRelease, rollout, settings } = cluster;
  const { nodes, phase, spec } = rollout;
  if (helmRelease?.suspended && spec !== 'revision') return describeSuspension(cluster);
  if (helmRelease?.waitsFor !== undefined && spec !== 'revision')
    return `Flux has not tried it: ${helmRelease.waitsFor}.`;
  const paused = describePause(cluster);
  if (paused !== undefined) return joinSentences(paused, describePendingNode(cluster));
  if (phase === 'rolling' && (elapsed?.rolloutMs ?? 0) < settings.pollIntervalMs) return undefined;
  if ((isReplacing(rollout) && spec !== 'other') || nodes === 'changing' || nodes === 'blocked') {
    const lost = describeOutage(cluster);
    const isIdle =
      getReportedNodes(cluster)?.newNodes === 'none' && getReportedNodes(cluster)?.waitsFor === undefined;
    return (
      joinSentences(
        isUpgrading(cluster) ? describeUpgrade(cluster) : undefined,
        lost && `Its ${lost}.`,
        describePendingNode(cluster) ?? (lost ? undefined : describeHealthProblem(cluster)),
        isIdle ? suggestWakeUp(cluster) : undefined,
      ) || undefined
    );
  }
  if (nodes === 'unreported') return `The state of its nodes is unknown. ${describeUnknownNodes(cluster)}`;
  if (nodes === 'unchanged' && spec === 'revision') return describeIdleProvider(cluster);
  if (helmRelease?.settled && capiCluster?.isTopologyPending)
    return `Cluster "${capiCluster.name}": its topology is not reconciled. Check its condition TopologyReconciled.`;
  if (phase !== 'stuck') return undefined;
  const unknown = spec === 'unknown' ? 'The state of its nodes is unknown.' : undefined;
  return joinSentences(
    unknown,
    `Flux has not finished it in time. Check HelmRelease "${helmRelease?.name ?? ''}", and that helm-controller runs.`,
  );
}

/** For a HelmRelease whose values already reference the revision. */
export function describeSuspension(cluster: Assessment): string {
  const { deployment } = cluster;
  const warning = describeResumeRisk(cluster);
  const action =
    warning === undefined ? 'Resume it' : `${warning} If the policy was not the cause, resume it`;
  return `HelmRelease "${deployment.name}" is suspended. ${action} with ${formatResumeCommand(deployment)}.`;
}

export function describeUpgrade(cluster: Assessment): string {
  return `${formatControlPlaneName(cluster)}: a Kubernetes upgrade is in progress.`;
}

/** Warns against resuming a HelmRelease if Flux would then remove the policy or apply a halted revision; undefined if it would not. */
export function describeResumeRisk(observed: Observed): string | undefined {
  const hashAtRisk = findHashAtRisk(observed);
  if (hashAtRisk !== undefined)
    return `Do not resume it yet: Flux would remove hash ${hashAtRisk} from the control plane, which would then record nothing.`;
  const hash = getValuesHash(observed);
  const halt = observed.fleet?.recorded?.halt ?? findAnnotatedRevision(observed, hash)?.halt;
  if (halt === undefined || hash === NO_POLICY || hasFluxApplied(observed)) return undefined;
  return `Do not resume it yet: Flux would apply hash ${hash}, which has broken a cluster.`;
}

export function describePause(cluster: Assessment): string | undefined {
  const paused = findPausedObject(cluster);
  return paused && `${paused} is paused in Cluster API.`;
}

export function describeUnknownNodes(cluster: Assessment): string {
  const name = formatControlPlaneName(cluster);
  if (cluster.controlPlaneStatus?.isUnanswered)
    return `${name} cannot be read. Check the webhooks of its provider.`;
  return (
    describeReadProblem(cluster) ??
    `${name} reports no nodes. Check its conditions, and that its provider runs.`
  );
}

export function describeIdleProvider(cluster: Assessment): string {
  const idle = `${formatControlPlaneName(cluster)} references it, but its provider has not begun. Check that the provider runs.`;
  return joinSentences(idle, suggestWakeUp(cluster));
}

/** k0smotron does not notice the end of a pause. Any new annotation makes it reconcile. */
function suggestWakeUp(cluster: Assessment): string | undefined {
  const { capiCluster, deployment, fleet, helmRelease } = cluster;
  const { kind = '', name = '' } = capiCluster?.controlPlane ?? {};
  if (!isHosted(cluster) || !isObjectName(name) || findPausedObject(cluster) || fleet?.recorded?.halt)
    return undefined;
  const command = `kubectl annotate --overwrite ${kind.toLowerCase()} -n ${deployment.namespace} ${name} auditpolicy.dev/wake=${helmRelease?.generation ?? 0}`;
  return `After a pause, wake it with "${command}".`;
}

/**
 * Names the Machine or pod that the provider waits for.
 * @param isSpecGood whether a replacement would start. Only then does the sentence have the command to delete a broken one.
 */
export function describePendingNode(
  cluster: Assessment,
  isSpecGood = cluster.rollout.nodes === 'blocked',
): string | undefined {
  const { deployment, elapsed } = cluster;
  const { waitsFor } = getReportedNodes(cluster) ?? {};
  if (waitsFor === undefined)
    return cluster.controlPlaneStatus?.missingPermission && describeReadProblem(cluster);
  const { createdMs = elapsed?.waitingSinceMs, error, kind, lastName, name, state } = waitsFor;
  const node = lastName === undefined ? `${kind} "${name}"` : `one of the pods "${name}" to "${lastName}"`;
  // Deleting a pod that is not ready does no harm, so the user can decide what the counts leave open.
  if (lastName !== undefined && state !== 'old')
    return `The provider waits for ${node}. Find it with "kubectl get pods -n ${deployment.namespace}", and delete it if it does not become ready.`;
  if (!isSpecGood || state !== 'leftover' || findPausedObject(cluster) !== undefined)
    return joinSentences(
      `The provider waits for ${node}${createdMs === undefined ? '' : ` since ${formatTime(createdMs)}`}${error === undefined ? '' : ` (${error})`}.`,
      state === 'old' ? suggestWakeUp(cluster) : undefined,
    );
  const command = `kubectl delete ${kind.toLowerCase()} -n ${deployment.namespace} ${name}`;
  const action =
    kind === 'Machine' && needsEtcdMemberRemoval(cluster)
      ? `${REMOVE_ETCD_MEMBER} Then delete it`
      : 'Delete it';
  return `${node} has an earlier revision and has not started, and the provider waits for it. ${action} with "${command}".`;
}

const REMOVE_ETCD_MEMBER =
  'First remove its etcd member, or etcd can lose its quorum: follow "Remove the etcd member of a broken node" in "kubectl audit-policy docs rollouts".';

/**
 * A node joins etcd before its API server starts, and the providers delete a Machine without a Node without removing its member first.
 * Beside a single node, that member is one of two, and etcd needs both for a quorum.
 */
function needsEtcdMemberRemoval(cluster: Assessment): boolean {
  const replicas = cluster.controlPlaneStatus?.controlPlane?.nodes ?? 1;
  return replicas === 1 || getControlPlaneKind(cluster)?.leavesEtcdMember === true;
}
