import { listUnenrolled } from '../../../operator/controllers/unenrolled.ts';
import type { ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import {
  findShippingObstacle,
  isLogWaived,
  losesLogOnEdit,
  mustWaitForShipping,
} from '../../../operator/plan/facts/shipping.ts';
import type { CapiCluster } from '../../../operator/plan/objects/capi-cluster.ts';
import { explainUnshippedLog, SUGGEST_WAIVER } from '../../../operator/plan/reports/cluster/shipping.ts';
import { listNames } from '../../fleet/names.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { formatUnlabelCommands, readShipping } from '../../fleet/warnings/log-warnings.ts';
import { failed, warn, type Finding } from './finding.ts';
import { checkLogins, readLoginNames } from './logins.ts';

const CHECK = 'logs';

/** Checks what the next edit would do to each cluster's log. A cluster whose log is waived costs no request. */
export async function checkLogs(fleets: readonly Fleet[]): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const fleet of fleets) {
    const clusters = await readShipping(
      fleet,
      (facts) =>
        facts.capiCluster?.hasShippingLabel ?? (!isLogWaived(facts) && facts.capiCluster !== undefined),
    );
    const audited = clusters.filter(({ deployment }) => deployment.auditPolicy !== undefined);
    const logins = await readLoginNames(fleet);
    findings.push(
      ...checkLabels(fleet, clusters, (namespace) => logins?.has(namespace) ?? true),
      ...describe(clusters.filter(mustWaitForShipping), 'waits, because it would delete'),
      ...describe(audited.filter(losesLogOnEdit), 'does not wait, and deletes'),
      ...(await checkLogins(fleet, logins)),
    );
  }
  return findings;
}

function describe(clusters: readonly ClusterFacts[], effect: string): Finding[] {
  return [...Map.groupBy(clusters, explainUnshippedLog)].map(([cause, group]) => {
    const names = listNames(
      group.map(({ deployment }) => deployment),
      true,
      Infinity,
    );
    return warn(
      CHECK,
      `${names}: the next edit ${effect} the audit logs on the nodes. ${cause} ${SUGGEST_WAIVER.slice(0, -1)}`,
    );
  });
}

/** Fails for the labelled clusters that `enrol` leaves out. */
function checkLabels(
  { cache }: Fleet,
  clusters: readonly ClusterFacts[],
  hasSet: (namespace: string) => boolean,
): Finding[] {
  const withCause = [
    ...listUnenrolled(cache).map(({ cluster }) => ({ cluster, cause: 'it has no ClusterDeployment' })),
    ...clusters.map(({ capiCluster, controlPlane }) => ({
      cluster: capiCluster,
      cause: findShippingObstacle(capiCluster?.controlPlane?.kind ?? '', controlPlane.object),
    })),
  ].filter(
    (each): each is { cluster: CapiCluster; cause: string } =>
      each.cause !== undefined && each.cluster?.hasShippingLabel === true && !each.cluster.deleting,
  );
  return [...Map.groupBy(withCause, ({ cause }) => cause)].map(([cause, group]) => {
    const labelled = group.map(({ cluster }) => cluster);
    return failed(
      CHECK,
      `${listNames(labelled, true, Infinity)}: has the shipping label, although ${cause}. Its guards can block every drain, and its shipper can send credentials. Enrol it, or remove the label from Git and run "${formatUnlabelCommands(labelled, hasSet).join('; ')}"`,
    );
  });
}
