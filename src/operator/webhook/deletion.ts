import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import { type AdmissionResponse, type RequestSummary, allow, summarizeNames, deny } from './review.ts';

export interface DeletionInput {
  /** Whether the cache has synced, so that all references are known. */
  isSynced: boolean;
  /** The ClusterDeployments that reference the policy. */
  references: readonly ClusterDeployment[];
  /** The policy whose unfinished rollout could not be reverted without this policy. */
  successor?: string | undefined;
  /** True if the policy's namespace is being deleted. Undefined if the namespace could not be read. */
  isNamespaceTerminating?: boolean;
}

/** Reports whether the policy is needed for a revert, or referenced by a ClusterDeployment that is not itself being deleted. */
export function isInUse({ references, successor }: Pick<DeletionInput, 'references' | 'successor'>): boolean {
  return successor !== undefined || references.some(({ deleting }) => !deleting);
}

/**
 * Denies the deletion of a policy that a cluster references, unless that cluster is also being deleted. If references cannot be checked,
 * the deletion is allowed, which is safe because clusters keep their deployed policy. Deleting a namespace must never be blocked.
 */
export function admitDeletion(
  { namespace, name, oldObject }: RequestSummary,
  facts: DeletionInput,
): AdmissionResponse {
  if (oldObject.deleting) return allow();
  if (!facts.isSynced)
    return allow([
      formatUncheckedWarning(name, 'the operator does not watch this namespace, or has not read it yet'),
    ]);
  if (!isInUse(facts) || facts.isNamespaceTerminating === true) return allow();
  if (facts.isNamespaceTerminating === undefined)
    return allow([formatUncheckedWarning(name, `namespace "${namespace}" could not be read`)]);
  const names = summarizeNames(
    facts.references.filter(({ deleting }) => !deleting).map((reference) => reference.name),
  );
  if (names === '')
    return deny(
      `ClusterAuditPolicy "${name}": needed to revert the unfinished rollout of "${facts.successor ?? ''}". Delete it when all clusters have run that policy for its soak time.`,
    );
  // This is KCM's message verbatim, followed by the cluster names:
  // https://github.com/k0rdent/kcm/blob/8373a2411e30dec10222b47566a75da8abfcaf43/internal/util/validation/clusterauditpolicy.go#L52
  return deny(
    `cannot delete ClusterAuditPolicy ${namespace}/${name}: it is still referenced by one or more ClusterDeployments: ${names}`,
  );
}

function formatUncheckedWarning(name: string, reason: string): string {
  return `ClusterAuditPolicy "${name}": references were not checked, because ${reason}. Clusters that reference it keep the deployed policy.`;
}
