import { assess } from '../../../src/plan/assess.ts';
import { planCluster } from '../../../src/plan/cluster.ts';
import { planFailure, REFUSED_RETRY_MS, withRefusedRecord } from '../../../src/plan/failure.ts';
import { summarize } from '../../../src/text/format.ts';
import { readClusterAuditPolicy } from '../../../src/plan/observed/audit-policy.ts';
import type { Observed } from '../../../src/plan/types.ts';
import {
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

/**
 * The tests compare whole messages of conditions and Events. Messages are the interface for users, so each change of one must
 * be seen here.
 */

const ASSUMED = "Checked for Kubernetes 1.34, which is assumed because the cluster's version is uncertain.";
const DELIVERED =
  'Policy "p" (hash da099788) is delivered by ConfigMap "c-audit-policy" and the values of HelmRelease "c".';
const UNSEEN = 'The operator cannot see whether the control plane reads it.';
const NOW_ANYWAY = 'To change this cluster now, set annotation auditpolicy.dev/change-now:';
const STAYS = 'Hash 61d03756 stays deployed.';
const MISSING =
  'ClusterAuditPolicy "p": not found in namespace "ns". Create it, or correct spec.auditPolicy.';
const CLEARED = 'HelmRelease "c": hash 61d03756 stays in the values, although spec.auditPolicy is cleared.';

const known = (parts: Partial<Observed>) =>
  observed({ deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.36.1' }), ...parts });
const cleared = { ...edited, deployment: deployment({}) };
const values = (policyRef: object, owners = [KCM]) =>
  helmRelease({ values: { audit: { policyRef } }, owners });

const messageOf = ({ condition }: ReturnType<typeof planCluster>): string =>
  typeof condition === 'string' ? condition : condition.message;

test.each<[string, Observed, string]>([
  ['delivered', observed(), `${DELIVERED} ${UNSEEN} ${ASSUMED}`],
  ['delivered, version known', known({}), `${DELIVERED} ${UNSEEN} Checked for Kubernetes 1.36.`],
  [
    'delivered, suspended',
    { ...steady, helmRelease: delivered(metadata.hash, { spec: { suspend: true } }) },
    `${DELIVERED} The HelmRelease is suspended, so Flux does not roll changes out. ${UNSEEN} ${ASSUMED}`,
  ],
  [
    'delivered, the roll-out failed',
    {
      ...steady,
      helmRelease: delivered(metadata.hash, {
        status: {
          lastAttemptedGeneration: 1,
          conditions: [{ type: 'Ready', status: 'False', reason: 'UpgradeFailed' }],
        },
      }),
    },
    'Policy "p" (hash da099788): Flux could not roll it out (UpgradeFailed). Remove the cause, then let Flux try again with "kubectl annotate --overwrite helmrelease -n ns c reconcile.fluxcd.io/requestedAt=retry-1 reconcile.fluxcd.io/resetAt=retry-1".',
  ],
  [
    'the chart refuses the values, so no hash stays deployed',
    {
      ...steady,
      helmRelease: delivered(metadata.hash, {
        status: {
          lastAttemptedGeneration: 1,
          conditions: [
            {
              type: 'Ready',
              status: 'False',
              reason: 'UpgradeFailed',
              message: `Helm upgrade failed for release ns/c with chart t@1.0.0: values don't meet the specifications of the schema(s) in the following chart(s):\nt:\n- at '': 'allOf' failed\n  - at '/audit': additional properties 'policyRef' not allowed\n`,
            },
          ],
        },
      }),
    },
    `Chart "t@1.0.0": its values schema refuses audit.policyRef, so every upgrade of this cluster would fail. It says: at '/audit': additional properties 'policyRef' not allowed. Allow the key in values.schema.json of the chart: see "kubectl audit-policy docs control-planes".`,
  ],
  [
    'delivered anew, the roll-out of the content before failed',
    {
      ...edited,
      helmRelease: delivered(request.hash, {
        status: {
          lastAttemptedGeneration: 1,
          conditions: [{ type: 'Ready', status: 'False', reason: 'UpgradeFailed' }],
        },
      }),
    },
    `${DELIVERED} ${UNSEEN} ${ASSUMED}`,
  ],
  [
    'delivered, annotation unreadable and long',
    observed({
      deployment: deployment(
        { auditPolicy: 'p' },
        {},
        { 'auditpolicy.dev/kubernetes-version': 'x'.repeat(50) },
      ),
    }),
    `${DELIVERED} ${UNSEEN} Checked for Kubernetes 1.34. Annotation auditpolicy.dev/kubernetes-version is "${'x'.repeat(40)}", which is not a version. Write it like "v1.34".`,
  ],
  [
    'one node',
    known({ helmRelease: helmRelease({ values: { controlPlaneNumber: 1 } }) }),
    `${DELIVERED} ${UNSEEN} Checked for Kubernetes 1.36. The control plane has 1 node, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.`,
  ],
  [
    'two nodes',
    known({ helmRelease: helmRelease({ values: { controlPlaneNumber: 2 } }) }),
    `${DELIVERED} ${UNSEEN} Checked for Kubernetes 1.36. The control plane has 2 nodes, an even number, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.`,
  ],
  [
    'the values say three nodes, the deployment one: the values count',
    observed({
      deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: 1 } }),
      helmRelease: helmRelease({ values: { controlPlaneNumber: 3 } }),
    }),
    `${DELIVERED} ${UNSEEN} ${ASSUMED}`,
  ],
  [
    'no node at all says nothing',
    observed({ helmRelease: helmRelease({ values: { controlPlaneNumber: 0 } }) }),
    `${DELIVERED} ${UNSEEN} ${ASSUMED}`,
  ],
  [
    'paused, nothing in place',
    observed({ deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }) }),
    'ClusterDeployment "c": paused by annotation auditpolicy.dev/paused. Nothing is written. No policy is deployed. Hash da099788 is desired.',
  ],
  [
    'the policy paused, in place',
    { ...steady, policy: policy(undefined, { 'auditpolicy.dev/paused': 'true' }) },
    'ClusterAuditPolicy "p": paused by annotation auditpolicy.dev/paused. Nothing is written. Hash da099788 is deployed.',
  ],
  [
    'paused, and the policy is missing',
    without(
      { ...edited, deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }) },
      'policy',
    ),
    'ClusterDeployment "c": paused by annotation auditpolicy.dev/paused. Nothing is written. Hash 61d03756 is deployed.',
  ],
  [
    'dry run',
    { ...edited, deployment: deployment({ auditPolicy: 'p', dryRun: true }) },
    'ClusterDeployment "c": spec.dryRun is true. Nothing is written. Hash 61d03756 is deployed. Hash da099788 is desired.',
  ],
  [
    'no name of an object',
    observed({ deployment: deployment({ auditPolicy: `A/${'x'.repeat(100)}` }) }),
    `ClusterDeployment "c": spec.auditPolicy is "A/${'x'.repeat(78)}", which is not an object name. Name a ClusterAuditPolicy in the same namespace.`,
  ],
  ['missing', without(edited, 'policy'), `${MISSING} ${STAYS}`],
  [
    'missing, and the ConfigMap is lost for good',
    { ...without(edited, 'policy', 'configMap'), keptRevisions: [] },
    `${MISSING} ConfigMap "c-audit-policy": deleted by another writer. No copy of hash 61d03756 is left to restore it. ${STAYS}`,
  ],
  [
    'missing, and what the ConfigMap held is lost for good',
    {
      ...without(edited, 'policy'),
      configMap: configMap(request, { data: { policy: 'x' } }),
      keptRevisions: [],
    },
    `${MISSING} ConfigMap "c-audit-policy": changed by another writer. No copy of hash 61d03756 is left to restore it. ${STAYS}`,
  ],
  [
    'remote',
    observed({ deployment: deployment({ auditPolicy: 'p' }, { region: 'eu' }) }),
    'ClusterDeployment "c": the release goes to region "eu" (status.region). Remote targets are not supported.',
  ],
  [
    'no HelmRelease yet',
    without(observed(), 'helmRelease'),
    'HelmRelease "c": not found. Policy "p" (hash da099788) waits for this HelmRelease.',
  ],
  [
    'HelmRelease going',
    observed({ helmRelease: helmRelease({ metadata: { deletionTimestamp: '2026-11-01T00:00:00Z' } }) }),
    'HelmRelease "c": being deleted.',
  ],
  [
    'foreign ConfigMap',
    observed({ configMap: configMap(request, { labels: {} }) }),
    'ConfigMap "c-audit-policy": not the operator\'s, so it is not changed. If it holds the deployed policy, label it app.kubernetes.io/managed-by=audit-policy-operator. Otherwise delete it.',
  ],
  [
    'one short hash, two contents',
    observed({ keptRevisions: [metadata.hash.padEnd(64, '0')] }),
    `ClusterAuditPolicy "p": another policy in this namespace has the same short hash da099788. Change any value of this one, for example the order of two verbs. Its sha256 is ${metadata.sha256}, the other one is ${metadata.hash.padEnd(64, '0')}.`,
  ],
  [
    'others apply the reference',
    { ...edited, helmRelease: delivered(request.hash, { owners: [GITOPS, KCM] }) },
    `HelmRelease "c": spec.values.audit.policyRef is owned by "kustomize-controller", "manager". Remove it from its source, such as a manifest in Git. ${STAYS}`,
  ],
  [
    'suspended',
    { ...edited, helmRelease: delivered(request.hash, { spec: { suspend: true } }) },
    `HelmRelease "c": suspended. Resume it to deliver policy "p" (hash da099788). ${STAYS}`,
  ],
  [
    'rolling',
    { ...edited, helmRelease: delivered(request.hash, { status: ROLLING }) },
    `ClusterAuditPolicy "p" (hash da099788) waits until the rollout of hash 61d03756 is finished. ${NOW_ANYWAY} da099788 on its ClusterDeployment. ${STAYS}`,
  ],
  [
    'cleared while rolling',
    { ...cleared, helmRelease: delivered(request.hash, { status: ROLLING }) },
    `${CLEARED} The removal of the policy waits until the rollout of hash 61d03756 is finished. ${NOW_ANYWAY} none on its ClusterDeployment.`,
  ],
  [
    'cleared while suspended',
    { ...cleared, helmRelease: delivered(request.hash, { spec: { suspend: true } }) },
    `${CLEARED} The HelmRelease is suspended. Resume it.`,
  ],
  [
    'cleared with a remote target',
    { ...cleared, helmRelease: delivered(request.hash, { spec: { targetNamespace: 'x' } }) },
    `${CLEARED} The release goes to namespace "x" (spec.targetNamespace). Remote targets are not supported.`,
  ],
  [
    'cleared, but others apply the reference',
    { ...cleared, helmRelease: delivered(request.hash, { owners: [GITOPS] }) },
    `${CLEARED} The reference is owned by "kustomize-controller". Remove spec.values.audit.policyRef from its source, such as a manifest in Git.`,
  ],
  [
    'cleared, but the reference is a stranger without owner or hash',
    { ...cleared, helmRelease: values({ name: 'c-audit-policy' }, []) },
    `${CLEARED.replace('61d03756', '(none)')} The reference is owned by another writer. Remove spec.values.audit.policyRef from its source, such as a manifest in Git.`,
  ],
])('condition: %s', (_case, given, message) => expect(messageOf(planCluster(given, settings))).toBe(message));

