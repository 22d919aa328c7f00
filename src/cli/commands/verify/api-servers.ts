import { getList, getNumber, getString } from '../../../api/json.ts';
import { LEASES, PODS, type Resource } from '../../../api/kinds.ts';
import type { Connection } from '../../../framework/kube/connection.ts';
import { isKubeError, KubeError } from '../../../framework/kube/errors.ts';
import { collectionPath } from '../../../framework/kube/resources.ts';
import type { KubeRequest, KubeResponse } from '../../../framework/kube/transport.ts';
import { systemClock } from '../../../framework/runtime/clock.ts';
import type { ApiServer } from './verdict.ts';

export interface ApiServerReport {
  /** The source of the flags: each API server's `/flagz` endpoint or its Pod spec. */
  method: 'flagz' | 'pods';
  /** The number of running API servers. */
  live: number;
  apiServers: ApiServer[];
}

/* Limits the response size, because the workload cluster is untrusted. The largest valid response is a Pod list (about 20 KB per Pod). */
const MAX_BYTES = 2 ** 20;
const REQUEST_TIMEOUT_MS = 10_000;
/** This many connections are enough to reach all five API servers behind a load balancer that picks backends at random. */
const MAX_CONNECTIONS = 40;
/** An API server renews its Lease every 10 to 20 seconds. After a crash, the stale Lease remains for an hour. */
const MAX_LEASE_AGE_MS = 60_000;

type HttpGet = (path: string, more?: Pick<KubeRequest, 'accept' | 'query'>) => Promise<KubeResponse>;

/**
 * Reads the audit flags of every API server in a cluster.
 * @param now returns the management cluster's time in epoch milliseconds
 * @throws KubeError
 */
export async function inspectApiServers(
  connection: Connection,
  userAgent: string,
  now: () => number,
  signal: AbortSignal,
): Promise<ApiServerReport> {
  // Import lazily, because `--help` does not need the HTTP client.
  const { HttpTransport } = await import('../../../framework/kube/http-transport.ts');
  const clock = systemClock;
  const transport = new HttpTransport({ connection, clock, random: Math.random, userAgent, maxInFlight: 1 });
  const limits = { signal, timeoutMs: REQUEST_TIMEOUT_MS, maxBytes: MAX_BYTES, isRetried: false };
  const get: HttpGet = (path, more) => transport.request({ method: 'GET', path, ...more, ...limits });
  try {
    await requireReadiness(get);
    const leases = await list(get, LEASES, 'apiserver.kubernetes.io/identity=kube-apiserver');
    const recent = leases.items.filter(
      (lease) => leases.dateMs - readTime(lease, 'spec', 'renewTime') <= MAX_LEASE_AGE_MS,
    );
    const live = recent.length;
    if (live === 0)
      throw invalidResponse('no running kube-apiserver found (by its identity Lease in kube-system)');
    const servers = await queryEachServer(get, () => transport.close(), live, now);
    if (servers !== undefined) return { method: 'flagz', live, apiServers: servers };
    const pods = await list(get, PODS, 'component=kube-apiserver');
    // The mirror pod and the Lease of a replaced node both outlive it by about a minute.
    const { current = [], deleted = [] } = Object.groupBy(pods.items, (pod) =>
      getString(pod, 'metadata', 'deletionTimestamp') === undefined ? 'current' : 'deleted',
    );
    const running = recent.filter((lease) => !deleted.some((pod) => hasStoppedBefore(lease, pod)));
    const apiServers = current.flatMap((pod) => readPod(pod, now() - pods.dateMs));
    if (apiServers.length > 0) return { method: 'pods', live: running.length, apiServers };
    // After a restart, the kubelet can take 45 seconds to update the status of the new mirror pod.
    if (pods.items.length > 0)
      throw invalidResponse(
        'the pod of kube-apiserver does not report a running container yet, which is normal after a restart. Try again in a minute',
      );
    throw invalidResponse(
      'cannot read the flags of kube-apiserver. This needs Kubernetes 1.36, or 1.35 with the feature gates ComponentFlagz and ComponentStatusz',
    );
  } finally {
    transport.close();
  }
}

/** An API server keeps serving its flags after etcd has lost its quorum, and Cluster API keeps reporting the cluster as available. */
async function requireReadiness(get: HttpGet): Promise<void> {
  if (!(await isFailing(get, '/readyz'))) return;
  // Every user may read /readyz, but /readyz/etcd would need another permission.
  throw invalidResponse(
    (await isFailing(get, '/readyz?exclude=etcd&exclude=etcd-readiness'))
      ? 'kube-apiserver is not ready. If this lasts, run "kubectl get --raw /readyz" in that cluster to see whether etcd or another check fails'
      : 'kube-apiserver cannot read from etcd, which may have lost its quorum. See "kubectl audit-policy docs runbooks/etcd-member"',
  );
}

