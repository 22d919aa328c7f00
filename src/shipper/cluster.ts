import { NODES, PODS } from '../api/kinds.ts';
import { SHIPPING } from '../api/shipping.ts';
import type { KubeClient } from '../framework/kube/client.ts';
import { listAll } from '../framework/kube/list-all.ts';
import { CONTROL_PLANE_NODES } from './objects.ts';

/** This module reads a workload cluster. */

const keep = (raw: unknown): unknown => raw;

export function listNodes(client: KubeClient): Promise<unknown[]> {
  return listAll(client, NODES, { labelSelector: CONTROL_PLANE_NODES }, keep);
}

export function listOwnPods(client: KubeClient): Promise<unknown[]> {
  return listAll(client, PODS, { namespace: SHIPPING }, keep);
}

export function listApiServers(client: KubeClient): Promise<unknown[]> {
  return listAll(client, PODS, { namespace: 'kube-system', labelSelector: 'component=kube-apiserver' }, keep);
}
