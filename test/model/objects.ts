import { getList, type JsonObject } from '../../src/api/json.ts';
import { GUARD_ERROR } from '../../src/operator/plan/objects/cluster-target.ts';
import {
  buildClusterStatus,
  controlPlaneStatus,
  listMachines,
  buildStatefulSet,
} from '../support/provider/objects.ts';
import type { SimulatedCluster } from './cluster.ts';

/** Builds the objects through which Flux and the providers report the state of a simulated cluster. */

const PAUSED = { 'cluster.x-k8s.io/paused': '' };
export const DELETING = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const UNINITIALIZED = {
  conditions: [{ type: 'ControlPlaneInitialized', status: 'False', reason: 'NotInitialized' }],
};

export function buildFluxStatus({
  flux,
  generation,
}: Pick<SimulatedCluster, 'flux' | 'generation'>): JsonObject {
  if (flux.generation === 0) return {};
  const condition = (type: string, status: string, reason: string, message = '') => {
    return { type, status, reason, message, observedGeneration: generation };
  };
  const cause = flux.isRejected ? 'failed calling webhook' : 'context deadline exceeded';
  const failed = [
    condition('Released', 'False', 'UpgradeFailed', `Helm upgrade failed: ${cause}`),
    ...(flux.isRolledBack ? [condition('Remediated', 'True', 'RollbackSucceeded')] : []),
  ];
  const conditions = {
    settled: [condition('Ready', 'True', 'UpgradeSucceeded')],
    working: [condition('Ready', 'Unknown', 'Progressing')],
    retrying: [...failed, condition('Reconciling', 'True', 'ProgressingWithRetry')],
    'gave up': [...failed, condition('Stalled', 'True', 'RetriesExceeded')],
  };
  const isCurrent = flux.generation === generation || flux.state === 'working';
  const deployed = flux.history.find(({ isFailed }) => !isFailed);
  return {
    observedGeneration: generation,
    lastAttemptedGeneration: flux.generation,
    lastAttemptedConfigDigest: `sha256:${flux.config}`,
    upgradeFailures: flux.failures,
    conditions: isCurrent ? conditions[flux.state] : [condition('Ready', 'False', 'DependencyNotReady')],
    history: flux.history.map((release) => ({
      version: release.version,
      status: release.isFailed ? 'failed' : release === deployed ? 'deployed' : 'superseded',
      configDigest: `sha256:${release.config}`,
    })),
  };
}

/** Returns the Cluster API Cluster, or undefined if the simulated cluster has none. */
export function buildCapiCluster(cluster: SimulatedCluster, isSilent: boolean): JsonObject | undefined {
  const { name, plane, traits } = cluster;
  if (traits.hasClass) return buildClassCluster(cluster, isSilent);
  if (traits.kind === 'dark' || !(cluster.isInstalled || traits.injection)) return undefined;
  const hasFluxLabel = traits.injection ? traits.injection === 'vendor HelmRelease' : cluster.hasFluxLabel;
  const status = cluster.isInstalled ? buildClusterStatus(plane) : UNINITIALIZED;
  const labels = hasFluxLabel ? { 'helm.toolkit.fluxcd.io/name': name } : {};
  return {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    metadata: { labels, annotations: plane.pause === 'cluster-annotation' ? PAUSED : null },
    spec: { controlPlaneRef: { kind: plane.kind, name }, paused: plane.pause === 'spec' },
    status: isSilent || traits.kind === 'managed' ? {} : status,
  };
}

function buildClassCluster(cluster: SimulatedCluster, isSilent: boolean): JsonObject {
  const { flux, isInstalled, name, otherValues, plane } = cluster;
  const error = cluster.classFailsWith(flux.config.split('/')[0] ?? '')
    ? 'doc is missing path'
    : 'failed calling webhook';
  const message = flux.isRejected ? error : isInstalled ? undefined : GUARD_ERROR;
  const reason = flux.state === 'working' ? 'Paused' : message ? 'ReconcileFailed' : 'ReconcileSucceeded';
  const condition = {
    type: 'TopologyReconciled',
    status: reason === 'ReconcileSucceeded' ? 'True' : 'False',
    reason,
    message,
    observedGeneration: flux.generation,
  };
  const status = isSilent || !isInstalled ? {} : buildClusterStatus(plane);
  return {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    metadata: {
      labels: { 'auditpolicy.dev/delivery': 'annotation' },
      annotations: { 'cluster.x-k8s.io/paused': plane.pause === 'cluster-annotation' ? '' : null },
    },
    spec: {
      controlPlaneRef: isInstalled ? { kind: plane.kind, name } : null,
      paused: plane.pause === 'spec',
      topology: { ...otherValues, classRef: { name: cluster.traits.className ?? 'standard' } },
    },
    status: {
      ...status,
      conditions: [...getList(status, 'conditions'), ...(flux.generation > 0 ? [condition] : [])],
    },
  };
}

/** Serves the kinds that the operator reads on demand instead of watching. */
export function buildProviderObject(
  { isControlPlaneDeleting, plane, writtenAt }: SimulatedCluster,
  plural: string,
  isSilent: boolean,
): JsonObject {
  const shown = (object: JsonObject) => (isSilent ? { ...object, status: {} } : object);
  if (plural === 'machines')
    return { metadata: { resourceVersion: '1' }, items: listMachines(plane).map(shown) };
  const listWrites = (part: keyof typeof writtenAt) => [
    { manager: 'manager', time: writtenAt[part].get(plane[part].generation), fieldsV1: { 'f:spec': {} } },
  ];
  if (plural === 'statefulsets') {
    const set = buildStatefulSet(plane);
    return shown({ ...set, metadata: { ...set.metadata, managedFields: listWrites('accepted') } });
  }
  const { generation, spec } = plane.desired;
  const annotations = plane.pause === 'control-plane-annotation' ? PAUSED : {};
  return shown({
    kind: plane.kind,
    metadata: {
      generation,
      annotations,
      managedFields: listWrites('desired'),
      ...(isControlPlaneDeleting && DELETING),
    },
    spec,
    status: controlPlaneStatus(plane),
  });
}
