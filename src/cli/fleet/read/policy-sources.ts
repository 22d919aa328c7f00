import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import {
  readClusterAuditPolicy,
  type ClusterAuditPolicy,
} from '../../../operator/plan/objects/audit-policy.ts';

/** Returns the policies of KCM's namespace by key, or undefined if the user is only a tenant. */
export async function readPolicySources(
  client: KubeClient,
  namespace: string,
): Promise<Map<string, ClusterAuditPolicy> | undefined> {
  try {
    const policies = await listAll(client, CLUSTER_AUDIT_POLICIES, { namespace }, (raw) =>
      readClusterAuditPolicy(raw),
    );
    return new Map(policies.map((policy) => [policy.key, policy]));
  } catch (error) {
    if (isKubeError(error, 'Forbidden')) return undefined;
    throw error;
  }
}
