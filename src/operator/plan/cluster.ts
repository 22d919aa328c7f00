import { MAX_NAME_LENGTH, configMapName, isObjectName } from '../../api/names.ts';
import { REASONS, type Reason } from '../../api/reasons.ts';
import { assess, type Assessment } from './state/assess.ts';
import { planClear } from './delivery/clear.ts';
import { deliver } from './delivery/deliver.ts';
import { appliesPolicyRef } from './state/deployed-state.ts';
import { failedCheck, valuesRefused, type Delivery } from './delivery/delivery-checks.ts';
import { readingOf } from './state/control-plane.ts';
import {
  clusterCondition,
  eventOnChange,
  notAnObjectName,
  sentences,
  staysDeployedText,
} from './messages.ts';
import { refusedText, type Problem } from '../../policy/problem.ts';
import { reapplyReverted, repairInPlace } from './delivery/repair.ts';
import { recordWrites } from './rollout/record-writes.ts';
import { planRevert } from './delivery/revert.ts';
import { haltWrites, releaseCanary } from './rollout/halt-and-canary.ts';
import {
  changesValues,
  type Action,
  type FailedCheck,
  type Observed,
  type Plan,
  type PlanSettings,
} from './types.ts';

const NOTHING: Plan = { actions: [], condition: 'keep', events: [] };

/** Plans one cluster. Pure: the same observation gives the same plan. */
export function planCluster(observed: Observed, settings: PlanSettings): Plan {
  const cluster = assess(observed, settings);
  if (cluster.isObserver || cluster.deployment.deleting) return NOTHING;
  const plan = decide(cluster);
  const records = [...haltWrites(cluster), ...recordWrites(cluster, plan.actions), ...releaseCanary(cluster)];
  const actions = [...records, ...plan.actions];
  // A write of the values triggers the next reconcile through the watch.
  const pollMs = plan.actions.some(changesValues) ? Infinity : cluster.rollout.requeueAfterMs;
  const requeueAfterMs = Math.min(plan.requeueAfterMs ?? Infinity, pollMs);
  return { ...plan, actions, ...(requeueAfterMs === Infinity ? {} : { requeueAfterMs }) };
}

/** A table of questions, read from the top. The first that applies decides; when none does, the policy is delivered. */
function decide(cluster: Assessment): Plan {
  const { deployment, policy, desired, helmRelease } = cluster;
  const { auditPolicy, name, namespace } = deployment;

  if (deployment.paused || policy?.paused) return paused(cluster);
  const revert = planRevert(cluster);
  if (revert !== undefined) return revert;
  if (auditPolicy === undefined) return planClear(cluster);
  if (deployment.dryRun) return dryRun(cluster);

  if (!isObjectName(auditPolicy)) return hold(cluster, notAName(name, auditPolicy));
  if (configMapName(name).length > MAX_NAME_LENGTH) return hold(cluster, nameTooLong(name));
  if (cluster.remoteTarget !== undefined) return stop(cluster, unsupportedTarget(name, cluster.remoteTarget));
  if (policy === undefined) return hold(cluster, notFound(auditPolicy, namespace));
  if (desired === undefined) return hold(cluster, refused(auditPolicy, policy.content.problems));
  if (helmRelease === undefined) return hold(cluster, noHelmRelease(name, auditPolicy, desired.hash));
  if (helmRelease.deleting) return stop(cluster, helmReleaseDeleting(name));

  const delivery = { ...cluster, policy, desired, helmRelease };
  if (helmRelease.refusal !== undefined && cluster.deployed !== undefined)
    return revertRefused(delivery, helmRelease.refusal);
  const failed = failedCheck(delivery);
  return failed === undefined ? deliver(delivery) : hold(delivery, failed);
}

function paused(cluster: Assessment): Plan {
  const { deployment, policy, deployed } = cluster;
  if (deployment.auditPolicy === undefined && deployed === undefined)
    return { ...NOTHING, condition: 'remove' };
  const object = deployment.paused
    ? `ClusterDeployment "${deployment.name}"`
    : `ClusterAuditPolicy "${policy?.name ?? ''}"`;
  return writeNothing(cluster, 'Paused', `${object}: paused by annotation auditpolicy.dev/paused.`);
}

function dryRun(cluster: Assessment): Plan {
  const { name } = cluster.deployment;
  return writeNothing(cluster, 'DryRun', `ClusterDeployment "${name}": spec.dryRun is true.`);
}

