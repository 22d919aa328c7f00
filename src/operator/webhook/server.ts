import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Server, createServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Logger } from '../../framework/observability/logger.ts';
import type { Clock } from '../../framework/runtime/clock.ts';
import { ConnectionLimit } from './connections.ts';
import type { Validator } from './validator.ts';
import { ValidationAbortedError, QueueFullError } from './validator-thread.ts';
import { writeReview } from './review.ts';
import type { Reviewer } from './reviewers.ts';

/** Certificate and key of the server, PEM. */
export interface ServingCertificate {
  cert: string;
  key: string;
}

export interface WebhookServerOptions {
  reviewers: ReadonlyMap<string, Reviewer>;
  validator: Validator;
  host?: string | undefined;
  port: number;
  clock: Clock;
  logger: Logger;
  /** Limits the time until a request has arrived; its headers have half of that. Default 10,000. */
  requestTimeoutMs?: number;
  /** Beyond this number the connection is closed that has been idle for longest. Default 512. */
  maxConnections?: number;
}

const MIN_TLS_VERSION = 'TLSv1.2';
/**
 * The API server closes idle connections after 90 seconds. Closing them earlier could break a call that is on
 * its way.
 */
const KEEP_ALIVE_MS = 120_000;
/** Limits the time for running requests to end after the stop. */
const SHUTDOWN_GRACE_MS = 5_000;
/** Limits all bodies together that are being read or reviewed. */
const MAX_BUFFERED_BYTES = 64 * 1024 * 1024;

/**
 * Serves the calls of the API server over HTTPS.
 * Other callers get a 4xx, or a response about an object that they sent themselves. A webhook changes
 * nothing.
 */
export class WebhookServer {
  readonly #options: WebhookServerOptions;
  readonly #budget = new BodyBudget(MAX_BUFFERED_BYTES);
  readonly #connections: ConnectionLimit;
  #server: Server | undefined;
  #hasCertificate = false;
  #isClosing = false;

  constructor(options: WebhookServerOptions) {
    this.#options = options;
    this.#connections = new ConnectionLimit(options.maxConnections ?? 512);
  }

  /** Reports whether a call would be answered. */
  get isServing(): boolean {
    return this.#server?.listening === true && this.#hasCertificate;
  }

  /**
   * Starts to listen. Connections succeed only once there is a certificate.
   * @throws Error if the address is in use
   */
  async listen(): Promise<void> {
    const { host, port, logger, requestTimeoutMs = 10_000 } = this.#options;
    const server = createServer(
      {
        minVersion: MIN_TLS_VERSION,
        handshakeTimeout: requestTimeoutMs,
        headersTimeout: requestTimeoutMs / 2,
        requestTimeout: requestTimeoutMs,
        keepAliveTimeout: KEEP_ALIVE_MS,
        connectionsCheckingInterval: Math.min(1_000, requestTimeoutMs / 4),
      },
      (request, response) => void this.#handle(request, response),
    );
    server.on('connection', (socket: Socket) => this.#connections.add(socket));
    // Port probes, and callers that do not trust the certificate, are harmless.
    server.on('tlsClientError', (error) =>
      logger.debug({ err: error }, 'webhook server: TLS handshake failed'),
    );
    const listening = once(server, 'listening');
    server.listen(port, host);
    await listening;
    server.on('error', (error) => logger.error({ err: error }, 'webhook server: error'));
    this.#server = server;
  }

  /**
   * Uses a certificate for all new connections.
   * @throws Error for an unusable certificate; the previous one stays in use
   */
  setCertificate(certificate: ServingCertificate): void {
    this.#server?.setSecureContext({ ...certificate, minVersion: MIN_TLS_VERSION });
    this.#hasCertificate = true;
  }

  /** Accepts no more connections, and closes after the running requests have ended. */
  async close(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    this.#isClosing = true;
    const closed = new Promise((resolve) => server.close(resolve));
    const timer = this.#options.clock.setTimeout(() => server.closeAllConnections(), SHUTDOWN_GRACE_MS);
    await closed;
    timer.cancel();
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#connections.touch(request.socket);
    try {
      const reviewer = this.#options.reviewers.get(request.url?.split('?', 1)[0] ?? '');
      const errorReply = reviewer === undefined ? NOT_FOUND : checkHeaders(request);
      if (reviewer === undefined || errorReply !== undefined) {
        this.#send(response, errorReply ?? NOT_FOUND);
        return;
      }
      const reply = await this.#budget.withBody(request, (body) =>
        this.#connections.whileBusy(request.socket, () => this.#review(reviewer, body)),
      );
      this.#send(response, reply === 413 ? TOO_LARGE : reply === 503 ? BUSY : reply);
    } catch (error) {
      // The caller closed the connection, which is not an error of the webhook.
      if (request.destroyed && !request.complete) return;
      const level = error instanceof QueueFullError ? 'debug' : 'error';
      this.#options.logger[level]({ err: error, path: request.url?.slice(0, 100) }, 'webhook: review failed');
      this.#send(
        response,
        error instanceof ValidationAbortedError ? { ...FAILED, body: error.message } : FAILED,
      );
    }
  }

  async #review(reviewer: Reviewer, body: Buffer): Promise<Reply> {
    const request = await this.#options.validator.read(body);
    if (request === undefined) return NOT_A_REVIEW;
    if (request.kind !== reviewer.kind) {
      return { status: 400, body: `path: accepts only ${reviewer.kind}` };
    }
    return { status: 200, body: writeReview(request.uid, await reviewer.review(request, body)) };
  }

  #send(response: ServerResponse, { status, headers = {}, body }: Reply): void {
    if (response.destroyed || response.headersSent) return;
    // The connection cannot be reused if the body was not read completely. An API server causes no 4xx.
    const isLast = this.#isClosing || !response.req.complete || (status >= 400 && status < 500);
    response.writeHead(status, {
      'content-type': typeof body === 'string' ? 'text/plain; charset=utf-8' : 'application/json',
      ...headers,
      ...(isLast ? { connection: 'close' } : {}),
    });
    response.end(typeof body === 'string' ? `${body}\n` : JSON.stringify(body));
  }
}

