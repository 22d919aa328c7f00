/**
 * A ConfigMap of the workload cluster has a note for each node whose log is at risk: its guard waits for the store, or it has no running
 * shipper. The note is removed when that ends, so a note that has outlived its Node reports a lost log.
 */
import { at, getString, isObject } from '../api/json.ts';
import { CONFIG_MAPS } from '../api/kinds.ts';
import { NODE_NOTES, SHIPPING } from '../api/shipping.ts';
import type { KubeClient } from '../framework/kube/client.ts';
import { isKubeError } from '../framework/kube/errors.ts';
import { getName } from './objects.ts';

/** A guard's note is the time since which it has waited. */
export const NO_SHIPPER = 'no shipper';

const NAME = { namespace: SHIPPING, name: NODE_NOTES };

/** Returns the notes by the names of their nodes. */
export async function readNotes(client: KubeClient): Promise<Map<string, string>> {
  const data = at(await client.find(CONFIG_MAPS, NAME), 'data');
  return new Map(Object.keys(isObject(data) ? data : {}).map((node) => [node, getString(data, node) ?? '']));
}

/** @param note null removes the node's note */
export async function writeNote(client: KubeClient, node: string, note: string | null): Promise<void> {
  const data = { [node]: note };
  try {
    await client.mergePatch(CONFIG_MAPS, NAME, { data });
  } catch (error) {
    if (!isKubeError(error, 'NotFound')) throw error;
    if (note !== null) await client.create(CONFIG_MAPS, NAME, { metadata: NAME, data });
  }
}

export function listLostNodes(
  notes: ReadonlyMap<string, string>,
  nodes: readonly unknown[],
): [node: string, note: string][] {
  const present = new Set(nodes.map(getName));
  return [...notes].filter(([node]) => !present.has(node));
}
