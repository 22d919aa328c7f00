import { at, getList, getString } from '../../../api/json.ts';
import { CONFIG_MAPS } from '../../../api/kinds.ts';
import { configMapName, FIELD_MANAGER, POLICY_KEY } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError, KubeError } from '../../../framework/kube/errors.ts';
import { findRemoteTarget, getAcceptedPolicy } from '../../../operator/plan/facts/deployed-state.ts';
import { readStoredEntries } from '../../../operator/plan/facts/record.ts';
import { OLD_K0SMOTRON } from '../../../operator/plan/reports/cluster/shipping.ts';
import { getTargetState, type ClusterState } from '../../fleet/state/cluster-state.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { formatAddress } from '../../fleet/read/session.ts';
import {
  readClusterAccess,
  withWorkloadCluster,
  type ClusterAccess,
} from '../../fleet/read/workload-cluster.ts';
import { VERSION, type Io } from '../../io.ts';
import { inspectApiServers, type ApiServerReport } from './api-servers.ts';
import { findEarlierPeriods } from './earlier-periods.ts';
import { inspectShippers, type ShippingReport } from './shippers.ts';
import { evaluateApiServer, evaluateCluster, type ApiServer, type Verdict } from './verdict.ts';

/** The result of verifying one cluster, as printed by `-o json`. A field is null if its value is unknown. */
export interface Verification extends Verdict {
  namespace: string;
  name: string;
  policy: string | null;
  hash: string | null;
  /** The YAML of the policy that `hash` refers to. */
  text: string | null;
  /** The time (RFC 3339) at which this cluster's policy revision was first written to the management cluster. */
  writtenAt: string | null;
  checkedAt: string;
  /** The source of the kubeconfig. */
  kubeconfig: string | null;
  server: string | null;
  method: ApiServerReport['method'] | null;
  /** The number of running API servers. */
  live: number | null;
  apiServers: (Omit<ApiServer, 'startedMs'> & Verdict)[];
  /** Set if the Cluster has opted in to shipping, and its kubeconfig was found. */
  shipping?: ShippingReport;
}

const TIMEOUT_SECONDS = 30;

/**
 * Determines which policy a cluster's API servers are running. Errors from that cluster are reported in the result, not thrown.
 * @param access defaults to the kubeconfig in the cluster's Secret
 */
export async function verifyEnforcement(
  fleet: Fleet,
  cluster: ClusterState,
  env: Io['env'],
  access?: ClusterAccess,
): Promise<Verification> {
  const { client, clock } = fleet.session;
  const { namespace, name } = cluster;
  const [observed] = await fleet.observe([`${namespace}/${name}`]);
  const accepted = observed && getAcceptedPolicy(observed);
  const verification: Verification = {
    namespace,
    name,
    result: 'not enforced',
    reason: '',
    policy: cluster.policy?.name ?? null,
    hash: accepted?.hash ?? null,
    text: accepted?.yaml ?? null,
    writtenAt: null,
    checkedAt: new Date(clock.now()).toISOString(),
    kubeconfig: null,
    server: null,
    method: null,
    live: null,
    apiServers: [],
  };
  if (cluster.policy === null)
    return { ...verification, reason: 'it references no policy. Set spec.auditPolicy.' };
  if (observed === undefined || accepted === undefined)
    return { ...verification, reason: `ClusterAuditPolicy "${cluster.policy.name}" is missing or invalid.` };
  try {
    const writtenMs = await findWriteTime(client, cluster, accepted.hash);
    if (Number.isFinite(writtenMs)) verification.writtenAt = new Date(writtenMs).toISOString();
    const { connection, kubeconfig } = access ?? (await readKubeconfigSecret(client, observed, env));
    Object.assign(verification, { kubeconfig, server: formatAddress(connection) });
    Object.assign(verification, await verifyShipping(observed, connection));
    const { method, live, apiServers } = await inspectApiServers(
      connection,
      `${FIELD_MANAGER}/${VERSION}`,
      () => clock.now(),
      AbortSignal.timeout(TIMEOUT_SECONDS * 1000),
    );
    const revisions = fleet.cache.revisions.byIndex('namespace', namespace);
    const earlier = findEarlierPeriods(accepted.hash, readStoredEntries(observed), revisions);
    const evaluated = apiServers.map(({ startedMs, ...server }) => ({
      ...server,
      ...evaluateApiServer({ ...server, startedMs }, { hash: accepted.hash, writtenMs, earlier }),
    }));
    return { ...verification, method, live, apiServers: evaluated, ...evaluateCluster(evaluated, live) };
  } catch (error) {
    return { ...verification, result: 'unknown', reason: describeError(error) };
  }
}

