import { ANNOTATION_LOG } from '../../../api/names.ts';
import { ENROL_STORE } from '../../../operator/plan/reports/cluster/shipping.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import { listNames } from '../names.ts';
import type { NamespacedName } from '../read/follow.ts';
import type { LogLoss } from '../state/log-loss.ts';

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
