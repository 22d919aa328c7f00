import { closeSync, constants, fdatasyncSync, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { crc32, createGunzip } from 'node:zlib';

/** How many bytes of a file have been copied, and their checksum. */
export interface Position {
  bytes: number;
  crc: number;
  /** Set only for a file that may still be written. */
  inode?: string;
}

const TAIL_BYTES = 1024;
/** A chunk nearly fills a segment of the queue, so a backlog needs few requests. */
const CHUNK_BYTES = 850_000;
/** All plain files are read through one buffer, because new buffers would pile up until the next garbage collection. */
const sharedBuffer = Buffer.allocUnsafe(CHUNK_BYTES);

/** One file of a log. It stays open, so that it can be read after its deletion, and no other file can get its inode. */
export class LogFile implements Disposable {
  position: Position = { bytes: 0, crc: 0 };
  readonly inode: bigint;
  readonly #descriptor: number;
  readonly isCompressed: boolean;
  readonly #firstSize: number;
  #isFinished = false;
  #savedBytes = 0;
  /** The end of what has been copied. */
  #tail: Buffer = Buffer.alloc(0);

  constructor(path: string) {
    this.#descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    this.inode = fstatSync(this.#descriptor, { bigint: true }).ino;
    this.isCompressed = path.endsWith('.gz');
    this.#firstSize = this.stat().size;
  }

  stat(): Stats {
    return fstatSync(this.#descriptor);
  }

  /** For a compressed file, this is the size on disk. */
  countUnread(): number {
    return this.#isFinished ? 0 : this.stat().size - (this.isCompressed ? 0 : this.position.bytes);
  }

  /** Reports whether this is the very file of a saved position, and not a copy. Version 0.14.0 has saved no inode. */
  isAt({ bytes, inode = String(this.inode) }: Position): boolean {
    return !this.isCompressed && inode === String(this.inode) && this.position.bytes >= bytes;
  }

  hasGrown(): boolean {
    return this.position.bytes > this.#firstSize;
  }

  /** A truncated file may already have regained its size, but not its content. */
  wasTruncated(): boolean {
    if (this.isCompressed) return false;
    const unread = this.countUnread();
    return unread < 0 || (unread > 0 && !this.#readTail(this.#tail.length).equals(this.#tail));
  }

  rewind(): void {
    this.position = { bytes: 0, crc: 0 };
    this.#tail = Buffer.alloc(0);
  }

  /** A power failure must not make the file shorter than its saved position, which would look like a truncation. */
  savePosition(): Position {
    if (this.position.bytes !== this.#savedBytes) fdatasyncSync(this.#descriptor);
    this.#savedBytes = this.position.bytes;
    return this.position;
  }

  /** Continues at the furthest position whose bytes this file begins with, and returns that position. */
  async resume(positions: readonly Position[]): Promise<Position | undefined> {
    const waiting = positions.filter(({ bytes }) => bytes > 0).sort((a, b) => a.bytes - b.bytes);
    let [match, bytes, crc] = [undefined as Position | undefined, 0, 0];
    if (waiting.length === 0) return undefined;
    for await (const chunk of this.#readFrom(0, () => undefined)) {
      for (
        let next = waiting[0];
        next && next.bytes <= bytes + chunk.length;
        waiting.shift(), next = waiting[0]
      )
        if (crc32(chunk.subarray(0, next.bytes - bytes), crc) === next.crc) match = next;
      if (waiting.length === 0) break;
      [bytes, crc] = [bytes + chunk.length, crc32(chunk, crc)];
    }
    if (match) this.position = { bytes: match.bytes, crc: match.crc };
    this.#tail = this.#readTail(Math.min(this.position.bytes, TAIL_BYTES));
    return match;
  }

  /** Yields the unread bytes. The caller must use each chunk immediately, and then pass it to `advance`. */
  async *read(onDamage: () => void): AsyncGenerator<Buffer> {
    yield* this.#readFrom(this.position.bytes, onDamage);
    this.#isFinished = this.isCompressed;
  }

  advance(chunk: Buffer): void {
    this.#tail = Buffer.concat([this.#tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
    this.position = { bytes: this.position.bytes + chunk.length, crc: crc32(chunk, this.position.crc) };
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #readTail(length: number): Buffer {
    const tail = Buffer.allocUnsafe(length);
    return tail.subarray(0, readSync(this.#descriptor, tail, { position: this.position.bytes - length }));
  }

  async *#readFrom(start: number, onDamage: () => void): AsyncGenerator<Buffer> {
    if (!this.isCompressed) {
      yield* this.#readRaw(start, () => sharedBuffer);
      return;
    }
    const input = Readable.from(
      this.#readRaw(0, () => Buffer.allocUnsafe(CHUNK_BYTES)),
      { objectMode: false },
    );
    let offset = 0;
    try {
      for await (const chunk of pipeline(
        input,
        createGunzip({ chunkSize: CHUNK_BYTES }),
        () => undefined,
      ) as AsyncIterable<Buffer>) {
        offset += chunk.length;
        if (offset > start) yield chunk.subarray(Math.max(0, chunk.length - (offset - start)));
      }
    } catch {
      onDamage();
    }
  }

  *#readRaw(start: number, getBuffer: () => Buffer): Generator<Buffer> {
    for (let position = start, end = this.stat().size; position < end;) {
      const buffer = getBuffer();
      const length = readSync(this.#descriptor, buffer, { position });
      if (length === 0) return;
      position += length;
      yield buffer.subarray(0, length);
    }
  }
}
