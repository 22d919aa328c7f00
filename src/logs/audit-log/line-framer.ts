/** No API server writes longer events: etcd accepts objects of 1.5 MiB, and a list has a few thousand of them at most. */
export const MAX_VALUE_BYTES = 128 * 1024 * 1024;

const NEWLINE = 0x0a;

/** Receives the lines of a file. */
export interface LineSink {
  /** A block of complete lines. */
  lines(block: Buffer): void;
  /** A line is longer than the limit. */
  skippedLine(message: string): void;
}

/** Splits a stream into blocks of complete lines. It copies only a line that spans chunks. */
export class LineFramer {
  readonly #sink: LineSink;
  /** The beginning of the present line; empty if it is too long. */
  #parts: Buffer[] = [];
  #size = 0;

  constructor(sink: LineSink) {
    this.#sink = sink;
  }

  push(chunk: Buffer): void {
    // In a piece of this size, only the first line can exceed the limit, together with its earlier bytes.
    for (let from = 0; from < chunk.length; from += MAX_VALUE_BYTES) {
      const piece = chunk.subarray(from, from + MAX_VALUE_BYTES);
      const [second, rest] = [piece.indexOf(NEWLINE) + 1, piece.lastIndexOf(NEWLINE) + 1];
      if (rest > 0) {
        this.#buffer(piece.subarray(0, second));
        this.end();
        this.#sink.lines(piece.subarray(second, rest));
      }
      this.#buffer(piece.subarray(rest));
    }
  }

  /** Ends the present line. The last one of a file may have no line feed. */
  end(): void {
    const [line, size] = [Buffer.concat(this.#parts), this.#size];
    this.#parts = [];
    this.#size = 0;
    if (size <= MAX_VALUE_BYTES) this.#sink.lines(line);
    else this.#sink.skippedLine(`the line is longer than ${MAX_VALUE_BYTES / 1024 / 1024} MiB`);
  }

  #buffer(part: Buffer): void {
    this.#size += part.length;
    if (this.#size <= MAX_VALUE_BYTES) this.#parts.push(part);
    else this.#parts = [];
  }
}
