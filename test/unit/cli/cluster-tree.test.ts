import type { ClusterState } from '../../../src/cli/fleet/cluster-state.ts';
import { clusterTree, summarize } from '../../../src/cli/commands/status.ts';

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
  since: '2026-11-01T11:50:00.000Z',
  wave: 0,
  soaksUntil: null,
  changes: [],
};

test('only the first wrong step has a cross, and the steps that follow from it have an arrow', () => {
  const tree = clusterTree({
    ...good,
    ok: false,
    state: 'RollInProgress',
    message: 'Why it waits.',
    configMap: { name: 'c-audit-policy', hash: '22222222' },
    helmRelease: { name: 'c', hash: '22222222', rollOut: 'underWay' },
  });
  expect(tree.split('\n')).toEqual([
    '✗ ns/c: RollInProgress (managed by the operator, checked for Kubernetes 1.34)',
    '├─ ✔ ClusterAuditPolicy p: hash 11111111',
    '├─ ✗ ConfigMap c-audit-policy: hash 22222222',
    '├─ ► HelmRelease c: hash 22222222 in the values',
    '├─ ► upgrade: in progress',
    '└─ ✔ control plane: reads the policy, on all nodes',
    '   Why it waits.',
    '',
  ]);
});

test('without a HelmRelease, the tree ends with that line', () => {
  const tree = clusterTree({ ...good, ok: false, consumed: null, configMap: null, helmRelease: null });
  expect(tree).toContain('├─ ✗ ConfigMap c-audit-policy: none\n└─ ► HelmRelease c: does not exist\n');
});

test('before the values name a policy, the tree shows no upgrade by Flux', () => {
  const helmRelease = { name: 'c', hash: null, rollOut: null };
  const tree = clusterTree({ ...good, ok: false, consumed: null, configMap: null, helmRelease });
  expect(tree).toContain('└─ ► HelmRelease c: none in the values\n');
  expect(tree).not.toContain('upgrade');
});

test('control characters in the name of a policy are escaped', () => {
  const tree = clusterTree({ ...good, policy: { name: '\u001b[2Jx\ny', hash: '11111111' } });
  expect(tree).toContain('ClusterAuditPolicy \\u{1b}[2Jx\\ny:');
});

test('a fleet is counted by state', () => {
  const bad = { ...good, ok: false, state: 'PolicyNotFound' };
  expect(summarize([good, bad, bad])).toEqual({ clusters: 3, inPlace: 1, others: { PolicyNotFound: 2 } });
  expect(summarize([])).toEqual({ clusters: 0, inPlace: 0, others: {} });
});

test.each([
  ['yes', 'no', '└─ ✗ control plane: reads the policy, but not on all nodes yet'],
  ['yes', 'unknown', '└─ ✔ control plane: reads the policy'],
  ['no', 'no', '└─ ✗ control plane: does not read the policy'],
  ['unknown', 'unknown', '└─ ► control plane: unknown whether it reads the policy'],
] as const)('a control plane that reads it (%s) on all nodes (%s)', (consumed, rolledOut, line) =>
  expect(clusterTree({ ...good, consumed, rolledOut })).toContain(`${line}\n`),
);

test('the tree is followed by past changes, the newest first', () => {
  const changes = [
    { hash: '11111111', state: 'done', since: '2026-11-01T11:50:00.000Z' },
    { hash: '33333333', state: 'rolling', since: '2026-11-01T11:40:00.000Z' },
    { hash: '22222222', state: 'applied', since: '2026-10-01T07:00:00.000Z' },
  ] as const;
  expect(
    clusterTree({ ...good, changes })
      .split('\n')
      .slice(-5),
  ).toEqual([
    'SINCE                 HASH      POLICY',
    '2026-11-01 11:50 UTC  11111111  on all nodes',
    '2026-11-01 11:40 UTC  33333333  superseded',
    '2026-10-01 07:00 UTC  22222222  applied by Flux',
    '',
  ]);
});