test('a ClusterDeployment name that is too long for the ConfigMap is reported', () => {
  const named = (length: number) => ({ ...deployment(), name: 'd'.repeat(length) });
  const message = (length: number) =>
    messageOf(planCluster(observed({ deployment: named(length) }), settings));
  expect(message(241)).toBe(
    'ClusterDeployment: the name is too long. ConfigMap "<name>-audit-policy" would have 254 characters, and the API server accepts 253.',
  );
  expect(message(240)).toContain('is delivered by ConfigMap');
});

describe('a refused policy: the message names the mistake and its place', () => {
  test('refused by every Kubernetes version', () => {
    const typo = policy([{ level: 'None', user: ['x'] }]);
    expect(messageOf(planCluster(observed({ policy: typo }), settings))).toMatch(
      /^ClusterAuditPolicy "p": refused\. rule 1, user: .*"users"/,
    );
  });
  test('refused by the Kubernetes version of this cluster', () => {
    const anyGroup = policy([{ level: 'Metadata', resources: [{ group: '*' }] }]);
    const given = observed({
      policy: anyGroup,
      deployment: deployment({ auditPolicy: 'p' }, { k8sVersion: 'v1.35.0' }),
    });
    expect(messageOf(planCluster(given, settings))).toMatch(
      /^ClusterAuditPolicy "p": not supported by kube-apiserver 1\.35 of this cluster\. rules\[0\]\.resources.*\.group: .*\. Checked for Kubernetes 1\.35\.$/,
    );
  });
});

