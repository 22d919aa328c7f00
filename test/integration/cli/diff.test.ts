import { LiveObjects } from '../../../src/cli/fleet/forecast/live-objects.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { ControlPlanes, installKubeadmCrd } from '../../support/control-planes.ts';
import { FaultProxy } from '../../support/fault-proxy/index.ts';
import { deploymentManifest } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';
import type { RunResult } from '../../unit/cli/run.ts';

/** A fleet with one policy on several clusters, and files with edits that have not been applied yet. */
let s: Scenario;
/** `diff` compares waves and halts across namespaces, so on the shared server, other tests' clusters would change its warnings. */
let server: ControlPlane;
let other: string;
const HASH = 'da099788';

beforeAll(async () => {
  server = await startControlPlane();
  const api = await apiFromKubeconfig(server.kubeconfig);
  await installCrds(api);
  await installKubeadmCrd(api);
  s = await Scenario.start('cli-diff', { kubeconfig: server.kubeconfig }, api);
  other = await createNamespace(s.api, 'cli-diff-other');
  await s.fleet.createPolicy('p');
  await s.fleet.createPolicy('unused', [{ level: 'None', users: ['a', 'b'] }]);
  await s.fleet.createPolicy('refused', [{ level: 'Metadata', user: ['x'] }]);
  await s.deliver('single', 'p', { controlPlaneNumber: 1 });
  await s.deliver('three', 'p', { controlPlaneNumber: 3 });
  await s.deliver('suspended', 'p', { controlPlaneNumber: 2 });
  await s.api.mergePatch(helmReleases(s.namespace, 'suspended'), { spec: { suspend: true } });
  await s.fleet.createDeployment('waiting', { auditPolicy: 'p' });
  await s.fleet.createDeployment('elsewhere', { auditPolicy: 'refused' });
  await s.waitFor('waiting', 'False', 'HelmReleaseNotFound');
});

afterAll(async () => {
  await s.stop();
  await server.stop();
});

const manifest = (name: string, rules: string, namespace = s.namespace, annotations = '') =>
  `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: {name: ${name}, namespace: ${namespace}${annotations}}
spec: {policy: {rules: ${rules}}}
`;
const diff = (stdin: string, args: readonly string[] = []): Promise<RunResult> =>
  runOn(server.kubeconfig, ['diff', '-f', '-', ...args], { stdin });
const diffInNamespace = (stdin: string, args: readonly string[] = []): Promise<RunResult> =>
  diff(stdin, ['-n', s.namespace, ...args]);
const NONE_FOR_BOB = '[{level: None, users: [bob]}, {level: Metadata}]';

test('diff lists the rules that an edit changes and the clusters that are affected or at risk, and exits with code 1', async () => {
  const { code, out, err } = await diff(manifest('p', NONE_FOR_BOB), ['--all']);
  expect(code).toBe(1);
  // This server has no Deployment that would show the webhook's settings.
  expect(err).toMatch(/^note: .* will deny this change if webhook.lint.enforce is on: rule 1 drops .*\n$/);
  const [text = '', table = '', , sum = ''] = out.split('\n\n');
  expect(text).toMatch(
    new RegExp(
      `^${s.namespace}/p as deployed \\(revision ${HASH}\\)\\s+→ standard input: ClusterAuditPolicy p \\(revision`,
    ),
  );
  expect(text).toContain('\n  added    rule 1 (line 4): None users=bob\n');
  expect(text).toContain(
    '\n  lost     Metadata by rule 1 → None by rule 1 (line 4)\n           user=bob verb=get pods',
  );
  expect(parseTable(table).map((row) => [row.CLUSTER, row.DEPLOYED, row.UPDATE, row.NODES])).toEqual([
    ['single', HASH, 'in its turn', '1'],
    ['suspended', HASH, 'waits for its suspended HelmRelease', '2'],
    ['three', HASH, 'in its turn', '3'],
    ['waiting', '-', 'waits for its cluster', '-'],
  ]);
  expect(sum.replaceAll('\n  ', ' ')).toBe(
    `1 policy: 1 different
4 clusters: 3 would be updated
clusters that could lose etcd's quorum (one node, or an even number): 2: ${s.namespace}/single, ${s.namespace}/suspended; see "kubectl audit-policy docs rollouts"
`,
  );
});