async function isFailing(get: HttpGet, path: string): Promise<boolean> {
  try {
    await get(path);
    return false;
  } catch (error) {
    // A proxy may hide the path.
    if (isKubeError(error, 'Forbidden', 'NotFound')) return false;
    if (isKubeError(error) && error.status === 500) return true;
    throw error;
  }
}

/** Reports whether a Lease belongs to a pod's node, and has not been renewed since the pod's deletion was requested. */
function hasStoppedBefore(lease: unknown, pod: unknown): boolean {
  const graceMs = (getNumber(pod, 'metadata', 'deletionGracePeriodSeconds') ?? 0) * 1000;
  return (
    getString(lease, 'metadata', 'labels', 'kubernetes.io/hostname') === getString(pod, 'spec', 'nodeName') &&
    readTime(lease, 'spec', 'renewTime') <= readTime(pod, 'metadata', 'deletionTimestamp') - graceMs
  );
}

/**
 * Reconnects until every API server has responded, since the load balancer routes each connection to a single server. Returns undefined if
 * the API servers do not serve `/flagz`.
 */
async function queryEachServer(
  get: HttpGet,
  disconnect: () => void,
  live: number,
  now: () => number,
): Promise<ApiServer[] | undefined> {
  const found = new Map<string, ApiServer>();
  for (let count = 0; count < MAX_CONNECTIONS && found.size < live; count += 1) {
    disconnect();
    try {
      const { body: status, headers } = await get('/statusz', { accept: buildAcceptHeader('Statusz') });
      if (headers.connection === 'close')
        throw invalidResponse('a proxy closes each connection, so the API servers cannot be distinguished');
      const { body: flagz } = await get('/flagz', { accept: buildAcceptHeader('Flagz') });
      const server = parseResponses(status, flagz, now());
      // Include the flags in the key. Two servers may start in the same second, but they usually differ in at least one flag.
      found.set(JSON.stringify([server.startTime, flagz]), server);
    } catch (error) {
      // Before Kubernetes 1.35, these endpoints only serve plain text and respond with 406.
      if (isKubeError(error) && (error.status === 404 || error.status === 406)) return undefined;
      throw error;
    }
  }
  return [...found.values()];
}

/** Lists all known API versions, so that the API server can pick the best one that it supports. */
function buildAcceptHeader(kind: string): string {
  const versions = ['v1', 'v1beta1', 'v1alpha1'];
  return versions.map((version) => `application/json;v=${version};g=config.k8s.io;as=${kind}`).join(',');
}

function parseResponses(status: unknown, flagz: unknown, nowMs: number): ApiServer {
  const startMs = readTime(status, 'startTime');
  const uptimeSeconds = getNumber(status, 'uptimeSeconds');
  const isValid = uptimeSeconds !== undefined && getString(flagz, 'flags', 'audit-policy-file') !== undefined;
  if (Number.isNaN(startMs) || !isValid)
    throw invalidResponse('cannot parse the response from /statusz or /flagz');
  const startedMs = nowMs - uptimeSeconds * 1000;
  return toApiServer(startMs, startedMs, (name) => getString(flagz, 'flags', name));
}

/** Reads the flags from a kubeadm or RKE2 static Pod. Returns an empty list if the container is not running. */
function readPod(pod: unknown, skewMs: number): ApiServer[] {
  const isApiServer = (entry: unknown) => getString(entry, 'name') === 'kube-apiserver';
  const container = getList(pod, 'spec', 'containers').find(isApiServer);
  const status = getList(pod, 'status', 'containerStatuses').find(isApiServer);
  const startMs = readTime(status, 'state', 'running', 'startedAt');
  if (Number.isNaN(startMs)) return [];
  const words = [...getList(container, 'command'), ...getList(container, 'args')].map(String);
  const flag = (name: string) =>
    words.findLast((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
  return [toApiServer(startMs, startMs + skewMs, flag)];
}

function toApiServer(
  startMs: number,
  startedMs: number,
  flag: (name: string) => string | undefined,
): ApiServer {
  return {
    startTime: new Date(startMs).toISOString(),
    startedMs,
    auditPolicyFile: flag('audit-policy-file') ?? '',
    auditLogPath: flag('audit-log-path') ?? '',
    auditWebhookConfigFile: flag('audit-webhook-config-file') ?? '',
  };
}

async function list(get: HttpGet, resource: Resource, labelSelector: string) {
  const { body, headers } = await get(collectionPath(resource, 'kube-system'), { query: { labelSelector } });
  return { items: getList(body, 'items'), dateMs: Date.parse(String(headers.date)) };
}

/** Reads a timestamp as epoch milliseconds. Returns NaN if it is missing or invalid. */
function readTime(value: unknown, ...path: string[]): number {
  return Date.parse(getString(value, ...path) ?? '');
}

function invalidResponse(message: string): KubeError {
  return new KubeError({ code: 'InvalidResponse', message });
}
