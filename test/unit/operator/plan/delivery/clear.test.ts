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
  helmRelease: delivered(metadata.hash),
  configMap: configMap(metadata),
  storedRevisions: [metadata.sha256],
};
const VALUES_UNWRITTEN = { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' };
const releasedAt = (iso: string, more = {}) =>
  configMap(metadata, { annotations: { 'auditpolicy.dev/released-at': iso, ...more } });

const rows: {
  state: string;
  given: Observed;
  /** None by default. */
  actions?: string[];
  /** `remove` by default. */
  condition?: string;
  requeueAfterMs?: number;
}[] = [
  { state: 'no policy is named or deployed', given: none },
  {
    state: 'the reference is cleared: the values change, and the ConfigMap only gets annotation released-at',
    given: named,
    actions: ['MarkReleased', 'ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state:
      'killed long ago, before the values were written: released-at is renewed, since the rollout begins now',
    given: { ...named, configMap: releasedAt('2026-11-01T11:20:00Z', VALUES_UNWRITTEN) },
    actions: ['MarkReleased', 'ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'the values were refused, and are retried soon: released-at stays',
    given: { ...named, configMap: releasedAt('2026-11-01T11:59:50Z', VALUES_UNWRITTEN) },
    actions: ['ReleasePolicyRef'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'killed after the values were written: released-at is added',
    given: { ...named, helmRelease: helmRelease() },
    actions: ['MarkReleased'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'the retention has not passed yet',
    given: { ...named, helmRelease: helmRelease(), configMap: releasedAt('2026-11-01T11:30:00Z') },
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the retention has passed, but Flux has not applied the removal',
    given: {
      ...named,
      helmRelease: helmRelease({ status: ROLLING }),
      configMap: releasedAt('2026-11-01T10:00:00Z'),
    },
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'the retention has passed and Flux has settled',
    given: { ...named, helmRelease: helmRelease(), configMap: releasedAt('2026-11-01T10:00:00Z') },
    actions: ['DeleteConfigMap'],
  },
  {
    state: 'the retention has passed while the API server was unreachable: it begins again',
    given: {
      ...named,
      helmRelease: helmRelease(),
      configMap: releasedAt('2026-11-01T10:00:00Z'),
      unreachableUntil: NOW - 10 * 60_000,
    },
    requeueAfterMs: 50 * 60_000,
  },
  {
    state: 'released-at is in the future: it is renewed, or the retention would never end',
    given: { ...named, helmRelease: helmRelease(), configMap: releasedAt('9999-12-31T00:00:00Z') },
    actions: ['MarkReleased'],
    requeueAfterMs: 60 * 60_000,
  },
  {
    state: 'the ConfigMap is being deleted, and a finalizer keeps it',
    given: {
      ...named,
      helmRelease: helmRelease(),
      configMap: { ...releasedAt('2026-11-01T10:00:00Z'), deleting: true },
    },
  },
  {
    state: 'the HelmRelease is gone: the garbage collector deletes the ConfigMap',
    given: without({ ...named, configMap: releasedAt('2026-11-01T10:00:00Z') }, 'helmRelease'),
  },
  {
    state: 'cleared while suspended',
    given: { ...named, helmRelease: delivered(metadata.hash, { spec: { suspend: true } }) },
    condition: 'False HelmReleaseSuspended',
  },
  {
    state: 'cleared during a rollout',
    given: { ...named, helmRelease: delivered(metadata.hash, { status: ROLLING }) },
    condition: 'False RollInProgress',
    requeueAfterMs: 30 * 60_000,
  },
  {
    state: 'cleared with a remote target',
    given: { ...named, helmRelease: delivered(metadata.hash, { spec: { targetNamespace: 'x' } }) },
    condition: 'False RemoteTargetUnsupported',
  },
  {
    state: 'cleared in a dry run: nothing is written',
    given: { ...named, deployment: deployment({ dryRun: true }) },
  },
  {
    state: 'KCM has left a reference that matches the ConfigMap',
    given: {
      ...named,
      helmRelease: delivered(metadata.hash, {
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
      helmRelease: delivered('00000000', { owners: [{ manager: 'somebody', time: '2026-10-01T00:00:00Z' }] }),
    },
    condition: 'False FieldConflict',
  },
  {
    state: 'the operator and KCM own the reference together',
    given: {
      ...named,
      helmRelease: delivered(metadata.hash, {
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
      helmRelease: delivered(metadata.hash, {
        owners: [GITOPS],
      }),
    },
    condition: 'False FieldConflict',
  },
  {
    state: 'another writer applies the reference, and the ConfigMap was changed: it is repaired',
    given: {
      ...named,
      configMap: configMap(metadata, { data: { policy: 'x' } }),
      helmRelease: delivered(metadata.hash, {
        owners: [GITOPS],
      }),
    },
    actions: ['PatchConfigMap'],
    condition: 'False FieldConflict',
  },
  {
    state: 'a user has written the reference by hand, and never named a policy: it stays',
    given: {
      ...none,
      helmRelease: delivered(metadata.hash, {
        owners: [{ manager: 'kubectl-edit', operation: 'Update', time: '2026-10-01T00:00:00Z' }],
      }),
    },
  },
  {
    state: 'a foreign ConfigMap stays',
    given: { ...none, configMap: configMap(metadata, { labels: {} }) },
  },
  {
    state: 'the values name a ConfigMap of the user: the reference stays',
    given: {
      ...none,
      helmRelease: helmRelease({
        values: { audit: { policyRef: { name: 'mine', key: 'policy', hash: 'x' } } },
      }),
    },
  },
  {
    state: 'paused: the cleared reference waits',
    given: { ...named, deployment: deployment({}, {}, { 'auditpolicy.dev/paused': 'true' }) },
    condition: 'False Paused',
  },
];

describe('planCluster without a reference', () => {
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

  test('after a start the condition stays until the operator has read the control plane', () => {
    const reported = {
      type: 'ClusterAuditPolicyReady',
      status: 'True',
      reason: 'Succeeded',
      lastTransitionTime: '2026-11-01T11:00:00Z',
    };
    const given = {
      ...named,
      configMap: configMap(metadata, { annotations: { 'auditpolicy.dev/well': 'true' } }),
      controlPlaneStatus: { isUnanswered: true } as const,
    };
    const wasReported = { ...given, deployment: deployment({}, { conditions: [reported] }) };
    expect(planCluster(wasReported, settings)).toMatchObject({ actions: [], condition: 'keep' });
    expect(planCluster(given, settings)).toMatchObject({ condition: { reason: 'RollInProgress' } });
  });

  test('a policy named again during the rollout of its removal waits for that rollout', () => {
    const again = observed({
      helmRelease: helmRelease({ status: ROLLING }),
      configMap: releasedAt('2026-11-01T11:55:00Z'),
    });
    const plan = planCluster(again, settings);
    expect(plan.actions).toEqual([]);
    expect(plan.requeueAfterMs).toBe(30 * 60_000);
  });

  test('a policy named again after the rollout of its removal is deployed at once', () => {
    const again = observed({
      now: NOW,
      helmRelease: helmRelease(),
      configMap: releasedAt('2026-11-01T11:55:00Z'),
      storedRevisions: [metadata.sha256],
    });
    expect(planCluster(again, settings).actions.map(({ type }) => type)).toEqual([
      'PatchConfigMap',
      'SetPolicyRef',
    ]);
  });

  test('a removal warns of a single control-plane node, also while the removal waits', () => {
    const one = {
      values: {
        controlPlaneNumber: 1,
        audit: { policyRef: { name: 'c-audit-policy', key: 'policy', hash: metadata.hash } },
      },
    };
    const cleared = planCluster({ ...named, helmRelease: delivered(metadata.hash, one) }, settings);
    expect(cleared.events.map(({ reason }) => reason)).toEqual(['SingleControlPlane']);
    const waiting = planCluster(
      { ...named, helmRelease: delivered(metadata.hash, { ...one, spec: { suspend: true } }) },
      settings,
    );
    expect(waiting.condition).toMatchObject({ message: expect.stringContaining('1 node') as string });
  });
});
