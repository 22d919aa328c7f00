import { execFile } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { ensureTools } from '../../tools/build.ts';

const run = promisify(execFile);
const home = realpathSync(mkdtempSync(join(tmpdir(), 'audit-policy-plugin-')));
afterAll(() => rmSync(home, { recursive: true }));

const install = (...args: string[]) =>
  run('npm', ['--prefix', REPO_ROOT, 'run', '-s', 'install-plugin', '--', ...args], {
    cwd: home,
    env: {
      HOME: home,
      PATH: `${home}/my bin/:${process.env.PATH ?? ''}`,
      npm_config_update_notifier: 'false',
    },
  });

test('kubectl runs and completes the installed plugin without Node.js, after the printed change of the PATH', async () => {
  const { stdout } = await install();
  expect(stdout).toContain(`${home}/.local/bin is not on your PATH`);
  const [advice = 'false'] = /export .*/.exec(stdout) ?? [];
  const { kubectl } = await ensureTools();
  const runKubectl = async (args: string) =>
    (await run('/bin/sh', ['-c', `${advice} && ${kubectl} ${args}`], { cwd: home, env: { PATH: home } }))
      .stdout;
  expect(await runKubectl('audit-policy --help')).toMatch(/^Usage: kubectl audit-policy /);
  expect(await runKubectl('__complete audit-policy simu')).toMatch(/^simulate\t/);
});

test("installing into a given folder replaces npm's links, and leaves their target unchanged", async () => {
  const [folder, target] = [join(home, 'my bin'), join(home, 'old.mjs')];
  const names = ['kubectl-audit_policy', 'kubectl_complete-audit_policy'];
  mkdirSync(folder);
  writeFileSync(target, 'old');
  for (const name of names) symlinkSync(target, join(folder, name));
  const plugin = join(folder, 'kubectl-audit_policy');
  expect((await install('my bin')).stdout).toBe(`Installed ${plugin} and its completion.\n`);
  expect(readdirSync(folder).map((name) => realpathSync(join(folder, name)))).toEqual([plugin, plugin]);
  expect(readFileSync(target, 'utf8')).toBe('old');
});

test('an option is not taken for a folder', async () => {
  await expect(install('--help')).rejects.toThrow('Usage: npm run install-plugin');
});
