import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { findShippingObstacle, losesLogOnEdit } from '../../../operator/plan/facts/shipping.ts';

/** Set for a cluster whose update deletes its nodes' logs without waiting. The value says whether the cluster could ship them. */
export type LogLoss = 'canShip' | 'cannotShip';

export function findLogLoss(facts: ClusterFacts): LogLoss | undefined {
  const { capiCluster, controlPlane } = facts;
  if (!losesLogOnEdit(facts)) return undefined;
  return findShippingObstacle(capiCluster?.controlPlane?.kind ?? '', controlPlane.object)
    ? 'cannotShip'
    : 'canShip';
}
