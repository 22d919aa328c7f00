import { hasDesiredMetadata, hasExactContent } from '../facts/deployed-state.ts';
import { isStoredAsDelivered } from '../facts/record.ts';
import type { Action, Decision } from '../types.ts';
import type { DeliverableCluster } from './checks.ts';
import { markCanary } from './halt-and-canary.ts';
import { continueRecord, startRecord } from './record.ts';
import { writeConfigMap } from './repair.ts';

/** Writes the ControllerRevision, then the ConfigMap, then the HelmRelease values, skipping whatever is already up to date. */
export function planDelivery(cluster: DeliverableCluster): Decision {
  const { areValuesCurrent, desired, target, conflictingManagers } = cluster;
  const { sha256, yaml, hash } = desired;
  const actions: Action[] = [];
  if (!isStoredAsDelivered(cluster, sha256)) actions.push({ type: 'KeepRevision', sha256, yaml });
  if (!areValuesCurrent) actions.push(...markCanary(cluster, sha256));
  actions.push(...planConfigMapWrites(cluster));
  if (!areValuesCurrent) {
    const overLeftBehind = conflictingManagers.length > 0;
    actions.push({ type: 'SetPolicyRef', target, hash, overLeftBehind });
  }
  return { step: 'deliver', actions };
}

/** The delivery checks have already established that the ConfigMap does not belong to someone else. */
function planConfigMapWrites(cluster: DeliverableCluster): Action[] {
  const { areValuesCurrent, configMap, desired, desiredReverts, policy } = cluster;
  const { sha256, yaml } = desired;
  const isSameData = configMap !== undefined && hasExactContent(configMap, sha256);
  // A new cluster can start without its policy while the write is interrupted. The write then replaces running nodes.
  const hasStartedSince = configMap?.stateBefore === 'new' && cluster.isInstalled;
  const isRecorded = areValuesCurrent || (cluster.isValuesWritePending && !hasStartedSince);
  if (isSameData && isRecorded && hasDesiredMetadata(cluster, sha256) && desiredReverts === undefined)
    return [];
  // Tie the revert count to the delivered revision, so that it survives if someone edits the ConfigMap data before the Helm values.
  const counted = configMap?.annotatedSha256 === sha256 ? configMap.reverts : undefined;
  const reverts = desiredReverts ?? counted;
  return writeConfigMap(cluster, isSameData, {
    content: { sha256, yaml },
    policy: policy.name,
    ...(areValuesCurrent ? continueRecord(cluster) : startRecord(cluster, desired.hash)),
    ...(reverts ? { reverts } : {}),
  });
}
