import { Agent, request } from 'node:https';

export interface Connection {
  /** `https://127.0.0.1:PORT` */
  server: string;
  /** The CA certificate in PEM format. */
  ca: string;
  token: string;
}

/** A request with a serialised body. */
export interface BareRequest {
  method: string;
  /** The request path, including the query string. */
  path: string;
  contentType: string;
  body: string;
}

/** A client that reads responses only to check their status. */
export interface BareClient {
  /** @throws Error with the server's message if the status is 300 or above, or if there is no response */
  send(request: BareRequest): Promise<void>;
  close(): void;
}

/** Returns the simplest possible Node.js client. It keeps TLS connections alive, sends bodies unchanged and discards responses. */
export function createBareClient({ server, ca, token }: Connection, connections: number): BareClient {
  const agent = new Agent({ keepAlive: true, maxSockets: connections, ca });
  const { hostname, port } = new URL(server);
  const send = ({ method, path, contentType, body }: BareRequest): Promise<void> =>
    new Promise((resolve, reject) => {
      const headers = {
        accept: 'application/json',
        authorization: `Bearer ${token}`,
        'content-type': contentType,
        'content-length': Buffer.byteLength(body),
      };
      const outgoing = request({ hostname, port, path, method, agent, headers }, (response) => {
        const { statusCode = 0 } = response;
        response.on('error', reject);
        if (statusCode < 300) {
          response.on('end', resolve);
          response.resume();
          return;
        }
        response.setEncoding('utf8');
        let text = '';
        response.on('data', (chunk: string) => (text += chunk));
        response.on('end', () => {
          reject(new Error(`${method} ${path}: ${statusCode} ${text}`));
        });
      });
      outgoing.on('error', reject);
      outgoing.end(body);
    });
  return { send, close: () => agent.destroy() };
}
