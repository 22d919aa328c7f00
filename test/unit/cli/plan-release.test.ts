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
const referenceRemoved = { ...inPlace, helmRelease: helmRelease(), configMap: annotated };

const rows: [state: string, given: Observed, step: string][] = [
  ['the policy is deployed and still referenced', inPlace, 'write MarkReleased,ReleasePolicyRef'],
  ['taken out, not settled', { ...referenceRemoved, helmRelease: helmRelease({ status: ROLLING }) }, 'wait'],
  ['taken out, settled: no retention', referenceRemoved, 'write DeleteConfigMap'],
  [
    'taken out, and the roll-out has failed',
    { ...referenceRemoved, helmRelease: helmRelease({ status: FAILED }) },
    'failed',
  ],
  [
    'taken out, suspended meanwhile',
    { ...referenceRemoved, helmRelease: helmRelease({ spec: { suspend: true } }) },
    'left',
  ],
  ['nothing is left', without(referenceRemoved, 'configMap'), 'done'],
  ['no HelmRelease any more', without(referenceRemoved, 'helmRelease'), 'done'],
  [
    'a roll-out of ours is under way',
    { ...inPlace, helmRelease: delivered(metadata.hash, { status: ROLLING }) },
    'wait',
  ],
  ['suspended', { ...inPlace, helmRelease: delivered(metadata.hash, { spec: { suspend: true } }) }, 'left'],
  [
    'the ClusterDeployment is being deleted',
    { ...inPlace, deployment: { ...inPlace.deployment, deleting: true } },
    'done',
  ],
  ['spec.dryRun', { ...inPlace, deployment: deployment({ auditPolicy: 'p', dryRun: true }) }, 'left'],
  [
    'paused: the person who asks means it',
    { ...inPlace, deployment: deployment({ auditPolicy: 'p' }, {}, { 'auditpolicy.dev/paused': 'true' }) },
    'write MarkReleased,ReleasePolicyRef',
  ],
  [
    'a reference that nobody knows',
    without({ ...inPlace, helmRelease: delivered('00000000', { owners: [] }) }, 'configMap'),
    'left',
  ],
  [
    'a reference that another applies',
    {
      ...inPlace,
      helmRelease: delivered(metadata.hash, {
        owners: [{ manager: 'gitops', operation: 'Apply', time: '2026-11-01T11:50:00Z' }],
      }),
    },
    'left',
  ],
  [
    'KCM manages it',
    {
      ...inPlace,
      kcmPresent: true,
      helmRelease: delivered(metadata.hash, {
        metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } },
      }),
    },
    'left',
  ],
];

test.each(rows)('%s', (_, given, expected) => {
  const step = planRelease(given);
  expect(step.type === 'write' ? `write ${step.actions.map(({ type }) => type).join()}` : step.type).toBe(
    expected,
  );
});

test('nobody is told to resume a HelmRelease that would apply a halted revision', () => {
  const suspended = delivered(metadata.hash, { status: ROLLING, spec: { suspend: true } });
  expect(planRelease({ ...inPlace, helmRelease: suspended, annotatedRevisions: [halted(metadata)] })).toEqual(
    {
      type: 'left',
      why: expect.stringContaining(
        'is suspended. Do not resume it yet: Flux would apply hash da099788',
      ) as unknown,
    },
  );
});
