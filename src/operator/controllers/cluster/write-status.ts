import {
  transition,
  type Condition,
  type ConditionContent,
  isSameCondition,
} from '../../../api/condition.ts';
import { K0RDENT_API_VERSION } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { readClusterDeployment, type ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';

/**
 * Writes or removes our condition on a ClusterDeployment, if that changes anything. Where the CRD keeps conditions as a map, only ours is
 * applied. Where they are one atomic list, ours is patched into exactly the list that was read.
 * @returns the new condition, undefined in it when ours was removed; undefined when nothing had to change
 */
export async function writeCondition(
  client: KubeClient,
  cache: ClusterStore,
  deployment: ClusterDeployment,
  desired: ConditionContent | 'keep' | 'remove',
  nowMs: number,
  signal: AbortSignal,
): Promise<{ sent: boolean; condition: Condition | undefined } | undefined> {
  const before = deployment.condition;
  if (desired === 'keep') return undefined;
  // During a back-off the plan sees our condition although the object has none.
  if (desired === 'remove' && (before === undefined || deployment.conditionIndex < 0)) return undefined;
  if (desired !== 'remove' && before !== undefined && isSameCondition(before, desired)) return undefined;
  const crd = cache.crd(CLUSTER_DEPLOYMENTS);
  if (crd?.hasStatus !== true) return undefined;

  const { namespace, name, uid } = deployment;
  const target = { namespace, name };
  const options = { signal, subresource: 'status' };
  const condition = desired === 'remove' ? undefined : transition(before, desired, nowMs);
  const send = () => {
    if (condition === undefined)
      return client.jsonPatch(CLUSTER_DEPLOYMENTS, target, buildRemovePatch(deployment), options);
    if (crd.conditionsAreMap) {
      const identity = {
        apiVersion: K0RDENT_API_VERSION,
        kind: CLUSTER_DEPLOYMENTS.kind,
        metadata: { name, namespace, uid },
      };
      // Forced, because KCM may have left its own condition behind. In writer mode, no other program writes it.
      return client.applyStatus(
        CLUSTER_DEPLOYMENTS,
        target,
        { ...identity, status: { conditions: [condition] } },
        { signal, force: true },
      );
    }
    if (deployment.conditionCount === 0) {
      const patch = {
        metadata: { resourceVersion: deployment.resourceVersion },
        status: { conditions: [condition] },
      };
      return client.patchStatus(CLUSTER_DEPLOYMENTS, target, patch, { signal });
    }
    return client.jsonPatch(CLUSTER_DEPLOYMENTS, target, buildSetPatch(deployment, condition), options);
  };
  cache.expectCondition(deployment.key, condition);
  const { sent, object } = await send();
  if (sent) cache.deployments.upsert(readClusterDeployment(object));
  return { sent, condition };
}

/** A patched resourceVersion is a precondition: the API server answers 409 when the object has changed. */
function requireResourceVersion({ resourceVersion }: ClusterDeployment): object {
  return { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion };
}

function buildRemovePatch(deployment: ClusterDeployment): object[] {
  return [
    requireResourceVersion(deployment),
    { op: 'remove', path: `/status/conditions/${deployment.conditionIndex}` },
  ];
}

function buildSetPatch(deployment: ClusterDeployment, value: object): object[] {
  const { conditionIndex } = deployment;
  const change =
    conditionIndex < 0
      ? { op: 'add', path: '/status/conditions/-', value }
      : { op: 'replace', path: `/status/conditions/${conditionIndex}`, value };
  return [requireResourceVersion(deployment), change];
}
