import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import { isAborted } from '../runtime/clock.ts';

/** Without a host, the server listens on all addresses. */
export interface BindAddress {
  readonly host?: string | undefined;
  readonly port: number;
}

/** The default status is 200. */
export interface RouteResponse {
  readonly status?: number;
  /** Default: plain text. */
  readonly contentType?: string;
  readonly body: string;
}

export interface HttpEndpointsOptions {
  /** Used in logs and errors. */
  readonly name: string;
  readonly address: BindAddress;
  /** Handlers by path, without the query. */
  readonly routes: Readonly<Record<string, () => RouteResponse | Promise<RouteResponse>>>;
  /** Called when a handler throws. */
  readonly onError: (error: unknown) => void;
  /** Called with the actual address and port. */
  readonly onListening?: (address: { readonly host: string; readonly port: number }) => void;
}

const REQUEST_TIMEOUT_MS = 10_000;
const MAX_CONNECTIONS = 64;
const MAX_HEADER_BYTES = 8192;

/**
 * Serves GET requests of probes and Prometheus, and reads no bodies.
 * It runs until its signal is aborted, and rejects if it cannot listen.
 */
export class HttpEndpoints {
  readonly name: string;
  readonly #options: HttpEndpointsOptions;
  readonly #server: Server;

  constructor(options: HttpEndpointsOptions) {
    this.name = options.name;
    this.#options = options;
    this.#server = createServer(
      {
        requestTimeout: REQUEST_TIMEOUT_MS,
        headersTimeout: REQUEST_TIMEOUT_MS,
        connectionsCheckingInterval: REQUEST_TIMEOUT_MS / 2,
        maxHeaderSize: MAX_HEADER_BYTES,
      },
      (request, response) => void this.#respond(request, response),
    );
    this.#server.maxConnections = MAX_CONNECTIONS;
    this.#server.timeout = REQUEST_TIMEOUT_MS;
  }

  isReady(): boolean {
    return this.#server.listening;
  }

  async run(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { address, onListening } = this.#options;
    this.#server.listen({ host: address.host, port: address.port });
    // Rejects with the server's error if that is emitted first.
    await once(this.#server, 'listening');
    const bound = this.#server.address();
    if (bound !== null && typeof bound !== 'string') onListening?.({ host: bound.address, port: bound.port });
    if (!isAborted(signal)) await once(signal, 'abort');
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    request.resume();
    const { onError, routes } = this.#options;
    const path = (request.url ?? '').split('?', 1)[0] ?? '';
    const route = Object.hasOwn(routes, path) ? routes[path] : undefined;
    try {
      if (route === undefined) send(response, { status: 404, body: 'not found\n' });
      else if (request.method !== 'GET')
        send(response, { status: 405, body: 'method not allowed\n' }, { allow: 'GET' });
      else send(response, await route());
    } catch (error) {
      onError(error);
      send(response, { status: 500, body: 'internal error\n' });
    }
  }
}

function send(
  response: ServerResponse,
  { body, contentType = 'text/plain; charset=utf-8', status = 200 }: RouteResponse,
  headers: Readonly<Record<string, string>> = {},
): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, {
    ...headers,
    'content-type': contentType,
    'content-length': Buffer.byteLength(body),
    'x-content-type-options': 'nosniff',
  });
  response.end(body);
}
