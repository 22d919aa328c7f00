import { getString } from '../../../api/json.ts';
import { SECRETS } from '../../../api/kinds.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';
import { KubeClient } from '../../../framework/kube/client.ts';
import type { Connection } from '../../../framework/kube/connection.ts';
import { KubeError } from '../../../framework/kube/errors.ts';
import { loadSecretConnection } from '../../../framework/kube/secret-kubeconfig.ts';
import { systemClock } from '../../../framework/runtime/clock.ts';
import { VERSION, type Io } from '../../io.ts';
import type { NamespacedName } from './follow.ts';

/** A connection to a workload cluster, with a description of where its kubeconfig came from. */
export interface ClusterAccess {
  connection: Connection;
  kubeconfig: string;
}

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
  return {
    connection: loadSecretConnection(Buffer.from(value, 'base64').toString(), kubeconfig, env, advice),
    kubeconfig,
  };
}

/** A request is short, because an API server that is being replaced may never answer. */
export async function withWorkloadCluster<T>(
  connection: Connection,
  work: (client: KubeClient) => Promise<T>,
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
  return work(new KubeClient({ transport, fieldManager: FIELD_MANAGER })).finally(() => transport.close());
}
