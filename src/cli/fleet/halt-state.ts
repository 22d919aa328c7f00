import { CONTROLLER_REVISIONS } from '../../api/kinds.ts';
import { ANNOTATION_BROKE, ANNOTATION_CANARY, revisionName } from '../../api/names.ts';
import { OTHER_NAMESPACE, type Halt, type StoredRevision } from '../../operator/plan/objects/revision.ts';
import { formatChangeNowCommand } from '../../operator/plan/rollout/commands.ts';
import { isBrokenBy, readRolloutRecord } from '../../operator/plan/state/record.ts';
import { findHalt } from '../../operator/plan/rollout/summary.ts';
import type { ClusterState } from '../../operator/plan/status/cluster-state.ts';
import type { NamespacedName } from './follow.ts';
import type { Fleet } from './read-fleet.ts';

/** A halt that is in effect; the shape of `-o json`. */
export interface HaltState {
  hash: string;
  /** Null for a halt of version 0.1.0. */
  since: string | null;
  /** The policies that currently render the revision. */
  policies: readonly NamespacedName[];
  /** Null if only a copy was read: the namespace of the broken cluster is deleted, or was not read. */
  broke: (NamespacedName & { error: string }) | null;
  /** `repair` while the broken cluster has the revision, `changeNow` if another cluster waits for it, otherwise `removal`. */
  endsBy: 'repair' | 'changeNow' | 'removal';
  /** Null for `repair`. */
  command: string | null;
}

/**
 * Lists the halts of the namespaces that were read, by hash; null if the user may not read ControllerRevisions.
 * @param clusters the clusters that are shown
 */
export async function listHalts(
  fleet: Fleet,
  clusters: readonly ClusterState[],
): Promise<HaltState[] | null> {
  if (fleet.unreadable.includes(CONTROLLER_REVISIONS.plural)) return null;
  const revisions = fleet.cache.revisions
    .list()
    .filter(({ sha256 }) => sha256 !== '')
    .sort((a, b) => a.sha256.localeCompare(b.sha256) || a.key.localeCompare(b.key));
  const halts = [...Map.groupBy(revisions, ({ sha256 }) => sha256)].flatMap(([sha256, copies]) =>
    findHalts(copies).map((halt) => describeHalt(fleet, clusters, sha256, halt)),
  );
  return Promise.all(halts);
}

/** A copy has the time of its original. With `--rollout-scope=namespace`, one revision can have several originals. */
function findHalts(copies: readonly StoredRevision[]): Halt[] {
  const ends = copies.filter(({ haltEndedMs }) => haltEndedMs !== undefined);
  const byTime = Map.groupBy(copies, ({ halt }) => halt?.sinceMs);
  return [...byTime.values()].flatMap(
    (group) => findHalt([...group, ...ends], { rolloutScope: 'fleet' }).halt ?? [],
  );
}

async function describeHalt(
  fleet: Fleet,
  clusters: readonly ClusterState[],
  sha256: string,
  halt: Halt,
): Promise<HaltState> {
  const { cluster, error, namespace, sinceMs } = halt;
  const hash = sha256.slice(0, 8);
  return {
    hash,
    since: sinceMs === undefined ? null : new Date(sinceMs).toISOString(),
    policies: fleet.cache.policies
      .byIndex('hash', hash)
      .sort((a, b) => a.key.localeCompare(b.key))
      .map((policy) => ({ namespace: policy.namespace, name: policy.name })),
    broke: cluster === OTHER_NAMESPACE ? null : { namespace, name: cluster, error },
    ...(await findRemedy(fleet, clusters, sha256, halt)),
  };
}

async function findRemedy(
  fleet: Fleet,
  clusters: readonly ClusterState[],
  sha256: string,
  halt: Halt,
): Promise<Pick<HaltState, 'endsBy' | 'command'>> {
  const hash = sha256.slice(0, 8);
  const [broken] = await fleet.observe([`${halt.namespace}/${halt.cluster}`]);
  const record = broken && isBrokenBy(broken, halt) ? readRolloutRecord(broken) : undefined;
  if (record?.hash === hash && !record.isDisplaced) return { endsBy: 'repair', command: null };
  const waiting = clusters.find(({ policy, state }) => state === 'ChangeHalted' && policy?.hash === hash);
  const deployment = waiting && fleet.cache.deployments.get(`${waiting.namespace}/${waiting.name}`);
  if (deployment)
    return { endsBy: 'changeNow', command: formatChangeNowCommand(deployment, hash).slice(1, -1) };
  return { endsBy: 'removal', command: formatRemovalCommand(fleet, sha256, halt) };
}

/**
 * The remaining annotation broke-at marks the end of the halt, also for its copies in other namespaces. The broken cluster must also
 * give up its place as the canary: if it is deleted, the other clusters would wait with `CanaryDeleted` instead.
 */
function formatRemovalCommand({ cache }: Fleet, sha256: string, { cluster, namespace }: Halt): string {
  const name = revisionName(sha256);
  const isCanary = cache.revisions.get(`${namespace}/${name}`)?.canary?.key === `${namespace}/${cluster}`;
  return `kubectl annotate controllerrevision -n ${namespace} ${name} ${ANNOTATION_BROKE}-${isCanary ? ` ${ANNOTATION_CANARY}-` : ''}`;
}
