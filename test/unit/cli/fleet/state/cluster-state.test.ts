import { estimateElapsed } from '../../../../../src/operator/plan/progress/elapsed.ts';
import { evaluateClusterState } from '../../../../../src/cli/fleet/state/evaluate-cluster.ts';
import { deriveReportedState } from '../../../../../src/cli/fleet/state/report-source.ts';
import { readClusterAuditReport } from '../../../../../src/operator/plan/objects/audit-report.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  accepted,
  capiCluster,
  configMap,
  delivered,
  deployment,
  helmRelease,
  deployedCluster,
  KCM,
  observed,
  policy,
  request,
  settings,
  SETTLED,
  without,
} from '../../../operator/plan/fixtures.ts';
import { splitCondition } from '../../../../../src/api/condition.ts';
import { findReportedCondition } from '../../../../../src/cli/fleet/state/reported-condition.ts';
import { DEFAULT_SETTINGS } from '../../../../../src/operator/plan/defaults.ts';
import { assessCluster } from '../../../../../src/operator/plan/progress/assess.ts';
import { halted } from '../../halted.ts';
import { describeActivity } from '../../../../../src/cli/fleet/print/activity.ts';
import * as r from '../../../operator/plan/progress/fixtures.ts';

const metadata = accepted(policy());
const inPlace = deployedCluster(metadata);
const ROLLING = { ...SETTLED, observedGeneration: 0, lastAttemptedGeneration: 0 };
const FAILED = { ...SETTLED, conditions: [{ type: 'Stalled', status: 'True', reason: 'RetriesExceeded' }] };
const MANAGED = { labels: { 'k0rdent.mirantis.com/managed': 'true' } };
const cleared = without({ ...inPlace, deployment: deployment({}) }, 'policy');

function withCondition(reason: string, message: string) {
  const conditions = [
    { type: 'ClusterAuditPolicyReady', status: 'False', reason, message, observedGeneration: 3 },
  ];
  return deployment({ auditPolicy: 'p' }, { conditions });
}

