import { parse } from 'yaml';
import { apiFromKubeconfig, sharedKubeconfig } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { releaseManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { readKubeconfig } from '../../support/kubeconfig.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { startOperator } from '../../support/operator.ts';
import { Scenario } from '../../support/scenario.ts';
import { run, TestFolder, type RunResult, type RunOptions } from '../../unit/cli/run.ts';

/** Clusters in every state that a user can encounter, for testing the commands that display them. */
let s: Scenario;
const HASH = 'da099788';

beforeAll(async () => {
  s = await Scenario.start('cli-fleet');
  await s.fleet.createPolicy('p');
  await s.deliver('in-place', 'p');
  await s.deliver('paused', 'p');
  await s.api.mergePatch(clusterDeployments(s.namespace, 'paused'), {
    metadata: { labels: { stage: 'test' }, annotations: { 'auditpolicy.dev/paused': 'true' } },
  });
  await s.fleet.createDeployment('lost', { auditPolicy: 'no-such-policy' });
  await s.fleet.createDeployment('waiting', { auditPolicy: 'p' });
  await s.fleet.createDeployment('unnamed');
  await s.fleet.createPolicy('typo', [{ level: 'Metadata', user: ['x'] }]);
  await s.waitFor('lost', 'False', 'PolicyNotFound');
  await s.waitFor('waiting', 'False', 'HelmReleaseNotFound');
});

afterAll(() => s.stop());

function kubectl(args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  return runOn(sharedKubeconfig(), [...args, '-n', s.namespace], options);
}

describe('get', () => {
  test('get policies shows readiness, hash, rule count, cluster counts and a message', async () => {
    const { code, out, err } = await kubectl(['get']);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(parseTable(out)).toEqual([
      {
        NAME: 'p',
        READY: 'True',
        REVISION: HASH,
        RULES: '1',
        CLUSTERS: '3',
        'IN PLACE': '2',
        ROLLOUT: 'Waiting: HelmReleaseNotFound on waiting. 2 of 3 clusters in place',
      },
      {
        NAME: 'typo',
        READY: 'False',
        REVISION: '-',
        RULES: '-',
        CLUSTERS: '0',
        'IN PLACE': '0',
        ROLLOUT: 'Invalid: rule 1: unknown field "user", did you mean "users"?',
      },
    ]);
  });

  test('get clusters shows the referenced policy, the deployed hash and the state', async () => {
    const { code, out } = await kubectl(['get', 'clusters']);
    expect(code).toBe(0);
    expect(parseTable(out)).toEqual([
      expect.objectContaining({
        NAME: 'in-place',
        READY: 'True',
        POLICY: 'p',
        DESIRED: HASH,
        STATE: 'InPlace',
      }),
      expect.objectContaining({ NAME: 'lost', READY: 'False', DESIRED: '-', STATE: 'PolicyNotFound' }),
      expect.objectContaining({
        NAME: 'paused',
        READY: 'True',
        RUNNING: `${HASH}(unconfirmed)`,
        STATE: 'InPlace',
      }),
      expect.objectContaining({ NAME: 'unnamed', READY: '-', POLICY: '-', STATE: 'NoPolicy' }),
      expect.objectContaining({ NAME: 'waiting', READY: 'False', STATE: 'HelmReleaseNotFound' }),
    ]);
  });

  test('-o wide adds columns, and -l and name arguments filter the rows', async () => {
    const wide = await kubectl(['get', 'clusters', '-o', 'wide', '-l', 'stage=test']);
    expect(parseTable(wide.out)).toEqual([
      expect.objectContaining({ NAME: 'paused', 'IN VALUES': HASH, MODE: 'writer', KUBERNETES: '1.34' }),
    ]);
    const one = await kubectl(['get', 'policies', 'typo', '-o', 'name']);
    expect(one).toEqual({ code: 0, out: 'clusterauditpolicy.k0rdent.mirantis.com/typo\n', err: '' });
  });

  test('get reports an unknown name and exits with code 1', async () => {
    const { code, err } = await kubectl(['get', 'policies', 'p', 'q']);
    expect({ code, err }).toEqual({ code: 1, err: `policies "q" not found in namespace "${s.namespace}"\n` });
  });

  test('get does not print a table for an empty namespace, and suggests other namespaces', async () => {
    const empty = await createNamespace(s.api, 'cli-empty');
    const { code, out, err } = await runOn(sharedKubeconfig(), ['get', '-n', empty]);
    expect({ code, out }).toEqual({ code: 0, out: '' });
    expect(err).toContain(`no policies in namespace "${empty}"\nFound in other namespaces: `);
    expect(err).toMatch(/ \(\d+\)(?: and \d+ more)?\. Choose one with -n, or all with -A\.\n$/);
  });

  test.each(['get', 'status'])('%s --no-headers prints the rows without a header', async (command) => {
    const kind = command === 'get' ? ['clusters'] : [];
    const { out } = await kubectl([command, ...kind, '--no-headers']);
    const names = out.split('\n').map((line) => line.split(' ')[0]);
    expect(names).toEqual(['in-place', 'lost', 'paused', 'unnamed', 'waiting', '']);
  });

  test("kubectl's connection flags work without a kubeconfig", async () => {
    const { ca, server, token } = await readKubeconfig(sharedKubeconfig());
    const folder = new TestFolder();
    const file = folder.write('ca.crt', ca);
    const login = [
      '-s',
      server,
      '--token',
      token,
      '--certificate-authority',
      file,
      '--request-timeout',
      '30',
    ];
    const get = ['get', 'policies', 'p', '-n', s.namespace, '-o', 'name'];
    expect(await run([...get, ...login])).toEqual({
      code: 0,
      out: 'clusterauditpolicy.k0rdent.mirantis.com/p\n',
      err: '',
    });
    folder.remove();
  });

  test.each([
    ['status', ['status'], 'in', 'in-place'],
    ['get clusters', ['get', 'clusters'], 'in', 'in-place'],
    ['get policies', ['get', 'policies'], 'ty', 'typo'],
  ])('shell completion suggests names after %s', async (_, command, begin, name) => {
    const words = [...command, '--kubeconfig', sharedKubeconfig(), '-n', s.namespace, begin];
    expect(await run(['__complete', ...words])).toEqual({ code: 0, out: `${name}\n:4\n`, err: '' });
  });

  test.each([
    ['adopt', ['adopt', '--check']],
    ['release', ['release', '--all']],
    ['release of one cluster', ['release', 'in-place']],
    ['verify', ['verify', '--all']],
  ])('%s suggests other namespaces when the namespace has no clusters', async (_, args) => {
    const empty = await createNamespace(s.api, 'cli-empty');
    const { err } = await runOn(sharedKubeconfig(), [...args, '-n', empty]);
    expect(err).toContain('Found in other namespaces: ');
  });

  test('the CLI reports rejected credentials and exits with code 2', async () => {
    const { server } = await readKubeconfig(sharedKubeconfig());
    const login = ['--kubeconfig', sharedKubeconfig(), '--token', 'outdated'];
    expect(await run(['get', ...login])).toEqual({
      code: 2,
      out: '',
      err: `error: the API server at ${new URL(server).href} rejects the credentials. Renew them, or check --kubeconfig and --context.\n`,
    });
  });

  test('get -A lists objects in all namespaces, with a NAMESPACE column', async () => {
    const { out } = await runOn(sharedKubeconfig(), ['get', 'policies', 'typo', '-A']);
    expect(parseTable(out)).toContainEqual(
      expect.objectContaining({ NAMESPACE: s.namespace, NAME: 'typo', READY: 'False' }),
    );
  });

  test('-o json and -o yaml print the same object', async () => {
    const json = parseOutput(await kubectl(['get', 'policies', 'p', '-o', 'json']));
    expect(json).toEqual({
      policies: [
        {
          namespace: s.namespace,
          name: 'p',
          ready: true,
          hash: HASH,
          sha256: 'da0997888f2e0ad8de523ec2e7efde07b4551af6db9e58cad6008147246f8249',
          rules: 1,
          clusters: 3,
          clustersInPlace: 2,
          propagation: 'Bounded',
          rolledOut: {
            status: 'Unknown',
            reason: 'RollingOut',
            message: 'Waiting: HelmReleaseNotFound on waiting. 2 of 3 clusters in place',
          },
          paused: false,
          message: '1 rule, hash da099788.',
        },
      ],
    });
    expect(parse((await kubectl(['get', 'policies', 'p', '-o', 'yaml'])).out)).toEqual(json);
  });

  test('get reports a usage error for an unknown kind', async () => {
    const { code, err } = await kubectl(['get', 'pods']);
    expect({ code, err }).toEqual({
      code: 2,
      err: 'error: unknown kind "pods". Use policies or clusters.\n',
    });
  });
});

describe('status', () => {
  test('status shows the progress and state of each cluster, followed by a summary, and exits with code 1', async () => {
    const { code, out } = await kubectl(['status']);
    expect(code).toBe(1);
    expect(out).toMatch(/^Policy: {2}no-such-policy\nStatus: {2}✗ Needs you\. 0 of 1 cluster done/);
    expect(parseTable(out)).toEqual([
      { CLUSTER: 'lost', RUNNING: '-', AGE: '-', STATUS: '✗ Needs you: policy not found' },
    ]);
    const others = out.slice(out.indexOf('Policy:  p,'));
    expect(others).toContain(`p, revision ${HASH}\nStatus:  ○ Waiting. 2 of 3 clusters done, 1 waiting.`);
    expect(parseTable(others)).toMatchObject([
      { CLUSTER: 'in-place', RUNNING: `${HASH}(unconfirmed)`, STATUS: '✔ Done' },
      { CLUSTER: 'paused', STATUS: '✔ Done' },
      { CLUSTER: 'waiting', RUNNING: '-', STATUS: '○ Waiting for its cluster' },
    ]);
    expect(out).toContain('No policy. 1 cluster without a reference.');
    expect(out).toContain('\n\nTotal:   2 of 5 clusters done, 1 needs you, 1 waiting, 1 without a policy.\n');
  });

  test('status exits with code 0 when all policies are deployed', async () => {
    const { code, out } = await kubectl(['status', '-l', 'stage=test']);
    expect(code).toBe(0);
    expect(out).toContain('✔ Done. 1 of 1 cluster done.\n');
  });

  test('status shows a single cluster as a tree of its objects', async () => {
    const { code, err, out } = await kubectl(['status', 'in-place']);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out.replaceAll(/20\d\d-\S+ \S+ UTC/g, '2026-01-01 00:00 UTC'))
      .toBe(`✔ ${s.namespace}/in-place: InPlace (managed by the operator, checked for Kubernetes 1.34)
├─ ✔ ClusterAuditPolicy p: revision da099788
├─ ✔ ConfigMap in-place-audit-policy: the same revision
├─ ✔ HelmRelease in-place: the same revision in the values
├─ ✔ upgrade: finished by Flux
└─ ► control plane: unknown whether it reads the policy

FROM                  UNTIL                 REVISION  NODES
2026-01-01 00:00 UTC  now                   da099788  nodes not visible
2026-01-01 00:00 UTC  2026-01-01 00:00 UTC  da099788  not known (updating)
`);
    const lost = await kubectl(['status', 'lost']);
    expect(lost.code).toBe(1);
    expect(lost.out).toContain('├─ ✗ ClusterAuditPolicy no-such-policy: missing or invalid\n');
    expect(lost.out).toContain(`   ClusterAuditPolicy "no-such-policy": not found in namespace`);
  });

  test('status -o json prints the clusters and the summary', async () => {
    const json = parseOutput(await kubectl(['status', '-o', 'json']));
    expect(json.summary).toEqual({
      clusters: 5,
      inPlace: 2,
      others: { HelmReleaseNotFound: 1, NoPolicy: 1, PolicyNotFound: 1 },
    });
    expect(dig(json, 'clusters', 0)).toEqual({
      namespace: s.namespace,
      name: 'in-place',
      mode: 'writer',
      ok: true,
      ready: 'True',
      state: 'InPlace',
      message: '',
      kind: '',
      kubernetesVersion: '1.34',
      policy: { name: 'p', hash: HASH },
      configMap: { name: 'in-place-audit-policy', hash: HASH },
      helmRelease: { name: 'in-place', hash: HASH, rollOut: 'done' },
      delivered: true,
      consumed: 'unknown',
      rolledOut: 'unknown',
      running: { confidence: 'unconfirmed', hash: HASH, from: null, to: null },
      since: expect.stringMatching(/^20.*Z$/) as string,
      wave: 0,
      soaksUntil: null,
      wait: null,
      waitFacts: null,
      changes: [{ hash: HASH, state: 'applied', since: expect.any(String) as string }],
    });
  });
});

