import { ANNOTATION_CHANGE_NOW, ANNOTATION_REQUESTED_AT, FLUX_SAFE_FLAG } from '../../../api/names.ts';
import type { Assessment } from '../assess.ts';
import { isInProgress } from '../objects/changes.ts';
import type { DeliveryTarget } from '../objects/target.ts';
import type { ObjectMeta } from '../objects/object-meta.ts';

/** This module builds the commands that condition messages suggest. Double quotes set each command off from the surrounding text. */

export function formatChangeNowCommand(deployment: ObjectMeta, hash: string): string {
  return formatAnnotateCommand(deployment, ANNOTATION_CHANGE_NOW, hash);
}

export function formatAnnotateCommand({ name, namespace }: ObjectMeta, key: string, value: string): string {
  return `"kubectl annotate --overwrite clusterdeployment -n ${namespace} ${name} ${key}=${value} ${FLUX_SAFE_FLAG}"`;
}

/** Returns the command that restores a waiting cluster's revision. That revision must be stored, working, and from the same mutable policy. */
export function findRollbackCommand(cluster: Assessment): string | undefined {
  const { arePoliciesImmutable, configMap, fleet, policy, record, rollout, storedRevisions } = cluster;
  if (policy === undefined || arePoliciesImmutable || configMap?.policy !== policy.name) return undefined;
  const isWorking = !isInProgress(rollout.phase) && rollout.phase !== 'failed' && !fleet?.recorded?.halt;
  if (record === undefined || !isWorking) return undefined;
  const sha256 = storedRevisions.find((stored) => stored.startsWith(record.hash));
  return sha256 && formatRollbackCommand(policy, sha256);
}

export function formatRollbackCommand({ name, namespace }: ObjectMeta, sha256: string): string {
  return `"kubectl audit-policy undo -n ${namespace} ${name} --to ${sha256.slice(0, 8)}"`;
}

export function formatApproveCommand({ name, namespace }: ObjectMeta, hash: string): string {
  return `"kubectl audit-policy approve -n ${namespace} ${name} --hash ${hash}"`;
}

export function formatResumeCommand({ name, namespace }: ObjectMeta): string {
  return `"kubectl patch helmrelease -n ${namespace} ${name} --type=merge -p 'spec: {suspend: false}'", or in Git if it is suspended there`;
}

/**
 * Flux only resets its failure counts if both annotations have the same value and that value differs from the last one it handled.
 * https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/api/v2/annotations.go#L43
 */
export function formatRetryCommand({ flux, name, namespace }: DeliveryTarget): string {
  const value = `retry-${Number(/^retry-(\d{1,9})$/.exec(flux.lastReset ?? '')?.[1] ?? 0) + 1}`;
  return `"kubectl annotate --overwrite helmrelease -n ${namespace} ${name} ${ANNOTATION_REQUESTED_AT}=${value} reconcile.fluxcd.io/resetAt=${value} ${FLUX_SAFE_FLAG}"`;
}
