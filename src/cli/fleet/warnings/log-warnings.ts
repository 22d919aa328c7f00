import { ANNOTATION_LOG } from '../../../api/names.ts';
import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import {
  findShippingObstacle,
  mustWaitForShipping,
  wouldDeleteLog,
} from '../../../operator/plan/facts/shipping.ts';
import { ENROL_STORE } from '../../../operator/plan/reports/cluster/shipping.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import { listNames } from '../names.ts';
import type { NamespacedName } from '../read/follow.ts';

/** Set for a cluster whose update deletes its nodes' logs without waiting. The value says whether the cluster could ship them. */
export type LogLoss = 'canShip' | 'cannotShip';

export function findLogLoss(facts: ClusterFacts): LogLoss | undefined {
  const { capiCluster, controlPlane } = facts;
  if (capiCluster?.hasShippingLabel || !wouldDeleteLog(facts) || mustWaitForShipping(facts)) return undefined;
  return findShippingObstacle(capiCluster?.controlPlane?.kind ?? '', controlPlane.object)
    ? 'cannotShip'
    : 'canShip';
}

export function warnAboutLogLoss(
  clusters: readonly (NamespacedName & { logLoss?: LogLoss | undefined })[],
): Paragraph[] {
  const affected = clusters.filter(({ logLoss }) => logLoss);
  if (affected.length === 0) return [];
  const loss = `The update of ${listNames(affected, true)} deletes the audit logs on the nodes. If you collect them already, set annotation ${ANNOTATION_LOG} of the policy to "own-collector".`;
  return affected.some(({ logLoss }) => logLoss === 'canShip')
    ? [`${loss} To ship them first, run:`, { command: ENROL_STORE }]
    : [`${loss} Otherwise see "kubectl audit-policy docs shipping".`];
}
