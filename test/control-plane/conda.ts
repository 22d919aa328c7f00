import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, rm } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { fillCache } from './cache.ts';
import { PLATFORM, describeError } from './fetch-file.ts';

const KUBERNETES_VERSION = '1.34.3';
const ETCD_VERSION = '3.4.16';
/** The supported package managers, fastest first. */
const MANAGERS = ['micromamba', 'mamba', 'conda'];

/** The cache folder that holds the conda-forge binaries. */
export const CONDA_FOLDER = join('bin', `conda-forge-v${KUBERNETES_VERSION}-${PLATFORM}`);

/**
 * Installs kube-apiserver and etcd from conda-forge into the project's cache, and returns their folder. Returns undefined
 * if no package manager is on the PATH, and after a failure, which it logs in one line.
 */
export async function installFromConda(log: (line: string) => void): Promise<string | undefined> {
  const folders = (process.env.PATH ?? '').split(delimiter);
  const manager = MANAGERS.find((name) => folders.some((folder) => existsSync(join(folder, name))));
  if (manager === undefined) return undefined;
  try {
    return await fillCache(
      CONDA_FOLDER,
      (dir) => {
        log(`downloading kube-apiserver v${KUBERNETES_VERSION} and etcd from conda-forge with ${manager}`);
        return install(manager, dir);
      },
      () => log(`waiting for another process that downloads kube-apiserver v${KUBERNETES_VERSION}`),
    );
  } catch (error) {
    const { stderr = '' } = error as { stderr?: string };
    // The first error is the cause. The following lines are generic advice.
    const cause = stderr.split('\n').find((line) => /error|critical/i.test(line));
    log(`${manager} failed: ${cause?.trim() ?? describeError(error)}`);
    return undefined;
  }
}

/** Installs only the two binaries into `dir`, without touching the user's package cache. */
async function install(manager: string, dir: string): Promise<void> {
  const run = promisify(execFile);
  const scratch = join(dir, 'conda');
  const prefix = join(scratch, 'env');
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  // Both programs are statically linked. Their dependencies would add kubelet and kube-proxy.
  const packages = ['--no-deps', `kubernetes-server=${KUBERNETES_VERSION}`, `etcd=${ETCD_VERSION}`];
  await run(manager, ['create', '--yes', '--quiet', '--prefix', prefix, ...channel, ...packages], {
    env: { ...process.env, CONDA_PKGS_DIRS: join(scratch, 'packages') },
  });
  for (const name of ['kube-apiserver', 'etcd']) {
    await copyFile(join(prefix, 'bin', name), join(dir, name));
    // A program that does not start on this system must not stay in the cache.
    await run(join(dir, name), ['--version']);
  }
  await rm(scratch, { recursive: true });
}
