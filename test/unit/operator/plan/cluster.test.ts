import { planCluster } from '../../../../src/operator/plan/cluster.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import type { Observed } from '../../../../src/operator/plan/types.ts';
import {
  accepted,
  configMap,
  delivered,
  deployment,
  helmRelease,
  observed,
  policy,
  settings,
  without,
  metadata,
  request,
  KCM,
  GITOPS,
  ROLLING,
  edited,
  steady,
} from './fixtures.ts';

/** The states that the table in test/states lacks, most of them because a real API server hardly stops there. */

const DELIVERED =
  'Policy "p" (hash da099788) is delivered by ConfigMap "c-audit-policy" and the values of HelmRelease "c". The operator cannot see whether the control plane reads it.';
const ASSUMED = 'Kubernetes version unknown, assumed 1.34.';
const STAYS = 'Hash 61d03756 stays deployed.';
const REMOVE_IT = 'Remove it from its source, such as a manifest in Git.';
const FIRST_DELIVERY = {
  actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
  events: ['AuditPolicyConfigMapCreated'],
};

const anyGroup = policy([{ level: 'Metadata', resources: [{ group: '*' }] }]);
const typo = policy([{ level: 'None', user: ['system:kube-proxy'] }, { level: 'Metadata' }]);

interface Row {
  state: string;
  given: Observed;
  /** None by default. */
  actions?: string[];
  /** Status and reason of the condition, or `keep` or `remove`; `True Succeeded` by default. */
  condition?: string;
  /** The whole message of the condition, or a pattern. */
  message?: string | RegExp;
  events?: string[];
  requeueAfterMs?: number;
}

