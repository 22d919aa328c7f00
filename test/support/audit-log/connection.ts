import { Agent, request, type RequestOptions } from 'node:https';
import type { ClientRequest, IncomingMessage } from 'node:http';

export interface Reply {
  status: number;
  text: string;
}

export interface Sent {
  method: string;
  /** The path exactly as it is sent, without encoding or normalisation. */
  path: string;
  headers: Record<string, string>;
  body?: string;
  /** Closes the connection after the first line of the response, like a client that stops a watch. */
  hangsUp?: boolean;
}

const TIMEOUT_MS = 20_000;

/** Sends requests verbatim. Each has its own connection, so that no request is queued or retried. */
export class Connection {
  readonly #agent: Agent;
  readonly #target: { host: string; port: string };

  constructor(server: string, ca: string) {
    const { hostname, port } = new URL(server);
    this.#target = { host: hostname, port };
    this.#agent = new Agent({ ca, keepAlive: false });
  }

  /** Sends a request, and returns the response whatever its status. An upgraded connection returns 101 once the server has closed it. */
  async send(sent: Sent): Promise<Reply> {
    const { method, path, headers, body, hangsUp = false } = sent;
    const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
    const options: RequestOptions = {
      ...this.#target,
      method,
      path,
      agent: this.#agent,
      headers: { ...headers, ...length },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    return await new Promise((resolve, reject) => {
      const outgoing = request(options);
      outgoing.on('error', reject);
      outgoing.on('response', (response) => {
        read(response, outgoing, hangsUp).then(resolve, reject);
      });
      outgoing.on('upgrade', (response, socket) => {
        socket.on('error', () => undefined);
        socket.on('close', () => {
          resolve({ status: response.statusCode ?? 0, text: '' });
        });
        socket.resume();
      });
      outgoing.end(body);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

function read(response: IncomingMessage, outgoing: ClientRequest, hangsUp: boolean): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const done = (): void => {
      resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') });
    };
    response.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      if (!hangsUp || !chunk.includes('\n')) return;
      done();
      outgoing.destroy();
    });
    response.on('error', (error) => {
      if (!hangsUp) reject(error);
    });
    response.on('end', done);
  });
}
