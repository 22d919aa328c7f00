import { assessCluster } from '../../../../../src/operator/plan/progress/assess.ts';
import {
  buildRolledOutCondition,
  evaluateObservedRollout,
} from '../../../../../src/operator/plan/reports/kcm/rolled-out.ts';
import { readClusterAuditReport } from '../../../../../src/operator/plan/objects/audit-report.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import { step, stepUntilStable, withoutNode } from '../../../../support/provider/model.ts';
import { settings } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  HOSTED,
  K0S,
  KUBEADM,
  NEW,
  OLD,
  PROMOTED,
  RKE2,
  atRest,
  broken,
  cluster,
  fixed,
  down,
  buildControlPlaneStatus,
  fleet,
  givenUp,
  haltedBy,
  healthy,
  planMessage,
  withPolicy,
  evaluatePhase,
  buildPlan,
  planReason,
  updated,
} from '../progress/fixtures.ts';

const POLICY = `Policy "p" (revision ${NEW})`;
const RESUME = `"kubectl patch helmrelease -n ns c --type=merge -p 'spec: {suspend: false}'", or in Git if it is suspended there`;
const ROLLING = `${POLICY} is delivered. Not all control-plane nodes use it yet.`;
const FIRST = 'This cluster gets the fix first.';
const RETRY = (value: string) =>
  `Fix the cause, then make Flux retry with "kubectl annotate --overwrite helmrelease -n ns c reconcile.fluxcd.io/requestedAt=${value} reconcile.fluxcd.io/resetAt=${value} --field-manager=flux-client-side-apply".`;
const pastDeadline = { minutes: 30 };
const fix = {
  record: [`${FIX}/rolling`, `${NEW}/failed`, `${OLD}/done`],
  annotations: { well: 'false' },
};
const halted = { fleet: fleet({ recorded: haltedBy('ns/a') }) };
const suspended = { flux: FLUX.untried, helmReleaseParts: { spec: { suspend: true } } };
const { controlPlane } = buildControlPlaneStatus(broken(K0S));

test.each<[string, Observed, string]>([
  ['during the first minute', cluster(broken(), { minutes: 0.5 }), ROLLING],
  ['a Machine is not ready', cluster(broken()), `${ROLLING} The provider is waiting for Machine "c-m3".`],
  [
    'a pod is not ready',
    cluster(broken(HOSTED)),
    `${ROLLING} The provider is waiting for one of the pods "kmc-c-0" to "kmc-c-2". Run "kubectl get pods -n ns", and delete the pod that does not become ready.`,
  ],
  [
    'the API server is unreachable',
    cluster(down()),
    `${ROLLING} Its API server does not answer. The provider is waiting for Machine "c-m3".`,
  ],
  [
    'paused',
    cluster(withPolicy({ ...healthy(), pause: 'spec' })),
    `${ROLLING} Cluster "c" is paused in Cluster API.`,
  ],
  [
    'the provider is idle',
    cluster(withPolicy(healthy())),
    `${ROLLING} KubeadmControlPlane "c" references it, but its provider has not started the update. Check that the provider is running. To rule out a lost etcd quorum, run "kubectl audit-policy verify -n ns c".`,
  ],
  [
    'suspended',
    cluster(healthy(), suspended),
    `${ROLLING} HelmRelease "c" is suspended. Resume it with ${RESUME}.`,
  ],
  [
    'suspended with a halted revision that cannot be reverted',
    cluster(healthy(), { ...suspended, ...halted, record: [`${NEW}/rolling`, `${OLD}/failed`] }),
    `${ROLLING} HelmRelease "c" is suspended. Do not resume it yet: Flux would apply hash ${NEW}, which has broken a cluster. If the policy was not the cause, resume it with ${RESUME}.`,
  ],
  [
    'a permission is missing',
    cluster(broken(K0S), {
      controlPlaneStatus: {
        ...(controlPlane && { controlPlane }),
        missingPermission: 'list machines.cluster.x-k8s.io',
      },
    }),
    `${ROLLING} The state of its nodes is unknown. K0sControlPlane "c": the operator has no permission to list machines.cluster.x-k8s.io. Add it to the operator's role.`,
  ],
  [
    'the provider reports nothing',
    cluster(broken(), { controlPlaneStatus: { nodes: 'silent' } }),
    `${ROLLING} The state of its nodes is unknown. KubeadmControlPlane "c" reports no nodes. Check its conditions, and that its provider is running.`,
  ],
])('RollingOut: %s', (_, given, message) =>
  expect(buildPlan(given).condition).toMatchObject({ status: 'Unknown', reason: 'RollingOut', message }),
);

