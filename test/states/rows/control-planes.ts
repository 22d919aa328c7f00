import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import type { ControlPlaneKind } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { crds, roleBindings } from '../../support/kinds.ts';
import {
  CANARY,
  CANARY_UPDATED,
  setUpDelivering,
  setUpRolledOut,
  setUpRollingOut,
  setUpRunning,
} from '../rollouts.ts';
import { defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const group = 'The control plane';
const K0S = 'K0sControlPlane';
/** The operator records the end of the rollout, removes the canary annotation, and reports the result. */
const ENDED = ['patch ConfigMap', 'patch ControllerRevision', 'status'] as const;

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

async function setUpUnhealthy(w: World): Promise<void> {
  await setUpRolledOut(w);
  await w.planes.setRolledOut(w.name, K0S, false);
}

/** Delivers a policy, and lets Flux apply a chart that does not change the control plane. */
async function setUpIgnoredValues(w: World, kind: ControlPlaneKind = K0S): Promise<void> {
  await setUpDelivering(w, kind);
  await w.s.flux.settle(w.namespace, w.name);
}

async function setUpNotConsumed(w: World): Promise<void> {
  await setUpIgnoredValues(w);
  await w.advanceMinutes(1);
  await w.waitForCondition('False', 'NotConsumed');
}

async function setUpPaused(w: World): Promise<void> {
  await setUpRolledOut(w);
  await w.planes.pause(w.name, 'control-plane-annotation');
}

const setUpSingleNode = (w: World) => setUpRunning(w, K0S, 1);

/** Rows with Cluster API, where the control plane itself shows whether it is healthy and reads its policy. */
export const controlPlaneRows = defineRows({ group }, [
  {
    id: 'rolling-out',
    given:
      'The policy is delivered, and the control-plane nodes are being replaced. The cluster is the canary for this revision.',
    arrange: setUpRunning,
    act: async (w) => {
      await w.setReference();
      await w.waitForDesiredHash();
      await w.beginRollout();
    },
    writes: CANARY,
    condition: { status: 'Unknown', reason: 'RollingOut' },
    events: ['Normal AuditPolicyConfigMapCreated'],
    requeue: 'within 1m',
    deployed: 'desired',
  },
  {
    id: 'rolled-out',
    given: 'The provider reports that all nodes run the new policy.',
    arrange: setUpRollingOut,
    act: (w) => w.replaceNodes(),
    writes: ENDED,
    condition: { status: 'True', reason: 'Succeeded' },
    message:
      'Policy "rolled-out-policy" (revision <deployed>) is delivered by ConfigMap "rolled-out-audit-policy" and the values of HelmRelease "rolled-out". The control plane reads it. Checked for Kubernetes 1.35.',
    deployed: 'desired',
  },
  {
    id: 'nothing-recorded',
    given: 'The chart makes the control plane read the policy, but sets neither a log path nor a webhook.',
    arrange: async (w) => {
      await setUpDelivering(w);
      await w.planes.render(w.name, K0S, await w.policyHash(), { hasLog: false });
      await w.planes.step(w.name, { steps: 2 });
      await w.s.flux.settle(w.namespace, w.name);
    },
    act: (w) => w.replaceNodes(),
    writes: ENDED,
    condition: { status: 'False', reason: 'NothingRecorded' },
    message:
      'Policy "nothing-recorded-policy" (revision <deployed>) is in use, but nothing is recorded. K0sControlPlane "nothing-recorded": kube-apiserver has neither audit-log-path nor audit-webhook-config-file, or logs to /dev/null. Set audit.logPath in the values of the cluster\'s chart, for example to "-". That has no canary, so change one wave at a time. See "kubectl audit-policy docs control-planes". If it had a log before, the control plane was changed. … The repair replaces the control-plane nodes.',
    events: ['Warning PolicyNotConsumed'],
    deployed: 'desired',
  },
  {
    id: 'control-plane-gone',
    given: 'A control plane that ran the policy has been missing for five minutes.',
    arrange: async (w) => {
      await setUpRolledOut(w);
      await w.api.delete(objectPath(getControlPlaneVersions(K0S)[0], w));
      await w.advanceMinutes(1);
    },
    act: (w) => w.advanceMinutes(6),
    condition: { status: 'Unknown', reason: 'ControlPlaneUnreadable' },
    message:
      'The operator can no longer see whether the control plane reads hash <deployed>. K0sControlPlane "control-plane-gone": not found. Check whether it was deleted or moved.',
    requeue: 'after 3m',
    deployed: 'desired',
  },
  {
    id: 'not-consumed',
    given: "The cluster's chart ignores `audit.policyRef`, and Flux finished a minute ago.",
    arrange: setUpIgnoredValues,
    act: (w) => w.advanceMinutes(1),
    writes: ENDED,
    condition: { status: 'False', reason: 'NotConsumed' },
    message:
      'Policy "not-consumed-policy" (revision <deployed>) is delivered but not in use. K0sControlPlane "not-consumed": it has no audit-policy-file. The cluster chart does not use audit.policyRef. See "kubectl audit-policy docs control-planes".',
    events: ['Warning PolicyNotConsumed'],
    requeue: 'after 5m',
    deployed: 'desired',
  },
  {
    id: 'not-consumed-edited',
    given:
      'Someone edits a policy that the chart ignores. The edit is not delivered, because new nodes would also ignore it.',
    arrange: setUpNotConsumed,
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'NotConsumed' },
    message:
      'K0sControlPlane "not-consumed-edited": it has no audit-policy-file. The cluster chart does not use audit.policyRef. See "kubectl audit-policy docs control-planes". Revision <hash> waits until this is fixed. Revision <deployed> stays deployed.',
    requeue: 'after 5m',
  },
  {
    id: 'managed-control-plane',
    given: 'The control plane is managed (EKS, AKS, GKE…), so only its provider configures the API servers.',
    arrange: (w) => setUpRunning(w, 'AWSManagedControlPlane'),
    act: (w) => w.setReference(),
    condition: { status: 'False', reason: 'NotConsumed' },
    message:
      'AWSManagedControlPlane "managed-control-plane": its provider configures the API servers, so your policy cannot reach them. Clear spec.auditPolicy, and enable the provider\'s audit log. See "kubectl audit-policy docs control-planes".',
    deployed: 'nothing',
  },
  {
    id: 'unknown-control-plane',
    given: 'The operator does not know the control-plane kind, and can observe only its nodes.',
    arrange: (w) => setUpIgnoredValues(w, 'OtherControlPlane'),
    act: (w) => w.advanceMinutes(1),
    writes: ENDED,
    condition: { status: 'True', reason: 'Succeeded' },
    message:
      'Policy "unknown-control-plane-policy" (revision <deployed>) is delivered by ConfigMap "unknown-control-plane-audit-policy" and the values of HelmRelease "unknown-control-plane". The operator cannot see whether the control plane reads it. OtherControlPlane "unknown-control-plane": the operator cannot read this kind. Run kubectl audit-policy verify to query its API servers. Kubernetes version unknown, assumed 1.34.',
    deployed: 'desired',
  },
  {
    id: 'unknown-version',
    given: 'The API server serves the control plane only in a version that the operator does not know.',
    arrange: async (w) => {
      await serveKamaji(w, 'v9');
      await setUpIgnoredValues(w, 'KamajiControlPlane');
    },
    act: (w) => w.advanceMinutes(1),
    writes: ENDED,
    condition: { status: 'True', reason: 'Succeeded' },
    message:
      'Policy "unknown-version-policy" (revision <deployed>) is delivered by ConfigMap "unknown-version-audit-policy" and the values of HelmRelease "unknown-version". The operator cannot see whether the control plane reads it. KamajiControlPlane "unknown-version": not served in a version that the operator reads (v1alpha2, v1alpha1). Upgrade the operator or the provider. Kubernetes version unknown, assumed 1.34.',
    deployed: 'desired',
  },
  {
    id: 'unhealthy',
    given: 'Someone edits the policy while the control plane is unhealthy.',
    arrange: setUpUnhealthy,
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'ControlPlaneUnwell' },
    message:
      'Cluster "unhealthy": ControlPlaneMachinesUpToDate is False. Revision <hash> waits until the control plane is healthy. This cluster still runs <deployed>. Check its nodes.',
    requeue: 'after 1m',
  },
  {
    id: 'unhealthy-cleared',
    given:
      'Someone clears the reference while the control plane is unhealthy. Clearing also changes the control plane.',
    arrange: setUpUnhealthy,
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'ControlPlaneUnwell' },
    message:
      'HelmRelease "unhealthy-cleared": hash <deployed> is still in the values. Cluster "unhealthy-cleared": ControlPlaneMachinesUpToDate is False. The removal of the policy waits until the control plane is healthy. Check its nodes.',
    requeue: 'after 1m',
  },
  {
    id: 'healthy-again',
    given: 'The unhealthy control plane recovers.',
    arrange: async (w) => {
      await setUpUnhealthy(w);
      await w.editPolicy();
      await w.waitForCondition('False', 'ControlPlaneUnwell');
    },
    act: (w) => w.planes.setRolledOut(w.name, K0S, true),
    ...CANARY_UPDATED,
  },
  {
    id: 'control-plane-paused',
    given: 'Someone edits the policy while the Cluster or its control plane is paused in Cluster API.',
    arrange: setUpPaused,
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'ControlPlanePaused' },
    message:
      'K0sControlPlane "control-plane-paused": paused in Cluster API. Revision <hash> waits until the cluster is unpaused. This cluster still runs <deployed>.',
    requeue: 'after 1m',
  },
  {
    id: 'control-plane-resumed',
    given: 'The Cluster is unpaused in Cluster API.',
    arrange: async (w) => {
      await setUpPaused(w);
      await w.editPolicy();
      await w.waitForCondition('False', 'ControlPlanePaused');
    },
    act: async (w) => {
      await w.planes.pause(w.name, undefined);
      await w.advanceMinutes(1);
    },
    ...CANARY_UPDATED,
  },
  {
    id: 'status-lost',
    given:
      'Someone edits the policy of a running cluster whose HelmRelease has no status, as after a restore from a backup.',
    arrange: async (w) => {
      await setUpRolledOut(w);
      const { status = {} } = await w.release();
      await w.api.patchStatus(
        w.paths.release,
        Object.fromEntries(Object.keys(status).map((key) => [key, null])),
      );
    },
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'HelmReleasePending' },
    message:
      'HelmRelease "status-lost": Flux has not attempted its current values. Revision <hash> waits for that attempt. This cluster still runs <deployed>.',
    requeue: 'after 1m',
  },
  {
    id: 'install-remediation',
    given:
      'A running cluster gets a policy before Flux has installed its HelmRelease, which has install remediation.',
    arrange: async (w) => {
      w.pauseFlux();
      await w.createPolicy();
      await w.createRelease({}, { install: { remediation: { retries: 3 } } });
      await w.planes.create(w.name, 'K0sControlPlane', 3);
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'HelmReleasePending' },
    message: '… Remove spec.install.remediation from the HelmRelease, in Git if it is set there.',
    deployed: 'nothing',
  },
  {
    id: 'no-permission',
    given: 'Someone edits the policy, but RBAC does not let the operator list Machines.',
    stage: 'whole',
    arrange: async (w) => {
      await setUpRolledOut(w);
      await w.api.delete(roleBindings(w.namespace, 'writer'));
    },
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'RollInProgress' },
    message:
      'Revision <hash> waits until the control plane can be read. This cluster still runs <deployed>. K0sControlPlane "no-permission": the operator has no permission to list machines.cluster.x-k8s.io. Add it to the operator\'s role.',
    requeue: 'after 1m',
  },
  {
    id: 'consent-needed',
    given: 'A K0sControlPlane has one node or an even number of nodes, so a change can destroy its etcd.',
    arrange: setUpSingleNode,
    act: (w) => w.setReference(),
    condition: { status: 'False', reason: 'ConsentNeeded' },
    message:
      'Revision <hash> is waiting for your consent. The control plane has 1 node, so etcd can lose its quorum during an update. Before the next change, see "kubectl audit-policy docs rollouts". This cluster has no audit policy, so it records nothing. To consent, run "kubectl audit-policy approve -n <namespace> consent-needed --hash <hash>".',
    events: ['Warning SingleControlPlane'],
    deployed: 'nothing',
  },
  {
    id: 'consent-given',
    given:
      'The ClusterDeployment of a fragile K0sControlPlane is annotated with `auditpolicy.dev/change-now` and the pending hash.',
    arrange: async (w) => {
      await setUpSingleNode(w);
      await w.setReference();
      await w.waitForCondition('False', 'ConsentNeeded');
    },
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    writes: CANARY,
    condition: { status: 'Unknown', reason: 'RollingOut' },
    events: ['Warning SingleControlPlane'],
    requeue: 'within 1m',
    deployed: 'desired',
  },
]);
