import { at, getShortString, getList, getNumber, getString } from '../../../api/json.ts';
import { ANNOTATION_CAPI_PAUSED, LABEL_FLUX_NAME, LABEL_FLUX_NAMESPACE } from '../../../api/names.ts';
import { getLabel, readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** A Cluster API Cluster: the best owner of the ConfigMap, since its control plane mounts it. */
export interface CapiCluster extends ObjectMeta {
  apiVersion: string;
  /** Epoch milliseconds. */
  createdMs?: number;
  /** `namespace/name` of the ClusterDeployment whose release made it; "" without such a label. */
  deploymentKey: string;
  /** `spec.controlPlaneRef`. */
  controlPlane?: { kind: string; name: string };
  /** Its control-plane nodes, as far as they are counted. */
  nodes: NodeCounts;
  /** The conditions of its control plane that are True or False; Unknown ones are absent. */
  conditions: ControlPlaneConditions;
  /** It has all of `NODE_CONDITIONS`, with any status. */
  reportsNodes: boolean;
  /** Present while Cluster API does not reach the API server. The time is only shown, never compared. */
  apiServerLost?: { sinceMs?: number };
  /** The control plane has never been up. */
  isInitializing?: true;
  /** `spec` stops all controllers of the cluster. Its provider ignores the `annotation`, and keeps replacing nodes. */
  pausedBy?: 'spec' | 'annotation';
  /** The Cluster comes from a ClusterClass, and Cluster API has not passed its present spec on to the control plane. */
  isTopologyPending?: true;
}

export interface NodeCounts {
  desired?: number;
  present?: number;
  ready?: number;
  /** With the newest configuration. */
  upToDate?: number;
}

/** The conditions by which Cluster API reports on the nodes. */
const NODE_CONDITIONS = [
  'ControlPlaneAvailable',
  'ControlPlaneMachinesReady',
  'ControlPlaneMachinesUpToDate',
] as const;
/** K0sControlPlane stays available without an API server. Only this probe of Cluster API shows the loss. */
const REMOTE_PROBE = 'RemoteConnectionProbe';
type ControlPlaneCondition = (typeof NODE_CONDITIONS)[number] | typeof REMOTE_PROBE;
export type ControlPlaneConditions = Readonly<Partial<Record<ControlPlaneCondition, boolean>>>;

export function readCapiCluster(raw: unknown): CapiCluster {
  const meta = readObjectMeta(raw);
  const release = getLabel(raw, LABEL_FLUX_NAME);
  const isSameNamespace = (getLabel(raw, LABEL_FLUX_NAMESPACE) ?? meta.namespace) === meta.namespace;
  const kind = getShortString(raw, 'spec', 'controlPlaneRef', 'kind');
  const name = getShortString(raw, 'spec', 'controlPlaneRef', 'name');
  const pausedBy = at(raw, 'spec', 'paused') === true ? 'spec' : hasPauseAnnotation(raw) && 'annotation';
  const createdMs = Date.parse(getString(raw, 'metadata', 'creationTimestamp') ?? '');
  return {
    ...meta,
    ...(Number.isNaN(createdMs) ? {} : { createdMs }),
    apiVersion: getString(raw, 'apiVersion') ?? '',
    deploymentKey: release && isSameNamespace ? `${meta.namespace}/${release}` : '',
    ...(kind && name ? { controlPlane: { kind, name } } : {}),
    nodes: readNodes(raw),
    ...readHealth(raw),
    ...(getString(findCapiCondition(raw, 'ControlPlaneInitialized'), 'status') === 'False'
      ? { isInitializing: true }
      : {}),
    ...(pausedBy ? { pausedBy } : {}),
    ...(isTopologyPending(raw) ? { isTopologyPending: true } : {}),
  };
}

/** The API version v1beta1 keeps the status of v1beta2 in a field of its own. */
function readNodes(raw: unknown): NodeCounts {
  const found = at(raw, 'status', 'controlPlane') ?? at(raw, 'status', 'v1beta2', 'controlPlane');
  const counts = {
    desired: getNumber(found, 'desiredReplicas'),
    present: getNumber(found, 'replicas'),
    ready: getNumber(found, 'readyReplicas'),
    upToDate: getNumber(found, 'upToDateReplicas'),
  };
  return Object.fromEntries(Object.entries(counts).filter(([, number]) => number !== undefined));
}

function readHealth(raw: unknown): Pick<CapiCluster, 'conditions' | 'reportsNodes' | 'apiServerLost'> {
  const conditions: Partial<Record<ControlPlaneCondition, boolean>> = {};
  for (const type of [...NODE_CONDITIONS, REMOTE_PROBE] as const) {
    const status = getString(findCapiCondition(raw, type), 'status');
    if (status === 'True' || status === 'False') conditions[type] = status === 'True';
  }
  const reportsNodes = NODE_CONDITIONS.every((type) => findCapiCondition(raw, type) !== undefined);
  // Unknown counts as lost: Cluster API cannot ask an API server that does not answer.
  const lost =
    (conditions.ControlPlaneAvailable ? undefined : findCapiCondition(raw, 'ControlPlaneAvailable')) ??
    (conditions[REMOTE_PROBE] === false ? findCapiCondition(raw, REMOTE_PROBE) : undefined);
  if (lost === undefined) return { conditions, reportsNodes };
  const sinceMs = Date.parse(getString(lost, 'lastTransitionTime') ?? '');
  return { conditions, reportsNodes, apiServerLost: Number.isNaN(sinceMs) ? {} : { sinceMs } };
}

function isTopologyPending(raw: unknown): boolean {
  return (
    at(raw, 'spec', 'topology') !== undefined &&
    !isCurrentlyTrue(raw, findCapiCondition(raw, 'TopologyReconciled'))
  );
}

/** Finds a condition of an object of Cluster API. The API version v1beta1 keeps those of v1beta2 in a field of their own. */
export function findCapiCondition(raw: unknown, type: string): unknown {
  const hasType = (entry: unknown) => getString(entry, 'type') === type;
  return (
    getList(raw, 'status', 'v1beta2', 'conditions').find(hasType) ??
    getList(raw, 'status', 'conditions').find(hasType)
  );
}

/** Whether a status or a condition describes the present spec of its object. Without a generation of its own, it does. */
export function isObserved(raw: unknown, report: unknown): boolean {
  const generation = getNumber(raw, 'metadata', 'generation');
  return (getNumber(report, 'observedGeneration') ?? generation) === generation;
}

function isCurrentlyTrue(raw: unknown, condition: unknown): boolean {
  return getString(condition, 'status') === 'True' && isObserved(raw, condition);
}

export function hasPauseAnnotation(raw: unknown): boolean {
  return at(raw, 'metadata', 'annotations', ANNOTATION_CAPI_PAUSED) !== undefined;
}
