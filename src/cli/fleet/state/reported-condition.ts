import { readConditions, type Condition } from '../../../api/condition.ts';
import { getString } from '../../../api/json.ts';
import type { Reason } from '../../../api/reasons.ts';
import { ROLLED_OUT, type RolledOutReason } from '../../../api/rolled-out.ts';
import { getAcceptedPolicy } from '../../../operator/plan/facts/deployed-state.ts';
import { isReportCurrent } from '../../../operator/plan/facts/last-report.ts';
import { isReleasedHaltOf } from '../../../operator/plan/facts/released-messages.ts';
import type { Assessment } from '../../../operator/plan/progress/assess.ts';
import type { Observed } from '../../../operator/plan/types.ts';

/**
 * Returns the problem that the operator has reported. This normally takes precedence, because the operator tracks the deadlines and may
 * have more access than the user. A confirmation from the provider overrides it, because the operator may have stopped running.
 */
export function findReportedCondition(cluster: Assessment): Condition | undefined {
  const { deployed, deployment, isDelivered, rollout } = cluster;
  const condition = cluster.isObserver ? findReportedProblem(cluster) : findOwnProblem(cluster);
  if (condition === undefined || isAboutEarlierHalt(cluster, condition)) return undefined;
  const hasValues = deployment.auditPolicy === undefined ? deployed === undefined : isDelivered;
  return hasValues && rollout.isVerified && UNFINISHED_REASONS.has(condition.reason) ? undefined : condition;
}

/** An edit of the policy leaves the ClusterDeployment's generation unchanged, so the condition can still describe the previous revision. */
function isAboutEarlierHalt({ desired, fleet, isDelivered }: Assessment, condition: Condition): boolean {
  const { facts, reason } = condition;
  if (reason !== 'ChangeHalted' || desired === undefined || fleet?.desired?.halt) return false;
  return isDelivered || !(facts ? facts.hash === desired.hash : isReleasedHaltOf(condition, desired.hash));
}

const UNFINISHED_REASONS: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RolloutFailed']);

/** The CLI detects all other problems itself, using objects that are more recent than the operator's report. */
const CONTROL_PLANE_REASONS: ReadonlySet<string> = new Set([
  ...UNFINISHED_REASONS,
  'NotConsumed',
  'NothingRecorded',
  'ControlPlaneUnreadable',
]);

/** Returns the operator's report of a write that the API server has rejected, which no forecast can foresee. */
export function findRejectedWrite(observed: Observed): Condition | undefined {
  const condition = findOwnProblem(observed);
  return condition?.reason === 'Forbidden' || condition?.reason === 'WriteRefused' ? condition : undefined;
}

export function findOwnProblem({ deployment: { condition, generation } }: Observed): Condition | undefined {
  return condition?.observedGeneration === generation && condition.status !== 'True' ? condition : undefined;
}

function findReportedProblem(observed: Observed): Condition | undefined {
  const condition = findCurrentRolledOut(observed);
  return condition && CONTROL_PLANE_REASONS.has(condition.reason) ? condition : undefined;
}

/** Returns the report's `RolledOut` condition, unless the report describes a different policy or different values. */
export function findCurrentRolledOut(observed: Observed): Condition | undefined {
  const { target, report } = observed;
  const isCurrent =
    isReportCurrent(observed) &&
    getString(report, 'status', 'policy', 'hash') === getAcceptedPolicy(observed)?.hash &&
    getString(report, 'status', 'written', 'hash') === target?.policyRef?.hash;
  return isCurrent ? readConditions(report).find(({ type }) => type === ROLLED_OUT) : undefined;
}

/** The result when Flux reports success but the control plane cannot be read to confirm it. */
export const CONTROL_PLANE_UNREADABLE = {
  ok: false,
  state: 'ControlPlaneUnreadable',
  message:
    'The policy is delivered, but you cannot read the Cluster API Cluster or its control plane, and the operator has not confirmed the rollout. Ask for that permission, or run "check".',
};

const FINISHED_REASONS: ReadonlySet<string> = new Set<RolledOutReason>(['Succeeded', 'Unconfirmed']);

/** Reports whether a rollout appears finished, but neither the CLI nor the operator has confirmed this on the control plane. */
export function isResultUnverified(cluster: Assessment): boolean {
  if (!cluster.unread?.includes('controlPlane') || cluster.controlPlane.isManaged) return false;
  if (cluster.isObserver) return !FINISHED_REASONS.has(findCurrentRolledOut(cluster)?.reason ?? '');
  const { condition, generation } = cluster.deployment;
  return condition?.status !== 'True' || condition.observedGeneration !== generation;
}
