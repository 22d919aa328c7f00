import { canWaitForShipping, mustWaitForShipping } from '../../../operator/plan/facts/shipping.ts';
import { describeMissingProof, SUGGEST_WAIVER } from '../../../operator/plan/reports/cluster/shipping.ts';
import { listNames } from '../../fleet/names.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { readShipping } from '../../fleet/warnings/log-warnings.ts';
import { warn, type Finding } from './finding.ts';

/** Lists the clusters whose next edit would wait for shipping. Only those that could wait cost a request. */
export async function checkLogs(fleets: readonly Fleet[]): Promise<Finding[]> {
  const waiting = (await Promise.all(fleets.map((fleet) => readShipping(fleet, canWaitForShipping))))
    .flat()
    .filter(mustWaitForShipping);
  return [...Map.groupBy(waiting, describeMissingProof)].map(([cause, group]) => {
    const names = listNames(
      group.map(({ deployment }) => deployment),
      true,
      Infinity,
    );
    return warn(
      'logs',
      `${names}: the next edit waits, because it would delete the audit logs on the nodes. ${cause} ${SUGGEST_WAIVER.slice(0, -1)}`,
    );
  });
}
