import type { EventReason } from '../../../../api/events.ts';
import type { Reason } from '../../../../api/reasons.ts';
import { joinSentences } from '../../../../text/format.ts';
import type { Assessment } from '../../progress/assess.ts';
import type { Decision, Obstacle } from '../../types.ts';
import { isWait } from '../../waits.ts';
import { hasLostReference } from '../../writes/clear.ts';
import { findSchemaError, isDeployedInUse, toReason } from '../../writes/decide.ts';
import { describeRepair } from './events.ts';
import type { Finding } from './messages.ts';
import { PROBLEMS } from './problems.ts';
import { formatWait, NO_TARGET } from './stored-wait.ts';
import { describeWait } from './waits.ts';

const WARNINGS: Partial<Record<Reason, EventReason>> = {
  InvalidReference: 'ClusterAuditPolicyError',
  PolicyNotFound: 'ClusterAuditPolicyError',
  PolicyRefused: 'ClusterAuditPolicyError',
  PolicyDenied: 'ClusterAuditPolicyError',
  PolicyUnfit: 'ClusterAuditPolicyError',
  HashCollision: 'ClusterAuditPolicyError',
  RemoteTargetUnsupported: 'AuditPolicyConfigMapError',
  TargetConflict: 'AuditPolicyConfigMapError',
  NameConflict: 'AuditPolicyConfigMapError',
  FieldConflict: 'AuditPolicyConfigMapError',
  Reverted: 'AuditPolicyConfigMapError',
  ValuesRefused: 'AuditPolicyConfigMapError',
  ChangeHalted: 'ChangeHalted',
  ConsentNeeded: 'SingleControlPlane',
};

/** Says why the desired policy, or its removal, is not written, and what the cluster keeps. */
export function describeObstacle(cluster: Assessment, decision: Decision & { step: 'stop' }): Finding {
  const { controlPlane, deployment, isDelivered, target, terms } = cluster;
  const { cause, repair, waits = [] } = decision;
  const reason = toReason(cluster, cause);
  const explain = (running?: string) =>
    isWait(cause)
      ? describeWait(cluster, cause, waits, running)
      : joinSentences(PROBLEMS[cause](cluster), running);
  if (reason === 'Paused' || reason === 'DryRun')
    return { status: isDelivered ? 'True' : 'False', reason, message: describeReadOnly(cluster, explain()) };
  const wait = nameWait(cluster, cause);
  const found = { status: 'False', reason, wait, isKept: isKept(cluster, cause) } as const;
  if (deployment.auditPolicy === undefined && cause !== 'TargetConflict' && !hasLostReference(cluster)) {
    const left = `${terms.kind} "${deployment.name}": hash ${target?.policyRef?.hash ?? '(none)'} is still in the ${terms.place}.`;
    return { ...found, message: `${left} ${explain()}` };
  }
  const isRemoved = cause === 'ValuesRefused' && findSchemaError(cluster) && !isDeployedInUse(cluster);
  const message = joinSentences(
    explain(isRemoved || cluster.deletion ? undefined : describeRunning(cluster)),
    repair === 'impossible' ? describeRepair(cluster, repair) : undefined,
  );
  const isLargeEtcd = cause === 'etcdMember' && controlPlane.size !== 1;
  return { ...found, message, event: isLargeEtcd ? undefined : WARNINGS[reason] };
}

function nameWait({ fleet, targetProblem }: Assessment, cause: Obstacle['cause']): Finding['wait'] {
  if (isWait(cause)) return formatWait(cause, fleet?.blocker);
  return cause === 'HelmReleaseNotFound' && targetProblem ? NO_TARGET : undefined;
}

/** Only a provider's confirmation shows what the nodes run. */
function describeRunning({ controlPlane, deployed, record, rollout }: Assessment): string | undefined {
  if (deployed === undefined) return undefined;
  const isRunning = rollout.isVerified && !record?.isDisplaced && !controlPlane.isApiServerDown;
  return isRunning
    ? `This cluster still runs ${deployed.hash}.`
    : `Revision ${deployed.hash} stays deployed.`;
}

function describeReadOnly({ deployed, desired }: Assessment, why: string): string {
  return joinSentences(
    `${why} Nothing is written.`,
    deployed === undefined ? 'No policy is deployed.' : `Revision ${deployed.hash} is deployed.`,
    desired === undefined || desired.hash === deployed?.hash
      ? undefined
      : `Revision ${desired.hash} is desired.`,
  );
}

/** A verdict usually takes milliseconds, which is not worth a status write for each cluster. */
function isKept(cluster: Assessment, cause: Obstacle['cause']): boolean {
  return cause === 'verdict' || keepsStoredCondition(cluster, cause);
}

function keepsStoredCondition(cluster: Assessment, cause: Obstacle['cause']): boolean {
  const { controlPlaneStatus, deployment, target } = cluster;
  if (deployment.condition === undefined || target?.isAwaitingPolicy) return false;
  const { reason, status } = deployment.condition;
  // These conditions claim success, name a time or miss a restored target, so they must not outlast a read error.
  const canGoStale =
    status === 'True' || ['ChangeQueued', 'OutsideWindow', 'HelmReleaseNotFound'].includes(reason);
  if (cause === 'readable') return controlPlaneStatus?.isUnanswered === true && !canGoStale;
  if (reason !== toReason(cluster, cause)) return false;
  // Flux stops reporting a schema error once the reference is removed from the values.
  if (cause === 'ValuesRefused') return findSchemaError(cluster) === undefined;
  // Flux clears its error during each retry. Keeping the existing message avoids a status write per attempt.
  // https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/reconcile/atomic_release.go#L260
  return cause === 'target' && target?.failure === undefined && target?.flux.hasFailedBefore === true;
}
