import { serializeEvent, type EventLine } from './event-line.ts';
import { toGoJson } from './json-text.ts';

/** A cache hit. Contains the cached line's payload, and the audit ID and timestamps of the new line. */
export interface LineMatch<Payload> {
  payload: Payload;
  auditID: string;
  requestReceivedTimestamp: string;
  stageTimestamp: string;
}

interface CachedLine<Payload> {
  bytes: DataView;
  /** For each position, the character class that a matching line may have there, or 0 if the byte must be identical. */
  mask: Uint8Array;
  idOffset: number;
  timesOffset: number;
  payload: Payload;
}

const DIGIT = 1;
const HEX = 2;
/** Maps each byte value to a bit mask of the character classes that it belongs to. */
const BYTE_CLASSES = Uint8Array.from({ length: 256 }, (_, byte) => {
  const char = String.fromCharCode(byte);
  return (/\d/.test(char) ? DIGIT : 0) | (/[\da-f]/.test(char) ? HEX : 0);
});

const HEAD =
  /^\{"kind":"Event","apiVersion":"audit\.k8s\.io\/v1","level":"\w+","auditID":"([\da-f-]{36})","stage":"\w+","requestURI":"[^"?]*(\?[^"]*|)","verb"/d;
const TIMES = /,"requestReceivedTimestamp":"[\d:.TZ-]{27}","stageTimestamp":"[\d:.TZ-]{27}"$/;
const ID_LENGTH = 36;
const TIME_LENGTH = 27;
const TIME_PREFIX_LENGTH = ',"requestReceivedTimestamp":"'.length;
const TIMES_LENGTH = 2 * TIME_LENGTH + '","stageTimestamp":"'.length;
const PARAMETERS = /(?:\?|\\u0026)(?:resourceVersion|timeout|timeoutSeconds)=([\dms]{1,18})/dg;
const VERSIONS = /"resourceVersion":"(\d+)"/dg;
const UIDS = /"uid":"([\da-f-]{36})"/dg;

/** A byte offset that falls after the audit ID, regardless of the audit level. */
const AFTER_ID_OFFSET = 121;
/** The verb and the username fall within this many bytes after the URI. */
const USER_BYTES = 96;
const MIN_LINE_BYTES = 300;
const MAX_LINE_BYTES = 256 * 1024;
const MAX_CACHE_BYTES = 16 * 1024 * 1024;
const MAX_LINES_PER_HASH = 16;
const SLOTS = 1 << 16;

/**
 * Recognizes log lines that differ from an earlier line only in IDs, timestamps, resource versions and digits in bodies. Most lines match,
 * so they do not have to be parsed. All other bytes must be identical. This prevents a client from disguising one request as another, and
 * guarantees that the parts of both events have the same sizes.
 */
export class LineCache<Payload> {
  readonly #byHash = new Map<number, CachedLine<Payload>[]>();
  #cachedBytes = 0;
  /** For each slot, the hash of the last unrecognized line and the number of times it has been seen. */
  readonly #missedHashes = new Int32Array(SLOTS);
  readonly #misses = new Int32Array(SLOTS);
  #block: Buffer | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));

  find(block: Buffer, start: number, end: number): LineMatch<Payload> | undefined {
    if (this.#byHash.size === 0 || !hasTypicalLength(end - start)) return undefined;
    const view = this.#getView(block);
    for (const known of this.#byHash.get(hashLine(view, start, end)) ?? []) {
      if (known.mask.length !== end - start || !matchesCachedLine(known, view, start)) continue;
      const [idOffset, timesOffset] = [start + known.idOffset, start + known.timesOffset];
      const times = block.toString('latin1', timesOffset, timesOffset + TIMES_LENGTH);
      return {
        payload: known.payload,
        auditID: block.toString('latin1', idOffset, idOffset + ID_LENGTH),
        requestReceivedTimestamp: times.slice(0, TIME_LENGTH),
        stageTimestamp: times.slice(-TIME_LENGTH),
      };
    }
    return undefined;
  }

  /** Caches a parsed line that `find` did not recognize, if the line is worth caching. */
  learn(block: Buffer, start: number, end: number, event: EventLine, payload: Payload): void {
    if (!hasTypicalLength(end - start)) return;
    const hash = hashLine(this.#getView(block), start, end);
    if (!this.#isWorthLearning(hash)) return;
    const layout = getLayout(block.toString('latin1', start, end), event);
    if (layout === undefined) return;
    if (this.#cachedBytes > MAX_CACHE_BYTES) {
      this.#byHash.clear();
      this.#misses.fill(0);
      this.#cachedBytes = 0;
    }
    this.#cachedBytes += end - start;
    const bytes = new DataView(new Uint8Array(block.subarray(start, end)).buffer);
    const others = this.#byHash.get(hash)?.slice(0, MAX_LINES_PER_HASH - 1) ?? [];
    this.#byHash.set(hash, [{ ...layout, bytes, payload }, ...others]);
  }

  /** Caching a line costs more than parsing it, and some lines never repeat. Only cache a line after 4, 8, 16, … misses. */
  #isWorthLearning(hash: number): boolean {
    const slot = hash & (SLOTS - 1);
    const misses = this.#missedHashes[slot] === hash ? (this.#misses[slot] ?? 0) + 1 : 1;
    this.#missedHashes[slot] = hash;
    this.#misses[slot] = misses;
    return misses > 2 && (misses & (misses - 1)) === 0;
  }

  #getView(block: Buffer): DataView {
    if (block !== this.#block) this.#view = new DataView(block.buffer, block.byteOffset, block.length);
    this.#block = block;
    return this.#view;
  }
}

function hasTypicalLength(bytes: number): boolean {
  return bytes >= MIN_LINE_BYTES && bytes <= MAX_LINE_BYTES;
}

/** Hashes a line's length, path, verb and user, which all matching lines share. The hash is used only to find candidates. */
function hashLine(view: DataView, start: number, end: number): number {
  const last = Math.min(end, start + 1000) - USER_BYTES;
  let hash = end - start;
  let at = start + AFTER_ID_OFFSET;
  // Hash up to the query string, or up to the quote that precedes `,"verb"`.
  for (; at < last; at++) {
    const byte = view.getUint8(at);
    if (byte === 0x3f || (byte === 0x22 && view.getInt32(at) === 0x222c2276)) break;
    hash = Math.imul(hash ^ byte, 0x01000193);
  }
  while (at < last && view.getUint8(at) !== 0x22) at++;
  for (const stop = at + USER_BYTES; at < stop; at += 4)
    hash = Math.imul(hash ^ view.getInt32(at, true), 0x5bd1e995) ^ (hash >>> 15);
  // Map lookups are fastest with small integer keys.
  return hash >> 2;
}

function matchesCachedLine({ bytes, mask }: CachedLine<unknown>, view: DataView, start: number): boolean {
  const { length } = mask;
  for (let at = 0; at < length;) {
    // Compare eight bytes at a time as doubles. Only 0 and -0 compare equal despite different bits, and JSON never contains NUL bytes.
    while (at + 8 <= length && bytes.getFloat64(at, true) === view.getFloat64(start + at, true)) at += 8;
    for (const stop = Math.min(length, at + 8); at < stop; at++) {
      const byte = view.getUint8(start + at);
      if (byte !== bytes.getUint8(at) && ((mask[at] ?? 0) & (BYTE_CLASSES[byte] ?? 0)) === 0) return false;
    }
  }
  return true;
}

/** Computes which bytes of a Latin-1 line may vary. Returns undefined for a reformatted line, where the offsets would be unreliable. */
function getLayout(text: string, line: EventLine): Omit<CachedLine<never>, 'bytes' | 'payload'> | undefined {
  const { event, requestObject, responseObject } = line;
  const [, id, query] = HEAD.exec(text)?.indices ?? [];
  if (id === undefined || query === undefined || !isCanonical(line, text.length)) return undefined;
  const measureField = (field: string, json?: string): number =>
    json === undefined ? 0 : Buffer.byteLength(`,"${field}":${json}`);
  const annotations = event.annotations === undefined ? undefined : toGoJson(event.annotations);
  const timesEnd = text.length - '}'.length - measureField('annotations', annotations);
  const bodiesEnd = timesEnd - '"'.length - TIMES_LENGTH - TIME_PREFIX_LENGTH;
  if (!TIMES.test(text.slice(bodiesEnd, timesEnd))) return undefined;
  const bodies =
    measureField('requestObject', requestObject) + measureField('responseObject', responseObject);

  const mask = new Uint8Array(text.length);
  const allowClass = (byteClass: number, from: number, to: number): void => {
    for (let at = from; at < to; at++)
      if (((BYTE_CLASSES[text.charCodeAt(at)] ?? 0) & byteClass) !== 0) mask[at] = byteClass;
  };
  const allowMatches = (byteClass: number, pattern: RegExp, from: number, to: number): void => {
    for (const { indices } of text.slice(from, to).matchAll(pattern)) {
      const [start = 0, end = 0] = indices?.[1] ?? [];
      allowClass(byteClass, from + start, from + end);
    }
  };
  allowClass(HEX, ...id);
  allowMatches(DIGIT, PARAMETERS, ...query);
  allowMatches(DIGIT, VERSIONS, query[1], bodiesEnd - bodies);
  allowClass(DIGIT, bodiesEnd - bodies, timesEnd);
  allowMatches(HEX, UIDS, query[1], bodiesEnd);
  return { mask, idOffset: id[0], timesOffset: bodiesEnd + TIME_PREFIX_LENGTH };
}

function isCanonical(line: EventLine, bytes: number): boolean {
  return line.bytes === bytes + 1 && serializeEvent(line.event, line) === line.text;
}