const rows: Row[] = [
  {
    state: 'the operator was killed between the ConfigMap and the values: it writes only the values',
    given: observed({
      helmRelease: delivered(request.hash),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' } }),
      storedRevisions: [metadata.sha256, request.sha256],
    }),
    actions: ['SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state:
      'the HelmRelease has changed since the ConfigMap was written: a missing reference counts as removed',
    given: observed({
      helmRelease: helmRelease({ metadata: { generation: 2 } }),
      configMap: configMap(metadata, {
        annotations: {
          'auditpolicy.dev/helmrelease-before': 'hr-uid/1',
          'auditpolicy.dev/changes': `${metadata.hash}/rolling/2026-11-01T11:50:00Z`,
        },
      }),
      storedRevisions: [metadata.sha256],
    }),
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'the HelmRelease was recreated with the same generation: a missing reference counts as removed',
    given: observed({
      helmRelease: helmRelease(),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/helmrelease-before': 'old-uid/1' } }),
      storedRevisions: [metadata.sha256],
    }),
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'another writer has replaced the ConfigMap and the hash once: both are restored',
    given: {
      ...steady,
      helmRelease: delivered(request.hash, { owners: [KCM] }),
      configMap: configMap(metadata, { data: { policy: request.yaml } }),
    },
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef over what was left behind'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'another writer has replaced the ConfigMap and the hash three times: its revision stays',
    given: {
      ...steady,
      helmRelease: delivered(request.hash, { owners: [KCM] }),
      configMap: configMap(metadata, {
        data: { policy: request.yaml },
        annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' },
      }),
    },
    condition: 'False Reverted',
    message: `HelmRelease "c": another writer has changed spec.values.audit.policyRef 3 times. Each rewrite rolls the control plane, so the operator no longer restores it. The last known writer of spec.values is "manager". Make that writer keep the key. Then change the policy, or remove annotation auditpolicy.dev/reverted from ConfigMap "c-audit-policy". ${STAYS}`,
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state:
      'another writer has replaced the ConfigMap, but not yet the hash: the repair keeps the count of reverts',
    given: {
      ...steady,
      configMap: configMap(metadata, {
        data: { policy: request.yaml },
        annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' },
      }),
    },
    actions: ['PatchConfigMap revert 2'],
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state: "the operator's own write of the values has failed: that is not counted as a revert",
    given: { ...steady, helmRelease: helmRelease(), isValuesWriteUnfinished: true },
    actions: ['PatchConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'the reverts were counted for an earlier HelmRelease of this name: the count begins again',
    given: {
      ...steady,
      helmRelease: helmRelease(),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/reverted': 'old-uid/2' } }),
    },
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'the ConfigMap has lost its label while the policy is refused: the label is restored',
    given: { ...edited, policy: typo, configMap: configMap(request, { labels: {} }) },
    actions: [`PatchConfigMap ${request.hash} from the revision`],
    condition: 'False PolicyRefused',
    events: ['AuditPolicyConfigMapRepaired', 'ClusterAuditPolicyError'],
  },
  {
    state: 'the policy is edited, and the ConfigMap is immutable: it is recreated',
    given: { ...edited, configMap: { ...configMap(request), immutable: true } },
    actions: ['KeepRevision', 'DeleteConfigMap', 'CreateConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'another writer has added an owner to the ConfigMap: nothing is written',
    given: {
      ...steady,
      configMap: configMap(metadata, {
        metadata: {
          ownerReferences: [
            { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'hr-uid' },
            { apiVersion: 'v1', kind: 'Secret', name: 'x', uid: 'y' },
          ],
        },
      }),
    },
  },
  {
    state: 'status.k8sVersion may be ahead of the nodes during a rollout: the assumed version counts',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: helmRelease({ status: ROLLING }),
    }),
    condition: 'False PolicyUnfit',
    message:
      /^ClusterAuditPolicy "p": not supported by kube-apiserver 1\.34 .*version unknown, assumed 1\.34/,
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'the version is uncertain during a rollout: the deployed policy is not validated again',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: delivered(accepted(anyGroup).hash, { status: ROLLING }),
      configMap: configMap(accepted(anyGroup)),
      storedRevisions: [accepted(anyGroup).sha256],
    }),
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: "Flux rolls out the operator's own write: the message keeps the version of the status",
    given: {
      ...steady,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: delivered(metadata.hash, { status: ROLLING }),
    },
    requeueAfterMs: 30 * 60_000,
    message: `${DELIVERED} Checked for Kubernetes 1.36.`,
  },
  {
    state: 'the deadline has passed, and Flux has not tried the values: the next change still waits',
    given: {
      ...edited,
      helmRelease: delivered(request.hash, { status: ROLLING }),
      elapsed: { rolloutMs: 30 * 60_000, obstructedMs: 0, apiServerLostMs: 0, settledMs: 0, updatedNodes: 0 },
    },
    actions: ['MarkChange'],
    condition: 'False HelmReleasePending',
  },
  {
    state: 'Flux has failed with an older generation: the rollout of the newer values goes on',
    given: {
      ...edited,
      helmRelease: delivered(request.hash, {
        metadata: { generation: 2 },
        status: {
          lastAttemptedGeneration: 1,
          conditions: [{ type: 'Stalled', status: 'True', reason: 'RetriesExceeded' }],
        },
      }),
    },
    condition: 'False RollInProgress',
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'a foreign ConfigMap has the desired bytes, but the values do not name it: it is not adopted',
    given: observed({ configMap: configMap(metadata, { labels: {} }) }),
    condition: 'False NameConflict',
    events: ['AuditPolicyConfigMapError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'a user has written a reference to another ConfigMap with kubectl edit: it is not overwritten',
    given: observed({
      helmRelease: helmRelease({
        values: { audit: { policyRef: { name: 'theirs', key: 'k', hash: 'h' } } },
        owners: [{ manager: 'kubectl-edit', operation: 'Update', time: '2026-10-01T00:00:00Z' }],
      }),
    }),
    condition: 'False FieldConflict',
    message: `HelmRelease "c": spec.values.audit.policyRef is owned by "kubectl-edit". ${REMOVE_IT}`,
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'the release has a remote target: a deleted ConfigMap is not restored',
    given: {
      ...without(steady, 'configMap'),
      helmRelease: delivered(metadata.hash, { spec: { targetNamespace: 'elsewhere' } }),
    },
    condition: 'False RemoteTargetUnsupported',
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'only the ClusterDeployment has the number of nodes: an even number gets the warning',
    given: observed({ deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: 4 } }) }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    message: `${DELIVERED} ${ASSUMED} The control plane has 4 nodes, an even number, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.`,
    events: ['SingleControlPlane'],
  },
  {
    state: 'the values have three nodes, and the ClusterDeployment has one: the values count',
    given: observed({
      deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: 1 } }),
      helmRelease: helmRelease({ values: { controlPlaneNumber: 3 } }),
    }),
    ...FIRST_DELIVERY,
    message: `${DELIVERED} ${ASSUMED}`,
  },
  {
    state: 'the values have zero nodes: there is no warning',
    given: observed({ helmRelease: helmRelease({ values: { controlPlaneNumber: 0 } }) }),
    ...FIRST_DELIVERY,
    message: `${DELIVERED} ${ASSUMED}`,
  },
  {
    state: 'the version annotation is long and invalid: the message quotes its beginning',
    given: observed({
      deployment: deployment(
        { auditPolicy: 'p' },
        {},
        { 'auditpolicy.dev/kubernetes-version': 'x'.repeat(50) },
      ),
    }),
    ...FIRST_DELIVERY,
    message: `${DELIVERED} Checked for Kubernetes 1.34. Annotation auditpolicy.dev/kubernetes-version is "${'x'.repeat(40)}", which is not a version. Write it like "v1.34".`,
  },
  {
    state: 'the reference is long and no object name: the message quotes its beginning',
    given: observed({ deployment: deployment({ auditPolicy: `A/${'x'.repeat(100)}` }) }),
    condition: 'False InvalidReference',
    message: `ClusterDeployment "c": spec.auditPolicy is "A/${'x'.repeat(78)}", which is not an object name. Reference a ClusterAuditPolicy in the same namespace.`,
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'the policy has an error and a warning: the message has only the error',
    given: observed({
      policy: readClusterAuditPolicy({
        metadata: { name: 'p' },
        spec: { policy: { kind: 'Policy', rules: [] } },
      }),
    }),
    condition: 'False PolicyRefused',
    message: /^(?!.*kind)/,
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'the cluster is paused, and its policy is missing: the message names no desired hash',
    given: without({ ...edited, deployment: { ...deployment(), paused: true } }, 'policy'),
    condition: 'False Paused',
    message:
      'ClusterDeployment "c": paused by annotation auditpolicy.dev/paused. Nothing is written. Hash 61d03756 is deployed.',
  },
  {
    state: 'the ConfigMap is changed, and neither the policy nor a copy is left: the loss is reported',
    given: {
      ...without(edited, 'policy'),
      configMap: configMap(request, { data: { policy: 'x' } }),
      storedRevisions: [],
    },
    condition: 'False PolicyNotFound',
    message: `ClusterAuditPolicy "p": not found in namespace "ns". Create it, or correct spec.auditPolicy. ConfigMap "c-audit-policy": changed by another writer. No copy of hash 61d03756 is left to restore it. ${STAYS}`,
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'two field managers own the reference: the message names both',
    given: { ...edited, helmRelease: delivered(request.hash, { owners: [GITOPS, KCM] }) },
    condition: 'False FieldConflict',
    message: `HelmRelease "c": spec.values.audit.policyRef is owned by "kustomize-controller", "manager". ${REMOVE_IT} ${STAYS}`,
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'spec.auditPolicy is cleared, and the values have a reference without owner or hash: it stays',
    given: {
      ...edited,
      deployment: deployment({}),
      helmRelease: helmRelease({ values: { audit: { policyRef: { name: 'c-audit-policy' } } } }),
    },
    condition: 'False FieldConflict',
    message:
      'HelmRelease "c": hash (none) stays in the values, although spec.auditPolicy is cleared. The reference is owned by another writer. Remove spec.values.audit.policyRef from its source, such as a manifest in Git.',
  },
];

