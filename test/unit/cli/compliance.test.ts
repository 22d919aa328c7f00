import { checkMinimum } from '../../../src/analysis/minimum/search.ts';
import { evaluateClusterState, type ClusterState } from '../../../src/operator/plan/status/cluster-state.ts';
import { buildMinimumTable } from '../../../src/cli/fleet/compliance-table.ts';
import { evaluateRequirements, summarizeCompliance } from '../../../src/cli/fleet/compliance.ts';
import {
  determineRunningPolicy,
  type RunningCluster,
  type NodeStatus,
} from '../../../src/cli/fleet/running-policy.ts';
import type { Phase } from '../../../src/operator/plan/objects/changes.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { edited, metadata, observed, request, settings, steady } from '../operator/plan/fixtures.ts';
import { run } from './run.ts';

const [MAY, JUNE] = ['2026-05-01T00:00:00.000Z', '2026-06-01T00:00:00.000Z'];

describe('the revisions that a cluster runs', () => {
  const { hash } = metadata;
  const changes = (...entries: [string, Phase][]) => ({
    changes: entries.map(([each, state]) => ({ hash: each, state, since: JUNE })),
  });
  const seen: NodeStatus = { nodes: 'current', hasLog: true, reads: (each) => each === hash };
  const applied = evaluateClusterState(steady, settings, false);
  const done: ClusterState = { ...applied, consumed: 'yes', rolledOut: 'yes', ...changes([hash, 'done']) };
  const rolling = (...earlier: [string, Phase][]): ClusterState => ({
    ...done,
    rolledOut: 'no',
    ...changes([hash, 'rolling'], ...earlier),
  });

  test.each<[string, ClusterState, string, string[]]>([
    ['all nodes have the policy', done, 'confirmed', [hash]],
    ['only Flux can be seen', applied, 'unconfirmed', [hash]],
    [
      'an edit is not delivered yet',
      evaluateClusterState(edited, settings, false),
      'unconfirmed',
      [request.hash],
    ],
    [
      'an edit is refused',
      { ...done, delivered: false, policy: { name: 'p', hash: null } },
      'confirmed',
      [hash],
    ],
    [
      'a rollout goes on',
      rolling(['b', 'failed'], ['a', 'done'], ['z', 'done']),
      'confirmed',
      [hash, 'b', 'a'],
    ],
    ['the rollout before was not seen', rolling(['a', 'applied']), 'unconfirmed', [hash, 'a']],
    ['the first rollout goes on', rolling(), 'unknown', [hash]],
    ['a rollout follows a removal', rolling(['none', 'done']), 'unknown', [hash]],
    ['the control plane takes no policy', { ...done, consumed: 'no' }, 'unknown', []],
    ['the ConfigMap was changed', { ...done, configMap: { name: 'c', hash: 'other' } }, 'unknown', []],
    ['the HelmRelease is missing', { ...done, helmRelease: null }, 'unknown', []],
    ['the policy was never delivered', evaluateClusterState(observed(), settings, false), 'none', []],
    ['the policy is being removed', { ...done, policy: null }, 'none', []],
  ])('%s', (_, cluster, evidence, hashes) =>
    expect(determineRunningPolicy(cluster, seen)).toMatchObject({ evidence, hashes }),
  );

  test.each<[string, Partial<NodeStatus>, string]>([
    ['the user cannot see the nodes', { nodes: 'unseen' }, 'unconfirmed'],
    ['the provider has outdated nodes', { nodes: 'outdated' }, 'unknown'],
    ['the API servers write no log', { hasLog: false }, 'noLog'],
  ])('a finished rollout is not enough if %s', (_, sight, evidence) =>
    expect(determineRunningPolicy(done, { ...seen, ...sight })).toMatchObject({ evidence, since: null }),
  );

  test('before Flux has applied an edit, the cluster counts by both revisions', () => {
    const cluster: ClusterState = { ...rolling(['a', 'done']), consumed: 'no' };
    const behind = { ...seen, reads: (each: string) => each === 'a' };
    expect(determineRunningPolicy(cluster, behind)).toMatchObject({
      evidence: 'confirmed',
      hashes: [hash, 'a'],
    });
    expect(determineRunningPolicy(cluster, { ...seen, reads: () => false }).evidence).toBe('unknown');
  });

  test('the time is known only if the operator has recorded the end of this rollout', () => {
    const recorded = { hash, state: 'done', sinceMs: Date.parse(MAY) } as const;
    expect(determineRunningPolicy(done, seen, recorded).since).toBe(MAY);
    expect(determineRunningPolicy(done, seen, { ...recorded, state: 'rolling' }).since).toBeNull();
    expect(determineRunningPolicy({ ...done, mode: 'observer' }, seen, recorded).since).toBeNull();
    expect(determineRunningPolicy(applied, seen, recorded).since).toBeNull();
  });
});

