import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import {
  findShippingObstacle,
  mustWaitForShipping,
  wouldDeleteLog,
} from '../../../operator/plan/facts/shipping.ts';

/** Set for a cluster whose update deletes its nodes' logs without waiting. The value says whether the cluster could ship them. */
export type LogLoss = 'canShip' | 'cannotShip';

export function findLogLoss(facts: ClusterFacts): LogLoss | undefined {
  const { capiCluster, controlPlane } = facts;
  if (capiCluster?.hasShippingLabel || !wouldDeleteLog(facts) || mustWaitForShipping(facts)) return undefined;
  return findShippingObstacle(capiCluster?.controlPlane?.kind ?? '', controlPlane.object)
    ? 'cannotShip'
    : 'canShip';
}
