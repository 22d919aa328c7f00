// `enrol --store` and `--log` on a real API server, with the real kubectl. The steps build on each other.
import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { nameReceipt } from '../../../src/operator/plan/objects/shipping.ts';
import { startFleet, type Fleet } from '../../shipper/fleet.ts';
import { parseManifests } from '../../support/chart.ts';
import { deploymentManifest, releaseManifest } from '../../support/fleet.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const files = new TestFolder();
const ROOT = dirname(files.write('README', ''));
const STORE = ['--store', 'https://logs.example/otlp'];
const WORKLOADS = 'audit/shipping/workloads.yaml';
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const edit = (path: string, from: string | RegExp, to: string) =>
  writeFileSync(join(ROOT, path), read(path).replaceAll(from, to));
const snapshot = () => globSync('**/*.yaml', { cwd: ROOT }).map((path) => [path, read(path)]);
const readProof = () => /audit-log-shipped-\w+/.exec(read('audit/shipping/proof.yaml'))?.[0];
const buildOwnLog = (path: string, hostPath: string, ...flags: object[]) => ({
  clusterConfiguration: {
    apiServer: {
      extraArgs: [
        { name: 'audit-policy-file', value: '/etc/own.yaml' },
        { name: 'audit-log-path', value: path },
        ...flags,
      ],
      extraVolumes: [{ name: 'log', hostPath, mountPath: dirname(path) }],
    },
  },
});

let fleet: Fleet;
const enrol = (folder: string, ...args: string[]) => fleet.run('enrol', join(ROOT, folder), ...args);
const apply = (folder: string) => fleet.shell(`kubectl apply -k ${join(ROOT, folder)}`);
const listChecked = (folder: string) =>
  parseManifests(read(`${folder}/shipping/checked-clusters.txt`)).map(({ metadata }) =>
    [dig(metadata, 'namespace'), dig(metadata, 'name')].join('/'),
  );
const readLoginName = () => /secretName: ([\w-]+)/.exec(read(WORKLOADS))?.[1];
/** Returns the Secrets that Cluster API would apply to a namespace's clusters, by name. */
async function readLogins(namespace: string) {
  const { data = {} } = await fleet.admin.get(kinds.secrets(namespace, 'audit-store'));
  const secrets = Object.values(data).flatMap((text) => parseManifests(atob(text)));
  return Object.fromEntries(
    secrets.map(({ data, metadata }) => [String(dig(metadata, 'name')), atob(String(dig(data, 'token')))]),
  );
}
const storeLogin = (store: string, token: string) =>
  fleet.run(
    'store-login',
    join(ROOT, 'audit'),
    '--store',
    store,
    '--token-file',
    files.write('token', token),
  );
async function enrolElsewhere(key: string, config?: object, kind?: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  await fleet.create(key, config, kind);
  await fleet.admin.create(
    kinds.clusterDeployments(namespace),
    deploymentManifest(name, { auditPolicy: 'own' }),
  );
}

beforeAll(async () => {
  fleet = await startFleet();
  for (const key of ['fleet/staging', 'live/edge']) await fleet.create(key);
});
afterAll(async () => {
  files.remove();
  await fleet.stop();
});

test.each([
  [[], '--log disposable'],
  [['--store', 'https://user:hunter2@logs.example/otlp'], 'goes into Git'],
  [['--store', 'https://logs.example/otlp?token=hunter2'], 'goes into Git'],
  [['--store', 'logs.example'], 'HTTP or HTTPS'],
  [[...STORE, '--log', 'disposable'], 'cannot be used with'],
  [['--log', 'disposable', '--image', 'a'], '--image needs --store'],
  [[...STORE, '--image', 'a b'], 'Write it like'],
])('%j writes nothing', async (args, message) => {
  const { code, text } = await enrol('audit', '-A', '--first', 'staging', ...args);
  expect({ code, text }).toEqual({ code: 2, text: expect.stringContaining(message) as unknown });
  expect(text).not.toContain('hunter2');
  expect(existsSync(join(ROOT, 'audit'))).toBe(false);
});

