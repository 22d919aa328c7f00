import { createHash } from 'node:crypto';
import { at, getShortString, getList, getNumber, getString } from '../../../api/json.ts';
import { parseConfigMapName } from '../../../api/names.ts';
import { findCapiCondition, isObserved, type NodeCounts } from './capi-cluster.ts';
import { mountsFile } from './control-plane-kinds.ts';
import { readControlPlane, type ControlPlane } from './control-plane.ts';
import type { Machine } from './machine.ts';

/**
 * A provider's report on the nodes of a control plane.
 * - `silent`: it has reported nothing yet, as after a restore
 * - `unknown`: it never reports which policy its nodes run
 */
export type NodeReport = NodeSummary | 'silent' | 'unknown';

/** The Machines or pods of a control plane, compared with its present spec. */
export interface NodeSummary {
  /** The desired number is ready, and none is being replaced. */
  isSteady: boolean;
  /** A node has another policy. If the Machines do not show their policy: a node has an earlier spec, or the provider has not seen this one. */
  hasOutdated: boolean;
  /** The number of nodes that are ready with the present spec. */
  updated: number;
  /** The nodes that have booted with the present spec: there are none, all are ready, or one is not. */
  newNodes: 'none' | 'ready' | 'unready';
  waitsFor?: PendingNode | undefined;
}

export interface PendingNode {
  kind: 'Machine' | 'Pod';
  name: string;
  /**
   * - `new`: it has the present spec, and is not ready
   * - `provisioning`: it waits for a host from the infrastructure provider
   * - `old`: it has an earlier spec, and is not ready or being deleted
   * - `leftover`: it has an earlier spec and has never started. The provider waits for it until a person deletes it.
   */
  state: 'new' | 'provisioning' | 'old' | 'leftover';
  /** A leftover that is still waiting for a host, so that it has not failed. */
  hasNoHost?: true;
  /** The provider's own error. */
  error?: string;
  /** The counts of a StatefulSet can leave open which pod it is: then it is one from `name` to this one. */
  lastName?: string;
  /** Epoch milliseconds. */
  createdMs?: number;
}

const CONDITIONS = ['Available', 'MachinesReady', 'MachinesUpToDate', 'RollingOut'];

/**
 * Reads the conditions of a KubeadmControlPlane or RKE2ControlPlane. They count only together with the generation that they describe.
 * @param machines only needed while the nodes are not steady
 */
export function readNodeConditions(raw: unknown, machines: readonly Machine[] = []): NodeReport {
  const [available, ready, upToDate, rollingOut] = CONDITIONS.map((type) => findCapiCondition(raw, type));
  if (available === undefined) return 'silent';
  // Providers from before Cluster API 1.9 have no such condition.
  if (upToDate === undefined) return 'unknown';
  const isTrue = (condition: unknown) => getString(condition, 'status') === 'True';
  const isCurrent = isStatusCurrent(raw);
  const status = at(raw, 'status', 'v1beta2') ?? at(raw, 'status');
  const counts = {
    desired: getNumber(raw, 'spec', 'replicas') ?? 1,
    present: getNumber(raw, 'status', 'replicas'),
    ready: getNumber(status, 'readyReplicas'),
    upToDate: getNumber(status, 'upToDateReplicas'),
  };
  return {
    // RKE2's provider sets RollingOut from fresher data than MachinesUpToDate.
    isSteady: [available, ready, upToDate].every(isTrue) && !isTrue(rollingOut),
    hasOutdated: !isCurrent || getString(upToDate, 'status') === 'False',
    updated: isCurrent ? countUpdated(counts) : 0,
    // Without the Machines, any node that is not ready may be a new one.
    ...(machines.length === 0
      ? { newNodes: counts.upToDate === 0 ? 'none' : isTrue(ready) ? 'ready' : 'unready' }
      : summarizeMachines(machines, isCurrent)),
    // Until the provider has seen the spec, it still calls the old Machines up to date.
    ...(!isCurrent && { newNodes: 'none' }),
  };
}

function isStatusCurrent(raw: unknown): boolean {
  return (
    getNumber(raw, 'status', 'observedGeneration') === getNumber(raw, 'metadata', 'generation') &&
    CONDITIONS.every((type) => isObserved(raw, findCapiCondition(raw, type)))
  );
}

/**
 * Reads an RKE2ControlPlane and its Machines. When the provider fails to patch a Machine, it still reports all Machines as up to date
 * with the new generation (test/fixtures/recordings/rke2/machine-webhook.tsv). So only a Machine's annotation shows its policy.
 */
