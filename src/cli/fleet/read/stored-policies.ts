import { readAcceptedGaps } from '../../../analysis/lint/enforcement/acceptance.ts';
import { at } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { getSourceKey, type KcmLocation } from '../../../operator/controllers/policy/copies.ts';
import {
  readClusterAuditPolicy,
  type ClusterAuditPolicy,
} from '../../../operator/plan/objects/audit-policy.ts';

export interface StoredPolicy extends ClusterAuditPolicy {
  /** KCM does not copy annotations, so a copy has the accepted gaps of its source. */
  acceptedGaps: readonly string[];
  /** Set for KCM's copies. */
  source?: { key: string; state: 'found' | 'missing' | 'forbidden' };
}

/**
 * Lists policies with their accepted gaps, which the controllers' cache does not keep.
 * @param namespaces an empty list means all namespaces
 * @throws KubeError, including Forbidden
 */
export async function listStoredPolicies(
  client: KubeClient,
  namespaces: readonly string[],
  kcm: KcmLocation,
): Promise<StoredPolicy[]> {
  const bySpec = new Map<string, ClusterAuditPolicy>();
  const list = (namespace?: string) =>
    listAll(client, CLUSTER_AUDIT_POLICIES, { namespace }, (raw): StoredPolicy => {
      const spec = JSON.stringify(at(raw, 'spec'));
      const policy = readClusterAuditPolicy(raw, bySpec.get(spec));
      bySpec.set(spec, policy);
      return { ...policy, acceptedGaps: readAcceptedGaps(raw) };
    });
  const policies = namespaces.length === 0 ? await list() : (await Promise.all(namespaces.map(list))).flat();
  if (!policies.some((policy) => getSourceKey(kcm, policy))) return policies;
  const sources = await list(kcm.kcmNamespace).catch((error: unknown) => {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return undefined;
  });
  return policies.map((policy) => {
    const key = getSourceKey(kcm, policy);
    if (key === undefined) return policy;
    const source = sources?.find((other) => other.key === key);
    const state = source ? 'found' : sources ? 'missing' : 'forbidden';
    return { ...policy, acceptedGaps: source?.acceptedGaps ?? [], source: { key, state } };
  });
}