describe('a rollout that waits for Flux', () => {
  let own: Scenario;
  const status = async (): Promise<Record<string, unknown>> => {
    const ended = await runOn(sharedKubeconfig(), ['status', '-n', own.namespace, '-o', 'json']);
    const state = dig(parseOutput(ended), 'clusters', 0, 'state');
    const rollOut = dig(parseOutput(ended), 'clusters', 0, 'helmRelease', 'rollOut');
    return { code: ended.code, state, rollOut };
  };
  beforeAll(async () => {
    own = await Scenario.startWithoutFlux('cli-flux');
    await own.fleet.createPolicy('p');
    await own.fleet.createRelease('c');
    await own.fleet.createDeployment('c', { auditPolicy: 'p' });
    await own.waitFor('c', 'True', 'Succeeded');
  });
  afterAll(() => own.stop());

  test('status reports the rollout as running, failed and finished', async () => {
    await own.flux.begin(own.namespace, 'c');
    expect(await status()).toEqual({ code: 1, state: 'RollingOut', rollOut: 'underWay' });
    await own.flux.stall(own.namespace, 'c');
    expect(await status()).toEqual({ code: 1, state: 'RollOutFailed', rollOut: 'failed' });
    await own.flux.settle(own.namespace, 'c');
    expect(await status()).toEqual({ code: 0, state: 'InPlace', rollOut: 'done' });
  });

  test('without a running operator, a policy edit is reported as pending', async () => {
    await own.operator.stop();
    await own.fleet.editPolicy('p', [{ level: 'Request' }]);
    const ended = await runOn(sharedKubeconfig(), ['status', '-n', own.namespace]);
    expect(ended.code).toBe(1);
    expect(parseTable(ended.out)).toEqual([
      expect.objectContaining({ CLUSTER: 'c', STATUS: '○ Waiting for the operator' }),
    ]);
    expect(ended.out).toContain('c (Pending): The operator has not written the policy yet (');
    expect(ended.out.replaceAll(/\s+/g, ' ')).toContain(`to the ConfigMap, write revision`);
  });
});

