import type { Socket } from 'node:net';

/**
 * Limits the number of connections. Beyond the limit, the one is closed whose caller has been silent for longest,
 * whether during the handshake, in a request, or after it. Idle callers therefore keep nobody out.
 */
export class ConnectionLimit {
  readonly #max: number;
  /** The longest silence first. */
  readonly #open = new Map<string, Socket>();
  /** Connections whose caller waits for an answer. */
  readonly #busy = new Set<string>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Counts a new connection until it is closed. */
  add(socket: Socket): void {
    const peer = formatPeer(socket);
    this.#open.set(peer, socket);
    socket.once('close', () => this.#remove(peer, socket));
    if (this.#open.size <= this.#max) return;
    const [idlest] = [...this.#open].filter(([each]) => !this.#busy.has(each));
    if (idlest === undefined) return;
    this.#remove(...idlest);
    idlest[1].destroy();
  }

  /** Records that the caller has made a request, or got an answer. */
  touch(socket: Socket): void {
    const peer = formatPeer(socket);
    const found = this.#open.get(peer);
    if (found === undefined) return;
    this.#open.delete(peer);
    this.#open.set(peer, found);
  }

  /** Keeps a connection open while `work` answers its caller. */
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
    // The caller may use the same port again before the old connection is closed.
    if (this.#open.get(peer) === socket) this.#open.delete(peer);
  }
}

/** Identifies a connection. Node.js has one object for its TLS and another for its TCP. */
function formatPeer({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
