import { ANNOTATION_WINDOW } from '../../../api/names.ts';
import { formatTime } from '../../../text/format.ts';
import type { Assessment } from '../assess.ts';
import { type Change, describeChange } from '../delivery/change.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';
import type { ClosedGate } from '../types.ts';
import { evaluateWindows, isOutsideWindows } from './schedule.ts';

/** Returns when one of the cluster's windows next opens or closes, or Infinity. */
export function findWindowChange({ deployment, now }: Pick<Assessment, 'deployment' | 'now'>): number {
  return evaluateWindows(deployment.schedule?.windows ?? [], now).untilMs;
}

export function waitingForWindow(cluster: Assessment, change: Change): ClosedGate | undefined {
  if (!isOutsideWindows(cluster.deployment.schedule?.windows, cluster.now)) return undefined;
  const invalid = describeInvalidWindow(cluster.deployment);
  if (invalid !== undefined)
    return {
      reason: 'InvalidWindow',
      waitsFor: 'invalidWindow',
      message: `${invalid} ${describeChange(change)} waits until then.`,
    };
  return {
    reason: 'OutsideWindow',
    waitsFor: 'window',
    message: `${describeChange(change)} waits for the maintenance window, which opens at ${formatTime(findWindowChange(cluster))}.`,
  };
}

export function describeInvalidWindow({ name, schedule }: ClusterDeployment): string | undefined {
  if (schedule?.problem === undefined) return undefined;
  return `ClusterDeployment "${name}": annotation ${ANNOTATION_WINDOW} is invalid, because ${schedule.problem}. Write a window such as "Mon-Fri 22:00-04:00 Europe/Berlin", or remove the annotation.`;
}
