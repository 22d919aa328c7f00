import { CLUSTER_AUDIT_POLICIES, MANAGEMENTS } from '../../../api/kinds.ts';
import { DEFAULT_KCM_NAMESPACE } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readCrd } from '../../../operator/controllers/cluster-store.ts';
import { getSourceKey } from '../../../operator/controllers/policy/copies.ts';
import { readClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { formatList } from '../../../text/format.ts';
import { findRawCrd } from '../../fleet/read/read-fleet.ts';
import { ok, reportSkipped, warn, type Finding } from './finding.ts';
import { checkAccess, type Account } from './permissions.ts';

const CHECK = 'policy-sources';
const SUBJECT = 'distributed policies';

/**
 * Warns if the operator cannot read the source of a policy that KCM has copied.
 * @param clusters the keys of the clusters that roll out through KCM
 * @param watched the operator's namespaces, which is empty for all
 */
export async function checkPolicySources(
  client: KubeClient,
  clusters: readonly string[],
  watched: readonly string[],
  account: Account | undefined,
): Promise<Finding[]> {
  if (clusters.length === 0) return [];
  const list = (namespace: string) =>
    listAll(client, CLUSTER_AUDIT_POLICIES, { namespace }, (raw) => readClusterAuditPolicy(raw));
  try {
    const namespaces = new Set(clusters.map((key) => key.replace(/\/.*/, '')));
    const policies = (await Promise.all([...namespaces].map(list))).flat();
    if (!policies.some(({ isManagedByKcm }) => isManagedByKcm)) return [];
    const { releaseNamespace: namespace = DEFAULT_KCM_NAMESPACE } = readCrd(
      await findRawCrd(client, MANAGEMENTS),
      MANAGEMENTS,
    );
    const unread = new Set(
      policies.flatMap((policy) => getSourceKey({ kcmNamespace: namespace, kcmPresent: true }, policy) ?? []),
    );
    const { group, plural: resource } = CLUSTER_AUDIT_POLICIES;
    const isWatched =
      (watched.length === 0 || watched.includes(namespace)) &&
      (await checkAccess(client, { group, resource, namespace, verb: 'watch' }, account));
    for (const { key } of isWatched ? await list(namespace) : []) unread.delete(key);
    if (unread.size === 0) return [ok(CHECK, `${SUBJECT}: the operator can read their sources`)];
    const advice = isWatched
      ? 'restore the sources of distributed policies'
      : `add "${namespace}" to the chart value watchNamespaces`;
    return [
      warn(
        CHECK,
        `${advice}. The operator cannot read ${formatList([...unread].sort())}, so their holds and soak times are unknown, and clusters do not switch to their copies`,
      ),
    ];
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [reportSkipped(CHECK, SUBJECT, error.message)];
  }
}