test('diff reports that an unchanged policy will not cause a rollout, and exits with code 0', async () => {
  expect(await diffInNamespace(manifest('p', '[{level: Metadata}]'))).toEqual({
    code: 0,
    out: expect.stringMatching(
      /^Policy p .* would restart 0 control planes:\n.*\nNot updated: 1 cluster\n +waiting [^]*\n1 policy: 1 unchanged\n4 clusters: 0 would be updated\n$/,
    ) as unknown,
    err: '',
  });
});

test('for an edit that does not change what is logged, diff exits with 0 if the policy is unused, and with 1 if a rollout would start', async () => {
  const buildReorderedPolicy = (name: string) => manifest(name, '[{level: None, users: [b, a]}]');
  const unused = await diffInNamespace(buildReorderedPolicy('unused'));
  expect(unused.code).toBe(0);
  expect(unused.out).toContain('equivalent: every request is recorded as before');
  await s.fleet.createRelease('words');
  await s.fleet.createDeployment('words', { auditPolicy: 'unused' });
  await s.waitFor('words', 'True', 'Succeeded');
  const used = await diffInNamespace(buildReorderedPolicy('unused'));
  expect(used.code).toBe(1);
  expect(used.out).toContain('1 policy: 1 equivalent\n1 cluster: 1 would be updated\n');
  // The edit really starts a rollout, because the operator compares the bytes.
  const before = await s.hash('words');
  await s.fleet.editPolicy('unused', [{ level: 'None', users: ['b', 'a'] }]);
  const told = dig(
    parseOutput(await diffInNamespace(buildReorderedPolicy('unused'), ['-o', 'json'])),
    'policies',
    0,
    'hash',
  );
  expect(told).not.toBe(before);
  await s.waitForHash('words', String(told));
});

test('diff compares a plain policy file with the named policy, or reports it as new', async () => {
  const file = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Request}]\n';
  const { code, out } = await diffInNamespace(file, ['p']);
  expect(code).toBe(1);
  expect(out).toContain('changed  rule 1 → rule 1 (line 3): level Metadata → Request\n');
  const unnamed = await diffInNamespace(file);
  expect(unnamed).toMatchObject({ code: 2, out: '' });
  expect(unnamed.err).toContain('standard input: a policy file has no name. Specify the ClusterAuditPolicy');
  const fresh = await diffInNamespace(file, ['not-there']);
  expect(fresh.code).toBe(1);
  expect(fresh.out).toContain(`${s.namespace}/not-there: new (revision `);
});

test('when given several policies, diff compares each with its stored version, even if that version is invalid', async () => {
  const ended = await diffInNamespace(
    [manifest('p', '[{level: Metadata}]'), manifest('refused', '[{level: Metadata}]')].join('---\n'),
    ['-o', 'json'],
  );
  expect(ended.code).toBe(1);
  expect(parseOutput(ended)).toMatchObject({
    different: true,
    policies: [
      { name: 'p', state: 'same', hash: HASH, diff: { sameness: 'same', requests: [] } },
      { name: 'refused', state: 'unreadable', hash: HASH, diff: { before: { hash: null }, requests: [] } },
    ],
    summary: { willRoll: 0, atRisk: [] },
  });
  expect(dig(parseOutput(ended), 'policies', 1, 'reason')).toContain('did you mean "users"?');
  const one = await diffInNamespace(
    manifest('p', '[{level: Metadata}]') + '---\n' + manifest('q', '[{level: None}]'),
    ['p'],
  );
  expect(one.code).toBe(0);
});

test.each([
  ['p', NONE_FOR_BOB, 0],
  ['p', '[{level: Request}]', 1],
  ['not-there', '[{level: Metadata}]', 0],
  ['not-there', '[{level: Request}]', 1],
  ['refused', '[{level: Request}]', 1],
])('--fail-on leak: policy %s with rules %s exits with code %i', async (name, rules, expected) => {
  const { code, out } = await diffInNamespace(manifest(name, rules), ['--fail-on', 'leak']);
  expect(code).toBe(expected);
  expect(out.match(/^the content of secrets /gm) ?? []).toHaveLength(expected);
});

