import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { policy, run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const MIB = 1024 * 1024;
const RULES = 'rules:\n- level: Metadata\n';
const EVENT = `{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"1"}${' '.repeat(999)}\n`;
const toUtf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');
const toSecret = (bytes: Buffer) => toUtf16(`data:\n  a: ${bytes.toString('base64')}\nkind: Secret\n`);

let folders = 0;
function runBesidePolicy(command: string, name: string, content: string | Buffer) {
  folder.write(`${++folders}/policy.yaml`, policy('p'));
  return run([command, dirname(folder.write(`${folders}/${name}`, content))]);
}

test.each([
  ['validate', 'UTF-16', toUtf16('kind: ConfigMap')],
  ['lint', 'a role in big-endian UTF-16', toUtf16('kind: Role\nrules: []').swap16()],
  ['lint', 'Latin-1', Buffer.from('name: caf\xe9', 'latin1')],
  ['validate', 'a Secret in UTF-16', toSecret(gzipSync('password12'))],
  ['validate', 'a large audit log', EVENT.repeat(32_000)],
])('%s skips and names %s', async (command, _, content) => {
  const { code, out, err } = await runBesidePolicy(command, 'other.yaml', content);
  expect(err).toMatch(/^skipped .*other\.yaml: /);
  expect(out).toContain('1 policy ');
  expect(code).toBe(0);
});

test.each([
  ['utf-16.yaml', 2, toUtf16(RULES)],
  ['no-bom.yaml', 2, Buffer.from(RULES, 'utf16le')],
  ['latin-1.sh', 2, Buffer.from(`# caf\xe9\ncat <<EOF\n${RULES}EOF\n`, 'latin1')],
  ['base64.yaml', 2, toSecret(Buffer.from(RULES))],
  ['gzip.yaml', 2, toSecret(gzipSync(RULES))],
  ['annotation.yaml', 2, toUtf16('annotations: {auditpolicy.dev/wave: first}')],
  ['patch.yaml', 2, toUtf16('- {op: remove, path: /spec/policy/rules/0}')],
  ['at-the-end.yaml', 2, ' '.repeat(32 * MIB - 12) + RULES],
  ['large-document.yaml', 1, `a: ${'-'.repeat(MIB)}\naudit: {rules: [{level: Metadata}]}`],
])('%s may hold a policy, so validate exits with %i', async (name, expected, content) => {
  const { code, out, err } = await runBesidePolicy('validate', name, content);
  expect(code).toBe(expected);
  expect(out + err).toContain(name);
});

const METADATA = 'metadata: {annotations: {auditpolicy.dev/wave: "?*"}}';
const KYVERNO = 'apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nspec: ';
const OTHER_TOOL = 'apiVersion: tool.example/v1\nkind: Check\nspec: ';

test.each([
  `${KYVERNO}{rules: [{validate: {pattern: {${METADATA}}}}]}`,
  `${KYVERNO}{patchStrategicMerge: {metadata: {annotations: {+(auditpolicy.dev/wave): "1"}}}}`,
  `${OTHER_TOOL}{requiredAnnotations: {auditpolicy.dev/wave: "[0-9]+"}}`,
  `extraPolicies: |\n  anyPattern: [{${METADATA}}]`,
])("another tool's rule is skipped and named: %s", async (text) => {
  const { code, out, err } = await runBesidePolicy('validate', 'rule.yaml', text);
  expect([code, out.includes('annotation')]).toEqual([0, false]);
  expect(err).toMatch(/skipped .*rule\.yaml:\d: annotation .* may be a pattern/);
});

test.each([
  `${KYVERNO}{patchStrategicMerge: {${METADATA}}}`,
  `${OTHER_TOOL}{manifest: {apiVersion: k0rdent.mirantis.com/v1beta1, kind: ClusterDeployment, ${METADATA}}}`,
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec: {${METADATA.replace('m', 'commonM')}}`,
])('an annotation that another tool sets is checked: %s', async (text) => {
  expect((await runBesidePolicy('validate', 'set.yaml', text)).code).toBe(1);
});

test.each([
  ['on a Namespace', 'apiVersion: v1\nkind: Namespace\nmetadata: {name: a, annotations: SETTINGS}'],
  [
    'in spec.config.clusterAnnotations',
    'apiVersion: k0rdent.mirantis.com/v1beta1\nkind: ClusterDeployment\nspec: {config: {clusterAnnotations: SETTINGS}}',
  ],
])('validate warns about a setting %s, and passes', async (place, text) => {
  const { code, out } = await runBesidePolicy(
    'validate',
    `${place}.yaml`,
    text.replace('SETTINGS', '{auditpolicy.dev/wave: "1"}'),
  );
  expect(out).toContain(`warning: annotation "auditpolicy.dev/wave" has no effect ${place}`);
  expect(code).toBe(0);
});
