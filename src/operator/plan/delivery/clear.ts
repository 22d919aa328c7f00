import { configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import type { Assessment } from '../assess.ts';
import { buildClusterCondition, formatManagers, planProblemEvents, joinSentences } from '../messages.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { DeliveryTarget, PolicyRef } from '../objects/target.ts';
import { REMOVAL_IN_PROGRESS, describeRollout } from '../rollout/condition.ts';
import { withReleaseSnapshot, startRecord, continueRecord } from '../rollout/record-writes.ts';
import { appliesPolicyRef } from '../state/deployed-state.ts';
import { areKcmLeftovers } from '../state/facts.ts';
import { parseReleasedAt } from '../state/record.ts';
import type { Action, Plan, RecordUpdate } from '../types.ts';
import { evaluateChangeRules } from './change-rules.ts';
import { suggestResume } from './change.ts';
import { repairInPlace } from './repair.ts';

const NO_OP: Plan = { actions: [], condition: 'remove', events: [] };

/**
 * Plans the writes for a cluster that no longer references a policy. First the reference is cleared from the values, then the control plane
 * rolls, and finally the ConfigMap is deleted after the retention period. This order ensures that nothing is deleted while it may still be
 * in use.
 */
export function planClear(cluster: Assessment): Plan {
  const { configMap, deployment, target, otherManagers, ownership } = cluster;
  if (target === undefined || target.deleting || deployment.dryRun) return NO_OP;
  // No removal starts while Flux waits, so the control plane may still need its ConfigMap.
  if (target.isAwaitingPolicy) return NO_OP;
  const { policyRef } = target;
  if (policyRef?.name === configMapName(deployment.name)) {
    const isKnown =
      ownership === 'ours' || appliesPolicyRef(target) || areKcmLeftovers(cluster, otherManagers);
    // Leave any other reference alone, because a user set it directly instead of through spec.auditPolicy.
    return isKnown ? clearValues(cluster, target, policyRef) : NO_OP;
  }
  if (configMap === undefined || ownership !== 'ours') return NO_OP;
  const plan = retireConfigMap(cluster, target, configMap);
  const problem = cluster.record?.hash === NO_POLICY ? describeRollout(cluster) : undefined;
  if (problem === undefined) return plan;
  const condition = buildClusterCondition(cluster, problem.status, problem.reason, problem.message);
  return { ...plan, condition, events: planProblemEvents(cluster, condition) };
}

function clearValues(cluster: Assessment, target: DeliveryTarget, policyRef: PolicyRef): Plan {
  const { configMap, isSoleManager, now, otherManagers, ownership, quorumWarning, remoteTarget } = cluster;
  const hash = policyRef.hash ?? '(none)';
  const { kind, place } = target.terms;
  const subject = `${kind} "${target.name}": hash ${hash} is still in the ${place}.`;
  if (target.isPolicyRequired) {
    const action = `First remove its ${target.terms.requirement}, in Git if it is set there, or the cluster could no longer scale or upgrade.`;
    return planWait(cluster, 'PolicyRequired', `${subject} ${action}`);
  }
  if (remoteTarget !== undefined) {
    const message = `${subject} The release goes to ${remoteTarget}. Remote targets are not supported.`;
    const condition = buildClusterCondition(cluster, 'False', 'RemoteTargetUnsupported', message);
    return { ...NO_OP, condition };
  }
  const advice = target.flux.suspended ? suggestResume(cluster, { hash: NO_POLICY }) : undefined;
  if (advice !== undefined) {
    const message = joinSentences(subject, 'The HelmRelease is suspended.', advice, quorumWarning);
    return { ...planWait(cluster, 'HelmReleaseSuspended', message), closedGates: { suspended: 'cluster' } };
  }
  if (!isSoleManager && !areKcmLeftovers(cluster, otherManagers)) {
    const owners = otherManagers.length > 0 ? formatManagers(otherManagers) : 'another writer';
    const action = 'Remove spec.values.audit.policyRef from its source, such as a manifest in Git.';
    return planWait(cluster, 'FieldConflict', `${subject} The reference is owned by ${owners}. ${action}`);
  }
  const failed = evaluateChangeRules(cluster, { hash: NO_POLICY });
  if (failed !== undefined) {
    const { closedGates, keepsReport, message, reason, requeueAfterMs } = failed;
    const plan = planWait(cluster, reason, joinSentences(subject, message));
    return {
      ...plan,
      ...(keepsReport && cluster.deployment.condition ? { condition: 'keep', keepsReport } : {}),
      ...(closedGates && { closedGates }),
      ...(requeueAfterMs === undefined ? {} : { requeueAfterMs }),
    };
  }
  const actions: Action[] = [];
  // The ConfigMap is annotated first, so that the rollout is recorded even if the process dies here. An old released-at annotation is
  // refreshed, because it would otherwise be treated as expired.
  const releasedAtMs = (configMap && parseReleasedAt(configMap, now)) ?? 0;
  const isRecorded = cluster.isValuesWritePending && now - releasedAtMs < cluster.settings.pollIntervalMs;
  if (configMap !== undefined && ownership === 'ours' && !isRecorded)
    actions.push(markReleased(cluster, configMap, startRecord(cluster, NO_POLICY)));
  actions.push(
    isSoleManager ? { type: 'ReleasePolicyRef', target } : { type: 'RemovePolicyRef', target, policyRef },
  );
  const cleared = `${kind} "${target.name}": hash ${hash} removed from the ${place}. The ConfigMap will be deleted later.`;
  return {
    actions,
    condition: cluster.controlPlane.isObservable
      ? buildClusterCondition(cluster, 'Unknown', 'RollingOut', REMOVAL_IN_PROGRESS)
      : 'remove',
    events: [
      {
        reason: quorumWarning === undefined ? 'AuditPolicyCleared' : 'SingleControlPlane',
        message: joinSentences(cleared, quorumWarning),
      },
    ],
    requeueAfterMs: cluster.settings.configMapRetentionMs,
  };
}

/** Leaves the Helm values unchanged for now, but repairs the ConfigMap that they reference. */
function planWait(cluster: Assessment, reason: Reason, message: string): Plan {
  const { actions, events } = repairInPlace(cluster);
  return { actions, condition: buildClusterCondition(cluster, 'False', reason, message), events };
}

function retireConfigMap(cluster: Assessment, target: DeliveryTarget, configMap: PolicyConfigMap): Plan {
  const { controlPlane, now, rollout, settings } = cluster;
  if (configMap.deleting) return NO_OP;
  const releasedAt = parseReleasedAt(configMap, now);
  if (releasedAt === undefined) {
    // Someone else has removed the policy reference, which has already started a rollout.
    const isRecorded = rollout.changes[0]?.hash === NO_POLICY;
    const changes = [{ hash: NO_POLICY, phase: 'rolling', sinceMs: now } as const, ...rollout.changes];
    const record = isRecorded ? continueRecord(cluster) : withReleaseSnapshot(cluster, changes);
    const actions = [markReleased(cluster, configMap, record)];
    return { ...NO_OP, actions, requeueAfterMs: settings.configMapRetentionMs };
  }
  // Rollouts cannot finish during an API server outage, so the retention period restarts when the outage ends.
  const due = Math.max(releasedAt, cluster.unreachableUntil ?? 0) + settings.configMapRetentionMs;
  if (now < due) return { ...NO_OP, requeueAfterMs: due - now };
  // Until the rollout has finished, a node can still start with values that reference the ConfigMap.
  if (!target.settled || !isFinished(rollout.phase)) return NO_OP;
  if (controlPlane.isObservable && (rollout.spec === 'other' || rollout.isInconclusive)) return NO_OP;
  const message = `ConfigMap "${configMap.name}": deleted. The cluster no longer uses it, and its retention period has ended.`;
  return {
    actions: [{ type: 'DeleteConfigMap', configMap }],
    condition: 'remove',
    events: [{ reason: 'AuditPolicyConfigMapDeleted', message }],
  };
}

function markReleased({ now }: Assessment, configMap: PolicyConfigMap, record: RecordUpdate): Action {
  return { type: 'MarkReleased', configMap, releasedAt: new Date(now).toISOString(), ...record };
}
