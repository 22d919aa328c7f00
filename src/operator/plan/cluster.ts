import { MAX_NAME_LENGTH, configMapName, isObjectName } from '../../api/names.ts';
import { REASONS, type Reason } from '../../api/reasons.ts';
import { assessCluster, type Assessment } from './assess.ts';
import { planClear } from './delivery/clear.ts';
import { planDelivery } from './delivery/deliver.ts';
import { appliesPolicyRef } from './state/deployed-state.ts';
import {
  findFailedCheck,
  describeRejectedValues,
  type DeliverableCluster,
} from './delivery/delivery-checks.ts';
import { checkPolicyMounted } from './state/control-plane.ts';
import {
  buildClusterCondition,
  planEventOnChange,
  describeInvalidReference,
  joinSentences,
  describeRetainedHash,
} from './messages.ts';
import { formatInvalidPolicy, type Problem } from '../../policy/problem.ts';
import { reapplyReverted, repairInPlace } from './delivery/repair.ts';
import { planRecordWrites } from './rollout/record-writes.ts';
import { planRevert } from './delivery/revert.ts';
import { planHaltWrites, releaseCanary } from './rollout/halt-and-canary.ts';
import {
  changesValues,
  type Action,
  type FailedCheck,
  type Observed,
  type Plan,
  type PlanSettings,
} from './types.ts';

const NO_OP: Plan = { actions: [], condition: 'keep', events: [] };

/** Plans one cluster. Pure: the same observation gives the same plan. */
export function planCluster(observed: Observed, settings: PlanSettings): Plan {
  const cluster = assessCluster(observed, settings);
  if (cluster.isObserver || cluster.deployment.deleting) return NO_OP;
  const plan = chooseActions(cluster);
  const records = [
    ...planHaltWrites(cluster),
    ...planRecordWrites(cluster, plan.actions),
    ...releaseCanary(cluster),
  ];
  const actions = [...records, ...plan.actions];
  // A write of the values triggers the next reconcile through the watch.
  const pollMs = plan.actions.some(changesValues) ? Infinity : cluster.rollout.requeueAfterMs;
  const requeueAfterMs = Math.min(plan.requeueAfterMs ?? Infinity, pollMs);
  return { ...plan, actions, ...(requeueAfterMs === Infinity ? {} : { requeueAfterMs }) };
}

/** A table of questions, read from the top. The first that applies decides; when none does, the policy is delivered. */
function chooseActions(cluster: Assessment): Plan {
  const { deployment, policy, desired, helmRelease } = cluster;
  const { auditPolicy, name, namespace } = deployment;

  if (deployment.paused || policy?.paused) return planPaused(cluster);
  const revert = planRevert(cluster);
  if (revert !== undefined) return revert;
  if (auditPolicy === undefined) return planClear(cluster);
  if (deployment.dryRun) return planDryRun(cluster);

  if (!isObjectName(auditPolicy)) return planHold(cluster, describeInvalidName(name, auditPolicy));
  if (configMapName(name).length > MAX_NAME_LENGTH) return planHold(cluster, describeLongName(name));
  if (cluster.remoteTarget !== undefined)
    return planStop(cluster, describeRemoteTarget(name, cluster.remoteTarget));
  if (policy === undefined) return planHold(cluster, describeMissingPolicy(auditPolicy, namespace));
  if (desired === undefined)
    return planHold(cluster, describeInvalidPolicy(auditPolicy, policy.content.problems));
  if (helmRelease === undefined)
    return planHold(cluster, describeMissingRelease(name, auditPolicy, desired.hash));
  if (helmRelease.deleting) return planStop(cluster, describeDeletingRelease(name));

  const delivery = { ...cluster, policy, desired, helmRelease };
  if (helmRelease.refusal !== undefined && cluster.deployed !== undefined)
    return planRejectedValues(delivery, helmRelease.refusal);
  const failed = findFailedCheck(delivery);
  return failed === undefined ? planDelivery(delivery) : planHold(delivery, failed);
}

function planPaused(cluster: Assessment): Plan {
  const { deployment, policy, deployed } = cluster;
  if (deployment.auditPolicy === undefined && deployed === undefined)
    return { ...NO_OP, condition: 'remove' };
  const object = deployment.paused
    ? `ClusterDeployment "${deployment.name}"`
    : `ClusterAuditPolicy "${policy?.name ?? ''}"`;
  return planReportOnly(cluster, 'Paused', `${object}: paused by annotation auditpolicy.dev/paused.`);
}

function planDryRun(cluster: Assessment): Plan {
  const { name } = cluster.deployment;
  return planReportOnly(cluster, 'DryRun', `ClusterDeployment "${name}": spec.dryRun is true.`);
}