describe('-w', () => {
  const watch = (args: readonly string[]) => {
    const stop = new AbortController();
    const lines = { out: '' };
    const ended = kubectl(args, { stop: stop.signal, onOut: (text) => (lines.out += text) });
    return { lines, stop: () => (stop.abort(), ended) };
  };

  test('status -w prints the table once, and then prints only the clusters that change', async () => {
    await s.fleet.createPolicy('watched');
    await s.deliver('watched', 'watched');
    const { lines, stop } = watch(['status', '-w']);
    await eventually(() => expect(lines.out).toMatch(/^watched .* ✔ Done$/m));
    const before = lines.out;
    await s.fleet.editPolicy('watched', [{ level: 'Request' }]);
    await eventually(() => expect(lines.out.slice(before.length)).toMatch(/^watched .* ✔ Done$/m));
    const ended = await stop();
    expect(ended.out.slice(before.length)).not.toContain('CLUSTER');
    expect(lines.out.slice(before.length)).not.toContain('in-place');
  });

  test('get -w exits when its output is closed', async () => {
    const { code } = await kubectl(['get', '-w'], { outputEnded: AbortSignal.abort() });
    expect(code).toBe(0);
  });

  test('get -w -o json prints one object per line', async () => {
    const { lines, stop } = watch(['get', 'policies', 'watched', '-w', '-o', 'json']);
    await eventually(() => expect(lines.out).toContain('\n'));
    const [first = ''] = lines.out.split('\n');
    await s.fleet.editPolicy('watched', [{ level: 'None' }]);
    const hash = dig(JSON.parse(first), 'hash');
    await eventually(() => {
      const last = lines.out.trimEnd().split('\n').at(-1) ?? '';
      expect(dig(JSON.parse(last), 'hash')).not.toBe(hash);
    });
    expect((await stop()).code).toBe(0);
  });
});