describe('the demands', () => {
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
  const cluster = (name: string, parts: Partial<RunningCluster> = {}): RunningCluster => ({
    ...{ namespace: 'ns', name, evidence: 'confirmed', since: MAY, note: '', revisions: [good] },
    ...parts,
  });
  const headline = (...clusters: RunningCluster[]) =>
    buildMinimumTable(evaluateRequirements(minimum, clusters), clusters, '').headline;

  test('an exemption is no demand, and a demand is kept since the latest rollout', () => {
    expect(evaluateRequirements(minimum, [cluster('a', { since: JUNE }), cluster('b')])).toEqual([
      { rule: 2, reason: 'secrets', isWarning: false, result: 'kept', kept: 2, since: JUNE, findings: [] },
    ]);
    expect(evaluateRequirements(minimum, [cluster('a', { since: null }), cluster('b')])).toMatchObject([
      { since: null },
    ]);
  });

  test('one revision of a rollout breaks a demand, and clusters with the same cause share a finding', () => {
    const clusters = ['a', 'b'].map((name) => cluster(name, { revisions: [good, bad] }));
    expect(evaluateRequirements(minimum, clusters)).toMatchObject([
      {
        kept: 0,
        findings: [{ result: 'broken', clusters: ['ns/a', 'ns/b'], cause: { hash: 'bad', rule: 1 } }],
      },
    ]);
  });

  test('an undecided search keeps nothing, but what it has found is broken', () => {
    const undecided: typeof checkMinimum = (...args) => ({ ...checkMinimum(...args), isUndecided: true });
    const demands = evaluateRequirements(
      minimum,
      [cluster('a'), cluster('b', { revisions: [bad] })],
      undecided,
    );
    expect(summarizeCompliance(demands, 2)).toMatchObject({
      result: 'broken',
      kept: 0,
      broken: 1,
      unknown: 1,
    });
  });

  test.each<[Partial<RunningCluster>, string]>([
    [{}, 'PASS: 2 of 2 clusters meet the minimum.'],
    [{ revisions: [bad] }, 'FAIL: 1 of 2 clusters meets the minimum. 1 records too little.'],
    [{ evidence: 'noLog' }, 'FAIL: 1 of 2 clusters meets the minimum. 1 records too little.'],
    [{ evidence: 'none' }, 'FAIL: 1 of 2 clusters meets the minimum. 1 has no policy.'],
    [{ evidence: 'unknown' }, 'UNKNOWN: 1 of 2 clusters meets the minimum. 1 is unknown.'],
    [{ evidence: 'unconfirmed' }, 'NOT VERIFIED: 1 of 2 clusters meets the minimum. 1 is not verified.'],
    [
      { revisions: [{ ...good, policy: undefined }] },
      'UNKNOWN: 1 of 2 clusters meets the minimum. 1 is unknown.',
    ],
  ])('the first line has the worst result: %j', (parts, line) =>
    expect(headline(cluster('a'), cluster('b', parts))).toBe(line),
  );

  test('a cluster that keeps the minimum but is about to change has a note', () => {
    const clusters = [cluster('a'), cluster('b', { note: 'its rollout has not finished' })];
    expect(buildMinimumTable(evaluateRequirements(minimum, clusters), clusters, '').notes).toEqual([
      'ns/b: pass, its rollout has not finished',
    ]);
  });

  test('an empty fleet proves nothing', () => expect(headline()).toMatch(/^UNKNOWN: 0 of 0 /));
});

test.each([
  [['--report', 'a.html'], '--report needs --minimum'],
  [['--minimum', '-', '--watch'], 'cannot be used with'],
  [['--minimum', '-', '-o', 'name'], 'has no -o name'],
  [['--minimum', '-'], 'requires nothing'],
])('status %j is wrong usage', async (args, message) => {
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
])('a demand that every policy would keep is refused: %j', async (rules, message) => {
  const stdin = `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n${rules}`;
  const err = expect.stringContaining(message) as string;
  expect(await run(['status', '--minimum', '-'], { stdin })).toMatchObject({ code: 2, err });
  expect(await run(['lint', '--minimum', '-', 'examples/minimum.yaml'], { stdin })).toMatchObject({ err });
});