/**
 * Returns the time at which this revision was first written for the cluster, in epoch milliseconds, or Infinity if it never was. A field
 * manager has a single timestamp for all its fields, and that timestamp can be later than the actual write, so the earliest one is used.
 */
async function findWriteTime(client: KubeClient, cluster: ClusterState, hash: string): Promise<number> {
  const { namespace, name, since } = cluster;
  const configMap = await client.find(CONFIG_MAPS, { namespace, name: configMapName(name) });
  const hasContent = sha256Hex(getString(configMap, 'data', POLICY_KEY) ?? '').startsWith(hash);
  const writes = getList(configMap, 'metadata', 'managedFields').filter(
    (entry) => hasContent && at(entry, 'fieldsV1', 'f:data', `f:${POLICY_KEY}`) !== undefined,
  );
  const times = [
    getTargetState(cluster)?.hash === hash ? since : null,
    ...writes.map((entry) => getString(entry, 'time')),
  ];
  return Math.min(...times.map((time) => Date.parse(time ?? '')).filter((ms) => !Number.isNaN(ms)));
}

async function readKubeconfigSecret(
  client: KubeClient,
  observed: Observed,
  env: Io['env'],
): Promise<ClusterAccess> {
  const { namespace } = observed.deployment;
  const { name } = observed.capiCluster ?? observed.deployment;
  const [remote, advice] = [findRemoteTarget(observed), '. Use --child-kubeconfig'];
  if (remote === undefined) return await readClusterAccess(client, { name, namespace }, env, advice);
  const message = `Secret "${namespace}/${name}-kubeconfig": it is in ${remote}${advice}`;
  throw new KubeError({ code: 'NotFound', message });
}

function describeError(error: unknown): string {
  if (!isKubeError(error)) throw error;
  const { code, message } = error;
  if (code === 'Aborted')
    return `the API servers have not all answered within ${TIMEOUT_SECONDS} s. Try again.`;
  if (code === 'Unauthorized') return 'the API server rejects the credentials in the kubeconfig. Renew them.';
  const hint = code === 'Forbidden' ? ' config/verify in the repository has the roles that you need.' : '';
  return `${message.replace(/\.$/, '')}.${hint}`;
}

async function verifyShipping(
  observed: Observed,
  connection: ClusterAccess['connection'],
): Promise<Pick<Verification, 'shipping'>> {
  if (!observed.capiCluster?.hasShippingLabel) return {};
  try {
    const report = await withWorkloadCluster(connection, inspectShippers, { isUntrusted: true });
    if (!guardMayFail(observed)) return { shipping: report };
    const result = report.result === 'shipping' ? 'unprotected' : report.result;
    return { shipping: { result, problems: [...report.problems, OLD_K0SMOTRON] } };
  } catch (error) {
    return { shipping: { result: 'unknown', problems: [describeError(error)] } };
  }
}

/** A control plane that cannot be read does not show that its k0smotron is new enough. */
function guardMayFail({ capiCluster, controlPlaneStatus }: Observed): boolean {
  const plane = controlPlaneStatus?.controlPlane;
  return plane ? plane.hasOldK0smotron === true : capiCluster?.controlPlane?.kind === 'K0sControlPlane';
}