interface Reply {
  status: number;
  headers?: Readonly<Record<string, string>>;
  body: string | object;
}

const NOT_FOUND: Reply = { status: 404, body: 'path: unknown' };
const NOT_POST: Reply = { status: 405, headers: { allow: 'POST' }, body: 'method: not allowed. Use POST.' };
const NOT_JSON: Reply = { status: 415, body: 'content type: not supported. Use application/json.' };
const TOO_LARGE: Reply = { status: 413, body: 'body: larger than 3 MiB' };
const BUSY: Reply = {
  status: 503,
  headers: { 'retry-after': '1' },
  body: 'webhook: too many concurrent requests. Try again.',
};
const FAILED: Reply = { status: 500, body: 'webhook: internal error. See its log.' };
const NOT_A_REVIEW: Reply = { status: 400, body: 'body: not an AdmissionReview of admission.k8s.io/v1' };

function checkHeaders({ method, headers }: IncomingMessage): Reply | undefined {
  if (method !== 'POST') return NOT_POST;
  const [type = ''] = (headers['content-type'] ?? '').split(';', 1);
  return type.trim().toLowerCase() === 'application/json' ? undefined : NOT_JSON;
}

/** Limit of the API server itself for one request. */
export const MAX_BODY_BYTES = 3 * 1024 * 1024;

type IncomingRequest = Pick<IncomingMessage, 'headers' | 'iterator'> & { destroy(): unknown };

interface BufferedBody {
  request: IncomingRequest;
  bytes: number;
}

/**
 * Limits the memory for the bodies of all running requests, whatever the number of callers. Beyond the limit, the
 * request is closed that has been arriving for longest.
 */
export class BodyBudget {
  readonly #maxBytes: number;
  /** The oldest first. */
  readonly #incomplete = new Set<BufferedBody>();
  #heldBytes = 0;

  /** @param maxBytes limit for all bodies together */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Reads a whole body, and releases its memory when `use` has ended.
   * @returns the result of `use`, or the HTTP status of a refusal
   */
  async withBody<T>(request: IncomingRequest, use: (body: Buffer) => Promise<T>): Promise<T | 413 | 503> {
    if (Number(request.headers['content-length'] ?? 0) > MAX_BODY_BYTES) return 413;
    const chunks: Buffer[] = [];
    const buffered: BufferedBody = { request, bytes: 0 };
    this.#incomplete.add(buffered);
    try {
      // The refusal of a large body is sent over the same connection.
      const read = request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
      for await (const chunk of read) {
        buffered.bytes += chunk.length;
        this.#heldBytes += chunk.length;
        if (buffered.bytes > MAX_BODY_BYTES) return 413;
        if (!this.#makeRoom(buffered)) return 503;
        chunks.push(chunk);
      }
      this.#incomplete.delete(buffered);
      return await use(Buffer.concat(chunks));
    } finally {
      this.#release(buffered);
    }
  }

  /** Returns false if only complete bodies and newer ones are left. */
  #makeRoom(buffered: BufferedBody): boolean {
    for (const oldest of this.#incomplete) {
      if (this.#heldBytes <= this.#maxBytes) break;
      if (oldest === buffered) return false;
      this.#release(oldest);
      oldest.request.destroy();
    }
    return this.#heldBytes <= this.#maxBytes;
  }

  #release(buffered: BufferedBody): void {
    this.#incomplete.delete(buffered);
    this.#heldBytes -= buffered.bytes;
    buffered.bytes = 0;
  }
}

/** See `WebhookServer.use`. */
export type SetCertificate = (certificate: ServingCertificate) => void;

/** Provides the certificate of the server. */
export interface CertificateSource {
  /** Passes on the first certificate and each new one until `signal` is aborted. Never rejects. */
  run(use: SetCertificate, signal: AbortSignal): Promise<void>;
}
