import { linkSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const REST = '- level: Metadata\n';
const corpusFile = (name: string) => join(import.meta.dirname, '../../corpus/lint/fix', name);
const read = (path: string) => readFileSync(path, 'utf8');
const fix = (stdin: string, ...args: string[]) => run(['lint', '--fix', ...args, '-'], { stdin });

test.each([
  ['a move would record the bodies of ConfigMaps', 'dead-rule-with-bodies.yaml', 'AP011'],
  ['a rule records responses on purpose', 'responses-on-purpose.yaml', 'AP034'],
  ['two fixes would insert the same rule', 'deployments-in-full.yaml', 'AP039'],
  [
    'group and resource are swapped',
    'swapped-group.yaml',
    '{group: sql.example.com, resources: [databases]}',
  ],
  ['a shell removes the backslashes of a here-document', 'escaped-quotes.sh', 'error'],
])('--fix leaves the file unchanged and reports the finding when %s', async (_, name, finding) => {
  const text = read(corpusFile(name));
  const file = folder.write(name, text);
  expect((await run(['lint', file])).out).not.toContain('--fix');
  expect((await run(['lint', '--fix', file])).out).toContain(finding);
  expect(read(file)).toBe(text);
});

test('lint does not suggest a made-up group when group and resource are swapped', async () => {
  expect((await run(['lint', corpusFile('swapped-group.yaml')])).out).not.toContain('group: example.com');
});

test('--fix does not modify a valid policy in a here-document with escaped quotes', async () => {
  const text = read(corpusFile('escaped-quotes.sh')).replace(/group: .*\n +/, '');
  const file = folder.write('valid.sh', text);
  await run(['lint', '--fix', file]);
  expect(read(file)).toBe(text);
});

test.each(['no-reads-and-bodies.yaml', 'no-reads-and-jobs.yaml'])(
  'running --fix on %s inserts one commented rule for exec and does not report any other changes',
  async (name) => {
    const text = read(corpusFile(name));
    const { out, err } = await fix(text);
    const inserted = / {2}# An investigation needs .*\n {2}- level: Metadata\n(?: {4}.*\n)+/;
    expect(inserted.exec(out)?.[0]).toContain('pods/exec');
    expect(out.replace(inserted, '')).toBe(text);
    expect(err).toMatch(/fixed: record kubectl exec.* at Metadata in a rule before this one\n/);
  },
);

test.each([
  ['omits a stage', REST],
  ['drops noise', `${REST}  omitStages: [RequestReceived]\n`],
  ['lowers the level of streams', '- level: Request\n  resources: [{resources: [pods/exec]}]\n'],
  [
    'records the bodies of patches',
    '- level: Request\n  omitManagedFields: true\n  verbs: [update]\n  resources: [{group: apps}]\n',
  ],
  [
    'restores the stage that carries the bodies',
    '- level: Request\n  omitStages: [RequestReceived, ResponseComplete]\n  resources: [{group: apps}]\n',
  ],
  ['makes a misspelt rule drop requests', `- level: None\n  resources: [{resources: [event]}]\n${REST}`],
  ['narrows a rule that currently matches all users', `${REST}  user: [jane]\n`],
  [
    'reveals a rule with bodies',
    '- level: None\n  user: [jane]\n- level: Request\n  resources: [{group: apps}]\n',
  ],
  ['leaves the policy invalid', '- level: Metdata\n- level: Loud\n'],
])('a fix is not applied automatically if it %s', async (_, rules) => {
  const text = `${HEAD}rules:\n${rules}`;
  expect((await fix(text)).out).toBe(text);
});

test.each([
  [`${REST}  user: [jane]\n`, /line 5: not fixed, because the fix drops .* \[AP004\]/],
  ['- level: Metdata\n- level: Loud\n', /line 4: not fixed, because the fix leaves the policy invalid/],
])('--fix explains why it did not fix an error in %j', async (rules, reason) => {
  expect((await fix(`${HEAD}rules:\n${rules}`)).err).toMatch(reason);
});

test('--fix adds a comment when it lowers a level, because existing comments may now be wrong', async () => {
  const policy = (level: string) =>
    `${HEAD}rules:\n# REQUEST LEVEL\n${level}\n  resources: [{resources: [secrets]}]\n`;
  expect((await fix(policy('- level: Request'))).out).toBe(
    policy('# Lowered from Request, to keep the content of secrets out of the log.\n- level: Metadata'),
  );
});

test('fixing a credential leak does not lower the audit level of other requests', async () => {
  const rule = '- level: Request\n  resources: [{resources: [secrets, pods/exec]}]\n';
  const { out } = await fix(`${HEAD}rules:\n${rule}`);
  expect(out).toMatch(/rules:\n# Keeps the content of secrets out of the log\.\n- level: Metadata\n/);
  expect(out).toContain(rule);
});

test('--fix also adds a comment to a rule that it inserts into a flow-style list', async () => {
  const { out } = await fix(`${HEAD}omitManagedFields: true\nrules: [{level: Request}]\n`);
  expect(out).toMatch(/\n# Keeps the content of secrets.*\nrules: \[\{level: Metadata, /);
});

test.each([
  ['one fix reveals another', '- level: metadata\n  verbs: [update]\n', 2],
  ['one fix removes two findings', `- level: None\n  user: [jane]\n${REST}`, 1],
  ['a comment prevents a removal', `${REST}  verbs: [update]\n# Again.\n${REST}  verbs: [update]\n`, 1],
])('lint suggests --fix, which counts its fixes correctly, when %s', async (_, rules, expected) => {
  const stdin = `${HEAD}rules:\n${rules}`;
  const { out } = await run(['lint', '--profile', 'allow-list', '-'], { stdin });
  const { err } = await fix(stdin, '--profile', 'allow-list');
  expect(out).toContain('--fix --dry-run shows');
  expect(err).toContain(`: ${expected} fix`);
});

describe.each(['lint', 'validate'])('%s', (command) => {
  test.each([
    corpusFile('variables.yml'),
    corpusFile('talos-patch.yaml'),
    folder.write('Chart.yaml', 'apiVersion: v2\nname: a\nversion: 1.0.0\n'),
    folder.write('playbook.yaml', '- hosts: all\n  tasks: []\n'),
    folder.write('alerts.yaml', 'name: a\nrules: [{alert: Down, expr: up == 0}]\n'),
  ])(
    'the command reports a single error if a file named on the command line does not contain a policy (%#)',
    async (file) => {
      const { code, out, err } = await run([command, file]);
      expect(code).not.toBe(0);
      expect(`${out}${err}`.match(/error: .*/g)).toEqual([expect.stringContaining('no audit policy found')]);
    },
  );

  test.each(['kind: Policy\n', 'rules: []\n', 'rule:\n- level: Loud\n', 'level: Metadata\n'])(
    'the command exits with 1 for the malformed policy %j',
    async (stdin) => expect((await run([command, '-'], { stdin })).code).toBe(1),
  );
});

test.each([
  ['a symbolic link to the file', (file: string, link: string) => symlinkSync(file, link)],
  ['a hard link to the file', linkSync],
  ['a dangling symbolic link', (file: string, link: string) => symlinkSync(`${file}.gone`, link)],
  ['a symbolic link to the folder', (file: string, link: string) => symlinkSync(join(file, '..'), link)],
])('--fix works in a folder that contains %s', async (name, createLink) => {
  const file = folder.write(`${name}/policy.yaml`, `${HEAD}rules:\n- level: metadata\n`);
  createLink(file, join(folder.path, name, 'link.yaml'));
  const { code, out } = await run(['lint', '--fix', join(folder.path, name)]);
  expect({ code, text: read(file) }).toEqual({ code: 0, text: `${HEAD}rules:\n${REST}` });
  expect(out).toContain('1 policy linted');
});
