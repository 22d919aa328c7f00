import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import {
  type AdmissionResponse,
  type RequestSummary,
  allow,
  summarizeNames,
  denyAsForbidden,
} from './review.ts';

export interface DeletionFacts {
  /** True once the cache is complete, so that all references are known. */
  isSynced: boolean;
  /** ClusterDeployments that reference the policy. */
  references: readonly ClusterDeployment[];
  /** True if the policy's namespace is being deleted; undefined if it could not be read. */
  isNamespaceTerminating?: boolean;
}

/** Reports whether the decision depends on the namespace. */
export function isInUse({ references }: Pick<DeletionFacts, 'references'>): boolean {
  return references.some(({ deleting }) => !deleting);
}

/**
 * Refuses to delete a policy while a cluster references it, unless that cluster is being deleted too.
 * Missing facts allow the deletion. Nothing is lost, because clusters keep the deployed policy. The deletion
 * of a namespace must never be blocked.
 */
export function admitDeletion(
  { namespace, name, oldObject }: RequestSummary,
  facts: DeletionFacts,
): AdmissionResponse {
  if (oldObject.deleting) return allow();
  if (!facts.isSynced)
    return allow([
      formatUncheckedWarning(name, 'the operator does not watch this namespace, or has not read it yet'),
    ]);
  if (!isInUse(facts) || facts.isNamespaceTerminating === true) return allow();
  if (facts.isNamespaceTerminating === undefined)
    return allow([formatUncheckedWarning(name, `namespace "${namespace}" could not be read`)]);
  const names = summarizeNames(facts.references.filter(({ deleting }) => !deleting).map((each) => each.name));
  // k0rdent's message to the letter, followed by the names.
  return denyAsForbidden(
    `cannot delete ClusterAuditPolicy ${namespace}/${name}: it is still referenced by one or more ClusterDeployments: ${names}`,
  );
}

function formatUncheckedWarning(name: string, reason: string): string {
  return `ClusterAuditPolicy "${name}": references were not checked, because ${reason}. Clusters that reference it keep the deployed policy.`;
}
