import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fillCache } from '../control-plane/cache.ts';
import { go, goBuild, QUICK_BUILD_FLAGS } from '../control-plane/go.ts';

const MODULE = import.meta.dirname;

/** The Go package of each manager. Its folder `config` has the CRDs and webhook configurations. */
const PACKAGES = {
  core: 'sigs.k8s.io/cluster-api/core',
  bootstrap: 'sigs.k8s.io/cluster-api/bootstrap/kubeadm',
  'control-plane': 'sigs.k8s.io/cluster-api/controlplane/kubeadm',
  infrastructure: 'sigs.k8s.io/cluster-api/test/infrastructure/docker',
};

export type ManagerName = keyof typeof PACKAGES;

export interface ManagerFiles {
  name: ManagerName;
  program: string;
  crds: string[];
  webhooks: string;
}

/**
 * Returns the managers of the Cluster API version that go.mod pins. They are compiled once and cached outside the repository. Rejects with
 * GoMissingError if Go is needed but not installed.
 */
export async function ensureClusterApi(log: (line: string) => void = console.error): Promise<ManagerFiles[]> {
  const target = await fillCache(
    await findCacheFolder('cluster-api'),
    async (dir) => {
      log('compiling Cluster API, once');
      // Two packages are called "kubeadm", so one `go build` cannot write them into the same folder.
      for (const [name, path] of Object.entries(PACKAGES)) await build(path, join(dir, name), log);
    },
    () => log('waiting for another process that compiles Cluster API'),
  );
  return await Promise.all(
    (Object.keys(PACKAGES) as ManagerName[]).map(async (name) => ({
      name,
      program: join(target, name, 'manager'),
      crds: (await readdir(join(target, name, 'crds'))).map((file) => join(target, name, 'crds', file)),
      webhooks: join(target, name, 'webhooks.yaml'),
    })),
  );
}

/** Returns the paths of clusterctl and of Cluster API's own test extension. */
export async function ensureClusterApiTools(
  log: (line: string) => void = console.error,
): Promise<Record<'clusterctl' | 'extension', string>> {
  const packages = ['sigs.k8s.io/cluster-api/cmd/clusterctl', 'sigs.k8s.io/cluster-api/test/extension'];
  const dir = await fillCache(
    await findCacheFolder('cluster-api-tools'),
    (target) => goBuild({ packages, module: MODULE, target, flags: QUICK_BUILD_FLAGS, log }),
    () => log('waiting for another process that compiles clusterctl'),
  );
  return { clusterctl: join(dir, 'clusterctl'), extension: join(dir, 'extension') };
}

async function findCacheFolder(name: string): Promise<string> {
  const hash = createHash('sha256');
  for (const file of ['go.mod', 'go.sum']) hash.update(await readFile(join(MODULE, file)));
  return join('bin', `${name}-${process.platform}-${process.arch}-${hash.digest('hex').slice(0, 12)}`);
}

async function build(path: string, target: string, log: (line: string) => void): Promise<void> {
  await mkdir(join(target, 'crds'), { recursive: true });
  await goBuild({ packages: [path], module: MODULE, target, flags: QUICK_BUILD_FLAGS, log });
  await rename(join(target, basename(path)), join(target, 'manager'));
  const config = join((await go(['list', '-f', '{{.Dir}}', path], { cwd: MODULE })).trim(), 'config');
  // `copyFile` would keep the read-only mode of Go's module cache.
  const copy = async (from: string, to: string): Promise<void> =>
    await writeFile(join(target, to), await readFile(join(config, from)));
  await copy('webhook/manifests.yaml', 'webhooks.yaml');
  for (const file of await readdir(join(config, 'crd/bases')))
    await copy(`crd/bases/${file}`, `crds/${file}`);
}
