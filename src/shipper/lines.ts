import { tryListMembers } from '../logs/audit-log/json-members.ts';
import { condense, CONDENSED } from './condense.ts';

const NEWLINE = 10;
const LINE_END = Buffer.from('\n');
const NOTHING = Buffer.alloc(0);
/** A longer event is condensed, and any other line loses its middle. This limits the memory that one event can take. */
export const MAX_LINE_BYTES = 32 * 2 ** 20;

/** Collects the pieces of one unfinished line. */
class Pieces {
  #pieces: Buffer[];
  #bytes: number;

  constructor(base64 = '') {
    const saved = Buffer.from(base64, 'base64');
    this.#pieces = [saved];
    this.#bytes = saved.length;
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  add(piece: Buffer): void {
    if (piece.length === 0) return;
    this.#pieces.push(Buffer.from(piece));
    this.#bytes += piece.length;
    if (this.#bytes <= MAX_LINE_BYTES) return;
    const line = this.take();
    const whole = startsWith(line, EVENT_START) || isCondensed(line) ? condense(line) : line;
    this.add(whole.subarray(0, MAX_LINE_BYTES / 2));
    this.add(whole.subarray(MAX_LINE_BYTES / 2).subarray(-MAX_LINE_BYTES / 4));
  }

  take(...last: Buffer[]): Buffer {
    const whole = Buffer.concat([...this.#pieces, ...last]);
    [this.#pieces, this.#bytes] = [[], 0];
    return whole;
  }

  toJSON(): string {
    return Buffer.concat(this.#pieces).toString('base64');
  }
}

/** What a decoder has read, but not yet returned. */
export interface Unfinished {
  line?: string;
  event?: string;
}

/** A container runtime writes `TIME STREAM TAG TEXT`. The tag is P for each piece of a long line, and F for its last piece. */
const RECORD = /^\S+ (stdout|stderr) ([PF])(?::\S*)? /;
const MAX_PREFIX_BYTES = 64;

/**
 * Turns the bytes of one log into whole events, each with its newline. The log is a plain file, or a Pod's log, where only standard
 * output counts. An event can continue in the log's next file.
 * https://github.com/kubernetes/design-proposals-archive/blob/main/node/kubelet-cri-logging.md
 */
export class LineDecoder {
  readonly #isPodLog: boolean;
  readonly #line: Pieces;
  readonly #event: Pieces;

  constructor(isPodLog: boolean, saved: Unfinished = {}) {
    this.#isPodLog = isPodLog;
    this.#line = new Pieces(saved.line);
    this.#event = new Pieces(saved.event);
  }

  /** The result may share the memory of `chunk`. */
  push(chunk: Buffer): Buffer[] {
    const [first, last] = [chunk.indexOf(NEWLINE) + 1, chunk.lastIndexOf(NEWLINE) + 1];
    const lines = first === 0 ? [] : [this.#line.take(chunk.subarray(0, first)), chunk.subarray(first, last)];
    this.#line.add(chunk.subarray(last));
    return this.#isPodLog ? lines.map((records) => this.#unwrap(records)) : lines;
  }

  /** Ends a line that a crash has torn. */
  endFile(): Buffer[] {
    return this.#line.isEmpty ? [] : this.push(LINE_END);
  }

  endLog(): Buffer[] {
    return [...this.endFile(), this.#event.isEmpty ? NOTHING : this.#event.take(LINE_END)];
  }

  save(): Unfinished {
    return { line: this.#line.toJSON(), event: this.#event.toJSON() };
  }

  #unwrap(records: Buffer): Buffer {
    const events: Buffer[] = [];
    for (let start = 0, end; start < records.length; start = end) {
      end = records.indexOf(NEWLINE, start) + 1;
      const [prefix = '', stream, tag] =
        RECORD.exec(records.toString('latin1', start, Math.min(end, start + MAX_PREFIX_BYTES))) ?? [];
      const text = records.subarray(start + prefix.length, end);
      if (stream === 'stderr') continue;
      // A line without a prefix was torn, and may have an event, so it is kept too.
      if (tag === 'P') this.#event.add(text.subarray(0, -1));
      else events.push(this.#event.isEmpty ? text : this.#event.take(text));
    }
    return Buffer.concat(events);
  }
}

export const EVENT_START = '{"kind":"Event","apiVersion":"audit.k8s.io/';

const startsWith = (line: Buffer, text: string): boolean => line.toString('latin1', 0, text.length) === text;
export const isCondensed = (line: Buffer): boolean => startsWith(line, CONDENSED + EVENT_START);

/** Limits the parsing that a body with many imitations of an event can cause. */
const MAX_SPLIT_ATTEMPTS = 8;

/** After a crash or a full disk, a whole event can continue the line of a torn one, and gets its own line here. */
export function splitTornLine(line: string, attempts = MAX_SPLIT_ATTEMPTS): string[] {
  let start = line.indexOf(EVENT_START, 1);
  if (start < 0 || isWhole(line)) return line === '' ? [] : [line];
  for (let left = attempts - 1; start > 0 && left >= 0; left--, start = line.indexOf(EVENT_START, start + 1))
    if (isWhole(line.slice(start))) return [...splitTornLine(line.slice(0, start), left), line.slice(start)];
  return [line];
}

const isWhole = (text: string): boolean => tryListMembers(text) !== undefined;
