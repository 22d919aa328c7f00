import { createHash } from 'node:crypto';
import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fillCache } from '../control-plane/cache.ts';
import { go } from '../control-plane/go.ts';

/** The upstream version that the oracle is built from: the newest tested Kubernetes version, or 1.35. Each has its own module files. */
export type OracleVersion = 'newest' | 'v0.35';

/**
 * Returns the path of the oracle binary. It is built once and cached outside the repository, keyed by its sources. Rejects with
 * GoMissingError if Go is not installed.
 */
export async function ensureOracle(version: OracleVersion = 'newest'): Promise<string> {
  const names = (await readdir(import.meta.dirname)).filter((name) => /\.(go|mod|sum)$/.test(name)).sort();
  const hash = createHash('sha256').update(`${process.platform} ${process.arch}\n`);
  for (const name of names) hash.update(`${name}\n`).update(await readFile(join(import.meta.dirname, name)));
  const name = `oracle-${version}-${hash.digest('hex').slice(0, 12)}`;
  const target = await fillCache(join('bin', name), async (dir) => {
    const module = join(dir, 'module');
    for (const name of names) await cp(join(import.meta.dirname, name), join(module, name));
    const modfile = version === 'newest' ? 'go.mod' : `go.${version}.mod`;
    await go(['build', '-trimpath', `-modfile=${modfile}`, '-o', join(dir, 'oracle'), '.'], {
      cwd: module,
      nice: true,
    });
  });
  return join(target, 'oracle');
}
