import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ensureTools } from '../../tools/build.ts';

/** Runs a command that must succeed, and returns its standard output. */
export type Shell = (command: string) => Promise<string>;

/** Returns a shell in the new, empty folder `home/work`. It has Node.js, npm, Helm and kubectl, and npm installs into its PATH. */
export async function createShell(home: string, variables: Record<string, string>): Promise<Shell> {
  const [bin, cwd] = [join(home, 'bin'), join(home, 'work')];
  for (const folder of [bin, cwd]) mkdirSync(folder, { recursive: true });
  const { helm, helm3, kubectl } = await ensureTools();
  const npm = (await promisify(execFile)('bash', ['-c', 'command -v npm'])).stdout.trim();
  for (const [name, path] of Object.entries({ helm, helm3, kubectl, npm, node: process.execPath }))
    symlinkSync(path, join(bin, name));
  const env = { HOME: home, PATH: `${bin}:/usr/bin:/bin`, npm_config_prefix: home, ...variables };
  return async (command) => {
    console.log(`  $ ${command}`);
    const args = ['--norc', '-euo', 'pipefail', '-c', command];
    return (await promisify(execFile)('bash', args, { cwd, env, timeout: 600_000 })).stdout;
  };
}
