// `enrol` and `diff -k` on a real API server, with the real kubectl. No operator runs. The steps build on each other.
import { existsSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { kustomizeBuild } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, policyManifest, releaseManifest, REQUEST_RULES } from '../../support/fleet.ts';
import {
  buildControlPlane,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { buildCluster } from '../../support/kubeadm-fleet.ts';
import { Reader } from '../../support/reader.ts';
import { parseDocuments, run as runOffline, TestFolder } from '../../unit/cli/run.ts';

const files = new TestFolder();
const POLICY_FILE = files.write(
  'own.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata # mine\n',
);
const at = (...path: string[]) => join(POLICY_FILE, '..', ...path);
const OWN_AUDIT = {
  clusterConfiguration: { apiServer: { extraArgs: [{ name: 'audit-policy-file', value: '/etc/own.yaml' }] } },
};

let server: InjectionServer;
async function enrol(folder: string, ...args: string[]) {
  const { code, err, out } = await runOn(server.server.kubeconfig, [
    'enrol',
    at(folder),
    '--log=disposable',
    ...args,
  ]);
  return { code, text: (err + out).replaceAll(/\s+/g, ' ') };
}
const snapshot = (folder: string) =>
  Object.fromEntries(
    globSync('**/*.*', { cwd: at(folder) }).map((file) => [file, readFileSync(at(folder, file), 'utf8')]),
  );
const listBuilt = async (folder: string) =>
  (await kustomizeBuild(relative(REPO_ROOT, at(folder))))
    .map((each) => ['namespace', 'name'].map((key) => dig(each, 'metadata', key)).join('/'))
    .sort();

async function create(
  key: string,
  { isLabelled = true, release = '', labels = {}, replicas = 3, config = {} } = {},
): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const { admin } = server;
  if (!(await admin.find(kinds.namespaces(namespace))))
    await admin.create(kinds.namespaces(), { metadata: { name: namespace } });
  const plane = buildControlPlane(
    `${name}-cp`,
    { files: [{ path: '/etc/motd', content: 'hello' }], ...config },
    { labels: isLabelled ? INJECTION_LABELS : {} },
  );
  await admin.create(kubeadmControlPlanes(namespace), { ...plane, spec: { ...plane.spec, replicas } });
  if (release) await admin.create(kinds.helmReleases(namespace), releaseManifest(release));
  const cluster = buildCluster(name, release || undefined);
  await admin.create(kinds.capiClusters(namespace), {
    ...cluster,
    metadata: { name, labels: { ...cluster.metadata.labels, ...labels } },
  });
}

beforeAll(async () => {
  server = await startInjectionServer();
  for (const key of ['fleet/staging', '123/no', 'other/staging']) await create(key);
  await create('fleet/audited', { config: OWN_AUDIT });
  await create('fleet/single', { replicas: 1 });
  await create('fleet/pair', { replicas: 2 });
  await create('fleet/unfit', {
    config: {
      clusterConfiguration: {
        apiServer: { extraArgs: [{ name: 'audit-log-path', value: '/var/log/a.log' }] },
      },
    },
  });
  await create('fleet/unlabelled', { isLabelled: false });
  await create('fleet/helm-cluster', { isLabelled: false, release: 'helm' });
  await create('fleet/classy', { isLabelled: false, labels: { 'auditpolicy.dev/delivery': 'annotation' } });
  const topology = { classRef: { name: 'standard' }, version: 'v1.36.0' };
  await server.admin.mergePatch(kinds.capiClusters('fleet', 'classy'), { spec: { topology } });
});
afterAll(async () => {
  files.remove();
  await server.stop();
});

test.each([
  [[], 'name a staging cluster with --first'],
  [['--first', 'staging'], 'can mean fleet/staging or other/staging'],
  [['--first', 'single'], 'is not among the clusters'],
  [['--first', 'no', '--soak', 'long'], 'like 30m'],
  [['--first', 'no', '--preset', 'basline'], 'Did you mean baseline?'],
  [['--first', 'no', '-f', POLICY_FILE], '-f needs --name'],
])('%j writes nothing', async (args, text) => {
  expect(await enrol('none', '-A', ...args)).toEqual({
    code: 2,
    text: expect.stringContaining(text) as unknown,
  });
  expect(existsSync(at('none'))).toBe(false);
});

