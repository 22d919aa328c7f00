import { CAPI_GROUP, LABEL_DELIVERY } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { describeExtension, describePermanentField, findPatchProblem } from '../../cluster-class/check.ts';
import { fetchClusterClass } from '../../cluster-class/read.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { UsageError } from '../../io.ts';
import { failed, info, ok, reportSkipped, warn, type Finding } from './finding.ts';
import { checkAccess, type Account } from './permissions.ts';

const CHECK = 'classes';

/**
 * Checks the ClusterClass of each labelled Cluster. Returns no finding unless a Cluster or the operator's role has opted in.
 * @param account the operator's ServiceAccount, or undefined if that is the current user
 */
export async function checkClasses(
  client: KubeClient,
  namespaces: readonly string[],
  account: Account | undefined,
  fleets: readonly Fleet[],
): Promise<Finding[]> {
  const scopes = namespaces.length === 0 ? [{}] : namespaces.map((namespace) => ({ namespace }));
  const attributes = { group: CAPI_GROUP, resource: 'clusters', verb: 'patch', ...scopes[0] };
  const isEnabled = await checkAccess(client, attributes, account).catch(ignoreForbidden);
  if (fleets.some(({ areClustersHidden }) => areClustersHidden))
    return isEnabled ? [reportSkipped(CHECK, 'ClusterClasses', 'You may not list Clusters')] : [];
  const keys = fleets
    .flatMap(({ cache }) => cache.clusters.list())
    .flatMap(({ classKey, target }) => (target && classKey) ?? []);
  const classes = [...new Set(keys)].sort();
  const findings = await Promise.all(classes.map((key) => checkClass(client, key)));
  if (isEnabled && findings.length === 0)
    return [info(CHECK, `ClusterClasses: no Cluster has the label ${LABEL_DELIVERY}=annotation yet`)];
  if (isEnabled === false && findings.length > 0)
    findings.push(
      failed(
        CHECK,
        `Clusters have the label ${LABEL_DELIVERY}, but the operator may not patch them. Set the chart value clusterClass.enabled`,
      ),
    );
  return isEnabled ? [...findings, ...(await checkClassAccess(client, classes, account))] : findings;
}

/** The operator delivers policies without this permission, so a role from an earlier version does not fail the check. */
async function checkClassAccess(
  client: KubeClient,
  classes: readonly string[],
  account: Account | undefined,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const namespace of new Set(classes.map((key) => key.replace(/\/.*/, '')))) {
    const attributes = { group: CAPI_GROUP, resource: 'clusterclasses', verb: 'get', namespace };
    if (!(await checkAccess(client, attributes, account)))
      findings.push(
        warn(
          CHECK,
          `the operator may not get ClusterClasses in namespace "${namespace}", so it does not notice when a faulty class is fixed. Add the permission to its role`,
        ),
      );
  }
  return findings;
}

function ignoreForbidden(error: unknown): undefined {
  if (!isKubeError(error, 'Forbidden')) throw error;
}

async function checkClass(client: KubeClient, key: string): Promise<Finding> {
  const [namespace = '', name = ''] = key.split('/');
  const subject = `ClusterClass ${key}`;
  try {
    const clusterClass = await fetchClusterClass(client, namespace, name);
    const problem = findPatchProblem(clusterClass);
    const [unknown, warning] = [describeExtension(clusterClass), describePermanentField(clusterClass)];
    const verdict = `${subject}: ${unknown ?? 'its audit patch fits'}${warning ? `. However, ${warning}` : ''}`;
    return problem === undefined
      ? (warning ? warn : unknown ? info : ok)(CHECK, verdict)
      : failed(
          CHECK,
          `${subject}: ${problem}. Generate the patch with "kubectl audit-policy class-patch -n ${namespace} ${name}" and your log options`,
        );
  } catch (error) {
    if (error instanceof UsageError) return failed(CHECK, error.message);
    if (!isKubeError(error, 'Forbidden')) throw error;
    return reportSkipped(CHECK, subject, error.message);
  }
}
