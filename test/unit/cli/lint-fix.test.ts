import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { extractComments } from '../../../src/analysis/edit/layout.ts';
import { rewriteFile } from '../../../src/cli/output/files.ts';
import { corpusFiles } from '../../support/advice.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const ALLOW_LIST = ['--profile', 'allow-list'];
const WRONG = `${HEAD}rules:
  # Who changes workloads.
  - level: metadata
    verbs: ["create", "update"] # no reads
    resources:
      - group: apps
`;
const RIGHT = WRONG.replace('metadata', 'Metadata').replace('"update"', '"update", "patch"');
const read = (path: string) => readFileSync(path, 'utf8');

test('--fix rewrites the file, reports the fixes and exits with 0 if no findings remain', async () => {
  const file = folder.write('fixed.yaml', WRONG);
  const { code, out } = await run(['lint', '--fix', ...ALLOW_LIST, file]);
  expect(read(file)).toBe(RIGHT);
  expect(code).toBe(0);
  expect(out).toMatch(
    /^\S+fixed\.yaml: 2 fixes\n {2}line 5: .*\[AP003\]\n {3}fixed: write Metadata\n {2}line 6: /,
  );
  expect(out).toContain('no findings');
});

test('--fix shows the old and the new name of a misspelt field', async () => {
  const text =
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, user: [jane]}, {level: Metadata}]\n';
  const { out } = await run(['lint', '--fix', ...ALLOW_LIST, folder.write('renamed.yaml', text)]);
  expect(out).toContain('   fixed: user → users\n');
});

test.each([
  ['as text', 'auditPolicy: |'],
  ['as an object', 'auditPolicy:'],
])('--fix edits a policy in place when Helm values embed it %s', async (name, key) => {
  const values = (policy: string) =>
    `# The control plane.\napiServer:\n  ${key}\n${policy.replaceAll(/^(?=.)/gm, '    ')}replicas: 3 # odd\n`;
  const file = folder.write(`${name}/values.yaml`, values(WRONG));
  expect((await run(['lint', '--fix', ...ALLOW_LIST, file])).code).toBe(0);
  expect(read(file)).toBe(values(RIGHT));
});

test('--fix reports which requests are recorded differently after the fixes', async () => {
  const file = folder.write('effect.yaml', WRONG.replace('metadata', 'Metadata'));
  const { out } = await run(['lint', '--fix', ...ALLOW_LIST, file]);
  expect(out).toMatch(/gained[^]*verb=patch \w+\.apps/);
});

test('--fix --dry-run shows the changed lines without modifying the file', async () => {
  const file = folder.write('dry.yaml', WRONG);
  const { code, out } = await run(['lint', '--fix', '--dry-run', ...ALLOW_LIST, file]);
  expect({ code, text: read(file) }).toEqual({ code: 0, text: WRONG });
  expect(out).toContain(
    '@@ -5,2 +5,2 @@\n-  - level: metadata\n-    verbs: ["create", "update"] # no reads\n+  - level: Metadata\n',
  );
  expect((await run(['lint', '--dry-run', file])).code).toBe(2);
});

test('--fix on standard input prints the fixed text and sends the report to standard error', async () => {
  const windows = (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`;
  const chunks: Uint8Array[] = [];
  const { out, err } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], {
    stdin: windows(WRONG),
    onData: (data) => chunks.push(data),
  });
  expect({ out, text: Buffer.concat(chunks).toString() }).toEqual({ out: '', text: windows(RIGHT) });
  expect(err).toContain('standard input: 2 fixes');
  expect((await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: RIGHT })).out).toBe(RIGHT);
});

test('--fix skips suppressed findings and findings that need a manual decision', async () => {
  const text = `${HEAD}rules:\n- level: Request # lint-ignore: AP021 wanted\n  users: ["team-*", jane]\n`;
  const { code, out } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: text });
  expect({ code, out }).toEqual({ code: 1, out: text });
});

test('fixing a rule that did not match any requests does not leak secrets into the log', async () => {
  const text = `${HEAD}rules:\n- level: Request\n  resources: [{resources: [secret, services]}]\n`;
  const { code, out, err } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: text });
  expect(code).toBe(0);
  expect(out).toMatch(/- level: Metadata\n[^]*\[secrets\]\n- level: Request\n.*\[secrets, services\]/);
  expect(err).not.toContain('leak');
});

