import { Agent, request } from 'node:https';
import type { IncomingMessage } from 'node:http';
import { StringDecoder } from 'node:string_decoder';
import { asRecord, asString, dig } from '../../test/support/json.ts';
import type { Connection } from '../floor/bare-client.ts';

export interface WatchEvent {
  type: string;
  /** The object as the API server sent it. */
  object: unknown;
}

export interface Watch {
  /** Rejects when the watch breaks. Never resolves. */
  readonly failed: Promise<never>;
  close(): void;
}

/**
 * Watches a collection from now on, over a separate connection, and resolves once the response has started. The API server closes a watch
 * that falls behind, so this resumes after the last event. A gap is an error.
 */
export async function watchCollection(
  { server, ca, token }: Connection,
  path: string,
  onEvent: (event: WatchEvent) => void,
): Promise<Watch> {
  const agent = new Agent({ ca });
  const get = (query: string): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const headers = { accept: 'application/json', authorization: `Bearer ${token}` };
      request(new URL(`${path}?${query}`, server), { agent, headers }, resolve)
        .on('error', reject)
        .end();
    });
  const list: unknown = JSON.parse(await readBody(await get('limit=1')));
  let version = asString(dig(list, 'metadata', 'resourceVersion'), `resourceVersion of ${path}`);
  let isClosed = false;
  const { promise: failed, reject } = Promise.withResolvers<never>();
  const fail = (error: unknown): void => {
    if (!isClosed) reject(error);
  };
  const open = async (): Promise<void> => {
    const stream = await get(`watch=true&timeoutSeconds=86400&resourceVersion=${version}`);
    if (stream.statusCode !== 200) throw new Error(`watch of ${path}: ${await readBody(stream)}`);
    stream.on('error', fail);
    stream.on('end', () => {
      if (!isClosed) open().catch(fail);
    });
    readLines(stream, (line) => {
      try {
        const event = parseEvent(line);
        version = asString(dig(event.object, 'metadata', 'resourceVersion'), 'resourceVersion of an event');
        onEvent(event);
      } catch (error) {
        fail(error);
      }
    });
  };
  await open();
  // Callers await this promise only during a measurement.
  failed.catch(() => undefined);
  return {
    failed,
    close() {
      isClosed = true;
      agent.destroy();
    },
  };
}

function parseEvent(line: string): WatchEvent {
  const event = asRecord(JSON.parse(line), 'watch event');
  const type = asString(event.type, 'type of a watch event');
  if (type === 'ERROR') throw new Error(`watch: ${JSON.stringify(event.object)}`);
  return { type, object: event.object };
}

function readLines(stream: IncomingMessage, onLine: (line: string) => void): void {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  stream.on('data', (chunk: Buffer) => {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line !== '') onLine(line);
  });
}

async function readBody(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString('utf8');
}