describe('planCluster', () => {
  test.each(rows)('$state', (row) => {
    const {
      given,
      actions = [],
      condition = 'True Succeeded',
      message = /^/,
      events = [],
      requeueAfterMs,
    } = row;
    const plan = planCluster(given, settings);
    expect(plan.actions.map(describeAction)).toEqual(actions);
    expect(describeCondition(plan.condition)).toBe(condition);
    expect(plan.events.map(({ reason }) => reason)).toEqual(events);
    expect(plan.requeueAfterMs).toBe(requeueAfterMs);
    const found = typeof plan.condition === 'string' ? '' : plan.condition.message;
    const isMatch = message instanceof RegExp && message.test(found);
    expect(isMatch ? message : found).toBe(message);
  });

  test('no Event is sent again once the condition is written', () => {
    const given = without(observed(), 'policy');
    const { condition } = planCluster(given, settings);
    if (typeof condition === 'string') throw new Error('a condition is expected');
    const status = { conditions: [{ ...condition, lastTransitionTime: '2026-11-01T11:00:00Z' }] };
    const again = planCluster({ ...given, deployment: deployment({ auditPolicy: 'p' }, status) }, settings);
    expect(again.events).toEqual([]);
  });

  test('a ClusterDeployment that is being deleted gets no write and no Event', () => {
    const deleting = { ...deployment(), deleting: true };
    expect(planCluster({ ...edited, deployment: deleting }, settings)).toEqual({
      actions: [],
      condition: 'keep',
      events: [],
    });
  });
});

function describeAction(action: ReturnType<typeof planCluster>['actions'][number]): string {
  if (action.type === 'PatchConfigMap' && action.reverts)
    return `${action.type} revert ${action.reverts.count}`;
  if (action.type === 'SetPolicyRef' && action.overLeftBehind)
    return `${action.type} over what was left behind`;
  const fromRevision = 'content' in action && 'fromRevision' in action.content;
  return fromRevision ? `${action.type} ${action.content.sha256.slice(0, 8)} from the revision` : action.type;
}

function describeCondition(condition: ReturnType<typeof planCluster>['condition']): string {
  return typeof condition === 'string' ? condition : `${condition.status} ${condition.reason}`;
}
