import { crdName, MACHINE_VERSIONS, STATEFUL_SETS, type Resource } from '../../../api/kinds.ts';
import { LABEL_CAPI_CLUSTER, LABEL_CAPI_CONTROL_PLANE } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import {
  isReadableKind,
  describeHealthProblem,
  getControlPlaneKind,
  getReportedNodes,
  checkPolicyMounted,
  deriveControlPlaneState,
} from '../../plan/state/control-plane.ts';
import type { CapiCluster } from '../../plan/objects/capi-cluster.ts';
import { isFinished, NO_POLICY } from '../../plan/objects/changes.ts';
import { getControlPlaneVersions } from '../../plan/objects/control-plane-kinds.ts';
import { readControlPlane, type ControlPlane } from '../../plan/objects/control-plane.ts';
import { readMachine, type Machine } from '../../plan/objects/machine.ts';
import {
  readNodeConditions,
  readRke2Nodes,
  readK0sNodes,
  readStatefulSetNodes,
  statefulSetName,
} from '../../plan/objects/nodes.ts';
import { getDesiredHash } from '../../plan/state/deployed-state.ts';
import { hasSuperseded } from '../../plan/rollout/standing.ts';
import { readRolloutRecord, getValuesHash } from '../../plan/state/record.ts';
import type { ControlPlaneStatus, Observed } from '../../plan/types.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { ControllerMemory } from './memory.ts';
import { findLastReport } from '../../plan/rollout/loss-evidence.ts';

export interface ControlPlaneReaderOptions {
  client: KubeClient;
  cache: ClusterStore;
  memory?: ControllerMemory;
}

/**
 * Reads control-plane status when a HelmRelease or the control plane's spec changes, once per poll interval during a rollout, and
 * immediately before a write. Only the metadata of control planes is watched, because their specs are large and can contain passwords.
 * Machines and StatefulSets are read only for clusters that are rolling out or not yet verified.
 */
export class ControlPlaneReader {
  readonly #client: KubeClient;
  readonly #memory: ControllerMemory;

  constructor({ cache, client, memory = new ControllerMemory(cache) }: ControlPlaneReaderOptions) {
    this.#client = client;
    this.#memory = memory;
  }

  /** Adds the cached control-plane status. Even a stale status shows how closely a rollout can be monitored. */
  withCachedStatus(observed: Observed): Observed {
    const status = this.#memory.find(observed.deployment.key)?.controlPlane?.status;
    return status ? { ...observed, controlPlaneStatus: status } : observed;
  }

  /**
   * Returns the age of the cached status if the watches show that a rollout is still under way: either the spec is still the old one, or
   * both the Cluster and that status show nodes being replaced. Such a status may only confirm that there is nothing to write.
   */
  findReusableAgeMs(observed: Observed): number | undefined {
    const { capiCluster, controlPlaneWatch, deployment, now } = observed;
    const cached = this.#memory.find(deployment.key)?.controlPlane;
    if (cached === undefined || capiCluster === undefined || capiCluster.apiServerLost) return undefined;
    if (typeof controlPlaneWatch !== 'object' || cached.specVersion !== controlPlaneWatch.specVersion)
      return undefined;
    const record = readRolloutRecord(observed);
    if (record?.phase !== 'rolling' || record.hash !== getDesiredHash(observed)) return undefined;
    // During a recovery, the counts cannot tell an earlier revision's broken node from a replacement.
    if (record.stateBefore === 'unhealthy' || hasSuperseded(record)) return undefined;
    const { controlPlane, nodes } = cached.status;
    const { desired, present, ready, upToDate } = capiCluster.nodes;
    const isReplacing = [present, ready, upToDate].some((count) => (count ?? desired) !== desired);
    const hasOldSpec = !(controlPlane?.policyFile ?? NO_POLICY).includes(record.hash);
    if (typeof nodes !== 'object') return undefined;
    // The deadline restarts when the replacement begins, so that moment must be read without delay.
    return (isReplacing ? !nodes.isSteady : hasOldSpec) ? Math.abs(now - cached.readMs) : undefined;
  }

