import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { access, constants, cp, readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { fillCache } from './cache.ts';
import { CONDA_FOLDER, installFromConda } from './conda.ts';
import {
  resolveArchiveFolder,
  downloadArchive,
  findLockedArchive,
  findSetupEnvtestFolder,
} from './envtest.ts';
import { go, goBuild } from './go.ts';
import { generateModule, GENERATOR_VERSION } from './module.ts';
import { cacheRoot, DEFAULT_VERSION, GO_DIR } from './paths.ts';

const MAINS = ['kube-apiserver', 'etcd'] as const;

export interface Binaries {
  /** Paths of the executables. */
  kubeApiserver: string;
  etcd: string;
}

export interface BuildOptions {
  /** Kubernetes version, `v1.36.3` or `1.36.3`. By default, any patch release of the default version is accepted. */
  version?: string;
  /**
   * Accepts conda-forge's older Kubernetes instead of compiling, unless `version` is set. The demo and `npm test` set this.
   * The other tests and the benchmarks need the default version.
   */
  allowConda?: boolean;
  /** Receives progress lines. By default, they go to stderr. */
  log?: (line: string) => void;
}

/**
 * Returns a kube-apiserver and an etcd. They come from KUBEBUILDER_ASSETS, the project's cache, the store of
 * `setup-envtest`, the official archive or, if allowed, conda-forge. Otherwise Go compiles them. Any patch release of the
 * default version is accepted unless `version` is set. If KUBEBUILDER_ASSETS holds another version than that, it is skipped.
 *
 * Rejects with GoMissingError when they must be compiled and Go is missing or too old. Rejects with a plain Error that
 * names the missing file when KUBEBUILDER_ASSETS is incomplete.
 */
export async function ensureBinaries(options: BuildOptions = {}): Promise<Binaries> {
  const { version, allowConda = false, log = toStderr } = options;
  const assets = process.env.KUBEBUILDER_ASSETS;
  if (assets !== undefined && assets !== '') {
    const binaries = await findBinaries(assets);
    if (version === undefined) return binaries;
    if ((await readVersion(binaries.kubeApiserver)) === normalizeVersion(version)) return binaries;
  }
  const wanted = normalizeVersion(version ?? DEFAULT_VERSION);
  const minor = wanted.slice(0, wanted.lastIndexOf('.') + 1);
  const matchesVersion = (other: string): boolean =>
    version === undefined ? other.startsWith(minor) : other === wanted;
  const compiled = await resolveBuildFolder(wanted);
  const archive = await findLockedArchive(matchesVersion);
  const isCondaAllowed = allowConda && version === undefined;
  const folder =
    findInCache(compiled) ??
    (archive && findInCache(resolveArchiveFolder(archive))) ??
    (await findSetupEnvtestFolder(matchesVersion)) ??
    (isCondaAllowed ? findInCache(CONDA_FOLDER) : undefined) ??
    (archive && process.env.AUDIT_POLICY_OFFLINE !== '1' ? await downloadArchive(archive, log) : undefined) ??
    (isCondaAllowed ? await installFromConda(log) : undefined) ??
    (await compile(wanted, compiled, log));
  return { kubeApiserver: join(folder, 'kube-apiserver'), etcd: join(folder, 'etcd') };
}

/** Returns the path of Kubernetes' garbage collector, which Go compiles once from the default version's modules. */
export async function ensureGarbageCollector(log: (line: string) => void = toStderr): Promise<string> {
  const main = 'garbage-collector';
  const hash = await hashFolders([main, DEFAULT_VERSION], '');
  const folder = await fillCache(
    join('bin', `${main}-${process.platform}-${process.arch}-${hash.slice(0, 12)}`),
    (dir) => {
      log('compiling the garbage collector, once');
      return buildMains([main], DEFAULT_VERSION, dir, log);
    },
    () => log('waiting for another process that compiles the garbage collector'),
  );
  return join(folder, main);
}

/** Converts `1.36.3` and `v1.36.3` to `v1.36.3`, also for release candidates. Throws for anything else, because the version becomes part of a path. */
export function normalizeVersion(version: string): string {
  const match = /^v?(1\.\d+\.\d+(?:-rc\.\d+)?)$/.exec(version);
  if (!match) throw new Error(`not a Kubernetes version such as 1.36.3: ${JSON.stringify(version)}`);
  return `v${match[1] ?? ''}`;
}

/** Returns the version that a kube-apiserver binary reports, such as `v1.36.3`. */
export async function readVersion(kubeApiserver: string): Promise<string> {
  const { stdout } = await promisify(execFile)(kubeApiserver, ['--version']);
  return stdout.trim().replace(/^Kubernetes /, '');
}

function findInCache(name: string): string | undefined {
  const folder = join(cacheRoot(), name);
  return existsSync(folder) ? folder : undefined;
}

async function findBinaries(dir: string): Promise<Binaries> {
  const [kubeApiserver, etcd] = [join(dir, 'kube-apiserver'), join(dir, 'etcd')];
  for (const path of [kubeApiserver, etcd]) {
    await access(path, constants.X_OK).catch(() => {
      throw new Error(`KUBEBUILDER_ASSETS is set, but ${path} is missing or not executable`);
    });
  }
  return { kubeApiserver, etcd };
}

function isPinned(version: string): boolean {
  return existsSync(join(GO_DIR, version, 'go.mod'));
}

/** Returns the name of the cache folder for the binaries that Go compiles from the current sources. */
async function resolveBuildFolder(version: string): Promise<string> {
  const hash = isPinned(version)
    ? await hashFolders([...MAINS, version], '')
    : await hashFolders([...MAINS], GENERATOR_VERSION);
  return join('bin', `kubernetes-${version}-${process.platform}-${process.arch}-${hash.slice(0, 12)}`);
}

async function compile(version: string, name: string, log: (line: string) => void): Promise<string> {
  return await fillCache(
    name,
    async (dir) => {
      await go(['version']);
      log(`compiling kube-apiserver ${version} and etcd, once: usually 6 to 7 minutes on two cores`);
      await buildMains(MAINS, version, dir, log);
    },
    () => log(`waiting for another process that compiles kube-apiserver ${version}`),
  );
}

async function buildMains(
  mains: readonly string[],
  version: string,
  target: string,
  log: (line: string) => void,
): Promise<void> {
  const module = join(target, 'module');
  for (const main of mains) await cp(join(GO_DIR, main), join(module, main), { recursive: true });
  if (isPinned(version)) await cp(join(GO_DIR, version), module, { recursive: true });
  else await generateModule(version, module);
  const packages = mains.map((main) => `./${main}`);
  await goBuild({ packages, module, target, flags: buildFlags(version), log });
  await rm(module, { recursive: true });
}

function buildFlags(version: string): string[] {
  const [major, minor] = version.slice(1).split('.');
  const stamp = Object.entries({
    gitVersion: version,
    gitMajor: major,
    gitMinor: minor,
    gitTreeState: 'clean',
  });
  const ldflags = stamp.map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value ?? ''}`);
  return [
    isPinned(version) ? '-mod=readonly' : '-mod=mod',
    '-gcflags=all=-dwarf=false',
    '-gcflags=std=',
    `-ldflags=-s -w ${ldflags.join(' ')}`,
  ];
}

async function hashFolders(dirs: string[], salt: string): Promise<string> {
  const hash = createHash('sha256').update(salt);
  for (const dir of dirs) {
    for (const name of (await readdir(join(GO_DIR, dir))).sort()) {
      hash.update(`${dir}/${name}\0`).update(await readFile(join(GO_DIR, dir, name)));
    }
  }
  return hash.digest('hex');
}

function toStderr(line: string): void {
  process.stderr.write(`${line}\n`);
}
