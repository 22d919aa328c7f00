import { getConcurrencyLimit } from '../../../../../src/operator/plan/order/gates.ts';
import { changesValues, type Observed } from '../../../../../src/operator/plan/types.ts';
import { makeUnreachable, type Plane } from '../../../../support/provider/model.ts';
import { deployment, helmRelease, NOW, observed, policy } from '../fixtures.ts';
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
  planMessage,
  planReason,
  updated,
  type Parts,
} from '../progress/fixtures.ts';

/** Returns a cluster whose policy was edited again while the previous rollout is in the given phase. */
const edit = (state: string, plane: Plane | undefined, parts: Parts = {}) =>
  cluster(plane, {
    record: [`${NEW}/${state}`, `${OLD}/done`],
    annotations: { verified: NEW },
    desired: FIX,
    ...parts,
  });
const idle = (parts: Parts) => edit('done', updated(), parts);

const full = fleet({ changing: 10, wait: 'canary' });
const halted = (key: string) => fleet({ desired: haltedBy(key) });
const forced = (hash: string) => deployment(undefined, {}, { 'auditpolicy.dev/change-now': hash });
const approved = (hash: string, spec?: Record<string, string>) =>
  deployment(spec, {}, { 'auditpolicy.dev/approved': hash });
const small = (parts: Parts) => edit('done', atRest(withPolicy(healthy(K0S, 1))), parts);
const oldHalt = { ...PROMOTED, halt: { ...haltedBy('ns/a').halt, sinceMs: NOW - 86_400_000 } };
const immediate = policy([{ level: 'RequestResponse' }], { 'auditpolicy.dev/propagation': 'Immediate' });
const restored = helmRelease({ status: {} });
const previouslyFailed = { record: [`${NEW}/done`, `${FIX}/failed`] };
const recreated = { helmReleaseParts: { metadata: { generation: 2, uid: 'another' } } };
const silent = { ...buildControlPlaneStatus(updated()), nodes: 'silent' } as const;

