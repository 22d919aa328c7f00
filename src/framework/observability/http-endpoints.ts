import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import { isAborted } from '../runtime/clock.ts';

/** The address that a server listens on. If `host` is unset, the server listens on all interfaces. */
export interface BindAddress {
  readonly host?: string | undefined;
  readonly port: number;
}

/** The response from a route handler. The status defaults to 200, and the content type defaults to plain text. */
export interface RouteResponse {
  readonly status?: number;
  readonly contentType?: string;
  readonly body: string;
}

export interface HttpEndpointsOptions {
  /** Identifies the server in logs and errors. */
  readonly name: string;
  readonly address: BindAddress;
  /** Handlers keyed by URL path, without the query string. */
  readonly routes: Readonly<Record<string, () => RouteResponse | Promise<RouteResponse>>>;
  /** Called when a handler throws. */
  readonly onError: (error: unknown) => void;
  /** Called with the address and port that the server is bound to. */
  readonly onListening?: (address: { readonly host: string; readonly port: number }) => void;
}

const REQUEST_TIMEOUT_MS = 10_000;
const MAX_CONNECTIONS = 64;
const MAX_HEADER_BYTES = 8192;

/**
 * Serves health probes and Prometheus metrics. Only GET requests are accepted, and request bodies are discarded. `run` serves until its
 * signal is aborted, and rejects if the server cannot listen.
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
    // `once` rejects if the server emits an error first.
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