test('diff reports that updates wait when an annotation puts the edit on hold', async () => {
  const held = manifest('p', NONE_FOR_BOB, s.namespace, ', annotations: {auditpolicy.dev/propagation: Hold}');
  const { out } = await diffInNamespace(held);
  expect(parseTable(out.split('\n\n')[1] ?? '').map((row) => [row.CLUSTER, row.UPDATE])).toEqual([
    ['single', 'waits for the hold to end'],
    ['suspended', 'waits for its suspended HelmRelease'],
    ['three', 'waits for the hold to end'],
    ['waiting', 'waits for its cluster'],
  ]);
});

test('diff reports the problems in an invalid file, and skips the comparison', async () => {
  const { code, out, err } = await diffInNamespace(manifest('p', '[{level: Metadata, user: [x]}]'));
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain('rule 1: unknown field "user", did you mean "users"?');
});

test('diff reports a usage error for a policy in another namespace, or for a name that is not in the files', async () => {
  const outside = await diffInNamespace(manifest('p', '[{level: None}]', other));
  expect(outside).toMatchObject({ code: 2, out: '' });
  expect(outside.err).toContain(
    `ClusterAuditPolicy ${other}/p is not in namespace "${s.namespace}". Use -n ${other}, or --all`,
  );
  const missing = await diffInNamespace(manifest('p', '[{level: None}]'), ['q']);
  expect(missing.err).toContain('standard input: no ClusterAuditPolicy "q" found.');
  expect(missing.code).toBe(2);
});

test('when policy references change, diff compares the old and new policies and lists only the clusters that switch', async () => {
  const moves = [
    deploymentManifest('three', { auditPolicy: 'q' }),
    ...['single', 'suspended'].map((name) => ({
      ...deploymentManifest(name),
      metadata: { name, annotations: { 'auditpolicy.dev/default': 'false' } },
    })),
  ];
  const files = [manifest('q', NONE_FOR_BOB), ...moves.map((move) => `${JSON.stringify(move)}\n`)].join(
    '---\n',
  );
  const { code, out } = await diffInNamespace(files);
  expect(code).toBe(1);
  expect(out).toContain(`spec.auditPolicy p → q in 1 cluster of ${s.namespace}: three\n`);
  expect(out).toContain('\n  lost     Metadata by rule 1 → None by rule 1 (line 4)\n');
  expect(out).toContain(
    `p → (none) in 2 clusters of ${s.namespace}: single, suspended\nno request is recorded any more\n`,
  );
  const readRows = (title: string) =>
    parseTable(out.slice(out.indexOf(title))).map((row) => [row.CLUSTER, row.UPDATE]);
  expect(readRows('The removal of the policy would restart 2 control planes')).toEqual([
    ['single', 'in its turn'],
    ['suspended', 'waits for its suspended HelmRelease'],
  ]);
  expect(readRows('\nPolicy q (revision')).toEqual([['three', 'in its turn']]);
  expect(out).toContain('1 policy: 1 new\n3 changed references\n3 clusters: 3 would be updated\n');
  expect(parseOutput(await diffInNamespace(files, ['q', '-o', 'json'])).clusters).toMatchObject([
    { name: 'three' },
  ]);
});

test('diff reports that it did not compare a ClusterDeployment in another namespace', async () => {
  const file = { ...deploymentManifest('three'), metadata: { name: 'three', namespace: other } };
  expect(await diffInNamespace(JSON.stringify(file))).toEqual({
    code: 0,
    out: '0 clusters: 0 would be updated\n',
    err: 'note: 1 ClusterDeployment of other namespaces not compared. Use --all.\n',
  });
});

