import { hash } from 'node:crypto';
import { asArray, asRecord, asString, dig } from '../json.ts';
import {
  hasKubelet,
  isHosted,
  isUpToDate,
  getReadiness,
  type Made,
  type Node,
  type Plane,
  type Report,
  type Status,
} from './model.ts';
import { statefulSetName, type Json } from './specs.ts';

/**
 * The objects through which the providers report a model state. Labels, annotations and volumes follow the sources of Cluster API 1.14.2,
 * k0smotron 2.1.0 and the RKE2 provider 0.25.
 */
export interface Manifest extends Json {
  metadata: Json & { name: string };
  status: ObjectStatus;
}

/** A status whose conditions have no `lastTransitionTime` yet, because the model has no clock. */
export interface ObjectStatus extends Json {
  conditions?: Condition[];
}

interface Condition extends Json {
  type: string;
  status: Status;
}

/** Returns the control-plane Machines as a list request would, with a deletionTimestamp on terminating Machines. */
export function listMachines(plane: Plane): Manifest[] {
  return buildMachines(plane).map((machine, index) =>
    plane.nodes[index]?.state === 'deleting'
      ? { ...machine, metadata: { ...machine.metadata, deletionTimestamp: '2026-11-01T12:00:00Z' } }
      : machine,
  );
}

/** Returns the control-plane Machines. A hosted control plane has none. */
export function buildMachines(plane: Plane): Manifest[] {
  return isHosted(plane) ? [] : plane.nodes.map((node) => buildMachine(plane, node));
}

/** The errors in a Machine's conditions. */
export const ERRORS = {
  // Observed in the scenario stuck-drain of test/cluster-api. The real message has a line break before the asterisk.
  drain: {
    reason: 'DrainingNode',
    message:
      'Drain not completed yet (started at 2026-12-26T13:37:37Z): * Pod default/backup: waiting for completion',
  },
  // The next two are not observed: the in-memory provider has no quota, and runs no kubelet.
  quota: { reason: 'InstanceProvisionFailed', message: 'VcpuLimitExceeded' },
  node: { reason: 'NotReady', message: '* NodeHealthy: Kubelet stopped posting node status' },
};

function buildMachine(plane: Plane, node: Node): Manifest {
  const { name, state, revision } = node;
  const hasNode = ['ready', 'failing', 'deleting'].includes(state) && hasKubelet(plane, node);
  const isK0s = plane.kind === 'K0sControlPlane';
  const labels = {
    'cluster.x-k8s.io/cluster-name': plane.cluster,
    'cluster.x-k8s.io/control-plane': isK0s ? 'true' : '',
    ...(isK0s && hasKubelet(plane, node) ? { 'k0smotron.io/control-plane-worker-enabled': 'true' } : {}),
  };
  return {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Machine',
    metadata: { name, labels, annotations: buildAnnotations(plane, node) },
    spec: {
      clusterName: plane.cluster,
      version: revision.spec.version,
      bootstrap: { dataSecretName: name },
      infrastructureRef: { apiGroup: 'infrastructure.cluster.x-k8s.io', kind: 'AWSMachine', name },
    },
    status: {
      ...(hasNode ? { nodeRef: { name } } : {}),
      initialization: { infrastructureProvisioned: state !== 'provisioning' },
      conditions: [
        { ...condition('Ready', getReadiness(plane, node)), ...(state === 'failing' && ERRORS.node) },
        condition('UpToDate', isUpToDate(plane, node)),
        {
          ...condition('InfrastructureReady', state !== 'provisioning'),
          ...(state === 'provisioning' && ERRORS.quota),
        },
        {
          ...condition('Deleting', state === 'deleting'),
          ...(state === 'deleting' && plane.cannotDrain === true && ERRORS.drain),
        },
      ],
    },
  };
}

/** Returns the annotation in which a provider stores the configuration that a Machine was created with. */
function buildAnnotations({ kind }: Plane, { name, revision: { spec } }: Node): Json {
  if (kind === 'RKE2ControlPlane')
    return {
      'controlplane.cluster.x-k8s.io/rke2-server-configuration': JSON.stringify(spec.serverConfig ?? {}),
    };
  if (kind !== 'K0sControlPlane') return {};
  const config = asRecord(spec.k0sConfigSpec, 'k0sConfigSpec');
  const k0s = asRecord(config.k0s ?? {}, 'k0s');
  const named = { ...asRecord(k0s.spec ?? {}, 'k0s.spec'), storage: { etcd: { extraArgs: { name } } } };
  const value = { provisioner: {}, ...config, k0s: { ...k0s, spec: named } };
  return { 'k0s.controlplane.cluster.x-k8s.io/k0s-config': JSON.stringify(value) };
}

/**
 * Returns the StatefulSet of a hosted control plane. Its generation mirrors the control plane's, although a real API server sets its own.
 */
