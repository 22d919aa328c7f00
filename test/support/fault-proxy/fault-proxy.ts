import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock, type Clock } from '../../../src/framework/runtime/clock.ts';
import { createAuthority } from '../certificates.ts';
import { readKubeconfig, writeKubeconfig } from '../kubeconfig.ts';
import { Busy } from './busy.ts';
import {
  type EventFault,
  isEventFault,
  type RequestFault,
  type Rule,
  type Snapshot,
  buildStatusBody,
} from './faults.ts';
import { buildCollectionKey, matches, readRequest, type Match, type ProxiedRequest } from './request.ts';
import { SnapshotTaker, serveSnapshot } from './snapshots.ts';
import { UpstreamServer, readBody, withoutHeaders, type Forwarded } from './upstream.ts';
import { WatchRelay, readEvent } from './watch-relay.ts';

/** A mutating request that the real server has responded to. */
export interface AnsweredWrite extends ProxiedRequest {
  readonly status: number;
  /** The 1-based index of the write. Rejected writes count too. */
  readonly number: number;
  /** The body as the client sent it. */
  readonly body: string;
}

/** `swallow`: the client gets no response, and its connection stays open. `reset`: its connection is broken. */
export type WriteVerdict = 'swallow' | 'reset' | undefined;

interface ActiveRule extends Rule {
  left: number;
}

/**
 * An HTTPS reverse proxy on loopback between a client and a real API server. It forwards everything unchanged, with
 * kept-alive connections on both sides, except where rules or a hook change that.
 */
export class FaultProxy {
  /** Path of a kubeconfig with the same credentials and the proxy's address. */
  readonly kubeconfig: string;
  /** All requests, in order of arrival. */
  readonly requests: ProxiedRequest[] = [];
  /** Every write that the real server has responded to, in response order. */
  readonly writes: AnsweredWrite[] = [];
  /** Called when the real server has responded to a write, before the client gets the response. */
  onWriteAnswered: ((write: AnsweredWrite) => WriteVerdict | Promise<WriteVerdict>) | undefined;

  readonly #folder: string;
  readonly #server: Server;
  readonly #upstream: UpstreamServer;
  readonly #snapshots: SnapshotTaker;
  readonly #clock: Clock;
  readonly #sockets = new Set<Socket>();
  readonly #watches = new Set<WatchRelay>();
  /** Handshakes, and requests that no fault delays. */
  readonly #busy = new Busy();
  /** The events of each collection, without bookmarks. */
  readonly #history = new Map<string, string[]>();
  #rules: ActiveRule[] = [];

