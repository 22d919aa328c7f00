import type { IncomingHttpHeaders } from 'node:http';
import { KubeError, errorFromStatus } from './errors.ts';
import type { ResponseReader } from './exchange.ts';
import type { KubeResponse } from './transport.ts';

// Only the message of an error response is used, so the rest of a huge body can be discarded.
const MAX_ERROR_BYTES = 2 ** 20;

/**
 * Buffers a response and parses it if it is JSON.
 * @throws KubeError InvalidResponse if the JSON is invalid, or TooLarge if the body exceeds `maxBytes`
 */
export function createJsonReader(
  status: number,
  headers: IncomingHttpHeaders,
  maxBytes = Number.POSITIVE_INFINITY,
): ResponseReader<KubeResponse> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return {
    chunk: (chunk) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes <= maxBytes) return;
      throw new KubeError({
        code: 'TooLarge',
        message: `API server: the response exceeds ${maxBytes} bytes`,
      });
    },
    end: () => ({ status, headers, body: parse(chunks, headers) }),
  };
}

/** Buffers an error response and throws it as a `KubeError`. */
export function createErrorReader(
  status: number,
  headers: IncomingHttpHeaders,
  now: number,
): ResponseReader<never> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  const fail = (): never => {
    throw errorFromStatus(status, parseLeniently(chunks, headers), readRetryAfter(headers, now));
  };
  return {
    chunk: (chunk) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > MAX_ERROR_BYTES) fail();
    },
    end: fail,
  };
}

function parse(chunks: readonly Buffer[], headers: IncomingHttpHeaders): unknown {
  const text = Buffer.concat(chunks).toString('utf8');
  if (text === '') return undefined;
  if (!isJson(headers)) return text;
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new KubeError({
      code: 'InvalidResponse',
      message: 'API server: the response is not valid JSON',
      cause: error,
    });
  }
}

function parseLeniently(chunks: readonly Buffer[], headers: IncomingHttpHeaders): unknown {
  try {
    return parse(chunks, headers);
  } catch {
    return undefined;
  }
}

function isJson(headers: IncomingHttpHeaders): boolean {
  return headers['content-type']?.startsWith('application/json') === true;
}

/** Converts a Retry-After header (seconds or an HTTP date) to a delay in milliseconds. `now` is in epoch milliseconds. */
function readRetryAfter(headers: IncomingHttpHeaders, now: number): number | undefined {
  const value = headers['retry-after'];
  if (value === undefined) return undefined;
  const delayMs = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - now;
  return Number.isFinite(delayMs) ? Math.max(0, delayMs) : undefined;
}

const LINE_FEED = 0x0a;
/** Bounds memory use if the server sends a line that never ends. */
const MAX_LINE_BYTES = 64 * 2 ** 20;

/** Splits a byte stream into UTF-8 lines, regardless of chunk boundaries. Each byte is scanned once and copied at most once. */
export class LineSplitter {
  readonly #onLine: (line: string) => void;
  #pending: Buffer[] = [];
  #pendingBytes = 0;

  /** @param onLine called with each non-empty line, without the trailing newline */
  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  /** @throws RangeError if a line is too long, or any error that `onLine` throws */
  push(chunk: Buffer): void {
    let start = 0;
    for (;;) {
      const end = chunk.indexOf(LINE_FEED, start);
      if (end < 0) break;
      this.#append(chunk.subarray(start, end));
      this.#emit();
      start = end + 1;
    }
    this.#append(chunk.subarray(start));
  }

  /** Emits the last line even if it has no trailing newline. */
  end(): void {
    this.#emit();
  }

  #append(part: Buffer): void {
    if (part.length === 0) return;
    this.#pendingBytes += part.length;
    if (this.#pendingBytes > MAX_LINE_BYTES)
      throw new RangeError(`answer: a line exceeds ${MAX_LINE_BYTES} bytes`);
    this.#pending.push(part);
  }

  #emit(): void {
    if (this.#pendingBytes === 0) return;
    const [first] = this.#pending;
    const isWhole = this.#pending.length === 1 && first !== undefined;
    const line = isWhole
      ? first.toString('utf8')
      : Buffer.concat(this.#pending, this.#pendingBytes).toString('utf8');
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#onLine(line);
  }
}
