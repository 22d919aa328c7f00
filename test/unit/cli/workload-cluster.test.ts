import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { inspectShippers } from '../../../src/cli/commands/verify/shippers.ts';
import { readClusterAccess, withWorkloadCluster } from '../../../src/cli/fleet/read/workload-cluster.ts';
import type { KubeClient } from '../../../src/framework/kube/client.ts';
import { renderKubeconfig } from '../../control-plane/credentials.ts';

test.each([
  [65_536, 'read'],
  [65_537, 'TooLarge'],
])('a kubeconfig of %d bytes is %s', async (bytes, result) => {
  const value = btoa(renderKubeconfig({ server: 'https://edge.example', ca: '', token: 'a' }).padEnd(bytes));
  const client = { find: () => Promise.resolve({ data: { value } }) } as unknown as KubeClient;
  const access = readClusterAccess(client, { name: 'edge', namespace: 'fleet' }, {});
  expect(
    await access.then(
      () => 'read',
      (error: unknown) => (error as { code: string }).code,
    ),
  ).toBe(result);
});

test.each([
  [
    'never ends',
    { metadata: { resourceVersion: '1', continue: 'more' }, items: [{}] },
    'InvalidResponse',
    32,
  ],
  ['is above 1 MiB', { metadata: { resourceVersion: '1' }, items: ['a'.repeat(2 ** 20)] }, 'TooLarge', 4],
])('verify gives up on a list that %s', async (_, body, code, expected) => {
  let requests = 0;
  const server = createServer((_, response) => {
    requests += 1;
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connection = {
    server: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    namespace: undefined,
    credentials: () => Promise.resolve({ headers: {}, tls: {}, proxyUrl: undefined }),
  };
  const report = withWorkloadCluster(connection, inspectShippers, { isUntrusted: true });
  await expect(report.finally(() => server.close())).rejects.toMatchObject({ code });
  expect(requests).toBe(expected);
});