const cases: { state: string; given: Observed; ok: boolean; message?: string; isPruned?: true }[] = [
  { state: 'InPlace', given: inPlace, ok: true, message: '' },
  {
    state: 'RollingOut',
    given: { ...inPlace, target: delivered(metadata.hash, { status: ROLLING }) },
    ok: false,
  },
  {
    state: 'RollOutFailed',
    given: { ...inPlace, target: delivered(metadata.hash, { status: FAILED }) },
    ok: false,
    message:
      'Policy "p" (revision da099788): Flux could not apply it (Stalled (RetriesExceeded)). Fix the cause, then make Flux retry with "kubectl annotate --overwrite helmrelease -n ns c reconcile.fluxcd.io/requestedAt=retry-1 reconcile.fluxcd.io/resetAt=retry-1 --field-manager=flux-client-side-apply".',
  },
  {
    state: 'HelmReleaseSuspended',
    given: { ...inPlace, target: delivered(metadata.hash, { spec: { suspend: true } }) },
    ok: false,
  },
  { state: 'Pending', given: observed(), ok: false },
  {
    state: 'ChangeQueued',
    given: observed({ deployment: withCondition('ChangeQueued', 'It is waiting for its turn.') }),
    ok: false,
    message: 'It is waiting for its turn.',
  },
  {
    state: 'Pending',
    given: observed({
      deployment: { ...withCondition('ChangeQueued', 'About an older generation.'), generation: 4 },
    }),
    ok: false,
  },
  { state: 'PolicyRefused', given: observed({ policy: policy([]) }), ok: false },
  { state: 'NoPolicy', given: without(observed({ deployment: deployment({}) }), 'policy'), ok: true },
  {
    state: 'InvalidReference',
    given: without(observed({ deployment: deployment({ auditPolicyRef: 'p' }) }), 'policy'),
    ok: false,
    message:
      'ClusterDeployment "c": spec has a field "auditPolicyRef", which is ignored. Rename it to spec.auditPolicy.',
  },
  // Only the operator could read the control plane, so the state comes from the operator's condition.
  {
    state: 'NotConsumed',
    given: {
      ...inPlace,
      deployment: withCondition('NotConsumed', `Policy "p" (revision ${metadata.hash}) is not in use.`),
    },
    ok: false,
    message: `Policy "p" (revision ${metadata.hash}) is not in use.`,
  },
  { state: 'Clearing', given: cleared, ok: false },
  {
    state: 'HelmReleaseSuspended',
    given: { ...cleared, target: delivered(metadata.hash, { spec: { suspend: true } }) },
    ok: false,
  },
  // The ConfigMap was read before the operator recorded the removal, and the HelmRelease after the operator wrote the values.
  {
    state: 'Clearing',
    given: {
      ...cleared,
      configMap: configMap(metadata, {
        annotations: { 'auditpolicy.dev/changes': `${metadata.hash}/done/2026-11-01T11:55:00Z` },
      }),
      target: helmRelease({ status: ROLLING }),
    },
    ok: false,
  },
  { state: 'Cleared', given: { ...cleared, target: helmRelease() }, ok: true },
  {
    state: 'Deleting',
    given: { ...inPlace, deployment: { ...inPlace.deployment, deleting: true } },
    ok: true,
  },
  { state: 'Impossible', given: inPlace, isPruned: true, ok: false },
  {
    state: 'InPlace',
    given: { ...inPlace, kcmPresent: true, target: delivered(metadata.hash, { metadata: MANAGED }) },
    ok: true,
  },
  {
    state: 'LeftBehind',
    given: { ...cleared, kcmPresent: true, target: delivered(metadata.hash, { metadata: MANAGED }) },
    ok: false,
  },
  // The operator stopped before it could report the halt.
  { state: 'ChangeHalted', given: observed({ annotatedRevisions: [halted(metadata)] }), ok: false },
  {
    state: 'NotWritten',
    given: without(observed({ kcmPresent: true, target: helmRelease({ metadata: MANAGED }) }), 'configMap'),
    ok: false,
  },
];

test.each(cases)('$state', ({ given, state, ok, message, isPruned = false }) => {
  const found = evaluateClusterState(given, settings, isPruned);
  expect({ state: found.state, ok: found.ok }).toEqual({ state, ok });
  expect(found.message).toBe(message ?? found.message);
  expect(found.message === '').toBe(found.state === 'InPlace' || found.state === 'NoPolicy');
});

test.each([
  ['rolling out, and the operator sees no nodes', { status: ROLLING }, 'True', 'True'],
  ['rolling out, and the operator sees the nodes', { status: ROLLING }, 'Unknown', 'Unknown'],
  ['suspended', { spec: { suspend: true } }, 'True', 'True'],
  ['failed before the operator has reported it', { status: FAILED }, 'True', 'False'],
])('readiness is determined correctly for a HelmRelease that is %s', (_case, release, said, ready) => {
  const conditions = [{ type: 'ClusterAuditPolicyReady', status: said, reason: 'RollingOut', message: '' }];
  const given = {
    ...inPlace,
    deployment: deployment({ auditPolicy: 'p' }, { conditions }),
    target: delivered(metadata.hash, release),
  };
  expect(evaluateClusterState(given, settings, false).ready).toBe(ready);
});

const UNREAD = {
  controlPlaneStatus: { controlPlane: readControlPlane({}) },
  elapsed: { rolloutMs: 60_000, obstructedMs: 0, apiServerLostMs: 0, settledMs: 60_000, updatedNodes: 0 },
  target: delivered(metadata.hash),
};

