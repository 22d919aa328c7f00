import { policy, run, TestFolder } from './run.ts';

/** The encrypted values are imitations. */
const ENC = 'ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]';
const SOPS = `sops:\n  mac: ${ENC}\n`;
const RULES = `\n    - level: ${ENC}`;
const POLICIES = {
  'talos.yaml': `cluster:\n apiServer:\n  auditPolicy:\n    kind: ${ENC}\n    rules:${RULES}\n${SOPS}`,
  'level-last.yaml': `kind: ${ENC}\nrules:\n- verbs:\n  - ${ENC}\n  level: ${ENC}\n${SOPS}`,
  'policy.json': JSON.stringify({ rules: [{ level: ENC }], sops: { mac: ENC } }),
  'only-spec.yaml': `${policy('p', `[{level: "${ENC}"}]`)}${SOPS}`,
  'name-too.yaml': `${policy(`"${ENC}"`, `[{level: "${ENC}"}]`)}${SOPS}`,
  'only-rules.yaml': `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:${RULES}\n${SOPS}`,
  'vault.yaml': '$ANSIBLE_VAULT;1.1;AES256\n3031\n',
};
const OTHERS = {
  'values.yaml': `ingress:\n  rules:\n  - host: ${ENC}\nloggers:\n- level: ${ENC}\n${SOPS}`,
  'secret.yaml': `apiVersion: v1\nkind: Secret\nstringData:\n  policy: ${ENC}\n${SOPS}`,
  'annotation.yaml': `kind: ${ENC}\nmetadata:\n  annotations:\n    auditpolicy.dev/wave: ${ENC}\n${SOPS}`,
  'variable.yaml': 'audit_policy: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3031\n',
};

let folder: TestFolder;
let plain: string;
beforeEach(() => {
  folder = new TestFolder();
  plain = folder.write('plain.yaml', policy('plain'));
});
afterEach(() => folder.remove());

describe.each(['validate', 'lint'])('%s', (command) => {
  test.each(Object.entries({ ...POLICIES, ...OTHERS }))(
    'names and skips %s in a folder',
    async (name, text) => {
      const file = folder.write(name, text);
      const { code, out, err } = await run([command, folder.path]);
      expect(err).toContain(`skipped ${file}: encrypted`);
      expect(err).not.toContain('without an audit policy');
      expect(out).toMatch(/^1 policy /m);
      expect(code).toBe(0);
    },
  );

  test.each(Object.entries(POLICIES))(
    'fails for %s by name, and still checks the other file',
    async (name, text) => {
      const file = folder.write(name, text);
      const { code, out, err } = await run([command, file, plain]);
      expect(err).toContain(`error: ${file}: encrypted`);
      expect(out).toMatch(/^1 policy /m);
      expect(code).toBe(2);
    },
  );

  test('passes an encrypted Secret that a hook gives by name', async () => {
    expect((await run([command, plain, folder.write('secret.yaml', OTHERS['secret.yaml'])])).code).toBe(0);
  });

  test('still finds a mistake in the readable part of an encrypted file', async () => {
    folder.write('partly.yaml', `${policy('p', '[{level: Metdata}]')}${SOPS}`);
    expect((await run([command, folder.path])).code).toBe(1);
  });

  test('names every unreadable file, and reports the others', async () => {
    folder.write('a.yaml', Buffer.from(policy('a'), 'utf16le'));
    folder.write('b.yaml', policy('Not_A_Name'));
    const { code, out, err } = await run([command, folder.path, '-o', 'json']);
    expect(JSON.parse(out)).toMatchObject({ policies: [{ name: 'plain' }] });
    expect(err).toMatch(/^error: .*a\.yaml.*\nerror: .*b\.yaml.*\n$/);
    expect(code).toBe(2);
  });
});
