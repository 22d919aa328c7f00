import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  accepted,
  configMap,
  delivered,
  helmRelease,
  deployment,
  observed,
  others,
  policy,
  settings,
  without,
} from '../fixtures.ts';

const before = accepted(policy());
const REQUEST = [{ level: 'Request' }];
const desired = accepted(policy(REQUEST));

/** Returns a cluster whose policy was edited and that still runs the previous revision. */
function edited(annotation: string | undefined, parts: Partial<Observed> = {}): Observed {
  return observed({
    policy: policy(REQUEST, annotation === undefined ? {} : { 'auditpolicy.dev/propagation': annotation }),
    target: delivered(before.hash),
    configMap: configMap(before),
    storedRevisions: [before.sha256],
    ...parts,
  });
}

function describeOutcome(given: Observed): string {
  const { actions, condition } = planCluster(given, settings);
  if (actions.some(({ type }) => type === 'SetPolicyRef')) return 'started';
  return typeof condition === 'string' ? condition : condition.reason;
}

const FROM_OTHER_POLICY = configMap(before, { annotations: { 'auditpolicy.dev/policy': 'q' } });
const BEGUN = configMap(desired, { annotations: { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' } });

describe('propagation of a policy edit', () => {
  test.each([
    ['while fewer than ten other clusters are changing', edited(undefined, { fleet: others(9) }), 'started'],
    ['while ten other clusters are changing', edited(undefined, { fleet: others(10) }), 'ChangeQueued'],
    ['with Immediate, regardless of other changes', edited('Immediate', { fleet: others(10) }), 'started'],
    ['with Hold', edited('Hold'), 'ChangeHeld'],
    ['with an unknown value', edited('immediate'), 'ChangeHeld'],
    ['with an empty value', edited(''), 'ChangeHeld'],
    [
      'when only the ConfigMap is written and ten other clusters are changing',
      edited(undefined, { configMap: BEGUN, fleet: others(10) }),
      'ChangeQueued',
    ],
    [
      'when only the ConfigMap is written and the edit is then held',
      edited('Hold', { configMap: BEGUN }),
      'ChangeHeld',
    ],
    [
      'when the ConfigMap does not record its source policy',
      edited('Hold', { configMap: configMap(before, { annotations: { 'auditpolicy.dev/policy': '' } }) }),
      'ChangeHeld',
    ],
  ])('%s', (_case, given, expected) => expect(describeOutcome(given)).toBe(expected));
});

describe('a revision that broke cluster "c"', () => {
  const halt = { namespace: 'ns', cluster: 'c', error: 'x' };
  const fleet = { ...others(0), desired: { isPromoted: false, halt } };
  const changes = `${before.hash}/done/2026-11-01T11:00:00Z ${desired.hash}/failed/2026-11-01T10:00:00Z`;
  const again = configMap(before, { annotations: { 'auditpolicy.dev/changes': changes } });
  test.each([
    [
      'the revision does not return to that cluster once it has recovered',
      edited(undefined, { configMap: again, fleet }),
      'ChangeHalted',
    ],
    ['the revision does not reach a new cluster with the same name', observed({ fleet }), 'ChangeHalted'],
    [
      'the revision does not reach a cluster that is being installed',
      observed({ fleet, target: helmRelease({ status: {} }) }),
      'ChangeHalted',
    ],
  ])('%s', (_case, given, expected) => expect(describeOutcome(given)).toBe(expected));
});

describe('other changes of a running cluster that wait when propagation is set to Hold', () => {
  test.each([
    ['a first delivery', observed({ policy: policy(REQUEST, { 'auditpolicy.dev/propagation': 'Hold' }) })],
    ['a changed reference', edited('Hold', { configMap: FROM_OTHER_POLICY })],
  ])('%s', (_case, given) => expect(describeOutcome(given)).toBe('ChangeHeld'));
});

test('while an edit is pending, a modified ConfigMap is restored to the deployed revision', () => {
  const tampered = edited('Hold', { configMap: configMap(before, { data: { policy: 'x' } }) });
  expect(planCluster(tampered, settings).actions).toEqual([
    expect.objectContaining({
      type: 'PatchConfigMap',
      content: { sha256: before.sha256, fromRevision: true },
    }),
  ]);
});

describe('a restore that was interrupted between its two writes', () => {
  const annotations = {
    'auditpolicy.dev/helmrelease-before': 'hr-uid/1',
    'auditpolicy.dev/reverted': 'hr-uid/1',
    'auditpolicy.dev/changes': `${before.hash}/done/2026-11-01T11:00:00Z`,
  };
  const half = { target: helmRelease(), configMap: configMap(before, { annotations }) };

  test('an interrupted restore is completed using the old revision, and the revert is counted only once', () => {
    const plan = planCluster(edited(undefined, { ...half, fleet: others(10) }), settings);
    expect(plan.condition).toMatchObject({ reason: 'ChangeQueued' });
    expect(plan.actions).toMatchObject([
      { type: 'PatchConfigMap', reverts: { count: 1 }, content: { sha256: before.sha256 } },
      { type: 'SetPolicyRef', hash: before.hash },
    ]);
  });

  test('if no edit is pending, completing an interrupted restore only writes the HelmRelease values', () => {
    const plan = planCluster(edited(undefined, { ...half, policy: policy(), fleet: others(10) }), settings);
    expect(plan.actions).toMatchObject([{ type: 'SetPolicyRef', hash: before.hash }]);
  });
});

test('a restored ConfigMap has no policy annotation if the source policy is unknown', () => {
  const [create] = planCluster(without(edited('Hold'), 'configMap'), settings).actions;
  expect(create).toMatchObject({ type: 'CreateConfigMap', content: { sha256: before.sha256 } });
  expect(create).not.toHaveProperty('policy');
});

test('switching to a policy with identical rules updates the ConfigMap without a rollout', () => {
  const given = observed({
    target: delivered(before.hash),
    configMap: FROM_OTHER_POLICY,
    storedRevisions: [before.sha256],
    fleet: others(10),
  });
  expect(planCluster(given, settings).actions).toMatchObject([{ type: 'PatchConfigMap', policy: 'p' }]);
});

test.each([
  [
    'Hold',
    'Revision 61d03756 is held back. Revision da099788 stays deployed. Annotation auditpolicy.dev/propagation is Hold. To end the hold, remove the annotation in Git, or run "kubectl audit-policy resume -n ns p".',
  ],
  [
    'hold',
    'Revision 61d03756 is held back. Revision da099788 stays deployed. Annotation auditpolicy.dev/propagation is "hold", which counts as Hold. Write Immediate or Hold, or remove it.',
  ],
  [
    undefined,
    'Revision 61d03756 is waiting for its turn. At most 10 clusters change at a time (--max-concurrent-changes). Revision da099788 stays deployed.',
  ],
])('the condition explains why the edit is waiting: %s', (annotation, message) => {
  const { condition } = planCluster(edited(annotation, { fleet: others(10) }), settings);
  expect(condition).toMatchObject({
    status: 'False',
    message,
  });
});

test('the message uses the singular when the concurrency limit is 1', () => {
  const given = edited(undefined, { fleet: others(1), deployment: deployment() });
  const { condition } = planCluster(given, { ...settings, maxConcurrentChanges: 1 });
  expect(condition).toMatchObject({
    message: expect.stringContaining('At most 1 cluster changes at a time') as string,
  });
});

describe('when another writer removes the old hash from the HelmRelease values while an edit is pending', () => {
  const bare = (annotations: Record<string, string> = {}, annotation = 'Hold') =>
    edited(annotation, { target: helmRelease(), configMap: configMap(before, { annotations }) });

  test.each(['Hold', undefined])(
    'the operator restores the old hash and increments the revert count (%s)',
    (annotation) => {
      const given = { ...edited(annotation, { fleet: others(10) }), target: helmRelease() };
      const { actions, condition } = planCluster(given, settings);
      expect(actions).toMatchObject([
        {
          type: 'PatchConfigMap',
          content: { sha256: before.sha256 },
          policy: 'p',
          before: { uid: 'hr-uid', generation: 1 },
          reverts: { targetUid: 'hr-uid', count: 1 },
        },
        { type: 'SetPolicyRef', hash: before.hash, overLeftBehind: false },
      ]);
      expect(condition).toMatchObject({ reason: annotation === 'Hold' ? 'ChangeHeld' : 'ChangeQueued' });
    },
  );

  test('the operator stops restoring the old hash after it has been removed three times', () => {
    const { actions, condition } = planCluster(bare({ 'auditpolicy.dev/reverted': 'hr-uid/2' }), settings);
    expect(actions).toEqual([]);
    expect(condition).toMatchObject({ reason: 'ChangeHeld' });
  });

  test('the operator does not restore the old hash if the matching revision is not stored', () =>
    expect(planCluster({ ...bare(), storedRevisions: [] }, settings).actions).toEqual([]));

  test.each([
    [
      'the reference was cleared and then set again',
      { 'auditpolicy.dev/released-at': '2026-11-01T11:00:00Z' },
    ],
    ['the hash came from another policy', { 'auditpolicy.dev/policy': 'q' }],
    [
      'the operator was killed before it wrote the values',
      { 'auditpolicy.dev/helmrelease-before': 'hr-uid/1' },
    ],
  ])('a pending edit is delivered immediately when %s', (_case, annotations) =>
    expect(planCluster(bare(annotations, 'Immediate'), settings).actions).toContainEqual(
      expect.objectContaining({ type: 'SetPolicyRef', hash: desired.hash }),
    ),
  );

  test('the desired hash is restored after another writer removes it, even if the ConfigMap was also modified', () => {
    const spoilt = configMap(desired, { data: { policy: desired.yaml, x: 'y' } });
    expect(planCluster({ ...bare(), configMap: spoilt }, settings).actions).toMatchObject([
      { type: 'KeepRevision', sha256: desired.sha256 },
      { type: 'PatchConfigMap', reverts: { count: 1 } },
      { type: 'SetPolicyRef', hash: desired.hash },
    ]);
  });

  test('the desired hash is restored immediately if another writer replaces it', () => {
    const spoilt = configMap(desired, { data: { policy: desired.yaml, x: 'y' } });
    const given = { ...bare(), configMap: spoilt, target: delivered(before.hash, { owners: [] }) };
    expect(planCluster(given, settings).actions[0]).toMatchObject({
      type: 'KeepRevision',
      sha256: desired.sha256,
    });
  });

  test('if the edit is allowed to roll out, the operator writes the new hash instead of restoring the old one', () =>
    expect(planCluster({ ...bare(), policy: policy(REQUEST) }, settings).actions).toMatchObject([
      { type: 'KeepRevision' },
      { type: 'PatchConfigMap', content: { sha256: desired.sha256 } },
      { type: 'SetPolicyRef', hash: desired.hash },
    ]));
});

test.each([
  ['missing', without(edited(undefined, { target: helmRelease() }), 'policy')],
  ['invalid', edited(undefined, { target: helmRelease(), policy: policy([{ level: 'Bogus' }]) })],
])('values that another writer removed are restored while the policy is %s', (_case, given) => {
  expect(planCluster(given, settings).actions).toMatchObject([
    { type: 'PatchConfigMap', content: { sha256: before.sha256 } },
    { type: 'SetPolicyRef', hash: before.hash },
  ]);
});
