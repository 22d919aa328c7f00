import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { Agent, request as send } from 'node:https';

/** A request that is forwarded to the real server. */
export interface Forwarded {
  readonly method: string;
  /** The request path, including the query string. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** A response without its body. */
export interface Upstream {
  readonly answer: IncomingMessage;
  /** Aborts the request. */
  readonly abandon: () => void;
}

/** A client for the real server, with kept-alive connections. */
export class UpstreamServer {
  readonly #server: URL;
  readonly #agent: Agent;

  /** @param ca certificate authority, PEM */
  constructor(server: string, ca: string) {
    this.#server = new URL(server);
    this.#agent = new Agent({ keepAlive: true, ca });
  }

  /** Resolves when the response headers have arrived. Rejects if the connection fails or breaks. */
  send({ body, headers, method, url }: Forwarded): Promise<Upstream> {
    return new Promise((resolve, reject) => {
      const passed = withoutHeaders(headers, 'connection', 'host');
      const { hostname, port } = this.#server;
      const options = { agent: this.#agent, hostname, port, method, path: url, headers: passed };
      const outgoing = send(options, (answer) => resolve({ answer, abandon: () => outgoing.destroy() }));
      outgoing.on('error', reject);
      outgoing.end(body);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** Returns the whole body. Rejects when the connection breaks before its end. */
export async function readBody(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of message) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

/** Returns the headers without hop-by-hop headers. */
export function withoutHeaders(headers: IncomingHttpHeaders, ...names: string[]): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));
}
