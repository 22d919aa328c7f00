import { getString } from '../../../api/json.ts';
import { SECRETS } from '../../../api/kinds.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';
import { KubeClient } from '../../../framework/kube/client.ts';
import type { Connection } from '../../../framework/kube/connection.ts';
import { KubeError } from '../../../framework/kube/errors.ts';
import { loadSecretConnection } from '../../../framework/kube/secret-kubeconfig.ts';
import type { Transport } from '../../../framework/kube/transport.ts';
import { systemClock } from '../../../framework/runtime/clock.ts';
import { VERSION, type Io } from '../../io.ts';
import type { NamespacedName } from './follow.ts';

/** A connection to a workload cluster, with a description of where its kubeconfig came from. */
export interface ClusterAccess {
  connection: Connection;
  kubeconfig: string;
}

/** A tenant can write the Secret, and run the server that it names. Cluster API's kubeconfig has 6 KB, and a list of Nodes or Pods 20 KB for each. */
const MAX_KUBECONFIG_BYTES = 64 * 1024;
const MAX_ANSWER_BYTES = 2 ** 20;
const MAX_REQUESTS = 32;
const MAX_CLUSTER_MS = 30_000;

/** Reads the kubeconfig that Cluster API stores in a Secret. @param advice follows the message if the Secret is missing or invalid */
export async function readClusterAccess(
  client: KubeClient,
  { name, namespace }: NamespacedName,
  env: Io['env'],
  advice = '',
): Promise<ClusterAccess> {
  const secret = { namespace, name: `${name}-kubeconfig` };
  const kubeconfig = `Secret "${namespace}/${secret.name}"`;
  const value = getString(await client.find(SECRETS, secret), 'data', 'value');
  if (value === undefined)
    throw new KubeError({
      code: 'NotFound',
      message: `${kubeconfig}: not found, or without key "value"${advice}`,
    });
  const bytes = Buffer.from(value, 'base64');
  if (bytes.length > MAX_KUBECONFIG_BYTES)
    throw new KubeError({
      code: 'TooLarge',
      message: `${kubeconfig}: the kubeconfig is larger than ${MAX_KUBECONFIG_BYTES / 1024} KiB${advice}`,
    });
  return { connection: loadSecretConnection(bytes.toString(), kubeconfig, env, advice), kubeconfig };
}

/** A request is short, because an API server that is being replaced may never answer. */
export async function withWorkloadCluster<T>(
  connection: Connection,
  work: (client: KubeClient) => Promise<T>,
  { isUntrusted = false } = {},
): Promise<T> {
  // Import lazily, because `--help` does not need the HTTP client.
  const { HttpTransport } = await import('../../../framework/kube/http-transport.ts');
  const transport = new HttpTransport({
    connection,
    clock: systemClock,
    random: Math.random,
    userAgent: `${FIELD_MANAGER}/${VERSION}`,
    maxInFlight: 1,
    timeoutMs: 10_000,
  });
  const client = new KubeClient({
    transport: isUntrusted ? limitAnswers(transport) : transport,
    fieldManager: FIELD_MANAGER,
  });
  return work(client).finally(() => transport.close());
}

/** Bounds the time and the memory that one cluster can take, also with a list that never ends. */
function limitAnswers(transport: Transport): Transport {
  const signal = AbortSignal.timeout(MAX_CLUSTER_MS);
  let requests = 0;
  return {
    async request(request) {
      if (++requests > MAX_REQUESTS)
        throw new KubeError({
          code: 'InvalidResponse',
          message: `API server: its answers have not ended after ${MAX_REQUESTS} requests`,
        });
      return transport.request({ ...request, signal, maxBytes: MAX_ANSWER_BYTES });
    },
    stream: (request) => transport.stream({ ...request, signal }),
    close: () => transport.close(),
  };
}
