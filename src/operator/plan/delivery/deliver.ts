import type { Condition } from '../../../api/condition.ts';
import { configMapName } from '../../../api/names.ts';
import { REASONS, type Reason } from '../../../api/reasons.ts';
import { buildClusterCondition, planProblemEvents, joinSentences } from '../messages.ts';
import { isFinished, isInProgress } from '../objects/changes.ts';
import {
  describeInProgress,
  describeRollout,
  reportsProgress,
  type RolloutCondition,
} from '../rollout/condition.ts';
import { claimCanary } from '../rollout/halt-and-canary.ts';
import { describeUnobservableRepair } from '../rollout/lost-policy.ts';
import { describeMissingBackend } from '../rollout/repair-advice.ts';
import { READ_NOTE } from '../rollout/unreadable.ts';
import { startRecord, continueRecord } from '../rollout/record-writes.ts';
import { checkPolicyMounted } from '../state/control-plane.ts';
import { hasDesiredMetadata, hasExactContent } from '../state/deployed-state.ts';
import { describeTargetVersion } from '../state/version.ts';
import type { Action, ClusterCondition, Plan, PlannedEvent } from '../types.ts';
import type { DeliverableCluster } from './delivery-checks.ts';
import { writeConfigMap } from './repair.ts';

/** Writes the ControllerRevision, then the ConfigMap, then the HelmRelease values, skipping whatever is already up to date. */
export function planDelivery(cluster: DeliverableCluster): Plan {
  const { areValuesCurrent, desired, target, storedRevisions, conflictingManagers } = cluster;
  const { sha256, yaml, hash } = desired;
  const actions: Action[] = [];
  if (!storedRevisions.includes(sha256)) actions.push({ type: 'KeepRevision', sha256, yaml });
  if (!areValuesCurrent) actions.push(...claimCanary(cluster, sha256));
  actions.push(...planConfigMapWrites(cluster));
  if (!areValuesCurrent) {
    const overLeftBehind = conflictingManagers.length > 0;
    actions.push({ type: 'SetPolicyRef', target, hash, overLeftBehind });
  }
  const condition = buildDeliveryCondition(cluster);
  return {
    actions,
    condition,
    events: [...planDeliveryEvents(cluster), ...planProblemEvents(cluster, condition)],
  };
}

/** Reports the state of the rollout. If the control plane cannot be observed, only reports whether the policy was delivered. */
function buildDeliveryCondition(cluster: DeliverableCluster): ClusterCondition | 'keep' {
  const { areValuesCurrent, deployment, desired, policy, rollout } = cluster;
  const subject = `Policy "${policy.name}" (hash ${desired.hash})`;
  const toCondition = ({ isRepeated, message, reason, status }: RolloutCondition) =>
    buildClusterCondition(
      cluster,
      status,
      reason,
      isRepeated ? message : joinSentences(message, cluster.quorumWarning),
    );
  if (!areValuesCurrent)
    return reportsProgress(cluster)
      ? toCondition(describeInProgress(subject))
      : buildSuccessCondition(cluster);
  const isUnchanged = !isInProgress(rollout.phase) && !rollout.isRecordOutdated;
  if (rollout.isInconclusive && isUnchanged && isDeliveryCondition(deployment.condition)) return 'keep';
  const problem = describeRollout(cluster);
  if (problem !== undefined) return toCondition(problem);
  const backendProblem = isFinished(rollout.phase) ? describeMissingBackend(cluster) : undefined;
  if (backendProblem === undefined) return buildSuccessCondition(cluster);
  return toCondition({
    status: 'False',
    reason: 'NothingRecorded',
    message: `${subject} is in use, but nothing is recorded. ${backendProblem}`,
  });
}

function isDeliveryCondition(condition: Condition | undefined): boolean {
  const reason = condition?.reason ?? '';
  return Object.hasOwn(REASONS, reason) && REASONS[reason as Reason].stage === 'delivered';
}

/** The delivery checks have already established that the ConfigMap does not belong to someone else. */
function planConfigMapWrites(cluster: DeliverableCluster): Action[] {
  const { areValuesCurrent, configMap, desired, desiredReverts, owner, policy } = cluster;
  const { sha256, yaml } = desired;
  const isSameData = configMap !== undefined && hasExactContent(configMap, sha256);
  const isRecorded = areValuesCurrent || cluster.isValuesWritePending;
  if (isSameData && isRecorded && hasDesiredMetadata(cluster, sha256) && desiredReverts === undefined)
    return [];
  // Tie the revert count to the delivered revision, so that it survives if someone edits the ConfigMap data before the Helm values.
  const counted = configMap?.annotatedSha256 === sha256 ? configMap.reverts : undefined;
  const reverts = desiredReverts ?? counted;
  return writeConfigMap(configMap, isSameData, {
    content: { sha256, yaml },
    owner,
    policy: policy.name,
    ...(areValuesCurrent ? continueRecord(cluster) : startRecord(cluster, desired.hash)),
    ...(reverts ? { reverts } : {}),
  });
}

function planDeliveryEvents(cluster: DeliverableCluster): PlannedEvent[] {
  const { configMap, deployed, deployment, desired, policy, quorumWarning, terms } = cluster;
  const name = configMapName(deployment.name);
  const what = `policy "${policy.name}" (hash ${desired.hash})`;
  if (!cluster.areValuesCurrent) {
    const message = joinSentences(
      `Delivered ${what} by ConfigMap "${name}" and the ${terms.place} of ${terms.kind} "${deployment.name}".`,
      deployed && `It replaces hash ${deployed.hash}.`,
      quorumWarning,
    );
    if (quorumWarning !== undefined) return [{ reason: 'SingleControlPlane', message }];
    if (deployed === undefined) return [{ reason: 'AuditPolicyConfigMapCreated', message }];
    return [{ reason: 'AuditPolicyConfigMapUpdated', message }];
  }
  if (cluster.ownership === 'adoptable') {
    const message = `ConfigMap "${name}": adopted with ${what}. The ${terms.kind} ${terms.place} stay the same, so no rollout starts.`;
    return [{ reason: 'AuditPolicyConfigMapUpdated', message }];
  }
  if (configMap !== undefined && hasExactContent(configMap, desired.sha256)) return [];
  const found = configMap === undefined ? 'deleted' : 'changed';
  const message = `ConfigMap "${name}": ${found} by another writer. Restored ${what}.`;
  return [{ reason: 'AuditPolicyConfigMapRepaired', message }];
}

function buildSuccessCondition(cluster: DeliverableCluster): ClusterCondition {
  const { controlPlane, deployment, desired, target, policy, rollout, terms } = cluster;
  const mount = checkPolicyMounted(controlPlane, desired.hash);
  const message = joinSentences(
    `Policy "${policy.name}" (hash ${desired.hash}) is delivered by ConfigMap "${configMapName(deployment.name)}" and the ${terms.place} of ${terms.kind} "${deployment.name}".`,
    target.flux.suspended ? 'The HelmRelease is suspended, so Flux does not roll out changes.' : undefined,
    mount === 'reads' ? READ_NOTE : 'The operator cannot see whether the control plane reads it.',
    mount === 'reads' && rollout.phase === 'applied'
      ? 'The operator cannot see whether all nodes run it.'
      : undefined,
    describeUnobservableRepair(cluster),
    mount === 'reads' ? undefined : controlPlane.readProblem,
    describeTargetVersion(cluster.settledVersion),
    cluster.quorumWarning,
  );
  return buildClusterCondition(cluster, 'True', 'Succeeded', message);
}