/** Reports only what is deployed, and what would be. */
function writeNothing(cluster: Assessment, reason: Reason, why: string): Plan {
  const deployed = cluster.deployed?.hash;
  const desired = cluster.desired?.hash;
  const message = sentences(
    why,
    'Nothing is written.',
    deployed === undefined ? 'No policy is deployed.' : `Hash ${deployed} is deployed.`,
    desired === undefined || desired === deployed ? undefined : `Hash ${desired} is desired.`,
  );
  const status = cluster.isDelivered ? 'True' : 'False';
  return { ...NOTHING, condition: clusterCondition(cluster, status, reason, message) };
}

function notAName(name: string, auditPolicy: string): FailedCheck {
  const message = `ClusterDeployment "${name}": ${notAnObjectName(auditPolicy)}`;
  return { reason: 'InvalidReference', message, event: 'ClusterAuditPolicyError' };
}

function nameTooLong(name: string): FailedCheck {
  const message = `ClusterDeployment: the name is too long. ConfigMap "<name>-audit-policy" would have ${configMapName(name).length} characters, and the API server accepts ${MAX_NAME_LENGTH}.`;
  return { reason: 'InvalidReference', message, event: 'ClusterAuditPolicyError' };
}

function unsupportedTarget(name: string, target: string): FailedCheck {
  const message = `ClusterDeployment "${name}": the release goes to ${target}. Remote targets are not supported.`;
  return { reason: 'RemoteTargetUnsupported', message, event: 'AuditPolicyConfigMapError' };
}

function notFound(auditPolicy: string, namespace: string): FailedCheck {
  const message = `ClusterAuditPolicy "${auditPolicy}": not found in namespace "${namespace}". Create it, or correct spec.auditPolicy.`;
  return { reason: 'PolicyNotFound', message, event: 'ClusterAuditPolicyError' };
}

function refused(auditPolicy: string, problems: readonly Problem[]): FailedCheck {
  const message = refusedText(`ClusterAuditPolicy "${auditPolicy}"`, problems);
  return { reason: 'PolicyRefused', message, event: 'ClusterAuditPolicyError' };
}

function noHelmRelease(name: string, auditPolicy: string, hash: string): FailedCheck {
  const message = `HelmRelease "${name}": not found. Policy "${auditPolicy}" (hash ${hash}) waits for this HelmRelease.`;
  return { reason: 'HelmReleaseNotFound', message };
}

function helmReleaseDeleting(name: string): FailedCheck {
  return { reason: 'HelmReleaseDeleting', message: `HelmRelease "${name}": being deleted.` };
}

/** Delivers nothing new, but repairs what is deployed. */
function hold(cluster: Assessment, failed: FailedCheck): Plan {
  const { actions, events, loss } = repairInPlace(cluster);
  const plan = stop(cluster, { ...failed, message: sentences(failed.message, loss) });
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
function revertRefused(delivery: Delivery, { chart, words }: { chart: string; words: string }): Plan {
  const { configMap, deployed, helmRelease, otherOwners, ownership, rollout } = delivery;
  const isInUse = rollout.phase === 'done' || readingOf(delivery, deployed?.hash ?? '') === 'reads';
  const plan = stop({ ...delivery, deployed: isInUse ? deployed : undefined }, valuesRefused(chart, words));
  const isOnlyOurs = appliesPolicyRef(helmRelease) && otherOwners.length === 0;
  if (isInUse || !isOnlyOurs || configMap === undefined || ownership !== 'ours') return plan;
  const actions: Action[] = [
    { type: 'MarkRefused', configMap, chart },
    { type: 'ReleasePolicyRef', helmRelease },
  ];
  return { ...plan, actions };
}

/** Writes nothing but the condition. */
function stop(cluster: Assessment, failed: FailedCheck): Plan {
  const { event, keepsReport, message, reason, requeueAfterMs } = failed;
  const { deployed } = cluster;
  const stays = deployed && staysDeployedText(deployed.hash);
  const condition = clusterCondition(cluster, 'False', reason, sentences(message, stays));
  return {
    actions: [],
    ...(keepsReport && cluster.deployment.condition !== undefined
      ? { condition: 'keep', heldBy: reason }
      : { condition }),
    events: event && !keepsReport ? eventOnChange(cluster, condition, event) : [],
    ...(requeueAfterMs === undefined ? {} : { requeueAfterMs }),
  };
}
