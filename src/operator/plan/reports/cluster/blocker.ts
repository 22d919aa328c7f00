import { isObjectName } from '../../../../api/names.ts';
import { formatTime, joinSentences } from '../../../../text/format.ts';
import { isBrokenBy } from '../../facts/record.ts';
import { isRestored } from '../../facts/restore.ts';
import { isFinished } from '../../objects/changes.ts';
import type { PendingNode } from '../../objects/nodes.ts';
import { findResumeRisk } from '../../order/change.ts';
import type { Assessment } from '../../progress/assess.ts';
import { describeOutage, isLeftoverBroken } from '../../progress/failure-cause.ts';
import { formatResumeCommand } from './commands.ts';
import { describeBlockedDrain } from './shipping.ts';

/** This module builds the messages that explain what a rollout is waiting for and how to unblock it. */

/** Describes what is blocking an unfinished rollout. Short waits are omitted, because every new message requires a status update. */
export function describeBlocker(cluster: Assessment): string | undefined {
  const known = describeUnappliedValues(cluster) ?? describeBlockedDrain(cluster);
  if (known !== undefined) return known;
  const paused = describePause(cluster);
  if (paused !== undefined) return joinSentences(paused, describePendingNode(cluster));
  if (isBehindEarlierUpgrade(cluster)) return describeEarlierUpgrade(cluster);
  if (hasJustStarted(cluster)) return undefined;
  if (waitsForNodes(cluster)) return describeReplacement(cluster) || undefined;
  if (cluster.rollout.nodes === 'unreported')
    return `The state of its nodes is unknown. ${describeUnknownNodes(cluster)}`;
  return describeIdleProvider(cluster) ?? describePendingTopology(cluster) ?? describeSlowController(cluster);
}

function describeUnappliedValues(cluster: Assessment): string | undefined {
  const { rollout, target } = cluster;
  if (target === undefined || rollout.spec === 'revision') return undefined;
  if (target.flux.suspended) return describeSuspension(cluster);
  return target.waitsFor && `Flux has not attempted the upgrade: ${target.waitsFor}.`;
}

/** By default, helm-controller does not interrupt an upgrade whose resources are not ready yet. */
function isBehindEarlierUpgrade({ rollout, target }: Assessment): boolean {
  if (!target?.flux.isProgressing || rollout.spec === 'revision') return false;
  return target.attemptedGeneration !== target.generation;
}

function describeEarlierUpgrade(cluster: Assessment): string | undefined {
  const outage = describeOutage(cluster);
  if (outage === undefined && hasJustStarted(cluster)) return undefined;
  return joinSentences(
    outage && `Its ${outage}.`,
    `Flux applies nothing until its earlier upgrade ends or reaches spec.timeout of HelmRelease "${cluster.deployment.name}".`,
    'To end that wait, restart helm-controller, which also interrupts its other upgrades.',
  );
}

function hasJustStarted({ elapsed, rollout, settings }: Assessment): boolean {
  return rollout.phase === 'rolling' && (elapsed?.rolloutMs ?? 0) < settings.pollIntervalMs;
}

function waitsForNodes({ rollout: { nodes, spec } }: Assessment): boolean {
  if (nodes === 'obstructed') return spec !== 'other';
  return nodes === 'changing' || nodes === 'leftover';
}

function describeReplacement(cluster: Assessment): string {
  const { healthProblem, isUpgrading, nodes } = cluster.controlPlane;
  const outage = describeOutage(cluster);
  const isIdle = nodes?.newNodes === 'none' && nodes.waitsFor === undefined;
  return joinSentences(
    isUpgrading ? describeUpgrade(cluster) : undefined,
    outage && `Its ${outage}.`,
    describePendingNode(cluster) ?? (outage ? undefined : healthProblem),
    isIdle ? suggestWakeUp(cluster) : undefined,
  );
}

function describePendingTopology({ capiCluster, target }: Assessment): string | undefined {
  if (!target?.settled || !capiCluster?.isTopologyPending) return undefined;
  return `Cluster "${capiCluster.name}": its topology is not reconciled. Check its condition TopologyReconciled.`;
}

function describeSlowController({ rollout, target, terms }: Assessment): string | undefined {
  if (rollout.phase !== 'stuck') return undefined;
  return joinSentences(
    rollout.spec === 'unknown' ? 'The state of its nodes is unknown.' : undefined,
    `${terms.controller} did not finish in time. Check ${terms.kind} "${target?.name ?? ''}", and that ${terms.process} is running.`,
  );
}

