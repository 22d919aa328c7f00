import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The program and Node.js in one executable. The tests start it as krew does: through a symlink, and without Node.js on the PATH. */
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

test('the executable runs as a kubectl plugin without Node.js', async () => {
  const { stdout, stderr } = await run('--help');
  expect(stdout).toMatch(/^Usage: kubectl audit-policy /);
  expect(stderr).toBe('');
});
