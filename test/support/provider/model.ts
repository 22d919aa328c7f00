import { isDeepStrictEqual } from 'node:util';
import { dig } from '../json.ts';
import { extractHash, statefulSetName, type ControlPlaneKind, type Json } from './specs.ts';

/**
 * A pure model of a control plane under Cluster API and its provider. It has no clock: `step` makes the next thing
 * happen. test/unit/support/provider.test.ts compares it with recordings of the real controllers.
 */
export interface Plane {
  readonly cluster: string;
  readonly kind: ControlPlaneKind;
  readonly replicas: number;
  /** The spec of the control-plane object. */
  readonly desired: Revision;
  /** The last spec that the provider has seen. k0smotron has written it into the StatefulSet. */
  readonly accepted: Revision;
  /** The spec that new nodes get. It differs from `accepted` until the StatefulSet's controller has seen that. */
  readonly target: Revision;
  /** The spec of the last rollout that reached all nodes. */
  readonly current: Made;
  /** Machines, oldest first, or pods, by their ordinal. */
  readonly nodes: readonly Node[];
  /** The number of Machines ever created, so that each gets a new name. */
  readonly machinesMade: number;
  readonly pause: Pause | undefined;
  /** Whether the provider's controller is down, or is not reconciling this object. */
  readonly isIdle: boolean;
  /** Whether no API server responds, regardless of what the nodes report. */
  readonly isDown: boolean;
  /** Whether the cloud rejects new hosts. */
  readonly hasNoQuota?: boolean;
  /** Whether the Node of a deleted Machine cannot be drained. */
  readonly cannotDrain?: boolean;
  /** Whether k0smotron got the spec while the Cluster was paused. The end of the pause does not wake it. */
  readonly hasMissedSpec: boolean;
  /** The status of the control-plane object. */
  readonly ownReport: Report;
  /** The status of the Cluster, which repeats `ownReport` one step later. */
  readonly clusterReport: Report;
}

export interface Revision {
  readonly generation: number;
  readonly spec: Json;
  /** The hash of the audit policy; undefined without one. */
  readonly hash: string | undefined;
}

/** The spec that a node was created from. */
export interface Made {
  readonly revision: Revision;
  /** Whether the node must be replaced even if it has the right policy, as in a Kubernetes upgrade. */
  readonly isOutdated?: boolean;
}

export interface Node extends Made {
  readonly name: string;
  /**
   * - `provisioning`: its Machine has no host
   * - `dead`: it has never started, so its Machine has no Node, or its pod is not ready
   * - `failing`: it was ready once
   */
  readonly state: 'provisioning' | 'starting' | 'ready' | 'failing' | 'dead' | 'deleting';
}

/** `spec.paused` of the Cluster, or annotation `cluster.x-k8s.io/paused` on one of the two objects. */
export type Pause = 'spec' | 'cluster-annotation' | 'control-plane-annotation';
export type Status = 'True' | 'False' | 'Unknown';

export interface Report {
  readonly generation: number;
  readonly available: Status;
  readonly machinesReady: Status;
  readonly machinesUpToDate: Status;
  readonly isReachable: boolean;
  readonly isPaused: boolean;
  readonly present: number;
  readonly ready: number;
  readonly upToDate: number;
  /** The Kubernetes version of the oldest node. */
  readonly version?: string | undefined;
}

/** Whether an API server fails to start with this policy. */
export type IsBad = (hash: string | undefined) => boolean;

export const isHosted = ({ kind }: Pick<Plane, 'kind'>): boolean => kind === 'K0smotronControlPlane';
const isK0s = ({ kind }: Pick<Plane, 'kind'>): boolean => kind === 'K0sControlPlane';

