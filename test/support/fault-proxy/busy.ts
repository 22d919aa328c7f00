import type { Server } from 'node:https';
import type { Socket } from 'node:net';

/** Counts work that will finish on its own, without the clock having to advance. */
export class Busy {
  readonly #things = new Set<object>();

  get isBusy(): boolean {
    return this.#things.size > 0;
  }

  begin(thing: object): void {
    this.#things.add(thing);
  }

  end(thing: object): void {
    this.#things.delete(thing);
  }

  /** Counts TLS handshakes, too. */
  watchHandshakes(server: Server): void {
    let handshakes: Socket[] = [];
    server.on('connection', (socket: Socket) => {
      handshakes.push(socket);
      this.begin(socket);
      socket.on('close', () => this.end(socket));
    });
    server.on('secureConnection', () => {
      // The event does not say which handshake has ended. They end in about the order in which they began.
      const first = handshakes.find((socket) => this.#things.has(socket));
      handshakes = handshakes.filter((socket) => socket !== first);
      if (first) this.end(first);
    });
  }
}
