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

const BLOCK_BYTES = 512 * 1024;

/** Splits a stream into blocks of complete lines. Holds at most one block and one line in memory. */
export class LineFramer {
  readonly #sink: LineSink;
  readonly #maxLine: number;
  readonly #blockBytes: number;
  #parts: Buffer[] = [];
  #size = 0;
  /** Number of bytes that belong to complete lines. */
  #whole = 0;
  /** Skipping the rest of a line that is too long. */
  #isSkipping = false;

  /** @param blockBytes smaller blocks wait for more lines; with 1, none does */
  constructor(sink: LineSink, maxLine = MAX_VALUE_BYTES, blockBytes = BLOCK_BYTES) {
    this.#sink = sink;
    this.#maxLine = maxLine;
    this.#blockBytes = blockBytes;
  }

  push(chunk: Buffer): void {
    // In a piece of this size, only the first line can exceed the limit, together with its earlier bytes.
    for (let from = 0; from < chunk.length; from += this.#maxLine)
      this.#pushPiece(chunk.subarray(from, from + this.#maxLine));
  }

  #pushPiece(piece: Buffer): void {
    let rest = piece;
    if (this.#isSkipping) {
      const newline = rest.indexOf(NEWLINE);
      if (newline < 0) return;
      this.#isSkipping = false;
      rest = rest.subarray(newline + 1);
    }
    const first = rest.indexOf(NEWLINE);
    if (this.#size - this.#whole + (first < 0 ? rest.length : first) > this.#maxLine) {
      this.#skip();
      this.#pushPiece(rest);
      return;
    }
    const last = rest.lastIndexOf(NEWLINE);
    if (last >= 0) this.#whole = this.#size + last + 1;
    this.#parts.push(rest);
    this.#size += rest.length;
    if (this.#whole >= this.#blockBytes) this.#flush();
  }

  /** Drops the current line and reports it. */
  #skip(): void {
    if (this.#whole > 0) this.#sink.lines(Buffer.concat(this.#parts, this.#whole));
    this.#sink.skippedLine(`the line is longer than ${this.#maxLine / 1024 / 1024} MiB`);
    this.#parts = [];
    this.#size = 0;
    this.#whole = 0;
    this.#isSkipping = true;
  }

  /** The last line may have no line feed. */
  end(): void {
    this.#whole = this.#size;
    this.#flush();
  }

  #flush(): void {
    const bytes = Buffer.concat(this.#parts);
    const whole = this.#whole;
    this.#parts = [bytes.subarray(whole)];
    this.#size -= whole;
    this.#whole = 0;
    if (whole > 0) this.#sink.lines(bytes.subarray(0, whole));
  }
}