/** Returns a healthy control plane whose nodes all run this spec. */
export function createRunningPlane(
  cluster: string,
  kind: ControlPlaneKind,
  spec: Json,
  generation = 1,
): Plane {
  const revision = { generation, spec, hash: extractHash(spec) };
  return finishRollout({
    cluster,
    kind,
    replicas: Number(spec.replicas),
    desired: revision,
    accepted: revision,
    target: revision,
    current: { revision },
    nodes: [],
    machinesMade: 0,
    pause: undefined,
    isIdle: false,
    isDown: false,
    hasMissedSpec: false,
    ownReport: NO_REPORT,
    clusterReport: NO_REPORT,
  });
}

/** Writes a new spec, as Helm does. No status changes before the next step. */
export function withSpec(plane: Plane, spec: Json, generation = plane.desired.generation + 1): Plane {
  return {
    ...plane,
    replicas: Number(spec.replicas),
    desired: { generation, spec, hash: extractHash(spec) },
    hasMissedSpec: isHosted(plane) && plane.pause === 'spec',
  };
}

/** Makes the provider reconcile the object, as a new annotation or its own restart does. */
export function wake(plane: Plane): Plane {
  return plane.pause === 'spec' ? plane : { ...plane, hasMissedSpec: false };
}

/** Deletes a Machine or pod, as a user or a MachineHealthCheck would. */
export function withoutNode(plane: Plane, name: string): Plane {
  if (!plane.nodes.some((node) => node.name === name))
    throw new Error(`${plane.cluster} has no node ${name}`);
  return { ...plane, nodes: plane.nodes.filter((node) => node.name !== name) };
}

/** Skips to the start of a rollout: the provider has seen the spec, reports all nodes as outdated, and has replaced none. */
export function beginRollout(plane: Plane): Plane {
  const nodes = plane.nodes.map((node) => ({ ...node, isOutdated: true }));
  const current = { ...plane.current, isOutdated: true };
  return updateReport({ ...plane, accepted: plane.desired, target: plane.desired, current, nodes });
}

/** Skips to the end of a good rollout, also past a pause or a dead node. */
export function finishRollout(plane: Plane): Plane {
  let next: Plane = { ...plane, accepted: plane.desired, target: plane.desired, isDown: false };
  const kept = plane.nodes.filter((node) => node.state === 'ready' && isUpToDate(next, node));
  next = { ...next, nodes: kept.slice(0, plane.replicas) };
  while (next.nodes.length < plane.replicas) next = withNewNode(next, 'ready');
  return updateReport(completeRollout(next));
}

/** Skips to the moment when the controllers have noticed that no API server responds. */
export function makeUnreachable(plane: Plane): Plane {
  return updateReport({ ...plane, isDown: true });
}

/** Advances the model by one event, and has the controllers report it. A stable control plane does not change. */
export function step(plane: Plane, isBad: IsBad = () => false): Plane {
  const next = completeRollout(act(plane, isBad));
  const isClusterPaused = plane.pause === 'spec' || plane.pause === 'cluster-annotation';
  return {
    ...next,
    ownReport: isWorking(plane)
      ? buildReport(next)
      : { ...plane.ownReport, isPaused: plane.isIdle ? plane.ownReport.isPaused : isProviderPaused(plane) },
    clusterReport: isClusterPaused
      ? { ...plane.clusterReport, isPaused: true }
      : { ...plane.ownReport, isPaused: false, isReachable: isReachable(next) },
  };
}

/** Returns the states from the next step until nothing changes any more. */
export function stepUntilStable(plane: Plane, isBad?: IsBad): Plane[] {
  const next = step(plane, isBad);
  return JSON.stringify(next) === JSON.stringify(plane) ? [] : [next, ...stepUntilStable(next, isBad)];
}

/**
 * Returns how a Helm upgrade of the control plane ends. Helm waits until the provider has seen the spec, but not for
 * the nodes.
 */
export function predictFluxOutcome(plane: Plane): 'succeeded' | 'stalled' {
  return plane.isIdle || isProviderPaused(plane) ? 'stalled' : 'succeeded';
}

