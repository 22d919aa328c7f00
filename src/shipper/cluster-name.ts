import { getString } from '../api/json.ts';
import { NODES } from '../api/kinds.ts';
import { CAPI_GROUP } from '../api/names.ts';
import type { KubeClient } from '../framework/kube/client.ts';

/** Returns `NAMESPACE/NAME` of the Cluster, which Cluster API writes on each of its Nodes. */
export async function readClusterName(client: KubeClient, node: string): Promise<string> {
  const object = await client.get(NODES, { name: node });
  const parts = ['namespace', 'name'].map((part) =>
    getString(object, 'metadata', 'annotations', `${CAPI_GROUP}/cluster-${part}`),
  );
  if (!parts.every(Boolean)) throw new Error(`Cluster API has not annotated the Node "${node}".`);
  return parts.join('/');
}
