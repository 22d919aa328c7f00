import type { Socket } from 'node:net';

/**
 * Limits the number of open connections. Above the limit, the connection that has been idle the longest is closed, whether it stalled in
 * the handshake, during a request or afterwards. Idle clients therefore cannot lock out the API server.
 */
export class ConnectionLimit {
  readonly #max: number;
  /** Ordered from least to most recently active. */
  readonly #open = new Map<string, Socket>();
  /** The connections on which a client is waiting for a response. */
  readonly #busy = new Set<string>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Tracks a new connection until it closes. */
  add(socket: Socket): void {
    const peer = formatPeer(socket);
    this.#open.set(peer, socket);
    socket.once('close', () => this.#remove(peer, socket));
    if (this.#open.size <= this.#max) return;
    const [idlest] = [...this.#open].filter(([candidate]) => !this.#busy.has(candidate));
    if (idlest === undefined) return;
    this.#remove(...idlest);
    idlest[1].destroy();
  }

  /** Marks a connection as recently active. */
  touch(socket: Socket): void {
    const peer = formatPeer(socket);
    const found = this.#open.get(peer);
    if (found === undefined) return;
    this.#open.delete(peer);
    this.#open.set(peer, found);
  }

  /** Protects a connection from being closed while `work` runs. */
  async whileBusy<T>(socket: Socket, work: () => Promise<T>): Promise<T> {
    const peer = formatPeer(socket);
    this.#busy.add(peer);
    try {
      return await work();
    } finally {
      this.#busy.delete(peer);
      this.touch(socket);
    }
  }

  #remove(peer: string, socket: Socket): void {
    // The client may reuse its port before the old socket has emitted 'close'.
    if (this.#open.get(peer) === socket) this.#open.delete(peer);
  }
}

/** Connections are keyed by peer address, because Node.js uses separate socket objects for the TCP and TLS layers. */
function formatPeer({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
