import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import type { Io } from '../io.ts';
import { MAX_INPUT_BYTES } from './files.ts';

/** This module relates local files to the Git repository that Flux reads. */

export const SOURCE_IGNORE = '.sourceignore';

function findRepositoryRoot(path: string): string | undefined {
  if (existsSync(join(path, '.git'))) return path;
  return dirname(path) === path ? undefined : findRepositoryRoot(dirname(path));
}

/**
 * Returns how a local path relates to the `spec.path` of a Flux Kustomization, or undefined if the path lies elsewhere. Outside a Git
 * repository, any parent may be the root.
 */
export function createPathMatcher(path: string): (specPath: string) => 'same' | 'inside' | undefined {
  const root = findRepositoryRoot(resolve(path));
  const normalize = (text: string) => posix.join('/', ...text.split(sep), '/');
  const own = normalize(root === undefined ? resolve(path) : relative(root, path));
  return (specPath) => {
    const base = normalize(specPath);
    if (own === base || (root === undefined && base !== '/' && own.endsWith(base))) return 'same';
    return (root === undefined ? own.includes(base) : own.startsWith(base)) ? 'inside' : undefined;
  };
}

/**
 * Returns the absolute paths of a folder's files that Flux leaves out of its artifact, or undefined if that is unknown. The file has the
 * format of .gitignore, so Git evaluates it: https://fluxcd.io/flux/components/source/gitrepositories/#sourceignore-file
 */
export function listIgnoredFiles(folder: string, { env }: Io): string[] | undefined {
  if (!hasSourceIgnore(resolve(folder))) return [];
  const { status, stdout } = spawnSync(
    'git',
    ['ls-files', '-z', '--cached', '--others', '--ignored', `--exclude-per-directory=${SOURCE_IGNORE}`],
    { cwd: folder, env, encoding: 'utf8', maxBuffer: MAX_INPUT_BYTES },
  );
  return status === 0 ? stdout.split('\0').flatMap((file) => (file ? resolve(folder, file) : [])) : undefined;
}

/** Looks in the folder and in its parents, up to the root of the repository. */
function hasSourceIgnore(folder: string): boolean {
  if (existsSync(join(folder, SOURCE_IGNORE))) return true;
  return !existsSync(join(folder, '.git')) && dirname(folder) !== folder && hasSourceIgnore(dirname(folder));
}
