import type { IncomingHttpHeaders } from 'node:http';
import { KubeError, errorFromStatus } from './errors.ts';
import type { ResponseReader } from './exchange.ts';
import type { KubeResponse } from './transport.ts';

// Only the message of an error is used, and it needs no more than this.
const MAX_ERROR_BYTES = 2 ** 20;

/**
 * Reads a whole answer and parses it if it is JSON.
 * @throws KubeError InvalidResponse for invalid JSON, TooLarge for more than `maxBytes`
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
      throw new KubeError({ code: 'TooLarge', message: `API server: the answer exceeds ${maxBytes} bytes` });
    },
    end: () => ({ status, headers, body: parse(chunks, headers) }),
  };
}

/** Reads the answer to a refused request, and throws it as an error. */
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
      message: 'API server: the answer is not valid JSON',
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

/**
 * Reads the Retry-After header, which holds seconds or a date.
 * @param now epoch milliseconds
 * @returns milliseconds
 */
function readRetryAfter(headers: IncomingHttpHeaders, now: number): number | undefined {
  const value = headers['retry-after'];
  if (value === undefined) return undefined;
  const delayMs = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - now;
  return Number.isFinite(delayMs) ? Math.max(0, delayMs) : undefined;
}

const LINE_FEED = 0x0a;
/** Protects the memory from an attack or an accident. */
const MAX_LINE_BYTES = 64 * 2 ** 20;

/**
 * Splits a stream of bytes into lines of UTF-8 text, whatever the size of its chunks.
 * Each byte is scanned once and copied at most once. A character may span two chunks.
 */
export class LineSplitter {
  readonly #onLine: (line: string) => void;
  #pending: Buffer[] = [];
  #pendingBytes = 0;

  /** @param onLine called with each line that is not empty, without its line feed */
  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  /** @throws RangeError if a line is too long, or the error of `onLine` */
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

  /** Emits the last line, which may lack a line feed. */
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
