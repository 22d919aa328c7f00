import { CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { ANNOTATION_HISTORY, historyName, isObjectName, revisionName } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import { isObserver } from '../../plan/facts/deployed-state.ts';
import { extendHistory, suspendHistory } from '../../plan/facts/history.ts';
import { formatHistory, parseHistory } from '../../plan/objects/history.ts';
import { readStoredRevision, type StoredRevision } from '../../plan/objects/revision.ts';
import type { Observed, PlanSettings } from '../../plan/types.ts';
import { buildHistory } from '../../plan/writes/history.ts';
import { buildRevision } from '../../plan/writes/manifests.ts';
import type { ClusterStore } from '../cluster-store.ts';
import type { ControllerMemory } from '../cluster/memory.ts';
import { observe } from '../cluster/observe.ts';

interface Options {
  client: KubeClient;
  cache: ClusterStore;
  clock: Clock;
  settings: PlanSettings;
  memory: ControllerMemory;
}

/** Brings a cluster's history up to date. No rollout waits for this write, and the planner never reads its result. */
export async function recordHistory(options: Options, key: string, signal: AbortSignal): Promise<void> {
  const observed = observe(options.cache, key, options.clock.now());
  if (observed === undefined) await recordAbsence(options, key, signal);
  else if (!observed.deployment.deleting) await recordState(options, observed, signal);
}

async function recordState(options: Options, observed: Observed, signal: AbortSignal): Promise<void> {
  const { cache, client, memory, settings } = options;
  const { key, namespace, uid } = observed.deployment;
  const firstSeenMs = (memory.get(key).firstSeenMs ??= observed.now);
  const target = { namespace, name: historyName(observed.deployment.name) };
  const stored = cache.revisions.get(`${namespace}/${target.name}`);
  if (stored === undefined && !canBegin(observed)) return;
  const before = parseHistory(stored?.history?.text);
  const fromMs = Math.max(firstSeenMs, cache.unreachableUntil ?? 0) - 1000;
  const history = extendHistory(before, observed, { fromMs, untilMs: fromMs + settings.pollIntervalMs });
  if ((history === before && !isOwnerMissing(stored, uid)) || !isObjectName(target.name)) return;
  const body = buildHistory(observed, history, stored);
  const method = stored ? 'mergePatch' : 'create';
  if (isObserver(observed)) await storeObservedRevision(options, observed, signal);
  const { sent, object } = await client[method](CONTROLLER_REVISIONS, target, body, { signal });
  if (sent) cache.revisions.upsert(readStoredRevision(object));
}

async function recordAbsence(
  { cache, client, clock }: Options,
  key: string,
  signal: AbortSignal,
): Promise<void> {
  const [namespace = '', cluster = ''] = key.split('/');
  const name = historyName(cluster);
  const stored = cache.revisions.get(`${namespace}/${name}`);
  const before = parseHistory(stored?.history?.text);
  const history = suspendHistory(before, clock.now());
  if (history === before) return;
  const annotations = { [ANNOTATION_HISTORY]: formatHistory(history) };
  const body = { metadata: { annotations, resourceVersion: stored?.resourceVersion } };
  const { sent, object } = await client.mergePatch(CONTROLLER_REVISIONS, { namespace, name }, body, {
    signal,
  });
  if (sent) cache.revisions.upsert(readStoredRevision(object));
}

function isOwnerMissing(stored: StoredRevision | undefined, uid: string): boolean {
  return stored?.history?.ownerUids.includes(uid) === false;
}

/** Velero restores a history before the target, and would skip one that exists. Only the report shows how far KCM's updates are. */
function canBegin(observed: Observed): boolean {
  return observed.target !== undefined && (observed.report !== undefined || !isObserver(observed));
}

/** KCM keeps no copy of a policy that a user deletes later. */
async function storeObservedRevision(
  { cache, client }: Options,
  { deployment: { namespace }, storedRevisions, target }: Observed,
  signal: AbortSignal,
): Promise<void> {
  const policy = cache.policies
    .byIndex('hash', target?.policyRef?.hash ?? '')
    .find((each) => each.namespace === namespace);
  const revision = policy?.content.accepted;
  if (revision === undefined || storedRevisions.includes(revision.sha256)) return;
  const body = buildRevision(namespace, revision.sha256, revision.yaml, { isBesideKcm: true });
  await client
    .create(CONTROLLER_REVISIONS, { namespace, name: revisionName(revision.sha256) }, body, { signal })
    .catch((error: unknown) => {
      if (!isKubeError(error, 'AlreadyExists')) throw error;
    });
}
