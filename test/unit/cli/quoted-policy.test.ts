import { readFileSync } from 'node:fs';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const TOKEN = 'hunter2';
const HEAD = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } };
const toText = (stage: string) =>
  `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Request\n    omitStages: [${stage}]\n`;
const toBase64 = (text: string) => Buffer.from(text).toString('base64');
const toValues = (stage: string) => ({
  a: TOKEN,
  audit: { rules: [{ level: 'Request', omitStages: [stage] }] },
  b: TOKEN,
});

const FILES: [name: string, build: (stage: string) => string][] = [
  [
    'a string in compact JSON',
    (stage) => JSON.stringify({ ...HEAD, stringData: { a: TOKEN, p: toText(stage) } }),
  ],
  [
    'base64 in compact JSON',
    (stage) => JSON.stringify({ ...HEAD, data: { a: TOKEN, p: toBase64(toText(stage)) } }),
  ],
  ['a field in compact JSON', (stage) => JSON.stringify(toValues(stage))],
  ['a field in a quoted string', (stage) => `values: ${JSON.stringify(JSON.stringify(toValues(stage)))}\n`],
  ['a field in a block scalar', (stage) => `values: |\n  ${JSON.stringify(toValues(stage))}\n`],
  [
    'a script in a quoted string',
    (stage) => `run: ${JSON.stringify(`login ${TOKEN}\ncat <<EOF >p.yaml\n${toText(stage)}EOF\n`)}\n`,
  ],
  [
    'flow style on several lines',
    (stage) =>
      `# ${TOKEN}\nvalues: { audit: { rules: [{ level: Request, omitStages: [${stage}], users: ["}", a'b] }] }, a: ${TOKEN},\n  b: ${TOKEN} }\n`,
  ],
  [
    'a ClusterAuditPolicy in compact JSON',
    (stage) =>
      JSON.stringify({
        apiVersion: 'k0rdent.mirantis.com/v1beta1',
        kind: 'ClusterAuditPolicy',
        metadata: { name: 'a', annotations: { a: TOKEN } },
        spec: { policy: { rules: [{ level: 'Request', omitStages: [stage] }] } },
        status: { a: TOKEN },
      }),
  ],
];

describe.each(FILES)('for a policy in %s', (_, build) => {
  test.each([['lint'], ['validate'], ['simulate', 'examples/audit.jsonl', '-f']])(
    '%s reports a problem without the text around the policy',
    async (...command) => {
      const { out, err } = await run([...command, folder.write('invalid.yaml', build('Requets'))]);
      expect(out + err).toMatch(/invalid\.yaml:\d+:\d+: error: .*Requets/);
      expect(out + err).not.toContain(TOKEN);
    },
  );

  test('the HTML report names the file, and does not have the text around the policy', async () => {
    const [file, report] = [folder.write('valid.yaml', build('Panic')), folder.write('report.html', '')];
    await run(['simulate', '-f', file, '--report', report, 'examples/audit.jsonl']);
    const page = readFileSync(report, 'utf8');
    expect(page).toContain('valid.yaml');
    expect(page).toContain('AP021');
    expect(page).not.toContain(TOKEN);
  });
});

test('an excerpt keeps the part of a shared line that is the policy, with the caret under the problem', async () => {
  const { out } = await run(['lint', folder.write('values.json', JSON.stringify(toValues('Requets')))]);
  const [, source = '', caret = ''] = out.split('\n');
  expect(source).toMatch(/^ 1 \| +\{"rules":\[\{"level":"Request","omitStages":\["Requets"\]\}\]\}$/);
  expect(caret.indexOf('^')).toBe(source.indexOf('"Requets'));
});

test('a syntax error in a Secret has no excerpt', async () => {
  const text = JSON.stringify({ ...HEAD, stringData: { p: toText('Panic'), a: TOKEN } }).slice(0, -1);
  const { out } = await run(['lint', folder.write('cut.json', text)]);
  expect(out).toMatch(/cut\.json:1:\d+: error/);
  expect(out).not.toContain(TOKEN);
});
