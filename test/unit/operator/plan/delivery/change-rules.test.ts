import { getConcurrencyLimit } from '../../../../../src/operator/plan/delivery/change-rules.ts';
import { changesValues, type Observed } from '../../../../../src/operator/plan/types.ts';
import { makeUnreachable, type Plane } from '../../../../support/provider/model.ts';
import { deployment, helmRelease, observed, policy } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  HOSTED,
  K0S,
  KUBEADM,
  NEW,
  OLD,
  OTHER,
  PROMOTED,
  atRest,
  broken,
  buildCapiCluster,
  cluster,
  fixed,
  down,
  buildControlPlaneStatus,
  fleet,
  haltedBy,
  healthy,
  withPolicy,
  buildPlan,
  planReason,
  updated,
  type Parts,
} from '../rollout/fixtures.ts';

/** The policy was edited again, after a rollout that is in this phase. */
const edit = (state: string, plane: Plane | undefined, parts: Parts = {}) =>
  cluster(plane, {
    record: [`${NEW}/${state}`, `${OLD}/done`],
    annotations: { verified: NEW },
    desired: FIX,
    ...parts,
  });
const idle = (parts: Parts) => edit('done', updated(), parts);

const full = fleet({ changing: 10, gate: 'canary' });
const halted = (key: string) => fleet({ desired: haltedBy(key) });
const forced = (hash: string) => deployment(undefined, {}, { 'auditpolicy.dev/change-now': hash });
const immediate = policy([{ level: 'RequestResponse' }], { 'auditpolicy.dev/propagation': 'Immediate' });
const restored = helmRelease({ status: {} });
const hasTriedIt = { record: [`${NEW}/done`, `${FIX}/failed`] };
const recreated = { helmReleaseParts: { metadata: { generation: 2, uid: 'another' } } };
const silent = { ...buildControlPlaneStatus(updated()), nodes: 'silent' } as const;

