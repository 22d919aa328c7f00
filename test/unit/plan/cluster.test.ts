import { planCluster } from '../../../src/plan/cluster.ts';
import type { Observed } from '../../../src/plan/types.ts';
import {
  accepted,
  capiCluster,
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

const anyGroup = policy([{ level: 'Metadata', resources: [{ group: '*' }] }]);
const typo = policy([{ level: 'None', user: ['system:kube-proxy'] }, { level: 'Metadata' }]);

interface Row {
  state: string;
  given: Observed;
  /** None by default. */
  actions?: string[];
  /** Status and reason of the condition, or `keep` or `remove`; `True Succeeded` by default. */
  condition?: string;
  /** Texts that the message of the condition must contain. */
  says?: string[];
  events?: string[];
  requeueAfterMs?: number;
}

const rows: Row[] = [
  {
    state: 'first delivery',
    given: observed(),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    says: ['"p"', 'da099788', '"c-audit-policy"', '1.34, which is assumed'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'the content is kept already',
    given: observed({ keptRevisions: [metadata.sha256] }),
    actions: ['CreateConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  { state: 'steady', given: steady },
  {
    state: 'policy edited or another one named',
    given: edited,
    actions: ['KeepRevision', 'PatchConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'killed between ConfigMap and values',
    given: observed({
      helmRelease: delivered(request.hash),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' } }),
      keptRevisions: [metadata.sha256, request.sha256],
    }),
    actions: ['SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'the HelmRelease was changed since: somebody may have taken the reference out',
    given: observed({
      helmRelease: helmRelease({ metadata: { generation: 2 } }),
      configMap: configMap(metadata, {
        annotations: {
          'auditpolicy.dev/helmrelease-before': 'hr-uid/1',
          'auditpolicy.dev/changes': `${metadata.hash}/rolling/2026-11-01T11:50:00Z`,
        },
      }),
      keptRevisions: [metadata.sha256],
    }),
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'another HelmRelease of the same generation stands there now',
    given: observed({
      helmRelease: helmRelease(),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/helmrelease-before': 'old-uid/1' } }),
      keptRevisions: [metadata.sha256],
    }),
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'another writer took the reference out, once',
    given: { ...steady, helmRelease: helmRelease() },
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'another writer put its own content under our names, once',
    given: {
      ...steady,
      helmRelease: delivered(request.hash, { owners: [KCM] }),
      configMap: configMap(metadata, { data: { policy: request.yaml } }),
    },
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef over what was left behind'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'a third time: stopped, what it put there stays',
    given: {
      ...steady,
      helmRelease: delivered(request.hash, { owners: [KCM] }),
      configMap: configMap(metadata, {
        data: { policy: request.yaml },
        annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' },
      }),
    },
    condition: 'False Reverted',
    says: ['"manager"', 'HelmRelease "c": another writer has changed spec.values.audit.policyRef 3 times'],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'it has put its bytes into the ConfigMap and not yet its hash into the values: the count stays',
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
    state: 'our own values write failed before: that is no revert',
    given: { ...steady, helmRelease: helmRelease(), isValuesWriteUnfinished: true },
    actions: ['PatchConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'a third time: stopped, the writer is named',
    given: {
      ...steady,
      helmRelease: helmRelease({
        owners: [{ manager: 'manager', operation: 'Update', time: '2026-11-01T11:59:00Z' }],
      }),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' } }),
    },
    condition: 'False Reverted',
    says: ['"manager"', '3 times', 'c-audit-policy'],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'stopped, but another content is wanted: it starts anew',
    given: {
      ...edited,
      helmRelease: helmRelease(),
      configMap: configMap(request, { annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' } }),
    },
    actions: ['KeepRevision', 'PatchConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'the count of another HelmRelease of this name does not count',
    given: {
      ...steady,
      helmRelease: helmRelease(),
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/reverted': 'old-uid/2' } }),
    },
    actions: ['PatchConfigMap revert 1', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'stripped of label and annotations, with other bytes: ours still, since our values name it',
    given: {
      ...steady,
      configMap: configMap(metadata, { labels: {}, annotations: {}, data: { policy: 'x' } }),
    },
    actions: ['PatchConfigMap'],
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state:
      'stripped of its label while the policy is refused: the label comes back, or nobody would watch it',
    given: { ...edited, policy: typo, configMap: configMap(request, { labels: {} }) },
    actions: [`PatchConfigMap ${request.hash} from the revision`],
    condition: 'False PolicyRefused',
    events: ['AuditPolicyConfigMapRepaired', 'ClusterAuditPolicyError'],
  },
  {
    state: 'immutable, with other bytes: made anew',
    given: { ...edited, configMap: { ...configMap(request), immutable: true } },
    actions: ['KeepRevision', 'DeleteConfigMap', 'CreateConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'an owner that somebody else added stays, and is no reason to write',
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
    state: 'policy missing, nothing in place',
    given: without(observed(), 'policy'),
    condition: 'False PolicyNotFound',
    says: ['"p"', '"ns"'],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'policy missing, another in place',
    given: without(edited, 'policy'),
    condition: 'False PolicyNotFound',
    says: [`Hash ${request.hash} stays deployed`],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'policy refused',
    given: { ...edited, policy: typo },
    condition: 'False PolicyRefused',
    says: ['rule 1, user', 'users', request.hash],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'zero rules',
    given: observed({ policy: policy([]) }),
    condition: 'False PolicyRefused',
    says: ['rule'],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'unfit for the version of this cluster',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.35.2+k0s.0' }),
    }),
    condition: 'False PolicyUnfit',
    says: ['1.35', 'rules[0].resources[0].group'],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'fit for the version of this cluster',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
    }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    says: ['Checked for Kubernetes 1.36.'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'version raised while the machines are not there yet',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: helmRelease({ status: ROLLING }),
    }),
    condition: 'False PolicyUnfit',
    says: ['1.34, which is assumed'],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'what is in place is not judged anew while the version is uncertain',
    given: observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: delivered(accepted(anyGroup).hash, { status: ROLLING }),
      configMap: configMap(accepted(anyGroup)),
      keptRevisions: [accepted(anyGroup).sha256],
    }),
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the words do not change with the roll-out of our own write',
    given: {
      ...steady,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.0' }),
      helmRelease: delivered(metadata.hash, { status: ROLLING }),
    },
    requeueAfterMs: 30 * 60_000,
    says: ['Checked for Kubernetes 1.36.'],
  },
  {
    state: 'the annotation is no version',
    given: observed({
      deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/kubernetes-version': 'newest' }),
    }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    says: ['"newest"', 'v1.34'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'HelmRelease missing',
    given: without(observed(), 'helmRelease'),
    condition: 'False HelmReleaseNotFound',
    says: ['"c"', 'not found'],
  },
  {
    state: 'HelmRelease being deleted',
    given: observed({
      helmRelease: helmRelease({ metadata: { deletionTimestamp: '2026-11-01T00:00:00Z' } }),
    }),
    condition: 'False HelmReleaseDeleting',
  },
  {
    state: 'suspended, a change waits',
    given: observed({ helmRelease: helmRelease({ spec: { suspend: true } }) }),
    condition: 'False HelmReleaseSuspended',
  },
  {
    state: 'suspended, nothing to change',
    given: { ...steady, helmRelease: delivered(metadata.hash, { spec: { suspend: true } }) },
    says: ['suspended'],
  },
  {
    state: 'suspended, ConfigMap tampered with: what is in place is restored, not what is wanted',
    given: {
      ...edited,
      helmRelease: delivered(request.hash, { spec: { suspend: true } }),
      configMap: configMap(request, { data: { policy: 'rules: []' } }),
    },
    actions: [`PatchConfigMap ${request.hash} from the revision`],
    condition: 'False HelmReleaseSuspended',
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state: 'a roll-out is under way, a change waits until its deadline',
    given: { ...edited, helmRelease: delivered(request.hash, { status: ROLLING }) },
    condition: 'False RollInProgress',
    says: [request.hash, metadata.hash],
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the deadline has passed, and Flux has not tried the values: the change still waits',
    given: {
      ...edited,
      helmRelease: delivered(request.hash, { status: ROLLING }),
      elapsed: { rolloutMs: 30 * 60_000, apiServerLostMs: 0, settledMs: 0, updatedNodes: 0 },
    },
    actions: ['MarkChange'],
    condition: 'False HelmReleasePending',
    says: ['Flux has not tried its present values'],
  },
  {
    state: 'the roll-out has failed: fix forward',
    given: {
      ...edited,
      helmRelease: delivered(request.hash, {
        status: {
          lastAttemptedGeneration: 1,
          conditions: [{ type: 'Ready', status: 'False', reason: 'UpgradeFailed' }],
          history: [{ status: 'failed' }],
        },
      }),
    },
    actions: ['KeepRevision', 'PatchConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'an older failure does not end the roll-out of newer values',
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
    state: 'ConfigMap tampered with',
    given: { ...steady, configMap: configMap(metadata, { data: { policy: 'rules: []' } }) },
    actions: ['PatchConfigMap'],
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state: 'another key in the ConfigMap',
    given: { ...steady, configMap: configMap(metadata, { data: { policy: metadata.yaml, other: 'x' } }) },
    actions: ['PatchConfigMap'],
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state: 'ConfigMap deleted',
    given: without(steady, 'configMap'),
    actions: ['CreateConfigMap'],
    events: ['AuditPolicyConfigMapRepaired'],
  },
  {
    state: 'ConfigMap deleted while the policy is refused: restored from the kept revision',
    given: { ...without(edited, 'configMap'), policy: typo },
    actions: [`CreateConfigMap ${request.hash} from the revision`],
    condition: 'False PolicyRefused',
    events: ['AuditPolicyConfigMapRepaired', 'ClusterAuditPolicyError'],
  },
  {
    state: 'ConfigMap deleted, policy gone, no copy kept',
    given: { ...without(edited, 'configMap', 'policy'), keptRevisions: [] },
    condition: 'False PolicyNotFound',
    says: ['deleted by another writer', 'No copy of hash'],
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'owner becomes the CAPI Cluster',
    given: { ...steady, capiCluster: capiCluster() },
    actions: ['PatchConfigMap'],
  },
  {
    state: 'foreign ConfigMap of our name',
    given: observed({ configMap: configMap(request, { labels: {}, annotations: {} }) }),
    condition: 'False NameConflict',
    says: ['"c-audit-policy"', 'not changed'],
    events: ['AuditPolicyConfigMapError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'foreign ConfigMap with the wanted bytes that nobody names',
    given: observed({ configMap: configMap(metadata, { labels: {} }) }),
    condition: 'False NameConflict',
    events: ['AuditPolicyConfigMapError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'foreign ConfigMap that wears our label',
    given: observed({
      configMap: configMap(request, { annotations: { 'auditpolicy.dev/cluster-deployment-uid': 'another' } }),
    }),
    condition: 'False NameConflict',
    events: ['AuditPolicyConfigMapError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'ours after a restore, which changed all uids',
    given: {
      ...steady,
      configMap: configMap(metadata, {
        annotations: { 'auditpolicy.dev/cluster-deployment-uid': 'old' },
        metadata: {
          ownerReferences: [
            { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'old' },
          ],
        },
      }),
    },
    actions: ['PatchConfigMap'],
  },
  {
    state: "KCM's ConfigMap with the same bytes: taken over without a roll",
    given: {
      ...steady,
      helmRelease: delivered(metadata.hash, {
        owners: [{ manager: 'manager', time: '2026-10-01T00:00:00Z' }],
      }),
      configMap: configMap(metadata, { labels: {}, annotations: {} }),
    },
    actions: ['PatchConfigMap'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: "KCM's ConfigMap with other bytes",
    given: {
      ...edited,
      helmRelease: delivered(request.hash, { owners: [KCM] }),
      configMap: configMap(request, { labels: {}, annotations: {} }),
    },
    condition: 'False NameConflict',
    events: ['AuditPolicyConfigMapError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'edited after a takeover: over the keys that KCM left behind',
    given: { ...edited, helmRelease: delivered(request.hash, { owners: [KCM] }) },
    actions: ['KeepRevision', 'PatchConfigMap', 'SetPolicyRef over what was left behind'],
    events: ['AuditPolicyConfigMapUpdated'],
  },
  {
    state: 'another writer applies the reference: not even the ConfigMap is changed',
    given: { ...edited, helmRelease: delivered(request.hash, { owners: [GITOPS] }) },
    condition: 'False FieldConflict',
    says: ['"kustomize-controller"', request.hash],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'somebody wrote a reference of his own, which is not what is in place',
    given: observed({
      helmRelease: helmRelease({
        values: { audit: { policyRef: { name: 'theirs', key: 'k', hash: 'h' } } },
        owners: [{ manager: 'kubectl-edit', operation: 'Update', time: '2026-10-01T00:00:00Z' }],
      }),
    }),
    condition: 'False FieldConflict',
    says: ['"kubectl-edit"'],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'two contents with one short hash',
    given: observed({ keptRevisions: [metadata.hash.padEnd(64, '0')] }),
    condition: 'False HashCollision',
    says: [metadata.sha256],
    events: ['ClusterAuditPolicyError'],
    requeueAfterMs: 60_000,
  },
  {
    state: 'ClusterDeployment paused',
    given: {
      ...edited,
      deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }),
    },
    condition: 'False Paused',
    says: ['ClusterDeployment "c"', `Hash ${request.hash} is deployed. Hash ${metadata.hash} is desired`],
  },
  {
    state: 'policy paused, and in place',
    given: { ...steady, policy: policy([{ level: 'Metadata' }], { 'auditpolicy.dev/paused': 'true' }) },
    condition: 'True Paused',
    says: ['ClusterAuditPolicy "p"'],
  },
  {
    state: 'dry run',
    given: observed({ deployment: deployment({ auditPolicy: 'p', dryRun: true }) }),
    condition: 'False DryRun',
  },
  {
    state: 'remote target: another cluster',
    given: observed({ helmRelease: helmRelease({ spec: { kubeConfig: { secretRef: { name: 'x' } } } }) }),
    condition: 'False RemoteTargetUnsupported',
    says: ['spec.kubeConfig'],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'remote target: another namespace, and not even a repair',
    given: {
      ...without(steady, 'configMap'),
      helmRelease: delivered(metadata.hash, { spec: { targetNamespace: 'elsewhere' } }),
    },
    condition: 'False RemoteTargetUnsupported',
    says: ['"elsewhere"', metadata.hash],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'remote target: a region',
    given: observed({ deployment: deployment({ auditPolicy: 'p' }, { region: 'eu' }) }),
    condition: 'False RemoteTargetUnsupported',
    says: ['"eu"'],
    events: ['AuditPolicyConfigMapError'],
  },
  {
    state: 'the reference leaves the namespace',
    given: without(observed({ deployment: deployment({ auditPolicy: '../other/p' }) }), 'policy'),
    condition: 'False InvalidReference',
    events: ['ClusterAuditPolicyError'],
  },
  {
    state: 'one control-plane node',
    given: observed({ helmRelease: helmRelease({ values: { controlPlaneNumber: 1 } }) }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    says: ['1 node', 'docs rollouts'],
    events: ['SingleControlPlane'],
  },
  {
    state: 'an even number of control-plane nodes, told by the deployment',
    given: observed({ deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: 4 } }) }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    says: ['4 nodes'],
    events: ['SingleControlPlane'],
  },
  {
    state: 'three control-plane nodes',
    given: observed({ helmRelease: helmRelease({ values: { controlPlaneNumber: 3 } }) }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
  {
    state: 'observer: KCM manages the release',
    given: observed({
      kcmPresent: true,
      helmRelease: helmRelease({ metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } } }),
    }),
    condition: 'keep',
  },
  {
    state: 'observer: KCM will make the release',
    given: without(observed({ kcmPresent: true }), 'helmRelease'),
    condition: 'keep',
  },
  {
    state: 'KCM runs here, but not this release',
    given: observed({ kcmPresent: true }),
    actions: ['KeepRevision', 'CreateConfigMap', 'SetPolicyRef'],
    events: ['AuditPolicyConfigMapCreated'],
  },
];

describe('planCluster', () => {
  test.each(rows)('$state', (row) => {
    const { given, actions = [], condition = 'True Succeeded', says = [], events = [], requeueAfterMs } = row;
    const plan = planCluster(given, settings);
    expect(plan.actions.map(describeAction)).toEqual(actions);
    expect(describeCondition(plan.condition)).toBe(condition);
    expect(plan.events.map(({ reason }) => reason)).toEqual(events);
    expect(plan.requeueAfterMs).toBe(requeueAfterMs);
    const message = typeof plan.condition === 'string' ? '' : plan.condition.message;
    for (const part of says) expect(message).toContain(part);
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