type Row = [outcome: string, situation: string, given: Observed];
const RULES: Record<string, Row[]> = {
  forced: [
    [
      'starts',
      'despite a halt and an unfinished rollout',
      edit('rolling', broken(), { deployment: forced(FIX), fleet: halted('ns/a') }),
    ],
    [
      'ChangeQueued',
      'the annotation has the hash of another revision',
      idle({ deployment: forced(NEW), fleet: full }),
    ],
  ],
  halted: [
    ['ChangeHalted', 'halted in this namespace', idle({ fleet: halted('ns/a') })],
    [
      'ChangeHalted',
      'halted by a cluster with the same name in another namespace',
      idle({ ...previouslyFailed, fleet: halted('other/c') }),
    ],
    ['ChangeHalted', 'halted, even for a broken cluster', edit('failed', down(), { fleet: halted('ns/a') })],
    [
      'ChangeHalted',
      'halted, even with Immediate propagation',
      idle({ policy: immediate, fleet: halted('ns/a') }),
    ],
    [
      'ChangeHalted',
      'halted, on the cluster that the revision broke, which has recovered',
      idle({ ...previouslyFailed, fleet: halted('ns/c') }),
    ],
    [
      'ChangeHalted',
      'halted, on a cluster that was recreated with the same name',
      idle({ ...previouslyFailed, ...recreated, fleet: halted('ns/c') }),
    ],
  ],
  'not installed': [
    [
      'starts',
      'neither Flux nor Cluster API has a record of the cluster',
      observed({ target: restored, fleet: full }),
    ],
    [
      'HelmReleasePending',
      'only Cluster API has a record of the cluster',
      observed({ target: restored, capiCluster: buildCapiCluster(healthy(), { status: {} }) }),
    ],
  ],
  failed: [
    [
      'starts',
      'the rollout failed and the control plane is unhealthy',
      edit('failed', broken(), { fleet: full }),
    ],
    [
      'starts',
      'the rollout failed and the API server is down',
      edit('failed', down(HOSTED, 1), { fleet: full }),
    ],
    [
      'starts',
      'the rollout failed and the health is unknown',
      edit('failed', broken(), { controlPlaneStatus: silent, fleet: full }),
    ],
    [
      'ChangeQueued',
      'the rollout failed but the control plane has recovered',
      edit('failed', healthy(), { flux: FLUX.rolledBack, fleet: full }),
    ],
  ],
  'in progress': [
    ...([KUBEADM, K0S, HOSTED] as const).map((kind): Row => [
      'starts',
      `a new node of ${kind} is not ready`,
      edit('rolling', broken(kind), { fleet: full }),
    ]),
    [
      'starts',
      'a new node is not ready and Flux has given up',
      edit('rolling', broken(), { flux: FLUX.timedOut }),
    ],
    [
      'RollInProgress',
      'a new node is not ready and the revision is promoted',
      edit('rolling', broken(), { fleet: fleet({ recorded: PROMOTED }) }),
    ],
    ['RollInProgress', 'the only node is not ready', edit('rolling', broken(HOSTED, 1))],
    ['RollInProgress', 'the provider has not begun', edit('rolling', withPolicy(healthy()))],
    [
      'RollInProgress',
      'the update is stuck and the nodes cannot be observed',
      edit('stuck', broken(), { controlPlaneStatus: silent }),
    ],
    [
      'starts',
      'Flux has given up before the spec changed',
      edit('rolling', healthy(), { flux: FLUX.failed }),
    ],
    [
      'starts',
      'a broken node blocks the previous fix',
      cluster(fixed(), { record: [`${FIX}/rolling`, `${NEW}/failed`], desired: OLD }),
    ],
  ],
  'not consumed, unhealthy, single node': [
    ['NotConsumed', 'the chart ignores the values', edit('notConsumed', healthy())],
    ['ControlPlaneUnwell', 'the API server is unreachable', edit('done', makeUnreachable(updated()))],
    [
      'ControlPlaneUnwell',
      'the API server of a k0s cluster is unreachable',
      edit('done', makeUnreachable(updated(K0S))),
    ],
    [
      'ControlPlaneUnwell',
      'the API server of an unknown control-plane kind is unreachable',
      edit('applied', makeUnreachable(updated(OTHER))),
    ],
    ['ControlPlaneUnwell', 'the provider reports nothing', idle({ controlPlaneStatus: silent })],
    [
      'starts',
      'the cluster is unhealthy and runs a halted revision',
      edit('done', makeUnreachable(updated()), { fleet: fleet({ recorded: haltedBy('ns/a') }) }),
    ],
    [
      'ControlPlaneUnwell',
      'the API server went down a day after its revision was halted',
      edit('done', makeUnreachable(updated()), { fleet: fleet({ recorded: oldHalt }) }),
    ],
    [
      'RollInProgress',
      'a permission is missing',
      idle({ controlPlaneStatus: { missingPermission: 'get x' } }),
    ],
    ['ConsentNeeded', 'k0s with one node', small({})],
    ['starts', 'the revision is approved', small({ deployment: approved(FIX) })],
    ['starts', 'the removal is approved', small({ deployment: approved('none', {}), desired: 'none' })],
    ['ConsentNeeded', 'another revision is approved', small({ deployment: approved(NEW) })],
    ['ChangeQueued', 'an approval skips no canary', small({ deployment: approved(FIX), fleet: full })],
    [
      'ChangeHalted',
      'an approval skips no halt',
      small({ deployment: approved(FIX), fleet: halted('ns/a') }),
    ],
  ],
  'paused or untried': [
    ...(['spec', 'cluster-annotation', 'control-plane-annotation'] as const).map((pause): Row => [
      'ControlPlanePaused',
      `pause by ${pause}`,
      edit('done', { ...updated(), pause }, { policy: immediate }),
    ]),
    ['HelmReleasePending', 'Flux has not attempted the current values', idle({ flux: FLUX.untried })],
    ['HelmReleasePending', 'the HelmRelease has no status', idle({ flux: FLUX.restored })],
  ],
  'other clusters': [
    ['starts', 'no other cluster blocks the change', idle({ fleet: fleet({ changing: 9 }) })],
    ['starts', 'the policy has Immediate propagation', idle({ policy: immediate, fleet: full })],
    ...(['wave', 'canary', 'lostCanary'] as const).map((gate): Row => [
      gate === 'lostCanary' ? 'CanaryDeleted' : 'ChangeQueued',
      `gate ${gate}`,
      idle({ fleet: fleet({ wait: gate }) }),
    ]),
    ['ChangeQueued', 'the concurrency limit is reached', idle({ fleet: fleet({ changing: 10 }) })],
    [
      'ChangeQueued',
      'the concurrency limit also applies to a removal',
      idle({ desired: 'none', fleet: fleet({ changing: 10 }) }),
    ],
  ],
};

describe.each(Object.entries(RULES))('change rules: %s', (_, rows) => {
  test.each(rows)('%s: %s', (outcome, _situation, given) =>
    expect(buildPlan(given).actions.some(changesValues) ? 'starts' : planReason(given)).toBe(outcome),
  );
});

test('a cluster that waits for its turn offers consent in advance, until it has that consent', () => {
  const command = `"kubectl audit-policy approve -n ns c --hash ${FIX}"`;
  expect(planMessage(small({ fleet: full }))).toContain(command);
  expect(planMessage(small({ fleet: full, deployment: approved(FIX) }))).not.toContain('approve');
});

test.each([
  [{}, 999, 10],
  [{}, 2500, 25],
  [{ maxConcurrentChanges: 3 }, 2500, 3],
  [{ maxConcurrentChanges: 0 }, 5, Infinity],
])('with settings %j and %i clusters, the concurrency limit is %d', (settings, clusters, limit) =>
  expect(getConcurrencyLimit(settings, clusters)).toBe(limit),
);
