import { planRelease } from '../../../src/cli/commands/release/release-cluster.ts';
import type { Observed } from '../../../src/operator/plan/types.ts';
import {
  accepted,
  configMap,
  delivered,
  deployment,
  helmRelease,
  deployedCluster,
  policy,
  SETTLED,
  without,
} from '../operator/plan/fixtures.ts';
import { halted } from './halted.ts';

const metadata = accepted(policy());
const inPlace = deployedCluster(metadata);
const ROLLING = { ...SETTLED, observedGeneration: 0, lastAttemptedGeneration: 0 };
const FAILED = { ...SETTLED, conditions: [{ type: 'Stalled', status: 'True', reason: 'RetriesExceeded' }] };
const annotated = configMap(metadata, {
  annotations: { 'auditpolicy.dev/released-at': '2026-11-01T11:59:59Z' },
});
const referenceRemoved = { ...inPlace, target: helmRelease(), configMap: annotated };

const rows: [state: string, given: Observed, step: string][] = [
  ['the policy is deployed and still referenced', inPlace, 'write MarkReleased,ReleasePolicyRef'],
  ['the removal is rolling out', { ...referenceRemoved, target: helmRelease({ status: ROLLING }) }, 'wait'],
  ['the removal has rolled out', referenceRemoved, 'write DeleteConfigMap'],
  [
    'the rollout of the removal has failed',
    { ...referenceRemoved, target: helmRelease({ status: FAILED }) },
    'failed',
  ],
  [
    'the HelmRelease is suspended after the removal',
    { ...referenceRemoved, target: helmRelease({ spec: { suspend: true } }) },
    'left',
  ],
  ['nothing is left', without(referenceRemoved, 'configMap'), 'done'],
  ['the HelmRelease was deleted', without(referenceRemoved, 'target'), 'done'],
  [
    'a policy rollout is in progress',
    { ...inPlace, target: delivered(metadata.hash, { status: ROLLING }) },
    'wait',
  ],
  [
    'the HelmRelease is suspended',
    { ...inPlace, target: delivered(metadata.hash, { spec: { suspend: true } }) },
    'left',
  ],
  [
    'the ClusterDeployment is being deleted',
    { ...inPlace, deployment: { ...inPlace.deployment, deleting: true } },
    'done',
  ],
  ['spec.dryRun is set', { ...inPlace, deployment: deployment({ auditPolicy: 'p', dryRun: true }) }, 'left'],
  [
    'the cluster is paused, which release overrides',
    { ...inPlace, deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }) },
    'write MarkReleased,ReleasePolicyRef',
  ],
  [
    'the policyRef has no known owner',
    without({ ...inPlace, target: delivered('00000000', { owners: [] }) }, 'configMap'),
    'left',
  ],
  [
    'another field manager applies the policyRef',
    {
      ...inPlace,
      target: delivered(metadata.hash, {
        owners: [{ manager: 'gitops', operation: 'Apply', time: '2026-11-01T11:50:00Z' }],
      }),
    },
    'left',
  ],
  [
    'KCM manages the cluster',
    {
      ...inPlace,
      kcmPresent: true,
      target: delivered(metadata.hash, {
        metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } },
      }),
    },
    'left',
  ],
];

test.each(rows)('the release command chooses the correct next step when %s', (_, given, expected) => {
  const step = planRelease(given);
  expect(step.type === 'write' ? `write ${step.actions.map(({ type }) => type).join()}` : step.type).toBe(
    expected,
  );
});

test('the release command does not advise resuming a HelmRelease if Flux would then apply a revision whose rollout was halted', () => {
  const suspended = delivered(metadata.hash, { status: ROLLING, spec: { suspend: true } });
  expect(planRelease({ ...inPlace, target: suspended, annotatedRevisions: [halted(metadata)] })).toEqual({
    type: 'left',
    why: expect.stringContaining(
      'is suspended. Do not resume it yet: Flux would apply hash da099788',
    ) as unknown,
  });
});
