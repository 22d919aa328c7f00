import { run, TestFolder } from './run.ts';

const CASES = 'test/corpus/cases/policies';
const folder = new TestFolder();
afterAll(() => folder.remove());

const lint = (name: string, ...args: string[]) => run(['lint', `${CASES}/${name}/policy.yaml`, ...args]);
const lintRules = (rules: string, ...args: string[]) =>
  run(['lint', '-', ...args], { stdin: `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n${rules}\n` });

test.each([
  ['policy.yaml', 'AP004'],
  ['bundle.yaml', 'AP045'],
])(
  'the leak in %s is reported beside the error %s, because kube-apiserver runs the file',
  async (file, id) => {
    const { code, out } = await run(['lint', `${CASES}/field-error-hides-a-leak/${file}`]);
    expect(code).toBe(1);
    expect(out).toContain(`[${id}]`);
    expect(out).toMatch(/yaml:[45]:.*secrets.*\[AP021\]/);
  },
);

test('a leak is not reported for a file with which kube-apiserver does not start', async () =>
  expect((await lintRules('- level: Request\n- level: Everything')).out).not.toContain('AP021'));

test('a policy that drops only events and leases meets minimum-pci', async () => {
  const minimum = folder.write('pci.yaml', (await run(['generate', 'minimum-pci'])).out);
  expect((await lint('pci-minimum-wants-events-and-leases', '--minimum', minimum)).code).toBe(0);
});

test('--fix with a minimum first corrects an old apiVersion', async () => {
  const name = 'minimum-fix-and-an-old-version';
  const { out } = await lint(name, '--minimum', `${CASES}/${name}/minimum.yaml`, '--fix', '--dry-run');
  expect(out).toContain('\n+apiVersion: audit.k8s.io/v1\n');
  expect(out).toMatch(/^\+.*secrets/m);
});

test('a group that stops kube-apiserver is the first finding, without a regular expression', async () => {
  const { out } = await lint('server-will-not-start-is-buried');
  expect(out.split('\n')[0]).toMatch(/rejects this: "\*" matches every group.*\[AP006v\]/);
});

test('routine traffic is named exactly, and passes --fail-on warning', async () => {
  const { code, out } = await lint('noise-hint-names-what-is-dropped', '--fail-on', 'warning');
  expect(out).toMatch(/events of the core group.*\/readyz/);
  expect(code).toBe(0);
});

test('a gap that does not depend on the verb names no verb', async () =>
  expect((await lint('one-verb-stands-for-all')).out).toMatch(
    /kubectl exec \(in part\).*secrets \(in part\)/,
  ));

test('--fix removes a leak, and leaves the managed fields as a hint', async () => {
  const { out } = await lint('managed-fields-fill-the-fix-report', '--fix', '--dry-run');
  expect(out).toMatch(/^\+.*level: Metadata/m);
  expect(out).not.toContain('+omitManagedFields');
  expect(out).toContain('[AP033]');
});

test('a mistake that every rule repeats is shown once, but JSON has each finding', async () => {
  const args = ['one-habit-many-warnings', '--profile', 'allow-list'] as const;
  const { out } = await lint(...args);
  expect(out.match(/AP055/g)).toHaveLength(1);
  expect(out).toContain('also in: rule 2 (line 9), rule 3 (line 12), rule 4 (line 15)');
  expect((await lint(...args, '-o', 'json')).out.match(/"AP055"/g)).toHaveLength(4);
});

test('a group that serves no reads has no read responses', async () =>
  expect((await lint('reads-of-an-invented-resource')).out).not.toContain('AP034'));

test.each(['tokenrequests', 'tokenreviews, tokenrequests'])(
  'the hint for [%s] leads to serviceaccounts/token',
  async (names) => {
    const { out } = await lintRules(
      `- {level: Metadata, resources: [{group: authentication.k8s.io, resources: [${names}]}]}`,
    );
    expect(out).toMatch(/hint: write .*serviceaccounts\/token/);
  },
);

test('--fix says why it does not apply an uncertain suggestion', async () => {
  const { out } = await lintRules('- {level: Metadata, namespaceNames: [a]}', '--fix', '--dry-run');
  expect(out).toContain('not fixed, because the fix is only a guess');
});

test.each([
  ['exec', 'exec'],
  ['attach', 'attach'],
  ['portforward', 'port-forward'],
])('AP025 names the command that uses pods/%s', async (subresource, command) => {
  const stdin = `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- {level: Metadata, verbs: [create], resources: [{resources: [pods/${subresource}]}]}\n`;
  expect((await run(['lint', '-'], { stdin })).out).toContain(`records kubectl ${command} only as create`);
});