test('--log annotates the policy, and a folder without that annotation can still be extended', async () => {
  const args = ['-A', '--first', 'staging', '--soak', '1h'];
  await enrol('audit', ...args, '--log', 'own-collector');
  const annotated = read('audit/base/policy.yaml');
  edit('audit/base/policy.yaml', /^.*auditpolicy.dev\/log.*\n/gm, '');
  expect((await enrol('audit', ...args)).code).toBe(0);
  expect((await enrol('audit', ...args, '--log', 'disposable')).code).toBe(0);
  expect(read('audit/base/policy.yaml').replace(/"?disposable"?/, '')).toBe(
    annotated.replace(/"?own-collector"?/, ''),
  );
  await apply('audit');
});

test("--store without the folder's namespaces writes nothing", async () => {
  const before = snapshot();
  expect((await enrol('audit', ...STORE)).code).toBe(2);
  expect(snapshot()).toEqual(before);
});

test("--store adds shipping to that folder with the operator's image, and ends the waiver", async () => {
  const { code, out } = await enrol('audit', '-A', ...STORE);
  expect(code).toBe(0);
  expect(read('audit/base/policy.yaml')).not.toContain('auditpolicy.dev/log');
  expect(read(WORKLOADS).match(/image: audit-policy-operator:\d/g)).toHaveLength(2);
  expect(await apply('audit')).not.toContain('audit-log');
  for (const [command] of out.matchAll(/kubectl (?:apply|label) .*/g)) await fleet.shell(command);
  expect(
    out
      .trimEnd()
      .split(/\n(?=[A-Z])/)
      .at(-1),
  ).toContain('loki-rules.yaml');
  expect(await fleet.shell('kubectl get clusters -A -l auditpolicy.dev/shipping=enabled -o name')).toMatch(
    /staging.*edge/s,
  );
  expect(
    (await fleet.shell('kubectl get clusterresourcesets,machinedrainrules -A -o name')).match(/\n/g),
  ).toHaveLength(6);
  const { spec } = await fleet.admin.get(
    '/apis/cluster.x-k8s.io/v1beta2/namespaces/fleet/machinedrainrules/audit-log-shipping-last',
  );
  expect(spec?.drain).toEqual({ behavior: 'Drain', order: 2 ** 31 - 1 });
  await fleet.shell(`kubectl apply -f ${join(ROOT, WORKLOADS)}`);
  expect((await fleet.run('validate', join(ROOT, 'audit'))).text).not.toMatch(/warning|error/);
});

test('a repeated run changes nothing', async () => {
  const before = snapshot();
  for (const args of [STORE, []]) expect((await enrol('audit', '-A', ...args)).code).toBe(0);
  expect(snapshot()).toEqual(before);
  expect((await fleet.run('diff', '-k', join(ROOT, 'audit'))).text).not.toContain('Every shipper restarts');
});

test('the manifests allow egress under a default-deny policy', async () => {
  const { spec } = await fleet.admin.get(
    '/apis/networking.k8s.io/v1/namespaces/audit-log-shipping/networkpolicies/audit-log-shipping',
  );
  expect(spec).toMatchObject({ policyTypes: ['Egress'], egress: [{}] });
});

test('store-login creates and rotates the login in every namespace, and check names a namespace without it', async () => {
  for (const token of ['first', 'second']) {
    expect((await storeLogin('https://logs.example/otlp', token)).code).toBe(0);
    for (const namespace of ['fleet', 'live'])
      expect(await readLogins(namespace)).toEqual({ [readLoginName()!]: token });
  }
  const { metadata } = await fleet.admin.get(kinds.secrets('live', 'audit-store'));
  expect(metadata.ownerReferences).toMatchObject([{ kind: 'Namespace', name: 'live' }]);
  expect((await fleet.run('check', '-A')).text).not.toContain('no login');
  await fleet.admin.delete(kinds.secrets('live', 'audit-store'));
  expect((await fleet.run('check', '-A')).text).toContain('warning: namespace live has no login');
});

test.each([
  ['another store', 'https://other.example', 'third'],
  ['an empty token', 'https://logs.example', '\n'],
  ['a token with a space', 'https://logs.example', 'token: third'],
])('store-login stores nothing for %s', async (_, store, token) => {
  expect((await storeLogin(store, token)).code).toBe(2);
  expect(Object.values(await readLogins('fleet'))).toEqual(['second']);
});

