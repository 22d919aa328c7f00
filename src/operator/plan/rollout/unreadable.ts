import type { Reason } from '../../../api/reasons.ts';
import { UNREADABLE_MS } from '../defaults.ts';
import { NO_POLICY } from '../objects/changes.ts';
import type { ClusterFacts } from '../state/facts.ts';
import { findLastReport } from './loss-evidence.ts';

export const UNREADABLE = 'ControlPlaneUnreadable' satisfies Reason;

/** For a provider that confirms no rollout, only this sentence in the condition shows after a restart that the spec was readable. */
export const READ_NOTE = 'The control plane reads it.';

export function isUnread({ controlPlane, valuesHash }: ClusterFacts): boolean {
  return controlPlane.object === undefined && valuesHash !== NO_POLICY;
}

export function wasReadable(facts: ClusterFacts): boolean {
  const { controlPlane, controlPlaneStatus, record } = facts;
  if (record?.isVerified || controlPlaneStatus?.recordingPolicyFile !== undefined) return true;
  if (
    controlPlane.isReadable &&
    [record, ...(record?.earlier ?? [])].some((entry) => entry?.phase === 'done')
  )
    return true;
  return findLastReport(facts)?.message.includes(READ_NOTE) === true;
}

/** Explains why the last result no longer counts. Returns undefined unless the control plane has been unreadable for minutes. */
export function describeLastingReadError(facts: ClusterFacts): string | undefined {
  const hasLasted =
    (facts.elapsed?.unreadableMs ?? 0) >= UNREADABLE_MS || findLastReport(facts)?.reason === UNREADABLE;
  if (!hasLasted || !isUnread(facts)) return undefined;
  return `The operator can no longer see whether the control plane reads hash ${facts.valuesHash}. ${describeReadError(facts)}`;
}

export function describeReadError({ capiCluster, controlPlane, controlPlaneStatus }: ClusterFacts): string {
  const { label, readProblem } = controlPlane;
  if (capiCluster?.controlPlane === undefined)
    return 'No Cluster references its control plane. Check whether the Cluster was deleted or moved.';
  if (controlPlaneStatus?.isUnanswered) return `${label} cannot be read. Check the webhooks of its provider.`;
  return readProblem ?? `${label}: not found. Check whether it was deleted or moved.`;
}
