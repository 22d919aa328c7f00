import { parseConfigMapName } from '../../../api/names.ts';
import { VISIBILITY, determineVisibility } from '../../plan/state/control-plane.ts';
import { isFinished } from '../../plan/objects/changes.ts';
import type { StoredRevision } from '../../plan/objects/revision.ts';
import { readRolloutRecord } from '../../plan/state/record.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { observe } from '../cluster/observe.ts';

/** Lists the digests and short hashes of the revisions that objects in a namespace reference. */
export function listReferencedDigests(cache: ClusterStore, namespace: string): string[] {
  const configMaps = cache.configMaps.byIndex('namespace', namespace);
  const digests = new Set([
    ...cache.helmReleases.byIndex('namespace', namespace).map(({ policyRef }) => policyRef?.hash),
    ...configMaps.map(({ sha256 }) => sha256),
    // This revision proves that a ConfigMap awaiting deletion belongs to the operator, even if another writer has edited it.
    ...configMaps.map(({ annotatedSha256 }) => annotatedSha256),
    ...cache.policies.byIndex('namespace', namespace).map(({ content }) => content.accepted?.sha256),
  ]);
  return [...digests].filter((digest) => digest !== undefined);
}

/** Lists the short hashes of the revisions that unfinished rollouts are replacing. A revert would need their content. */
export function listRevertTargets(cache: ClusterStore, namespace: string): string[] {
  const hashes = cache.configMaps.byIndex('namespace', namespace).flatMap(({ key }) => {
    // The rollout record does not depend on the current time.
    const observed = observe(cache, parseConfigMapName(key) ?? '', Infinity);
    const record = observed && readRolloutRecord(observed);
    if (observed === undefined || record === undefined) return [];
    // A rollout that finished without being verified is reopened if the provider later reports that it is incomplete.
    const isFinal =
      record.isVerified || (isFinished(record.state) && determineVisibility(observed) < VISIBILITY.policy);
    return isFinal ? [] : (record.earlier.find(({ state }) => isFinished(state))?.hash ?? []);
  });
  return [...new Set(hashes)];
}

/** Reports whether deleting a revision would lift a halt, reinstate a lifted halt or drop a canary, all of which affect every namespace. */
export function hasActiveAnnotation(
  cache: ClusterStore,
  { canary, halt, haltEndedMs, sha256 }: StoredRevision,
): boolean {
  const hash = sha256.slice(0, 8);
  return (
    halt !== undefined ||
    (haltEndedMs !== undefined &&
      cache.revisions.byIndex('annotatedWithHash', hash).some((copy) => copy.halt !== undefined)) ||
    (canary !== undefined && cache.policies.byIndex('hash', hash).length > 0)
  );
}
