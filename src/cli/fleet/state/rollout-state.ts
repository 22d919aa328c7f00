import type { ClusterState } from './cluster-state.ts';
import { FAILED_STATE } from './state-names.ts';

/** The rollout progress of one policy, as printed by `-o json`. */
export interface RolloutState {
  namespace: string;
  policy: string;
  /** Null while the policy is missing or invalid. */
  hash: string | null;
  /** The number of clusters that reference the policy. `done` counts those that have finished the rollout. */
  clusters: number;
  done: number;
  /**
   * The earliest wave that is still rolling out or soaking, falling back to the earliest unfinished wave. Null if all clusters are done.
   */
  wave: number | null;
  lastWave: number | null;
  /** The clusters that block the others or need manual action, most severe first. */
  heldUpBy: readonly { cluster: string; state: string }[];
}

const HALTED = 'ChangeHalted';
const SOAKING = 'soaks';
const STUCK = 'stuck';
const ROLLING_STATES = ['RollingOut', 'RollInProgress'];
/** Clusters in these states proceed automatically once other clusters have finished. */
const QUEUED_STATES = ['ChangeQueued', 'Pending'];

export function listRollouts(clusters: readonly ClusterState[]): RolloutState[] {
  return groupByPolicy(clusters).flatMap((group) => summarizeRollout(group) ?? []);
}

function summarizeRollout(group: readonly ClusterState[]): RolloutState | undefined {
  const { namespace = '', policy = null } = group[0] ?? {};
  if (policy === null) return undefined;
  const done = group.filter(({ ok }) => ok).length;
  // Once every cluster is done, any remaining soak time no longer delays anything.
  const open = done === group.length ? [] : group.filter(({ ok, soaksUntil }) => !ok || soaksUntil !== null);
  const active = open.filter((cluster) =>
    [
      ...ROLLING_STATES,
      ...QUEUED_STATES,
      'CanaryDeleted',
      'TestAbandoned',
      'InvalidWindow',
      'OutsideWindow',
      SOAKING,
    ].includes(getRolloutStatus(cluster)),
  );
  const waves = (active.length > 0 ? active : open).map(({ wave }) => wave);
  return {
    namespace,
    policy: policy.name,
    hash: policy.hash,
    clusters: group.length,
    done,
    wave: open.length === 0 ? null : Math.min(...waves),
    lastWave: open.length === 0 ? null : Math.max(...group.map(({ wave }) => wave)),
    heldUpBy: listBlockers(open),
  };
}

function getRolloutStatus({ changes: [last], ok, state }: ClusterState): string {
  if (ok) return SOAKING;
  return last?.state === STUCK && ROLLING_STATES.includes(state) ? STUCK : state;
}

function listBlockers(open: readonly ClusterState[]): RolloutState['heldUpBy'] {
  const hasBroken = open.some(({ state }) => state === FAILED_STATE);
  // Halted clusters wait for the cluster whose rollout failed. If that cluster is not in this group, they need manual action.
  const waitsForOthers = ({ state }: ClusterState) =>
    state === HALTED ? hasBroken : QUEUED_STATES.includes(state);
  return open
    .filter((cluster) => !waitsForOthers(cluster))
    .map((cluster) => ({ cluster: cluster.name, state: getRolloutStatus(cluster) }))
    .toSorted((a, b) => rank(a.state) - rank(b.state));
}

/** Failures come first, then clusters that need manual action, then clusters that will finish on their own. */
function rank(state: string): number {
  return state === FAILED_STATE ? 0 : [...ROLLING_STATES, SOAKING, 'OutsideWindow'].indexOf(state) + 2;
}

function groupByPolicy(clusters: readonly ClusterState[]): ClusterState[][] {
  const groups = Map.groupBy(clusters, ({ namespace, policy }) =>
    policy === null ? `${namespace}/~` : `${namespace}/${policy.name}`,
  );
  // "~" cannot occur in an object name and sorts after every valid name.
  return [...groups].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
}
