import { findKind } from '../../../operator/plan/facts/kind.ts';
import { mayBeBrokenByPolicy } from '../../../operator/plan/order/broken.ts';
import { assessCluster } from '../../../operator/plan/progress/assess.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import type { FleetForecast } from './fleet-state.ts';
import type { EditImpact } from './forecast.ts';
import { getScope } from './wave-warnings.ts';

/**
 * Returns a test for whether a cluster would get a revision that has not finished on any cluster of its kind, without waiting for that.
 * Only two kinds of cluster are meant to do so: a broken cluster, and a staging cluster in its turn. Staging ends at the policy's canary
 * wave, or else at the fleet's lowest wave.
 * @param isGuarded whether a cluster needs proof from its canary wave
 */
export function createUntestedCheck(
  { all, index, settings }: FleetForecast,
  isGuarded: (observed: Observed) => boolean,
): (observed: Observed, impact: EditImpact) => boolean {
  const lowestWaves = new Map<string, number>();
  for (const { deployment } of all.filter(({ policy }) => policy !== undefined)) {
    const scope = getScope(deployment, settings);
    lowestWaves.set(scope, Math.min(deployment.wave, lowestWaves.get(scope) ?? Infinity));
  }
  return (observed, { inPlace, reason, schedule, wanted, willRoll }) => {
    if (wanted === null || wanted === inPlace || !(willRoll || reason === 'ConsentNeeded')) return false;
    const { deployment, policy } = observed;
    const lastStagingWave =
      policy?.canaryWave ?? lowestWaves.get(getScope(deployment, settings)) ?? -Infinity;
    if (schedule.wave !== null && (schedule.wave <= lastStagingWave || isGuarded(observed))) return false;
    const cluster = assessCluster(observed, settings);
    const hasPassed =
      index.summary(deployment.namespace, wanted).getBestFinished(findKind(cluster) ?? '') >= 0;
    return !hasPassed && !mayBeBrokenByPolicy(cluster);
  };
}