test('store-login with only a CA keeps the token', async () => {
  edit(WORKLOADS, '# - --ca-file', '- --ca-file');
  const args = ['--store', 'https://logs.example', '--ca-file', files.write('ca.crt', rootCertificates[0]!)];
  const { code } = await fleet.run('store-login', join(ROOT, 'audit'), ...args);
  edit(WORKLOADS, '- --ca-file', '# - --ca-file');
  expect([code, Object.values(await readLogins('fleet'))]).toEqual([0, ['second']]);
  const { data = {} } = await fleet.admin.get(kinds.secrets('fleet', 'audit-store'));
  expect(atob(Object.values(data).join())).toContain('ca.crt');
});

test('a folder whose shipping was deleted is rejected', async () => {
  renameSync(join(ROOT, 'audit/shipping'), join(ROOT, 'away'));
  const { code } = await enrol('audit', '-A');
  renameSync(join(ROOT, 'away'), join(ROOT, 'audit/shipping'));
  expect(code).toBe(2);
});

test.each([
  ['--store', 'https://other.example/otlp'],
  ['--image', 'registry.example/operator@sha256:abc'],
])('%s changes the manifests and the proof, and keeps edits and line ends', async (option, value) => {
  edit(WORKLOADS, /\r?\n/g, '\r\n');
  edit(WORKLOADS, '# - --ca-file', '- --ca-file');
  const [before, set] = [readProof(), read('audit/shipping/set.yaml')];
  expect((await enrol('audit', '-n', 'live', option, value)).text).toContain('for every namespace');
  expect((await fleet.run('diff', '-k', join(ROOT, 'audit'))).text).toContain('Every shipper restarts');
  const text = read(WORKLOADS);
  expect([text.includes(value), /^ +- --ca-file/m.test(text), /[^\r]\n/.test(text)]).toEqual([
    true,
    true,
    false,
  ]);
  expect(readProof()).not.toBe(before);
  expect([...new Set(text.match(/audit-log-shipped-\w+/g)), nameReceipt(text)]).toEqual([
    readProof(),
    readProof(),
  ]);
  expect(read('audit/shipping/set.yaml')).toBe(set);
  await fleet.shell(`kubectl apply -f ${join(ROOT, WORKLOADS)}`);
});

test("another store has a login of its own, and the first store's stays for a revert", async () => {
  const before = await readLogins('fleet');
  expect(before).not.toHaveProperty(readLoginName()!);
  expect(read(WORKLOADS)).toContain('--login-for=https://other.example\r');
  edit(WORKLOADS, '- --ca-file', '# - --ca-file');
  expect((await storeLogin('https://other.example', 'third')).code).toBe(0);
  expect(await readLogins('fleet')).toEqual({ ...before, [readLoginName()!]: 'third' });
});

test('an address that was edited by hand gets its proof from the next run', async () => {
  const before = readProof();
  const login = readLoginName();
  edit(WORKLOADS, 'other.example/', 'third.example/');
  const preview = async () => (await fleet.run('diff', '-k', join(ROOT, 'audit'))).text;
  expect(await preview()).toContain('edited by hand, so every edit would wait');
  await enrol('audit', '-A');
  expect(await preview()).not.toContain('edited by hand, so every edit would wait');
  expect(readLoginName()).not.toBe(login);
  expect([readProof() === before, nameReceipt(read(WORKLOADS))]).toEqual([false, readProof()]);
});

test("--store enrols no cluster, and leaves another folder's namespace alone", async () => {
  await fleet.create('team/first');
  await enrolElsewhere('solo/one');
  const before = snapshot();
  const { code, text } = await enrol('audit', '-A', '--store', 'https://third.example/otlp');
  expect([code, snapshot()]).toEqual([0, before]);
  expect(text).toMatch(/Namespace solo gets no shipping.*team\/first: Not enrolled/s);
  await enrol('audit', '-A');
  expect(await apply('audit')).toMatch(/clusterdeployment\S*first created/);
  await apply('audit/shippers');
});