  /** Adds the control-plane status, reading it from the API server unless the cached status is still valid. */
  async withCurrentStatus(
    observed: Observed,
    isBeforeWrite: boolean,
    signal: AbortSignal,
  ): Promise<Observed> {
    const { capiCluster, configMap, controlPlaneWatch, deployment, target, report } = observed;
    const hasPolicy = (deployment.auditPolicy ?? configMap ?? target?.policyRef ?? report) !== undefined;
    if (!hasPolicy || !target || !capiCluster || !isReadableKind(observed)) return observed;
    const { failure, generation, settled, uid } = target;
    const { newest } = target.flux;
    const specVersion = typeof controlPlaneWatch === 'object' ? controlPlaneWatch.specVersion : undefined;
    const fingerprint = [
      uid,
      generation,
      newest?.version,
      settled,
      failure !== undefined,
      capiCluster.generation,
      specVersion,
      mayHaveUnauditedNode(observed),
    ].join();
    const cached = this.#memory.find(deployment.key)?.controlPlane;
    const last =
      cached?.fingerprint === fingerprint ? { ...observed, controlPlaneStatus: cached.status } : undefined;
    // A pending change is blocked while the control plane is unhealthy or upgrading, so keep polling the nodes until they recover.
    const isWaiting =
      getDesiredHash(observed) !== getValuesHash(observed) &&
      (describeHealthProblem(observed) ?? cached?.status.controlPlane?.isUpgrading) !== undefined;
    // Only the current status shows whether an outage during a soak time has an unrelated cause.
    const isSuspect = Boolean(observed.policy?.soakMs) && capiCluster.apiServerLost !== undefined;
    const mustRead = isBeforeWrite || isWaiting || isSuspect;
    if (last !== undefined && !mustRead && controlPlaneWatch !== 'none' && canUseCachedStatus(last))
      return last;
    const record = readRolloutRecord(observed);
    const isVerified = record === undefined || (record.isVerified && !record.isDisplaced);
    const withNodes =
      mustRead ||
      !isVerified ||
      mayHaveUnauditedNode(observed) ||
      (cached !== undefined && hasNodeProblem(cached.status));
    const current = await new ControlPlaneFetcher(this.#client, capiCluster, signal).run(withNodes);
    const status = rememberBackend(current, cached?.status);
    this.#memory.get(deployment.key).controlPlane = {
      fingerprint,
      specVersion,
      readMs: observed.now,
      status,
    };
    return { ...observed, controlPlaneStatus: status };
  }
}

/** The nodes of a verified rollout matter again if they are waiting for a backend, or if their annotations can reveal a missed edit. */
function mayHaveUnauditedNode(observed: Observed): boolean {
  if (findLastReport(observed)?.reason === 'NothingRecorded') return true;
  const evidence = getControlPlaneKind(observed)?.audit?.nodes;
  const hasAnnotations = evidence === 'machines' || evidence === 'conditionsAndMachines';
  return hasAnnotations && observed.capiCluster?.conditions.ControlPlaneMachinesUpToDate === false;
}

function rememberBackend(
  current: ControlPlaneStatus,
  last: ControlPlaneStatus | undefined,
): ControlPlaneStatus {
  const { hasBackend, policyFile } = current.controlPlane ?? {};
  const recordingPolicyFile = (hasBackend ? policyFile : undefined) ?? last?.recordingPolicyFile;
  return recordingPolicyFile === undefined ? current : { ...current, recordingPolicyFile };
}

/** Reads the Kubernetes version of the oldest control-plane node; undefined if the control plane does not report it. */
export async function readRunningVersion(
  client: KubeClient,
  cluster: CapiCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  return (await new ControlPlaneFetcher(client, cluster, signal).run(false)).controlPlane?.version;
}

/** Reports whether the control plane is stable, in which case its cached status stays valid until the fingerprint changes. */
function canUseCachedStatus(observed: Observed & { controlPlaneStatus: ControlPlaneStatus }): boolean {
  const { controlPlaneStatus: status } = observed;
  const record = readRolloutRecord(observed);
  if (hasNodeProblem(status) || status.controlPlane?.isPaused) return false;
  if (record === undefined) return true;
  if (status.controlPlane?.hasBackend && findLastReport(observed)?.reason === 'NothingRecorded') return false;
  if (
    record.hash !== NO_POLICY &&
    typeof checkPolicyMounted(deriveControlPlaneState(observed), record.hash) === 'object'
  )
    return false;
  return isFinished(record.phase) && (record.isVerified || status.nodes !== undefined);
}