/** Whether a node has the spec that the provider rolls out, with all flags and files. A dead node counts, too. */
export function isUpToDate({ target }: Plane, node: Made): boolean {
  const { hash, spec } = node.revision;
  if (node.isOutdated === true || hash !== target.hash) return false;
  return spec === target.spec || isDeepStrictEqual({ ...spec, replicas: 0 }, { ...target.spec, replicas: 0 });
}

/** Whether the Machine gets a Node. A k0s controller runs no kubelet without `--enable-worker`. */
export function hasKubelet(plane: Plane, { revision }: Made): boolean {
  const args = dig(revision.spec, 'k0sConfigSpec', 'args');
  return (
    !isK0s(plane) ||
    (Array.isArray(args) && args.some((arg) => /^--enable-worker(=true)?$/.test(String(arg))))
  );
}

/** Returns the status of a Machine's Ready condition. */
export function getReadiness(plane: Plane, node: Node): Status {
  switch (node.state) {
    case 'starting':
      return isK0s(plane) ? 'False' : 'Unknown';
    case 'ready':
      return hasKubelet(plane, node) ? 'True' : 'Unknown';
    case 'dead':
      return isK0s(plane) || plane.kind === 'RKE2ControlPlane' ? 'Unknown' : 'False';
    case 'provisioning':
    case 'failing':
    case 'deleting':
      return 'False';
  }
}

/** The annotation on the Cluster alone stops no provider. */
const isProviderPaused = ({ pause }: Plane): boolean =>
  pause === 'spec' || pause === 'control-plane-annotation';
const isWorking = (plane: Plane): boolean =>
  !plane.isIdle && !isProviderPaused(plane) && !plane.hasMissedSpec;
const isReady = ({ state }: Node): boolean => state === 'ready';
const isReachable = (plane: Plane): boolean => !plane.isDown && plane.nodes.some(isReady);

function act(plane: Plane, isBad: IsBad): Plane {
  const { desired, accepted, target, nodes } = plane;
  if (isWorking(plane) && accepted.generation !== desired.generation)
    return { ...plane, accepted: desired, target: isHosted(plane) ? target : desired };
  if (target.generation !== accepted.generation) return { ...plane, target: accepted };
  // The StatefulSet controller and the kubelet keep working without k0smotron.
  if (!isHosted(plane) && !isWorking(plane)) return plane;
  const provisioning = nodes.filter(({ state }) => state === 'provisioning');
  if (provisioning.length > 0 && plane.hasNoQuota !== true) return withState(plane, provisioning, 'starting');
  const starting = nodes.find(({ state }) => state === 'starting');
  if (starting !== undefined)
    return withState(plane, [starting], isBad(starting.revision.hash) ? 'dead' : 'ready');
  const active = nodes.filter(({ state }) => state !== 'deleting');
  if (active.length < nodes.length) {
    // k0smotron counts a deleting Machine as surplus, so it goes on to the next old Machine. It always keeps one Machine.
    const isShrinking =
      isK0s(plane) && nodes.length > plane.replicas && active.length > 1 && active.every(isReady);
    const old = active.find((node) => !isUpToDate(plane, node));
    if (isShrinking && old) return withState(plane, [old], 'deleting');
    return plane.cannotDrain === true ? plane : { ...plane, nodes: active };
  }
  return isHosted(plane) ? rollPods(plane) : rollMachines(plane);
}

/** Replaces the pods from the highest ordinal down, and waits without a timeout for one that is not ready. */
function rollPods(plane: Plane): Plane {
  if (!plane.nodes.every(isReady)) return plane;
  if (plane.nodes.length < plane.replicas) return withNewNode(plane, 'starting');
  const old = plane.nodes.findLast((node, ordinal) => ordinal >= plane.replicas || !isUpToDate(plane, node));
  return old === undefined ? plane : withoutNode(plane, old.name);
}