test.each<[string, Observed, string[]]>([
  [
    'first delivery',
    observed(),
    ['Delivered policy "p" (hash da099788) by ConfigMap "c-audit-policy" and the values of HelmRelease "c".'],
  ],
  [
    'another content',
    edited,
    [
      'Delivered policy "p" (hash da099788) by ConfigMap "c-audit-policy" and the values of HelmRelease "c". It replaces hash 61d03756.',
    ],
  ],
  [
    'one node',
    observed({ helmRelease: helmRelease({ values: { controlPlaneNumber: 1 } }) }),
    [
      'Delivered policy "p" (hash da099788) by ConfigMap "c-audit-policy" and the values of HelmRelease "c". The control plane has 1 node, so etcd can lose its quorum during a rollout. See "kubectl audit-policy docs rollouts" before the next change.',
    ],
  ],
  [
    'taken over',
    {
      ...steady,
      helmRelease: delivered(metadata.hash, { owners: [KCM] }),
      configMap: configMap(metadata, { labels: {} }),
    },
    [
      'ConfigMap "c-audit-policy": adopted with policy "p" (hash da099788). The HelmRelease values stay the same, so no rollout starts.',
    ],
  ],
  [
    'repaired',
    { ...steady, configMap: configMap(metadata, { data: { policy: 'x' } }) },
    ['ConfigMap "c-audit-policy": changed by another writer. Restored policy "p" (hash da099788).'],
  ],
  [
    'put back',
    without(steady, 'configMap'),
    ['ConfigMap "c-audit-policy": deleted by another writer. Restored policy "p" (hash da099788).'],
  ],
  [
    'put back while the policy is missing',
    without(edited, 'configMap', 'policy'),
    [
      'ConfigMap "c-audit-policy": deleted by another writer. Restored hash 61d03756, which the HelmRelease values name.',
      `${MISSING} ${STAYS}`,
    ],
  ],
  [
    'cleared',
    cleared,
    ['HelmRelease "c": hash 61d03756 removed from the values. The ConfigMap is deleted later.'],
  ],
  [
    'deleted after its retention',
    {
      ...cleared,
      helmRelease: helmRelease(),
      configMap: configMap(request, {
        annotations: { 'auditpolicy.dev/released-at': '2026-11-01T11:00:00Z' },
      }),
    },
    ['ConfigMap "c-audit-policy": deleted. The cluster no longer uses it, and its retention has passed.'],
  ],
  ['steady', steady, []],
])('events: %s', (_case, given, messages) =>
  expect(planCluster(given, settings).events.map(({ message }) => message)).toEqual(messages),
);

