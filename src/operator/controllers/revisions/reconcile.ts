import { CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { StoredRevision } from '../../plan/objects/revision.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { hasActiveAnnotation, listPastHashes, listReferencedDigests } from './in-use.ts';

/** Deletes a namespace's oldest unused revisions until the history limit is met. */
export async function deleteOldRevisions(
  { client, cache, limit }: { client: KubeClient; cache: ClusterStore; limit: number },
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  const candidates = cache.revisions
    .byIndex('namespace', namespace)
    .filter((revision) => !hasActiveAnnotation(cache, revision));
  if (candidates.length <= limit) return;
  const inUse = [...listReferencedDigests(cache, namespace), ...listPastHashes(cache, namespace)];
  for (const { name, uid, resourceVersion } of selectRevisionsToDelete(candidates, inUse, limit)) {
    try {
      await client.delete(CONTROLLER_REVISIONS, { namespace, name }, { uid, resourceVersion, signal });
    } catch (error) {
      if (!isKubeError(error, 'NotFound', 'Conflict')) throw error;
    }
  }
}

/**
 * Selects a namespace's unused revisions for deletion, keeping the `limit` most recent ones.
 * @param inUse the digests or short hashes of the revisions that are still needed
 */
export function selectRevisionsToDelete(
  revisions: readonly StoredRevision[],
  inUse: readonly string[],
  limit: number,
): StoredRevision[] {
  const digests = new Set(inUse);
  const isUsed = (sha256: string) => digests.has(sha256) || digests.has(sha256.slice(0, 8));
  return revisions
    .filter(({ sha256 }) => sha256 !== '' && !isUsed(sha256))
    .sort((a, b) => b.createdMs - a.createdMs || a.name.localeCompare(b.name))
    .slice(limit);
}
