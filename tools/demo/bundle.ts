import { execFile } from 'node:child_process';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';

/** The program that users start. */
export const PROGRAM = join(REPO_ROOT, 'bin', 'audit-policy-operator.mjs');

/**
 * Bundles the program if its sources are newer than the bundle, which is not the case after `npm ci`. An up-to-date bundle is left alone,
 * because another process may be starting it.
 * @returns whether it was built
 */
export async function ensureBundle(): Promise<boolean> {
  const built = await readModifiedMs(join(REPO_ROOT, 'dist', 'audit-policy-operator.mjs'));
  const folders = ['src', 'docs'].map(async (folder) =>
    (await readdir(join(REPO_ROOT, folder), { recursive: true })).map((file) => join(folder, file)),
  );
  const sources = (await Promise.all(folders)).flat();
  const times = await Promise.all(
    [...sources, 'build.mjs', 'package-lock.json'].map((file) => readModifiedMs(join(REPO_ROOT, file))),
  );
  if (times.every((time) => time < built)) return false;
  await promisify(execFile)(process.execPath, ['build.mjs'], { cwd: REPO_ROOT });
  return true;
}

/** Returns the time of the last change, or zero if the file does not exist. */
async function readModifiedMs(path: string): Promise<number> {
  return await stat(path).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );
}
