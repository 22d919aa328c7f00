import type { KubeClient } from '../../../framework/kube/client.ts';
import { HOLDS, SHIPPING } from '../../../api/shipping.ts';
import { findHolds, listNodes, listOwnPods } from '../../../shipper/cluster.ts';
import { findNodeProblem, getName, listUnshippedNodes } from '../../../shipper/objects.ts';

/** The live state of an opted-in cluster's shippers, as printed by `-o json`. */
export interface ShippingReport {
  result: 'shipping' | 'not shipping' | 'events lost' | 'unknown';
  problems: string[];
}

/** @throws KubeError */
export async function inspectShippers(client: KubeClient): Promise<ShippingReport> {
  const [nodes, pods] = [await listNodes(client), await listOwnPods(client)];
  if (nodes.length === 0)
    return { result: 'not shipping', problems: ['The cluster has no control-plane Node.'] };
  const problems = nodes.map(getName).flatMap((node) => {
    const problem = findNodeProblem(node, pods);
    return problem === undefined ? [] : `Node "${node}": ${problem}`;
  });
  const lost = listUnshippedNodes(await findHolds(client), nodes).map(
    ([node, since]) =>
      `Node "${node}" was deleted before the store had its log. Its guard had waited since ${since}. To acknowledge that, delete ConfigMap "${SHIPPING}/${HOLDS}" in this cluster.`,
  );
  const result = problems.length > 0 ? 'not shipping' : lost.length > 0 ? 'events lost' : 'shipping';
  return { result, problems: [...problems, ...lost] };
}
