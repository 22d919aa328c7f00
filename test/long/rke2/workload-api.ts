import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { ControlPlane } from '../../control-plane/start.ts';

/** The provider takes a cluster for initialized once this Secret exists. */
export const SERVING_SECRET = 'rke2-serving';

export interface WorkloadApi extends Disposable {
  port: number;
  kubeconfig: string;
}

/** Serves a workload cluster's API on loopback, as a view of the management cluster that has only the Nodes with this label. */
export async function serveWorkloadApi(
  { caFile, token, url }: ControlPlane,
  nodeLabel: string,
  isInitialized: () => boolean,
): Promise<WorkloadApi> {
  const ca = readFileSync(caFile);
  const server = createServer((incoming, outgoing) => {
    const target = new URL(url + String(incoming.url));
    const { pathname, searchParams } = target;
    if (pathname === '/api/v1/nodes')
      searchParams.set('labelSelector', [nodeLabel, ...searchParams.getAll('labelSelector')].join());
    if (pathname.endsWith(SERVING_SECRET) && !isInitialized()) target.pathname += '-missing';
    const headers = { ...incoming.headers, authorization: `Bearer ${token}` };
    const upstream = request(target, { ca, headers, method: incoming.method }, (response) => {
      outgoing.writeHead(response.statusCode ?? 502, response.headers).flushHeaders();
      response.on('error', () => outgoing.destroy()).pipe(outgoing);
    });
    incoming.pipe(upstream.on('error', () => outgoing.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const name = 'workload';
  const kubeconfig = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    users: [{ name, user: {} }],
    clusters: [{ name, cluster: { server: `http://127.0.0.1:${port}` } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  });
  return { port, kubeconfig, [Symbol.dispose]: () => server.close().closeAllConnections() };
}
