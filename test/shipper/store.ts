import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';

export interface StoredRecord {
  body: string;
  labels: Record<string, string>;
  /** The record's time and its observed time, in nanoseconds. */
  times: bigint[];
}

export interface Reply {
  status: number;
  headers?: Record<string, string>;
  body?: string | Buffer;
  /** By default, only the status 200 keeps the records. */
  kept?: StoredRecord[];
}

/** Returns the fields, except integers, with this number in a protobuf message. */
function readFields(message: Buffer | undefined, number: number): Buffer[] {
  const found: Buffer[] = [];
  let at = 0;
  const readVarint = (): number => {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = message![at++]!;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  while (message && at < message.length) {
    const tag = readVarint();
    const type = tag % 8;
    const length = type === 1 ? 8 : type === 5 ? 4 : readVarint() * Number(type === 2);
    if (type !== 0 && tag >> 3 === number) found.push(message.subarray(at, at + length));
    at += length;
  }
  return found;
}

const readText = (message: Buffer, number: number): string =>
  readFields(readFields(message, number)[0], 1)[0]?.toString() ?? '';

export function decodeRequest(request: Buffer): StoredRecord[] {
  return readFields(request, 1).flatMap((group) => {
    const pairs = readFields(readFields(group, 1)[0], 1);
    const labels = Object.fromEntries(
      pairs.map((pair) => [String(readFields(pair, 1)[0]), readText(pair, 2)]),
    );
    const records = readFields(group, 2).flatMap((scope) => readFields(scope, 2));
    return records.map((record) => ({
      body: readText(record, 5),
      labels,
      times: [1, 11].map((field) => readFields(record, field)[0]?.readBigUInt64LE() ?? 0n),
    }));
  });
}

/** A store on loopback that receives compressed OTLP over HTTP. */
export class OtlpStore {
  readonly records: StoredRecord[] = [];
  readonly requests: { url: string | undefined; headers: IncomingHttpHeaders; status: number }[] = [];
  reply: (records: StoredRecord[], headers: IncomingHttpHeaders) => Reply = () => ({ status: 200 });
  url = '';
  close = (): void => undefined;

  static async start(tls?: ServerOptions, host = '127.0.0.1'): Promise<OtlpStore> {
    const store = new OtlpStore();
    const listener: RequestListener = (request, response) => {
      buffer(request).then(
        (sent) => {
          const records = decodeRequest(
            (request.headers['content-encoding'] === 'zstd' ? zstdDecompressSync : gunzipSync)(sent),
          );
          const {
            status,
            headers,
            body,
            kept = status === 200 ? records : [],
          } = store.reply(records, request.headers);
          store.requests.push({ url: request.url, headers: request.headers, status });
          for (const record of kept) store.records.push(record);
          response.writeHead(status, headers).end(body);
        },
        () => response.destroy(),
      );
    };
    const server = tls ? createTlsServer(tls, listener) : createServer(listener);
    await once(server.listen(0, host), 'listening');
    store.url = `${tls ? 'https' : 'http'}://${host}:${(server.address() as AddressInfo).port}`;
    store.close = () => server.close().closeAllConnections();
    return store;
  }

  get bodies(): string[] {
    return this.records.map(({ body }) => body);
  }
}
