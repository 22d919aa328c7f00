import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { METADATA_OUTPUT, TestFolder, cluster, parseDocuments, policy, release, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const EXAMPLE = ['render', '-f', 'examples/policies', '-f', 'examples/clusters.yaml'];

describe('the example fleet', () => {
  test("render prints each cluster's ConfigMap and HelmRelease in order, and prints problems to standard error", async () => {
    const { code, out, err } = await run(EXAMPLE);
    expect(code).toBe(1);
    expect(parseDocuments(out)).toMatchObject([
      { kind: 'ConfigMap', metadata: { namespace: 'fleet', name: 'cluster-name-audit-policy' } },
      {
        kind: 'HelmRelease',
        metadata: { name: 'cluster-name' },
        spec: { values: { audit: { policyRef: { hash: 'da099788' } } } },
      },
      { kind: 'ConfigMap', metadata: { name: 'edge-1-audit-policy' } },
      { kind: 'HelmRelease', metadata: { name: 'edge-1' } },
    ]);
    expect(err.split('\n')).toEqual([
      'fleet/dev-2: PolicyNotFound: ClusterAuditPolicy "no-such-policy": not found in namespace "fleet". Create it, or correct spec.auditPolicy.',
      expect.stringMatching(/^fleet\/edge-1: warning: The control plane has 1 node.*docs rollouts"/),
      '',
    ]);
  });

  test('the rendered ConfigMap contains the same bytes that the operator writes', async () => {
    const { out } = await run(EXAMPLE);
    const source = parse(readFileSync('examples/policies/k0rdent-full-example.yaml', 'utf8')) as {
      spec: unknown;
    };
    const { accepted } = readPolicySpec(source.spec);
    expect(parseDocuments(out)[2]).toMatchObject({ data: { policy: accepted?.yaml } });
  });
});

test('render prints the expected YAML for a single cluster', async () => {
  const stdin = `${policy('p')}---\n${cluster('c', '{auditPolicy: p}')}`;
  expect(await run(['render', '-'], { stdin })).toEqual({ code: 0, out: METADATA_OUTPUT, err: '' });
});

describe('messages about individual clusters', () => {
  const render = (...texts: string[]) => run(['render', '-'], { stdin: texts.join('---\n') });

  test('each problem in an invalid policy is reported once, followed by the affected clusters', async () => {
    const clusters = ['b', 'a'].map((name) => cluster(name, '{auditPolicy: typo}'));
    const { code, out, err } = await render(policy('typo', '[{level: None, user: [x]}]'), ...clusters);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err.split('\n')).toEqual([
      'standard input:4:39: error: rule 1: unknown field "user", did you mean "users"?',
      ' 4 |                {rules: [{level: None, user: [x]}]}',
      '   |                                       ^',
      'fleet/a: PolicyRefused: ClusterAuditPolicy "typo": invalid. rule 1 (line 4): unknown field "user", did you mean "users"?',
      'fleet/b: PolicyRefused: ClusterAuditPolicy "typo": invalid. rule 1 (line 4): unknown field "user", did you mean "users"?',
      '',
    ]);
  });

  test('render does not report an invalid policy that no cluster references', async () => {
    const { code, err } = await render(policy('typo', '[]'), policy('p'), cluster('c', '{auditPolicy: p}'));
    expect({ code, err }).toEqual({ code: 0, err: '' });
  });

  test('a policy that requires a newer Kubernetes version is rendered only for the cluster that runs that version', async () => {
    const { code, out, err } = await render(
      policy('any', '[{level: Metadata, resources: [{group: "*"}]}]'),
      cluster('new', '{auditPolicy: any}', ', annotations: {auditpolicy.dev/kubernetes-version: v1.36.1}'),
      cluster('old', '{auditPolicy: any}', ', annotations: {auditpolicy.dev/kubernetes-version: v1.35.1}'),
    );
    expect(code).toBe(1);
    expect(parseDocuments(out)).toMatchObject([
      { metadata: { name: 'new-audit-policy' } },
      { metadata: { name: 'new' } },
    ]);
    expect(err).toContain('standard input:4:63: error: rule 1, resources[0].group: Invalid value: "*"');
    expect(err).toContain('fleet/old: PolicyUnfit:');
  });

  test('--assume-kubernetes-version applies to a cluster whose version is unknown', async () => {
    const stdin = [
      policy('any', '[{level: None, resources: [{group: "*"}]}]'),
      cluster('c', '{auditPolicy: any}'),
    ];
    const args = ['render', '-', '--assume-kubernetes-version', '1.36'];
    expect(await run(args, { stdin: stdin.join('---\n') })).toMatchObject({ code: 0, err: '' });
    expect(await render(...stdin)).toMatchObject({ code: 1 });
  });

  test.each([
    ['a paused cluster', ', annotations: {auditpolicy.dev/paused: "true"}', '{auditPolicy: p}', 'Paused'],
    ['a cluster with spec.dryRun', '', '{auditPolicy: p, dryRun: true}', 'DryRun'],
  ])('render succeeds without printing anything for %s', async (_, meta, spec, reason) => {
    const { code, out, err } = await render(policy('p'), cluster('c', spec, meta));
    expect({ code, out }).toEqual({ code: 0, out: '' });
    expect(err).toMatch(new RegExp(`^fleet/c: ${reason}: `));
  });

  test('a HelmRelease that is suspended or targets another namespace is reported instead of rendered', async () => {
    const { code, out, err } = await render(
      policy('p'),
      cluster('a', '{auditPolicy: p}'),
      release('a', '{suspend: true}'),
      cluster('b', '{auditPolicy: p}'),
      release('b', '{targetNamespace: "else\\nwhere"}'),
    );
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain('fleet/a: HelmReleaseSuspended: ');
    expect(err).toContain(
      'fleet/b: RemoteTargetUnsupported: ClusterDeployment "b": the release goes to namespace "else\\nwhere"',
    );
  });

  const REF = '{audit: {logPath: "-", policyRef: {name: c-audit-policy, key: policy, hash: 0a1b2c3d}}}';

  test('when a cluster has opted out, render reports that the policyRef and the ConfigMap would be removed', async () => {
    const optedOut = cluster('c', '{}').replace(
      'name: c',
      'name: c, annotations: {auditpolicy.dev/default: "false"}',
    );
    const { code, out, err } = await render(optedOut, release('c', `{values: ${REF}}`));
    expect({ code, out }).toEqual({ code: 0, out: '' });
    expect(err).toBe(
      'fleet/c: would remove spec.values.audit.policyRef (revision 0a1b2c3d) from HelmRelease "c", and later ConfigMap "c-audit-policy"\n',
    );
  });

  test("clearing a cluster's policy reference does not remove a policyRef that points to another ConfigMap", async () => {
    const foreign = REF.replace('c-audit-policy', 'mine');
    const { code, err } = await render(cluster('c', '{}'), release('c', `{values: ${foreign}}`));
    expect({ code, err }).toEqual({
      code: 0,
      err: 'nothing to write, because no cluster references a policy\n',
    });
  });

  test('a policy that is already deployed is still rendered', async () => {
    const values = REF.replace('0a1b2c3d', 'da099788');
    const { code, out, err } = await render(
      policy('p'),
      cluster('c', '{auditPolicy: p}'),
      release('c', `{values: ${values}}`),
    );
    expect({ code, out, err }).toEqual({ code: 0, out: METADATA_OUTPUT, err: '' });
  });

  test('render shows an edited policy even if the input files contain an unfinished rollout', async () => {
    const managed = `, managedFields: [{manager: audit-policy-operator, operation: Apply, time: "2026-01-01T00:00:00Z", fieldsV1: {"f:spec": {"f:values": {"f:audit": {"f:policyRef": {"f:hash": {}}}}}}}]`;
    const live = release('c', `{values: ${REF}}`).replace('namespace: fleet', `namespace: fleet${managed}`);
    const { out } = await render(policy('p'), cluster('c', '{auditPolicy: p}'), live);
    expect(out).toBe(METADATA_OUTPUT);
  });
});

describe('--policy-only', () => {
  const print = (stdin: string, ...args: string[]) =>
    run(['render', '-', '--policy-only', ...args], { stdin });

  test("--policy-only prints the ConfigMap's exact content, even for an object read from the API server", async () => {
    const source = readFileSync('examples/policies/k0rdent-full-example.yaml', 'utf8');
    const { code, out, err } = await print(source.replace('metadata:', 'metadata:\n  generation: 1'));
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const configMap = parseDocuments((await run(EXAMPLE)).out)[2];
    expect(configMap).toMatchObject({ data: { policy: out } });
  });

  test('--policy-only escapes control characters without changing the value', async () => {
    const { out } = await print(policy('p', '[{level: None, users: ["\\u202ex"]}]'));
    expect(out).not.toContain('\u202e');
    expect(readPolicyFile(out).accepted?.policy.rules?.[0]?.users).toEqual(['\u202ex']);
  });

  test('--policy-only rejects a policy that kube-apiserver would consider invalid', async () => {
    const typo = await print(policy('typo', '[{level: None, user: [x]}]'));
    expect(typo).toMatchObject({ code: 1, out: '' });
    expect(typo.err).toContain('standard input:4:39: error: rule 1: unknown field "user"');
    const anyGroup = policy('any', '[{level: Metadata, resources: [{group: "*"}]}]');
    const old = await print(anyGroup);
    expect(old).toMatchObject({ code: 1, out: '' });
    expect(old.err).toContain('Kubernetes 1.34 rejects this policy. Set --assume-kubernetes-version if');
    expect(await print(anyGroup, '--assume-kubernetes-version=1.36')).toMatchObject({ code: 0, err: '' });
  });

  test.each([
    ['no', 'kind: List'],
    ['more than one', `${policy('a')}---\n${policy('b')}`],
  ])('--policy-only fails if the input has %s ClusterAuditPolicy', async (count, stdin) => {
    expect(await print(stdin)).toEqual({
      code: 2,
      out: '',
      err: `error: -: ${count} ClusterAuditPolicy found. --policy-only needs exactly one.\n`,
    });
  });
});

describe('unusable manifests', () => {
  const rows: [what: string, text: string, message: string][] = [
    ['no ClusterDeployment', policy('p'), 'error: FILE: no ClusterDeployment found.'],
    [
      'a ClusterDeployment without a name',
      `# fleet\n${cluster('""', '{}')}`,
      'error: FILE:2: this ClusterDeployment has no metadata.name.',
    ],
    [
      'a HelmRelease without an apiVersion',
      release('x').replace(/^apiVersion.*\n/, ''),
      'error: FILE:1: this HelmRelease has no apiVersion.',
    ],
    [
      'a name that would escape the output folder',
      cluster('"../../etc/passwd"', '{}'),
      'error: FILE:1: this ClusterDeployment has the metadata.name "../../etc/passwd", which Kubernetes does not accept.',
    ],
    [
      'a namespace that would escape the output folder',
      cluster('c', '{}', '', '".."'),
      'error: FILE:1: this ClusterDeployment has the metadata.namespace "..", which Kubernetes does not accept.',
    ],
    [
      'a reference that is not a string',
      cluster('c', '{auditPolicy: 7}'),
      'error: FILE:1: spec.auditPolicy of this ClusterDeployment is not a string. Write the name of a ClusterAuditPolicy.',
    ],
    [
      'a duplicate object',
      `${cluster('c', '{}')}---\n${cluster('c', '{}')}`,
      'error: FILE:6: ClusterDeployment fleet/c exists twice. The first is in FILE:1. If one is a patch, pass the output of "kubectl kustomize".',
    ],
    [
      'a duplicate field',
      cluster('c', '{auditPolicy: a, auditPolicy: b}'),
      'error: FILE:4:24: spec.auditPolicy: is repeated here, first on line 4: only one value would be used\n 4 | spec: {auditPolicy: a, auditPolicy: b}\n   |                        ^',
    ],
  ];
  test.each(rows)('render exits with 2 for %s', async (_, text, message) => {
    const file = folder.write('unusable.yaml', text);
    expect(await run(['render', file])).toEqual({
      code: 2,
      out: '',
      err: `${message.replaceAll('FILE', file)}\n`,
    });
  });

  test('invalid YAML is reported with its position and source line', async () => {
    const file = folder.write('broken.yaml', 'kind: ClusterDeployment\nspec: {\n');
    const { code, err } = await run(['render', file]);
    expect(code).toBe(2);
    expect(err).toMatch(
      new RegExp(`^error: ${file}:\\d:\\d+: not readable as YAML or JSON: .*\\n \\d \\| .*\\n +\\| +\\^\\n$`),
    );
  });

  test('--namespace sets the default namespace for objects, and an invalid value is rejected', async () => {
    const stdin = `${policy('p', '[{level: None}]', '""')}---\n${cluster('c', '{auditPolicy: p}', '', '')}`;
    expect(parseDocuments((await run(['render', '-'], { stdin })).out)).toMatchObject([
      { metadata: { namespace: 'default' } },
      { metadata: { namespace: 'default' } },
    ]);
    expect((await run(['render', '-', '-n', 'other'], { stdin })).out).toContain('namespace: other');
    expect(await run(['render', '-', '-n', '../x'], { stdin })).toMatchObject({ code: 2, out: '' });
  });
});

test('the rendered YAML escapes control characters in a policy', async () => {
  const stdin = `${policy('p', '[{level: None, users: ["\\u202ex"]}]')}---\n${cluster('c', '{auditPolicy: p}')}`;
  const { out } = await run(['render', '-'], { stdin });
  expect(out).not.toContain('\u202e');
  const [configMap] = parseDocuments(out);
  expect(configMap).toMatchObject({
    data: { policy: expect.stringMatching(/- ["']?(\u202e|\\u202e)x/) as unknown },
  });
});

describe('with a labelled control plane, render chooses the target as the operator does', () => {
  const REFERENCED = '{values: {audit: {policyRef: {name: c-audit-policy, key: policy, hash: abcdef01}}}}';
  const build = (name: string, labels: string) => `kind: KubeadmControlPlane
metadata: {name: cp, namespace: fleet, labels: {auditpolicy.dev/delivery: injection}}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata: {name: ${name}, namespace: fleet, labels: {${labels}}}
spec: {controlPlaneRef: {kind: KubeadmControlPlane, name: cp}, topology: {classRef: {name: standard}}}
`;
  const render = (...texts: string[]) =>
    run(['render', '-'], { stdin: [policy('p'), cluster('c', '{auditPolicy: p}'), ...texts].join('---\n') });

  test('a HelmRelease without a policy is left alone', async () => {
    expect(parseDocuments((await render(build('c', ''), release('c'))).out)).toMatchObject([
      { kind: 'ConfigMap' },
      { kind: 'KubeadmControlPlane' },
    ]);
  });

  test.each([
    ['its Cluster has the label', [build('c', 'auditpolicy.dev/delivery: annotation')]],
    ['the values of HelmRelease "c" already have a policy', [build('c', ''), release('c', REFERENCED)]],
    ['its Cluster is "c-k8s"', [build('c-k8s', 'helm.toolkit.fluxcd.io/name: c'), release('c')]],
  ])('it reports a conflict if %s', async (cause, texts) => {
    expect(await render(...texts)).toEqual({
      code: 1,
      out: '',
      err: expect.stringMatching(`TargetConflict: KubeadmControlPlane "cp".* but ${cause}`) as unknown,
    });
  });
});
