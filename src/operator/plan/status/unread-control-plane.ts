import type { RolledOutReason } from '../../../api/rolled-out.ts';
import type { Assessment } from '../assess.ts';
import { isManaged } from '../state/control-plane.ts';
import { findCurrentRolledOut } from './reported-condition.ts';

/** The verdict for a cluster whose rollout only Flux has confirmed, although its control plane may know better. */
export const CONTROL_PLANE_UNREADABLE = {
  ok: false,
  state: 'ControlPlaneUnreadable',
  message:
    'Flux has applied the values, but you cannot read the Cluster API Cluster or its control plane, and the operator has not confirmed the rollout. Ask for that permission, or run "check".',
};

const FINISHED: ReadonlySet<string> = new Set<RolledOutReason>(['Succeeded', 'Unconfirmed']);

/** Whether a rollout would count as finished only because the control plane was not read. The operator's confirmation replaces that read. */
export function isResultUnread(cluster: Assessment): boolean {
  if (!cluster.unread?.includes('controlPlane') || isManaged(cluster)) return false;
  if (cluster.isObserver) return !FINISHED.has(findCurrentRolledOut(cluster)?.reason ?? '');
  const { condition, generation } = cluster.deployment;
  return condition?.status !== 'True' || condition.observedGeneration !== generation;
}
