import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  NOW,
  configMap,
  delivered,
  deployment,
  helmRelease,
  observed,
  settings,
  without,
  metadata,
  KCM,
  GITOPS,
  ROLLING,
} from '../fixtures.ts';

const none = without(observed({ deployment: deployment({}) }), 'policy');
const named: Observed = {
  ...none,
  target: delivered(metadata.hash),
  configMap: configMap(metadata),
  storedRevisions: [metadata.sha256],
};
const VALUES_UNWRITTEN = { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' };
const releasedAt = (iso: string, more = {}) =>
  configMap(metadata, { annotations: { 'auditpolicy.dev/released-at': iso, ...more } });

const rows: {
  state: string;
  given: Observed;
  /** Defaults to no actions. */
  actions?: string[];
  /** Defaults to `remove`. */
  condition?: string;
  requeueAfterMs?: number;
}[] = [
  { state: 'no policy is referenced or deployed', given: none },
  {
    state: 'clearing the reference changes the values and only adds released-at to the ConfigMap',
    given: named,
    actions: ['MarkReleased', 'ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'renews an old released-at if the operator was killed before it wrote the values',
    given: { ...named, configMap: releasedAt('2026-11-01T11:20:00Z', VALUES_UNWRITTEN) },
    actions: ['MarkReleased', 'ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'preserves released-at when rejected values are retried soon afterwards',
    given: { ...named, configMap: releasedAt('2026-11-01T11:59:50Z', VALUES_UNWRITTEN) },
    actions: ['ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'adds released-at if the operator was killed after it wrote the values',
    given: { ...named, target: helmRelease() },
    actions: ['MarkReleased'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'the retention period has not expired yet',
    given: { ...named, target: helmRelease(), configMap: releasedAt('2026-11-01T11:30:00Z') },
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the retention period has expired, but Flux has not applied the removal',
    given: {
      ...named,
      target: helmRelease({ status: ROLLING }),
      configMap: releasedAt('2026-11-01T10:00:00Z'),
    },
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the retention period has expired and Flux has settled',
    given: { ...named, target: helmRelease(), configMap: releasedAt('2026-11-01T10:00:00Z') },
    actions: ['DeleteConfigMap'],
  },
  {
    state: 'restarts a retention period that expired during an API server outage',
    given: {
      ...named,
      target: helmRelease(),
      configMap: releasedAt('2026-11-01T10:00:00Z'),
      unreachableUntil: NOW - 10 * 60_000,
    },
    requeueAfterMs: 50 * 60_000,
  },
  {
    state: 'renews a released-at time in the future, which would otherwise never expire',
    given: { ...named, target: helmRelease(), configMap: releasedAt('9999-12-31T00:00:00Z') },
    actions: ['MarkReleased'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'the ConfigMap is being deleted and is blocked by a finalizer',
    given: {
      ...named,
      target: helmRelease(),
      configMap: { ...releasedAt('2026-11-01T10:00:00Z'), deleting: true },
    },
  },
  {
    state: 'leaves the ConfigMap to the garbage collector if the HelmRelease is gone',
    given: without({ ...named, configMap: releasedAt('2026-11-01T10:00:00Z') }, 'target'),
  },
  {
    state: 'the reference is cleared while the HelmRelease is suspended',
    given: { ...named, target: delivered(metadata.hash, { spec: { suspend: true } }) },
    condition: 'False HelmReleaseSuspended',
  },
  {
    state: 'the reference is cleared during a rollout',
    given: { ...named, target: delivered(metadata.hash, { status: ROLLING }) },
    condition: 'False RollInProgress',
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the reference is cleared for a release with a remote target',
    given: { ...named, target: delivered(metadata.hash, { spec: { targetNamespace: 'x' } }) },
    condition: 'False RemoteTargetUnsupported',
  },
  {
    state: 'writes nothing when the reference is cleared in a dry run',
    given: { ...named, deployment: deployment({ dryRun: true }) },
  },
  {
    state: 'KCM has left a reference that matches the ConfigMap',
    given: {
      ...named,
      target: delivered(metadata.hash, {
        owners: [KCM],
      }),
    },
    actions: ['MarkReleased', 'RemovePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'another writer has left a reference that does not match the ConfigMap',
    given: {
      ...named,
      target: delivered('00000000', { owners: [{ manager: 'somebody', time: '2026-10-01T00:00:00Z' }] }),
    },
    condition: 'False FieldConflict',
  },
  {
    state: 'the operator and KCM own the reference together',
    given: {
      ...named,
      target: delivered(metadata.hash, {
        owners: [KCM, { manager: 'audit-policy-operator', operation: 'Apply', time: '2026-10-02T00:00:00Z' }],
      }),
    },
    actions: ['MarkReleased', 'RemovePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'another writer applies a reference that matches the ConfigMap',
    given: {
      ...named,
      target: delivered(metadata.hash, {
        owners: [GITOPS],
      }),
    },
    condition: 'False FieldConflict',
  },
  {
    state: 'repairs a modified ConfigMap while another writer applies the reference',
    given: {
      ...named,
      configMap: configMap(metadata, { data: { policy: 'x' } }),
      target: delivered(metadata.hash, {
        owners: [GITOPS],
      }),
    },
    actions: ['PatchConfigMap'],
    condition: 'False FieldConflict',
  },
  {
    state: 'preserves a handwritten reference on a cluster that never set spec.auditPolicy',
    given: {
      ...none,
      target: delivered(metadata.hash, {
        owners: [{ manager: 'kubectl-edit', operation: 'Update', time: '2026-10-01T00:00:00Z' }],
      }),
    },
  },
  {
    state: 'does not delete a foreign ConfigMap',
    given: { ...none, configMap: configMap(metadata, { labels: {} }) },
  },
  {
    state: "preserves a reference to the user's own ConfigMap",
    given: {
      ...none,
      target: helmRelease({
        values: { audit: { policyRef: { name: 'mine', key: 'policy', hash: 'x' } } },
      }),
    },
  },
  {
    state: 'does not remove the reference while the cluster is paused',
    given: { ...named, deployment: deployment({}, {}, { 'auditpolicy.dev/paused': 'true' }) },
    condition: 'False Paused',
  },
];

describe('planCluster without a policy reference', () => {
  test.each(rows)('$state', ({ given, actions = [], condition = 'remove', requeueAfterMs }) => {
    const plan = planCluster(given, settings);
    expect(plan.actions.map(({ type }) => type)).toEqual(actions);
    expect(
      typeof plan.condition === 'string'
        ? plan.condition
        : `${plan.condition.status} ${plan.condition.reason}`,
    ).toBe(condition);
    expect(plan.requeueAfterMs).toBe(requeueAfterMs);
  });

  test('after a restart, a reported problem is preserved until the control plane has been read, but an outdated success is not', () => {
    const reported = {
      type: 'ClusterAuditPolicyReady',
      status: 'False',
      reason: 'ControlPlaneUnwell',
      lastTransitionTime: '2026-11-01T11:00:00Z',
    };
    const given = {
      ...named,
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/well': 'true' } }),
      controlPlaneStatus: { isUnanswered: true } as const,
    };
    const wasReported = { ...given, deployment: deployment({}, { conditions: [reported] }) };
    expect(planCluster(wasReported, settings)).toMatchObject({ actions: [], condition: 'keep' });
    const succeeded = deployment({}, { conditions: [{ ...reported, status: 'True', reason: 'Succeeded' }] });
    for (const each of [given, { ...given, deployment: succeeded }])
      expect(planCluster(each, settings)).toMatchObject({
        actions: [],
        condition: { reason: 'RollInProgress' },
      });
  });

  test('if a policy is referenced again while it is being removed, delivery waits for the removal to finish', () => {
    const again = observed({
      target: helmRelease({ status: ROLLING }),
      configMap: releasedAt('2026-11-01T11:55:00Z'),
    });
    const plan = planCluster(again, settings);
    expect(plan.actions).toEqual([]);
    expect(plan.requeueAfterMs).toBe(30 * 60_000);
  });

  test('if a policy is referenced again after it has been removed, it is delivered immediately', () => {
    const again = observed({
      now: NOW,
      target: helmRelease(),
      configMap: releasedAt('2026-11-01T11:55:00Z'),
      storedRevisions: [metadata.sha256],
    });
    expect(planCluster(again, settings).actions.map(({ type }) => type)).toEqual([
      'PatchConfigMap',
      'SetPolicyRef',
    ]);
  });

  test('removing a policy from a single-node control plane produces a warning, even while the removal is pending', () => {
    const one = {
      values: {
        controlPlaneNumber: 1,
        audit: { policyRef: { name: 'c-audit-policy', key: 'policy', hash: metadata.hash } },
      },
    };
    const cleared = planCluster({ ...named, target: delivered(metadata.hash, one) }, settings);
    expect(cleared.events.map(({ reason }) => reason)).toEqual(['SingleControlPlane']);
    const waiting = planCluster(
      { ...named, target: delivered(metadata.hash, { ...one, spec: { suspend: true } }) },
      settings,
    );
    expect(waiting.condition).toMatchObject({ message: expect.stringContaining('1 node') as string });
  });
});

test.each([
  ['the operator', named, 'PolicyRequired'],
  ['a user', { ...none, target: delivered(metadata.hash, { owners: [GITOPS] }) }, 'remove'],
])(
  'with a default policy, an unreferenced cluster whose values come from %s gets the condition %s',
  (_, given, expected) => {
    const lost = { ...given, deployment: deployment({}, {}, { 'auditpolicy.dev/default': '' }) };
    const { condition } = planCluster(lost, { ...settings, defaultPolicy: 'p' });
    expect(typeof condition === 'string' ? condition : condition.reason).toBe(expected);
  },
);
