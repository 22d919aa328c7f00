import { gzipSync } from 'node:zlib';
import { findInlineFile } from '../../../../../src/operator/plan/objects/api-server/policy-file.ts';
import { readPolicySpec } from '../../../../../src/policy/content.ts';

const policy = { rules: [{ level: 'Metadata' }] };
const { hash = '', yaml = '' } = readPolicySpec({ policy }).accepted ?? {};
const path = `/etc/audit/policy-${hash}.yaml`;
const silent = yaml.replace('Metadata', 'None');
const find = (...files: object[]) =>
  findInlineFile(
    files.map((file) => ({ path, ...file })),
    path,
  );

test.each([
  [undefined, (text: string) => text],
  ['base64', (text: string) => Buffer.from(text).toString('base64')],
  ['gzip', (text: string) => gzipSync(text).toString('latin1')],
  ['gzip+base64', (text: string) => gzipSync(text).toString('base64')],
])('inline content with the encoding %s is compared with the hash in its path', (encoding, encode) => {
  expect(find({ encoding, content: encode(yaml) })).toEqual({});
  expect(find({ encoding, content: encode(silent) })).toEqual({ hasOtherContent: true });
});

test.each([
  JSON.stringify({ kind: 'Policy', apiVersion: 'audit.k8s.io/v1', ...policy }),
  `# From the chart\n${yaml.replaceAll('\n', '\r\n')}`,
  yaml.trim(),
])('a reformatted policy is the same policy: %j', (content) => expect(find({ content })).toEqual({}));

test.each([{}, { content: 'x' }, { encoding: 'gzip+base64', content: 'AAAA' }])(
  'a file that holds no policy has other content: %j',
  (file) => expect(find(file)).toEqual({ hasOtherContent: true }),
);

test('a later entry overwrites the policy', () =>
  expect(find({ content: yaml }, { content: silent })).toEqual({ hasOtherContent: true }));

test('a ConfigMap is identified, and a Secret is not compared', () => {
  const source = { name: 'other', key: 'policy' };
  expect(find({ contentFrom: { configMapRef: source } })).toEqual({ source });
  expect(find({ contentFrom: { configMap: source } })).toEqual({ source });
  expect(find({ contentFrom: { secret: source } })).toEqual({});
});