test.each<[string, string, string, Partial<Observed>]>([
  ['done', 'only Flux', 'InPlace', {}],
  ['rolling', 'only Flux', 'RollingOut', {}],
  ['applied', 'that the control plane does not read it', 'NotConsumed', UNREAD],
])(
  'determines the cluster state when the rollout is recorded as %s and the user can see %s',
  (recorded, _, state, seen) => {
    const conditions = [
      {
        type: 'ClusterAuditPolicyReady',
        status: 'True',
        reason: 'Succeeded',
        message: '',
        observedGeneration: 3,
      },
    ];
    const annotations = { 'auditpolicy.dev/changes': `${metadata.hash}/${recorded}/2026-11-01T11:55:00Z` };
    const given = {
      ...inPlace,
      capiCluster: { ...capiCluster(), controlPlane: { kind: 'KubeadmControlPlane', name: 'c' } },
      deployment: deployment({ auditPolicy: 'p' }, { conditions }),
      configMap: configMap(metadata, { annotations }),
      target: delivered(metadata.hash, { status: ROLLING }),
      ...seen,
    };
    expect(evaluateClusterState(given, settings, false).state).toBe(state);
  },
);

test.each([
  ['suspended', { status: ROLLING, spec: { suspend: true } }, 'Do not resume it yet'],
  ['failed', { status: FAILED }, 'Revert or fix the policy.'],
])(
  'the status command does not suggest applying a halted revision to a HelmRelease that is %s',
  (_, release, advice) => {
    const given = {
      ...inPlace,
      target: delivered(metadata.hash, release),
      annotatedRevisions: [halted(metadata)],
    };
    const { message } = evaluateClusterState(given, settings, false);
    expect(message).toContain(advice);
    expect(message).not.toMatch(/Resume it|kubectl/);
  },
);

test.each([
  ['KCM', { labels: {}, metadata: { annotations: {} } }],
  [
    'the operator before KCM was installed',
    {
      annotations: {
        'auditpolicy.dev/sha256': request.sha256,
        'auditpolicy.dev/changes': `${request.hash}/done/2026-10-01T00:00:00Z`,
      },
    },
  ],
])(
  'in observer mode, a cluster whose control plane is down is not reported as InPlace (ConfigMap created by %s)',
  (_, parts) => {
    const given: Observed = {
      ...inPlace,
      kcmPresent: true,
      configMap: configMap(metadata, parts),
      target: delivered(metadata.hash, { metadata: MANAGED, owners: [KCM] }),
      capiCluster: {
        ...capiCluster(),
        reportsNodes: true,
        conditions: { ControlPlaneAvailable: false },
        apiServerLost: {},
      },
    };
    const found = evaluateClusterState({ ...given, elapsed: estimateElapsed(given) }, settings, false);
    expect(found).toMatchObject({ state: 'RollingOut', ok: false });
    expect(found.message).toContain('Its API server does not answer.');
  },
);

test('kubernetesVersion is read from the control plane, in the same way that the operator reads it', () => {
  const controlPlane = { ...readControlPlane({}), version: 'v1.36.1' };
  expect(
    evaluateClusterState({ ...inPlace, controlPlaneStatus: { controlPlane } }, settings, false)
      .kubernetesVersion,
  ).toBe('1.36');
});

