import { ANNOTATION_CHANGE_NOW, ANNOTATION_REQUESTED_AT, FLUX_SAFE_FLAG } from '../../../../api/names.ts';
import type { ObjectMeta } from '../../objects/object-meta.ts';
import type { DeliveryTarget } from '../../objects/target.ts';

/** This module builds the commands that condition messages suggest. Double quotes set each command off from the surrounding text. */

/** Every text that offers `change-now` has this warning. */
export const FORCE_RISK = 'can break the cluster, and also skips its window and any consent';

export function formatChangeNowCommand(
  deployment: Pick<ObjectMeta, 'name' | 'namespace'>,
  hash: string,
): string {
  return formatAnnotateCommand(deployment, ANNOTATION_CHANGE_NOW, hash);
}

export function formatAnnotateCommand(
  { name, namespace }: Pick<ObjectMeta, 'name' | 'namespace'>,
  key: string,
  value: string,
): string {
  return `"kubectl annotate --overwrite clusterdeployment -n ${namespace} ${name} ${key}=${value} ${FLUX_SAFE_FLAG}"`;
}

/** The command names no revision, because one cluster does not know which revisions the others have run. */
export function formatUndoCommand({ name, namespace }: ObjectMeta): string {
  return `"kubectl audit-policy undo -n ${namespace} ${name}"`;
}

/** Without a namespace, the command covers all copies of the policy. */
export function formatHoldRemoval(name: string, namespace: string | undefined): string {
  return `"kubectl audit-policy resume ${namespace === undefined ? '-A' : `-n ${namespace}`} ${name}"`;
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