test('the first run names each cluster that it leaves out, and each kind that has no test', async () => {
  const { code, text } = await enrol('audit', '-A', '--first', 'fleet/staging');
  for (const part of [
    /fleet\/single: An update can destroy etcd/,
    /fleet\/pair: An update can destroy etcd, because it has 2 control-plane nodes/,
    /fleet\/unfit: .*no volume covers/,
    /fleet\/unlabelled: Its control plane needs the label/,
    /fleet\/helm: .* add --flux/,
    /Warning: fleet\/classy would never get the policy/,
    /fleet\/audited: It already audits/,
    /Added 4 clusters .* left out 6/,
  ])
    expect(text).toMatch(part);
  expect(code).toBe(1);
  expect(await listBuilt('audit')).toEqual([
    '123/baseline',
    '123/no',
    'fleet/baseline',
    'fleet/classy',
    'fleet/staging',
    'other/baseline',
    'other/staging',
  ]);
  expect(snapshot('audit')['base/policy.yaml']).toMatch(/canary-wave: "-1"\n +auditpolicy.dev\/soak: 30m/);
});

test.each([
  ['preset', ['--preset', 'minimal', '--soak', '1h']],
  ['file', ['-f', POLICY_FILE, '--name', 'own']],
])('the command with a %s can be repeated, but cannot change the policy', async (name, options) => {
  const folder = `repeat-${name}`;
  const repeat = (...args: string[]) => enrol(folder, '--first', 'other/staging', ...options, ...args);
  expect((await repeat('-n', 'other')).text).toContain('Added 1 cluster');
  const policy = at(folder, 'base/policy.yaml');
  writeFileSync(policy, readFileSync(policy, 'utf8').replaceAll('\n', '\r\n'));
  const before = snapshot(folder);
  expect(await repeat('-A', '--soak', '2h')).toEqual({
    code: 2,
    text: expect.stringContaining('has another policy') as unknown,
  });
  expect(snapshot(folder)).toEqual(before);
  expect((await repeat('-A')).text).toContain('Added 3 clusters');
  expect(snapshot(folder)['base/policy.yaml']).toBe(before['base/policy.yaml']);
});

test("a second run adds only new clusters, and keeps the user's edits", async () => {
  const list = 'namespaces/fleet/kustomization.yaml';
  writeFileSync(
    at('audit', list),
    `# Ours.\n${snapshot('audit')[list]!.replace('base', 'base # shared')}`.replaceAll('\n', '\r\n'),
  );
  writeFileSync(
    at('audit/base/policy.yaml'),
    snapshot('audit')['base/policy.yaml']!.replace('name: baseline', 'name: renamed'),
  );
  const before = snapshot('audit');
  expect((await enrol('audit', '-A', '--flux', '--first', 'helm')).text).toContain('Added 1 cluster');
  const after = snapshot('audit');
  expect(after).toEqual({
    ...before,
    [list]: `${before[list]!}  - cluster-helm.yaml\r\n`,
    'namespaces/fleet/cluster-helm.yaml': expect.stringMatching(
      /wave: "-1".*auditPolicy: renamed/s,
    ) as unknown,
  });
  expect((await enrol('audit', '-A', '--flux')).text).toContain('Added 0 clusters');
  expect(snapshot('audit')).toEqual(after);
});

test('a run that cannot write one file writes none, and no link leads out of the folder', async () => {
  // This name is valid, but too long for a file.
  await create(`long/${'a'.repeat(245)}`);
  await create('long/b');
  const before = snapshot('audit');
  expect((await enrol('audit', '-n', 'long')).code).toBe(2);
  expect([snapshot('audit'), existsSync(at('audit/namespaces/long'))]).toEqual([before, false]);

  for (const folder of ['linked', 'outside']) mkdirSync(at(folder));
  symlinkSync(at('outside'), at('linked/namespaces'));
  expect((await enrol('linked', '-n', '123', '--first', 'no')).text).toContain('is a link');
  expect(snapshot('outside')).toEqual({});
});

test("the user's file keeps its comments, and never replaces another policy", async () => {
  await server.admin.create(kinds.auditPolicies('other'), policyManifest('taken', REQUEST_RULES));
  const withName = (name: string) =>
    enrol('own', '-n', 'other', '--first', 'staging', '-f', POLICY_FILE, '--name', name);
  expect((await withName('taken')).text).toContain('has another policy "taken"');
  expect((await withName('own')).code).toBe(0);
  expect(snapshot('own')['base/policy.yaml']).toContain('# mine');
});

