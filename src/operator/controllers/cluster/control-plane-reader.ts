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
import { getDesiredHash } from '../../plan/rollout/fleet.ts';
import { readRolloutRecord, getValuesHash } from '../../plan/state/record.ts';
import type { ControlPlaneStatus, Observed } from '../../plan/types.ts';
import type { ClusterStore } from '../cluster-store.ts';

export interface ControlPlaneReaderOptions {
  client: KubeClient;
  cache: ClusterStore;
  /** When it is aborted, the reader stops listening to the cache. */
  until?: AbortSignal | undefined;
}

/**
 * Reads control planes: once for each new state of a HelmRelease, in every reconcile of a rollout, and right before a write. They are not
 * watched, because an idle fleet needs none of them, and their specs are large and can hold passwords. Machines and StatefulSets are read
 * only for clusters that are in a rollout or not verified yet.
 */
export class ControlPlaneReader {
  readonly #client: KubeClient;
  readonly #known = new Map<string, { subject: string; evidence: ControlPlaneStatus }>();

  constructor({ cache, client, until }: ControlPlaneReaderOptions) {
    this.#client = client;
    cache.deployments.follow(({ key, after }) => {
      if (after === undefined) this.#known.delete(key);
    }, until);
  }

  /** Adds the last evidence, however old it is. It tells how much of the cluster can be seen at all. */
  withCachedStatus(observed: Observed): Observed {
    const { evidence } = this.#known.get(observed.deployment.key) ?? {};
    return evidence ? { ...observed, controlPlaneStatus: evidence } : observed;
  }

  /** Adds the evidence of the control plane, and reads it unless the last one still holds. */
  async withCurrentStatus(
    observed: Observed,
    isBeforeWrite: boolean,
    signal: AbortSignal,
  ): Promise<Observed> {
    const { capiCluster, configMap, deployment, helmRelease, report } = observed;
    const trace = deployment.auditPolicy ?? configMap ?? helmRelease?.policyRef ?? report;
    if (
      trace === undefined ||
      helmRelease === undefined ||
      capiCluster === undefined ||
      !isReadableKind(observed)
    )
      return observed;
    const { failure, generation, newest, settled, uid } = helmRelease;
    const subject = [
      uid,
      generation,
      newest?.version,
      settled,
      failure !== undefined,
      capiCluster.generation,
    ].join();
    const known = this.#known.get(deployment.key);
    const last = known?.subject === subject ? { ...observed, controlPlaneStatus: known.evidence } : undefined;
    // A change waits for the nodes of an unhealthy control plane, so they are followed until it is healthy.
    const isWaiting =
      getDesiredHash(observed) !== getValuesHash(observed) && describeHealthProblem(observed) !== undefined;
    if (last !== undefined && !isBeforeWrite && !isWaiting && canUseCachedStatus(last)) return last;
    const record = readRolloutRecord(observed);
    const isVerified = record === undefined || (record.isVerified && !record.isDisplaced);
    const withNodes =
      isBeforeWrite || isWaiting || !isVerified || (known !== undefined && hasNodeProblem(known.evidence));
    const evidence = await new ControlPlaneRead(this.#client, capiCluster, signal).run(withNodes);
    this.#known.set(deployment.key, { subject, evidence });
    return { ...observed, controlPlaneStatus: evidence };
  }
}

/** Reads the Kubernetes version of the oldest control-plane node; undefined if the control plane does not report it. */
export async function readRunningVersion(
  client: KubeClient,
  cluster: CapiCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  return (await new ControlPlaneRead(client, cluster, signal).run(false)).controlPlane?.version;
}

/** Whether the evidence of a cluster can become outdated only by a change of its HelmRelease. */
function canUseCachedStatus(observed: Observed & { controlPlaneStatus: ControlPlaneStatus }): boolean {
  const { controlPlaneStatus: evidence } = observed;
  const record = readRolloutRecord(observed);
  if (hasNodeProblem(evidence) || evidence.controlPlane?.isPaused) return false;
  if (record === undefined) return true;
  if (record.hash !== NO_POLICY && typeof checkPolicyMounted(observed, record.hash) === 'object')
    return false;
  return isFinished(record.state) && (record.isVerified || evidence.nodes !== undefined);
}

function hasNodeProblem(evidence: ControlPlaneStatus): boolean {
  const { hasOutdated = false, isSteady = true } = getReportedNodes({ controlPlaneStatus: evidence }) ?? {};
  const { isUnanswered, missingPermission, nodes } = evidence;
  return !isSteady || hasOutdated || nodes === 'silent' || (isUnanswered ?? missingPermission) !== undefined;
}

/** No version that the operator knows is served. */
const NOT_SERVED = Symbol('not served');

/** One read of a control plane. If a request fails, the evidence has the results of those before it. */
class ControlPlaneRead {
  readonly #client: KubeClient;
  readonly #cluster: CapiCluster;
  readonly #signal: AbortSignal;
  readonly #status: ControlPlaneStatus = {};
  /** The permission that the present request needs. */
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
    const evidence = this.#status;
    switch (
      controlPlane.isRemote ? undefined : getControlPlaneKind({ capiCluster: this.#cluster })?.audit?.nodes
    ) {
      case 'conditions':
        evidence.nodes = readNodeConditions(raw);
        if (getReportedNodes({ controlPlaneStatus: evidence })?.isSteady === false)
          evidence.nodes = readNodeConditions(raw, await this.#listMachines());
        break;
      case 'conditionsAndMachines': {
        // If the Machines cannot be listed, the nodes stay unreported: the conditions alone can claim a false success.
        const reported = readNodeConditions(raw);
        evidence.nodes =
          typeof reported === 'object' ? readRke2Nodes(raw, await this.#listMachines()) : reported;
        break;
      }
      case 'machines':
        evidence.nodes = readK0sNodes(controlPlane, await this.#listMachines());
        break;
      case 'statefulSet':
        evidence.nodes = readStatefulSetNodes(
          controlPlane,
          await this.#get([STATEFUL_SETS], statefulSetName(this.#cluster.name)),
        );
        break;
      case undefined:
        evidence.nodes = 'unknown';
    }
  }

  /** Reads an object in the first of its API versions that is served; undefined if it does not exist. */
  async #get(versions: readonly Resource[], name: string): Promise<unknown> {
    const { namespace } = this.#cluster;
    for (const version of versions) {
      this.#permission = `get ${crdName(version)}`;
      try {
        return await this.#client.get(version, { namespace, name }, { signal: this.#signal });
      } catch (error) {
        if (!isKubeError(error, 'NotFound')) throw error;
        // The API server gives a reason only for kinds that it serves.
        if (error.reason !== undefined) return undefined;
      }
    }
    return NOT_SERVED;
  }

  /** Lists the control-plane Machines in the API version of their Cluster. */
  async #listMachines(): Promise<Machine[]> {
    const { apiVersion, name, namespace } = this.#cluster;
    const kind =
      MACHINE_VERSIONS.find(({ version }) => apiVersion.endsWith(`/${version}`)) ?? MACHINE_VERSIONS[0];
    this.#permission = `list ${crdName(kind)}`;
    const labelSelector = `${LABEL_CAPI_CLUSTER}=${name},${LABEL_CAPI_CONTROL_PLANE}`;
    return listAll(this.#client, kind, { namespace, labelSelector }, readMachine, { signal: this.#signal });
  }
}
