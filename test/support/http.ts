import { Agent, request } from 'node:https';
import type { IncomingHttpHeaders } from 'node:http';
import { createSecureContext } from 'node:tls';

export interface HttpRequest {
  method: string;
  /** The request path, including the query string. */
  path: string;
  headers?: Record<string, string>;
  body?: string;
}

export interface HttpResponse {
  status: number;
  headers: IncomingHttpHeaders;
  text: string;
}

export interface HttpClient {
  /** Resolves with any status. Rejects only if there is no response. */
  send(request: HttpRequest): Promise<HttpResponse>;
  /** Calls `onData` for each chunk of the response to a GET request. Resolves when the stream ends for any reason. */
  stream(
    request: Pick<HttpRequest, 'path' | 'headers'>,
    onData: () => void,
    signal: AbortSignal,
  ): Promise<void>;
  close(): void;
}

const TIMEOUT_MS = 30_000;

/** Returns an HTTPS client for one server, with kept-alive connections. */
export function createHttpClient(server: string, ca: string | undefined): HttpClient {
  const secureContext = createSecureContext({ ca });
  const agent = new Agent({ keepAlive: true, maxSockets: 16, secureContext });
  // A stream keeps its connection, so it must not count towards that limit.
  const streams = new Agent({ secureContext });
  return {
    send: ({ method, path, headers = {}, body }) =>
      new Promise((resolve, reject) => {
        const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
        const outgoing = request(
          new URL(path, server),
          { method, agent, headers: { ...headers, ...length }, signal: AbortSignal.timeout(TIMEOUT_MS) },
          (response) => {
            const chunks: Buffer[] = [];
            response.on('data', (chunk: Buffer) => chunks.push(chunk));
            response.on('error', reject);
            response.on('end', () => {
              const text = Buffer.concat(chunks).toString('utf8');
              resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
            });
          },
        );
        outgoing.on('error', reject);
        outgoing.end(body);
      }),
    stream: ({ path, headers }, onData, signal) =>
      new Promise((resolve) => {
        request(new URL(path, server), { agent: streams, headers, signal }, (response) =>
          response.on('data', onData),
        )
          .on('error', () => undefined)
          .on('close', resolve)
          .end();
      }),
    close() {
      agent.destroy();
      streams.destroy();
    },
  };
}