describe('in observer mode', () => {
  function observeReport(
    reason: string,
    parts: { name?: string; hash?: string; written?: string; uid?: string } = {},
  ): Observed {
    const { name = 'p', hash = metadata.hash, written = metadata.hash, uid = 'cd-uid' } = parts;
    const state = reason === 'RolloutFailed' ? 'failed' : 'rolling';
    const report = readClusterAuditReport({
      metadata: {
        name: 'c',
        namespace: 'ns',
        ownerReferences: [{ kind: 'ClusterDeployment', uid }],
        annotations: { 'auditpolicy.dev/changes': `${metadata.hash}/${state}/2026-11-01T11:55:00Z` },
      },
      status: {
        policy: { name, hash },
        written: { hash: written },
        conditions: [
          { type: 'Agrees', status: 'True', reason: 'Succeeded' },
          {
            type: 'RolledOut',
            status: state === 'failed' ? 'False' : 'Unknown',
            reason,
            message: 'Reported.',
          },
        ],
      },
    });
    const release = delivered(metadata.hash, { metadata: MANAGED, owners: [KCM] });
    return { ...inPlace, kcmPresent: true, target: release, report };
  }

  test.each([
    ['RolloutFailed', 'RollOutFailed'],
    ['RollingOut', 'RollingOut'],
  ])(
    "if the user can see only that Flux succeeded, the report's reason %s determines the state",
    (reason, state) =>
      expect(evaluateClusterState(observeReport(reason), settings, false)).toMatchObject({
        ok: false,
        state,
        message: 'Reported.',
        rolledOut: 'no',
        running: { hash: null },
      }),
  );

  test.each([
    ['another policy', { name: 'other' }],
    ['another revision', { hash: request.hash }],
    ['different values', { written: request.hash }],
    ['a deleted cluster with the same name', { uid: 'other' }],
  ])('a report about %s is ignored', (_, parts) =>
    expect(evaluateClusterState(observeReport('RollingOut', parts), settings, false).state).toBe('InPlace'),
  );

  test('the "since" time comes from the rollout record, not from KCM\'s last write', () =>
    expect(evaluateClusterState(observeReport('RollingOut'), settings, false).since).toBe(
      '2026-11-01T11:55:00.000Z',
    ));

  test('if only the report is available, a changed policy reference is Pending until the operator observes the change', () => {
    const { report } = observeReport('RolloutFailed');
    expect(deriveReportedState(deployment(), report, 0).state).toBe('RollOutFailed');
    for (const found of [report, undefined])
      expect(deriveReportedState(deployment({ auditPolicy: 'next' }), found, 0)).toMatchObject({
        ok: false,
        state: 'Pending',
        policy: { name: 'next', hash: null },
      });
    expect(deriveReportedState(deployment({}), report, 0)).toMatchObject({ ok: false, state: 'Pending' });
    expect(deriveReportedState(deployment({}), undefined, 0)).toMatchObject({ ok: true, state: 'NoPolicy' });
  });
});

test('missing objects and hashes are null in the cluster state', () => {
  const found = evaluateClusterState(
    without(observed({ deployment: deployment({}) }), 'policy', 'target'),
    settings,
    false,
  );
  expect(found).toMatchObject({ policy: null, configMap: null, helmRelease: null });
  expect(evaluateClusterState(observed({ policy: policy([]) }), settings, false).policy).toEqual({
    name: 'p',
    hash: null,
  });
});

describe('control-plane details', () => {
  const evaluateFacts = (given: Observed) => {
    const { delivered, consumed, rolledOut, since } = evaluateClusterState(given, settings, false);
    return { delivered, consumed, rolledOut, since };
  };
  const since = '2026-11-01T11:50:00.000Z';

  test('the control-plane details are unknown if there is no information about the nodes', () =>
    expect(evaluateFacts(inPlace)).toEqual({
      delivered: true,
      consumed: 'unknown',
      rolledOut: 'unknown',
      since,
    }));

  test('the control-plane details come from the annotation that the operator sets after a rollout', () => {
    const annotations = { 'auditpolicy.dev/done': `${metadata.hash}/2026-11-01T11:55:00Z` };
    const given = { ...inPlace, configMap: configMap(metadata, { annotations }) };
    expect(evaluateFacts(given)).toEqual({ delivered: true, consumed: 'yes', rolledOut: 'yes', since });
  });

  test('the control-plane details use the rollout record to show that the control plane does not read the policy', () => {
    const annotations = { 'auditpolicy.dev/changes': `${metadata.hash}/notConsumed/2026-11-01T11:55:00Z` };
    const given = { ...inPlace, configMap: configMap(metadata, { annotations }) };
    expect(evaluateFacts(given)).toMatchObject({ consumed: 'no', rolledOut: 'no' });
  });

  test("the control-plane details come from the operator's condition if the user cannot see the nodes", () => {
    const given = { ...inPlace, deployment: withCondition('RollingOut', 'Not all nodes use it yet.') };
    expect(evaluateFacts(given)).toMatchObject({ consumed: 'unknown', rolledOut: 'no' });
    expect(evaluateClusterState(given, settings, false).changes[0]?.state).toBe('rolling');
  });

  test("the operator's condition and annotations determine whether a rollout has missed its deadline", () => {
    const owners = [{ manager: 'audit-policy-operator', operation: 'Apply', time: '2026-11-01T11:00:00Z' }];
    const rolling = delivered(metadata.hash, { status: ROLLING, owners });
    const evaluateChange = (state: string) => {
      const annotations = { 'auditpolicy.dev/changes': `${metadata.hash}/${state}/2026-11-01T11:55:00Z` };
      const deployed = { ...inPlace, configMap: configMap(metadata, { annotations }), target: rolling };
      const given = { ...deployed, deployment: withCondition('RollingOut', 'Not all nodes use it yet.') };
      return evaluateClusterState(given, settings, false).changes[0]?.state;
    };
    expect(['rolling', 'stuck'].map(evaluateChange)).toEqual(['rolling', 'stuck']);
  });

  test('the control-plane details are null until the HelmRelease values reference a policy', () =>
    expect(evaluateFacts(observed())).toEqual({
      delivered: false,
      consumed: null,
      rolledOut: null,
      since: null,
    }));
});

