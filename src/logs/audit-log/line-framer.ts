/** Real events are smaller than this: etcd limits objects to 1.5 MiB, and a list holds a few thousand objects at most. */
export const MAX_VALUE_BYTES = 128 * 1024 * 1024;

const NEWLINE = 0x0a;

export interface LineSink {
  lines(block: Buffer): void;
  skippedLine(message: string): void;
}

/** Splits a stream into blocks of complete lines. Only lines that span chunks are copied. */
export class LineFramer {
  readonly #sink: LineSink;
  /** The buffered start of the current line, or empty if the line is too long. */
  #parts: Buffer[] = [];
  #size = 0;

  constructor(sink: LineSink) {
    this.#sink = sink;
  }

  push(chunk: Buffer): void {
    // Slice the chunk to the size limit. Only a slice's first line can then be too long, because it may continue a buffered line.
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

  /** Flushes the current line, because the last line of a file may have no trailing newline. */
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