export function readRke2Nodes(raw: unknown, machines: readonly Machine[]): NodeReport {
  const reported = readNodeConditions(raw);
  if (typeof reported !== 'object') return reported;
  if (machines.every(({ isReady }) => isReady === undefined)) return 'silent';
  if (machines.every(({ rke2 }) => rke2 === undefined)) return 'unknown';
  // The provider annotates every Machine that it creates, so a Machine without the annotation is from before the rollout.
  const nodes = compareMachines(readControlPlane(raw), machines, 'rke2', isStatusCurrent(raw));
  return { ...nodes, isSteady: nodes.isSteady && reported.isSteady };
}

/** Counts the new nodes that are ready. Cluster API calls a Machine up to date even if it never starts. */
export function countUpdated(counts: { [Count in keyof NodeCounts]: number | undefined }): number {
  const { desired = 1, present = desired, ready = present, upToDate = 0 } = counts;
  // Before the first Machine is replaced, the counts still describe the previous spec.
  if (upToDate >= desired && present <= desired) return 0;
  return Math.max(0, upToDate - (present - ready));
}

/** Reads the Machines of a K0sControlPlane. Its own status has no generation, so it cannot tell which spec it describes. */
export function readK0sNodes(controlPlane: ControlPlane, all: readonly Machine[]): NodeReport {
  if (all.every(({ isReady }) => isReady === undefined)) return 'silent';
  // Older versions of k0smotron write no annotation.
  if (all.every(({ k0s }) => k0s === undefined)) return 'unknown';
  return compareMachines(controlPlane, all, 'k0s', true);
}

/** Compares the policy in each Machine's annotation with the policy of the control plane. */
function compareMachines(
  { isWithoutKubelet, nodes = 1, policyFile }: ControlPlane,
  all: readonly Machine[],
  provider: 'k0s' | 'rke2',
  isCurrent: boolean,
): NodeSummary {
  const machines = all.map((machine) => ({
    ...machine,
    ...(isWithoutKubelet && { hasNode: true, isReady: true }),
    isUpToDate: machine[provider] !== undefined && machine[provider].policyFile === policyFile,
  }));
  const running = machines.filter(({ isDeleting, isReady }) => isReady && !isDeleting);
  const updated = running.filter(({ isUpToDate }) => isUpToDate).length;
  const hasOnePolicy = new Set(machines.map((machine) => machine[provider]?.policyFile)).size === 1;
  const { newNodes, waitsFor } = summarizeMachines(machines, isCurrent);
  // Without a kubelet, only the deletion of an old Machine shows that a new one has started.
  const isUnproven = isWithoutKubelet && newNodes === 'ready' && waitsFor === undefined;
  return {
    isSteady: machines.length === nodes && running.length === nodes && hasOnePolicy,
    hasOutdated: machines.some(({ isUpToDate }) => !isUpToDate),
    updated,
    newNodes: isUnproven ? 'unready' : newNodes,
    waitsFor,
  };
}

/** @param isCurrent whether the provider has compared the Machines with the present spec */
function summarizeMachines(
  machines: readonly Machine[],
  isCurrent: boolean,
): Pick<NodeSummary, 'newNodes' | 'waitsFor'> {
  // A Machine that is deleted before it has a Node may have failed, as when a MachineHealthCheck replaces it.
  const booted = machines.filter(({ isProvisioning, isUpToDate }) => isUpToDate && !isProvisioning);
  const hasStarted = ({ hasNode, isDeleting, isReady }: Machine) =>
    isReady === true || (isDeleting && hasNode);
  return {
    newNodes: booted.length === 0 ? 'none' : booted.every(hasStarted) ? 'ready' : 'unready',
    waitsFor: findPendingMachine(machines, isCurrent),
  };
}

function findPendingMachine(machines: readonly Machine[], isCurrent: boolean): PendingNode | undefined {
  const unready = machines.filter(({ isDeleting, isReady }) => !isReady && !isDeleting);
  // Never the last working Machine, and never before the provider knows the spec from which it makes the next one.
  const canDelete = isCurrent && machines.some(({ isDeleting, isReady }) => isReady && !isDeleting);
  const leftover = unready.find(({ hasNode, isUpToDate }) => canDelete && !hasNode && !isUpToDate);
  const machine =
    leftover ??
    unready.find(({ isUpToDate }) => isUpToDate) ??
    unready[0] ??
    machines.find(({ isDeleting }) => isDeleting);
  if (machine === undefined) return undefined;
  const { createdMs, error, isDeleting, isProvisioning, isUpToDate, name } = machine;
  const node = { kind: 'Machine', name, ...(error === undefined ? {} : { error }) } as const;
  if (leftover) return { ...node, state: 'leftover', ...(isProvisioning && { hasNoHost: true }) };
  if (!isProvisioning && (isDeleting || !isUpToDate)) return { ...node, state: 'old' };
  const state = isProvisioning ? 'provisioning' : 'new';
  return { ...node, state, ...(Number.isNaN(createdMs) ? {} : { createdMs }) };
}