/** Adds a Machine before it removes an old one, and waits without a timeout for one that is not ready. */
function rollMachines(plane: Plane): Plane {
  const { nodes, replicas } = plane;
  const outdated = nodes.filter((node) => !isUpToDate(plane, node));
  if (nodes.length <= replicas) {
    const isNeeded = nodes.length < replicas || outdated.length > 0;
    const state = plane.hasNoQuota === true ? 'provisioning' : 'starting';
    return isNeeded && nodes.every(isReady) ? withNewNode(plane, state) : plane;
  }
  const oldest = outdated[0] ?? nodes[0];
  // kubeadm requires only the remaining Machines to be healthy. After an exact revert, the dead Machine is the only outdated one.
  const mustBeReady = isK0s(plane) ? nodes : nodes.filter((node) => node !== oldest);
  if (oldest === undefined || !mustBeReady.every(isReady)) return plane;
  // A Machine without a Node is not drained.
  if (plane.cannotDrain === true && oldest.state !== 'ready' && oldest.state !== 'failing')
    return withoutNode(plane, oldest.name);
  return withState(plane, [oldest], 'deleting');
}

function completeRollout(plane: Plane): Plane {
  const done = plane.nodes.filter((node) => isReady(node) && isUpToDate(plane, node));
  return done.length < plane.replicas ? plane : { ...plane, current: { revision: plane.target } };
}

export function withState(plane: Plane, which: readonly Node[], state: Node['state']): Plane {
  return { ...plane, nodes: plane.nodes.map((node) => (which.includes(node) ? { ...node, state } : node)) };
}

function withNewNode(plane: Plane, state: Node['state']): Plane {
  const { cluster, nodes, target: revision, machinesMade } = plane;
  if (!isHosted(plane)) {
    const name = `${cluster}-m${String(machinesMade)}`;
    return { ...plane, nodes: [...nodes, { name, revision, state }], machinesMade: machinesMade + 1 };
  }
  const podName = (ordinal: number) => `${statefulSetName(cluster)}-${String(ordinal)}`;
  const gap = nodes.findIndex(({ name }, ordinal) => name !== podName(ordinal));
  const ordinal = gap === -1 ? nodes.length : gap;
  return { ...plane, nodes: nodes.toSpliced(ordinal, 0, { name: podName(ordinal), revision, state }) };
}

/** Makes both objects report the current state, without their usual lag. */
function updateReport(plane: Plane): Plane {
  const report = buildReport(plane);
  return { ...plane, hasMissedSpec: false, ownReport: report, clusterReport: report };
}

function buildReport(plane: Plane): Report {
  const active = plane.nodes.filter(({ state }) => state !== 'deleting');
  // A hosted control plane has no Machines, so both conditions about them are always True.
  const machines = isHosted(plane) ? [] : plane.nodes;
  const statuses = machines.map((node) => getReadiness(plane, node));
  return {
    generation: plane.accepted.generation,
    available: getAvailability(plane),
    machinesReady: (['False', 'Unknown'] as const).find((status) => statuses.includes(status)) ?? 'True',
    machinesUpToDate: machines.every((node) => isUpToDate(plane, node)) ? 'True' : 'False',
    isReachable: isReachable(plane),
    isPaused: false,
    present: active.length,
    ready: active.filter(isReady).length,
    upToDate: active.filter((node) => isUpToDate(plane, node)).length,
    version: /^v[\d.]+/.exec(String(plane.nodes[0]?.revision.spec.version))?.[0],
  };
}

function getAvailability(plane: Plane): Status {
  // K0sControlPlane never resets Available.
  if (isReachable(plane) || isK0s(plane)) return 'True';
  return isHosted(plane) ? 'False' : 'Unknown';
}

const NO_REPORT: Report = {
  generation: 0,
  available: 'Unknown',
  machinesReady: 'Unknown',
  machinesUpToDate: 'Unknown',
  isReachable: false,
  isPaused: false,
  present: 0,
  ready: 0,
  upToDate: 0,
};
