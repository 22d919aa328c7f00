import { at, getList, getShortString, getString } from '../../../../api/json.ts';
import { parseConfigMapName } from '../../../../api/names.ts';
import { cutString } from '../../../../text/escape.ts';
import type { PolicyFile } from './policy-file.ts';

/** A volume, and the path at which kube-apiserver's container sees that volume. */
export interface Mount {
  directory: string;
  subPath?: string | undefined;
  volume: unknown;
}

export function joinMounts(volumeMounts: readonly unknown[], volumes: readonly unknown[]): Mount[] {
  return volumeMounts.map((mount) => ({
    directory: getString(mount, 'mountPath') ?? '',
    subPath: getString(mount, 'subPath'),
    volume: volumes.find((volume) => getString(volume, 'name') === getString(mount, 'name')),
  }));
}

/** The mount with the longest path hides the others. `relative` is the file's path within its volume. */
export function findInnermostMount(
  mounts: readonly Mount[],
  path: string,
): (Mount & { relative: string }) | undefined {
  const [mount] = mounts
    .filter(({ directory }) => directory !== '' && `${path}/`.startsWith(directory.replace(/\/?$/, '/')))
    .sort((a, b) => b.directory.length - a.directory.length);
  if (mount === undefined) return undefined;
  const parts = `${mount.subPath ?? ''}/${path.slice(mount.directory.length)}`.split('/');
  return { ...mount, relative: parts.filter(Boolean).join('/') };
}

/** Finds the ConfigMap or Secret that provides a file at `path`. */
export function findMountedFile(mounts: readonly Mount[], path: string): PolicyFile | undefined {
  const mount = findInnermostMount(mounts, path);
  if (mount === undefined) return undefined;
  const { directory, relative, volume } = mount;
  const sources = [volume, ...getList(volume, 'projected', 'sources')];
  const listed = findItem(sources, relative);
  if (listed !== undefined) return listed;
  // The k0smotron chart mounts its copy `<cluster>-audit-files` without `items`, and names the newest file in a second mount.
  if (getConfigMapName(volume)?.endsWith('-audit-files') && listItems(volume).length === 0) {
    const named = findItem(
      mounts.map((other) => other.volume),
      relative,
    );
    return named && { ...named, healsPods: true };
  }
  // A volume without `items` has a file for each key. Only its mount path can then show which revision a pod has.
  if (!/[0-9a-f]{8}/.test(directory)) return undefined;
  const whole = sources.filter((source) => getReference(source) && listItems(source).length === 0);
  const source = whole.find((each) => parseConfigMapName(getConfigMapName(each) ?? '')) ?? whole[0];
  return source === undefined ? undefined : toPolicyFile(source, relative);
}

function findItem(sources: readonly unknown[], relative: string): PolicyFile | undefined {
  for (const source of sources) {
    const item = listItems(source).find((each) => at(each, 'path') === relative);
    if (item !== undefined) return toPolicyFile(source, getString(item, 'key') ?? '');
  }
  return undefined;
}

function toPolicyFile(source: unknown, key: string): PolicyFile {
  const name = getConfigMapName(source);
  return name === undefined ? {} : { source: { name, key: cutString(key, 256) } };
}

function getReference(source: unknown): unknown {
  return at(source, 'configMap') ?? at(source, 'secret');
}

function listItems(source: unknown): readonly unknown[] {
  return getList(getReference(source), 'items');
}

function getConfigMapName(source: unknown): string | undefined {
  return getShortString(source, 'configMap', 'name');
}
