import { objectPath } from '../../../src/kube/resources.ts';
import { controlPlaneVersions } from '../../../src/plan/observed/control-plane-kinds.ts';
import type { ControlPlaneKind } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { crds, roleBindings } from '../../support/kinds.ts';
import { CANARY, CANARY_UPDATED, delivering, rolledOut, rollingOut, running } from '../rollouts.ts';
import { rowsOf } from '../rows-of.ts';
import type { World } from '../world.ts';

const group = 'The control plane';
const K0S = 'K0sControlPlane';
/** The operator records the end of the rollout, removes the name of the canary, and reports the result. */
const ENDED = ['patch ConfigMap', 'patch ControllerRevision', 'status'] as const;

/** Simulates a chart that sets no audit log. */
async function renderWithoutLog(w: World): Promise<void> {
  const [version] = controlPlaneVersions(K0S);
  const api = { extraArgs: { 'audit-log-path': null } };
  await w.planes.render(w.name, K0S, await w.policyHash());
  await w.api.mergePatch(objectPath(version, w), { spec: { k0sConfigSpec: { k0s: { spec: { api } } } } });
}

/** Installs KamajiControlPlane with one served version. No other row needs that kind. */
async function serveKamaji({ api }: World, version: string): Promise<void> {
  const group = 'controlplane.cluster.x-k8s.io';
  const kind = 'KamajiControlPlane';
  const [plural, singular] = ['kamajicontrolplanes', 'kamajicontrolplane'];
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await api.create(crds(), {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, listKind: `${kind}List`, plural, singular },
      versions: [{ name: version, served: true, storage: true, schema }],
    },
  });
  await eventually(() => api.list(`/apis/${group}/${version}/${plural}`));
}

async function unwell(w: World): Promise<void> {
  await rolledOut(w);
  await w.planes.rolled(w.name, K0S, false);
}

/** Delivers a policy, and lets Flux apply a chart that does not change the control plane. */
async function ignored(w: World, kind: ControlPlaneKind = K0S): Promise<void> {
  await delivering(w, kind);
  await w.s.flux.settle(w.namespace, w.name);
}

async function notConsumed(w: World): Promise<void> {
  await ignored(w);
  await w.later(1);
  await w.until('False', 'NotConsumed');
}

async function paused(w: World): Promise<void> {
  await rolledOut(w);
  await w.planes.pause(w.name, 'control-plane-annotation');
}

const consentNeeded = (w: World) => running(w, K0S, 1);