test.each<[string, Observed, string]>([
  [
    'the deadline has passed',
    cluster(broken(), pastDeadline),
    `the update has failed (it has not finished in 30 minutes). The provider is waiting for Machine "c-m3". Revert or fix the policy. ${FIRST}`,
  ],
  [
    'policies are immutable',
    cluster(broken(), { ...pastDeadline, arePoliciesImmutable: true }),
    `the update has failed (it has not finished in 30 minutes). The provider is waiting for Machine "c-m3". Create a fixed policy under a new name, and reference it in spec.auditPolicy. ${FIRST}`,
  ],
  [
    'a rollback after a timeout',
    cluster(healthy(), { flux: FLUX.rolledBack }),
    `the update has failed (Flux has rolled it back). Flux says: Stalled (RetriesExceeded): context deadline exceeded. If the nodes only need more time, set spec.upgrade.disableWait to true in HelmRelease "c". Revert or fix the policy. ${FIRST}`,
  ],
  [
    'a timeout',
    cluster(broken(), { flux: FLUX.timedOut }),
    'Flux could not apply it (Stalled (RetriesExceeded): context deadline exceeded). The provider is waiting for Machine "c-m3". Flux timed out waiting for the release. Check the nodes, and set spec.upgrade.disableWait to true in HelmRelease "c" if they need more time.',
  ],
  [
    'an unresponsive webhook',
    cluster(healthy(), { flux: givenUp('failed calling webhook: context deadline exceeded') }),
    `Flux could not apply it (Stalled (RetriesExceeded): failed calling webhook: context deadline exceeded). ${RETRY('retry-1')}`,
  ],
  [
    'a second retry uses a new annotation value',
    cluster(healthy(), { flux: { ...FLUX.failed, lastHandledResetAt: 'retry-1' } }),
    `Flux could not apply it (Stalled (RetriesExceeded): denied by a webhook). ${RETRY('retry-2')}`,
  ],
  [
    'a halted revision is not retried',
    cluster(healthy(), { flux: FLUX.failed, ...halted }),
    'Flux could not apply it (Stalled (RetriesExceeded): denied by a webhook). Revert or fix the policy.',
  ],
])('RolloutFailed: %s', (_, given, message) =>
  expect(buildPlan(given).condition).toMatchObject({
    status: 'False',
    reason: 'RolloutFailed',
    message: `${POLICY}: ${message}`,
  }),
);

test.each([FLUX.settled, FLUX.timedOut])(
  'the message explains how to trigger a reconcile if k0smotron has not noticed that the cluster was unpaused (%#)',
  (flux) => {
    const plane = atRest({ ...withPolicy({ ...healthy(HOSTED), pause: 'spec' }), pause: undefined });
    expect(planMessage(cluster(plane, { flux, minutes: 5 }))).toContain(
      '"kubectl annotate --overwrite k0smotroncontrolplane -n ns c auditpolicy.dev/wake=2"',
    );
  },
);

test('the message suggests no reconcile before the update is overdue', () => {
  const plane = atRest({ ...withPolicy({ ...healthy(HOSTED), pause: 'spec' }), pause: undefined });
  expect(planMessage(cluster(plane, { minutes: 4 }))).not.toContain('auditpolicy.dev/wake');
});

