import type { EventLine } from './event-line.ts';
import { EventFinder, type EventSink } from './find-events.ts';
import { decodeBytes } from './json-text.ts';
import type { LineSink } from './line-framer.ts';

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** A fast path that skips parsing for kube-apiserver log lines. Each line is passed as the range `start` to `end` in `block`. */
export interface FastPath {
  /** Returns true if the fast path handled the line, in which case the sink is not called. */
  take(block: Buffer, start: number, end: number, line: number): boolean;
  /** Called for each line that `take` did not handle, after the sink has received the line's event. */
  learn?(block: Buffer, start: number, end: number, event: EventLine): void;
}

/** Reads the audit events in one file and reports their positions as 1-based line numbers. */
export class FileReader implements LineSink {
  #linesRead = 0;
  readonly #sink: EventSink<number>;
  readonly #fastPath: FastPath | undefined;
  readonly #finder: EventFinder<number>;

  constructor(sink: EventSink<number>, fastPath?: FastPath) {
    this.#sink = sink;
    this.#fastPath = fastPath;
    this.#finder = new EventFinder(sink);
  }

  lines(block: Buffer): void {
    // Some spreadsheets end each row with only a carriage return. JSON never has that byte inside a string.
    for (let at = block.indexOf(CARRIAGE_RETURN); at >= 0; at = block.indexOf(CARRIAGE_RETURN, at + 1))
      if (block[at + 1] !== NEWLINE && block[at + 1] !== CARRIAGE_RETURN) block[at] = NEWLINE;
    for (let start = 0; start < block.length;) {
      const newline = block.indexOf(NEWLINE, start);
      const end = newline < 0 ? block.length : newline;
      this.#read(block, start, block[end - 1] === CARRIAGE_RETURN ? end - 1 : end);
      start = end + 1;
    }
  }

  skippedLine(message: string): void {
    this.#sink.damaged(++this.#linesRead, message, ['', 'utf8']);
  }

  /** Must be called after the last line. */
  end(): void {
    this.#finder.end();
  }

  #read(block: Buffer, start: number, end: number): void {
    const line = ++this.#linesRead;
    if (this.#finder.isIdle && this.#fastPath?.take(block, start, end, line) === true) {
      this.#finder.skipEvent();
      return;
    }
    const event = this.#finder.read(decodeBytes(block, start, end), line);
    if (event !== undefined) this.#fastPath?.learn?.(block, start, end, event);
  }
}
