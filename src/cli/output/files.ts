import { mkdir, mkdtemp, open, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { accessPath, describeFsError } from './fs-errors.ts';
import { UsageError } from '../io.ts';
import { printableLine } from './terminal.ts';

export interface OutputFile {
  /** The path relative to the output folder. Both segments are Kubernetes object names, so path traversal is not possible. */
  path: readonly [folder: string, file: string];
  text: string;
}

/**
 * Writes files into a folder and returns their paths. Each file is staged and then renamed, so it is never partially written.
 * @throws UsageError if the folder is not writable
 */
export async function writeFiles(folder: string, files: readonly OutputFile[]): Promise<string[]> {
  let temporary: string | undefined;
  try {
    await mkdir(folder, { recursive: true });
    temporary = await mkdtemp(join(folder, '.render-'));
    for (const { path, text } of files) {
      const file = join(temporary, ...path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
    for (const { path } of files) await mkdir(join(folder, path[0]), { recursive: true });
    // Check that none of the targets is a folder first. Otherwise a rename could fail after other files have already been replaced.
    for (const { path } of files) await requireNotFolder(join(folder, ...path));
    for (const { path } of files) await rename(join(temporary, ...path), join(folder, ...path));
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${printableLine(folder)}: cannot be written: ${describeFsError(error)}.`);
  } finally {
    if (temporary !== undefined) await rm(temporary, { recursive: true, force: true });
  }
  return files.map(({ path }) => join(folder, ...path));
}

/** Writes a file atomically. If the path is a symbolic link, the link is preserved and its target is replaced. */
export async function writeAtomically(path: string, text: string): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const temporary = `${target}.${process.pid}.tmp`;
  try {
    await requireNotFolder(target);
    await writeFile(temporary, text, { flag: 'wx' });
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true });
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${printableLine(path)}: cannot be written: ${describeFsError(error)}.`);
  }
}

/**
 * Overwrites a file in place, which preserves its owner, mode and links.
 * @throws UsageError if the file no longer contains `before` or is not writable
 */
export function rewriteFile(path: string, before: string, after: string): Promise<void> {
  return accessPath(path, async () => {
    if (!(await stat(path)).isFile())
      throw new UsageError(
        `${printableLine(path)}: is not a regular file. Pass its text on standard input, with -.`,
      );
    const file = await open(path, 'r+');
    try {
      if (!(await file.readFile()).equals(Buffer.from(before)))
        throw new UsageError(
          `${printableLine(path)}: has changed since it was read, and was not fixed. Run the command again.`,
        );
      const { bytesWritten } = await file.write(after, 0);
      if (bytesWritten < Buffer.byteLength(after)) {
        await file.write(before, 0);
        await file.truncate(Buffer.byteLength(before));
        throw new UsageError(`${printableLine(path)}: cannot be written: no space left.`);
      }
      await file.truncate(bytesWritten);
    } finally {
      await file.close();
    }
  });
}

async function requireNotFolder(path: string): Promise<void> {
  if ((await tryStat(path))?.isDirectory())
    throw new UsageError(`${printableLine(path)}: cannot be written: is a folder.`);
}

/** Throws a UsageError if writing the report would overwrite one of the command's inputs, a pipe or a device. */
export async function checkReportPath(path: string, inputs: readonly string[]): Promise<void> {
  if (path === '-') throw new UsageError('--report needs a file: standard output is used for the results.');
  const target = await tryStat(path);
  if (target === undefined) return;
  if (!target.isFile())
    throw new UsageError(`--report ${printableLine(path)}: is not a regular file. Specify another file.`);
  for (const input of inputs) {
    const other = await tryStat(input);
    if (other?.dev === target.dev && other.ino === target.ino)
      throw new UsageError(
        `--report ${printableLine(path)}: is an input of this command. Specify another file.`,
      );
  }
}

function tryStat(path: string) {
  return stat(path).catch(() => undefined);
}
