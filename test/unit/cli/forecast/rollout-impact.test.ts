import { formatOrder } from '../../../../src/cli/commands/diff/order.ts';
import { forecastEditImpact } from '../../../../src/cli/fleet/forecast/forecast.ts';
import type { Observed } from '../../../../src/operator/plan/types.ts';
import {
  accepted,
  delivered,
  deployment,
  deployedCluster,
  observed,
  policy,
  settings,
  without,
} from '../../operator/plan/fixtures.ts';
import { buildWindow } from '../../../support/window.ts';
import { halted } from '../halted.ts';

const metadata = accepted(policy());
const inPlace = deployedCluster(metadata);
const edited: Observed = { ...inPlace, policy: policy([{ level: 'Request' }]) };
const MANAGED = { labels: { 'k0rdent.mirantis.com/managed': 'true' } };
const byKcm = (hash: string, parts: Partial<Observed> = {}, nodes = 3): Observed => ({
  ...edited,
  kcmPresent: true,
  target: delivered(hash, {
    metadata: MANAGED,
    values: {
      controlPlaneNumber: nodes,
      audit: { policyRef: { name: 'c-audit-policy', key: 'policy', hash } },
    },
  }),
  ...parts,
});
const desiredHash = accepted(policy([{ level: 'Request' }])).hash;
const forecast = (cluster: Observed) =>
  forecastEditImpact({ ...cluster, unread: [] }, { settings, isReferencePruned: false, isChanged: true });
const withNodes = (nodes: number): Observed => ({
  ...edited,
  deployment: deployment({ auditPolicy: 'p', config: { controlPlaneNumber: nodes } }),
});

test.each<[string, Observed, { willRoll: boolean; isRisky: boolean; nodes: number | null }]>([
  ['the policy is edited', edited, { willRoll: true, isRisky: false, nodes: null }],
  ['the control plane has three nodes', withNodes(3), { willRoll: true, isRisky: false, nodes: 3 }],
  ['the control plane has one node', withNodes(1), { willRoll: true, isRisky: true, nodes: 1 }],
  ['the node count is even', withNodes(4), { willRoll: true, isRisky: true, nodes: 4 }],
  [
    'a single-node cluster is unchanged',
    { ...withNodes(1), policy: policy() },
    { willRoll: false, isRisky: false, nodes: 1 },
  ],
  ['KCM would write the edit', byKcm(metadata.hash), { willRoll: true, isRisky: false, nodes: 3 }],
  [
    'KCM would update a single node',
    byKcm(metadata.hash, {}, 1),
    { willRoll: true, isRisky: true, nodes: 1 },
  ],
  [
    'KCM has already written the edit',
    byKcm(desiredHash, {}, 1),
    { willRoll: false, isRisky: false, nodes: 1 },
  ],
  [
    'KCM does a dry run',
    byKcm(metadata.hash, { deployment: deployment({ auditPolicy: 'p', dryRun: true }) }),
    { willRoll: false, isRisky: false, nodes: 3 },
  ],
  [
    'KCM has not created the HelmRelease yet',
    without(byKcm(metadata.hash), 'target'),
    { willRoll: false, isRisky: false, nodes: null },
  ],
])('the rollout forecast describes the impact on the cluster when %s', (_, given, expected) => {
  expect(forecast(given)).toMatchObject(expected);
});

test('the rollout forecast says that KCM would update the HelmRelease values', () => {
  expect(forecast(byKcm(metadata.hash))?.message).toBe(
    `KCM would write revision ${desiredHash} to the HelmRelease values.`,
  );
  expect(forecast(byKcm(metadata.hash, {}, 1))?.message).toContain('The control plane has 1 node');
});

test('there is no rollout forecast for a cluster that does not reference a policy', () => {
  expect(forecast(without({ ...observed(), deployment: deployment({}) }, 'policy'))).toBeUndefined();
});

test('a rollout is predicted even for an invalid policy, because KCM writes the policy anyway', () => {
  expect(forecast(byKcm(metadata.hash, { policy: policy([{ level: 'Metdata' }]) }))).toMatchObject({
    willRoll: true,
    message: 'KCM would write the invalid policy to the HelmRelease values.',
  });
});

test('no rollout is predicted for a cluster that KCM has adopted', () => {
  const adopted = deployment({ auditPolicy: 'p', template: 'adopted-cluster-1-0-1' });
  expect(forecast(byKcm(metadata.hash, { deployment: adopted }))).toMatchObject({
    willRoll: false,
    message: `KCM would write revision ${desiredHash} to the HelmRelease values. This control plane does not read them.`,
  });
});

describe('the order of the updates', () => {
  const annotate = (annotations: Record<string, string>) => deployment({ auditPolicy: 'p' }, {}, annotations);
  const edit = (name: string, value: string) =>
    policy([{ level: 'Request' }], { [`auditpolicy.dev/${name}`]: value });
  const later = forecast({ ...edited, deployment: annotate({ 'auditpolicy.dev/wave': '10' }) })!;

  test.each<[string, Partial<Observed>, RegExp]>([
    [
      'a soak time',
      { policy: edit('soak', '2h') },
      /Wave 0: 1 cluster, then a soak time of 2 h\n.*\nWave 10: 1 cluster\n/,
    ],
    ['an invalid soak time', { policy: edit('soak', '30') }, /invalid soak time blocks/],
    ['Immediate', { policy: edit('propagation', 'Immediate') }, /Without waiting.*\n.* immediately\n/],
    ['change-now', { deployment: annotate({ 'auditpolicy.dev/change-now': desiredHash }) }, / immediately\n/],
    ['an open window', { deployment: annotate(buildWindow(edited.now)) }, /in its window \(open until /],
    ['a halted revision', { annotatedRevisions: [halted(accepted(edited.policy!))] }, /after the halt ends/],
  ])('shows %s', (_, parts, text) =>
    expect(formatOrder([later, forecast({ ...edited, ...parts })!], false).join()).toMatch(text),
  );

  test.each([
    ['another revision', { wanted: '11111111' }, true],
    ['the same revision', {}, false],
    ['a revision that updates no cluster', { wanted: '11111111', willRoll: false }, false],
  ])('warns about separate rollouts only if they exist: a second policy with %s', (_, parts, isWarned) => {
    const text = formatOrder([later, { ...later, name: 'd', policy: 'q', ...parts }], false).join();
    expect(text.includes('These 2 rollouts share no canary and no waves')).toBe(isWarned);
  });

  test('folds 1,000 clusters, and promises no time', () => {
    const [text = ''] = formatOrder(
      Array.from({ length: 1000 }, (_, index) => ({ ...later, name: `c${index}` })),
      false,
    );
    expect(text).toMatch(/^Wave 10: 1,000 clusters\n +c0 and 999 more .* in its turn\n\n/m);
    expect(text).not.toMatch(/UTC|.{101}/);
  });
});
