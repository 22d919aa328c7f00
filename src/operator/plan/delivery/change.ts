import type { Assessment } from '../assess.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import { describeResumeRisk } from '../rollout/blocker.ts';
import { formatChangeNowCommand, formatResumeCommand } from '../rollout/commands.ts';

/** A Helm values update that rolls a running control plane: an initial delivery, a policy edit, a changed reference or a removal. */
export interface Change {
  /** The hash to write to the values, or `none` for a removal. */
  hash: string;
  /** Undefined for a removal. */
  policy?: ClusterAuditPolicy;
}

/** Reports whether a user has forced this particular change with the change-now annotation. */
export function isForced({ deployment, policy }: Assessment, { hash }: Change): boolean {
  return deployment.changeNow === hash || policy?.changeNow === hash;
}

export function describeChange({ hash, policy }: Change): string {
  return policy === undefined
    ? 'The removal of the policy'
    : `ClusterAuditPolicy "${policy.name}" (hash ${hash})`;
}

export function suggestChangeNow({ deployment }: Assessment, { hash }: Change): string {
  return `To change this cluster now, which can break it, run ${formatChangeNowCommand(deployment, hash)}.`;
}

/**
 * Explains how to deliver a change while the HelmRelease is suspended. Returns undefined if the change can be written anyway. That is the
 * case if resuming the HelmRelease would be harmful and the user has forced the change to prevent the harm.
 */
export function suggestResume(cluster: Assessment, change: Change): string | undefined {
  const warning = describeResumeRisk(cluster);
  if (warning === undefined)
    return `${describeChange(change)} waits until you resume it with ${formatResumeCommand(cluster.deployment)}.`;
  if (isForced(cluster, change)) return undefined;
  return `${warning} To replace its values first, which skips the canary and can break this cluster, run ${formatChangeNowCommand(cluster.deployment, change.hash)}.`;
}
