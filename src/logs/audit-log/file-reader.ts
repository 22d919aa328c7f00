import type { EventLine } from './event-line.ts';
import { EventFinder, type EventSink } from './find-events.ts';
import { decodeText } from './json-text.ts';
import type { LineSink } from './line-framer.ts';

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** Takes lines of kube-apiserver before they are parsed. A line is the bytes of `block` from `start` to `end`. */
export interface FastPath {
  /** Returns whether it has dealt with the line. The sink then does not get its event. */
  take(block: Buffer, start: number, end: number, line: number): boolean;
  /** Receives a line that it did not take, after the sink has got its event. */
  learn(block: Buffer, start: number, end: number, event: EventLine): void;
}

/** Reads the audit events of one file. Places are line numbers, from 1. */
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

  /** Call it after the last line. */
  end(): void {
    this.#finder.end();
  }

  #read(block: Buffer, start: number, end: number): void {
    const line = ++this.#linesRead;
    if (this.#finder.isIdle && this.#fastPath?.take(block, start, end, line) === true) return;
    const event = this.#finder.read(decodeText(block, start, end), line);
    if (event !== undefined) this.#fastPath?.learn(block, start, end, event);
  }
}
