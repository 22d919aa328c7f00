import { join, resolve } from 'node:path';
import { getList } from '../../api/json.ts';
import { identifyFile, type Input } from './files.ts';
import { KustomizationReader, resolvePath, type Kustomization } from './kustomizations.ts';

/** This module finds the kustomizations that build a file or folder. It looks only in that folder and in its parents. */

const RESOURCE_FIELDS = ['resources', 'bases', 'components'];

export interface Builders {
  all: Kustomization[];
  /** The kustomizations that are not part of another one in `all`. */
  outermost: Kustomization[];
}

export async function findFileBuilders(inputs: readonly Input[]): Promise<Builders> {
  return findBuilders(
    new KustomizationReader(inputs),
    inputs.flatMap(({ identity }) => identity ?? []),
  );
}

/** Finds the other kustomizations that include the kustomization in this folder. */
export async function findFolderBuilders(folder: string): Promise<Builders> {
  const reader = new KustomizationReader([
    { name: folder, file: join(folder, '-'), text: '', isNamed: true },
  ]);
  return findBuilders(reader, [await identifyFile(folder)]);
}

async function findBuilders(reader: KustomizationReader, identities: readonly string[]): Promise<Builders> {
  const wanted = new Set(identities);
  const all = new Set<Kustomization>();
  const inner = new Set<Kustomization>();
  const visited = new Set<string>();
  const visit = async (kustomization: Kustomization): Promise<void> => {
    const { folder, patches, source, value } = kustomization;
    // A folder cannot be built by its own parts, which may be thousands.
    if (visited.has(resolve(folder)) || wanted.has(await identifyFile(folder))) return;
    visited.add(resolve(folder));
    const resources = RESOURCE_FIELDS.flatMap((field) => getList(value, field)).flatMap((entry) =>
      typeof entry === 'string' ? resolvePath(folder, entry) : [],
    );
    const files = [source, ...patches.map((patch) => patch.source)].flatMap(({ file }) => file ?? []);
    for (const path of [...resources, ...files])
      if (wanted.has(await identifyFile(path))) all.add(kustomization);
    for (const path of resources) {
      const child = await reader.readFolder(path);
      if (child === undefined) continue;
      await visit(child);
      inner.add(child);
      if (all.has(child)) all.add(kustomization);
    }
  };
  for (const kustomization of await reader.findNearInputs()) await visit(kustomization);
  return { all: [...all], outermost: [...all].filter((each) => !inner.has(each)) };
}