/** Rows with Cluster API, where the control plane itself shows whether it is healthy and reads its policy. */
export const controlPlanes = rowsOf({ group, hasOwnOperator: true }, [
  {
    id: 'rolling-out',
    given:
      'The policy is delivered, and the control-plane nodes are being replaced. The cluster is the canary of this revision.',
    arrange: running,
    act: async (w) => {
      await w.setReference();
      await w.untilWanted();
      await w.beginRollout();
    },
    writes: CANARY,
    condition: { status: 'Unknown', reason: 'RollingOut' },
    events: ['Normal AuditPolicyConfigMapCreated'],
    requeue: 'within 1m',
    inPlace: 'wanted',
  },
  {
    id: 'rolled-out',
    given: 'Then the provider reports that all nodes run it.',
    arrange: rollingOut,
    act: (w) => w.replaceNodes(),
    writes: ENDED,
    condition: { status: 'True', reason: 'Succeeded', says: ['The control plane reads it.'] },
    inPlace: 'wanted',
  },
  {
    id: 'nothing-recorded',
    given: 'The chart makes the control plane read the policy, but sets neither a log path nor a webhook.',
    arrange: async (w) => {
      await delivering(w);
      await renderWithoutLog(w);
      await w.planes.step(w.name, { steps: 2 });
      await w.s.flux.settle(w.namespace, w.name);
    },
    act: (w) => w.replaceNodes(),
    writes: ENDED,
    condition: { status: 'False', reason: 'NothingRecorded', says: ['neither audit-log-path nor'] },
    events: ['Warning PolicyNotConsumed'],
    inPlace: 'wanted',
  },
  {
    id: 'not-consumed',
    given: 'The chart of the cluster ignores `audit.policyRef`, and Flux has finished a minute ago.',
    arrange: ignored,
    act: (w) => w.later(1),
    writes: ENDED,
    condition: { status: 'False', reason: 'NotConsumed', says: ['it has no audit-policy-file'] },
    events: ['Warning PolicyNotConsumed'],
    requeue: 'after 5m',
    inPlace: 'wanted',
  },
  {
    id: 'not-consumed-edited',
    given: 'Then somebody edits the policy. It is not delivered, because the new nodes would ignore it, too.',
    arrange: notConsumed,
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'NotConsumed', says: ['waits until this is corrected'] },
    requeue: 'after 5m',
  },
  {
    id: 'managed-control-plane',
    given: 'The control plane is managed (EKS, AKS, GKE…), so only its provider configures the API servers.',
    arrange: (w) => running(w, 'AWSManagedControlPlane'),
    act: (w) => w.setReference(),
    condition: {
      status: 'False',
      reason: 'NotConsumed',
      says: [
        'no policy of yours reaches them',
        "Clear spec.auditPolicy, and switch on the provider's audit log",
      ],
    },
    inPlace: 'nothing',
    // The annotation `change-now` would only make the operator write values that nothing reads.
    proves: async (w) => expect((await w.condition())?.message).not.toContain('change-now'),
  },
  {
    id: 'unknown-control-plane',
    given: 'The operator does not know the kind of the control plane, and sees only its nodes.',
    arrange: (w) => ignored(w, 'OtherControlPlane'),
    act: (w) => w.later(1),
    writes: ENDED,
    condition: {
      status: 'True',
      reason: 'Succeeded',
      says: ['OtherControlPlane "unknown-control-plane": a kind that the operator does not read'],
    },
    inPlace: 'wanted',
  },
  {
    id: 'unknown-version',
    given: 'The API server serves the control plane only in a version that the operator does not know.',
    arrange: async (w) => {
      await serveKamaji(w, 'v9');
      await ignored(w, 'KamajiControlPlane');
    },
    act: (w) => w.later(1),
    writes: ENDED,
    condition: {
      status: 'True',
      reason: 'Succeeded',
      says: ['not served in a version that the operator reads (v1alpha2, v1alpha1)'],
    },
    inPlace: 'wanted',
  },
  {
    id: 'unwell',
    matrix: ['F21'],
    given: 'Somebody edits the policy while the control plane is unhealthy.',
    arrange: unwell,
    act: (w) => w.editPolicy(),
    condition: {
      status: 'False',
      reason: 'ControlPlaneUnwell',
      says: ['ControlPlaneMachinesUpToDate is False'],
    },
    requeue: 'after 1m',
  },
  {
    id: 'unwell-cleared',
    given:
      'Somebody clears the reference while the control plane is unhealthy. This changes the control plane, too.',
    arrange: unwell,
    act: (w) => w.setReference(null),
    condition: {
      status: 'False',
      reason: 'ControlPlaneUnwell',
      says: ['stays in the values', 'auditpolicy.dev/change-now: none'],
    },
    requeue: 'after 1m',
  },
  {
    id: 'well-again',
    given: 'Then the control plane is healthy again.',
    arrange: async (w) => {
      await unwell(w);
      await w.editPolicy();
      await w.until('False', 'ControlPlaneUnwell');
    },
    act: (w) => w.planes.rolled(w.name, K0S, true),
    ...CANARY_UPDATED,
  },
  {
    id: 'control-plane-paused',
    matrix: ['F39'],
    given: 'Somebody edits the policy while the Cluster or its control plane is paused in Cluster API.',
    arrange: paused,
    act: (w) => w.editPolicy(),
    condition: {
      status: 'False',
      reason: 'ControlPlanePaused',
      says: ['K0sControlPlane "control-plane-paused": paused in Cluster API', 'stays deployed'],
    },
    requeue: 'after 1m',
  },
  {
    id: 'control-plane-resumed',
    given: 'Then the pause ends.',
    arrange: async (w) => {
      await paused(w);
      await w.editPolicy();
      await w.until('False', 'ControlPlanePaused');
    },
    act: async (w) => {
      await w.planes.pause(w.name, undefined);
      await w.later(1);
    },
    ...CANARY_UPDATED,
  },
  {
    id: 'status-lost',
    matrix: ['F39'],
    given:
      'Somebody edits the policy of a running cluster whose HelmRelease has no status, as after a restore from a backup.',
    arrange: async (w) => {
      await rolledOut(w);
      const { status = {} } = await w.release();
      await w.api.patchStatus(
        w.paths.release,
        Object.fromEntries(Object.keys(status).map((key) => [key, null])),
      );
    },
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'HelmReleasePending', says: ['stays deployed'] },
  },
  {
    id: 'no-permission',
    matrix: ['F27'],
    given: 'Somebody edits the policy, but RBAC does not let the operator list Machines.',
    stage: 'whole',
    hasOwnOperator: false,
    arrange: async (w) => {
      await rolledOut(w);
      await w.api.delete(roleBindings(w.namespace, 'writer'));
    },
    act: (w) => w.editPolicy(),
    condition: {
      status: 'False',
      reason: 'RollInProgress',
      says: ['lacks the permission to list machines.cluster.x-k8s.io', 'stays deployed'],
    },
    requeue: 'after 1m',
  },
  {
    id: 'consent-needed',
    given: 'A K0sControlPlane has one node or an even number of nodes, so a change can destroy its etcd.',
    arrange: consentNeeded,
    act: (w) => w.setReference(),
    condition: { status: 'False', reason: 'ConsentNeeded', says: ['1 node', 'auditpolicy.dev/change-now'] },
    events: ['Warning SingleControlPlane'],
    inPlace: 'nothing',
  },
  {
    id: 'consent-given',
    given:
      'Then the ClusterDeployment gets annotation `auditpolicy.dev/change-now` with the hash that waits.',
    arrange: async (w) => {
      await consentNeeded(w);
      await w.setReference();
      await w.until('False', 'ConsentNeeded');
    },
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    writes: CANARY,
    condition: { status: 'Unknown', reason: 'RollingOut' },
    events: ['Warning SingleControlPlane'],
    requeue: 'after 1m',
    inPlace: 'wanted',
  },
]);