const REST = '- level: Metadata\n';
const DROPS_SECRETS = '- level: None\n  resources: [{resources: [secrets]}]\n';
const IGNORED = '# lint-ignore: AP011 switched off\n- level: None\n  users: [bob]\n';

test.each([
  ['an unreachable rule drops secrets', REST + DROPS_SECRETS, 'The policy then drops access to secrets'],
  [
    'a misspelt rule drops secrets',
    DROPS_SECRETS.replace('secrets', 'secret') + REST,
    'The policy then drops access to secrets',
  ],
  [
    'a group is listed under users',
    `- level: None\n  users: [system:masters]\n${REST}`,
    'The policy then drops kubectl exec',
  ],
  [
    'a name has curly quotes',
    `- level: None\n  users: [“bob”]\n${REST}`,
    'The policy then drops kubectl exec',
  ],
  [
    'a rule for anonymous users has a wildcard verb',
    `- level: None\n  users: [system:anonymous]\n  verbs: ['*']\n${REST}`,
    'The policy then drops anonymous requests',
  ],
  [
    'there are two catch-all rules',
    `${REST}- level: Request\n  resources: [{group: apps}]\n- level: None\n`,
    'move this rule to the end, and remove rule 3',
  ],
  [
    'a verb stands for only some updates',
    `- level: None\n  verbs: [approve]\n${REST}`,
    'a separate rule with verbs: [update] and resources: [{group: certificates.k8s.io, resources: [certificatesigningrequests/approval]}]',
  ],
])('--fix skips a fix that would drop security-relevant events when %s', async (_, rules, hint) => {
  const text = `${HEAD}omitStages: [RequestReceived]\nrules:\n${rules}`;
  const { out, err } = await run(['lint', '--fix', '-'], { stdin: text });
  expect(out).toBe(text);
  expect(err).toContain(hint);
});

const WRITES = `${REST}  verbs: [create, update, patch, delete, deletecollection]\n`;

test.each([
  [
    'in an invalid policy',
    `${DROPS_SECRETS.replace('{', '{group: core, ')}${REST}  omitStage: [Panic]\n`,
    'core',
  ],
  ['that records only changes', DROPS_SECRETS.replace('secrets', 'secret') + WRITES, '[secret]'],
  [
    'that lists secrets',
    `- level: None\n  verbs: [GET]\n${DROPS_SECRETS.replace('None', 'Metadata')}`,
    'GET',
  ],
  ['for all ServiceAccounts', `- level: None\n  userGroups: [system:serviceaccount]\n${REST}`, 'account]'],
])(
  '--fix does not correct a typo in a None rule if Secret requests would then no longer reach a later rule %s',
  async (_, rules, typo) => {
    const { out } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: `${HEAD}rules:\n${rules}` });
    expect(out).toContain(typo);
  },
);

test.each([21, 101])(
  '--fix applies a safe fix even if %i other rules need a manual decision',
  async (length) => {
    const robots = Array.from({ length }, (_, i) => `- level: None\n  users: [“robot-${i}”]\n`).join('');
    const text = `${HEAD}rules:\n${robots}${REST}  resources: [{resources: [configmap]}]\n${REST}`;
    const { out } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: text });
    expect(out).toBe(text.replace('configmap', 'configmaps'));
  },
);

test.each(['events', 'secrets'])(
  'if the finding for a shadowed rule that drops %s is suppressed, --fix does not make that rule reachable',
  async (resource) => {
    const stdin = `${HEAD}rules:\n${REST}${IGNORED}${DROPS_SECRETS.replace('secrets', resource)}`;
    const { out, err } = await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin });
    expect(out).toBe(stdin);
    expect(err).toContain('1 ignored');
  },
);

test('--fix does not replace a shell variable in a script', async () => {
  const text = `cat <<EOF\n${HEAD}rules:\n${REST}  resources: [{resources: [$secrets]}]\nEOF\n`;
  const file = folder.write('variable.sh', text);
  await run(['lint', '--fix', ...ALLOW_LIST, file]);
  expect(read(file)).toBe(text);
});

