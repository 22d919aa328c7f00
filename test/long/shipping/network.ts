import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { GATEWAY } from '../machines/network.ts';
import type { ProviderOptions } from '../machines/provider.ts';

/** Lets a node's Pods reach the test's address. In place of kube-proxy, the Service "kubernetes" leads to the load balancer. */
export function buildProviderOptions(port: number): ProviderOptions {
  const image = `sed -i 's|"routes": \\[|&{ "dst": "${GATEWAY}/32", "gw": "10.244.0.1" }, |' /etc/cni/net.d/10-pods.conflist
    nft 'add table ip test; add chain ip test out { type nat hook postrouting priority 100; }; add rule ip test out ip daddr ${GATEWAY} masquerade'
    nft 'add chain ip test in { type nat hook prerouting priority -100; }; add rule ip test in ip daddr 10.96.0.1 tcp dport 443 dnat to ${GATEWAY}:${port}'`;
  return { image, endpoint: { host: GATEWAY, port } };
}

export const TOKEN = 'secret-token';

/** Stands before the store, and requires the token. Setting `failure` makes it answer every request with that status. */
export async function startGateway(store: string) {
  const gateway = {
    url: '',
    failure: undefined as number | undefined,
    stop: () => server.close().closeAllConnections(),
  };
  const server = createServer((incoming, response) => {
    const { headers, method, url = '' } = incoming;
    const status = gateway.failure ?? (headers.authorization === `Bearer ${TOKEN}` ? undefined : 401);
    if (status !== undefined) return void incoming.resume().on('end', () => response.writeHead(status).end());
    const forwarded = request(store + url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(server.listen(0, GATEWAY), 'listening');
  gateway.url = `http://${GATEWAY}:${(server.address() as AddressInfo).port}/insert/opentelemetry`;
  return gateway as Omit<typeof gateway, 'stop'> & { stop(): void };
}
