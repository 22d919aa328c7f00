import { event } from '../logs/simulate/events.ts';
import { TestFolder, cluster, policy, run } from './run.ts';

/** A name that would clear the terminal, change its colour and reverse the text direction if it were not escaped. */
const HOSTILE = 'x\u001b[2J\u009b31m\u202egnp\u2066y';
const SAFE = /^[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]*$/u;

let folder: TestFolder;
beforeAll(() => {
  folder = new TestFolder();
});
afterAll(() => folder.remove());

const json = JSON.stringify;

function kubeconfig(parts: {
  context?: string;
  cluster?: string;
  user?: string;
  server?: string;
  exec?: string;
}): string {
  const {
    context = HOSTILE,
    cluster: of = HOSTILE,
    user = HOSTILE,
    server = 'https://127.0.0.1:1',
    exec,
  } = parts;
  const credentials =
    exec === undefined
      ? { token: 'x' }
      : { exec: { apiVersion: 'client.authentication.k8s.io/v1', command: exec, interactiveMode: 'Never' } };
  return json({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': context,
    contexts: [{ name: HOSTILE, context: { cluster: of, user } }],
    clusters: [{ name: HOSTILE, cluster: { server } }],
    users: [{ name: HOSTILE, user: credentials }],
  });
}

test.each<[string, string]>([
  ['a missing context', kubeconfig({ context: `${HOSTILE}-not` })],
  ['a missing cluster', kubeconfig({ cluster: `${HOSTILE}-not` })],
  ['a missing user', kubeconfig({ user: `${HOSTILE}-not` })],
  ['an invalid server URL', kubeconfig({ server: HOSTILE })],
  ['a missing exec plugin', kubeconfig({ exec: HOSTILE })],
  ['unparsable content', HOSTILE],
])('malicious names are escaped in the error for a kubeconfig with %s', async (what, text) => {
  const path = folder.write(`${HOSTILE}-${what.length}`, text);
  const { out, err } = await run(['manager', '--kubeconfig', path, '--log-level', 'silent']);
  expect(err).toContain('\\u{1b}');
  expect((out + err).replaceAll('\n', '')).toMatch(SAFE);
});

test.each<[string, string[]]>([
  ['a missing kubeconfig', ['manager', '--kubeconfig', `/nowhere/${HOSTILE}`]],
  ['a missing file', ['validate', `/nowhere/${HOSTILE}`]],
  ['an unknown option', ['validate', `--${HOSTILE}`]],
  ['an unknown command', [HOSTILE]],
  ['an invalid value', ['manager', '--roll-deadline', HOSTILE]],
])('a malicious name is escaped in the error for %s', async (_, args) => {
  const { code, out, err } = await run(args);
  expect(code).toBe(2);
  expect(out + err).toContain('\\u{1b}');
  expect((out + err).replaceAll('\n', '')).toMatch(SAFE);
});

test.each([
  ['validate', ['validate', '-']],
  ['validate as JSON', ['validate', '-', '-o', 'json']],
  ['lint', ['lint', '-']],
  ['lint as JSON', ['lint', '-', '-o', 'json']],
  ['lint as SARIF', ['lint', '-', '-o', 'sarif']],
  ['render', ['render', '-']],
])('%s does not print any control characters when manifests contain malicious names', async (_, args) => {
  const name = json(HOSTILE);
  const stdin = `${policy('p').replace(/rules:/, `${name}: 1\n    rules:`)}---\n${cluster('c', `{auditPolicy: ${name}}`)}---\napiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: ${name}}]\n`;
  const { code, out, err } = await run(args, { stdin });
  expect(code).not.toBe(0);
  expect((out + err).length).toBeGreaterThan(0);
  expect((out + err).replaceAll(/[\n\t]/g, '')).toMatch(SAFE);
});

describe('newline injection', () => {
  const VALUE = 'x\nforged\r\n\tforged\u2028forged';
  const FORGED = /^\s*forged/m;
  const rules = (level: string): string =>
    json({
      apiVersion: 'audit.k8s.io/v1',
      kind: 'Policy',
      rules: [
        { level: 'None', users: [VALUE], verbs: [VALUE], nonResourceURLs: [`/${VALUE}`] },
        { level, userGroups: [VALUE], resources: [{ resources: [VALUE], resourceNames: [VALUE] }] },
        { level, namespaces: [VALUE], verbs: [VALUE] },
        { level: 'Metadata' },
      ],
    });
  const audited = json({
    ...event({
      user: { username: VALUE, groups: [VALUE] },
      userAgent: VALUE,
      verb: VALUE,
      requestURI: `/${VALUE}`,
      objectRef: { resource: VALUE, namespace: VALUE, name: VALUE, apiVersion: VALUE },
    }),
  });

  test.each(['validate', 'lint', 'render'])(
    'a newline in a manifest cannot inject a line into the output of %s',
    async (command) => {
      const name = json(VALUE);
      const objects = [
        policy(name, '[{level: None}]', name),
        policy('bad', `[{level: ${name}, ${name}: 1}]`),
      ];
      const stdin = [...objects, cluster(name, `{auditPolicy: ${name}}`, '', name)].join('---\n');
      const { out, err } = await run([command, '-'], { stdin });
      expect(out + err).toContain('forged');
      expect(out + err).not.toMatch(FORGED);
    },
  );

  test.each<[string, (file: string, other: string) => string[]]>([
    ['lint', (file) => ['lint', file]],
    ['diff', (file, other) => ['diff', file, other]],
    ['explain', (file) => ['explain', '-f', file, '--event', '-']],
    ['simulate', (file, other) => ['simulate', '-f', file, '-f', other, '-']],
  ])('a newline in a policy or event cannot inject a line into the output of %s', async (_, args) => {
    const file = folder.write('one.json', rules('Request'));
    const other = folder.write('other.json', rules('RequestResponse'));
    const { out, err } = await run(args(file, other), { stdin: `${audited}\n` });
    expect(out + err).toContain('forged');
    expect(out + err).not.toMatch(FORGED);
  });
});
