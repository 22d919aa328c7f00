import type { Condition } from '../../api/condition.ts';
import type { Reason } from '../../api/reasons.ts';
import type { Assessment } from '../../plan/assess.ts';
import { isFinished, type Phase } from '../../plan/observed/changes.ts';
import { readingOf } from '../../plan/evidence.ts';
import { soakEnd } from '../../plan/rollout/fleet.ts';

/** A fact about a control plane; `unknown` when neither the user nor the operator has seen it. */
export type Seen = 'yes' | 'no' | 'unknown';

/** How far a policy has come in one cluster. All but the first are about the revision that the values name. */
export interface ControlPlaneFacts {
  /** ConfigMap and values have exactly the named policy; null when the cluster names none. */
  delivered: boolean | null;
  /** The control plane reads it; null when the values name none. */
  consumed: Seen | null;
  /** All nodes of the control plane run with it; null when the values name none. */
  rolledOut: Seen | null;
  /** When the present reference was written into the values (RFC 3339); null when there is none. */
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
  since: null,
  wave: 0,
  soaksUntil: null,
  changes: [],
};

/** Derives the facts from what was read here, and from what the operator has recorded. Pure. */
export function controlPlaneFacts(cluster: Assessment): ControlPlaneFacts {
  const { deployed, deployment, helmRelease } = cluster;
  const writtenMs = Math.max(0, ...(helmRelease?.policyRefOwners ?? []).map(({ timeMs }) => timeMs));
  const state = stateOf(cluster);
  const facts = {
    ...NO_FACTS,
    delivered: deployment.auditPolicy === undefined ? null : cluster.isDelivered,
    since: helmRelease?.policyRef === undefined ? null : timeOf(writtenMs),
    wave: deployment.wave,
    changes: cluster.rollout.changes.map(({ hash, state: past, sinceMs }, index) => ({
      hash,
      state: index === 0 ? state : past,
      since: new Date(sinceMs).toISOString(),
    })),
  };
  if (deployed === undefined) return facts;
  const isConsumed = consumed(cluster, deployed.hash);
  return {
    ...facts,
    consumed: isConsumed,
    rolledOut: isConsumed === 'no' ? 'no' : rolledOut(state, cluster),
    soaksUntil: timeOf(cluster.areValuesCurrent ? (soakEnd(cluster, cluster.rollout.record) ?? 0) : 0),
  };
}

function timeOf(ms: number): string | null {
  return ms === 0 ? null : new Date(ms).toISOString();
}

function consumed(cluster: Assessment, hash: string): Seen {
  const reading = readingOf(cluster, hash);
  if (reading !== 'unknown') return reading === 'reads' ? 'yes' : 'no';
  const { phase } = cluster.rollout;
  return phase === 'done' ? 'yes' : phase === 'notConsumed' ? 'no' : 'unknown';
}

/**
 * Returns the problem that the operator has found. It may see more than the user, and measures the deadlines, so only the provider's
 * confirmation overrules it: an operator that has stopped reports its last rollout for ever.
 */
export function reportedCondition(cluster: Assessment): Condition | undefined {
  const { deployed, deployment, isDelivered, rollout } = cluster;
  const { auditPolicy, condition, generation } = deployment;
  if (condition?.observedGeneration !== generation || condition.status === 'True') return undefined;
  const hasValues = auditPolicy === undefined ? deployed === undefined : isDelivered;
  return hasValues && rollout.isVerified && UNFINISHED.has(condition.reason) ? undefined : condition;
}

const UNFINISHED: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RolloutFailed']);

/** Repeats the recorded phase while the operator reports a problem. */
function stateOf(cluster: Assessment): Phase {
  const { isVerified, phase, record } = cluster.rollout;
  const reason = reportedCondition(cluster)?.reason;
  if (record === undefined || isVerified || reason === undefined) return phase;
  // A user who cannot read Cluster API would take Flux' success for the end.
  return IN_PROGRESS.has(reason) && isFinished(record.state)
    ? (cluster.configMap?.changes[0]?.state ?? 'rolling')
    : record.state;
}

const IN_PROGRESS: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RollInProgress']);

function rolledOut(state: Phase, { helmRelease }: Assessment): Seen {
  if (state === 'done') return 'yes';
  return state === 'applied' || helmRelease?.suspended ? 'unknown' : 'no';
}
