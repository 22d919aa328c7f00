import { at, getList, getShortString, getString } from '../../../api/json.ts';
import type { PolicyFile } from './policy-file.ts';

/** A volume of a hosted control plane, and the directory in which its container sees it. */
interface Mount {
  directory: string;
  volume: unknown;
}

export function joinMounts(volumeMounts: readonly unknown[], volumes: readonly unknown[]): Mount[] {
  return volumeMounts.map((mount) => ({
    directory: getString(mount, 'mountPath') ?? '',
    volume: volumes.find((volume) => getString(volume, 'name') === getString(mount, 'name')),
  }));
}

/**
 * Finds the ConfigMap or Secret that provides a file at `path`. The k0smotron chart mounts its copy `<cluster>-audit-files` without `items`,
 * and names the newest file in a second mount.
 */
export function findMountedFile(mounts: readonly Mount[], path: string): PolicyFile | undefined {
  return mounts.flatMap(({ directory, volume }) => {
    if (!isInDirectory(path, directory)) return [];
    const isCopy =
      getString(volume, 'configMap', 'name')?.endsWith('-audit-files') && listFiles(volume).length === 0;
    const files = isCopy ? mounts.flatMap((other) => listFiles(other.volume)) : listFiles(volume);
    const relative = path.slice(directory.length).replace(/^\/+/, '');
    const { file } = files.find((each) => each.path === relative) ?? {};
    return file === undefined ? [] : { ...file, ...(isCopy && { healsPods: true as const }) };
  })[0];
}

export function mountsFile(mounts: readonly Mount[], path: string): boolean {
  return findMountedFile(mounts, path) !== undefined;
}

function listFiles(volume: unknown): { path: unknown; file: PolicyFile }[] {
  const name = getShortString(volume, 'configMap', 'name');
  return getList(volume, at(volume, 'configMap') ? 'configMap' : 'secret', 'items').map((item) => ({
    path: at(item, 'path'),
    file: name === undefined ? {} : { source: { name, key: getShortString(item, 'key') ?? '' } },
  }));
}

export function isInDirectory(path: string, directory: string): boolean {
  return directory !== '' && path.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}
