import { getString } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, MUTATING_ADMISSION_POLICY_BINDINGS } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { count } from '../../../text/format.ts';
import { forEachLimit } from '../../fleet/read/read-fleet.ts';
import { info, ok, reportSkipped, warn, type Finding } from './finding.ts';
import type { ClustersByMode } from './clusters.ts';

const CHECK = 'default-policy';
const MAX_PARALLEL_READS = 10;

/**
 * Reports namespaces that are missing the policy named by the chart's `defaultPolicy` value. A missing policy is only a warning, because
 * Helm runs this check right after installing the CRD, before any policy can exist.
 * @param namespaces the namespaces to check; if empty, every namespace that has clusters
 */
export async function checkDefaultPolicy(
  client: KubeClient,
  operatorName: string,
  namespaces: readonly string[],
  modes: ClustersByMode,
): Promise<Finding[]> {
  try {
    const binding = await client.find(MUTATING_ADMISSION_POLICY_BINDINGS, {
      name: `${operatorName}-default`,
    });
    const name = getString(binding, 'spec', 'paramRef', 'name');
    if (name === undefined) return [];
    const withClusters = Object.values(modes).flatMap((keys) => keys.map((key) => key.replace(/\/.*/, '')));
    const checked = [...new Set(namespaces.length > 0 ? namespaces : withClusters)];
    const missing: string[] = [];
    await forEachLimit(checked, MAX_PARALLEL_READS, async (namespace) => {
      if ((await client.find(CLUSTER_AUDIT_POLICIES, { namespace, name })) === undefined)
        missing.push(namespace);
    });
    return [evaluate(name, checked.length, missing.sort())];
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [reportSkipped(CHECK, 'default policy', error.message)];
  }
}

function evaluate(name: string, total: number, missing: readonly string[]): Finding {
  const subject = `default policy "${name}"`;
  if (total === 0) return info(CHECK, `${subject}: create it in each namespace before the first cluster`);
  if (missing.length === 0) return ok(CHECK, `${subject}: exists in ${count(total, 'namespace')}`);
  return warn(
    CHECK,
    `${subject} is missing in ${count(missing.length, 'namespace')}: ${missing.join(', ')}. Create it there, or new clusters get no default`,
  );
}