test('clusters that are enrolled elsewhere ship their own log, unless they cannot', async () => {
  await enrolElsewhere('team/own', buildOwnLog('/logs/api.log', '/srv/audit'));
  await enrolElsewhere('team/odd', buildOwnLog('/logs/api.json', '/srv/audit'));
  await enrolElsewhere('live/pods', undefined, 'K0smotronControlPlane');
  const before = readProof();
  const { text } = await enrol('audit', '-A');
  expect(text).toMatch(/live\/pods: Skipped for shipping, because its control plane is hosted/);
  expect(text).toMatch(/team\/odd: Skipped/);
  expect(listChecked('audit')).toEqual(['team/first', 'team/own']);
  expect(read(WORKLOADS).match(/--file=\/node\/srv\/audit\/api.log|path: \/srv\/audit\b/g)).toHaveLength(4);
  expect(readProof()).not.toBe(before);
  expect(await apply('audit')).not.toMatch(/clusterauditpolicy.* created/);
  await fleet.shell(`kubectl apply -f ${join(ROOT, WORKLOADS)}`);
});

test('a folder for a fleet with manifests of its own has only shipping, and leaves the sets of other folders alone', async () => {
  await enrolElsewhere('hosted/pods', undefined, 'K0smotronControlPlane');
  for (let run = 0; run < 2; run++)
    expect((await enrol('logs', '-A', ...STORE)).text).toMatch(
      /A folder already ships .* fleet, live and team/,
    );
  expect(globSync('*/*', { cwd: join(ROOT, 'logs') }).filter((path) => !path.startsWith('shipping'))).toEqual(
    ['namespaces/solo'],
  );
  await apply('logs');
});

test('a namespace that only ships can get a cluster of the folder later', async () => {
  await fleet.create('solo/new');
  expect((await enrol('logs', '-A', '--first', 'new')).code).toBe(0);
  const applied = await apply('logs');
  expect(applied).toMatch(/clusterauditpolicy.*baseline created/);
  expect(applied).not.toContain('audit-log');
  expect(await apply('logs/shippers')).toMatch(/clusterresourceset.*unchanged/);
});

test('check names each cluster whose next edit would wait, with both remedies', async () => {
  await fleet.shell('kubectl annotate clusterdeployment -n team odd auditpolicy.dev/log=disposable');
  const { text } = await fleet.run('check', '-A');
  expect(text).toMatch(
    /warning: team\/own: the next edit waits.*enrol FOLDER -A --store URL.*"own-collector"/,
  );
  expect(text).not.toMatch(/team\/odd[^.]*the next edit waits, because it would delete/);
});

test('a log beside a webhook is shipped too, and its cluster waits only once it has opted in', async () => {
  const webhook = { name: 'audit-webhook-config-file', value: '/etc/falco.yaml' };
  await enrolElsewhere('team/falco', buildOwnLog('/logs/api.log', '/srv/falco', webhook));
  await enrol('audit', '-A');
  expect(read(WORKLOADS)).toContain('--file=/node/srv/falco/api.log');
  const isWaiting = async () =>
    /team\/falco[^.]*the next edit waits/.test((await fleet.run('check', '-A')).text);
  expect(await isWaiting()).toBe(false);
  await fleet.shell('kubectl label clusters.cluster.x-k8s.io -n team falco auditpolicy.dev/shipping=enabled');
  expect(await isWaiting()).toBe(true);
});

test('a cluster whose policy may record credentials gets a label command of its own, after a warning', async () => {
  await enrolElsewhere('broad/one');
  await enrolElsewhere('plain/two');
  await fleet.shell(`kubectl audit-policy generate baseline --name own -n broad | kubectl apply -f - &&
    kubectl annotate clusterauditpolicy -n broad own auditpolicy.dev/accepted-gaps=records-secrets-50fc0cd5`);
  const { out } = await enrol('rest', '-A', ...STORE);
  const [, exposed] = out.split('credentials', 2);
  expect(listChecked('rest')).toContain('plain/two');
  expect(listChecked('rest')).not.toContain('broad/one');
  expect(exposed).toMatch(/kubectl label .* -n broad one /);
});