describe('Flux progress', () => {
  const rollOut = (given: Observed) => evaluateClusterState(given, settings, false).helmRelease?.rollOut;
  const rolling = { status: ROLLING };

  test('rollOut is null until the operator has written the HelmRelease values, regardless of the Flux status', () => {
    const fresh = without(observed({ target: helmRelease(rolling) }), 'configMap');
    expect(rollOut(fresh)).toBeNull();
    expect(rollOut({ ...fresh, configMap: configMap(metadata) })).toBeNull();
    expect(rollOut(without({ ...fresh, deployment: deployment({}) }, 'policy'))).toBeNull();
  });

  test('rollOut is "underWay" after a policy is added to or removed from the HelmRelease values', () => {
    expect(rollOut({ ...inPlace, target: delivered(metadata.hash, rolling) })).toBe('underWay');
    expect(rollOut({ ...cleared, target: helmRelease(rolling) })).toBe('underWay');
    expect(rollOut({ ...cleared, target: helmRelease() })).toBe('done');
  });
});

test.each([
  [true, 'Waiting'],
  [false, 'Needs you'],
])('an unready control plane with isUpgrading=%s is shown as %s', (isUpgrading, group) => {
  const given = r.cluster(r.broken(), {
    record: [`${r.NEW}/done`],
    annotations: { verified: r.NEW },
    desired: r.FIX,
  });
  Object.assign(given.controlPlaneStatus!.controlPlane!, { isUpgrading });
  const state = evaluateClusterState(given, settings, false);
  expect([state.state, describeActivity(state).group]).toEqual(['ControlPlaneUnwell', group]);
});

test.each<[string, string, string | undefined, boolean]>([
  ['its facts have the revision', 'Reworded.', metadata.hash, true],
  ['its facts have another revision', metadata.hash, '00000000', false],
  ['it has no facts, and its message has the revision', metadata.hash, undefined, true],
  ['it has no facts, and its message has another revision', '00000000', undefined, false],
])('whether a reported halt still counts if %s', (_, message, hash, isCounted) => {
  const conditions = splitCondition({
    ...withCondition('ChangeHalted', message).condition!,
    ...(hash && {
      facts: { hash, isRevisionSuspect: false, isUnaudited: false, hasStartedUnaudited: false },
    }),
  });
  const given = observed({ deployment: deployment({ auditPolicy: 'p' }, { conditions }) });
  expect(findReportedCondition(assessCluster(given, DEFAULT_SETTINGS)) !== undefined).toBe(isCounted);
});