function hasNodeProblem(status: ControlPlaneStatus): boolean {
  const { hasOutdated = false, isSteady = true } = getReportedNodes({ controlPlaneStatus: status }) ?? {};
  const { isUnanswered, missingPermission, nodes } = status;
  return !isSteady || hasOutdated || nodes === 'silent' || (isUnanswered ?? missingPermission) !== undefined;
}

/** Indicates that the kind is not served in any API version that the operator supports. */
const NOT_SERVED = Symbol('not served');

/** Fetches a control plane and its nodes once. If a request fails, the results of the earlier requests are kept. */
class ControlPlaneFetcher {
  readonly #client: KubeClient;
  readonly #cluster: CapiCluster;
  readonly #signal: AbortSignal;
  readonly #status: ControlPlaneStatus = {};
  /** The RBAC permission that the current request needs. */
  #permission = '';

  constructor(client: KubeClient, cluster: CapiCluster, signal: AbortSignal) {
    this.#client = client;
    this.#cluster = cluster;
    this.#signal = signal;
  }

  async run(withNodes: boolean): Promise<ControlPlaneStatus> {
    const { kind = '', name = '' } = this.#cluster.controlPlane ?? {};
    try {
      const raw = await this.#get(getControlPlaneVersions(kind), name);
      if (raw === NOT_SERVED) return { isVersionUnknown: true, nodes: 'unknown' };
      if (raw === undefined) return { nodes: 'silent' };
      const controlPlane = readControlPlane(raw);
      this.#status.controlPlane = controlPlane;
      if (withNodes) await this.#readNodes(raw, controlPlane);
      return this.#status;
    } catch (error) {
      if (this.#signal.aborted || !isKubeError(error)) throw error;
      const failure =
        error.code === 'Forbidden'
          ? { missingPermission: this.#permission }
          : { isUnanswered: true as const };
      return { ...this.#status, ...failure };
    }
  }

  async #readNodes(raw: unknown, controlPlane: ControlPlane): Promise<void> {
    const status = this.#status;
    switch (
      controlPlane.isRemote ? undefined : getControlPlaneKind({ capiCluster: this.#cluster })?.audit?.nodes
    ) {
      case 'conditions':
        status.nodes = readNodeConditions(raw);
        if (getReportedNodes({ controlPlaneStatus: status })?.isSteady === false)
          status.nodes = readNodeConditions(raw, await this.#listMachines());
        break;
      case 'conditionsAndMachines': {
        // If the Machines cannot be listed, leave the node status unset. The conditions alone can wrongly indicate success.
        const reported = readNodeConditions(raw);
        status.nodes =
          typeof reported === 'object' ? readRke2Nodes(raw, await this.#listMachines()) : reported;
        break;
      }
      case 'machines':
        status.nodes = readK0sNodes(controlPlane, await this.#listMachines());
        break;
      case 'statefulSet':
        status.nodes = readStatefulSetNodes(
          controlPlane,
          await this.#get([STATEFUL_SETS], statefulSetName(this.#cluster.name)),
        );
        break;
      case undefined:
        status.nodes = 'unknown';
    }
  }

  /** Gets an object in the first API version that is served. Returns undefined if the object does not exist. */
  async #get(versions: readonly Resource[], name: string): Promise<unknown> {
    const { namespace } = this.#cluster;
    for (const version of versions) {
      this.#permission = `get ${crdName(version)}`;
      try {
        return await this.#client.get(version, { namespace, name }, { signal: this.#signal });
      } catch (error) {
        if (!isKubeError(error, 'NotFound')) throw error;
        // A 404 response only includes a Status reason if the kind is served.
        if (error.reason !== undefined) return undefined;
      }
    }
    return NOT_SERVED;
  }

  /** Lists the control-plane Machines, using the same API version as their Cluster. */
  async #listMachines(): Promise<Machine[]> {
    const { apiVersion, name, namespace } = this.#cluster;
    const kind =
      MACHINE_VERSIONS.find(({ version }) => apiVersion.endsWith(`/${version}`)) ?? MACHINE_VERSIONS[0];
    this.#permission = `list ${crdName(kind)}`;
    const labelSelector = `${LABEL_CAPI_CLUSTER}=${name},${LABEL_CAPI_CONTROL_PLANE}`;
    return listAll(this.#client, kind, { namespace, labelSelector }, readMachine, { signal: this.#signal });
  }
}
