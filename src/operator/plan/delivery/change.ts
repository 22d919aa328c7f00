import type { Assessment } from '../assess.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import { formatChangeNowCommand, formatResumeCommand } from '../rollout/commands.ts';
import { describeResumeRisk } from '../rollout/blocker.ts';

/** A write of the values that rolls a running control plane: an edit, another reference, a first delivery or a clearing. */
export interface Change {
  /** The hash that the values get; `none` for a clearing. */
  hash: string;
  /** The policy with that revision. */
  policy?: ClusterAuditPolicy;
}

/** Reports whether a user wants exactly this change now. */
export function isForced({ deployment, policy }: Assessment, { hash }: Change): boolean {
  return deployment.changeNow === hash || policy?.changeNow === hash;
}

export function describeChange({ hash, policy }: Change): string {
  return policy === undefined
    ? 'The removal of the policy'
    : `ClusterAuditPolicy "${policy.name}" (hash ${hash})`;
}

export function suggestChangeNow({ deployment }: Assessment, { hash }: Change): string {
  return `To change this cluster now, run ${formatChangeNowCommand(deployment, hash)}.`;
}

/**
 * Says how a change gets past a suspended HelmRelease; undefined if it may be written there. That is only the case if a resume would do
 * harm, and the user has forced the change to prevent that.
 */
export function suggestResume(cluster: Assessment, change: Change): string | undefined {
  const warning = describeResumeRisk(cluster);
  if (warning === undefined)
    return `${describeChange(change)} waits until you resume it with ${formatResumeCommand(cluster.deployment)}.`;
  if (isForced(cluster, change)) return undefined;
  return `${warning} To replace its values first, run ${formatChangeNowCommand(cluster.deployment, change.hash)}.`;
}
