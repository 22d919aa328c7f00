import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, readdir, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fillCache } from './cache.ts';
import { fetchFile, PLATFORM, describeError } from './fetch-file.ts';

const LOCK = join(import.meta.dirname, 'envtest.lock');
const RELEASES = 'https://github.com/kubernetes-sigs/controller-tools/releases/download';
const PROGRAMS = ['kube-apiserver', 'etcd'];

/** Whether a version, such as `v1.36.2`, is acceptable. */
export type VersionFilter = (version: string) => boolean;

/** An official archive of kube-apiserver and etcd. */
export interface Archive {
  version: string;
  file: string;
  sha512: string;
}

/** Returns the newest acceptable archive for this platform that envtest.lock pins. */
export async function findLockedArchive(
  matchesVersion: VersionFilter,
  lockFile = LOCK,
): Promise<Archive | undefined> {
  const lines = (await readFile(lockFile, 'utf8')).matchAll(
    /^([0-9a-f]{128}) {2}(envtest-(v[\d.]+)-(.+)\.tar\.gz)$/gm,
  );
  const archives = [...lines]
    .filter(([, , , , platform]) => platform === PLATFORM)
    .map(([, sha512 = '', file = '', version = '']) => ({ version, file, sha512 }));
  return findNewest(archives, matchesVersion);
}

/** Returns the folder where `setup-envtest` keeps the newest acceptable version. */
export async function findSetupEnvtestFolder(matchesVersion: VersionFilter): Promise<string | undefined> {
  const home =
    process.platform === 'darwin'
      ? 'Library/Application Support/io.kubebuilder.envtest'
      : '.local/share/kubebuilder-envtest';
  const { XDG_DATA_HOME: data = '' } = process.env;
  const store = join(data === '' ? join(homedir(), home) : join(data, 'kubebuilder-envtest'), 'k8s');
  const names = await readdir(store).catch(() => []);
  const releases = names
    .filter((name) => name.endsWith(`-${PLATFORM}`))
    .map((name) => ({ version: `v${name.slice(0, -PLATFORM.length - 1)}`, folder: join(store, name) }))
    .filter(({ folder }) => PROGRAMS.every((program) => existsSync(join(folder, program))));
  return findNewest(releases, matchesVersion)?.folder;
}

export function resolveArchiveFolder({ version, sha512 }: Archive): string {
  return join('bin', `envtest-${version}-${PLATFORM}-${sha512.slice(0, 12)}`);
}

/**
 * Downloads an archive into the project's cache, and returns its folder. On failure, logs one line and returns undefined.
 * AUDIT_POLICY_ENVTEST_MIRROR selects a server with the same layout as the GitHub releases.
 */
export async function downloadArchive(
  archive: Archive,
  log: (line: string) => void,
): Promise<string | undefined> {
  const { version, file, sha512 } = archive;
  const { AUDIT_POLICY_ENVTEST_MIRROR: mirror = '' } = process.env;
  const url = `${mirror === '' ? RELEASES : mirror.replace(/\/$/, '')}/envtest-${version}/${file}`;
  try {
    return await fillCache(
      resolveArchiveFolder(archive),
      async (dir) => {
        log(`downloading kube-apiserver ${version} and etcd from ${new URL(url).host}`);
        const packed = join(dir, file);
        await fetchFile(url, packed, sha512);
        const programs = PROGRAMS.map((name) => `controller-tools/envtest/${name}`);
        await promisify(execFile)('tar', ['-xzf', packed, '-C', dir, '--strip-components=2', ...programs]);
        await rm(packed);
      },
      () => log(`waiting for another process that downloads kube-apiserver ${version}`),
    );
  } catch (error) {
    log(`the download of ${url} failed: ${describeError(error)}`);
    return undefined;
  }
}

function findNewest<T extends { version: string }>(
  releases: T[],
  matchesVersion: VersionFilter,
): T | undefined {
  return releases
    .filter(({ version }) => matchesVersion(version))
    .sort((a, b) => a.version.localeCompare(b.version, 'en', { numeric: true }))
    .at(-1);
}
