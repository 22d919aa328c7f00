import { ANNOTATION_WINDOW } from '../../../api/names.ts';
import { formatTime } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import { type Change, describeChange } from '../delivery/change.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';
import type { FailedCheck } from '../types.ts';
import { evaluateWindows, isOutsideWindows } from './schedule.ts';

export function isWindowClosed({ capiCluster, deployment, now, record }: Assessment): boolean {
  // Flux may install a new cluster before the operator has written its first policy.
  if (capiCluster?.isInitializing && record === undefined) return false;
  return isOutsideWindows(deployment.schedule?.windows, now);
}

/** Returns when one of the cluster's windows next opens or closes, or Infinity. */
export function findWindowChange({ deployment, now }: Pick<Assessment, 'deployment' | 'now'>): number {
  return evaluateWindows(deployment.schedule?.windows ?? [], now).untilMs;
}

export function waitingForWindow(cluster: Assessment, change: Change): FailedCheck | undefined {
  if (!isWindowClosed(cluster)) return undefined;
  const invalid = describeInvalidWindow(cluster.deployment);
  if (invalid !== undefined)
    return { reason: 'InvalidWindow', message: `${invalid} ${describeChange(change)} waits until then.` };
  return {
    reason: 'OutsideWindow',
    message: `${describeChange(change)} waits for the maintenance window, which opens at ${formatTime(findWindowChange(cluster))}.`,
  };
}

export function describeInvalidWindow({ name, schedule }: ClusterDeployment): string | undefined {
  if (schedule?.problem === undefined) return undefined;
  return `ClusterDeployment "${name}": annotation ${ANNOTATION_WINDOW} is invalid, because ${schedule.problem}. Write a window such as "Mon-Fri 22:00-04:00 Europe/Berlin", or remove the annotation.`;
}
