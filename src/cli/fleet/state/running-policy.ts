import { getString } from '../../../api/json.ts';
import { CONFIG_MAPS, CONTROLLER_REVISIONS, type Resource } from '../../../api/kinds.ts';
import { POLICY_KEY, revisionName } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { NO_POLICY, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import { checkPolicyMounted, deriveControlPlaneState } from '../../../operator/plan/facts/control-plane.ts';
import { findRunningRevisions } from '../../../operator/plan/facts/running-revisions.ts';
import type { Evidence } from '../../../operator/plan/objects/history.ts';
import { listPeriods, readPeriods, type Period } from './periods.ts';
import { getStateTerms, getTargetState, type ClusterState } from './cluster-state.ts';
import { CONTROL_PLANE_UNREADABLE } from './reported-condition.ts';
import { formatState } from './state-names.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { readPolicyFile } from '../../../policy/content.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { Fleet } from '../read/read-fleet.ts';

/** The policy that a cluster's API servers are running, which may differ from the policy that the cluster references. */
export interface RunningPolicy {
  /** `unknown` also stands for an API server that is down. */
  evidence: Evidence;
  /** Sorted newest first. There is more than one hash during a rollout. */
  hashes: string[];
  /** The time (RFC 3339) at which the operator confirmed that all nodes were running the newest revision. */
  since: string | null;
  /** Empty if all nodes run the referenced policy. */
  note: string;
}

/** The current state of the control plane. The rollout-state annotation does not reflect later changes made by others. */
export interface NodeStatus {
  nodes: 'current' | 'outdated' | 'unseen';
  hasLog: boolean;
  isApiServerDown: boolean;
  /** Reports whether the control plane mounts the policy file with this hash. */
  reads: (hash: string) => boolean;
}

export function readNodeStatus(observed: Observed | undefined): NodeStatus {
  if (observed === undefined)
    return { nodes: 'unseen', hasLog: true, isApiServerDown: false, reads: () => false };
  const controlPlane = deriveControlPlaneState(observed);
  const nodes = controlPlane.reportsPolicy ? controlPlane.nodes : undefined;
  return {
    nodes: nodes === undefined ? 'unseen' : nodes.hasOutdated ? 'outdated' : 'current',
    hasLog: controlPlane.backendProblem === undefined,
    isApiServerDown: controlPlane.isApiServerDown,
    reads: (hash) => checkPolicyMounted(controlPlane, hash) === 'reads',
  };
}

const OUTDATED_NODES = 'not all its nodes have the current spec of the control plane';

/** Weakens the claim of a cluster's rollout record by what its objects show now. `recorded` is the latest entry in the cluster's stored rollout record. */
export function determineRunningPolicy(
  cluster: ClusterState,
  status: NodeStatus,
  recorded?: RolloutEntry,
): RunningPolicy {
  const { changes, configMap, consumed, delivered, mode, policy, rolledOut } = cluster;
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
  const target = getTargetState(cluster);
  const { kind, place } = getStateTerms(cluster);
  const hash = target?.hash ?? null;
  if (policy !== null && target === null) return running('unknown', 'it has no target');
  if (hash === null)
    return running('none', policy === null ? '' : `policy ${policy.name} is not delivered (${state})`);
  if (consumed === null) return running('unknown', 'its policy does not come from a ClusterAuditPolicy');
  // Until Flux has applied the Helm values, the control plane still uses the previous revision.
  const isBehind = changes[0]?.state === 'rolling' && status.reads(changes[1]?.hash ?? NO_POLICY);
  if (consumed === 'no' && !isBehind)
    return running('unknown', 'its control plane does not read the delivered policy');
  if (!status.hasLog || state === 'NothingRecorded')
    return running('noLog', 'its API servers have neither a log file nor an audit webhook', [hash]);
  if (configMap?.hash !== hash || changes[0]?.hash !== hash)
    return running('unknown', `its ConfigMap and its ${kind} ${place} disagree`);
  if (policy === null && state !== 'PolicyRequired')
    return running('none', `its policy is being removed (${state})`);
  const { evidence, finished, hashes } = findRunningRevisions(
    changes.map((each) => ({ ...each, phase: each.state })),
  );
  const policies = hashes.filter((each) => each !== NO_POLICY);
  if (status.isApiServerDown)
    return running('unknown', 'Cluster API reports that its API server is down', policies);
  if (finished === undefined || policies.length < hashes.length)
    return running('unknown', `not all nodes are known to have a policy yet (${state})`, policies);
  if (evidence === 'unknown') return running('unknown', OUTDATED_NODES, hashes);
  if (state === CONTROL_PLANE_UNREADABLE.state)
    return running(
      'unknown',
      'you cannot read its control plane, and the operator has not confirmed it',
      hashes,
    );
  if (consumed === 'unknown' || status.nodes === 'unseen' || evidence === 'unconfirmed')
    return running('unconfirmed', 'the policy on its nodes cannot be seen (run verify)', hashes);
  if (rolledOut !== 'yes') return running('confirmed', `its update has not finished (${state})`, hashes);
  if (status.nodes === 'outdated') return running('unknown', OUTDATED_NODES, hashes);
  // If KCM manages the cluster, a rollout can happen while the operator is down, so the stored entry may be for an earlier rollout.
  const isRecorded = mode === 'writer' && recorded?.hash === hash && recorded.phase === 'done';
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
  /** The ClusterAuditPolicy that produced the revision, if known. */
  name: string | null;
  /** Undefined if the revision cannot be read. */
  policy: AuditPolicy | undefined;
}

export interface RunningCluster extends Omit<RunningPolicy, 'hashes'> {
  namespace: string;
  name: string;
  revisions: readonly Revision[];
  /** The cluster's past, newest first. */
  periods: readonly { period: Period; revisions: readonly Revision[] }[];
}

/** Loads the revisions that each cluster is running, or has run. The content comes from a matching policy, the ConfigMap or a stored revision. */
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
    const load = async (all: readonly string[]) => {
      const revisions: Revision[] = [];
      for (const hash of all.filter((each) => each !== NO_POLICY)) {
        const isNewest = hash === state.configMap?.hash;
        const sha256 = cache.listStoredRevisions(namespace).find((stored) => stored.startsWith(hash));
        const copy = cache.revisions.get(`${namespace}/${revisionName(sha256 ?? '')}`);
        const policy = await (isNewest ? read(CONFIG_MAPS, configMap) : read(CONTROLLER_REVISIONS, copy));
        const origin = hash === state.policy?.hash ? state.policy.name : isNewest ? configMap?.policy : null;
        revisions.push({ hash, name: origin ?? null, policy });
      }
      return revisions;
    };
    const periods = [];
    for (const period of observed ? readPeriods(cache, observed) : listPeriods([], session.clock.now()))
      periods.push({ period, revisions: await load(period.hashes) });
    clusters.push({ namespace, name, ...running, revisions: await load(hashes), periods });
  }
  return clusters;
}
