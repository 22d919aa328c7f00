import { execFile, spawnSync } from 'node:child_process';
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fillCache } from '../control-plane/cache.ts';
import { PLATFORM, describeError } from '../control-plane/fetch-file.ts';

const run = promisify(execFile);

/**
 * Returns the promtool of the system's distribution, from the project's cache. Where apt-get cannot download it, returns
 * the promtool on the PATH. Rejects if there is none. The package of conda-forge has no promtool.
 */
export async function ensurePromtool(log: (line: string) => void = () => undefined): Promise<string> {
  try {
    const dir = await fillCache(join('bin', `promtool-${PLATFORM}`), (target) =>
      downloadPromtool(target, log),
    );
    return join(dir, 'promtool');
  } catch (error) {
    const { stderr = '' } = error as { stderr?: string };
    const problem = `apt-get cannot download promtool (${/^E: (.+)/m.exec(stderr)?.[1] ?? describeError(error)})`;
    if (spawnSync('promtool', ['--version']).status !== 0)
      throw new Error(`${problem}. Put promtool on the PATH: it comes with Prometheus.`, { cause: error });
    log(`${problem}, so the tests use the promtool on the PATH`);
    return 'promtool';
  }
}

/** Extracts only promtool into `dir`. Needs no root, installs nothing, and leaves the system's package lists alone. */
async function downloadPromtool(dir: string, log: (line: string) => void): Promise<void> {
  log('downloading promtool with apt-get');
  const cwd = join(dir, 'apt');
  await mkdir(join(cwd, 'lists/partial'), { recursive: true });
  // The system's hooks would update its own caches.
  const settings = [`Dir::State::Lists "${cwd}/lists";`, `Dir::Cache "${cwd}";`, '#clear APT::Update;'];
  await writeFile(join(cwd, 'apt.conf'), `${settings.join('\n')}\n`);
  const apt = (...args: string[]) => run('apt-get', ['--config-file', 'apt.conf', ...args], { cwd });
  // Ignore a failing source, because it may not be the one that has the package.
  await apt('update').catch(() => undefined);
  // Older distributions have promtool in the package of the server.
  await apt('download', 'promtool').catch(() => apt('download', 'prometheus'));
  const deb = (await readdir(cwd)).find((name) => name.endsWith('.deb')) ?? '';
  await run('dpkg-deb', ['--extract', deb, 'files'], { cwd });
  await rename(join(cwd, 'files/usr/bin/promtool'), join(dir, 'promtool'));
  await rm(cwd, { recursive: true });
}
