import type { Condition, WaitFacts } from '../../../api/condition.ts';
import type { Reason } from '../../../api/reasons.ts';
import { checkPolicyMounted } from '../../../operator/plan/facts/control-plane.ts';
import { isManagedByKcm } from '../../../operator/plan/facts/deployed-state.ts';
import { findWriteTimeMs, readStoredEntries } from '../../../operator/plan/facts/record.ts';
import { isFinished, type Phase, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import type { Assessment } from '../../../operator/plan/progress/assess.ts';
import { findSoakEnd } from '../../../operator/plan/progress/soak.ts';
import { readWait, type ReportedWait } from '../../../operator/plan/reports/cluster/stored-wait.ts';
import { findReportedCondition } from './reported-condition.ts';
import { toRunningRevision, UNKNOWN_REVISION, type RunningRevision } from './running-revision.ts';

/** `unknown` means that neither the CLI nor the operator could determine the answer. */
export type TriState = 'yes' | 'no' | 'unknown';

/** The progress of a policy on one cluster. Every field except `delivered` describes the revision that the values reference. */
export interface RolloutProgress {
  /** True if the ConfigMap and the Helm values match the referenced policy exactly. Null if the cluster does not reference a policy. */
  delivered: boolean | null;
  /** Whether the control plane is configured to read the revision. Null if the values do not reference a policy. */
  consumed: TriState | null;
  /** Whether all control-plane nodes run the revision. Null if the values do not reference a policy. */
  rolledOut: TriState | null;
  /** Null if the cluster never had a policy. */
  running: RunningRevision | null;
  /** When the policy reference was written or, under KCM, when the operator first saw it (RFC 3339). Null if there is no reference. */
  since: string | null;
  wave: number;
  /** Later waves wait until this time (RFC 3339), even though this cluster has finished its rollout. */
  soaksUntil: string | null;
  /** Set if the operator has named a wait that the state does not show. */
  wait: ReportedWait | null;
  /** Null if the operator has reported no facts about a wait. They are then unknown, rather than false. */
  waitFacts: WaitFacts | null;
  /** The most recent policy changes that the operator has recorded, newest first. */
  changes: readonly PastChange[];
}

/** A revision, its phase, and when it reached that phase (RFC 3339). The hash is `none` for a removal. */
export interface PastChange {
  hash: string;
  /** A released JSON key. */
  state: Phase;
  since: string;
}

export const NO_PROGRESS: RolloutProgress = {
  delivered: null,
  consumed: null,
  rolledOut: null,
  running: null,
  since: null,
  wave: 0,
  soaksUntil: null,
  wait: null,
  waitFacts: null,
  changes: [],
};

/** Combines the objects that the CLI has read with the state that the operator has recorded. */
export function getRolloutProgress(cluster: Assessment): RolloutProgress {
  const { controlPlane, deployed, deployment, target, record, rollout } = cluster;
  const state = determinePhase(cluster);
  const changes = rollout.changes.map((entry, index) => (index === 0 ? { ...entry, phase: state } : entry));
  const areNodesObservable = controlPlane.reportsPolicy;
  const facts = {
    ...NO_PROGRESS,
    delivered: deployment.auditPolicy === undefined ? null : cluster.isDelivered && !isKcmBehind(cluster),
    running: record?.isDisplaced
      ? UNKNOWN_REVISION
      : toRunningRevision(changes, { isVerified: rollout.isVerified, areNodesObservable }),
    since: target?.policyRef === undefined ? null : formatTimestamp(findSinceMs(cluster)),
    wave: deployment.wave,
    ...readReportedWait(findReportedCondition(cluster)),
    changes: changes.map(toPastChange),
  };
  return deployed === undefined
    ? facts
    : { ...facts, ...findDeployedProgress(cluster, deployed.hash, state) };
}

function findDeployedProgress(cluster: Assessment, hash: string, state: Phase): Partial<RolloutProgress> {
  const { controlPlane, rollout, target } = cluster;
  const mount = checkPolicyMounted(controlPlane, hash);
  const consumed =
    mount === 'unknown' ? PROGRESS_BY_PHASE[rollout.phase].consumed : mount === 'reads' ? 'yes' : 'no';
  const rolledOut =
    target?.flux.suspended && state !== 'done' ? 'unknown' : PROGRESS_BY_PHASE[state].rolledOut;
  return {
    ...(consumed === 'no' && isFinished(state) && { running: UNKNOWN_REVISION }),
    consumed,
    rolledOut: consumed === 'no' ? 'no' : rolledOut,
    soaksUntil: formatTimestamp(cluster.areValuesCurrent ? (findSoakEnd(cluster) ?? 0) : 0),
  };
}

export function readReportedWait(
  condition: Condition | undefined,
): Pick<RolloutProgress, 'wait' | 'waitFacts'> {
  return { wait: readWait(condition), waitFacts: condition?.facts ?? null };
}

/** The planner sees KCM's objects as they will be, but a user must see them as they are. */
function isKcmBehind({ target }: Assessment): boolean {
  return target?.kcm !== undefined && target.kcm.release.policyRef?.hash !== target.policyRef?.hash;
}

export function toPastChange({ hash, phase: state, sinceMs }: RolloutEntry): PastChange {
  return { hash, state, since: new Date(sinceMs).toISOString() };
}

/** KCM's field manager owns all the values, so its managedFields timestamp also changes with unrelated fields such as `workersNumber`. */
function findSinceMs(cluster: Assessment): number {
  const [stored] = readStoredEntries(cluster);
  if (isManagedByKcm(cluster) && stored !== undefined && stored.hash === cluster.deployed?.hash)
    return stored.sinceMs;
  return findWriteTimeMs(cluster) ?? 0;
}

function formatTimestamp(ms: number): string | null {
  return ms === 0 ? null : new Date(ms).toISOString();
}

/** The values to report for each rollout phase when the control plane cannot be read. */
export const PROGRESS_BY_PHASE: Readonly<Record<Phase, { consumed: TriState; rolledOut: TriState }>> = {
  rolling: { consumed: 'unknown', rolledOut: 'no' },
  done: { consumed: 'yes', rolledOut: 'yes' },
  applied: { consumed: 'unknown', rolledOut: 'unknown' },
  failed: { consumed: 'unknown', rolledOut: 'no' },
  notConsumed: { consumed: 'no', rolledOut: 'no' },
  stuck: { consumed: 'unknown', rolledOut: 'no' },
};

/** Returns the rollout phase, preferring the recorded phase while the operator is reporting a problem. */
function determinePhase(cluster: Assessment): Phase {
  const { record } = cluster;
  const { isVerified, phase } = cluster.rollout;
  const reason = findReportedCondition(cluster)?.reason;
  if (record === undefined || isVerified || reason === undefined) return phase;
  // Use the stored phase, or a user who cannot read Cluster API objects would see a successful Flux upgrade as a finished rollout.
  return IN_PROGRESS.has(reason) && isFinished(record.phase)
    ? (readStoredEntries(cluster)[0]?.phase ?? 'rolling')
    : record.phase;
}

const IN_PROGRESS: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RollInProgress']);
