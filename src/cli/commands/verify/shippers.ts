import { at } from '../../../api/json.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { NODE_NOTES, SHIPPING } from '../../../api/shipping.ts';
import { listNodes, listOwnPods } from '../../../shipper/cluster.ts';
import { listLostNodes, NO_SHIPPER, readNotes } from '../../../shipper/notes.ts';
import {
  findNodeProblem,
  getName,
  getNodeName,
  isTerminating,
  LABEL_RECEIPT,
} from '../../../shipper/objects.ts';

/** The live state of an opted-in cluster's shippers, as printed by `-o json`. */
export interface ShippingReport {
  result: 'shipping' | 'not shipping' | 'unprotected' | 'events lost' | 'unknown';
  problems: string[];
}

/** @throws KubeError */
export async function inspectShippers(client: KubeClient): Promise<ShippingReport> {
  const [nodes, pods] = [await listNodes(client), await listOwnPods(client)];
  if (nodes.length === 0)
    return { result: 'not shipping', problems: ['The cluster has no control-plane Node.'] };
  const problems = nodes.map(getName).flatMap((node) => {
    const problem = findNodeProblem(node, pods) ?? findMixedSettings(node, pods);
    return problem === undefined ? [] : `Node "${node}": ${problem}`;
  });
  const lost = listLostNodes(await readNotes(client), nodes).map(
    ([node, note]) =>
      `Node "${node}" was deleted before the store had its log. ${note === NO_SHIPPER ? 'It had no running shipper' : `Its guard had waited since ${note}`}. To acknowledge that, delete ConfigMap "${SHIPPING}/${NODE_NOTES}" in this cluster.`,
  );
  const result = problems.length > 0 ? 'not shipping' : lost.length > 0 ? 'events lost' : 'shipping';
  return { result, problems: [...problems, ...lost] };
}

/** No receipt arrives while only the shipper or the guard has been updated, so every edit waits. */
function findMixedSettings(node: string, pods: readonly unknown[]): string | undefined {
  const own = pods.filter((pod) => getNodeName(pod) === node && !isTerminating(pod));
  return new Set(own.map((pod) => at(pod, 'metadata', 'labels', LABEL_RECEIPT))).size > 1
    ? 'Its shipper and its guard have different settings. If this lasts, the cluster may have rejected one of their manifests. To see why, apply shipping/workloads.yaml to that cluster with --dry-run=server.'
    : undefined;
}
