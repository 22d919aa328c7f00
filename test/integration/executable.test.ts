import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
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
