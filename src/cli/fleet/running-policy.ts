import { getString } from '../../api/json.ts';
import { CONFIG_MAPS, CONTROLLER_REVISIONS, type Resource } from '../../api/kinds.ts';
import { POLICY_KEY } from '../../api/names.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import {
  describeMissingBackend,
  getReportedNodes,
  checkPolicyMounted,
  VISIBILITY,
  determineVisibility,
} from '../../operator/plan/state/control-plane.ts';
import { isFinished, NO_POLICY, type RolloutEntry } from '../../operator/plan/objects/changes.ts';
import type { Observed } from '../../operator/plan/types.ts';
import { readPolicyFile } from '../../policy/content.ts';
import { sha256Hex } from '../../policy/hash.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import type { ClusterState } from '../../operator/plan/status/cluster-state.ts';
import type { Fleet } from './read-fleet.ts';
import { formatState } from '../../operator/plan/status/state-names.ts';
import { CONTROL_PLANE_UNREADABLE } from '../../operator/plan/status/unread-control-plane.ts';

/** The policy that the API servers of a cluster run, which need not be the one that the cluster names. */
export interface RunningPolicy {
  /**
   * - `confirmed`: every node runs one of `hashes`
   * - `unconfirmed`: Flux has applied them, but the nodes cannot be seen
   * - `unknown`: a node may run another policy, or none
   * - `none`: the cluster has been given no policy
   * - `noLog`: it reads a policy, but its API servers write the events nowhere
   */
  evidence: 'confirmed' | 'unconfirmed' | 'unknown' | 'none' | 'noLog';
  /** The newest first. During a rollout there are several. */
  hashes: string[];
  /** When the operator saw the newest on all nodes (RFC 3339). */
  since: string | null;
  /** Empty if all nodes run the policy that the cluster names. */
  note: string;
}

/** The control plane as this user sees it now. The rollout record does not follow later changes by others. */
export interface NodeStatus {
  nodes: 'current' | 'outdated' | 'unseen';
  hasLog: boolean;
  /** Whether it reads the file of a revision. */
  reads: (hash: string) => boolean;
}

function readNodeStatus(observed: Observed | undefined): NodeStatus {
  const nodes =
    observed && determineVisibility(observed) === VISIBILITY.policy ? getReportedNodes(observed) : undefined;
  return {
    nodes: nodes === undefined ? 'unseen' : nodes.hasOutdated ? 'outdated' : 'current',
    hasLog: observed === undefined || describeMissingBackend(observed) === undefined,
    reads: (hash) => observed !== undefined && checkPolicyMounted(observed, hash) === 'reads',
  };
}

/**
 * Decides which revisions a cluster runs. Pure.
 * @param recorded the newest entry of the rollout record, as it is stored
 */
export function determineRunningPolicy(
  cluster: ClusterState,
  status: NodeStatus,
  recorded?: RolloutEntry,
): RunningPolicy {
  const { changes, configMap, consumed, delivered, helmRelease, mode, policy, rolledOut } = cluster;
  const state = formatState(cluster.state);
  const running = (
    evidence: RunningPolicy['evidence'],
    note: string,
    hashes: string[] = [],
  ): RunningPolicy => ({
    evidence,
    hashes,
    since: null,
    note,
  });
  const hash = helmRelease?.hash ?? null;
  if (policy !== null && helmRelease === null) return running('unknown', 'its HelmRelease was not found');
  if (hash === null)
    return running('none', policy === null ? '' : `policy ${policy.name} is not delivered (${state})`);
  if (consumed === null) return running('unknown', 'its policy does not come from a ClusterAuditPolicy');
  // Until Flux has applied the values, the control plane reads the previous revision.
  const isBehind = changes[0]?.state === 'rolling' && status.reads(changes[1]?.hash ?? NO_POLICY);
  if (consumed === 'no' && !isBehind)
    return running('unknown', 'its control plane does not read the delivered policy');
  if (!status.hasLog || state === 'NothingRecorded')
    return running('noLog', 'its API servers have neither a log file nor an audit webhook', [hash]);
  if (configMap?.hash !== hash || changes[0]?.hash !== hash)
    return running('unknown', 'its ConfigMap and its HelmRelease values disagree');
  if (policy === null) return running('none', `its policy is being removed (${state})`);
  // Until a rollout has finished, a node may run any revision since the last one that did.
  const last = changes.findIndex((change) => isFinished(change.state));
  const hashes = [...new Set(changes.slice(0, last < 0 ? undefined : last + 1).map((each) => each.hash))];
  const policies = hashes.filter((each) => each !== NO_POLICY);
  if (last < 0 || policies.length < hashes.length)
    return running('unknown', `not all nodes are known to have a policy yet (${state})`, policies);
  if (state === CONTROL_PLANE_UNREADABLE.state)
    return running(
      'unknown',
      'you cannot read its control plane, and the operator has not confirmed it',
      hashes,
    );
  if (consumed === 'unknown' || status.nodes === 'unseen' || changes[last]?.state !== 'done')
    return running('unconfirmed', 'the policy on its nodes cannot be seen (run verify)', hashes);
  if (rolledOut !== 'yes') return running('confirmed', `its rollout has not finished (${state})`, hashes);
  if (status.nodes === 'outdated')
    return running('unknown', 'not all its nodes have the current spec of the control plane', hashes);
  // Beside KCM, the operator misses the rollouts that happen while it is down, so an entry may be that of an earlier one.
  const isRecorded = mode === 'writer' && recorded?.hash === hash && recorded.state === 'done';
  const note =
    delivered === true
      ? ''
      : `on the previous revision (${state === 'ChangeHalted' ? 'rollout halted' : state})`;
  return {
    ...running('confirmed', note, hashes),
    since: isRecorded ? new Date(recorded.sinceMs).toISOString() : null,
  };
}

