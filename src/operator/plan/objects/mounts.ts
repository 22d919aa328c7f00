import { at, getList, getString } from '../../../api/json.ts';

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
 * Reports whether a ConfigMap or Secret provides a file at `path`. The k0smotron chart mounts its ConfigMap `<cluster>-audit-files` without
 * `items`, and names the newest file in a second mount.
 */
export function mountsFile(mounts: readonly Mount[], path: string): boolean {
  return mounts.some(({ directory, volume }) => {
    if (!isInDirectory(path, directory)) return false;
    const isWhole =
      getString(volume, 'configMap', 'name')?.endsWith('-audit-files') && listFiles(volume).length === 0;
    const files = isWhole ? mounts.flatMap((other) => listFiles(other.volume)) : listFiles(volume);
    return files.includes(path.slice(directory.length).replace(/^\/+/, ''));
  });
}

function listFiles(volume: unknown): unknown[] {
  return ['configMap', 'secret'].flatMap((source) =>
    getList(volume, source, 'items').map((item) => at(item, 'path')),
  );
}

export function isInDirectory(path: string, directory: string): boolean {
  return directory !== '' && path.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}