type Row = [outcome: string, situation: string, given: Observed];
const RULES: Record<string, Row[]> = {
  forced: [
    [
      'starts',
      'despite a halt and a rollout in progress',
      edit('rolling', broken(), { deployment: forced(FIX), fleet: halted('ns/a') }),
    ],
    ['ChangeQueued', 'with the hash of another revision', idle({ deployment: forced(NEW), fleet: full })],
  ],
  halted: [
    ['ChangeHalted', 'in this namespace', idle({ fleet: halted('ns/a') })],
    [
      'ChangeHalted',
      'by a cluster of the same name in another namespace',
      idle({ ...hasTriedIt, fleet: halted('other/c') }),
    ],
    ['ChangeHalted', 'also for a broken cluster', edit('failed', down(), { fleet: halted('ns/a') })],
    ['ChangeHalted', 'also with Immediate', idle({ policy: immediate, fleet: halted('ns/a') })],
    ['starts', 'on the cluster that it broke', idle({ ...hasTriedIt, fleet: halted('ns/c') })],
    [
      'ChangeHalted',
      'on a cluster that was recreated under that name',
      idle({ ...hasTriedIt, ...recreated, fleet: halted('ns/c') }),
    ],
  ],
  'not installed': [
    ['starts', 'neither Flux nor Cluster API knows it', observed({ helmRelease: restored, fleet: full })],
    [
      'HelmReleasePending',
      'only Cluster API knows it',
      observed({ helmRelease: restored, capiCluster: buildCapiCluster(healthy(), { status: {} }) }),
    ],
  ],
  failed: [
    ['starts', 'and unhealthy', edit('failed', broken(), { fleet: full })],
    ['starts', 'and down', edit('failed', down(HOSTED, 1), { fleet: full })],
    ['starts', 'and unknown', edit('failed', broken(), { controlPlaneStatus: silent, fleet: full })],
    ['ChangeQueued', 'but healthy again', edit('failed', healthy(), { flux: FLUX.rolledBack, fleet: full })],
  ],
  'in progress': [
    ...([KUBEADM, K0S, HOSTED] as const).map((kind): Row => [
      'starts',
      `a new node of ${kind} is not ready`,
      edit('rolling', broken(kind), { fleet: full }),
    ]),
    ['starts', 'the same after Flux has given up', edit('rolling', broken(), { flux: FLUX.timedOut })],
    [
      'RollInProgress',
      'the same with a promoted revision',
      edit('rolling', broken(), { fleet: fleet({ recorded: PROMOTED }) }),
    ],
    ['RollInProgress', 'the same with a single node', edit('rolling', broken(HOSTED, 1))],
    ['RollInProgress', 'the provider has not begun', edit('rolling', withPolicy(healthy()))],
    [
      'RollInProgress',
      'stuck, and nothing is known',
      edit('stuck', broken(), { controlPlaneStatus: silent }),
    ],
    [
      'starts',
      'Flux has given up before the spec changed',
      edit('rolling', healthy(), { flux: FLUX.failed }),
    ],
    [
      'starts',
      'a broken node blocks the last correction',
      cluster(fixed(), { record: [`${FIX}/rolling`, `${NEW}/failed`], desired: OLD }),
    ],
  ],
  'not consumed, unhealthy, single node': [
    ['NotConsumed', 'the chart ignores the values', edit('notConsumed', healthy())],
    ['ControlPlaneUnwell', 'no API server', edit('done', makeUnreachable(updated()))],
    ['ControlPlaneUnwell', 'no API server under k0s', edit('done', makeUnreachable(updated(K0S)))],
    [
      'ControlPlaneUnwell',
      'no API server of an unknown kind',
      edit('applied', makeUnreachable(updated(OTHER))),
    ],
    ['ControlPlaneUnwell', 'the provider reports nothing', idle({ controlPlaneStatus: silent })],
    [
      'starts',
      'unhealthy with a halted revision',
      edit('done', makeUnreachable(updated()), { fleet: fleet({ recorded: haltedBy('ns/a') }) }),
    ],
    [
      'RollInProgress',
      'a permission is missing',
      idle({ controlPlaneStatus: { missingPermission: 'get x' } }),
    ],
    ['ConsentNeeded', 'k0s with one node', edit('done', atRest(withPolicy(healthy(K0S, 1))))],
  ],
  'paused or untried': [
    ...(['spec', 'cluster-annotation', 'control-plane-annotation'] as const).map((pause): Row => [
      'ControlPlanePaused',
      `pause by ${pause}`,
      edit('done', { ...updated(), pause }, { policy: immediate }),
    ]),
    ['HelmReleasePending', 'Flux has not tried the current values', idle({ flux: FLUX.untried })],
    ['HelmReleasePending', 'the HelmRelease has no status', idle({ flux: FLUX.restored })],
  ],
  'other clusters': [
    ['starts', 'none is in the way', idle({ fleet: fleet({ changing: 9 }) })],
    ['starts', 'with Immediate', idle({ policy: immediate, fleet: full })],
    ...(['wave', 'canary', 'lostCanary'] as const).map((gate): Row => [
      gate === 'lostCanary' ? 'CanaryDeleted' : 'ChangeQueued',
      `gate ${gate}`,
      idle({ fleet: fleet({ gate }) }),
    ]),
    ['ChangeQueued', 'the concurrency limit', idle({ fleet: fleet({ changing: 10 }) })],
    [
      'ChangeQueued',
      'the limit holds for a removal, too',
      idle({ desired: 'none', fleet: fleet({ changing: 10 }) }),
    ],
  ],
};

describe.each(Object.entries(RULES))('may a change start? %s', (_, rows) => {
  test.each(rows)('%s: %s', (outcome, _situation, given) =>
    expect(buildPlan(given).actions.some(changesValues) ? 'starts' : planReason(given)).toBe(outcome),
  );
});

test.each([
  [{}, 999, 10],
  [{}, 2500, 25],
  [{ maxConcurrentChanges: 3 }, 2500, 3],
  [{ maxConcurrentChanges: 0 }, 5, Infinity],
])('with %j, of %i clusters %d change at a time', (settings, clusters, limit) =>
  expect(getConcurrencyLimit(settings, clusters)).toBe(limit),
);
