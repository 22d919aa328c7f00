import { CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { ANNOTATION_UNDELIVERED } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { StoredRevision } from '../../plan/objects/revision.ts';
import { buildAnnotationPatch } from '../../plan/writes/manifests.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { hasActiveAnnotation, listPastHashes, listReferencedDigests, listRevertTargets } from './in-use.ts';

/**
 * Deletes a namespace's oldest unused revisions until the history limit is met. One that a history names stays for auditors. It counts as
 * undelivered from then on, so that a return to it must pass today's checks.
 */
export async function deleteOldRevisions(
  { client, cache, limit }: { client: KubeClient; cache: ClusterStore; limit: number },
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  const candidates = cache.revisions
    .byIndex('namespace', namespace)
    .filter((revision) => revision.history === undefined && !hasActiveAnnotation(cache, revision));
  if (candidates.length <= limit) return;
  const referenced = listReferencedDigests(cache, namespace);
  // Return early if possible. Reading every cluster's rollout state is expensive, and most passes do not delete anything.
  if (selectRevisionsToDelete(candidates, referenced, limit).length === 0) return;
  const inUse = [...referenced, ...listRevertTargets(cache, namespace)];
  const past = listPastHashes(cache, namespace);
  for (const revision of selectRevisionsToDelete(candidates, inUse, limit)) {
    const { isUndelivered, name, resourceVersion, sha256, uid } = revision;
    const patch = buildAnnotationPatch(revision, { [ANNOTATION_UNDELIVERED]: 'true' });
    try {
      if (!past.has(sha256.slice(0, 8)))
        await client.delete(CONTROLLER_REVISIONS, { namespace, name }, { uid, resourceVersion, signal });
      else if (!isUndelivered)
        await client.mergePatch(CONTROLLER_REVISIONS, { namespace, name }, patch, { signal });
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
  // Ignore prefixes shorter than a short hash. Someone else could have set them, and they would match many revisions.
  const digests = inUse.filter(({ length }) => length >= 8);
  const isUsed = (sha256: string) => digests.some((digest) => sha256.startsWith(digest));
  return revisions
    .filter(({ sha256 }) => sha256 !== '' && !isUsed(sha256))
    .sort((a, b) => b.createdMs - a.createdMs || a.name.localeCompare(b.name))
    .slice(limit);
}
