import type { ConditionContent } from '../../../api/condition.ts';
import { configMapName } from '../../../api/names.ts';
import { joinSentences } from '../../../text/format.ts';
import { isFinished, NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import type { Assessment } from '../../../operator/plan/progress/assess.ts';
import { isRecordUpdate, type Plan } from '../../../operator/plan/types.ts';
import { decide } from '../../../operator/plan/writes/decide.ts';
import { describeResumeRisk } from '../../../operator/plan/reports/cluster/blocker.ts';
import { describeDecision } from '../../../operator/plan/reports/cluster/describe.ts';
import { describeMisspelledField } from '../../../operator/plan/reports/cluster/messages.ts';
import { describeRollout } from '../../../operator/plan/reports/cluster/progress.ts';
import { evaluateReport } from '../../../operator/plan/reports/kcm/audit-report-verdict.ts';
import { evaluateObservedRollout, OUTAGE_NOTE } from '../../../operator/plan/reports/kcm/rolled-out.ts';
import { CONTROL_PLANE_UNREADABLE, findReportedCondition, isResultUnverified } from './reported-condition.ts';
import { toState } from './state-names.ts';
import { describeActions } from './action-text.ts';
import type { ClusterState } from './cluster-state.ts';

export type StateVerdict = Pick<ClusterState, 'ok' | 'state' | 'message'>;

export const WITHOUT_POLICY: StateVerdict = { ok: true, state: 'NoPolicy', message: '' };
export const IN_PLACE: StateVerdict = { ok: true, state: 'InPlace', message: '' };
export const API_SERVER_DOWN: StateVerdict = {
  ok: false,
  state: 'ControlPlaneUnwell',
  message: OUTAGE_NOTE,
};

export function evaluateDelivery(cluster: Assessment, isReferencePruned: boolean): StateVerdict {
  if (cluster.deployment.auditPolicy === undefined) return evaluateCleared(cluster);
  if (isReferencePruned) {
    const message = 'The ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM.';
    return { ok: false, state: 'Impossible', message };
  }
  if (cluster.deployment.deleting) {
    const message = 'The ClusterDeployment is being deleted.';
    return { ok: cluster.isDelivered, state: 'Deleting', message };
  }
  return cluster.isObserver
    ? evaluateKcmDelivery(cluster)
    : (findReportedProblem(cluster) ?? evaluateOperatorDelivery(cluster));
}

/** Evaluates a KCM-managed cluster in the same way as its report's `RolledOut` condition. */
function evaluateKcmDelivery(cluster: Assessment): StateVerdict {
  const { condition: agrees } = evaluateReport(cluster);
  const reported = findReportedCondition(cluster);
  if (reported !== undefined && (agrees.status === 'True' || reported.reason === 'RolloutFailed'))
    return toProblem(reported);
  const rolledOut = evaluateObservedRollout(cluster, agrees);
  // The `Agrees` condition's reason shows what KCM has yet to write.
  if (agrees.status !== 'True') return toProblem(rolledOut.reason === 'RollingOut' ? agrees : rolledOut);
  return describeRollout(cluster) === undefined ? evaluateFluxStatus(cluster) : toProblem(rolledOut);
}

/** Evaluates a KCM-managed cluster that does not reference a policy. Only the report's rollout record shows whether the cluster ever had one. */
function evaluateObservedRemoval(cluster: Assessment): StateVerdict {
  if (cluster.record === undefined || cluster.target === undefined) return WITHOUT_POLICY;
  const verdict = evaluateKcmDelivery(cluster);
  return verdict.ok ? WITHOUT_POLICY : asRemoval(verdict);
}

function asRemoval(verdict: StateVerdict): StateVerdict {
  return verdict.state === 'RollingOut' ? { ...verdict, state: 'Clearing' } : verdict;
}

function toProblem({ reason, message }: Pick<ConditionContent, 'reason' | 'message'>): StateVerdict {
  return { ok: false, state: toState(reason), message };
}

function findReportedProblem(cluster: Assessment): StateVerdict | undefined {
  const condition = findReportedCondition(cluster);
  return condition && toProblem(condition);
}

/** Runs the planner locally, because the operator may be down or may not have seen the latest change. */
function evaluateOperatorDelivery(cluster: Assessment): StateVerdict {
  const plan = describeDecision(cluster, decide(cluster));
  // A plan does not include a condition if it reverts a revision or if the control plane could not be read.
  const report = typeof plan.condition === 'string' ? undefined : plan.condition;
  if (!cluster.isDelivered) {
    // The planned condition assumes that the writes have succeeded. Unless it is False, the cluster is just waiting for those writes.
    const isWaiting = report?.status === 'False';
    return isWaiting ? toProblem(report) : { ok: false, state: 'Pending', message: describePending(plan) };
  }
  const found = report ?? describeRollout(cluster);
  return found === undefined || found.status === 'True' ? evaluateFluxStatus(cluster) : toProblem(found);
}

/** Evaluates a delivered policy that has no known problems. If only Flux can be observed, the condition turns True mid-rollout. */
function evaluateFluxStatus(cluster: Assessment): StateVerdict {
  const { target, rollout } = cluster;
  if (rollout.phase === 'done') return IN_PLACE;
  if (target?.flux.suspended) {
    const message = joinSentences(
      `HelmRelease "${target.name}": suspended, so its update is unknown.`,
      describeResumeRisk(cluster) ?? 'Flux applies the policy when it is resumed.',
    );
    return { ok: false, state: 'HelmReleaseSuspended', message };
  }
  if (rollout.phase === 'applied') return isResultUnverified(cluster) ? CONTROL_PLANE_UNREADABLE : IN_PLACE;
  return {
    ok: false,
    state: 'RollingOut',
    message: `${cluster.terms.controller} has not finished the update.`,
  };
}

/** Evaluates a cluster that does not reference a policy. The operator's objects are either being removed or already gone. */
function evaluateCleared(cluster: Assessment): StateVerdict {
  const { deployed, deployment, ownership, record, rollout, terms } = cluster;
  const misspelled = describeMisspelledField(deployment);
  if (misspelled !== undefined) return toProblem({ reason: 'InvalidReference', message: misspelled });
  if (cluster.isObserver) return evaluateObservedRemoval(cluster);
  if (deployed === undefined && ownership !== 'ours') return findReportedProblem(cluster) ?? WITHOUT_POLICY;
  const { condition, actions } = describeDecision(cluster, decide(cluster));
  const found =
    findReportedProblem(cluster) ?? (typeof condition === 'string' ? undefined : toProblem(condition));
  if (found !== undefined) return asRemoval(found);
  if (deployed !== undefined) {
    const message = `The cluster does not reference a policy, but revision ${deployed.hash} is still in the ${terms.kind} ${terms.place}.`;
    return actions.every(isRecordUpdate) ? WITHOUT_POLICY : { ok: false, state: 'Clearing', message };
  }
  // If the operator's updates landed between the reads of the ConfigMap and the values, the phase still describes the old policy.
  const isRemovalRecorded = rollout.changes[0]?.hash === NO_POLICY || record === undefined;
  if (!isRemovalRecorded || !isFinished(rollout.phase))
    return {
      ok: false,
      state: 'Clearing',
      message: `The cluster does not reference a policy. ${terms.controller} has not finished removing the previous one.`,
    };
  const message = `The cluster does not reference a policy. ConfigMap "${configMapName(deployment.name)}" will be deleted later.`;
  return { ok: true, state: 'Cleared', message };
}

function describePending({ actions }: Plan): string {
  return `The operator has not written the policy yet (${describeActions(actions.filter((action) => !isRecordUpdate(action)))}). If this persists, run "check".`;
}
