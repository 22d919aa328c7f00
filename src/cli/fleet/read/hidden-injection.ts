import { holdsInjectedPolicy } from '../../../operator/plan/objects/config-map.ts';
import { toInjectionTarget } from '../../../operator/plan/objects/injection-target.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import type { Observed } from '../../../operator/plan/types.ts';

/**
 * For a user who may not list Clusters or control planes, takes an injected cluster's target from the operator's record in the ConfigMap.
 * The control plane then counts as unread, so that only the operator can confirm a rollout.
 */
export function withRecordedInjection(observed: Observed): Observed {
  const { configMap, deployment } = observed;
  if (observed.target !== undefined || !holdsInjectedPolicy(configMap)) return observed;
  const { generation = 0, uid } = configMap?.before ?? {};
  const metadata = { namespace: deployment.namespace, uid, generation: generation + 1 };
  const hash = configMap?.annotatedSha256?.slice(0, 8);
  const target = toInjectionTarget(
    { ...readObjectMeta({ metadata }), hash, injectedMs: 0, labelledMs: 0 },
    { ...deployment, nodes: {} },
  );
  return {
    ...observed,
    target,
    targetProblem: undefined,
    capiCluster: undefined,
    unread: ['cluster', 'controlPlane'],
  };
}
