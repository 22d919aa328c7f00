import { withHistory } from '../../../../support/coverage.ts';
import { checkMinimum } from '../../../../../src/analysis/minimum/search.ts';
import type { ClusterState } from '../../../../../src/cli/fleet/state/cluster-state.ts';
import { evaluateClusterState } from '../../../../../src/cli/fleet/state/evaluate-cluster.ts';
import { buildCoverage } from '../../../../../src/cli/fleet/audit-coverage/coverage.ts';
import { formatCoverage } from '../../../../../src/cli/fleet/audit-coverage/terminal.ts';
import { evaluateRequirements, summarizeCompliance } from '../../../../../src/cli/fleet/state/compliance.ts';
import {
  determineRunningPolicy,
  readNodeStatus,
  type RunningCluster,
  type NodeStatus,
} from '../../../../../src/cli/fleet/state/running-policy.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import type { Phase } from '../../../../../src/operator/plan/objects/changes.ts';
import type { AuditPolicy } from '../../../../../src/policy/types.ts';
import { SCOPE } from '../../../../support/coverage.ts';
import { edited, metadata, observed, request, settings, steady } from '../../../operator/plan/fixtures.ts';
import { run } from '../../run.ts';

const [MAY, JUNE] = ['2026-05-01T00:00:00.000Z', '2026-06-01T00:00:00.000Z'];

test.each([
  ['KubeadmControlPlane', 'Unknown', true],
  ['KubeadmControlPlane', 'True', false],
  ['UnsupportedControlPlane', 'False', true],
  ['UnsupportedControlPlane', 'Unknown', false],
])('for a %s with ControlPlaneAvailable=%s, isApiServerDown is %s', (kind, status, isApiServerDown) => {
  const capiCluster = readCapiCluster({
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    metadata: { name: 'c', namespace: 'ns' },
    spec: { controlPlaneRef: { kind, name: 'c' } },
    status: { conditions: [{ type: 'ControlPlaneAvailable', status }] },
  });
  expect(readNodeStatus({ ...steady, capiCluster })).toMatchObject({ isApiServerDown });
});

