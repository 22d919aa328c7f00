import { CONFIG_MAPS, NODES, PODS } from '../api/kinds.ts';
import { HOLDS, SHIPPING } from '../api/shipping.ts';
import type { KubeClient } from '../framework/kube/client.ts';
import { listAll } from '../framework/kube/list-all.ts';
import { CONTROL_PLANE_NODES, needsRepair } from './objects.ts';

/** This module reads a workload cluster. */

const keep = (raw: unknown): unknown => raw;

export const HOLDS_NAME = { namespace: SHIPPING, name: HOLDS };

export function listNodes(client: KubeClient): Promise<unknown[]> {
  return listAll(client, NODES, { labelSelector: CONTROL_PLANE_NODES }, keep);
}

export function listOwnPods(client: KubeClient): Promise<unknown[]> {
  return listAll(client, PODS, { namespace: SHIPPING }, keep);
}

export function listApiServers(client: KubeClient): Promise<unknown[]> {
  return listAll(client, PODS, { namespace: 'kube-system', labelSelector: 'component=kube-apiserver' }, keep);
}

export function findHolds(client: KubeClient): Promise<unknown> {
  return client.find(CONFIG_MAPS, HOLDS_NAME);
}

/** Cluster API repairs no Machine while another one drains, so a repair ends every hold. */
export async function isRepairNeeded(client: KubeClient, nodes: readonly unknown[]): Promise<boolean> {
  return needsRepair(nodes, await listApiServers(client), Date.now());
}