test.each<[string, Observed, string]>([
  ['cleared', cleared, 'AuditPolicyCleared'],
  [
    'cleared, with one node',
    { ...cleared, helmRelease: delivered(request.hash, { values: { controlPlaneNumber: 1 } }) },
    'SingleControlPlane',
  ],
  [
    'deleted',
    {
      ...cleared,
      helmRelease: helmRelease(),
      configMap: configMap(request, {
        annotations: { 'auditpolicy.dev/released-at': '2026-11-01T11:00:00Z' },
      }),
    },
    'AuditPolicyConfigMapDeleted',
  ],
])('reason of the Event: %s', (_case, given, reason) =>
  expect(planCluster(given, settings).events.map((event) => event.reason)).toEqual([reason]),
);

test('a paused cluster without a policy has no condition and no Event', () => {
  const nothing = { ...deployment({}), paused: true };
  expect(planCluster(observed({ deployment: nothing }), settings)).toEqual({
    actions: [],
    condition: 'remove',
    events: [],
  });
});

test('a policy with an error and a warning is refused for the error', () => {
  const read = readClusterAuditPolicy({
    metadata: { name: 'p' },
    spec: { policy: { kind: 'Policy', rules: [] } },
  });
  expect(messageOf(planCluster(observed({ policy: read }), settings))).not.toContain('kind');
});