describe('determineRunningPolicy', () => {
  const { hash } = metadata;
  const changes = (...entries: [string, Phase][]) => ({
    changes: entries.map(([each, state]) => ({ hash: each, state, since: JUNE })),
  });
  const seen: NodeStatus = {
    nodes: 'current',
    hasLog: true,
    isApiServerDown: false,
    reads: (each) => each === hash,
  };
  const applied = evaluateClusterState(steady, settings, false);
  const done: ClusterState = { ...applied, consumed: 'yes', rolledOut: 'yes', ...changes([hash, 'done']) };
  const rolling = (...earlier: [string, Phase][]): ClusterState => ({
    ...done,
    rolledOut: 'no',
    ...changes([hash, 'rolling'], ...earlier),
  });

  test.each<[string, ClusterState, string, string[]]>([
    ['all nodes have the policy', done, 'confirmed', [hash]],
    ['only Flux can be observed', applied, 'unconfirmed', [hash]],
    [
      'an edit is not delivered yet',
      evaluateClusterState(edited, settings, false),
      'unconfirmed',
      [request.hash],
    ],
    [
      'an edit is invalid',
      { ...done, delivered: false, policy: { name: 'p', hash: null } },
      'confirmed',
      [hash],
    ],
    [
      'a rollout is in progress',
      rolling(['b', 'failed'], ['a', 'done'], ['z', 'done']),
      'confirmed',
      [hash, 'b', 'a'],
    ],
    ['the previous rollout was not confirmed', rolling(['a', 'applied']), 'unconfirmed', [hash, 'a']],
    ['the first rollout is in progress', rolling(), 'unknown', [hash]],
    ['a rollout follows a removal', rolling(['none', 'done']), 'unknown', [hash]],
    ['the control plane does not read the policy', { ...done, consumed: 'no' }, 'unknown', []],
    ['the ConfigMap was changed', { ...done, configMap: { name: 'c', hash: 'other' } }, 'unknown', []],
    ['the HelmRelease is missing', { ...done, helmRelease: null }, 'unknown', []],
    ['the policy was never delivered', evaluateClusterState(observed(), settings, false), 'none', []],
    ['the policy is being removed', { ...done, policy: null }, 'none', []],
  ])('determineRunningPolicy returns the running revisions when %s', (_, cluster, evidence, hashes) =>
    expect(determineRunningPolicy(cluster, seen)).toMatchObject({ evidence, hashes }),
  );

  test.each<[string, Partial<NodeStatus>, string]>([
    ['the user cannot see the nodes', { nodes: 'unseen' }, 'unconfirmed'],
    ['the provider has outdated nodes', { nodes: 'outdated' }, 'unknown'],
    ['the API server is down', { isApiServerDown: true }, 'unknown'],
    ['the API servers write no log', { hasLog: false }, 'noLog'],
  ])('the running policy is not confirmed after a finished rollout if %s', (_, status, evidence) =>
    expect(determineRunningPolicy(done, { ...seen, ...status })).toMatchObject({ evidence, since: null }),
  );

  test('both the old and the new revision are considered to be running until Flux has applied an edit', () => {
    const cluster: ClusterState = { ...rolling(['a', 'done']), consumed: 'no' };
    const behind = { ...seen, reads: (each: string) => each === 'a' };
    expect(determineRunningPolicy(cluster, behind)).toMatchObject({
      evidence: 'confirmed',
      hashes: [hash, 'a'],
    });
    expect(determineRunningPolicy(cluster, { ...seen, reads: () => false }).evidence).toBe('unknown');
  });

  test("a rollout's completion time is known only if the operator recorded when the current rollout ended", () => {
    const recorded = { hash, phase: 'done', sinceMs: Date.parse(MAY) } as const;
    expect(determineRunningPolicy(done, seen, recorded).since).toBe(MAY);
    expect(determineRunningPolicy(done, seen, { ...recorded, phase: 'rolling' }).since).toBeNull();
    expect(determineRunningPolicy({ ...done, mode: 'observer' }, seen, recorded).since).toBeNull();
    expect(determineRunningPolicy(applied, seen, recorded).since).toBeNull();
  });
});

