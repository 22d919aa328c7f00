import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { readObjects } from '../../../analysis/embedded/objects.ts';
import { at, getString } from '../../../api/json.ts';
import { KustomizationReader } from '../../input/kustomizations.ts';
import { UsageError } from '../../io.ts';
import { MANIFEST_NAME, traceBuild } from './build.ts';
import type { SurveyedCluster } from './survey.ts';
import type { Folder } from './folder.ts';
import { KUSTOMIZATION } from './layout.ts';

/** This module checks that the new files change nothing else that the folder or its parents build. */

const RENAMING_FIELDS = ['namePrefix', 'nameSuffix', 'transformers'];
const OTHER_KUSTOMIZATIONS = ['kustomization.yml', 'Kustomization'];

/**
 * Flux applies all manifests below a folder until the folder gets a kustomization, and then prunes those that it does not list.
 * https://fluxcd.io/flux/components/kustomize/kustomizations/#generating-a-kustomizationyaml-file
 */
export function requireNothingHidden(folder: Folder, paths: readonly string[]): void {
  for (const path of paths) {
    const names = folder.listStored(path);
    const hasOwn = names.includes(KUSTOMIZATION);
    const rival = OTHER_KUSTOMIZATIONS.find((name) => names.includes(name));
    if (rival !== undefined)
      throw new UsageError(
        `${folder.locate(path)} has ${rival}, and kustomize rejects a ${KUSTOMIZATION} beside it, so nothing was written. ${hasOwn ? 'Merge it into' : 'Rename it to'} ${KUSTOMIZATION}.`,
      );
    const hidden = hasOwn ? undefined : folder.findManifest(path);
    if (hidden !== undefined)
      throw new UsageError(
        `a new ${KUSTOMIZATION} in ${folder.locate(path)} would hide ${hidden}, and Flux or Argo CD could then delete its objects, so nothing was written. ${suggestFolder(folder)} If a ${KUSTOMIZATION} was deleted there, restore it instead.`,
      );
  }
}

/** A folder inside the base would be copied into every namespace. */
export function requireOutsideOtherFolder(folder: Folder): void {
  const root = folder.locate('.');
  const owner = listParents(root).find(
    (parent) =>
      ['base', 'namespaces'].includes(relative(parent, root).split(sep)[0] ?? '') &&
      [`base/${KUSTOMIZATION}`, 'base/policy.yaml', 'namespaces'].every((each) =>
        existsSync(join(parent, each)),
      ),
  );
  if (owner !== undefined)
    throw new UsageError(
      `${root} is part of the folder ${owner}, so nothing was written. Name that folder, or a new one beside it.`,
    );
}

/** The user's kustomizations, in this folder or above it, must neither rename the new objects nor build them already. */
export async function requireFittingBuilds(
  folder: Folder,
  added: readonly SurveyedCluster[],
  policy: { name: string; namespaces: readonly string[] },
  namespaces: readonly string[],
): Promise<void> {
  if (namespaces.length === 0) return;
  const root = resolve(folder.locate('.'));
  const reader = new KustomizationReader([]);
  const ids = new Set([
    ...added.map(({ key }) => `ClusterDeployment ${key}`),
    ...policy.namespaces.map((namespace) => `ClusterAuditPolicy ${namespace}/${policy.name}`),
  ]);
  const reject = (problem: string) =>
    new UsageError(`${problem}, so nothing was written. ${suggestFolder(folder)} Apply it on its own.`);
  for (const top of [root, ...listParents(root)]) {
    const build = await traceBuild(reader, top);
    if (!build.has(root)) continue;
    for (const { source, value } of build.get(root) ?? []) {
      const namespace = getString(value, 'namespace');
      const field = RENAMING_FIELDS.find((each) => at(value, each));
      if (field !== undefined || (namespace && namespaces.some((each) => each !== namespace)))
        throw reject(`${source.name} sets ${field ?? 'namespace'}, which can change the new objects`);
    }
    for (const [path, chain] of build) {
      if (
        !MANIFEST_NAME.test(path) ||
        ['base', 'namespaces'].includes(relative(root, path).split(sep)[0] ?? '')
      )
        continue;
      const { text = '' } = (await reader.readFile(path)) ?? {};
      const targets = [...chain].flatMap(({ value }) => getString(value, 'namespace') ?? []);
      for (const { value } of /ClusterDeployment|ClusterAuditPolicy/.test(text) ? readObjects(text) : []) {
        const read = (key: string) => getString(value, 'metadata', key) ?? '';
        const twin = (targets.length > 0 ? targets : [read('namespace')])
          .map((namespace) => `${getString(value, 'kind') ?? ''} ${namespace}/${read('name')}`)
          .find((id) => ids.has(id));
        if (twin !== undefined)
          throw new UsageError(
            `${top} already builds ${twin} from ${path}, so nothing was written. ${twin.startsWith('ClusterDeployment') ? 'Apply that manifest first.' : 'Use a new folder with another --name.'}`,
          );
      }
    }
  }
}

/** Lists the parents up to the root of the Git repository, as absolute paths. */
function listParents(path: string): string[] {
  const folder = resolve(path);
  const parent = dirname(folder);
  return parent === folder || existsSync(join(folder, '.git')) ? [] : [parent, ...listParents(parent)];
}

function suggestFolder(folder: Folder): string {
  const names = folder.listStored('.');
  let name = 'audit';
  for (let number = 2; names.includes(name); number += 1) name = `audit-${number}`;
  return `Name a new folder, such as ${folder.locate(name)}.`;
}
