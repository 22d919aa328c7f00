import type { ConditionContent } from '../../../../api/condition.ts';
import { ROLLED_OUT } from '../../../../api/rolled-out.ts';
import { formatMessage } from '../../../../text/escape.ts';
import { getPropagation } from '../../objects/audit-policy.ts';
import type { PolicyConfigMap } from '../../objects/config-map.ts';
import { assessCluster, type Assessment } from '../../progress/assess.ts';
import { describeUnreadableSource } from '../cluster/messages.ts';
import { needsUser } from '../policy/policy-rollout.ts';
import { evaluateReport } from './audit-report-verdict.ts';
import { buildStatusFields, planReportWrite, type ReportPlan, type ReportRecord } from './audit-report.ts';
import { evaluateObservedRollout } from './rolled-out.ts';

/**
 * Plans the report of a cluster that rolls out through KCM. The planner's condition goes here, because any False condition on the
 * ClusterDeployment would make KCM report the cluster as not ready. `Agrees` compares KCM's objects with `spec.auditPolicy`, as it does
 * for an observed cluster, so a change that waits for its turn is no disagreement.
 * @param configMap the ConfigMap as it is, rather than as the planner sees it
 */
export function planRolloutReport(
  cluster: Assessment,
  { facts, message, reason, status, type, wait }: ConditionContent,
  configMap: PolicyConfigMap | undefined,
): ReportPlan {
  const { assignable, settings, target } = cluster;
  const { assignment, ...deployment } = cluster.deployment;
  const own = { type, status, reason, message };
  const written = { configMap, target: target?.kcm?.release };
  // Until a first policy has its turn, the report says that KCM has not written it.
  const auditPolicy = assignment?.name ?? deployment.auditPolicy ?? '';
  const policy = assignable?.find(({ name }) => name === auditPolicy);
  const assigned = assessCluster(
    { ...cluster, ...written, deployment: { ...deployment, auditPolicy }, policy },
    settings,
  );
  const fields = buildStatusFields({ ...cluster, ...written }, reason !== 'PolicyUnfit');
  return planReportWrite(cluster, fields, copyRecord(cluster), [
    evaluateReport(assigned).condition,
    withSourceProblem(cluster, toRolledOut(cluster, own)),
    { ...own, ...(wait && { wait }), ...(facts && { facts }) },
  ]);
}

/** Tenants cannot read the record on the ConfigMap. The copy also carries the record over when the cluster opts out. */
function copyRecord({ configMap, deletion, record, report, target }: Assessment): ReportRecord {
  if (!configMap?.changes.length || record === undefined || (target ?? deletion) === undefined)
    return report ?? { changes: [], verified: undefined };
  const verified = record.isVerified ? target : undefined;
  return { changes: [record, ...record.earlier], seen: configMap.seen, verified };
}

/** `RolledOut` promises more than delivery, and is False only if a user must act. */
function toRolledOut(cluster: Assessment, own: ConditionContent): ConditionContent {
  if (own.reason === 'Succeeded') return evaluateObservedRollout(cluster, own);
  const isFailure = own.status === 'False' && (own.reason === 'ChangeHalted' || needsUser(own.reason));
  return { ...own, type: ROLLED_OUT, status: isFailure ? 'False' : 'Unknown' };
}

/** Reports the problem before a change has to wait for it. */
function withSourceProblem({ policy }: Assessment, condition: ConditionContent): ConditionContent {
  const problem = policy && describeUnreadableSource(policy);
  const isReported = condition.reason === 'ChangeHeld' && policy && getPropagation(policy) !== 'Hold';
  if (problem === undefined || isReported) return condition;
  return { ...condition, message: formatMessage(`${condition.message} ${problem}`) };
}
