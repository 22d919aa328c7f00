import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { TestFolder, cluster, policy, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const good = folder.write('good/policy.yaml', policy('good'));

describe.each(['validate', 'render', 'lint'])('%s with unusable input', (command) => {
  const rows: [what: string, args: string[], message: string][] = [
    ['no arguments', [], 'error: no file given. Specify a file, a folder, or - for standard input.\n'],
    ['a missing file', ['nowhere.yaml'], 'error: nowhere.yaml: no such file or folder.\n'],
    [
      'a path that treats a file as a folder',
      [`${good}/x`],
      `error: ${good}/x: a part of the path is not a folder.\n`,
    ],
    ['empty standard input', ['-'], 'error: standard input is empty.\n'],
  ];
  test.each(rows)('the command exits with 2 when given %s', async (_, args, message) => {
    expect(await run([command, ...args])).toEqual({ code: 2, out: '', err: message });
  });

  const contents: [what: string, content: Uint8Array, message: string][] = [
    ['binary', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 1]), 'a binary file, not text.'],
    ['not UTF-8', Buffer.from('kind: Policy # \xe9', 'latin1'), 'not UTF-8 text.'],
    ['UTF-16', Buffer.from('\ufeffkind: Policy', 'utf16le'), 'UTF-16 text; save it as UTF-8.'],
    ['too large', Buffer.alloc(32 * 1024 * 1024 + 1, '#'), 'larger than 32 MiB.'],
  ];
  test.each(contents)('the command rejects a file that is %s', async (what, content, message) => {
    const file = folder.write(`${what}.yaml`, content);
    expect(await run([command, good, file])).toEqual({
      code: 2,
      out: expect.stringMatching(
        { validate: /1 policy checked \(1 file unreadable\)/, lint: /1 policy linted/ }[command] ?? /^$/,
      ) as string,
      err: `error: ${file}: ${message}\n`,
    });
  });
  test.each(contents)('the command rejects standard input that is %s', async (_, content, message) => {
    const result = await run([command, '-'], { stdin: content });
    expect(result).toEqual({ code: 2, out: '', err: `error: standard input: ${message}\n` });
  });

  test('the command rejects a folder that contains only hidden manifests', async () => {
    const file = folder.write(`empty-${command}/notes.txt`, 'x');
    folder.write(`empty-${command}/.git/config.yaml`, 'x');
    const path = join(file, '..');
    expect((await run([command, path])).err).toMatch(
      /: the folder contains no (?:YAML, JSON, Terraform, shell or template|\.yaml, \.yml or \.json) file\.\n$/,
    );
  });

  test('control characters in a file name are escaped', async () => {
    const { code, err } = await run([command, 'x\u001b[2J\u202e\n.yaml']);
    expect({ code, err }).toEqual({
      code: 2,
      err: 'error: x\\u{1b}[2J\\u{202e}\\n.yaml: no such file or folder.\n',
    });
  });
});

describe('reading input files', () => {
  test('a binary file in a folder is skipped with a note', async () => {
    const file = folder.write('with-binary/a.yaml', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 1]));
    folder.write('with-binary/b.yaml', policy('b'));
    const { code, out, err } = await run(['validate', join(file, '..')]);
    expect({ code, err }).toEqual({ code: 0, err: `skipped ${file}: a binary file, not text.\n` });
    expect(out).toContain('1 policy checked, 0 invalid');
  });

  test('folders are read recursively, skipping hidden folders', async () => {
    const path = folder.write('mounted/..2026_01/a.yaml', policy('a'));
    symlinkSync(path, join(folder.path, 'mounted/a.yaml'));
    folder.write('mounted/deep/er/b.yml', policy('b'));
    folder.write('mounted/c.json', JSON.stringify({ kind: 'Other', apiVersion: 'v1' }));
    const { code, out } = await run(['validate', join(folder.path, 'mounted')]);
    expect(code).toBe(0);
    expect(out).toContain('ClusterAuditPolicy a:');
    expect(out).toContain('ClusterAuditPolicy b:');
    expect(out).toContain('2 policies checked, 0 invalid');
  });

  test('a file that is passed twice is read once', async () => {
    const args = ['-f', good, '-f', join(good, '../..', 'good'), good, '-', '-'];
    const { out, err } = await run(['validate', ...args], { stdin: policy('other') });
    expect(err).toBe('');
    expect(out).toContain('2 policies checked');
  });

  test('a byte order mark in an input file is ignored', async () => {
    const { code, out } = await run(['validate', '-'], { stdin: `\ufeff${policy('marked')}` });
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringContaining('ClusterAuditPolicy marked: valid') as unknown,
    });
  });

  test('each item in a Kubernetes List is checked separately', async () => {
    const list = `apiVersion: v1
kind: List
items:
- apiVersion: k0rdent.mirantis.com/v1beta1
  kind: ClusterAuditPolicy
  metadata: {name: fine, namespace: fleet}
  spec: {policy: {rules: [{level: None}]}}
- apiVersion: k0rdent.mirantis.com/v1beta1
  kind: ClusterAuditPolicy
  metadata: {name: typo, namespace: fleet}
  spec: {policy: {rules: [{level: Metdata, level: None}]}}
`;
    const { code, out } = await run(['validate', '-'], { stdin: list });
    expect(code).toBe(1);
    expect(out).toContain('ClusterAuditPolicy fine: valid');
    expect(out).toContain('standard input:11:44: error: rule 1, level: is repeated here');
    expect(out).toContain('2 policies checked, 1 invalid');
  });

  test('an input file that contains a Kubernetes List may be larger than 1 MiB', async () => {
    const items = Array.from({ length: 3000 }, (_, i) => ({
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterDeployment',
      metadata: { name: `c-${i}`, namespace: 'fleet', annotations: { note: 'x'.repeat(400) } },
      spec: {},
    }));
    const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, null, 2);
    expect(stdin.length).toBeGreaterThan(1024 * 1024);
    const { code, err } = await run(['render', '-'], { stdin });
    expect({ code, err }).toEqual({
      code: 0,
      err: 'nothing to write, because no cluster references a policy\n',
    });
  });

  test('a ClusterDeployment from another API group is ignored', async () => {
    const other = cluster('hive', '{auditPolicy: x}').replace(
      'k0rdent.mirantis.com/v1beta1',
      'hive.openshift.io/v1',
    );
    expect((await run(['render', '-'], { stdin: other })).err).toBe(
      'error: -: no ClusterDeployment found.\n',
    );
  });
});
