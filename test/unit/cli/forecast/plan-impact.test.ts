import { planCluster } from '../../../../src/operator/plan/cluster.ts';
import { deriveFacts } from '../../../../src/operator/plan/facts/facts.ts';
import { classifyPlan } from '../../../../src/cli/fleet/forecast/plan-impact.ts';
import type { Observed } from '../../../../src/operator/plan/types.ts';
import {
  configMap,
  delivered,
  deployment,
  helmRelease,
  deployedCluster,
  observed,
  policy,
  settings,
  ROLLING,
  without,
  metadata,
} from '../../operator/plan/fixtures.ts';

const inPlace = deployedCluster(metadata);
const leftByKcm = configMap(metadata, {
  labels: {},
  annotations: { 'auditpolicy.dev/cluster-deployment-uid': '' },
});

/** Returns the cluster with the condition that the operator writes for it. */
function withPlannedCondition(given: Observed): Observed {
  const { condition } = planCluster(given, settings);
  if (typeof condition === 'string') throw new Error('no policy is named');
  const conditions = [{ ...condition, lastTransitionTime: '2026-11-01T11:00:00Z' }];
  return { ...given, deployment: deployment({ auditPolicy: 'p' }, { conditions }) };
}

const rows: [state: string, given: Observed, outlook: string, willRoll: boolean, reason?: string][] = [
  ['the policy is deployed', withPlannedCondition(inPlace), 'nothing', false],
  ['the policy is deployed, but has no condition yet', inPlace, 'condition', false],
  [
    'KCM has left the desired revision',
    { ...inPlace, configMap: leftByKcm, storedRevisions: [] },
    'configMap',
    false,
  ],
  ['nothing is deployed yet', observed(), 'rolls', true],
  ['another revision is deployed', observed({ target: delivered('00000000') }), 'rolls', true],
  [
    'the reference is cleared, but is still in the values',
    without({ ...inPlace, deployment: deployment({}) }, 'policy'),
    'rolls',
    true,
  ],
  ['no HelmRelease', without(observed(), 'target'), 'waits', false, 'HelmReleaseNotFound'],
  [
    'the HelmRelease is suspended before a change',
    observed({ target: helmRelease({ spec: { suspend: true } }) }),
    'waits',
    true,
    'HelmReleaseSuspended',
  ],
  [
    'an edit is on hold',
    observed({
      policy: policy(undefined, { 'auditpolicy.dev/propagation': 'Hold' }),
      target: delivered('00000000'),
    }),
    'waits',
    true,
    'ChangeHeld',
  ],
  [
    'a rollout in progress',
    observed({ target: delivered('00000000', { status: ROLLING }) }),
    'waits',
    true,
    'RollInProgress',
  ],
  [
    'paused',
    observed({ deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }) }),
    'waits',
    false,
    'Paused',
  ],
  ['an invalid policy', observed({ policy: policy([]) }), 'refused', false, 'PolicyRefused'],
  ['a missing policy', without(observed(), 'policy'), 'refused', false, 'PolicyNotFound'],
  [
    'a foreign ConfigMap',
    observed({ configMap: configMap(metadata, { labels: {}, data: { policy: 'x' } }) }),
    'refused',
    false,
    'NameConflict',
  ],
  [
    'KCM manages it',
    observed({
      kcmPresent: true,
      target: helmRelease({ metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } } }),
    }),
    'observer',
    false,
  ],
];

const cases = rows.map(([state, given, outlook, willRoll, reason]) => ({
  state,
  given,
  expected: { outlook, willRoll, reason },
}));

test.each(cases)('$state', ({ given, expected }) => {
  const { outlook, willRoll, reason } = classifyPlan(deriveFacts(given), planCluster(given, settings));
  expect({ outlook, willRoll, reason }).toEqual(expected);
});

test.each([
  [1, 'The control plane has 1 node'],
  [2, 'The control plane has 2 nodes, an even number'],
  [3, undefined],
])(
  'the etcd quorum warning is shown only if needed for %d control-plane nodes',
  (controlPlaneNumber, warning) => {
    const given = observed({ target: helmRelease({ values: { controlPlaneNumber } }) });
    const found = classifyPlan(deriveFacts(given), planCluster(given, settings)).warning;
    expect(found?.slice(0, warning?.length)).toBe(warning);
  },
);

test('there is no quorum warning if the plan does not start a rollout', () => {
  const given = {
    ...inPlace,
    deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: 1 } }),
  };
  expect(classifyPlan(deriveFacts(given), planCluster(given, settings)).warning).toBeUndefined();
});