describe('minimum requirements', () => {
  const secrets = [{ resources: ['secrets'] }];
  const rules: AuditPolicy['rules'] = [
    { level: 'None', users: ['probe'] },
    { level: 'Metadata', resources: secrets },
  ];
  const minimum = { policy: { rules }, reasons: ['probes', 'secrets'] };
  const good = { hash: 'good', name: 'p', policy: metadata.policy };
  const bad = {
    hash: 'bad',
    name: null,
    policy: { rules: [{ level: 'None' as const, resources: secrets }] },
  };
  const cluster = (name: string, parts: Partial<RunningCluster> = {}): RunningCluster =>
    withHistory({
      ...{ namespace: 'ns', name, evidence: 'confirmed', since: MAY, note: '', revisions: [good] },
      ...parts,
    });
  const cover = (...clusters: RunningCluster[]) => buildCoverage([minimum], clusters, Date.parse(JUNE));

  test('the compliance report does not list exemptions as requirements, and shows each requirement as met since the last cluster passed', () => {
    expect(evaluateRequirements(minimum, [cluster('a', { since: JUNE }), cluster('b')])).toEqual([
      { rule: 2, reason: 'secrets', isWarning: false, result: 'kept', kept: 2, since: JUNE, findings: [] },
    ]);
    expect(evaluateRequirements(minimum, [cluster('a', { since: null }), cluster('b')])).toMatchObject([
      { since: null },
    ]);
  });

  test('a requirement fails if any policy revision in a rollout violates it, and clusters that fail for the same reason are reported together', () => {
    const clusters = ['a', 'b'].map((name) => cluster(name, { revisions: [good, bad] }));
    expect(evaluateRequirements(minimum, clusters)).toMatchObject([
      {
        kept: 0,
        findings: [{ result: 'broken', clusters: ['ns/a', 'ns/b'], cause: { hash: 'bad', rule: 1 } }],
      },
    ]);
  });

  test('if the search is incomplete, no requirement is reported as met, but the violations found so far are still reported', () => {
    const undecided: typeof checkMinimum = (...args) => ({ ...checkMinimum(...args), isUndecided: true });
    const requirements = evaluateRequirements(minimum, [cluster('a'), cluster('b', { revisions: [bad] })], {
      search: undecided,
    });
    expect(summarizeCompliance(requirements, 2)).toMatchObject({
      result: 'broken',
      kept: 0,
      broken: 1,
      unknown: 1,
    });
  });

  test.each<[Partial<RunningCluster>, string, string]>([
    [{ revisions: [bad] }, 'Fail', 'Revision bad records too little.'],
    [{ evidence: 'noLog', note: 'it has no log' }, 'Fail', 'It has no log.'],
    [{ evidence: 'none' }, 'Fail', 'No audit policy is delivered to the cluster.'],
    [{ evidence: 'unknown', note: 'it is down' }, 'Not verified', 'It is down.'],
    [
      { evidence: 'unknown', note: 'it is down', revisions: [bad] },
      'Fail',
      'Revision bad records too little; it is down.',
    ],
    [{ evidence: 'unconfirmed', note: 'it is hidden' }, 'Not verified', 'It is hidden.'],
    [{ revisions: [{ ...good, policy: undefined }] }, 'Not verified', 'Revision good cannot be read.'],
  ])(
    'the compliance report lists a cluster with %j first, with the verdict "%s" and a reason',
    (parts, verdict, text) =>
      expect(cover(cluster('a'), cluster('b', parts))).toMatchObject({
        title: 'Audit coverage, 2026-06-01: 1 of 2 clusters meets the minimum',
        rows: [
          { name: 'ns/b', verdict, cells: [verdict], reason: { text } },
          { name: 'ns/a', verdict: 'Pass', cells: ['Pass'] },
        ],
      }),
  );

  test('requirements under the "warn" and "refuse" keys of the minimum ConfigMap have distinct IDs even if they have the same reason', () => {
    const minimums = [minimum, { ...minimum, isWarning: true }];
    const { reasons } = buildCoverage(minimums, [cluster('a', { revisions: [bad] })], 0);
    expect(reasons).toMatchObject([
      { violations: [{ requirement: { id: 'R1' } }, { requirement: { id: 'R2', isWarning: true } }] },
    ]);
  });

  test('the compliance report adds a note for a compliant cluster that has a pending change', () =>
    expect(
      formatCoverage(cover(cluster('a'), cluster('b', { note: 'its rollout has not finished' })), SCOPE),
    ).toContain('\nPass: ns/a\n\nPass: ns/b\n  Its rollout has not finished.\n'));

  test('the compliance result is unknown if there are no clusters', () =>
    expect(summarizeCompliance(cover().results, 0).result).toBe('unknown'));
});

test.each([
  [['--report', 'a.html'], '--report needs --minimum'],
  [['--minimum', '-', '--watch'], 'cannot be used with'],
  [['--minimum', '-', '-o', 'name'], 'has no -o name'],
  [['--minimum', '-'], 'requires nothing'],
])('the status command reports a usage error for the arguments %j', async (args, message) => {
  const stdin = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]';
  const { code, err } = await run(['status', ...args], { stdin });
  expect(code).toBe(2);
  expect(err).toContain(message);
});

test.each([
  [
    '- level: Metadata\n- {level: Request, verbs: [update]}',
    'rule 2 ("rule 2 of the minimum") requires nothing, because rule 1 comes first',
  ],
  [
    '# Everybody\n- {level: Request, users: ["*"]}',
    'rule 1 ("Everybody") requires nothing, because it matches no request',
  ],
])('a requirement that every policy would meet is rejected: %j', async (rules, message) => {
  const stdin = `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n${rules}`;
  const err = expect.stringContaining(message) as string;
  expect(await run(['status', '--minimum', '-'], { stdin })).toMatchObject({ code: 2, err });
  expect(await run(['lint', '--minimum', '-', 'examples/minimum.yaml'], { stdin })).toMatchObject({ err });
});
