import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The program and Node.js in one file. The tests start it like krew does, by a link and without Node.js in the PATH. */
let folder: string;
let plugin: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'audit-policy-executable-'));
  const file = join(folder, 'audit-policy-operator');
  execFileSync('tools/release/executable.sh', [file], { stdio: 'ignore' });
  plugin = join(folder, 'kubectl-audit_policy');
  symlinkSync(file, plugin);
});
afterAll(() => rmSync(folder, { recursive: true }));

const run = (...args: string[]) => promisify(execFile)(plugin, args, { env: {}, cwd: folder });

test('the program runs without Node.js, as a plugin of kubectl', async () => {
  const { stdout, stderr } = await run('--help');
  expect(stdout).toMatch(/^Usage: kubectl audit-policy /);
  expect(stderr).toBe('');
});

test('a large log with bodies is read in two threads', async () => {
  const event = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Request',
    stage: 'ResponseComplete',
    verb: 'create',
    requestURI: '/api/v1/namespaces/a/configmaps',
    requestObject: { data: { text: 'a'.repeat(1024 * 1024) } },
  };
  const lines = Array.from(
    { length: 130 },
    (_, n) => `${JSON.stringify({ ...event, auditID: String(n) })}\n`,
  );
  writeFileSync(join(folder, 'audit.log'), lines.join(''));
  const { stdout } = await run('simulate', '--threads', '2', '-o', 'json', 'audit.log');
  expect(JSON.parse(stdout)).toMatchObject({ log: { recorded: { events: 130 } } });
});
