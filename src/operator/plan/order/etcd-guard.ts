import type { ClusterFacts } from '../facts/facts.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { JoiningMachine } from '../objects/nodes.ts';
import type { Assessment } from '../progress/assess.ts';
import type { Change } from './change.ts';

/**
 * A revert makes the new Machine the only outdated one, so the provider deletes it immediately. If that Machine has no Node, its etcd member
 * stays. A control plane with one node loses its quorum for good (ADR 14), and a larger one rejects its next node unless the provider cleans
 * up. The revert therefore waits until the Machine has started, or a user confirms the removal of its member. k0smotron keeps the Machine,
 * but its member must go just the same. See reconcilePreTerminateHook in
 * https://github.com/kubernetes-sigs/cluster-api/tree/v1.14.2/controlplane/kubeadm/reconcilers/kubeadmcontrolplane
 */
export function findEtcdRisk(cluster: Assessment, change: Change): EtcdRisk | undefined {
  if (!mayBeRevert(cluster, change)) return undefined;
  if (cluster.isAwaitingCluster && !isFinished(cluster.rollout.phase)) return 'restore';
  if (!isEtcdGuarded(cluster)) return undefined;
  const machine = cluster.controlPlane.nodes?.joining;
  if (machine === undefined)
    return findHiddenMachines(cluster) ?? (machineIsExpected(cluster) ? 'expected' : undefined);
  if (cluster.deployment.etcdMemberRemoved === machine.name) return undefined;
  if (machine.hasNoHost) return 'noHost';
  // Until its deadline, the Machine may join etcd at any moment, even after a user has looked for its member.
  return hasMissedDeadline(cluster, machine) ? 'deadMember' : 'booting';
}

/** The state of the Machine that a revert would delete, or the wait that keeps the operator from seeing it. */
export type EtcdRisk = 'restore' | 'readable' | 'hidden' | 'expected' | 'noHost' | 'booting' | 'deadMember';

/** A new revision outdates both Machines, and the provider then deletes neither. The old node may run any revision in the rollout record, or none. */
function mayBeRevert({ rollout: { changes } }: Assessment, { hash }: Change): boolean {
  const isRecordKnown = changes.some(({ phase }) => isFinished(phase));
  return !isRecordKnown || hash === NO_POLICY || changes.some((entry) => entry.hash === hash);
}

/** The time that a Machine spends waiting for a host does not count. */
function hasMissedDeadline(cluster: Assessment, { bootedMs = 0 }: JoiningMachine): boolean {
  const { controlPlane, elapsed, now, rollout, settings, target } = cluster;
  // A rollout also fails when Flux rolls it back, which says nothing about the Machine.
  const hasFailed =
    !target?.flux.hasRemediation &&
    rollout.changes.some(({ phase, sinceMs }) => phase === 'failed' && sinceMs > bootedMs);
  // An outage fails a rollout early, but one new Machine can only cause it beside a single node.
  if (hasFailed && (controlPlane.size ?? 1) === 1) return true;
  const waitedMs = rollout.phase === 'rolling' && !hasFailed ? (elapsed?.leftoverMs ?? 0) : now - bootedMs;
  return waitedMs >= settings.rollDeadlineMs;
}

/** The Cluster's replica count may show an extra Machine that cannot be read. After a move or a restore, even that count is missing. */
function findHiddenMachines(cluster: Assessment): EtcdRisk | undefined {
  const { capiCluster, controlPlaneStatus, record } = cluster;
  const { isUnanswered, missingPermission, nodes } = controlPlaneStatus ?? {};
  const isUnreadable = (isUnanswered ?? missingPermission) !== undefined && mayHaveExtraMachine(cluster);
  // A rebuild from Git removes every trace of an earlier rollout, so a missing record proves nothing.
  const hasChanged = record ? record.stateBefore !== 'new' : cluster.isInstalled;
  if (isUnanswered && capiCluster?.nodes.present === undefined && hasChanged) return 'readable';
  const isUncounted = missingPermission !== undefined && capiCluster?.nodes.present === undefined;
  if (isUncounted && hasChanged && !isFinished(cluster.rollout.phase)) return 'hidden';
  return isUnreadable || (nodes === 'silent' && hasChanged) ? 'hidden' : undefined;
}

/** A paused Cluster keeps its last count, which can predate the Machine of an unfinished rollout. */
function mayHaveExtraMachine({ capiCluster, controlPlane, rollout }: Assessment): boolean {
  if (capiCluster?.pausedBy !== undefined && !isFinished(rollout.phase)) return true;
  return (capiCluster?.nodes.present ?? 1) > (controlPlane.size ?? 1);
}

/** Flux can apply a second change minutes after the first, by which time the provider has booted a Machine. The first change may be another writer's. */
function machineIsExpected({ controlPlane, record, rollout, target }: Assessment): boolean {
  const { hasOutdated, newNodes } = controlPlane.nodes ?? {};
  const isExpected = record?.isDisplaced
    ? hasOutdated === true && newNodes === 'none'
    : rollout.phase === 'rolling' &&
      record?.stateBefore !== 'new' &&
      (newNodes === 'none' || rollout.spec === 'other');
  return isExpected && target?.failure === undefined && !target?.flux.suspended;
}

/** Reports whether deleting a new Machine at a revert would harm etcd. */
export function isEtcdGuarded({ controlPlane, controlPlaneStatus }: ClusterFacts): boolean {
  const { isHosted, kind, size } = controlPlane;
  // After a restore, nothing shows the size of a control plane that cannot be read.
  const { isUnanswered = false, missingPermission } = controlPlaneStatus ?? {};
  const mayBeSingle = size === 1 || (size === undefined && (isUnanswered || missingPermission !== undefined));
  return !isHosted && (mayBeSingle || kind?.leavesEtcdMemberAtRevert === true);
}