describe('users and contexts', () => {
  let reader: string;
  beforeAll(async () => {
    await createServiceAccount(s.api, s.namespace, 'reader');
    reader = await createKubeconfig(s.api, s.namespace, 'reader');
  });

  test("a user without permissions gets the API server's error and exit code 2", async () => {
    const { code, out, err } = await runOn(reader, ['status']);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toMatch(
      /^error: cannot read \w+: \w+.* is forbidden: User "system:serviceaccount:.*:reader" cannot list/,
    );
  });

  test('--as and --as-group impersonate another user if the API server allows it', async () => {
    const denied = await kubectl(['get', '--as', 'jane', '--as-group', 'staff']);
    expect(denied.code).toBe(2);
    expect(denied.err).toContain('User "jane" cannot list');
    const allowed = await kubectl([
      'get',
      '--as',
      'jane',
      '--as-group',
      'staff',
      '--as-group',
      'system:masters',
    ]);
    expect(allowed).toMatchObject({ code: 0, err: '' });
    expect((await runOn(reader, ['get', '--as', 'jane'])).err).toContain(':reader" cannot impersonate');
  });

  test('--as-group requires --as', async () => {
    const { code, err } = await kubectl(['get', '--as-group', 'staff']);
    expect({ code, err }).toEqual({ code: 2, err: 'error: --as-group needs --as.\n' });
  });

  test('an unknown kubeconfig context is an error', async () => {
    const context = await kubectl(['get', '--context', 'nowhere']);
    expect(context).toMatchObject({ code: 2, out: '' });
    expect(context.err).toContain('context "nowhere" does not exist');
  });

  test('the namespace defaults to that of the kubeconfig context', async () => {
    const api = await apiFromKubeconfig(sharedKubeconfig());
    await createServiceAccount(api, s.namespace, 'admin');
    await api.create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRoleBinding',
      metadata: { name: `${s.namespace}-admin` },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', name: 'admin', namespace: s.namespace }],
    });
    api.close();
    const { out } = await runOn(await createKubeconfig(s.api, s.namespace, 'admin'), [
      'get',
      'policies',
      'typo',
    ]);
    expect(parseTable(out)).toEqual([expect.objectContaining({ NAME: 'typo' })]);
  });
});