test.each([
  [[], '1d'],
  [['--soak', '2h'], '2h'],
])("-f %j keeps the annotations of the user's ClusterAuditPolicy", async (args, soak) => {
  const annotations = { 'auditpolicy.dev/accepted-gaps': 'drops-12345678', 'auditpolicy.dev/soak': '1d' };
  const manifest = policyManifest('own', REQUEST_RULES, annotations);
  const file = files.write('annotated.yaml', JSON.stringify(manifest));
  const policy = ['-f', file, '--name', 'annotated'];
  const { text } = await enrol(soak, '-n', 'fleet', '--first', 'staging', ...policy, ...args);
  expect(text).not.toContain('nothing was written');
  const [written] = parseDocuments(readFileSync(at(soak, 'base/policy.yaml'), 'utf8'));
  expect(dig(written, 'metadata', 'annotations')).toEqual({
    ...annotations,
    'auditpolicy.dev/soak': soak,
    'auditpolicy.dev/canary-wave': '-1',
    'auditpolicy.dev/log': 'disposable',
  });
});

test('diff -k previews a folder, quotes an error of kubectl, and kubectl accepts the folder', async () => {
  await runOn(server.server.kubeconfig, [
    'enroll',
    at('numbers'),
    '-n',
    '123',
    '--first',
    'no',
    '--log=disposable',
  ]);
  const reader = await Reader.start(server.server.kubeconfig);
  try {
    expect((await reader.run(`kubectl audit-policy diff -k ${at('numbers')}`)).out).toMatch(
      /Wave -1: 1 cluster/,
    );
    expect(await reader.run(`kubectl audit-policy diff -k ${at('outside')}`)).toMatchObject({
      code: 2,
      out: expect.stringContaining('kustomization') as unknown,
    });
    expect(await reader.run(`kubectl apply --dry-run=server -k ${at('numbers')}`)).toMatchObject({ code: 0 });
  } finally {
    await reader.stop();
  }
});

test.each([
  ['annotations', 'auditpolicy.dev/wave: -1'],
  ['labels', 'production: yes'],
])(
  'diff -f rejects the unquoted %s %s as kubectl does, and validate names the line',
  async (field, entry) => {
    const { apiVersion } = deploymentManifest('a') as { apiVersion: string };
    const text = `apiVersion: ${apiVersion}\nkind: ClusterDeployment\nmetadata:\n  name: a\n  ${field}:\n    ${entry}\nspec: {auditPolicy: p}\n`;
    const file = files.write('unquoted.yaml', text);
    const reader = await Reader.start(server.server.kubeconfig);
    expect(
      (await reader.run(`kubectl apply --dry-run=server -f ${file}`).finally(() => reader.stop())).code,
    ).toBe(1);
    expect(await runOn(server.server.kubeconfig, ['diff', '-f', file])).toMatchObject({
      code: 2,
      err: expect.stringMatching(/unquoted.yaml:6.*quotes/) as unknown,
    });
    const { err, out } = await runOffline(['validate', file]);
    expect(out + err).toMatch(/unquoted.yaml:6.*must be a string/);
  },
);

test('a tenant needs only the list permissions of status', async () => {
  const { admin } = server;
  const resources =
    'clusterdeployments clusterauditpolicies configmaps helmreleases clusters kubeadmcontrolplanes';
  await admin.create(kinds.roles('123'), {
    metadata: { name: 'status' },
    rules: [{ apiGroups: ['*'], resources: resources.split(' '), verbs: ['list'] }],
  });
  await admin.create(kinds.roleBindings('123'), {
    metadata: { name: 'status' },
    roleRef: { kind: 'Role', name: 'status' },
    subjects: [{ kind: 'User', name: 'tenant' }],
  });
  await eventually(async () => {
    expect((await enrol('tenant', '-n', '123', '--first', 'no', '--as', 'tenant')).text).toMatch(/^Added 1 /);
  });
});

test('-l selects Clusters, also if Cluster API is too old to serve v1beta2', async () => {
  const select = (folder: string) =>
    enrol(folder, '-n', 'fleet', '-l', 'auditpolicy.dev/delivery=annotation', '--first', 'classy');
  const added = { code: 0, text: expect.stringContaining('Added 1 cluster') as unknown };
  expect(await select('selected')).toEqual(added);

  const serve = (value: boolean) =>
    server.admin.jsonPatch(kinds.crds('clusters.cluster.x-k8s.io'), [
      { op: 'test', path: '/spec/versions/1/name', value: 'v1beta2' },
      { op: 'replace', path: '/spec/versions/1/served', value },
    ]);
  await serve(false);
  await eventually(async () => {
    expect(await server.admin.find(kinds.capiClusters('fleet', 'classy'))).toBeUndefined();
  });
  expect(await select('older').finally(() => serve(true))).toEqual(added);
});

test('beside KCM, it says what to do instead', async () => {
  await installCrds(server.admin, 'kcm');
  expect(await enrol('kcm', '-A', '--first', 'no')).toEqual({
    code: 2,
    text: expect.stringContaining('auditpolicy.dev/policy instead') as unknown,
  });
});
