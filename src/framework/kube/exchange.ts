import {
  type Agent as HttpAgent,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as httpRequest,
} from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

import { KubeError } from './errors.ts';
import { abortReason, type Clock, type Timer } from '../runtime/clock.ts';

/** A single HTTP round trip. Retries and the handling of status codes are left to the caller. */
export interface ExchangeRequest {
  readonly server: URL;
  readonly agent: HttpAgent;
  readonly method: string;
  /** The request path and query string, relative to the server URL. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | number>>;
  readonly body?: string | undefined;
  /** See `KubeRequest.guard`. */
  readonly guard?: (() => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly clock: Clock;
  readonly connectTimeoutMs: number;
  readonly timeoutMs: number;
  /** Streams use `head`, so that the timeout applies only until the response headers arrive. */
  readonly timeoutCovers: 'all' | 'head';
}

/** Consumes a response body. If the reader throws, the exchange fails with that error. */
export interface ResponseReader<T> {
  chunk(chunk: Buffer): void;
  /** Called once the whole response has been received. */
  end(): T;
}

const staleSocketErrors = new WeakSet<KubeError>();

/**
 * Reports whether a request failed because the server had already closed the keep-alive connection. No response was received, so an
 * idempotent request can be retried.
 * https://github.com/nodejs/node/issues/47130
 */
export function isStaleSocketError(error: KubeError): boolean {
  return staleSocketErrors.has(error);
}

/**
 * Sends one request and streams the response to the reader.
 * @throws KubeError Timeout, Network or Aborted, or any error that the reader throws
 */
export function exchange<T>(
  request: ExchangeRequest,
  createReader: (status: number, headers: IncomingHttpHeaders) => ResponseReader<T>,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    const { clock, signal } = request;
    const timers: Timer[] = [];
    let hasResponse = false;
    let isSettled = false;
    const settle = (): boolean => {
      if (isSettled) return false;
      isSettled = true;
      for (const timer of timers) timer.cancel();
      signal?.removeEventListener('abort', onAbort);
      return true;
    };
    const fail = (error: unknown): void => {
      if (!settle()) return;
      reject(error instanceof Error ? error : new Error(String(error)));
      outgoing.destroy();
    };
    const onAbort = (): void => {
      const cause = abortReason(signal);
      fail(new KubeError({ code: 'Aborted', message: `aborted: ${cause.message}`, cause }));
    };
    const failAfter = (delayMs: number, message: string): Timer => {
      const timer = clock.setTimeout(() => fail(new KubeError({ code: 'Timeout', message })), delayMs);
      timers.push(timer);
      return timer;
    };
    const onSocketError = (error: Error): void =>
      fail(connectionError(request, outgoing, error, hasResponse));

    let outgoing: ClientRequest;
    try {
      outgoing = open(request);
    } catch (cause) {
      // Node.js throws on invalid header characters, which a corrupt token can contain.
      reject(new KubeError({ code: 'Network', message: 'request: invalid path or header', cause }));
      return;
    }
    outgoing.on('error', onSocketError);
    const send = (): void =>
      runStep(() => {
        request.guard?.();
        outgoing.end(request.body);
      });
    outgoing.on('socket', (socket) => {
      if (isSettled) return;
      const isConnected = !isConnecting(socket);
      // Run the guard as late as possible, because connecting can take a long time.
      if (request.guard !== undefined && isConnected) send();
      if (isConnected) return;
      const host = request.server.host;
      const timer = failAfter(
        request.connectTimeoutMs,
        `API server ${host}: no connection within ${request.connectTimeoutMs} ms`,
      );
      socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => {
        timer.cancel();
        if (request.guard !== undefined) send();
      });
    });
    outgoing.on('response', (incoming: IncomingMessage) => {
      hasResponse = true;
      if (request.timeoutCovers === 'head') deadline.cancel();
      incoming.on('error', onSocketError);
      runStep(() => {
        const reader = createReader(incoming.statusCode ?? 0, incoming.headers);
        incoming.on('data', (chunk: Buffer) => runStep(() => reader.chunk(chunk)));
        incoming.on('end', () =>
          runStep(() => {
            const value = reader.end();
            if (settle()) resolve(value);
          }),
        );
      });
    });
    const runStep = (step: () => void): void => {
      if (isSettled) return;
      try {
        step();
      } catch (error) {
        fail(error);
      }
    };
    const deadline = failAfter(
      request.timeoutMs,
      `API server ${request.server.host}: no answer within ${request.timeoutMs} ms`,
    );
    if (signal?.aborted === true) onAbort();
    else {
      signal?.addEventListener('abort', onAbort, { once: true });
      if (request.guard === undefined) send();
    }
  });
}

function open(request: ExchangeRequest): ClientRequest {
  const { agent, body, headers, method, path, server } = request;
  const isTls = server.protocol === 'https:';
  return (isTls ? httpsRequest : httpRequest)({
    agent,
    method,
    hostname: server.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: server.port === '' ? (isTls ? 443 : 80) : Number(server.port),
    path: server.pathname.replace(/\/$/, '') + path,
    headers: body === undefined ? headers : { ...headers, 'content-length': Buffer.byteLength(body) },
  });
}

function isConnecting(socket: Socket): boolean {
  // A TLS socket reports no protocol until its handshake is done.
  return (
    socket.connecting || (socket instanceof TLSSocket && socket.getProtocol()?.startsWith('TLS') !== true)
  );
}

function connectionError(
  { server }: ExchangeRequest,
  outgoing: ClientRequest,
  error: Error,
  hasResponse: boolean,
): KubeError {
  const code = 'code' in error ? error.code : undefined;
  // Node.js recommends a flag that has no effect, because trust.ts selects the CAs.
  const problem = error.message.replace(/;[^;]*--use-system-ca.*/, '');
  const broken = new KubeError({
    code: 'Network',
    message: `API server ${server.host}: ${hasResponse ? 'connection lost' : 'not reachable'} (${problem})`,
    cause: error,
  });
  const isReset = code === 'ECONNRESET' || code === 'EPIPE';
  if (isReset && outgoing.reusedSocket && !hasResponse) staleSocketErrors.add(broken);
  return broken;
}