describe('adopt --check', () => {
  let own: string;
  const runAdoptCheck = (args: readonly string[] = []): Promise<RunResult> =>
    runOn(sharedKubeconfig(), ['adopt', '--check', '-n', own, ...args]);
  const readOutlooks = async (args: readonly string[] = []): Promise<unknown> => {
    const json = parseOutput(await runAdoptCheck(['-o', 'json', ...args]));
    return Object.fromEntries(
      (json.clusters as { name: string; outlook: string; willRoll: boolean }[]).map((cluster) => [
        cluster.name,
        `${cluster.outlook}${cluster.willRoll ? ', rolls' : ''}`,
      ]),
    );
  };
  const create = async (name: string, values: object, spec: object, labels = {}): Promise<void> => {
    await s.api.create(
      helmReleases(own),
      releaseManifest(name, values as Record<string, unknown>, {}, labels),
    );
    await s.api.create(clusterDeployments(own), {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterDeployment',
      metadata: { name },
      spec: { template: 't', credential: 'c', ...spec },
    });
  };
  beforeAll(async () => {
    own = await createNamespace(s.api, 'cli-adopt');
    const policy = (name: string, rules: unknown) =>
      s.api.create(auditPolicies(own), {
        apiVersion: 'k0rdent.mirantis.com/v1beta1',
        kind: 'ClusterAuditPolicy',
        metadata: { name },
        spec: { policy: { rules } },
      });
    await policy('p', [{ level: 'Metadata' }]);
    await policy('refused', []);
    const buildMatchingValues = (name: string) => ({
      audit: { policyRef: { name: `${name}-audit-policy`, key: 'policy', hash: HASH } },
    });
    const createLeftoverConfigMap = (name: string, policyText: string, labels = {}) =>
      s.api.create(`/api/v1/namespaces/${own}/configmaps`, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `${name}-audit-policy`, labels },
        data: { policy: policyText },
      });
    const yaml = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n';
    // KCM leaves a cluster behind in this state.
    await create('left-by-kcm', buildMatchingValues('left-by-kcm'), { auditPolicy: 'p' });
    await createLeftoverConfigMap('left-by-kcm', yaml);
    await create('new', {}, { auditPolicy: 'p', config: { controlPlaneNumber: 1 } });
    await create('refused', {}, { auditPolicy: 'refused' });
    await create('foreign', {}, { auditPolicy: 'p' });
    await createLeftoverConfigMap('foreign', 'mine\n');
    await create('suspended', {}, { auditPolicy: 'p' });
    await s.api.mergePatch(helmReleases(own, 'suspended'), { spec: { suspend: true } });
    await create('unnamed', {}, {});
  });

  test("adopt --check predicts each cluster's rollout, warns about a single-node control plane, and exits with code 1", async () => {
    const { code, out } = await runAdoptCheck();
    expect(code).toBe(1);
    const rows = parseTable(out);
    expect(rows.map(({ CLUSTER, OUTLOOK, UPDATE }) => [CLUSTER, OUTLOOK, UPDATE])).toEqual([
      ['foreign', 'refused', 'no'],
      ['left-by-kcm', 'configMap', 'no'],
      ['new', 'rolls', 'yes'],
      ['refused', 'refused', 'no'],
      ['suspended', 'waits', 'later'],
    ]);
    const message = (name: string) => rows.find(({ CLUSTER }) => CLUSTER === name)?.MESSAGE;
    expect(message('foreign')).toContain('not managed by the operator, so it is left unchanged');
    expect(message('left-by-kcm')).toBe(
      'Would keep a copy of revision da099788, adopt the ConfigMap as it is.',
    );
    expect(message('new')).toContain(
      'write revision da099788 to the HelmRelease values. The control plane has 1 node',
    );
    expect(message('refused')).toContain('illegal policy with 0 rules');
    expect(message('suspended')).toContain('Resume the HelmRelease with "kubectl patch helmrelease -n ');
    expect(out).toContain(
      '5 clusters: 1 configMap, 2 refused, 1 rolls, 1 waits; 2 control planes would be updated\n',
    );
  });

  test('adopt --check does not write anything, not even a condition', async () => {
    const snapshotObjects = async () =>
      JSON.stringify(
        await Promise.all([
          s.api.list(helmReleases(own)),
          s.api.list(clusterDeployments(own)),
          s.api.list(`/api/v1/namespaces/${own}/configmaps`),
          s.api.list(`/apis/apps/v1/namespaces/${own}/controllerrevisions`),
          s.api.list(auditPolicies(own)),
        ]),
      );
    const then = await snapshotObjects();
    await runAdoptCheck();
    expect(await snapshotObjects()).toBe(then);
  });

  test('with -f, adopt --check assumes that the files have been applied', async () => {
    const stdin = `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: {name: refused, namespace: ${own}}
spec: {policy: {rules: [{level: None}]}}
---
apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterDeployment
metadata: {name: unnamed}
spec: {auditPolicy: refused}
`;
    const ended = await runOn(sharedKubeconfig(), ['adopt', '--check', '-n', own, '-f', '-', '-o', 'json'], {
      stdin,
    });
    const found = (parseOutput(ended).clusters as { name: string; outlook: string }[]).map(
      ({ name, outlook }) => [name, outlook],
    );
    expect(Object.fromEntries(found)).toMatchObject({ refused: 'rolls', unnamed: 'rolls' });
  });

  test('with -f, adopt --check reports ignored documents, and exits with code 1 for an invalid policy', async () => {
    const stdin = `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: {name: nobody-names-it}
spec: {policy: {rules: [{level: Metdata}]}}
---
apiVersion: audit.k8s.io/v1
kind: Policy
rules: [{level: Metadata}]
`;
    const empty = await createNamespace(s.api, 'cli-adopt-files');
    const args = ['adopt', '--check', '-n', empty, '-f', '-'];
    const { code, out, err } = await runOn(sharedKubeconfig(), args, { stdin });
    expect({ code, out }).toEqual({
      code: 1,
      out: 'No cluster references a policy, so the operator would write nothing.\n',
    });
    expect(err).toContain(
      'note: standard input:6: ignored, because clusters cannot reference a policy file. Put it into spec.policy of a ClusterAuditPolicy.\n',
    );
    expect(err).toMatch(
      new RegExp(
        `standard input:4:\\d+: error: .*Metdata[^]*\nClusterAuditPolicy ${empty}/nobody-names-it: invalid\\. .*Metdata`,
      ),
    );
  });

  test('once the clusters are adopted, adopt --check reports that there is nothing to do and exits with code 0', async () => {
    const operator = startOperator({ namespace: own });
    try {
      await s.api.delete(`/api/v1/namespaces/${own}/configmaps/foreign-audit-policy`);
      await s.api.mergePatch(auditPolicies(own, 'refused'), {
        spec: { policy: { rules: [{ level: 'None' }] } },
      });
      await s.api.mergePatch(helmReleases(own, 'suspended'), { spec: { suspend: false } });
      await eventually(
        async () =>
          expect(await readOutlooks()).toEqual({
            foreign: 'nothing',
            'left-by-kcm': 'nothing',
            new: 'nothing',
            refused: 'nothing',
            suspended: 'nothing',
          }),
        { intervalMs: 300 },
      );
      const kcm = operator.writes.filter(
        ({ resource, name }) => resource.kind === 'HelmRelease' && name.name === 'left-by-kcm',
      );
      expect(kcm).toEqual([]);
    } finally {
      await operator.stop();
    }
    expect((await runAdoptCheck()).code).toBe(0);
    await s.api.mergePatch(clusterDeployments(own, 'new'), { metadata: { labels: { a: 'b' } } });
    expect((await runAdoptCheck()).code).toBe(0);
  });

  test('adopt --check reports a missing condition as the only change, and does not predict a rollout', async () => {
    await s.api.patchStatus(clusterDeployments(own, 'new'), { conditions: [] });
    expect(await readOutlooks(['-o', 'json'])).toMatchObject({ new: 'condition' });
    expect((await runAdoptCheck()).code).toBe(0);
  });

  test('adopt without --check fails with a usage error that explains why the flag is required', async () => {
    const { code, err } = await runOn(sharedKubeconfig(), ['adopt']);
    expect({ code, err }).toEqual({
      code: 2,
      err: 'error: adopt needs --check, because it only forecasts. The installed operator adopts clusters automatically.\n',
    });
  });
});