test('an unwritable file does not prevent other files from being fixed', async () => {
  const pipe = join(folder.path, 'pipe.yaml');
  execFileSync('mkfifo', [pipe]);
  const file = folder.write('after-pipe.yaml', WRONG);
  const [{ code, err }] = await Promise.all([
    run(['lint', '--fix', ...ALLOW_LIST, pipe, file]),
    writeFile(pipe, WRONG),
  ]);
  expect({ code, text: read(file) }).toEqual({ code: 2, text: RIGHT });
  expect(err).toContain('pipe.yaml: is not a regular file');
});

test('--fix skips a fix that would introduce an error', async () => {
  const text = `${HEAD}rules:\n- level: Metadata\n  resources: [{group: policy, resources: [podsecuritypolicies]}]\n`;
  expect((await run(['lint', '--fix', ...ALLOW_LIST, '-'], { stdin: text })).out).toBe(text);
});

test("--fix fixes every policy in a file and preserves the file's mode and links", async () => {
  const script = (policy: string) => `#!/bin/sh\ncat >a <<EOF\n${policy}EOF\ncat >b <<'EOF'\n${policy}EOF\n`;
  const file = folder.write('install.sh', script(WRONG));
  chmodSync(file, 0o750);
  symlinkSync(file, join(folder.path, 'link.sh'));
  const { out } = await run(['lint', '--fix', '-o', 'json', ...ALLOW_LIST, join(folder.path, 'link.sh')]);
  expect({ text: read(file), mode: statSync(file).mode & 0o777 }).toEqual({
    text: script(RIGHT),
    mode: 0o750,
  });
  expect(JSON.parse(out)).toMatchObject({
    fixed: [
      { corrections: [{ id: 'AP003', line: 7 }, { id: 'AP051' }] },
      { corrections: [{ line: 17 }, {}] },
    ],
  });
});

test('--fix preserves rule indices if a kustomize patch addresses rules by index', async () => {
  const base = `apiVersion: k0rdent.mirantis.com/v1beta1\nkind: ClusterAuditPolicy\nmetadata: {name: a}\nspec:\n  policy:\n    rules:\n    - level: Request\n`;
  const file = folder.write('overlay/policy.yaml', base);
  const patch = '[{op: replace, path: /spec/policy/rules/0/level, value: Metadata}]';
  folder.write(
    'overlay/kustomization.yaml',
    `resources: [policy.yaml]\npatches:\n- target: {name: a}\n  patch: '${patch}'\n`,
  );
  await run(['lint', '--fix', ...ALLOW_LIST, join(folder.path, 'overlay')]);
  expect(read(file)).toBe(base);
});

test('--fix does not overwrite a file that has changed since it was read', async () => {
  const file = folder.write('changed.yaml', WRONG);
  writeFileSync(file, `${WRONG}# newer\n`);
  await expect(rewriteFile(file, WRONG, RIGHT)).rejects.toThrow('has changed since it was read');
  expect(read(file)).toBe(`${WRONG}# newer\n`);
});

/** Corpus policies that remain invalid after `--fix`: they are not YAML, their intent is ambiguous, or the fix would drop events. */
const STAY_INVALID = [
  'blank-of-a-web-page.yaml',
  'bullets-of-a-word-processor.yaml',
  'cluster-module.tf',
  'code-block-of-a-wiki.yaml',
  'no-rules.yaml',
  'rules-of-an-installer.yaml',
  'spaces-after-colons.yaml',
  'verbs-inside-resources.yaml',
  'wishes.yaml',
];

test.each(corpusFiles().map((file) => [basename(file), file]))(
  '--fix preserves all comments in %s and makes the policy valid unless a manual decision is needed',
  async (name, original) => {
    const before = read(original);
    const file = folder.write(`corpus/${name}`, before);
    await run(['lint', '--fix', file]);
    expect(extractComments(read(file))).toEqual(expect.arrayContaining(extractComments(before)));
    expect((await run(['validate', file])).code).toBe(STAY_INVALID.includes(name) ? 1 : 0);
  },
);
