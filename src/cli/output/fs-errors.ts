import { getString } from '../../api/json.ts';
import { UsageError } from '../io.ts';
import { printableLine } from './terminal.ts';

/** Runs a file system operation and converts any error into a UsageError that includes the path. */
export async function accessPath<T>(path: string, action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${printableLine(path)}: ${describeFsError(error)}.`);
  }
}

const FS_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or folder',
  ENOTDIR: 'a part of the path is not a folder',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left',
  EEXIST: 'is a file',
  EISDIR: 'is a folder',
  ELOOP: 'too many symbolic links',
  ENAMETOOLONG: 'the name is too long',
};

export function describeFsError(error: unknown): string {
  const code = getString(error, 'code') ?? '';
  return FS_ERRORS[code] ?? (code || 'cannot be read or written');
}