/** Describes a suspended HelmRelease whose values already reference the revision. */
export function describeSuspension(cluster: Assessment): string {
  const { deployment } = cluster;
  const warning = describeResumeRisk(cluster);
  const action =
    warning === undefined ? 'Resume it' : `${warning} If the policy was not the cause, resume it`;
  return `HelmRelease "${deployment.name}" is suspended. ${action} with ${formatResumeCommand(deployment)}.`;
}

export function describeUpgrade(cluster: Assessment): string {
  return `${cluster.controlPlane.label}: a Kubernetes upgrade is in progress.`;
}

export function describeResumeRisk(cluster: Assessment): string | undefined {
  const risk = findResumeRisk(cluster);
  const effects = {
    removal: `remove hash ${cluster.hashAtRisk ?? ''} from the control plane, which would then record nothing`,
    halted: `apply hash ${cluster.valuesHash}, which has broken a cluster`,
    withdrawn: `apply hash ${cluster.valuesHash}, which is no longer desired`,
  };
  return risk && `Do not resume it yet: Flux would ${effects[risk]}.`;
}

export function describePause(cluster: Assessment): string | undefined {
  const paused = cluster.controlPlane.pausedObject;
  return paused && `${paused} is paused in Cluster API.`;
}

export function describeUnknownNodes({ controlPlane, controlPlaneStatus }: Assessment): string {
  const { label, readProblem } = controlPlane;
  if (controlPlaneStatus?.isUnanswered) return `${label} cannot be read. Check the webhooks of its provider.`;
  return readProblem ?? `${label} reports no nodes. Check its conditions, and that its provider is running.`;
}

export function describeIdleProvider(cluster: Assessment): string | undefined {
  if (cluster.rollout.nodes !== 'unchanged' || cluster.rollout.spec !== 'revision') return undefined;
  const idle = `${cluster.controlPlane.label} references it, but its provider has not started the update. Check that the provider is running.`;
  return joinSentences(idle, suggestWakeUp(cluster), suggestVerify(cluster));
}

/** Cluster API's connection probe succeeds without etcd, so the management cluster cannot see a lost quorum. */
export function suggestVerify({ controlPlane, deployment }: Assessment): string | undefined {
  if (controlPlane.kind?.runs !== 'machines') return undefined;
  return `To rule out a lost etcd quorum, run "kubectl audit-policy verify -n ${deployment.namespace} ${deployment.name}".`;
}

/** A provider that has noticed an update starts it well within this time. */
const MAX_PROVIDER_DELAY_MS = 5 * 60_000;

/**
 * k0smotron does not watch the Cluster API Cluster, so it misses the end of a pause. Changing any annotation triggers a reconcile.
 * https://github.com/k0sproject/k0smotron/blob/3897bbe645698acbe9974449bb771e949dedb77e/internal/controller/controlplane/k0smotron_controlplane_controller.go#L877
 */
function suggestWakeUp(cluster: Assessment): string | undefined {
  const { capiCluster, controlPlane, deployment, elapsed, fleet, rollout, target } = cluster;
  const isOverdue = rollout.phase !== 'rolling' || (elapsed?.rolloutMs ?? 0) >= MAX_PROVIDER_DELAY_MS;
  if (!isOverdue && target?.failure === undefined) return undefined;
  const { kind = '', name = '' } = capiCluster?.controlPlane ?? {};
  const { halt } = fleet?.recorded ?? {};
  const isHaltedElsewhere = halt !== undefined && !isBrokenBy(cluster, halt);
  if (!controlPlane.isHosted || !isObjectName(name) || controlPlane.pausedObject || isHaltedElsewhere)
    return undefined;
  const command = `kubectl annotate --overwrite ${kind.toLowerCase()} -n ${deployment.namespace} ${name} auditpolicy.dev/wake=${target?.generation ?? 0}`;
  return `If it was just unpaused, trigger a reconcile with "${command}".`;
}

/**
 * Describes the Machine or pod that the provider is waiting for.
 * @param isSpecGood whether a replacement node would start. If not, the message does not suggest deleting the broken node.
 */
