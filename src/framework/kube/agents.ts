import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { createSecureContext } from 'node:tls';

import { type Connection, type Credentials, isSameTls } from './connection.ts';
import { KubeError } from './errors.ts';
import type { Clock } from '../runtime/clock.ts';

/** Holds the connections and the headers that authenticate the caller. */
export interface Agents {
  readonly headers: Credentials['headers'];
  /** Keeps connections alive between requests. */
  readonly requests: HttpAgent;
  /** Opens a separate connection for each stream. */
  readonly streams: HttpAgent;
}

// The kube-apiserver closes idle connections after 90 s. Closing them earlier avoids a race with the next
// request.
const IDLE_SOCKET_MS = 60_000;
const CREDENTIALS_TTL_MS = 10_000;
// An exec plugin may hang.
const CREDENTIALS_TIMEOUT_MS = 30_000;

/**
 * Caches the access to one server.
 * Credentials are read again after ten seconds. New connections are opened when their TLS settings have
 * changed. Running requests finish on their old connection.
 */
export class AgentCache {
  readonly #connection: Connection;
  readonly #clock: Clock;
  readonly #maxSockets: number;
  #access: Agents | undefined;
  #credentials: Credentials | undefined;
  #freshUntil = Number.NEGATIVE_INFINITY;
  #refreshing: Promise<Agents> | undefined;

  constructor(connection: Connection, clock: Clock, maxSockets: number) {
    this.#connection = connection;
    this.#clock = clock;
    this.#maxSockets = maxSockets;
  }

  /**
   * Returns the current access.
   * @param rejected access that the server rejected: cached credentials are not used again
   * @throws KubeError Network if no credentials are available
   */
  get(rejected?: Agents): Agents | Promise<Agents> {
    const current = this.#access;
    // If several requests are refused together, one of them refreshes for all.
    const isRejected = rejected !== undefined && rejected === current;
    if (current !== undefined && !isRejected && this.#clock.monotonic() < this.#freshUntil) return current;
    this.#refreshing ??= this.#refresh(isRejected).finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** Closes all connections, including those in use. */
  close(): void {
    this.#access?.requests.destroy();
    this.#access?.streams.destroy();
  }

  async #refresh(isRejected: boolean): Promise<Agents> {
    const before = this.#access;
    try {
      this.#useCredentials(await this.#credentialsWithTimeout(isRejected));
    } catch (error) {
      // A file may be unreadable while it is replaced. Until then the old credentials still work.
      if (before === undefined || isRejected) throw noCredentialsError(error);
    }
    this.#freshUntil = this.#clock.monotonic() + CREDENTIALS_TTL_MS;
    if (this.#access === undefined) throw noCredentialsError(undefined);
    return this.#access;
  }

  async #credentialsWithTimeout(isRejected: boolean): Promise<Credentials> {
    const timeout = Promise.withResolvers<never>();
    const timer = this.#clock.setTimeout(
      () => timeout.reject(new Error(`no answer within ${CREDENTIALS_TIMEOUT_MS} ms`)),
      CREDENTIALS_TIMEOUT_MS,
    );
    try {
      return await Promise.race([this.#connection.credentials(isRejected), timeout.promise]);
    } finally {
      timer.cancel();
    }
  }

  #useCredentials(credentials: Credentials): void {
    const before = this.#access;
    const isSame = this.#credentials !== undefined && isSameTls(this.#credentials.tls, credentials.tls);
    this.#credentials = credentials;
    if (before !== undefined && isSame) {
      this.#access = { ...before, headers: credentials.headers };
      return;
    }
    if (before !== undefined) drain(before.requests);
    this.#access = this.#createAgents(credentials);
  }

  #createAgents({ headers, proxyAgent, tls }: Credentials): Agents {
    const poolOptions = { keepAlive: true, maxSockets: this.#maxSockets, timeout: IDLE_SOCKET_MS };
    if (proxyAgent !== undefined) {
      proxyAgent.maxSockets = Number.POSITIVE_INFINITY;
      return { headers, requests: proxyAgent, streams: proxyAgent };
    }
    if (this.#connection.server.protocol === 'http:') {
      return { headers, requests: new HttpAgent(poolOptions), streams: new HttpAgent() };
    }
    const { ca, cert, key, ...checks } = tls;
    // Shared by all connections: the agent would otherwise build a context for each, and compare the PEM
    // texts at each request.
    const secure = { ...checks, secureContext: createSecureContext({ ca, cert, key }) };
    return {
      headers,
      requests: new HttpsAgent({ ...secure, ...poolOptions }),
      streams: new HttpsAgent(secure),
    };
  }
}

/** Closes idle connections now, and the others when they become idle. */
function drain(agent: HttpAgent): void {
  agent.maxFreeSockets = 0;
  for (const sockets of Object.values(agent.freeSockets))
    for (const socket of sockets ?? []) socket.destroy();
}

function noCredentialsError(cause: unknown): KubeError {
  const why = cause instanceof Error ? cause.message : 'unknown';
  return new KubeError({ code: 'Network', message: `API server: no credentials (${why})`, cause });
}
