import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readMinimumKey } from '../../../src/analysis/minimum/minimum.ts';
import { readPolicyFile } from '../../../src/policy/content.ts';
import { evaluate } from '../../../src/policy/evaluate.ts';
import { parseRequest } from '../../../src/policy/request-path.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const SHELLS = `${HEAD}rules:\n# Who opened a shell.\n- level: Metadata\n  resources: [{resources: [pods/exec]}]\n`;
const MINIMUM = folder.write('repository/minimum.yaml', SHELLS);
const TEAM = `${HEAD}rules:\n- level: None # lint-ignore: AP056 too loud\n  users: [robot]\n- level: Metadata\n`;
const lint = (minimum: string, args: string[], stdin = '') =>
  run(['lint', '--profile', 'allow-list', '--minimum', minimum, ...args], { stdin });
const configMap = (key: string, text: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: audit-policy-minimum}\ndata:\n  ${key}: |\n${text.replaceAll(/^(?=.)/gm, '    ')}`;

test('a finding for a violation of the minimum policy shows the reason, the rule and an example request, and cannot be suppressed', async () => {
  const { code, out } = await lint(MINIMUM, ['-'], TEAM);
  expect(code).toBe(1);
  expect(out).toMatch(
    /^standard input:4:3: error: rule 1: the minimum requires Metadata for "Who opened a shell", but this rule drops it \[AP056\]/,
  );
  expect(out).toMatch(/example: user=robot verb=\w+ pods\/exec/);
  expect(out).toContain('no lint-ignore suppresses AP056');
});

test('--fix inserts only the missing rule and does not modify a minimum policy file in the same folder', async () => {
  const file = folder.write('repository/team.yaml', TEAM);
  const { code, out } = await run([
    'lint',
    '--fix',
    '--fail-on=error',
    '--minimum',
    MINIMUM,
    join(folder.path, 'repository'),
  ]);
  expect(code).toBe(0);
  expect(out).toContain('minimum.yaml: no findings');
  expect(readFileSync(MINIMUM, 'utf8')).toBe(SHELLS);
  expect(readFileSync(file, 'utf8')).toContain(
    'kind: Policy\nrules:\n# Minimum: Who opened a shell.\n- level: Metadata\n  users: [robot]\n  resources:\n  - group: ""\n    resources: [pods/exec]\n- level: None #',
  );
});

test('the ConfigMap that holds the minimum policy is validated but not linted, and violations of its "warn" policy are reported as warnings', async () => {
  expect((await run(['lint', '-'], { stdin: configMap('refuse', SHELLS) })).out).toContain('no findings');
  expect(
    (await run(['lint', '-'], { stdin: configMap('refuse', SHELLS.replace('level', 'levl')) })).code,
  ).toBe(1);
  const { code, out } = await lint(folder.write('warn.yaml', configMap('warn', SHELLS)), ['-'], TEAM);
  expect({ code, out }).toEqual({
    code: 0,
    out: expect.stringMatching(/warning: .*"Who opened a shell".*AP056/) as string,
  });
});

test.each([
  ['an unknown key', configMap('minimum.yaml', SHELLS), 'only the keys "warn" and "refuse" are read'],
  ['101 rules', configMap('refuse', SHELLS + '- level: None\n'.repeat(100)), 'it has more than 100 rules'],
])(
  'a minimum policy ConfigMap with %s is invalid, because the webhook would ignore it',
  async (_, stdin, why) => {
    const output = expect.stringContaining(`the webhook would ignore this minimum: ${why}`) as string;
    for (const command of ['validate', 'lint'])
      expect(await run([command, '-'], { stdin })).toMatchObject({ code: 1, out: output });
    expect(await lint(folder.write('ignored.yaml', stdin), ['-'], TEAM)).toMatchObject({
      code: 2,
      err: output,
    });
  },
);

test.each([
  ['empty', '  warn: ""\n'],
  ['not a policy', '  warn: garbage\n'],
  ['only a list of rules', '  warn: |\n    - level: Metadata\n'],
  ['in UTF-16', `binaryData:\n  warn: ${Buffer.from(`\ufeff${SHELLS}`, 'utf16le').toString('base64')}\n`],
])(
  'a minimum policy ConfigMap is invalid if one key is %s, even if the other key is valid',
  async (_, more) => {
    const stdin = configMap('refuse', SHELLS) + more;
    const out = expect.stringContaining('2 policies checked, 1 invalid') as string;
    expect(await run(['validate', '-'], { stdin })).toMatchObject({ code: 1, out });
    expect((await lint(folder.write('keys.yaml', stdin), ['-'], TEAM)).code).toBe(2);
  },
);

test('the "warn" key of the minimum policy ConfigMap is also read from binaryData', async () => {
  const manifest = `${configMap('refuse', `${HEAD}rules: [{level: None}]\n`)}binaryData:\n  warn: ${btoa(SHELLS)}\n`;
  const out = expect.stringMatching(/warning: .*"Who opened a shell".*AP056/) as string;
  expect(await lint(folder.write('binary.yaml', manifest), ['-'], TEAM)).toMatchObject({ code: 0, out });
});

test('lint reports a usage error if the minimum policy is invalid', async () => {
  const { code, err } = await lint(
    folder.write('wrong.yaml', SHELLS.replace('Metadata', 'Loud')),
    ['-'],
    TEAM,
  );
  expect({ code, err }).toEqual({
    code: 2,
    err: expect.stringMatching(/--minimum .*wrong\.yaml: .*Loud/) as string,
  });
});

test('--fix does not introduce a credential leak even if the minimum policy requires Secret bodies to be recorded', async () => {
  const minimum = folder.write(
    'bodies.yaml',
    `${HEAD}rules: [{level: Request, resources: [{resources: [secrets]}]}]\n`,
  );
  const text = `${HEAD}rules:\n- level: Metadata\n`;
  const err = expect.stringContaining('hint: this would write secrets into the log') as string;
  expect(await lint(minimum, ['--fix', '-'], text)).toMatchObject({ code: 1, out: text, err });
});

test('--fix still resolves violations of the minimum policy when there are many other findings', async () => {
  const robots = Array.from({ length: 22 }, (_, i) => `- level: None\n  users: [robot-${i}]\n`).join('');
  const stdin = `${HEAD}rules:\n${robots}- level: Metadata\n`;
  const { code, err } = await run(['lint', '--fix', '--fail-on=error', '--minimum', MINIMUM, '-'], { stdin });
  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining(': 22 fixes') as string });
});

test('fixing violations of the minimum policy does not lower the audit level of any request', async () => {
  const minimum = folder.write(
    'responses.yaml',
    `${HEAD}rules: [{level: RequestResponse, resources: [{resources: [configmaps, secrets]}]}]\n`,
  );
  const text = `${HEAD}rules:\n- level: Request\n`;
  expect(await lint(minimum, ['--fix', '-'], text)).toMatchObject({ code: 1, out: text });
});

test('--fix does not start recording bodies that an earlier rule in the minimum policy exempts', async () => {
  const minimum = folder.write(
    'exceptions.yaml',
    `${HEAD}rules:\n- {level: Metadata, resources: [{resources: [configmaps]}]}\n- {level: Request, verbs: [update], resources: [{resources: [configmaps, services]}]}\n`,
  );
  const { code, out } = await lint(minimum, ['--fix', '-'], `${HEAD}rules:\n- level: Metadata\n`);
  const { accepted } = readPolicyFile(out);
  const evaluateLevel = (resource: string) =>
    evaluate(accepted!.policy, {
      ...parseRequest('put', `/api/v1/namespaces/a/${resource}/b`),
      user: 'jane',
      groups: [],
    }).level;
  expect([code, evaluateLevel('configmaps'), evaluateLevel('services')]).toEqual([0, 'Metadata', 'Request']);
});

test('a comment that --fix inserts into a policy in a shell script cannot inject shell commands', async () => {
  const minimum = folder.write('command.yaml', SHELLS.replace('Who opened', '$(id) `id`'));
  const script = folder.write('install.sh', `cat <<EOF\n${TEAM}EOF\n`);
  await lint(minimum, ['--fix', script]);
  expect(readFileSync(script, 'utf8')).toContain('# Minimum: (id) id a shell.\n');
});

test.each([
  ['minimum-cis', 'cis'],
  ['minimum-pci', 'baseline'],
  ['minimum-pci', 'cis'],
])('generate %s prints a minimum policy that the %s preset meets', async (name, preset) => {
  const minimum = folder.write(`${name}.yaml`, (await run(['generate', name])).out);
  const { code, out } = await lint(minimum, ['-'], (await run(['generate', preset])).out);
  expect({ code, out }).toEqual({ code: 0, out: expect.not.stringContaining('AP056') as string });
});

test.each([
  ['100 rules', `${HEAD}rules:\n${'- {level: Metadata, namespaces: [a]}\n'.repeat(100)}`, 0],
  ['101 rules', `${HEAD}rules:\n${'- {level: Metadata, namespaces: [a]}\n'.repeat(101)}`, 2],
  ['64 KiB', SHELLS.padEnd(64 * 1024, '#'), 0],
  ['more than 64 KiB', SHELLS.padEnd(64 * 1024 + 1, '#'), 2],
])('a minimum file of %s is rejected only if the webhook would ignore it', async (_, text, expected) => {
  const { code } = await lint(folder.write('large.yaml', text), ['-'], `${HEAD}rules:\n- level: Metadata\n`);
  expect([code, typeof readMinimumKey('refuse', text)]).toEqual([
    expected,
    expected === 0 ? 'object' : 'string',
  ]);
});

test.each([
  ['minimum.yaml', 0],
  ['policy.yaml', 1],
])('without options, a generated minimum in the file %s gives the exit code %d', async (file, code) => {
  const path = folder.write(`generated/${file}`, (await run(['generate', 'minimum-cis'])).out);
  expect((await run(['lint', path])).code).toBe(code);
});