describe.each([
  [KUBEADM, 'machine', 'c-m3'],
  [K0S, 'machine', 'c-m3'],
  [HOSTED, 'pod', 'kmc-c-2'],
] as const)('the broken node of a %s', (kind, resource, name) => {
  const command =
    kind === HOSTED
      ? '"kubectl get pods -n ns", and delete the pod that does not become ready'
      : `"kubectl delete ${resource} -n ns ${name}"`;

  test.each<[string, Observed]>([
    ['before there is a fix', cluster(broken(kind), pastDeadline)],
    ['before the spec references the fix', cluster(broken(kind), { ...fix, flux: FLUX.working })],
    ['while the provider is paused', cluster({ ...fixed(kind), pause: 'spec' }, fix)],
  ])('the message does not suggest deleting the broken node %s', (_, given) =>
    expect(planMessage(given)).not.toContain('kubectl delete'),
  );

  test.each<[string, Observed]>([
    ['once the provider has observed the fix', cluster(fixed(kind), fix)],
    ['after Flux has given up on the fix', cluster(fixed(kind), { ...fix, flux: FLUX.timedOut })],
    ['after the fix has missed its deadline', cluster(fixed(kind), { ...fix, ...pastDeadline })],
  ])(
    'the message suggests deleting the broken node %s, and the corrected policy is not reported as failed',
    (_, given) => {
      expect(planMessage(given)).toContain(command);
      expect(planReason(given)).toBe('RollingOut');
    },
  );

  test('the cluster recovers once the broken node is deleted', () =>
    expect(evaluatePhase(cluster(atRest(withoutNode(fixed(kind), name), NEW), fix))).toBe('done'));
});

test.each([
  [KUBEADM, withPolicy(broken(), FIX)],
  [HOSTED, withPolicy(broken(HOSTED), FIX)],
  ['the StatefulSet controller', step(withPolicy(broken(HOSTED), FIX))],
])('the message does not suggest deleting a node before %s has observed the corrected policy', (_, plane) =>
  expect(planMessage(cluster(plane, fix))).not.toContain('kubectl delete'),
);

describe('the advice for a Machine that has not started', () => {
  const planAdvice = (...plane: Parameters<typeof fixed>) => planMessage(cluster(fixed(...plane), fix));

  test.each([
    [RKE2, 3],
    [RKE2, 1],
    [KUBEADM, 1],
    [K0S, 1],
    [K0S, 3],
  ] as const)(
    'the message suggests removing the etcd member first for a %s with %i replicas',
    (kind, replicas) =>
      expect(planAdvice(kind, replicas)).toContain(
        'waiting for it. First remove its etcd member, or etcd can lose its quorum: follow "Remove the etcd member of a broken node" in "kubectl audit-policy docs runbooks/recovery". ' +
          `Then delete it with "kubectl delete machine -n ns c-m${replicas}".`,
      ),
  );

  test('the report of a k0s cluster beside KCM also puts the etcd member first', () => {
    const metadata = { generation: 2, labels: { 'k0rdent.mirantis.com/managed': 'true' } };
    const given = cluster(fixed(K0S), { ...fix, kcmPresent: true, helmReleaseParts: { metadata } });
    const report = { ...readClusterAuditReport({}), changes: given.configMap?.changes ?? [] };
    const observed = assessCluster({ ...given, report }, settings);
    expect(observed.isObserver).toBe(true);
    expect(evaluateObservedRollout(observed, buildRolledOutCondition('Succeeded', '')).message).toMatch(
      /First remove its etcd member.* Then delete it/,
    );
  });

  test.each([
    [KUBEADM, 3],
    [HOSTED, 1],
  ] as const)('the message suggests simply deleting the node for a %s with %i replicas', (kind, replicas) =>
    expect(planAdvice(kind, replicas)).toMatch(/waiting for it\. Delete it with "kubectl delete [^"]+"\.$/),
  );
});