describe('a refused write', () => {
  const failing = (kind: 'FieldConflict' | 'Forbidden' | 'WriteRefused', owners: string[] = []) =>
    planFailure(assess(observed(), settings), {
      kind,
      target: 'values',
      name: 'HelmRelease "c"',
      message: 'the words',
      fields:
        owners.length > 0 ? ['.spec.values.audit.policyRef.hash', '.spec.values.audit.policyRef.key'] : [],
      owners,
    });

  test.each([
    [
      failing('FieldConflict', ['a', 'b']),
      'HelmRelease "c": spec.values.audit.policyRef.hash, spec.values.audit.policyRef.key are owned by "a", "b". Remove them from their source, such as a manifest in Git.',
    ],
    [
      failing('FieldConflict'),
      'HelmRelease "c": a field is owned by another manager. Remove it from its source, such as a manifest in Git.',
    ],
    [failing('Forbidden'), 'HelmRelease "c": the operator is not allowed to write it. the words'],
    [failing('WriteRefused'), 'HelmRelease "c": the write was refused. the words'],
  ])('%#', ({ condition, ...plan }, message) => {
    expect(condition).toMatchObject({ type: 'ClusterAuditPolicyReady', status: 'False', message });
    expect(plan).toEqual({
      actions: [],
      events: [{ reason: 'AuditPolicyConfigMapError', message }],
      requeueAfterMs: REFUSED_RETRY_MS,
    });
  });

  test('refused values: the ConfigMap returns to the content that the deployed values name', () => {
    const given = { ...edited, configMap: configMap(metadata) };
    const failure = { kind: 'Forbidden', name: 'x', message: 'm', fields: [], owners: [] } as const;
    const actions = (target: 'values' | 'config-map') =>
      planFailure(assess(given, settings), { ...failure, target }).actions.map((action) =>
        'content' in action ? `${action.type} ${action.content.sha256.slice(0, 8)}` : action.type,
      );
    expect(actions('values')).toEqual([`PatchConfigMap ${request.hash}`]);
    expect(actions('config-map')).toEqual([]);
  });

  test('a refused write of a revision is reported after the state of the cluster, in one Event', () => {
    const name = 'ControllerRevision "x"';
    const failure = {
      kind: 'Forbidden',
      target: 'revision',
      name,
      message: 'words',
      fields: [],
      owners: [],
    } as const;
    const report = (given: Observed) => withRefusedRecord(given, planCluster(given, settings), failure);
    const given = without(observed(), 'policy');
    const { condition, events, requeueAfterMs } = report(given);
    const message = `${MISSING} ${name}: the operator is not allowed to write it. words`;
    expect(condition).toMatchObject({ reason: 'PolicyNotFound', message });
    expect(events).toEqual([{ reason: 'ClusterAuditPolicyError', message }]);
    expect(requeueAfterMs).toBe(REFUSED_RETRY_MS);
    const told = deployment({ auditPolicy: 'p' }, { conditions: [condition] });
    expect(report({ ...given, deployment: told }).events).toEqual([]);
  });
});

test('a refused write is tried again in five minutes', () => expect(REFUSED_RETRY_MS).toBe(300_000));

test('summarize: three findings, and how many more', () => {
  expect(summarize(['a'])).toBe('a.');
  expect(summarize(['a', 'b.'])).toBe('a; b.');
  expect(summarize(['a', 'b', 'c'])).toBe('a; b; c.');
  expect(summarize(['a', 'b', 'c', 'd', 'e'])).toBe('a; b; c; and 2 more.');
});