  private constructor(folder: string, server: Server, upstream: UpstreamServer, clock: Clock) {
    this.#clock = clock;
    this.#folder = folder;
    this.kubeconfig = join(folder, 'kubeconfig');
    this.#server = server;
    this.#upstream = upstream;
    this.#snapshots = new SnapshotTaker(upstream);
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
    });
    this.#busy.watchHandshakes(server);
    // Ignores a client that disconnects during a handshake.
    server.on('tlsClientError', () => undefined);
    server.on('request', (message: IncomingMessage, response: ServerResponse) => {
      this.#handle(message, response).catch(() => message.socket.destroy());
    });
  }

  /**
   * Starts the proxy. With a custom clock, the proxy sends bookmarks and ends watches by that clock in place of the server. Each watch gets
   * a bookmark every minute, and ends after its `timeoutSeconds`.
   * @param kubeconfig the path of the real server's kubeconfig, which must use a token
   */
  static async start(kubeconfig: string, clock = systemClock): Promise<FaultProxy> {
    const { ca, server: target, token } = await readKubeconfig(kubeconfig);
    const authority = createAuthority('fault-proxy-ca');
    const { cert, key } = authority.issue('fault-proxy', ['127.0.0.1']);
    // Keeps idle connections for 90 s, like a real API server, so that the client closes them.
    const server = createServer({ cert, key, keepAliveTimeout: 90_000, requestTimeout: 0 });
    const folder = await mkdtemp(join(tmpdir(), 'audit-policy-proxy-'));
    const proxy = new FaultProxy(folder, server, new UpstreamServer(target, ca), clock);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const parts = { server: `https://127.0.0.1:${port}`, ca: authority.ca, token };
    await writeKubeconfig(proxy.kubeconfig, parts);
    return proxy;
  }

  /**
   * Adds a fault from now on.
   * @returns a function that removes it
   */
  add({ fault, match, times }: Rule): () => void {
    const rule = { fault, match, left: times ?? Number.POSITIVE_INFINITY };
    this.#rules = [rule, ...this.#rules];
    return () => {
      this.#rules = this.#rules.filter((each) => each !== rule);
    };
  }

  /** Removes all rules. Silent connections stay silent. */
  clearRules(): void {
    this.#rules = [];
  }

  /** Returns the matching requests, starting at this index. */
  findRequests(match: Match, fromIndex = 1): ProxiedRequest[] {
    return this.requests.filter((request) => request.index >= fromIndex && matches(request, match));
  }

  /** Whether work is in progress that will finish on its own, without the clock having to advance. */
  get isBusy(): boolean {
    return this.#busy.isBusy;
  }

  /** Returns the matching watches that are open now, including the silent ones. */
  openWatches(match: Match = {}): ProxiedRequest[] {
    return this.#relays(match).map(({ request }) => request);
  }

  /** Permanently silences the matching open watches. Their connections stay open. */
  silenceWatches(match: Match = {}): void {
    for (const relay of this.#relays(match)) relay.silence();
  }

  /** Ends the matching open watches; with `status`, after an ERROR event with that code (410: expired). */
  endWatches(match: Match = {}, status?: number): void {
    for (const relay of this.#relays(match)) {
      if (status !== undefined)
        relay.send(JSON.stringify({ type: 'ERROR', object: buildStatusBody(status) }));
      relay.end();
    }
  }

  /**
   * Sends all past events of the matching open watches' collections again, oldest first.
   * @returns the number of events
   */
  replay(match: Match): number {
    let count = 0;
    for (const relay of this.#relays(match)) {
      for (const line of this.#history.get(buildCollectionKey(relay.request)) ?? []) {
        relay.send(line);
        count += 1;
      }
    }
    return count;
  }

  /** Returns the current content of all collections that were watched so far, for a `stale` fault. */
  takeSnapshot(): Promise<Snapshot> {
    return this.#snapshots.take();
  }

  /** Breaks all open connections. */
  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async close(): Promise<void> {
    this.#server.close();
    this.dropConnections();
    this.#upstream.close();
    await rm(this.#folder, { recursive: true, force: true });
  }

  #relays(match: Match): WatchRelay[] {
    return [...this.#watches].filter(({ request }) => matches(request, match));
  }

  async #handle(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET', url = '/' } = message;
    const request = readRequest(this.requests.length + 1, method, url, this.#clock.monotonic());
    request.accept = message.headers.accept;
    this.requests.push(request);
    this.#busy.begin(request);
    response.on('close', () => this.#busy.end(request));
    const forwarded: Forwarded = { method, url, headers: message.headers, body: await readBody(message) };
    if (request.isWatchList) this.#snapshots.record(request, forwarded);
    const fault = this.#selectFault(request);
    if (fault !== undefined) request.fault = fault.do;
    switch (fault?.do) {
      case 'answer': {
        const retryAfter = fault.retryAfterSeconds;
        request.status = fault.status;
        response.writeHead(fault.status, {
          'content-type': 'application/json',
          ...(retryAfter === undefined ? {} : { 'retry-after': String(retryAfter) }),
        });
        response.end(JSON.stringify(buildStatusBody(fault.status, fault.reason)));
        return;
      }
      case 'stale':
        if (serveSnapshot(request, fault.snapshot, response)) {
          this.#busy.end(request);
          return;
        }
        break;
      case 'delay':
        this.#busy.end(request);
        await this.#clock.sleep(fault.ms);
        this.#busy.begin(request);
        break;
      case 'reset':
      case 'silence':
        if (fault.when === 'after') await this.#forward(request, forwarded, response, fault.do);
        else if (fault.do === 'reset') message.socket.destroy();
        this.#busy.end(request);
        return;
      default:
    }
    await this.#forward(request, forwarded, response);
  }

  #selectFault(request: ProxiedRequest): RequestFault | undefined {
    for (const rule of this.#rules) {
      const { fault } = rule;
      if (isEventFault(fault) || rule.left <= 0 || !matches(request, rule.match)) continue;
      rule.left -= 1;
      return fault;
    }
    return undefined;
  }

  #eventFaults(request: ProxiedRequest): EventFault[] {
    const faults: EventFault[] = [];
    for (const { fault, match } of this.#rules) {
      if (isEventFault(fault) && matches(request, match)) faults.push(fault);
    }
    return faults;
  }

  async #forward(
    request: ProxiedRequest,
    forwarded: Forwarded,
    response: ServerResponse,
    then?: 'reset' | 'silence',
  ): Promise<void> {
    const { answer, abandon } = await this.#upstream.send(forwarded);
    const status = answer.statusCode ?? 0;
    if (request.isWatch && status === 200 && then === undefined) {
      this.#relay(request, answer, abandon, response);
      return;
    }
    const body = await readBody(answer);
    const verdict = then ?? (await this.#answered(request, status, forwarded));
    if (verdict === 'swallow') this.#busy.end(request);
    if (verdict === 'reset') response.destroy();
    if (verdict !== undefined) return;
    request.status = status;
    const headers = withoutHeaders(answer.headers, 'connection', 'transfer-encoding');
    response.writeHead(status, { ...headers, 'content-length': body.length });
    response.end(body);
  }

  async #answered(request: ProxiedRequest, status: number, { body }: Forwarded): Promise<WriteVerdict> {
    if (!request.isWrite) return undefined;
    const write = { ...request, status, number: this.writes.length + 1, body: body.toString('utf8') };
    this.writes.push(write);
    return await this.onWriteAnswered?.(write);
  }

  #relay(
    request: ProxiedRequest,
    answer: IncomingMessage,
    abandon: () => void,
    response: ServerResponse,
  ): void {
    request.status = 200;
    this.#busy.end(request);
    const relay = new WatchRelay(request, response, this.#clock, () => this.#eventFaults(request));
    if (this.#clock !== systemClock) relay.startBookmarks();
    const collection = buildCollectionKey(request);
    const history = this.#history.get(collection) ?? [];
    this.#history.set(collection, history);
    this.#watches.add(relay);
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    response.on('close', () => {
      this.#watches.delete(relay);
      abandon();
    });
    answer.setEncoding('utf8');
    answer.on('data', (chunk: string) => {
      history.push(...relay.push(chunk).filter((line) => readEvent(line).type !== 'BOOKMARK'));
    });
    answer.on('end', () => relay.end());
    // If the server dies, the proxy breaks the stream, as the client would see it without a proxy.
    answer.on('error', () => relay.break());
  }
}
