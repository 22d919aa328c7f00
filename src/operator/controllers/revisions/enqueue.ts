import type { PolicyConfigMap } from '../../plan/objects/config-map.ts';
import { isAnnotated } from '../../plan/objects/revision.ts';
import type { WorkQueue } from '../../../framework/runtime/workqueue.ts';
import type { ClusterStore } from '../cluster-store.ts';

const GC_DEBOUNCE_MS = 5_000;

/** Enqueues a namespace for garbage collection when a revision is added to it, or when one of its revisions may have become unused. */
export function enqueueRevisions(cache: ClusterStore, namespaces: WorkQueue, until: AbortSignal): void {
  const add = ({ namespace }: { namespace: string }): void =>
    namespaces.addAfter(namespace, cache.scaleDelay(GC_DEBOUNCE_MS));
  const addAnnotated = (hash: string): void =>
    cache.revisions.byIndex('annotatedWithHash', hash).forEach(add);
  cache.revisions.follow(({ before, after }) => {
    if (after !== undefined && (before === undefined || isAnnotated(before))) add(after);
    if (after === undefined && before?.history) add(before);
    if (before?.halt !== undefined && after?.halt === undefined) addAnnotated(before.sha256.slice(0, 8));
  }, until);
  cache.policies.follow(({ before, after }) => {
    const hash = before?.content.accepted?.hash;
    if (before === undefined || hash === undefined || hash === after?.content.accepted?.hash) return;
    add(before);
    addAnnotated(hash);
  }, until);
  cache.configMaps.follow(({ before, after }) => {
    if (before !== undefined && (after === undefined || fingerprintUsage(before) !== fingerprintUsage(after)))
      add(before);
  }, until);
  cache.targets.follow(({ before, after }) => {
    if (before?.policyRef === undefined) return;
    // Without Cluster API, only the HelmRelease shows that a rollout has finished.
    if (before.policyRef.hash !== after?.policyRef?.hash || (after?.settled && !before.settled)) add(before);
  }, until);
}

function fingerprintUsage({ annotatedSha256, changes, sha256, verified }: PolicyConfigMap): string {
  return [annotatedSha256, sha256, verified, changes[0]?.phase].join();
}