/** Returns the name of the StatefulSet that k0smotron makes for a Cluster. */
export function statefulSetName(cluster: string): string {
  const name = `kmc-${cluster}`;
  if (name.length <= 63) return name;
  return `${name.slice(0, 57)}-${createHash('md5').update(name).digest('hex').slice(0, 5)}`;
}

/** Reads the StatefulSet of a K0smotronControlPlane. k0smotron's own conditions turn True before the last pod has started. */
export function readStatefulSetNodes({ policyFile }: ControlPlane, raw: unknown): NodeReport {
  const observedGeneration = getNumber(raw, 'status', 'observedGeneration');
  if (observedGeneration === undefined) return 'silent';
  const desired = getNumber(raw, 'spec', 'replicas') ?? 1;
  const ready = getNumber(raw, 'status', 'readyReplicas') ?? 0;
  const updated = getNumber(raw, 'status', 'updatedReplicas') ?? 0;
  const isCurrent =
    observedGeneration === getNumber(raw, 'metadata', 'generation') &&
    mountsPolicy(at(raw, 'spec', 'template', 'spec'), policyFile);
  if (desired === 0) return 'silent';
  return {
    isSteady: ready === desired && updated === desired,
    hasOutdated: !isCurrent || updated < desired,
    updated: isCurrent ? Math.max(0, updated - (desired - ready)) : 0,
    // The counts do not say which pod is not ready, so it may be any updated one.
    newNodes: !isCurrent || updated === 0 ? 'none' : ready < desired ? 'unready' : 'ready',
    waitsFor: ready < desired ? findPendingPod(raw, desired, isCurrent) : undefined,
  };
}

/** Whether a pod mounts this policy file or, without one, no ConfigMap of the operator. */
function mountsPolicy(pod: unknown, policyFile: string | undefined): boolean {
  const volumes = getList(pod, 'volumes');
  if (policyFile === undefined)
    return volumes.every(
      (volume) => parseConfigMapName(getString(volume, 'configMap', 'name') ?? '') === undefined,
    );
  return getList(pod, 'containers')
    .flatMap((container) => getList(container, 'volumeMounts'))
    .some((mount) => {
      const volume = volumes.find((each) => getString(each, 'name') === getString(mount, 'name'));
      return mountsFile(getString(mount, 'mountPath'), volume, policyFile);
    });
}

/**
 * Derives the pod that a StatefulSet waits for from its counts, so that the operator needs no permission to read pods. A StatefulSet
 * creates pods from the lowest ordinal, replaces them from the highest, and stops at one that is not ready.
 */
function findPendingPod(raw: unknown, desired: number, isCurrent: boolean): PendingNode | undefined {
  const count = (name: string) => getNumber(raw, 'status', name) ?? 0;
  const [present, updated] = [count('replicas'), count('updatedReplicas')];
  const pod = (ordinal: number, state: PendingNode['state']): PendingNode => ({
    kind: 'Pod',
    name: `${getShortString(raw, 'metadata', 'name') ?? ''}-${Math.max(0, ordinal)}`,
    state: isCurrent ? state : 'old',
  });
  const isUpdating = at(raw, 'status', 'currentRevision') !== at(raw, 'status', 'updateRevision');
  // Pods above the untouched ones that are not updated come from a revision that was superseded before it had finished.
  const untouched = count('currentReplicas');
  const anyAbove = untouched < present - 1 && { lastName: pod(present - 1, 'new').name };
  if (isUpdating && updated > 0)
    return untouched + updated < present
      ? { ...pod(untouched, 'new'), ...anyAbove }
      : pod(present - updated, 'new');
  if (untouched < present && count('readyReplicas') < present)
    return { ...pod(untouched, 'leftover'), ...anyAbove };
  if (isUpdating) return undefined;
  return present < desired || desired === 1 ? pod(present - 1, 'new') : undefined;
}
