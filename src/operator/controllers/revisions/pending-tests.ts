import { CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { ANNOTATION_PENDING_TESTS, ANNOTATION_UNDELIVERED, revisionName } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { buildAnnotationPatch, buildRevision } from '../../plan/writes/manifests.ts';
import { readStoredRevision, type StoredRevision } from '../../plan/objects/revision.ts';
import { formatPendingTests } from '../../plan/objects/pending-tests.ts';
import type { ClusterStore } from '../cluster-store.ts';
import type { PendingTestsLedger } from '../cluster/pending-tests-ledger.ts';

interface Options {
  client: KubeClient;
  cache: ClusterStore;
  pendingTests: PendingTestsLedger;
}

/** Ends the pending tests that a namespace no longer waits for, and stores the others on its ControllerRevisions. */
export async function storePendingTests(
  options: Options,
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  const { cache, pendingTests } = options;
  for (const hash of pendingTests.listHashes(namespace)) {
    if (!mayBeAwaited(cache, namespace, hash)) pendingTests.set(namespace, hash, undefined);
    const text = formatPendingTests(pendingTests.find(namespace, hash));
    if (text !== formatPendingTests(findRevision(cache, namespace, hash)?.pendingTests))
      await writePendingTests(options, { namespace, hash, text }, signal);
    else if (text === undefined) pendingTests.forget(namespace, hash);
  }
}

/** A missing or invalid policy may return with the same revision, as after a typo or a forced sync. */
function mayBeAwaited(
  { deployments, policies, targets }: ClusterStore,
  namespace: string,
  hash: string,
): boolean {
  return deployments.byIndex('namespace', namespace).some(({ auditPolicy, key }) => {
    if (auditPolicy === undefined || targets.get(key)?.policyRef?.hash === hash) return false;
    return (policies.get(`${namespace}/${auditPolicy}`)?.content.accepted?.hash ?? hash) === hash;
  });
}

function findRevision(
  { revisions }: ClusterStore,
  namespace: string,
  hash: string,
): StoredRevision | undefined {
  return revisions.byIndex('namespace', namespace).find(({ sha256 }) => sha256.startsWith(hash));
}

/** A namespace that is still waiting may not have stored the revision yet. */
async function writePendingTests(
  options: Options,
  { namespace, hash, text }: { namespace: string; hash: string; text: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  const { cache, client } = options;
  const annotations = { [ANNOTATION_PENDING_TESTS]: text ?? null };
  const revision = findRevision(cache, namespace, hash);
  const policy = cache.policies
    .byIndex('namespace', namespace)
    .find(({ content }) => content.accepted?.hash === hash)?.content.accepted;
  const written = revision
    ? await client.mergePatch(CONTROLLER_REVISIONS, revision, buildAnnotationPatch(revision, annotations), {
        signal,
      })
    : policy &&
      (await client.create(
        CONTROLLER_REVISIONS,
        { namespace, name: revisionName(policy.sha256) },
        buildRevision(namespace, policy.sha256, policy.yaml, {
          annotations: { ...annotations, [ANNOTATION_UNDELIVERED]: 'true' },
          isBesideKcm: cache.kcmPresent,
        }),
        { signal },
      ));
  if (written?.sent) cache.revisions.upsert(readStoredRevision(written.object));
}