test('the message never suggests deleting a ready pod, no matter when a new revision replaces a good one', () => {
  const planes = stepUntilStable(withPolicy(healthy(HOSTED))).flatMap((plane) =>
    stepUntilStable(withPolicy(plane, FIX)),
  );
  const states = planes.flatMap((plane) => {
    const message = planMessage(cluster(plane, { record: [`${FIX}/rolling`, `${NEW}/rolling`] }));
    return plane.nodes
      .filter(({ name }) => message.includes(`kubectl delete pod -n ns ${name}`))
      .map(({ state }) => state);
  });
  expect(planes.length).toBeGreaterThan(50);
  expect(states).not.toContain('ready');
});

describe('a policy removal', () => {
  const record = ['none/rolling', `${OLD}/done`];
  const cause =
    'admission webhook "validation.kubeadmcontrolplane" denied the request: clusterConfiguration cannot be removed';

  test.each<[string, string, Observed]>([
    ['RollingOut', 'the nodes still run the policy', cluster(withPolicy(healthy(), 'none'), { record })],
    ['NotConsumed', 'the chart keeps the policy', cluster(healthy(), { record })],
    [
      'RolloutFailed',
      'Flux has failed, and there is no Cluster',
      cluster(undefined, { record, flux: FLUX.failed }),
    ],
    ['remove', 'no node runs a policy', cluster(atRest(withPolicy(updated(), 'none')), { record })],
  ])('%s: %s', (reason, _, given) => expect(planReason(given)).toBe(reason));

  test.each([
    ['on a later line', `Helm upgrade failed:\n${cause}\n\nLast Helm logs:\nmore`],
    ['at the end of a long message', `Helm upgrade failed: ${'cannot patch: '.repeat(200)}${cause}`],
  ])('if Flux cannot apply a policy removal, the message quotes the cause %s', (_, words) => {
    const given = cluster(healthy(), { record, flux: givenUp(words) });
    expect(planReason(given)).toBe('RolloutFailed');
    expect(planMessage(given)).toContain(`${cause}). ${RETRY('retry-1')}`);
  });
});

test('after a webhook causes a rollback, a retry is suggested only for the cluster that triggered the halt', () => {
  const flux = givenUp('failed calling webhook', true);
  const planHaltMessage = (key: string) =>
    planMessage(cluster(healthy(), { flux, fleet: fleet({ recorded: haltedBy(key) }) }));
  expect(planHaltMessage('ns/c')).toContain('reconcile.fluxcd.io/resetAt=retry-1');
  expect(planHaltMessage('ns/other')).not.toContain('resetAt');
});

test.each([
  ['quotes the error', 2, 'Flux has rolled it back (Stalled (RetriesExceeded): context deadline exceeded).'],
  ['omits the error after a change to the HelmRelease', 3, 'Flux has rolled it back.'],
])('if Flux rolls back a finished rollout, the message %s', (_, generation, sentence) => {
  const given = cluster(healthy(), {
    record: [`${NEW}/done`, `${OLD}/done`],
    flux: FLUX.rolledBack,
    helmReleaseParts: { metadata: { generation } },
  });
  expect(planReason(given)).toBe('NotConsumed');
  expect(planMessage(given)).toContain(sentence);
});

test('only the cluster that a halt names is promised the fix', () => {
  const describeHaltedBy = (key: string) =>
    planMessage(cluster(broken(), { ...pastDeadline, fleet: fleet({ recorded: haltedBy(key) }) }));
  expect(describeHaltedBy('ns/c')).toContain(FIRST);
  expect(describeHaltedBy('ns/a')).toMatch(/policy\. Another cluster may have to test a fix first\.$/);
});

test.each([
  ['is promised the fix in the same plan that starts the halt', 'true', true],
  ['is not promised the fix if it was already unhealthy, and so starts no halt', 'false', false],
])('a cluster that fails after the canary has passed %s', (_, well, isHalting) => {
  const given = cluster(broken(), {
    ...pastDeadline,
    annotations: { well },
    fleet: fleet({ desired: PROMOTED, recorded: PROMOTED }),
  });
  expect(buildPlan(given).actions.some(({ type }) => type === 'RecordHalt')).toBe(isHalting);
  expect(planMessage(given)).toContain(isHalting ? FIRST : 'Another cluster may have to test a fix first.');
});
