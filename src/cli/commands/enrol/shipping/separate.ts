import { resolve } from 'node:path';
import { isMap, isSeq, parseDocument } from 'yaml';
import { FLUX_PRUNE, ARGO_SYNC_OPTIONS } from '../../../fleet/forecast/pruning.ts';
import { formatList } from '../../../../text/format.ts';
import type { Folder } from '../folder.ts';
import { addShipper, formatEdited, KUSTOMIZATION, SHIPPERS_FOLDER, SHIPPING_FOLDER } from '../layout.ts';
import type { LiveSets } from './plan.ts';

/**
 * kustomize takes quadratic time, so a folder with a policy must not build the shipping too. This module moves it to a build of its own.
 * Flux and Argo CD would prune a set that leaves their build, and Cluster API would then delete its Secret. So the first run only turns
 * pruning off, and a later run moves each set that has been applied like that.
 */

const KEEP = { [FLUX_PRUNE]: 'disabled', [ARGO_SYNC_OPTIONS]: 'Prune=false' };
const PLAIN_FIELDS = ['apiVersion', 'kind', 'namespace', 'resources'];

/** Returns the notes. @param namespaces those whose shipping is built with the policy */
export function separateShipping(folder: Folder, namespaces: readonly string[], live: LiveSets): string[] {
  if (namespaces.length === 0) return [];
  const { waiting = [], customized = [] } = Object.groupBy(namespaces, (name) => {
    if (!live.isInScope(name) || live.byNamespace.get(name)?.isPrunable) return 'waiting';
    return moveNamespace(folder, name) ? 'moved' : 'customized';
  });
  setPruning(folder, waiting.length + customized.length === 0);
  const notes = [
    waiting.length > 0 &&
      `Each edit of the policy still builds the shipping, which is slow. This run has turned off its pruning. Once the folder is applied, run "enrol" again with -A, which moves the shipping to ${folder.locate(SHIPPERS_FOLDER)}.`,
    customized.length > 0 &&
      `The kustomization of namespace ${formatList(customized)} may change the shipping, so each edit of the policy still builds it. Move it to ${folder.locate(SHIPPERS_FOLDER)} yourself.`,
  ];
  return notes.filter((note) => note !== false);
}

function moveNamespace(folder: Folder, name: string): boolean {
  const path = `namespaces/${name}/${KUSTOMIZATION}`;
  const text = folder.read(path) ?? '';
  const document = parseDocument(text);
  const resources = document.get('resources');
  if (!isSeq(resources) || Object.keys(document.toJS() as object).some((key) => !PLAIN_FIELDS.includes(key)))
    return false;
  const shipping = resolve(folder.locate(SHIPPING_FOLDER));
  const index = resources.items.findIndex(
    (_, each) => resolve(folder.locate(`namespaces/${name}`), String(resources.get(each))) === shipping,
  );
  if (index < 0) return false;
  resources.delete(index);
  folder.replace(path, formatEdited(text, document));
  addShipper(folder, name);
  return true;
}

function setPruning(folder: Folder, isPruned: boolean): void {
  const path = `${SHIPPING_FOLDER}/${KUSTOMIZATION}`;
  const text = folder.read(path) ?? '';
  const document = parseDocument(text);
  const before = JSON.stringify(document);
  for (const [key, value] of Object.entries(KEEP)) {
    const field = ['commonAnnotations', key];
    if (!isPruned) document.setIn(field, value);
    else if (document.hasIn(field)) document.deleteIn(field);
  }
  const annotations = document.get('commonAnnotations');
  if (isMap(annotations) && annotations.items.length === 0) document.delete('commonAnnotations');
  if (JSON.stringify(document) !== before) folder.replace(path, formatEdited(text, document));
}
