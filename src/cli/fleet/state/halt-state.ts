import { CLUSTER_AUDIT_POLICIES, CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { ANNOTATION_FAILURE, ANNOTATION_CANARY, revisionName } from '../../../api/names.ts';
import { OTHER_NAMESPACE, type Halt, type StoredRevision } from '../../../operator/plan/objects/revision.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { isBrokenBy, readRolloutRecord } from '../../../operator/plan/facts/record.ts';
import { findHalt } from '../../../operator/plan/order/summary.ts';
import {
  formatChangeNowCommand,
  formatUndoCommand,
} from '../../../operator/plan/reports/cluster/commands.ts';
import { announceEtcdStep } from '../../../operator/plan/reports/cluster/recovery-advice.ts';
import type { ClusterState } from './cluster-state.ts';
import { chooseRecovery, listFailed } from './recovery.ts';
import type { NamespacedName } from '../read/follow.ts';
import { MAX_NAMES } from '../names.ts';
import type { Fleet } from '../read/read-fleet.ts';
import { createChooser, isStored, isUnedited } from './previous-revision.ts';

/** A halted rollout, as printed by `-o json`. */
export interface HaltState {
  hash: string;
  /** Null if the halt was recorded by operator version 0.1.0, which did not store a timestamp. */
  since: string | null;
  /** The policies whose current content matches the halted revision. An immutable policy outlasts a revert, so it must be referenced. */
  policies: readonly NamespacedName[];
  /** The cluster that the revision broke. Null if its namespace was deleted or not read, so that only a copy of the halt was found. */
  broke: (NamespacedName & { error: string }) | null;
  /** `repair` if the broken cluster still has the revision, `changeNow` if another cluster is waiting for it, otherwise `removal`. */
  endsBy: 'repair' | 'changeNow' | 'removal';
  /** The command that ends the halt. Null if `endsBy` is `repair`. */
  command: string | null;
  /** The commands that undo the edit in each policy whose previous revision is known, broken clusters first. Empty if a revert would help no cluster. */
  revertCommands: readonly string[];
  /** Set if a revert will wait for the removal of an etcd member from the broken cluster. */
  etcdStep?: string;
}

/** Lists the active halts, sorted by hash. Returns null if the user is not allowed to read ControllerRevisions. */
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

/** Groups halts by timestamp, since a copy keeps the original's timestamp. `--rollout-scope=namespace` allows several originals. */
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
  const isImmutable = fleet.cache.crd(CLUSTER_AUDIT_POLICIES)?.isSpecImmutable === true;
  return {
    hash,
    since: sinceMs === undefined ? null : new Date(sinceMs).toISOString(),
    policies: fleet.cache.policies
      .byIndex('hash', hash)
      .filter(({ key }) => !isImmutable || fleet.cache.deployments.byIndex('policy', key).length > 0)
      .sort((a, b) => a.key.localeCompare(b.key))
      .map((policy) => ({ namespace: policy.namespace, name: policy.name })),
    broke: cluster === OTHER_NAMESPACE ? null : { namespace, name: cluster, error },
    ...(await findRemedy(fleet, clusters, sha256, halt)),
    revertCommands: isImmutable ? [] : listRevertCommands(fleet, clusters, hash),
  };
}

/** With `--to`, running a command twice does not go back another step. */
function listRevertCommands(fleet: Fleet, clusters: readonly ClusterState[], hash: string): string[] {
  if (chooseRecovery(clusters.filter(({ policy }) => policy?.hash === hash)) !== 'revert') return [];
  const shown = new Set(clusters.map(({ namespace, policy }) => `${namespace}/${policy?.name ?? ''}`));
  const policies = fleet.cache.policies.byIndex('hash', hash).map((policy) => ({ ...policy, fleet }));
  const broken = new Set(
    listFailed(clusters).map(({ namespace, policy }) => `${namespace}/${policy?.name ?? ''}`),
  );
  return [...Map.groupBy(policies, ({ name }) => name).values()]
    .flatMap((copies) => {
      const findPrevious = createChooser(copies, hash);
      const reverts = copies.flatMap((policy) => {
        const [previous, other] = findPrevious(policy).keys();
        if (!shown.has(policy.key) || previous === undefined || other !== undefined) return [];
        if (isUnedited(policy, hash) || !isStored(policy, previous)) return [];
        const command = formatUndoCommand(policy).slice(1, -1);
        return { command, previous, hasBrokenCluster: broken.has(policy.key) };
      });
      return mergeReverts(reverts);
    })
    .sort(
      (a, b) => Number(b.hasBrokenCluster) - Number(a.hasBrokenCluster) || (a.command < b.command ? -1 : 1),
    )
    .map(({ command, previous }) => `${command} --to ${previous}`);
}

interface Revert {
  command: string;
  previous: string;
  hasBrokenCluster: boolean;
}

/** Many copies that return to the same revision need only one command. With -A, its namespace selects the revision to undo. */
function mergeReverts(reverts: Revert[]): Revert[] {
  const [first] = reverts.toSorted((a, b) => Number(b.hasBrokenCluster) - Number(a.hasBrokenCluster));
  const isMerged =
    reverts.length > MAX_NAMES && reverts.every(({ previous }) => previous === first?.previous);
  return first && isMerged ? [{ ...first, command: `${first.command} -A` }] : reverts;
}

async function findRemedy(
  fleet: Fleet,
  clusters: readonly ClusterState[],
  sha256: string,
  halt: Halt,
): Promise<Pick<HaltState, 'endsBy' | 'command' | 'etcdStep'>> {
  const hash = sha256.slice(0, 8);
  const [broken] = await fleet.observe([`${halt.namespace}/${halt.cluster}`]);
  const record = broken && isBrokenBy(broken, halt) ? readRolloutRecord(broken) : undefined;
  const etcdStep = broken && announceEtcdStep(deriveFacts(broken));
  if (record?.hash === hash && !record.isDisplaced)
    return { endsBy: 'repair', command: null, ...(etcdStep && { etcdStep }) };
  const waiting = clusters.find(({ policy, state }) => state === 'ChangeHalted' && policy?.hash === hash);
  const deployment = waiting && fleet.cache.deployments.get(`${waiting.namespace}/${waiting.name}`);
  if (deployment)
    return { endsBy: 'changeNow', command: formatChangeNowCommand(deployment, hash).slice(1, -1) };
  return { endsBy: 'removal', command: formatRemovalCommand(fleet, sha256, halt) };
}

/**
 * The command keeps the broke-at annotation, which ends the halt both here and in the namespaces that it was copied to. The command also
 * removes the canary annotation. Otherwise, deleting the broken cluster would leave the other clusters waiting with `CanaryDeleted`.
 */
function formatRemovalCommand({ cache }: Fleet, sha256: string, { cluster, namespace }: Halt): string {
  const name = revisionName(sha256);
  const isCanary = cache.revisions.get(`${namespace}/${name}`)?.canary?.key === `${namespace}/${cluster}`;
  return `kubectl annotate controllerrevision -n ${namespace} ${name} ${ANNOTATION_FAILURE}-${isCanary ? ` ${ANNOTATION_CANARY}-` : ''}`;
}
