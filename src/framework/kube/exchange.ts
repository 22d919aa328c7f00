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

/** Describes one request on the wire, without retries and whatever its status. */
export interface ExchangeRequest {
  readonly server: URL;
  readonly agent: HttpAgent;
  readonly method: string;
  /** Includes the query, and is relative to the server's own path. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | number>>;
  readonly body?: string | undefined;
  /** See `KubeRequest`. */
  readonly guard?: (() => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly clock: Clock;
  readonly connectTimeoutMs: number;
  readonly timeoutMs: number;
  /** `head` limits only the time until the headers arrive, for streams. */
  readonly timeoutCovers: 'all' | 'head';
}

/** Consumes one answer. An error that it throws ends the exchange. */
export interface ResponseReader<T> {
  chunk(chunk: Buffer): void;
  /** Called when the answer is complete. */
  end(): T;
}

const staleSocketErrors = new WeakSet<KubeError>();

/**
 * Reports whether the server had closed the kept-alive connection before the request.
 * No byte of an answer arrived, so a repeatable request can be sent again.
 */
export function isStaleSocketError(error: KubeError): boolean {
  return staleSocketErrors.has(error);
}

/**
 * Sends one request, and passes its answer to the reader as it arrives.
 * @throws KubeError Timeout, Network or Aborted, or the error of the reader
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
      // Node.js refuses invalid header characters, for instance from a broken token.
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
      // The guard runs as late as possible, because connecting may take long.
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
  const code: unknown = 'code' in error ? error.code : undefined;
  const broken = new KubeError({
    code: 'Network',
    message: `API server ${server.host}: ${hasResponse ? 'connection lost' : 'not reachable'} (${error.message})`,
    cause: error,
  });
  const isReset = code === 'ECONNRESET' || code === 'EPIPE';
  if (isReset && outgoing.reusedSocket && !hasResponse) staleSocketErrors.add(broken);
  return broken;
}
