import { configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import { areLeftovers, type Assessment } from '../state/assess.ts';
import { changeMustWait } from './change-rules.ts';
import { suspensionAdvice } from './change.ts';
import { appliesPolicyRef, awaitsValues } from '../state/deployed-state.ts';
import { canBeSeen } from '../state/control-plane.ts';
import { clusterCondition, nameOwners, problemEvents, sentences } from '../messages.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { HelmRelease, PolicyRef } from '../objects/helm-release.ts';
import { repairInPlace } from './repair.ts';
import { beforeValues, begin, keptRecord } from '../rollout/record-writes.ts';
import { releasedMs } from '../rollout/record.ts';
import { REMOVING_TEXT, rolloutReport } from '../rollout/condition.ts';
import type { Action, Plan, RecordWrite } from '../types.ts';

const NOTHING: Plan = { actions: [], condition: 'remove', events: [] };

/**
 * Plans a cluster whose deployment references no policy. The values are cleared first. The ConfigMap is deleted once that rollout has
 * succeeded and the retention has passed, so nothing is removed that may still be in use.
 */
export function planClear(cluster: Assessment): Plan {
  const { configMap, deployment, helmRelease, otherOwners, ownership } = cluster;
  if (helmRelease === undefined || helmRelease.deleting || deployment.dryRun) return NOTHING;
  const { policyRef } = helmRelease;
  if (policyRef?.name === configMapName(deployment.name)) {
    const isKnown =
      ownership === 'ours' || appliesPolicyRef(helmRelease) || areLeftovers(cluster, otherOwners);
    // Otherwise someone wrote the reference by hand, without ever naming a policy: that is intended.
    return isKnown ? clearValues(cluster, helmRelease, policyRef) : NOTHING;
  }
  if (configMap === undefined || ownership !== 'ours') return NOTHING;
  const plan = retireConfigMap(cluster, helmRelease, configMap);
  const problem = cluster.rollout.record?.hash === NO_POLICY ? rolloutReport(cluster) : undefined;
  if (problem === undefined) return plan;
  const condition = clusterCondition(cluster, problem.status, problem.reason, problem.message);
  return { ...plan, condition, events: problemEvents(cluster, condition) };
}

function clearValues(cluster: Assessment, helmRelease: HelmRelease, policyRef: PolicyRef): Plan {
  const { configMap, now, otherOwners, ownership, quorumWarning, remoteTarget } = cluster;
  const hash = policyRef.hash ?? '(none)';
  const stays = `HelmRelease "${helmRelease.name}": hash ${hash} stays in the values, although spec.auditPolicy is cleared.`;
  if (remoteTarget !== undefined) {
    const message = `${stays} The release goes to ${remoteTarget}. Remote targets are not supported.`;
    return { ...NOTHING, condition: clusterCondition(cluster, 'False', 'RemoteTargetUnsupported', message) };
  }
  const advice = helmRelease.suspended ? suspensionAdvice(cluster, { hash: NO_POLICY }) : undefined;
  if (advice !== undefined) {
    const message = sentences(stays, 'The HelmRelease is suspended.', advice, quorumWarning);
    return wait(cluster, 'HelmReleaseSuspended', message);
  }
  const isOnlyOurs = appliesPolicyRef(helmRelease) && otherOwners.length === 0;
  if (!isOnlyOurs && !areLeftovers(cluster, otherOwners)) {
    const owners = otherOwners.length > 0 ? nameOwners(otherOwners) : 'another writer';
    const action = 'Remove spec.values.audit.policyRef from its source, such as a manifest in Git.';
    return wait(cluster, 'FieldConflict', sentences(stays, `The reference is owned by ${owners}.`, action));
  }
  const failed = changeMustWait(cluster, { hash: NO_POLICY });
  if (failed !== undefined) {
    const { keepsReport, message, reason, requeueAfterMs } = failed;
    const plan = wait(cluster, reason, sentences(stays, message));
    return {
      ...plan,
      ...(keepsReport && cluster.deployment.condition ? { condition: 'keep', heldBy: reason } : {}),
      ...(requeueAfterMs === undefined ? {} : { requeueAfterMs }),
    };
  }
  const actions: Action[] = [];
  // Written first, so that the next plan knows of the rollout even if this process ends here. An old released-at annotation would count as expired.
  const markedMs = (configMap && releasedMs(configMap, now)) ?? 0;
  const isMarked = awaitsValues(cluster) && now - markedMs < cluster.settings.pollIntervalMs;
  if (configMap !== undefined && ownership === 'ours' && !isMarked)
    actions.push(markReleased(cluster, configMap, begin(cluster, NO_POLICY)));
  actions.push(
    isOnlyOurs
      ? { type: 'ReleasePolicyRef', helmRelease }
      : { type: 'RemovePolicyRef', helmRelease, policyRef },
  );
  const cleared = `HelmRelease "${helmRelease.name}": hash ${hash} removed from the values. The ConfigMap is deleted later.`;
  return {
    actions,
    condition: canBeSeen(cluster)
      ? clusterCondition(cluster, 'Unknown', 'RollingOut', REMOVING_TEXT)
      : 'remove',
    events: [
      {
        reason: quorumWarning === undefined ? 'AuditPolicyCleared' : 'SingleControlPlane',
        message: sentences(cleared, quorumWarning),
      },
    ],
    requeueAfterMs: cluster.settings.configMapRetentionMs,
  };
}

/** Leaves the values as they are for now, and repairs the ConfigMap that they name. */
function wait(cluster: Assessment, reason: Reason, message: string): Plan {
  const { actions, events } = repairInPlace(cluster);
  return { actions, condition: clusterCondition(cluster, 'False', reason, message), events };
}

function retireConfigMap(cluster: Assessment, helmRelease: HelmRelease, configMap: PolicyConfigMap): Plan {
  const { now, rollout, settings } = cluster;
  if (configMap.deleting) return NOTHING;
  const releasedAt = releasedMs(configMap, now);
  if (releasedAt === undefined) {
    // Another writer has removed the reference, so the rollout has begun already.
    const isRecorded = rollout.changes[0]?.hash === NO_POLICY;
    const changes = [{ hash: NO_POLICY, state: 'rolling', sinceMs: now } as const, ...rollout.changes];
    const actions = [
      markReleased(cluster, configMap, isRecorded ? keptRecord(cluster) : beforeValues(cluster, changes)),
    ];
    return { ...NOTHING, actions, requeueAfterMs: settings.configMapRetentionMs };
  }
  // No rollout can finish during an outage of the API server, so the retention begins again after it.
  const due = Math.max(releasedAt, cluster.unreachableUntil ?? 0) + settings.configMapRetentionMs;
  if (now < due) return { ...NOTHING, requeueAfterMs: due - now };
  // Until then a node may still start with values that name it.
  if (!helmRelease.settled || !isFinished(rollout.phase)) return NOTHING;
  if (canBeSeen(cluster) && (rollout.spec === 'other' || rollout.isInconclusive)) return NOTHING;
  const message = `ConfigMap "${configMap.name}": deleted. The cluster no longer uses it, and its retention has passed.`;
  return {
    actions: [{ type: 'DeleteConfigMap', configMap }],
    condition: 'remove',
    events: [{ reason: 'AuditPolicyConfigMapDeleted', message }],
  };
}

function markReleased({ now }: Assessment, configMap: PolicyConfigMap, record: RecordWrite): Action {
  return { type: 'MarkReleased', configMap, releasedAt: new Date(now).toISOString(), ...record };
}