test("the guard tolerates a control plane's taints", async () => {
  const taints = ['example.com/etcd', 'on'].map((key) => ({ key, effect: 'NoSchedule' }));
  await fleet.create('team/tainted', { joinConfiguration: { nodeRegistration: { taints } } });
  for (let run = 0; run < 2; run++) await enrol('audit', '-A');
  await fleet.shell(`kubectl apply -f ${join(ROOT, WORKLOADS)}`);
  await apply('audit');
  expect(
    await fleet.shell(
      "kubectl get deployment -n audit-log-shipping audit-log-guard -o jsonpath='{..tolerations[3:].key}'",
    ),
  ).toBe('example.com/etcd on');
});

test.each([
  ['team', 'kubectl audit-policy unship -n team hardened'],
  ['bare', 'kubectl label clusters.cluster.x-k8s.io -n bare hardened auditpolicy.dev/shipping-'],
])(
  'enrol and check fail for a labelled cluster of namespace %s that is left out',
  async (namespace, command) => {
    await fleet.create(`${namespace}/hardened`, buildOwnLog('/logs/api.log', '/srv/hardened'));
    await fleet.shell(`kubectl label clusters.cluster.x-k8s.io -n ${namespace} hardened auditpolicy.dev/shipping=enabled
    kubectl create secret generic hardened-kubeconfig -n ${namespace} --from-file=value=${fleet.server.kubeconfig}`);
    const listFailures = async () => (await fleet.run('check', '-A')).out.match(/✗ .*hardened.*/g) ?? [];
    const before = snapshot();
    const { code, out } = await enrol('audit', '-A');
    expect([code, snapshot(), out.trimEnd().split('\n').at(-1)?.trim()]).toEqual([2, before, command]);
    expect(await listFailures()).toEqual([expect.stringContaining(command)]);
    await fleet.shell(command);
    expect([(await enrol('audit', '-A')).code, await listFailures()]).toEqual([1, []]);
  },
);

test('a k0s cluster is not protected until k0smotron 2.3 has written its status', async () => {
  await installCrdFiles(fleet.admin, [
    'test/crds/control-planes/controlplane.cluster.x-k8s.io_k0scontrolplanes.yaml',
  ]);
  const path = '/apis/controlplane.cluster.x-k8s.io/v1beta2/namespaces/k0s/k0scontrolplanes';
  await enrolElsewhere('k0s/edge', undefined, 'K0sControlPlane');
  const extraArgs = {
    'audit-policy-file': '/policy.yaml',
    'audit-log-path': '/var/log/kubernetes/audit/audit.log',
  };
  await fleet.admin.create(path, {
    apiVersion: 'controlplane.cluster.x-k8s.io/v1beta2',
    kind: 'K0sControlPlane',
    metadata: { name: 'edge-cp' },
    spec: {
      replicas: 3,
      machineTemplate: {
        infrastructureRef: { apiVersion: 'example.com/v1', kind: 'MachineTemplate', name: 'edge' },
      },
      k0sConfigSpec: { args: ['--enable-worker'], k0s: { spec: { api: { extraArgs } } } },
    },
  });
  await fleet.admin.create(kinds.helmReleases('k0s'), releaseManifest('edge'));
  const { out, text } = await enrol('k0s', '-n', 'k0s', ...STORE);
  expect(text).toMatch(/k0s\/edge: Not protected.*k0smotron 2.3/);
  await apply('k0s');
  await fleet.shell(`${/kubectl label .*/.exec(out)![0]}
    kubectl label clusters.cluster.x-k8s.io -n k0s edge helm.toolkit.fluxcd.io/name=edge
    kubectl audit-policy generate baseline --name own -n k0s | kubectl apply -f -
    kubectl create secret generic edge-kubeconfig -n k0s --from-file=value=${fleet.server.kubeconfig}`);
  const listMentions = async () => {
    const answers = [
      await enrol('k0s', '-n', 'k0s'),
      await fleet.run('verify', '-n', 'k0s', 'edge'),
      await fleet.run('check', '-n', 'k0s'),
    ];
    return answers.map((answer) => answer.text.includes('k0smotron 2.3'));
  };
  expect(await listMentions()).toEqual([true, true, true]);
  const condition = {
    type: 'Deleting',
    status: 'False',
    reason: 'NotDeleting',
    message: '',
    lastTransitionTime: '2027-01-01T00:00:00Z',
  };
  await fleet.admin.patchStatus(`${path}/edge-cp`, { conditions: [condition] });
  expect(await listMentions()).toEqual([false, false, false]);
});