export function describePendingNode(
  cluster: Assessment,
  isSpecGood = cluster.rollout.nodes === 'leftover',
): string | undefined {
  const { controlPlane, deployment, elapsed } = cluster;
  const { waitsFor } = controlPlane.nodes ?? {};
  if (waitsFor === undefined)
    return cluster.controlPlaneStatus?.missingPermission && controlPlane.readProblem;
  const { createdMs = elapsed?.waitingSinceMs, error, kind, lastName, name, state } = waitsFor;
  const node = `${kind} "${name}"`;
  if (podHealsItself(cluster))
    return `The provider is waiting for a pod. A pod that a policy broke heals at its first restart after a fix or revert. Watch it with "kubectl get pods -n ${deployment.namespace}".`;
  // The replica counts do not show which pod is unready, so ask the user to find it. Deleting an unready pod is harmless.
  if (lastName !== undefined)
    return joinSentences(
      `The provider is waiting for one of the pods "${name}" to "${lastName}". Run "kubectl get pods -n ${deployment.namespace}", and delete the pod that does not become ready.`,
      state === 'old' ? suggestWakeUp(cluster) : undefined,
    );
  if (isFirstMachineDead(cluster))
    return `The control plane has never started, and the provider does not replace its first ${node}, which has an earlier revision. If this cluster has never worked, delete that Machine with "kubectl delete machine -n ${deployment.namespace} ${name}".`;
  const waiting =
    createdMs === undefined
      ? `is waiting for ${node}`
      : `has been waiting for ${node} since ${formatTime(createdMs)}`;
  if (!isSpecGood || state !== 'leftover' || waitsFor.hasNoHost || controlPlane.pausedObject !== undefined)
    return joinSentences(
      `The provider ${waiting}${error === undefined ? '' : ` (${error})`}.`,
      state === 'old' ? suggestWakeUp(cluster) : undefined,
    );
  if (!isLeftoverBroken(cluster))
    return `The provider ${waiting}. It has an earlier revision and may still be starting. Watch it with "kubectl get ${kind.toLowerCase()}s -n ${deployment.namespace}".`;
  return suggestDeletion(cluster, waitsFor);
}

/** Cluster API updates no control plane that is not initialized, so a fix never reaches a cluster that was created with a bad revision. */
export function isFirstMachineDead(cluster: Assessment): boolean {
  const { capiCluster, controlPlane, rollout } = cluster;
  if (!capiCluster?.isInitializing || isRestored(cluster) || controlPlane.pausedObject !== undefined)
    return false;
  const { kind, state } = controlPlane.nodes?.waitsFor ?? {};
  if (kind !== 'Machine' || state !== 'old' || rollout.phase === 'rolling') return false;
  return !rollout.changes.some(({ phase }) => isFinished(phase));
}

function suggestDeletion(cluster: Assessment, { createdMs = 0, kind, name }: PendingNode): string {
  const { deployment, now, settings } = cluster;
  // An unrelated outage also fails a rollout, before its Machine has had the time to start.
  const isYoung =
    now < createdMs + settings.rollDeadlineMs && (cluster.elapsed?.leftoverMs ?? 0) < settings.rollDeadlineMs;
  const caveat = isYoung ? ' It may still be starting, so continue only if it does not become ready.' : '';
  const command = `kubectl delete ${kind.toLowerCase()} -n ${deployment.namespace} ${name}`;
  const action =
    kind === 'Machine' && needsEtcdMemberRemoval(cluster) && deployment.etcdMemberRemoved !== name
      ? `${REMOVE_ETCD_MEMBER} Then delete it`
      : 'Delete it';
  return `${kind} "${name}" has an earlier revision and has not started, and the provider is waiting for it.${caveat} ${action} with "${command}".`;
}

/** An old pod may predate the chart's folder, and so may a pod that has not healed by its deadline. */
function podHealsItself({ controlPlane, elapsed, settings }: Assessment): boolean {
  const isOverdue = (elapsed?.leftoverMs ?? 0) >= settings.rollDeadlineMs;
  return (
    controlPlane.object?.healsPods === true && controlPlane.nodes?.waitsFor?.state !== 'old' && !isOverdue
  );
}

export const REMOVE_ETCD_MEMBER =
  'First remove its etcd member, or etcd can lose its quorum: follow "Remove the etcd member of a broken node" in "kubectl audit-policy docs runbooks/recovery".';

/**
 * A node joins etcd before its API server starts. If its Machine never gets a Node, providers delete the Machine but leave the etcd member
 * behind. On a single-node control plane, etcd then has two members and needs both for quorum.
 * https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/pkg/rke2/workload_cluster_etcd.go#L40
 */
function needsEtcdMemberRemoval({ capiCluster, controlPlane }: Assessment): boolean {
  const replicas = controlPlane.object?.nodes ?? 1;
  // A larger control plane also has two members while it is being installed.
  return replicas === 1 || capiCluster?.nodes.present === 2 || controlPlane.kind?.leavesEtcdMember === true;
}
