import { createServer, type Server } from 'node:net';

/** Returns distinct TCP ports that are currently free on 127.0.0.1. */
export async function findFreePorts(count: number): Promise<number[]> {
  // All ports stay open until the last one is found, so that none is returned twice.
  const servers = await Promise.all(Array.from({ length: count }, listen));
  const ports = servers.map((server) => {
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  });
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

function listen(): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      resolve(server);
    });
  });
}
