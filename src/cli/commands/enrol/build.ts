import { resolve } from 'node:path';
import { getList } from '../../../api/json.ts';
import type { Kustomization, KustomizationReader } from '../../input/kustomizations.ts';

export const MANIFEST_NAME = /\.(?:ya?ml|json)$/;

/**
 * Returns the absolute path of each local file and folder that kustomize reads for a folder, including the folder itself. The values are
 * the kustomizations that transform the objects of that path.
 */
export async function traceBuild(
  reader: KustomizationReader,
  folder: string,
): Promise<Map<string, Set<Kustomization>>> {
  const paths = new Map<string, Set<Kustomization>>();
  const visit = async (
    path: string,
    parents: readonly Kustomization[],
    route: readonly string[],
  ): Promise<void> => {
    const own = MANIFEST_NAME.test(path) ? undefined : await reader.readFolder(path);
    if (own && route.includes(path)) return;
    const chain = own ? [...parents, ...(await listWithComponents(reader, own))] : parents;
    const known = paths.getOrInsert(path, new Set());
    for (const each of chain) known.add(each);
    for (const entry of ['resources', 'bases', 'components'].flatMap((field) => getList(own?.value, field)))
      await visit(resolve(path, String(entry)), chain, [...route, path]);
  };
  await visit(resolve(folder), [], []);
  return paths;
}

/** A component transforms all objects of the kustomization that lists it. */
async function listWithComponents(
  reader: KustomizationReader,
  first: Kustomization,
): Promise<Kustomization[]> {
  const found = new Set([first]);
  for (const { folder, value } of found)
    for (const entry of getList(value, 'components')) {
      const component = await reader.readFolder(resolve(folder, String(entry)));
      if (component) found.add(component);
    }
  return [...found];
}