/** Reports only what is deployed, and what would be. */
function planReportOnly(cluster: Assessment, reason: Reason, why: string): Plan {
  const deployed = cluster.deployed?.hash;
  const desired = cluster.desired?.hash;
  const message = joinSentences(
    why,
    'Nothing is written.',
    deployed === undefined ? 'No policy is deployed.' : `Hash ${deployed} is deployed.`,
    desired === undefined || desired === deployed ? undefined : `Hash ${desired} is desired.`,
  );
  const status = cluster.isDelivered ? 'True' : 'False';
  return { ...NO_OP, condition: buildClusterCondition(cluster, status, reason, message) };
}

function describeInvalidName(name: string, auditPolicy: string): FailedCheck {
  const message = `ClusterDeployment "${name}": ${describeInvalidReference(auditPolicy)}`;
  return { reason: 'InvalidReference', message, event: 'ClusterAuditPolicyError' };
}

function describeLongName(name: string): FailedCheck {
  const message = `ClusterDeployment: the name is too long. ConfigMap "<name>-audit-policy" would have ${configMapName(name).length} characters, and the API server accepts ${MAX_NAME_LENGTH}.`;
  return { reason: 'InvalidReference', message, event: 'ClusterAuditPolicyError' };
}

function describeRemoteTarget(name: string, target: string): FailedCheck {
  const message = `ClusterDeployment "${name}": the release goes to ${target}. Remote targets are not supported.`;
  return { reason: 'RemoteTargetUnsupported', message, event: 'AuditPolicyConfigMapError' };
}

function describeMissingPolicy(auditPolicy: string, namespace: string): FailedCheck {
  const message = `ClusterAuditPolicy "${auditPolicy}": not found in namespace "${namespace}". Create it, or correct spec.auditPolicy.`;
  return { reason: 'PolicyNotFound', message, event: 'ClusterAuditPolicyError' };
}

function describeInvalidPolicy(auditPolicy: string, problems: readonly Problem[]): FailedCheck {
  const message = formatInvalidPolicy(`ClusterAuditPolicy "${auditPolicy}"`, problems);
  return { reason: 'PolicyRefused', message, event: 'ClusterAuditPolicyError' };
}

function describeMissingRelease(name: string, auditPolicy: string, hash: string): FailedCheck {
  const message = `HelmRelease "${name}": not found. Policy "${auditPolicy}" (hash ${hash}) waits for this HelmRelease.`;
  return { reason: 'HelmReleaseNotFound', message };
}

function describeDeletingRelease(name: string): FailedCheck {
  return { reason: 'HelmReleaseDeleting', message: `HelmRelease "${name}": being deleted.` };
}

/** Delivers nothing new, but repairs what is deployed. */
function planHold(cluster: Assessment, failed: FailedCheck): Plan {
  const { actions, events, loss } = repairInPlace(cluster);
  const plan = planStop(cluster, { ...failed, message: joinSentences(failed.message, loss) });
  const reapplied = reapplyReverted(cluster, REASONS[failed.reason].keepsPolicy);
  return {
    ...plan,
    actions: reapplied.length === 0 ? actions : reapplied,
    events: [...events, ...plan.events],
  };
}

/**
 * Removes the reference from values that the chart refuses, because every later upgrade of the cluster would fail with it. The annotation comes
 * first, so that nobody writes the values again. A control plane that runs a policy already keeps it.
 */
function planRejectedValues(
  delivery: DeliverableCluster,
  { chart, words }: { chart: string; words: string },
): Plan {
  const { configMap, deployed, helmRelease, otherManagers, ownership, rollout } = delivery;
  const isInUse = rollout.phase === 'done' || checkPolicyMounted(delivery, deployed?.hash ?? '') === 'reads';
  const plan = planStop(
    { ...delivery, deployed: isInUse ? deployed : undefined },
    describeRejectedValues(chart, words),
  );
  const isOnlyOurs = appliesPolicyRef(helmRelease) && otherManagers.length === 0;
  if (isInUse || !isOnlyOurs || configMap === undefined || ownership !== 'ours') return plan;
  const actions: Action[] = [
    { type: 'MarkRefused', configMap, chart },
    { type: 'ReleasePolicyRef', helmRelease },
  ];
  return { ...plan, actions };
}

/** Writes nothing but the condition. */
function planStop(cluster: Assessment, failed: FailedCheck): Plan {
  const { event, keepsReport, message, reason, requeueAfterMs } = failed;
  const { deployed } = cluster;
  const stays = deployed && describeRetainedHash(deployed.hash);
  const condition = buildClusterCondition(cluster, 'False', reason, joinSentences(message, stays));
  return {
    actions: [],
    ...(keepsReport && cluster.deployment.condition !== undefined
      ? { condition: 'keep', heldBy: reason }
      : { condition }),
    events: event && !keepsReport ? planEventOnChange(cluster, condition, event) : [],
    ...(requeueAfterMs === undefined ? {} : { requeueAfterMs }),
  };
}
