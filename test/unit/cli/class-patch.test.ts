import { readFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { describeExtension, findPatchProblem } from '../../../src/cli/cluster-class/check.ts';
import { readClusterClass } from '../../../src/cli/cluster-class/class.ts';
import { dig } from '../../support/json.ts';
import { parseDocuments, run } from './run.ts';

const apiVersion = 'controlplane.cluster.x-k8s.io/v1beta2';
const KUBEADM = 'KubeadmControlPlaneTemplate';
const RKE2 = 'RKE2ControlPlaneTemplate';
const SPEC = '/spec/template/spec/kubeadmConfigSpec';
const SERVER = 'clusterConfiguration/apiServer';
const FILES = [{ path: '/etc/motd' }];
const SOMETIMES = { enabledIf: '{{ .on }}' };
const EXTENSION = { name: 'x', external: { generatePatchesExtension: 'x' } };
const withServer = (apiServer: object, more = {}) => ({
  kubeadmConfigSpec: { clusterConfiguration: { apiServer }, ...more },
});
const PLAIN = withServer({ certSANs: ['localhost'] });

function patch(field: string, operation: object, more = {}, kind = KUBEADM) {
  const jsonPatches = [{ op: 'add', path: `${SPEC}/${field}`, ...operation }];
  return { name: 'mine', definitions: [{ selector: { apiVersion, kind }, jsonPatches }], ...more };
}

function build(spec: object, patches: unknown[] = [], kind = KUBEADM): [object, object] {
  return [
    {
      kind: 'ClusterClass',
      metadata: { name: 'c' },
      spec: { controlPlane: { templateRef: { apiVersion, kind, name: 't' } }, patches },
    },
    { apiVersion, kind, metadata: { name: 't' }, spec: { template: { spec } } },
  ];
}

const generate = (objects: object[], ...args: string[]) =>
  run(['class-patch', '-f', '-', ...args], { stdin: objects.map((each) => stringify(each)).join('---\n') });
const check = (...given: Parameters<typeof build>) => findPatchProblem(readClusterClass(...build(...given)));
const listCreated = (entry: unknown) =>
  (dig(entry, 'definitions', 0, 'jsonPatches') as { path: string }[])
    .map(({ path }) => path.split('/').at(-1))
    .filter((key) => key !== '-')
    .join(' ');

test.each([
  [
    'an empty template',
    {},
    [],
    ['kubeadmConfigSpec files clusterConfiguration apiServer extraArgs extraVolumes'],
  ],
  [
    'lists in the template',
    withServer({ extraArgs: [{ name: 'v' }] }, { files: FILES }),
    [],
    ['extraVolumes'],
  ],
  [
    'a list from a patch',
    PLAIN,
    [patch('files', { valueFrom: { variable: 'files' } })],
    ['extraArgs extraVolumes'],
  ],
  [
    'a patch for the workers',
    PLAIN,
    [patch('files', { value: FILES }, {}, 'KubeadmConfigTemplate')],
    ['files extraArgs extraVolumes'],
  ],
  [
    'a list for some Clusters',
    PLAIN,
    [patch('files', { value: FILES }, SOMETIMES)],
    ['files', 'extraArgs extraVolumes'],
  ],
  [
    'a parent from a Go template',
    PLAIN,
    [patch(SERVER, { valueFrom: { template: 'extraArgs:\n- name: {{ .x }}' } })],
    ['files extraVolumes'],
  ],
  [
    'a removed list',
    withServer({ certSANs: ['a'] }, { files: FILES }),
    [patch('files', { op: 'remove' })],
    ['files extraArgs extraVolumes'],
  ],
  [
    'an extension that only validates',
    PLAIN,
    [{ name: 'x', external: { validateTopologyExtension: 'x' } }],
    ['files extraArgs extraVolumes'],
  ],
  [
    'an empty field that a patch fills',
    withServer({}),
    [patch(`${SERVER}/certSANs`, { value: ['a'] })],
    ['files extraArgs extraVolumes'],
  ],
  [
    'actions inside a text block',
    PLAIN,
    [
      patch(SERVER, {
        valueFrom: { template: 'certSANs:\n- |\n  {{ if .a }}a{{ end }}\nextraArgs: [{name: v}]' },
      }),
    ],
    ['files extraVolumes'],
  ],
])('the patch creates only what is missing, and passes the check: %s', async (_, spec, own, created) => {
  const entries = parseDocuments((await generate(build(spec, own))).out).flat();
  expect(entries.map(listCreated)).toEqual(created);
  const patched = [...entries.slice(0, -1), ...own, entries.at(-1)];
  expect(check(spec, patched)).toBeUndefined();
  expect(parseDocuments((await generate(build(spec, patched))).out).flat()).toEqual(entries);
});

test.each([
  [
    'audit-log-path in patch "mine"',
    build(PLAIN, [patch(`${SERVER}/extraArgs`, { value: [{ name: 'audit-log-path' }] }, SOMETIMES)]),
  ],
  [
    `volume "old" at /etc/kubernetes/audit in ${KUBEADM}`,
    build(withServer({ extraVolumes: [{ name: 'old', mountPath: '/etc/kubernetes/audit/' }] })),
  ],
  [
    'volume "audit-policy" at /a in patch "mine"',
    build(PLAIN, [
      patch(`${SERVER}/extraVolumes`, {
        valueFrom: { template: '{{ if .a }}\n- name: audit-policy\n  mountPath: /a\n{{ end }}' },
      }),
    ]),
  ],
  [
    'Move that patch before the Runtime Extensions',
    build(PLAIN, [EXTENSION, patch('files', { value: FILES })]),
  ],
  [
    'audit-policy-file in patch "mine"',
    build(PLAIN, [patch(`${SERVER}/extraArgs/-`, { valueFrom: { template: 'name: audit-policy-file' } })]),
  ],
  ['auditPolicySecret in', build({ serverConfig: { auditPolicySecret: { name: 's' } } }, [], RKE2)],
  ['after patch "mine"', build(PLAIN, [patch(SERVER, { valueFrom: { variable: 'server' } })])],
  ['"K0sControlPlaneTemplate" is not supported', build({}, [], 'K0sControlPlaneTemplate')],
  [`${KUBEADM} "t": not found`, build(PLAIN).slice(0, 1)],
  ['found 2', [...build(PLAIN), ...build(PLAIN)]],
])('class-patch rejects a class with the message: %s', async (message, objects) => {
  const { code, err, out } = await generate(objects);
  expect([code, out]).toEqual([2, '']);
  expect(err).toContain(message);
});

test.each([
  '--log-path=/var/log/{{x}}',
  '--log-path=/var/../etc/a',
  '--log-path=/audit.log',
  '--log-path=/etc/kubernetes/a',
  '--log-max-age=3',
])('class-patch rejects %s', async (option) => expect((await generate(build(PLAIN), option)).code).toBe(2));

test('for RKE2, the policy is where SELinux allows it, and a log elsewhere gets a warning', async () => {
  const { err, out } = await generate(
    build({}, [], RKE2),
    '--log-path=/var/log/audit.log',
    '--log-max-age=0',
  );
  expect(out).toContain('audit-policy-file=/etc/rancher/rke2/audit/policy-');
  expect(out).toContain('audit-log-maxage=0');
  expect(err).toContain('under SELinux');
});

test('the check reports a patch that is missing, or no longer fits its class', async () => {
  const ours = parseDocuments((await generate(build(PLAIN))).out).flat();
  const mine = patch('files', { value: FILES }, SOMETIMES);
  expect(check(PLAIN)).toContain('is missing');
  expect(check(withServer({ extraArgs: [{ name: 'v' }] }), ours)).toMatch(/would overwrite .*extraArgs/);
  expect(check(PLAIN, [mine, ...ours])).toContain('would overwrite kubeadmConfigSpec.files');
  expect(check(PLAIN, [...ours, mine])).toContain('"mine" would overwrite the audit settings');
  const appending = parseDocuments(
    (await generate(build(withServer({ extraArgs: [{ name: 'v' }] })))).out,
  ).flat();
  expect(check(PLAIN, appending)).toContain('can be missing');
});

test('the Argo CD example has the generated patch, and renders without a HelmRelease', async () => {
  const file = 'examples/argo-cd/fleet/class.yaml';
  const [generated] = parseDocuments((await run(['class-patch', '-f', file])).out);
  expect(dig(parseDocuments(readFileSync(file, 'utf8')).at(-1), 'spec', 'patches')).toEqual(generated);

  const { code, err, out } = await run(['render', 'examples/argo-cd/fleet']);
  const [configMap, cluster] = parseDocuments(out);
  expect([code, err]).toEqual([0, '']);
  expect(cluster).toMatchObject({
    kind: 'Cluster',
    metadata: { annotations: { 'auditpolicy.dev/content': dig(configMap, 'data', 'policy') } },
  });
  expect(out).not.toContain('HelmRelease');
});

test('the whole patch goes before a Runtime Extension, and the result is called unknown', async () => {
  const own = [patch('files', { value: FILES }), EXTENSION];
  const { err, out } = await generate(build(PLAIN, own));
  expect(out.match(/^# .*/gm)).toEqual(['# Add this entry directly BEFORE "x" in spec.patches.']);
  expect(out).not.toMatch(/name: audit-policy$|\$/m);
  expect(err).toContain('it is unknown whether the audit patch fits');
  const behind = readClusterClass(...build(PLAIN, [...own, ...parseDocuments(out).flat()]));
  expect(describeExtension(behind)).toContain('generate the patch again');
});

test('the lists that an optional patch removes are created again under its condition', async () => {
  const spec = withServer({ extraArgs: [{ name: 'v' }] });
  const own = patch(SERVER, { value: { certSANs: ['a'] } }, SOMETIMES);
  const entries = parseDocuments((await generate(build(spec, [own]))).out).flat();
  expect(entries.map(listCreated)).toEqual(['extraArgs', 'files extraVolumes']);
  expect(check(spec, [own, ...entries])).toBeUndefined();
  expect(check(spec, [{ ...own, enabledIf: '{{ .other }}' }, ...entries])).toContain('would overwrite');
});

test('a class keeps its own backend, and the check notices when that changes', async () => {
  const spec = withServer({ extraArgs: [{ name: 'audit-log-path' }, { name: 'audit-webhook-config-file' }] });
  const without = withServer({ extraArgs: [{ name: 'v' }] });
  const { err, out } = await generate(build(spec));
  expect(err).toContain('keeps its own audit-log-path');
  expect(check(spec, parseDocuments(out).flat())).toBeUndefined();
  expect(check(without, parseDocuments(out).flat())).toContain('neither the class nor');
  expect(check(spec, parseDocuments((await generate(build(without))).out).flat())).toContain(
    'repeats audit-log-path',
  );
  expect((await generate(build(spec), '--log-path=/var/log/a.log')).err).toContain(
    'already sets audit-log-path',
  );
});

test('the flags of a v1beta1 template are a map', async () => {
  const objects = JSON.parse(JSON.stringify(build(PLAIN)).replaceAll('v1beta2', 'v1beta1')) as object[];
  expect(dig(parseDocuments((await generate(objects)).out), 0, 0, 'definitions', 0, 'jsonPatches')).toEqual(
    expect.arrayContaining([
      { op: 'add', path: `${SPEC}/${SERVER}/extraArgs`, value: {} },
      { op: 'add', path: `${SPEC}/${SERVER}/extraArgs/audit-log-path`, value: '-' },
    ]),
  );
});

test('-n selects a class and its template in files', async () => {
  const inNamespace = (namespace: string, spec: object) =>
    build(spec).map((object) => ({
      ...object,
      metadata: { name: dig(object, 'metadata', 'name'), namespace },
    }));
  const { out } = await generate([...inNamespace('test', {}), ...inNamespace('live', PLAIN)], '-n', 'live');
  expect(parseDocuments(out).flat().map(listCreated)).toEqual(['files extraArgs extraVolumes']);
});

test('a patch from version 0.5.0 still fits, and generating it again warns only if nodes would be replaced', async () => {
  const objects = parseDocuments(readFileSync('test/fixtures/class-0.5.0.yaml', 'utf8')) as object[];
  expect(findPatchProblem(readClusterClass(objects.at(-1), objects.at(-2)))).toBeUndefined();
  expect((await generate(objects)).err).toBe('');
  expect((await generate(objects, '--log-path=/var/log/a.log')).err).toMatch(
    /^warning: .* replaces the control-plane nodes/,
  );
});

test.each([KUBEADM, RKE2])(
  'generating the patch of a %s again keeps its log, unless an option changes it',
  async (kind) => {
    const log = ['--log-path=/var/lib/rancher/rke2/server/logs/a.log', '--log-max-age=365'];
    const generateEntries = async (patches: unknown[], ...args: string[]) =>
      parseDocuments((await generate(build({}, patches, kind), ...args)).out).flat();
    const first = await generateEntries([], ...log);
    expect(JSON.stringify(first)).toContain('365');
    expect(await generateEntries(first)).toEqual(first);
    expect(await generateEntries(first, '--log-max-age=7')).toEqual(
      await generateEntries([], log[0]!, '--log-max-age=7'),
    );
    expect(await generateEntries(first, '--log-path=-')).toEqual(await generateEntries([]));
  },
);

describe('a class with the policy switch from docs/reference/migrate.md', () => {
  const [path = ''] = /\{\{ with dig.*/.exec(readFileSync('docs/reference/migrate.md', 'utf8')) ?? [];
  const setFlag = (value: string) =>
    patch(`${SERVER}/extraArgs/-`, { valueFrom: { template: `name: audit-policy-file\nvalue: ${value}` } });
  const withFlag = (name: string) =>
    withServer({
      extraArgs: [{ name }],
      extraVolumes: [{ name: 'audit-policy', mountPath: '/etc/kubernetes/audit' }],
    });

  test.each(['audit-log-path', 'audit-webhook-config-file'])(
    'gets no flag beside its own %s',
    async (flag) => {
      const spec = withFlag(flag);
      const { err, out } = await generate(build(spec, [setFlag(path)]));
      const entries = parseDocuments(out).flat();
      expect(err).toBe('');
      expect(out).not.toContain('extraArgs');
      expect(check(spec, [setFlag(path), ...entries])).toBeUndefined();
      expect(check(spec, [setFlag(path)])).toBe('the audit patch is missing');
      expect(check(spec, [setFlag('/old.yaml'), ...entries])).toContain('no longer switches');
      expect(check(withFlag('v'), [setFlag(path), ...entries])).toContain('neither the class nor');
    },
  );

  test.each([
    ['the switch is mistyped', 'v', [setFlag(path.replace('trunc 8', 'trunc 9'))]],
    ['another patch sets the flag without it', 'v', [setFlag(path), setFlag('/old.yaml')]],
    ["it repeats the template's flag", 'audit-policy-file', [setFlag(path)]],
  ])('is rejected if %s', async (_, flag, own) => {
    expect((await generate(build(withFlag(flag), own))).err).toContain('already sets audit-policy-file');
  });
});
