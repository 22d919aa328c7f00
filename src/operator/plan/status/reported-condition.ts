import { readConditions, type Condition } from '../../../api/condition.ts';
import { getString } from '../../../api/json.ts';
import type { Reason } from '../../../api/reasons.ts';
import { ROLLED_OUT } from '../../../api/rolled-out.ts';
import type { Assessment } from '../assess.ts';
import { getAcceptedPolicy } from '../state/deployed-state.ts';
import type { Observed } from '../types.ts';

/**
 * Returns the problem that the operator has found. The operator may see more than the user, and measures the deadlines, so only the
 * provider's confirmation overrules it: an operator that has stopped reports its last rollout for ever.
 */
export function findReportedCondition(cluster: Assessment): Condition | undefined {
  const { deployed, deployment, isDelivered, rollout } = cluster;
  const condition = cluster.isObserver ? findReportedProblem(cluster) : findOwnProblem(cluster);
  if (condition === undefined) return undefined;
  const hasValues = deployment.auditPolicy === undefined ? deployed === undefined : isDelivered;
  return hasValues && rollout.isVerified && UNFINISHED.has(condition.reason) ? undefined : condition;
}

const UNFINISHED: ReadonlySet<string> = new Set<Reason>(['RollingOut', 'RolloutFailed']);

/** A command finds the other problems of a report itself, from objects that are newer than the report. */
const CONTROL_PLANE_REASONS: ReadonlySet<string> = new Set([...UNFINISHED, 'NotConsumed', 'NothingRecorded']);

function findOwnProblem({ deployment: { condition, generation } }: Observed): Condition | undefined {
  return condition?.observedGeneration === generation && condition.status !== 'True' ? condition : undefined;
}

function findReportedProblem(observed: Observed): Condition | undefined {
  const condition = findCurrentRolledOut(observed);
  return condition && CONTROL_PLANE_REASONS.has(condition.reason) ? condition : undefined;
}

/** Returns condition `RolledOut` of a cluster's report, unless the report is about another policy or other values. */
export function findCurrentRolledOut(observed: Observed): Condition | undefined {
  const { helmRelease, report } = observed;
  const isCurrent =
    isReportCurrent(observed) &&
    getString(report, 'status', 'policy', 'hash') === getAcceptedPolicy(observed)?.hash &&
    getString(report, 'status', 'written', 'hash') === helmRelease?.policyRef?.hash;
  return isCurrent ? readConditions(report).find(({ type }) => type === ROLLED_OUT) : undefined;
}

/** Whether the report belongs to this ClusterDeployment, not to a deleted one of its name, and to the policy that it references now. */
export function isReportCurrent({ deployment, report }: Pick<Observed, 'deployment' | 'report'>): boolean {
  return (
    report?.owners.some((owner) => getString(owner, 'uid') === deployment.uid) === true &&
    getString(report, 'status', 'policy', 'name') === deployment.auditPolicy
  );
}
