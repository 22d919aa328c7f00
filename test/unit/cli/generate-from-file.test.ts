import { readdirSync, readFileSync } from 'node:fs';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { dig } from '../../support/json.ts';
import { parseDocuments, run } from './run.ts';

const convert = (stdin: string) =>
  run(['generate', '-f', '-', '--name', 'baseline', '-n', 'fleet'], { stdin });
const readHash = (manifest: string) =>
  readPolicySpec(dig(parseDocuments(manifest)[0], 'spec')).accepted?.sha256;
const indented = (text: string) => text.replaceAll(/^(?=.)/gm, '    ');

const POLICY = `# Ours since 2021.
---
apiVersion: audit.k8s.io/v1 # required
kind: Policy
metadata:
  name: old
# Halves the log.
omitStages: ["RequestReceived"]
rules:
# Probes.
- level: None # noisy
  users: ['system:kube-proxy']

- level: Metadata
# The end.
`;
const MANIFEST = `# Ours since 2021.
apiVersion: k0rdent.mirantis.com/v1beta1 # required
kind: ClusterAuditPolicy
metadata:
  name: baseline
  namespace: fleet
spec:
  policy:
${indented(POLICY.slice(POLICY.indexOf('# Halves')))}`;
const FIELD = POLICY.replace('---\n', '');

test.each([
  ['a policy file', POLICY],
  ['Windows line breaks and a byte order mark', `\ufeff${POLICY.replaceAll('\n', '\r\n')}`],
  ['no final line break', POLICY.trimEnd()],
  ['an indented file', indented(FIELD)],
  ['an old apiVersion', POLICY.replace('/v1', '/v1beta1')],
  ['a ConfigMap', `apiVersion: v1\nkind: ConfigMap\ndata:\n  policy: |\n${indented(POLICY)}  b: c\n`],
  ['a ConfigMap in JSON', JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', data: { policy: POLICY } })],
  ['a Secret', `apiVersion: v1\nkind: Secret\ndata: {a: ${btoa(POLICY)}}\n`],
  ['a here-document', `set -e\ncat > a <<EOF\n${POLICY}EOF\n`],
  ['a field', `# Talos\napiServer:\n  auditPolicy:\n${indented(FIELD)}  # Another field.\n  image: a\n`],
])('generate -f preserves comments, order and quoting for %s', async (_, stdin) => {
  expect(await convert(stdin)).toEqual({ code: 0, out: MANIFEST, err: '' });
});

test('generate -f adds the rules key to a bare list of rules', async () => {
  const { out } = await convert('a: 1\ncustom_rules:\n# All.\n- level: Metadata\nb: 2\n');
  expect(out).toMatch(/\n {2}policy:\n {4}rules:\n {4}# All\.\n {4}- level: Metadata\n$/);
});

test.each([undefined, 2])('generate -f converts JSON with indentation %s to YAML', async (space) => {
  const { out, err } = await convert(JSON.stringify(parseDocuments(POLICY)[0], null, space));
  expect(readHash(out)).toBe(readHash(MANIFEST));
  expect(out).toContain('      - level: Metadata\n');
  expect(err).toBe('');
});

test('generate -f warns when comments are lost', async () => {
  const { code, err } = await convert('audit: {rules: [\n  {level: Metadata}, # all\n]}\n');
  expect(err).toContain('its comments are lost');
  expect(code).toBe(0);
});

test('generate -f preserves the hash and comments of every valid policy in the corpus', async () => {
  const corpus = 'test/corpus/lint/policies';
  const texts = readdirSync(corpus).map((name) => readFileSync(`${corpus}/${name}`, 'utf8'));
  const valid = texts.filter((text) => readPolicyFile(text).accepted);
  expect(valid.length).toBeGreaterThan(10);
  const comments = (text: string) => (text.match(/(?<=^|\s)#.*\S/g) ?? []).sort();
  for (const text of valid) {
    const { out } = await convert(text);
    expect(readHash(out)).toBe(readPolicyFile(text).accepted?.sha256);
    expect(comments(out)).toEqual(comments(text));
  }
});

test.each([
  ['users:', 'user:', 'standard input:12:3: error: rule 1: unknown field "user"'],
  ['level: Metadata', 'level: Meta', 'standard input:14:10: error:'],
])(
  'generate -f prints errors instead of a manifest when %s is misspelt as %s',
  async (right, wrong, error) => {
    const { code, out, err } = await convert(POLICY.replace(right, wrong));
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain(error);
  },
);

test.each([
  [['-f', '-'], '-f needs --name'],
  [['gke', '-f', '-', '--name', 'a'], '-f replaces the preset'],
  [['-f', '-', '--name', 'a', '--group', 'b'], 'cannot be used with'],
  [['-f', '-', '--name', 'a'], '-: has 2 policies'],
])('generate exits with 2 for the arguments %j', async (args, message) => {
  const { code, out, err } = await run(['generate', ...args], { stdin: `${MANIFEST}---\n${MANIFEST}` });
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});

test.each([
  [[], '-1'],
  [['--canary-wave', '2'], '2'],
])('generate -f %j keeps the annotations that a user has set', async (args, canaryWave) => {
  const own = { 'auditpolicy.dev/soak': '1d', 'example.com/ticket': 'SEC-1\nSEC-2' };
  const annotations = {
    ...own,
    'auditpolicy.dev/canary-wave': -1,
    'kubectl.kubernetes.io/last-applied-configuration': '{}',
    'meta.helm.sh/release-name': 'old',
    'auditpolicy.dev/change-now': '61d03756',
  };
  const stdin = MANIFEST.replace('  namespace: fleet', `  annotations: ${JSON.stringify(annotations)}`);
  const { err, out } = await run(['generate', '-f', '-', '--name', 'new', ...args], { stdin });
  expect(err).toContain('change-now is left out');
  expect(dig(parseDocuments(out)[0], 'metadata')).toEqual({
    name: 'new',
    annotations: { ...own, 'auditpolicy.dev/canary-wave': canaryWave },
  });
  expect(out).toContain('# Probes.');
});
