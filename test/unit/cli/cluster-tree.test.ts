import type { ClusterState } from '../../../src/cli/fleet/state/cluster-state.ts';
import { summarize } from '../../../src/cli/commands/status/summary.ts';
import { formatTree } from '../../../src/cli/commands/status/tree.ts';

const good: ClusterState = {
  namespace: 'ns',
  name: 'c',
  mode: 'writer',
  ok: true,
  ready: 'True',
  state: 'InPlace',
  message: '',
  kubernetesVersion: '1.34',
  policy: { name: 'p', hash: '11111111' },
  configMap: { name: 'c-audit-policy', hash: '11111111' },
  helmRelease: { name: 'c', hash: '11111111', rollOut: 'done' },
  delivered: true,
  consumed: 'yes',
  rolledOut: 'yes',
  running: null,
  since: '2026-11-01T11:50:00.000Z',
  wave: 0,
  soaksUntil: null,
  wait: null,
  waitFacts: null,
  changes: [],
};

test('the cluster tree marks the first failed step with a cross and later steps with an arrow', () => {
  const tree = formatTree({
    ...good,
    ok: false,
    state: 'FieldConflict',
    message: 'Why it waits.',
    configMap: { name: 'c-audit-policy', hash: '22222222' },
    helmRelease: { name: 'c', hash: '22222222', rollOut: 'underWay' },
  });
  expect(tree.match(/[✔✗►]/g)).toEqual(['✗', '✔', '✗', '►', '►', '►']);
});

test('the tree of a cluster that a halt protects has no cross', () => {
  const tree = formatTree({
    ...good,
    ok: false,
    state: 'ChangeHalted',
    message: 'Why it waits.',
    configMap: { name: 'c-audit-policy', hash: '22222222' },
    helmRelease: { name: 'c', hash: '22222222', rollOut: 'underWay' },
  });
  expect(tree.split('\n')).toEqual([
    '► ns/c: ChangeHalted (managed by the operator, checked for Kubernetes 1.34)',
    '├─ ✔ ClusterAuditPolicy p: revision 11111111',
    '├─ ► ConfigMap c-audit-policy: revision 22222222',
    '├─ ► HelmRelease c: revision 22222222 in the values',
    '├─ ► upgrade: in progress',
    '└─ ► control plane: reads revision 22222222, on all nodes',
    '   Why it waits.',
    '   To try the halted revision here, which can break the cluster, and also skips its window and any',
    '   consent, run:',
    '     kubectl annotate --overwrite clusterdeployment -n ns c auditpolicy.dev/change-now=11111111 --field-manager=flux-client-side-apply',
    '',
  ]);
});

const rolling: ClusterState = {
  ...good,
  ok: false,
  helmRelease: { name: 'c', hash: '11111111', rollOut: 'underWay' },
  rolledOut: 'no',
};

test.each(['RollingOut', 'ChangeQueued', 'RollInProgress', 'Pending', 'Clearing', 'NotWritten', 'Paused'])(
  'the cluster tree does not mark any step as failed in state %s',
  (state) => {
    const tree = formatTree({ ...rolling, state, configMap: null });
    expect(tree).toContain(`► ns/c: ${state} `);
    expect(tree).not.toContain('✗');
  },
);

test("the cluster tree shows the condition's reason for a failed rollout and does not mark an in-progress upgrade as failed", () =>
  expect(formatTree({ ...rolling, state: 'RollOutFailed' }).match(/✗ [^ ]+ \w+/g)).toEqual([
    '✗ ns/c: RolloutFailed',
    '✗ control plane',
  ]));

test('the cluster tree marks a rollout that has missed its deadline as failed', () => {
  const changes = [{ hash: '11111111', state: 'stuck', since: '2026-11-01T11:50:00.000Z' }] as const;
  expect(formatTree({ ...rolling, state: 'RollingOut', changes })).toMatch(/^✗ /);
});

test('the cluster tree ends at a missing target', () => {
  const tree = formatTree({ ...good, ok: false, consumed: null, configMap: null, helmRelease: null });
  expect(tree).toContain(
    '├─ ✗ ConfigMap c-audit-policy: none\n└─ ► target: no HelmRelease, labelled Cluster or labelled control plane\n',
  );
});

test('the cluster tree omits the Flux upgrade until the Helm values reference a policy', () => {
  const helmRelease = { name: 'c', hash: null, rollOut: null };
  const tree = formatTree({ ...good, ok: false, consumed: null, configMap: null, helmRelease });
  expect(tree).toContain('└─ ► HelmRelease c: none in the values\n');
  expect(tree).not.toContain('upgrade');
});

test('control characters in a policy name are escaped', () => {
  const tree = formatTree({ ...good, policy: { name: '\u001b[2Jx\ny', hash: '11111111' } });
  expect(tree).toContain('ClusterAuditPolicy \\u{1b}[2Jx\\ny:');
});

test('the summary counts clusters by state', () => {
  const bad = { ...good, ok: false, state: 'PolicyNotFound' };
  expect(summarize([good, bad, bad])).toEqual({ clusters: 3, inPlace: 1, others: { PolicyNotFound: 2 } });
  expect(summarize([])).toEqual({ clusters: 0, inPlace: 0, others: {} });
});

test.each([
  ['yes', 'no', '└─ ✗ control plane: reads the policy, but not on all nodes yet'],
  ['yes', 'unknown', '└─ ► control plane: reads the policy, but its nodes cannot be observed'],
  ['no', 'no', '└─ ✗ control plane: does not read the policy'],
  ['unknown', 'unknown', '└─ ► control plane: unknown whether it reads the policy'],
] as const)(
  'the cluster tree describes a control plane with consumed=%s and rolledOut=%s',
  (consumed, rolledOut, line) =>
    expect(formatTree({ ...good, ok: false, state: 'RollOutFailed', consumed, rolledOut })).toContain(
      `${line}\n`,
    ),
);

test('the cluster tree shows the periods of the rollout record, if the history cannot be read', () => {
  const changes = [
    { hash: '11111111', state: 'done', since: '2026-11-01T11:50:00.000Z' },
    { hash: '33333333', state: 'rolling', since: '2026-11-01T11:40:00.000Z' },
    { hash: '22222222', state: 'applied', since: '2026-10-01T07:00:00.000Z' },
  ] as const;
  expect(
    formatTree({ ...good, changes })
      .split('\n')
      .slice(-6),
  ).toEqual([
    'FROM                  UNTIL                 REVISION                    NODES',
    '2026-11-01 11:50 UTC  now                   11111111                    on all nodes',
    'unknown               2026-11-01 11:50 UTC  22222222→33333333→11111111  nodes not visible (updating)',
    '2026-11-01 11:40 UTC  unknown               22222222→33333333           nodes not visible (updating)',
    '2026-10-01 07:00 UTC  2026-11-01 11:40 UTC  22222222                    nodes not visible',
    '',
  ]);
});
