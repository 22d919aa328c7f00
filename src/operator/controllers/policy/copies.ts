import { inheritDelays } from '../../plan/objects/distribution.ts';
import type { ClusterAuditPolicy } from '../../plan/objects/audit-policy.ts';
import type { ClusterStore } from '../cluster-store.ts';

export type KcmLocation = Pick<ClusterStore, 'kcmNamespace' | 'kcmPresent'>;

/** Returns the key of the policy from which KCM has copied this policy, or undefined if the policy is not a copy. */
export function getSourceKey(
  cache: KcmLocation,
  { isManagedByKcm, name, namespace }: ClusterAuditPolicy,
): string | undefined {
  const isCopy = isManagedByKcm && cache.kcmPresent && namespace !== cache.kcmNamespace;
  return isCopy ? `${cache.kcmNamespace}/${name}` : undefined;
}

export function withSourceDelays(cache: ClusterStore, policy: ClusterAuditPolicy): ClusterAuditPolicy {
  const key = getSourceKey(cache, policy);
  if (key === undefined || cache.policySources === undefined) return policy;
  return inheritDelays(policy, cache.kcmNamespace, cache.policySources.get(key));
}

/** Returns the key of a policy, followed by the keys of its copies. The policy itself need not exist. */
export function listWithCopies(cache: ClusterStore, key: string): string[] {
  const copies = cache.policies
    .byIndex('copyName', key.slice(key.indexOf('/') + 1))
    .filter((policy) => getSourceKey(cache, policy) === key);
  return [key, ...copies.map((copy) => copy.key)];
}