export interface Revision {
  hash: string;
  /** The ClusterAuditPolicy that it came from, if that is known. */
  name: string | null;
  /** Undefined if the revision cannot be read. */
  policy: AuditPolicy | undefined;
}

export interface RunningCluster extends Omit<RunningPolicy, 'hashes'> {
  namespace: string;
  name: string;
  revisions: readonly Revision[];
}

/** Reads the revisions that each cluster runs: from a policy with the same bytes, from its ConfigMap, or from the stored copy. */
export async function readRunningPolicies(
  fleet: Fleet,
  states: readonly ClusterState[],
): Promise<RunningCluster[]> {
  const { cache, session } = fleet;
  const bySha256 = new Map(
    cache.policies
      .list()
      .flatMap(({ content: { accepted } }) =>
        accepted ? [[accepted.sha256, accepted.policy] as const] : [],
      ),
  );
  const read = async (kind: Resource, source?: { namespace: string; name: string; sha256?: string }) => {
    if (source?.sha256 === undefined) return undefined;
    if (bySha256.has(source.sha256)) return bySha256.get(source.sha256);
    const raw = await session.client.find(kind, source).catch((error: unknown) => {
      if (!isKubeError(error, 'Forbidden')) throw error;
    });
    const text = getString(raw, 'data', POLICY_KEY) ?? '';
    if (sha256Hex(text) !== source.sha256) return undefined;
    const { accepted, running } = readPolicyFile(text);
    const policy = accepted?.policy ?? running;
    if (policy) bySha256.set(source.sha256, policy);
    return policy;
  };
  const clusters: RunningCluster[] = [];
  const keys = states.map((each) => `${each.namespace}/${each.name}`);
  const observedByKey = new Map(
    (await fleet.observe(keys, { withNodes: true })).map((each) => [each.deployment.key, each]),
  );
  for (const state of states) {
    const { namespace, name } = state;
    const observed = observedByKey.get(`${namespace}/${name}`);
    const configMap = observed?.configMap;
    const { hashes, ...running } = determineRunningPolicy(
      state,
      readNodeStatus(observed),
      configMap?.changes[0],
    );
    const revisions: Revision[] = [];
    for (const hash of hashes) {
      const isNewest = hash === state.configMap?.hash;
      const copy = cache.revisions
        .byIndex('namespace', namespace)
        .find(({ sha256 }) => sha256.startsWith(hash));
      const policy = await (isNewest ? read(CONFIG_MAPS, configMap) : read(CONTROLLER_REVISIONS, copy));
      const origin = hash === state.policy?.hash ? state.policy.name : isNewest ? configMap?.policy : null;
      revisions.push({ hash, name: origin ?? null, policy });
    }
    clusters.push({ namespace, name, ...running, revisions });
  }
  return clusters;
}
