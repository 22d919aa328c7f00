import type { Reason } from '../../../api/reasons.ts';
import type { Assessment } from '../assess.ts';
import { isFinished, type Phase, type RolloutEntry } from '../objects/changes.ts';
import { checkPolicyMounted, VISIBILITY, determineVisibility } from '../state/control-plane.ts';
import { findSoakEnd } from '../rollout/fleet.ts';
import { readStoredEntries } from '../state/record.ts';
import { findReportedCondition } from './reported-condition.ts';
import { findRunningRevision, UNKNOWN_REVISION, type RunningRevision } from './running-revision.ts';

/** A fact about a control plane; `unknown` when neither the user nor the operator has seen it. */
export type TriState = 'yes' | 'no' | 'unknown';

/** How far a policy has come in one cluster. All but the first are about the revision that the values name. */
export interface ControlPlaneFacts {
  /** ConfigMap and values have exactly the named policy; null when the cluster names none. */
  delivered: boolean | null;
  /** The control plane reads it; null when the values name none. */
  consumed: TriState | null;
  /** All nodes of the control plane run with it; null when the values name none. */
  rolledOut: TriState | null;
  /** Null if the cluster never had a policy. */
  running: RunningRevision | null;
  /** When the values got their reference, or beside KCM the time of its record entry (RFC 3339); null without a reference. */
  since: string | null;
  wave: number;
  /** Higher waves wait until then, although this cluster is done (RFC 3339). */
  soaksUntil: string | null;
  /** The last changes of its policy, the newest first, as the operator has recorded them. */
  changes: readonly PastChange[];
}

/** A revision, and how far it has come since a time (RFC 3339); `none` when the policy was removed. */
export interface PastChange {
  hash: string;
  state: Phase;
  since: string;
}

export const NO_FACTS: ControlPlaneFacts = {
  delivered: null,
  consumed: null,
  rolledOut: null,
  running: null,
  since: null,
  wave: 0,
  soaksUntil: null,
  changes: [],
};

/** Derives the facts from what was read here, and from what the operator has recorded. Pure. */
export function collectControlPlaneFacts(cluster: Assessment): ControlPlaneFacts {
  const { deployed, deployment, helmRelease, rollout } = cluster;
  const state = determinePhase(cluster);
  const changes = rollout.changes.map((entry, index) => (index === 0 ? { ...entry, state } : entry));
  const areNodesObservable = determineVisibility(cluster) === VISIBILITY.policy;
  const facts = {
    ...NO_FACTS,
    delivered: deployment.auditPolicy === undefined ? null : cluster.isDelivered,
    running: rollout.record?.isDisplaced
      ? UNKNOWN_REVISION
      : findRunningRevision(changes, { isVerified: rollout.isVerified, areNodesObservable }),
    since: helmRelease?.policyRef === undefined ? null : formatTimestamp(findSinceMs(cluster)),
    wave: deployment.wave,
    changes: changes.map(toPastChange),
  };
  if (deployed === undefined) return facts;
  const isConsumed = determineConsumed(cluster, deployed.hash);
  return {
    ...facts,
    ...(isConsumed === 'no' && isFinished(state) && { running: UNKNOWN_REVISION }),
    consumed: isConsumed,
    rolledOut: isConsumed === 'no' ? 'no' : determineRolledOut(state, cluster),
    soaksUntil: formatTimestamp(
      cluster.areValuesCurrent ? (findSoakEnd(cluster, cluster.rollout.record) ?? 0) : 0,
    ),
  };
}

export function toPastChange({ hash, state, sinceMs }: RolloutEntry): PastChange {
  return { hash, state, since: new Date(sinceMs).toISOString() };
}

/** KCM's field manager owns all values, so its time also moves with unrelated changes, such as `workersNumber`. */
function findSinceMs(cluster: Assessment): number {
  const [stored] = readStoredEntries(cluster);
  if (cluster.isObserver && stored !== undefined && stored.hash === cluster.deployed?.hash)
    return stored.sinceMs;
  return Math.max(0, ...(cluster.helmRelease?.policyRefOwners ?? []).map(({ timeMs }) => timeMs));
}

function formatTimestamp(ms: number): string | null {
  return ms === 0 ? null : new Date(ms).toISOString();
}

function determineConsumed(cluster: Assessment, hash: string): TriState {
  const reading = checkPolicyMounted(cluster, hash);
  if (reading !== 'unknown') return reading === 'reads' ? 'yes' : 'no';
  const { phase } = cluster.rollout;
  return phase === 'done' ? 'yes' : phase === 'notConsumed' ? 'no' : 'unknown';
}

/** Repeats the recorded phase while the operator reports a problem. */
function determinePhase(cluster: Assessment): Phase {
  const { isVerified, phase, record } = cluster.rollout;
  const reason = findReportedCondition(cluster)?.reason;
  if (record === undefined || isVerified || reason === undefined) return phase;
  // A user who cannot read Cluster API would take Flux' success for the end.
  return IN_PROGRESS.has(reason) && isFinished(record.state)
    ? (readStoredEntries(cluster)[0]?.state ?? 'rolling')
    : record.state;
}

const IN_PROGRESS: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RollInProgress']);

function determineRolledOut(state: Phase, { helmRelease }: Assessment): TriState {
  if (state === 'done') return 'yes';
  return state === 'applied' || helmRelease?.suspended ? 'unknown' : 'no';
}
