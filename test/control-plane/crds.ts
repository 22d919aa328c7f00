import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fillCache } from './cache.ts';
import { downloadModule } from './download.ts';
import { REPO_ROOT } from './paths.ts';

export interface LockedFile {
  /** Go module path and version. */
  module: string;
  version: string;
  /** Path of the file in the module. */
  path: string;
  /** SHA-256 of the file, in hex. */
  sha256: string;
}

/**
 * Returns the paths of the CRD files listed in test/crds.lock. A file without a schema in test/crds/upstream is downloaded once, and cached
 * outside the repository. Rejects if a checksum differs, or with GoMissingError if a download is needed and Go is not installed.
 */
export async function fetchUpstreamCrds(lockFile = join(REPO_ROOT, 'test', 'crds.lock')): Promise<string[]> {
  const files = parseLock(await readFile(lockFile, 'utf8'));
  return await Promise.all(files.map(fetchFile));
}

/** Reads a lock file. Each line has the form `MODULE@VERSION PATH SHA256`, and `#` starts a comment. Throws on any other line. */
export function parseLock(text: string): LockedFile[] {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('#'));
  return lines.map((line) => {
    const match = /^([^@\s]+)@(v\S+) (\S+) ([0-9a-f]{64})$/.exec(line);
    const [, module, version, path, sha256] = match ?? [];
    if (module === undefined || version === undefined || path === undefined || sha256 === undefined) {
      throw new Error(`crds.lock: not MODULE@VERSION PATH SHA256: ${line}`);
    }
    return { module, version, path, sha256 };
  });
}

/** Returns where the repository keeps a CRD's generated schema, if it has one. */
export function getSchemaPath({ path }: LockedFile): string {
  return join(REPO_ROOT, 'test/crds/upstream', basename(path));
}

async function fetchFile(file: LockedFile): Promise<string> {
  const schema = getSchemaPath(file);
  if (!existsSync(schema)) return await downloadCrd(file);
  if ((await readFile(schema, 'utf8')).includes(`sha256 ${file.sha256}\n`)) return schema;
  throw new Error(
    `${schema}: not generated from the locked file. Run "node test/crds/upstream/generate.ts".`,
  );
}

/** Returns the path of the original CRD in the cache. */
export async function downloadCrd({ module, version, path, sha256 }: LockedFile): Promise<string> {
  // The checksum is part of the name, so that a changed lock file never uses an old copy.
  const dir = await fillCache(join('crds', sha256), async (temporary) => {
    const source = join((await downloadModule(module, version)).dir, path);
    await check(source, sha256);
    const target = join(temporary, basename(path));
    await mkdir(dirname(target), { recursive: true });
    await copyFile(source, target);
  });
  const cached = join(dir, basename(path));
  await check(cached, sha256);
  return cached;
}

async function check(path: string, sha256: string): Promise<void> {
  const actual = createHash('sha256')
    .update(await readFile(path))
    .digest('hex');
  if (actual !== sha256)
    throw new Error(`${path} has sha256 ${actual}, but test/crds.lock asks for ${sha256}`);
}
