import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer, Server as HttpsServer, type ServerOptions } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';

/** One received request. */
export interface Received {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
  readonly socket: Socket;
}

/** A server on loopback whose responses a test defines. */
export interface TestServer {
  readonly url: URL;
  readonly received: Received[];
  /** The number of connections opened so far. */
  readonly connections: number;
  /** The number of connections open now. */
  readonly openConnections: number;
  /** Sets the certificate for new connections. */
  setCertificate(options: ServerOptions): void;
  /** Breaks all connections, like a crash. */
  dropConnections(): void;
  close(): Promise<void>;
}

/** Handles a request to a test server. It may also destroy the socket, or do nothing. */
export type Handler = (request: Received, response: ServerResponse) => void;

/** Starts a server; with `tls` it speaks HTTPS. */
export async function startServer(handler: Handler, tls?: ServerOptions): Promise<TestServer> {
  const received: Received[] = [];
  const sockets = new Set<Socket>();
  let connections = 0;
  const listener = (message: IncomingMessage, response: ServerResponse): void => {
    const chunks: Buffer[] = [];
    message.on('data', (chunk: Buffer) => chunks.push(chunk));
    message.on('error', () => undefined);
    message.on('end', () => {
      const request = {
        method: message.method ?? '',
        url: message.url ?? '',
        headers: message.headers,
        body: Buffer.concat(chunks).toString('utf8'),
        socket: message.socket,
      };
      received.push(request);
      handler(request, response);
    });
  };
  const server = tls === undefined ? createHttpServer(listener) : createHttpsServer(tls, listener);
  server.on('connection', (socket: Socket) => {
    connections += 1;
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const dropConnections = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    url: new URL(`${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`),
    received,
    get connections() {
      return connections;
    },
    get openConnections() {
      return sockets.size;
    },
    setCertificate(options) {
      if (server instanceof HttpsServer) server.setSecureContext(options);
    },
    dropConnections,
    async close() {
      const closed = new Promise((resolve) => server.close(resolve));
      dropConnections();
      await closed;
    },
  };
}

export function sendJson(
  response: ServerResponse,
  status: number,
  body: unknown,
  headers: Record<string, string> = {},
): void {
  response.writeHead(status, { 'content-type': 'application/json', ...headers });
  response.end(JSON.stringify(body));
}

/** Responds with a Status, as an API server does when it rejects a request. */
export function sendStatus(
  response: ServerResponse,
  code: number,
  reason: string,
  headers: Record<string, string> = {},
): void {
  sendJson(response, code, { kind: 'Status', code, reason, message: `this is ${reason}` }, headers);
}
