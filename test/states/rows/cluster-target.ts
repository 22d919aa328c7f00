import { installObjects, OPERATOR_USER } from '../../support/install-rbac.ts';
import { asArray, dig } from '../../support/json.ts';
import { capiClusters } from '../../support/kinds.ts';
import { defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const KUBEADM = 'KubeadmControlPlane';
const OPT_IN = {
  metadata: {
    labels: { 'auditpolicy.dev/delivery': 'annotation' },
    annotations: { 'auditpolicy.dev/required': 'true' },
  },
  spec: { topology: { classRef: { name: 'standard' }, version: 'v1.36.0' } },
};

/** Grants the permission that the chart value clusterClass.enabled adds. */
async function allowPatches({ api, namespace }: World): Promise<void> {
  const object = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'clusters', namespace } };
  await installObjects(api, [
    {
      ...object,
      kind: 'Role',
      rules: [{ apiGroups: ['cluster.x-k8s.io'], resources: ['clusters'], verbs: ['patch'] }],
    },
    {
      ...object,
      kind: 'RoleBinding',
      roleRef: { kind: 'Role', name: 'clusters' },
      subjects: [{ kind: 'User', name: OPERATOR_USER }],
    },
  ]);
}

async function createCluster(w: World, metadata: object = OPT_IN.metadata): Promise<void> {
  await w.createPolicy();
  await w.api.create(capiClusters(w.namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { ...metadata, name: w.name },
    spec: OPT_IN.spec,
  });
}

const reference = (w: World) => w.createDeployment({ auditPolicy: w.policy });

async function deliver(w: World): Promise<void> {
  await allowPatches(w);
  await createCluster(w);
  await w.waitUntilIdle();
  await reference(w);
  await w.waitForCondition('Unknown', 'RollingOut');
}

async function reportTopology(w: World, status: string, reason: string, message = ''): Promise<void> {
  const cluster = await w.api.get(w.paths.cluster);
  const type = 'TopologyReconciled';
  const others = asArray(cluster.status?.conditions, 'conditions').filter(
    (each) => dig(each, 'type') !== type,
  );
  const times = {
    observedGeneration: cluster.metadata.generation,
    lastTransitionTime: new Date().toISOString(),
  };
  await w.api.patchStatus(w.paths.cluster, {
    conditions: [...others, { type, status, reason, message, ...times }],
  });
}

export const clusterTargetRows = defineRows({ group: 'The target is a Cluster' }, [
  {
    id: 'labelled',
    given: 'A new Cluster has the delivery label, and there is no HelmRelease.',
    arrange: (w) => allowPatches(w).then(() => createCluster(w)),
    act: reference,
    writes: ['create ControllerRevision', 'create ConfigMap', 'patch Cluster', 'status'],
    condition: { status: 'Unknown', reason: 'RollingOut' },
    events: ['Normal AuditPolicyConfigMapCreated'],
    eventMessage:
      'Delivered policy "labelled-policy" (revision <deployed>) by ConfigMap "labelled-audit-policy" and the annotations of Cluster "labelled".',
    requeue: 'at the roll deadline',
    deployed: 'desired',
  },
  {
    id: 'unlabelled',
    given: 'A Cluster has neither the delivery label nor a HelmRelease.',
    arrange: (w) => allowPatches(w).then(() => createCluster(w, {})),
    act: reference,
    condition: { status: 'False', reason: 'HelmReleaseNotFound' },
    message:
      'Cluster "unlabelled": no policy can be delivered. It is missing the label auditpolicy.dev/delivery=annotation. Once its ClusterClass has the audit patch, run "kubectl label clusters.cluster.x-k8s.io -n <namespace> unlabelled auditpolicy.dev/delivery=annotation --overwrite". See "kubectl audit-policy docs cluster-class".',
  },
  {
    id: 'too-large-for-class',
    given: 'The policy does not fit into a file of a KubeadmControlPlane.',
    arrange: deliver,
    act: (w) => w.editPolicy([{ level: 'Metadata', users: ['é'.repeat(3_840)] }]),
    condition: { status: 'False', reason: 'PolicyUnfit' },
    message:
      'ClusterAuditPolicy "too-large-for-class-policy": too large. It has … bytes, and the control plane of this cluster accepts 7680. Shorten the policy. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
    requeue: 'at the roll deadline',
  },
  {
    id: 'two-targets',
    given: 'A labelled Cluster also gets a HelmRelease.',
    arrange: deliver,
    act: (w) => w.createRelease(),
    condition: { status: 'False', reason: 'TargetConflict' },
    message:
      'Cluster "two-targets": has both the label auditpolicy.dev/delivery and a HelmRelease, so neither receives changes. Remove the label, or the HelmRelease if it has not installed the cluster. Revision <deployed> stays deployed.',
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'at the roll deadline',
  },
  {
    id: 'required',
    given: 'The reference is cleared while the Cluster requires a policy.',
    arrange: deliver,
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'PolicyRequired' },
    message:
      'Cluster "required": hash <deployed> is still in the annotations. First remove its annotation auditpolicy.dev/required, in Git if it is set there, or the cluster could no longer scale or upgrade.',
    requeue: 'at the roll deadline',
  },
  {
    id: 'cluster-deleting',
    given: 'The labelled Cluster is being deleted.',
    arrange: async (w) => {
      await deliver(w);
      await w.api.mergePatch(w.paths.cluster, { metadata: { finalizers: ['cluster.x-k8s.io/cluster'] } });
      w.addCleanup(() => w.api.mergePatch(w.paths.cluster, { metadata: { finalizers: null } }));
    },
    act: (w) => w.api.delete(w.paths.cluster),
    condition: { status: 'False', reason: 'ClusterDeleting' },
    message:
      'Cluster "cluster-deleting": being deleted. Unless the cluster is created again, delete this ClusterDeployment too.',
  },
  {
    id: 'faulty-class',
    given: 'The first policy makes the topology of a running cluster fail. The operator takes it back.',
    arrange: async (w) => {
      await allowPatches(w);
      await w.createPolicy();
      await w.planes.create(w.name, KUBEADM);
      await w.api.mergePatch(w.paths.cluster, { ...OPT_IN, metadata: { labels: OPT_IN.metadata.labels } });
      await reportTopology(w, 'True', 'ReconcileSucceeded');
      await reference(w);
      await w.waitForCondition('Unknown', 'RollingOut');
      await reportTopology(w, 'False', 'ReconcileFailed', 'doc is missing path');
    },
    act: (w) => w.advanceMinutes(2),
    writes: ['patch ConfigMap', 'patch ControllerRevision', 'patch ConfigMap', 'patch Cluster', 'status'],
    condition: { status: 'False', reason: 'ValuesRefused' },
    events: ['Warning RolloutReverted', 'Warning AuditPolicyConfigMapError'],
    requeue: 'after 1m',
    deployed: 'nothing',
  },
  {
    id: 'topology-pending',
    given: 'Cluster API has not reconciled the topology of a running cluster.',
    arrange: async (w) => {
      await w.createPolicy();
      await w.planes.create(w.name, KUBEADM);
      await w.api.mergePatch(w.paths.cluster, OPT_IN);
    },
    act: reference,
    condition: { status: 'False', reason: 'TopologyPending' },
    message:
      'Cluster "topology-pending": Cluster API has not attempted its current topology. Revision <hash> waits for that attempt. This cluster has no audit policy, so it records nothing.',
    requeue: 'after 1m',
  },
]);