describe('a policy that requires Kubernetes 1.36, when only the control plane reports its version', () => {
  const edit = () =>
    manifest('versioned', '[{level: Metadata, resources: [{group: "*", resources: [pods]}]}]');
  let proxy: FaultProxy;

  beforeAll(async () => {
    proxy = await FaultProxy.start(server.kubeconfig);
    const planes = new ControlPlanes(s.api, s.namespace);
    await planes.create('recent', 'KubeadmControlPlane', 3, HASH);
    await planes.upgrade('recent', 'v1.36.3');
    await planes.setRolledOut('recent', 'KubeadmControlPlane', true);
    await s.fleet.createPolicy('versioned');
    await s.deliver('recent', 'versioned');
  });
  afterEach(() => proxy.clearRules());
  afterAll(() => proxy.close());

  async function findCluster(command: string, stdin = edit()): Promise<unknown> {
    const args = [...command.split(' '), '-n', s.namespace, '-o', 'json'];
    const { clusters } = parseOutput(await runOn(proxy.kubeconfig, args, { stdin }));
    return (clusters as { name: string }[]).find(({ name }) => name === 'recent');
  }

  test("status shows the control plane's Kubernetes version", async () => {
    expect(await findCluster('status')).toMatchObject({ kubernetesVersion: '1.36' });
  });

  test.each(['diff -f -', 'adopt --check -f -'])('%s predicts the rollout', async (command) => {
    expect(await findCluster(command)).toMatchObject({ outlook: 'rolls', reason: null, unread: [] });
  });

  test.each(['clusters', 'kubeadmcontrolplanes'])(
    'diff marks its prediction as uncertain if the user may not read %s',
    async (kind) => {
      proxy.add({ match: { kind }, fault: { do: 'answer', status: 403 } });
      expect(await findCluster('diff -f -')).toMatchObject({
        reason: 'PolicyUnfit',
        message: expect.stringContaining(
          'may be wrong, because the control plane could not be read',
        ) as unknown,
        unread: expect.arrayContaining(['controlPlane']) as unknown,
      });
    },
  );

  test('diff predicts that a second edit will be delayed while the control plane is unreachable', async () => {
    proxy.add({ match: { kind: 'kubeadmcontrolplanes' }, fault: { do: 'answer', status: 500 } });
    const found = await findCluster('diff -f -', manifest('versioned', NONE_FOR_BOB));
    expect(found).toMatchObject({ outlook: 'waits', willRoll: true, unread: ['controlPlane'] });
    expect((await runOn(proxy.kubeconfig, ['check', '-n', s.namespace])).out).toContain(
      'written by the operator',
    );
  });
});

test('diff does not send any write requests', async () => {
  const snapshotObjects = async () =>
    JSON.stringify(
      await Promise.all(
        [helmReleases, clusterDeployments, auditPolicies, configMaps].map((kind) =>
          s.api.list(kind(s.namespace)),
        ),
      ),
    );
  await s.settledWrites();
  const then = await snapshotObjects();
  await diffInNamespace(manifest('p', NONE_FOR_BOB));
  expect(await snapshotObjects()).toBe(then);
});

test('diff reads files with aliases outside the policy', async () => {
  const policy = manifest('p', '[{level: Metadata}]');
  const release = `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: &app web}\nspec: {releaseName: *app}\n`;
  expect(await diffInNamespace(`${policy}\n---\n${release}`)).toMatchObject({ code: 0, err: '' });
});

test("without -n, diff uses the file's own namespace", async () => {
  const { code, out } = await diff(manifest('p', NONE_FOR_BOB));
  expect(code).toBe(1);
  expect(out).toContain('4 clusters: 3 would be updated');
});

test('the merged object has the annotations and the spec that a server-side apply produces', async () => {
  const path = clusterDeployments(other, 'merged');
  const git = { fieldManager: 'git', force: true };
  const first = deploymentManifest(
    'merged',
    { auditPolicy: 'p' },
    { removed: '1', changed: '1', shared: '1' },
  );
  await s.api.apply(path, first, git);
  const { apiVersion, kind } = first;
  await s.api.apply(
    path,
    { apiVersion, kind, metadata: { name: 'merged', annotations: { shared: '1' } } },
    { fieldManager: 'plugin' },
  );
  await s.api.mergePatch(path, { metadata: { annotations: { annotated: '1' } }, spec: { dryRun: true } });
  const live = new LiveObjects();
  live.add(await s.api.get(path), 'ClusterDeployment');
  const metadata = { name: 'merged', namespace: other, annotations: { changed: '2', added: '2' } };
  const commit = { ...deploymentManifest('merged'), metadata };
  const merged = live.merge(commit, 'ClusterDeployment');
  const applied = await s.api.apply(path, commit, git);
  expect(applied.metadata.annotations).toEqual({ added: '2', annotated: '1', changed: '2', shared: '1' });
  expect(dig(merged, 'metadata', 'annotations')).toEqual(applied.metadata.annotations);
  expect(dig(merged, 'spec')).toEqual(dig(applied, 'spec'));
});
