import { readFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const ENCRYPTED = 'ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]';
const ONLY = { mac_only_encrypted: true };
const buildConfig = (sops = {}, users = ['jane']) => ({
  machine: { token: ENCRYPTED },
  auditPolicy: { rules: [{ level: 'Metadata', users, verbs: ['update'] }] },
  sops: { mac: ENCRYPTED, encrypted_regex: '^token$', ...sops },
});

test.each([
  ['YAML', stringify(buildConfig())],
  ['JSON', JSON.stringify(buildConfig())],
  ['a comment about the checksum', `# mac_only_encrypted: true\n${stringify(buildConfig())}`],
  ['an encrypted value in the policy', stringify(buildConfig(ONLY, [ENCRYPTED]))],
  [
    'encryption of a field that a fix can add',
    stringify(buildConfig({ ...ONLY, encrypted_regex: 'token|group' })),
  ],
])('a SOPS file with %s is left unchanged', async (_, text) => {
  const file = folder.write('control plane.yaml', text);
  const { out, err } = await run(['lint', '--fix', file]);
  expect(readFileSync(file, 'utf8')).toBe(text);
  expect(out).toContain('AP051');
  expect(err).toContain(
    `SOPS_EDITOR='audit-policy-operator lint --fail-on never --fix' sops edit '${file}'\n`,
  );
});

test('a policy that the checksum does not cover is fixed', async () => {
  const file = folder.write('uncovered.yaml', stringify(buildConfig(ONLY)));
  expect((await run(['lint', '--fix', '--fail-on=error', file])).err).toBe('');
  expect(readFileSync(file, 'utf8')).toContain('- patch');
});
