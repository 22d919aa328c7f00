import { joinSentences } from '../../../../text/format.ts';
import { isFinished } from '../../objects/changes.ts';
import { mayBeBrokenByPolicy } from '../../order/broken.ts';
import type { Assessment } from '../../progress/assess.ts';
import { isTestBlocked } from '../../waits.ts';
import { FORCE_RISK, formatChangeNowCommand } from './commands.ts';

/** This module advises an unhealthy cluster whose waiting change may be its repair. */

/** Returns undefined unless the cluster is broken, and would get the change as soon as another cluster has tested it. */
export function describeAwaitedTest(cluster: Assessment, change: string): string | undefined {
  if (!awaitsTest(cluster)) return undefined;
  return isTestRunning(cluster)
    ? `${change} is untested. This cluster gets it once it has passed on another cluster.`
    : `${change} is untested, and its test on another cluster cannot finish.`;
}

/** Offers `change-now` if the change may repair the cluster, but would not reach it otherwise. */
export function suggestForcedFix(cluster: Assessment, hash: string): string | undefined {
  if (isTestRunning(cluster) || !(awaitsTest(cluster) || mayBeRepair(cluster, hash))) return undefined;
  return joinSentences(
    cluster.quorumWarning,
    `If the deployed policy is the cause, force the change, on one cluster first. To force it here, which ${FORCE_RISK}, run ${formatChangeNowCommand(cluster.deployment, hash)}.`,
  );
}

function awaitsTest(cluster: Assessment): boolean {
  return cluster.fleet?.isTestedElsewhere === true && mayBeBrokenByPolicy(cluster);
}

function isTestRunning({ fleet }: Assessment): boolean {
  if (!fleet?.isTestedElsewhere || fleet.blocker?.delay === 'newCanary') return false;
  return fleet.wait === undefined || !isTestBlocked(fleet.wait);
}

/** A policy can stop API servers long after its rollout, for example by filling their disks. The operator cannot see that cause. */
function mayBeRepair({ controlPlane, deployed, rollout }: Assessment, hash: string): boolean {
  if (deployed === undefined || rollout.phase === 'rolling') return false;
  if (controlPlane.isApiServerDown) return true;
  const isRevert = rollout.changes.some((entry) => entry.hash === hash && isFinished(entry.phase));
  const isDegraded = controlPlane.healthProblem !== undefined && !controlPlane.isUpgrading;
  return isRevert && isDegraded && isFinished(rollout.phase);
}