export function buildStatefulSet(plane: Plane): Manifest {
  const { cluster, accepted, target, current, nodes } = plane;
  const selector = {
    app: 'k0smotron',
    cluster,
    component: 'cluster',
    'cluster.x-k8s.io/cluster-name': cluster,
    'cluster.x-k8s.io/control-plane': 'true',
  };
  const labels = { ...selector, 'app.kubernetes.io/component': 'control-plane' };
  const mounts = asArray(accepted.spec.mounts ?? [], 'mounts').map((mount) => {
    const mountPath = asString(dig(mount, 'path'), 'path');
    const name = mountPath.slice(1).replaceAll('/', '-');
    const volume = { name, configMap: dig(mount, 'configMap'), secret: dig(mount, 'secret') };
    return { volume, volumeMount: { name, mountPath, readOnly: true } };
  });
  const container = {
    name: 'controller',
    image: `k0s:${String(accepted.spec.version)}`,
    volumeMounts: mounts.map(({ volumeMount }) => volumeMount),
  };
  const revisionName = ({ revision: { hash = 'none', spec }, isOutdated }: Made) =>
    `${statefulSetName(cluster)}-${hash}-${String(spec.version)}${isOutdated === true ? '-old' : ''}`;
  const counts = {
    currentReplicas: nodes.filter((node) => revisionName(node) === revisionName(current)).length,
    readyReplicas: nodes.filter(({ state }) => state === 'ready').length,
    updatedReplicas: nodes.filter((node) => isUpToDate(plane, node)).length,
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: statefulSetName(cluster), generation: accepted.generation, labels },
    spec: {
      replicas: accepted.spec.replicas,
      selector: { matchLabels: selector },
      template: {
        // k0smotron's hash has another algorithm. It makes every change of the spec replace the pods.
        metadata: {
          labels,
          annotations: { 'k0smotron.io/cluster-spec-hash': hash('md5', JSON.stringify(accepted.spec)) },
        },
        spec: { containers: [container], volumes: mounts.map(({ volume }) => volume) },
      },
    },
    status: {
      observedGeneration: target.generation,
      currentRevision: revisionName(current),
      updateRevision: revisionName({ revision: target }),
      replicas: nodes.length,
      // The API server leaves out a count of zero.
      ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    },
  };
}

/** Returns the status of the control-plane object. The kinds of k0smotron have no `observedGeneration`. */
export function controlPlaneStatus(plane: Plane): ObjectStatus {
  const { kind, ownReport: report } = plane;
  const common = {
    ...buildReplicaCounts(plane, report),
    initialization: { controlPlaneInitialized: true },
    version: report.version,
  };
  const available = condition('Available', report.available);
  if (isHosted(plane)) return { ...common, conditions: [available] };
  if (kind === 'K0sControlPlane') {
    const external = hasKubelet(plane, { revision: plane.accepted })
      ? {}
      : { externalManagedControlPlane: true };
    return { ...common, ...external, conditions: [available] };
  }
  const isRollingOut = report.machinesUpToDate === 'False';
  // The RKE2 provider adds RollingOut with the first rollout.
  const hasRollingOut = kind !== 'RKE2ControlPlane' || isRollingOut || plane.machinesMade > plane.replicas;
  const conditions = [
    available,
    condition('MachinesReady', report.machinesReady),
    condition('MachinesUpToDate', report.machinesUpToDate),
    ...(hasRollingOut ? [condition('RollingOut', isRollingOut)] : []),
    ...(kind === 'KubeadmControlPlane' ? [condition('Paused', report.isPaused)] : []),
  ];
  const observedGeneration = report.generation;
  return {
    ...common,
    observedGeneration,
    conditions: conditions.map((each) => ({ ...each, observedGeneration })),
  };
}

/** Returns the status of `Cluster.k0smotron.io`. Its condition is True once the last pod is created, even if that pod is dead. */
export function buildHostedClusterStatus({ ownReport: { ready, upToDate }, replicas }: Plane): ObjectStatus {
  return {
    readyReplicas: ready,
    updatedReplicas: upToDate,
    conditions: [condition('ControlPlaneUpToDate', upToDate === replicas)],
  };
}

/** Returns the status of Cluster API's Cluster. */
export function buildClusterStatus(plane: Plane): ObjectStatus {
  const report = plane.clusterReport;
  return {
    initialization: { controlPlaneInitialized: true },
    controlPlane: { desiredReplicas: plane.replicas, ...buildReplicaCounts(plane, report) },
    conditions: [
      condition('ControlPlaneAvailable', report.available),
      condition('ControlPlaneMachinesReady', report.machinesReady),
      condition('ControlPlaneMachinesUpToDate', report.machinesUpToDate),
      condition('ControlPlaneInitialized', true),
      condition('RemoteConnectionProbe', report.isReachable),
      condition('Paused', report.isPaused),
      // Without these conditions, KCM never reports a cluster as ready.
      ...['InfrastructureReady', 'WorkersAvailable', 'WorkerMachinesReady'].map((type) =>
        condition(type, true),
      ),
    ],
  };
}

function buildReplicaCounts(plane: Plane, { present, ready, upToDate }: Report): Json {
  // K0smotronControlPlane reports every ready pod with the right Kubernetes version as up to date.
  return { replicas: present, readyReplicas: ready, upToDateReplicas: isHosted(plane) ? ready : upToDate };
}

const REASONS: Record<string, Partial<Record<Status, string>>> = {
  RemoteConnectionProbe: { True: 'ProbeSucceeded', False: 'ProbeFailed' },
  ControlPlaneUpToDate: { True: 'AllReplicasUpToDate', False: 'NotAllReplicasUpToDate' },
};

/** Returns a condition. Most reasons follow Cluster API's pattern: Ready, NotReady, ReadyUnknown. */
function condition(type: string, value: Status | boolean): Condition {
  const status = typeof value === 'string' ? value : value ? 'True' : 'False';
  const word = type.replace(/^(ControlPlane)?(Machines)?/, '');
  const usual = { True: word, False: `Not${word}`, Unknown: `${word}Unknown` };
  return { type, status, reason: REASONS[type]?.[status] ?? usual[status], message: '' };
}
