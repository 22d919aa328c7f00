import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { crc32, createGunzip } from 'node:zlib';

/** How many bytes of a file have been copied, and their checksum. */
export interface Position {
  bytes: number;
  crc: number;
}

const CHUNK_BYTES = 256 * 1024;
/** All plain files are read through one buffer, because new buffers would pile up until the next garbage collection. */
const sharedBuffer = Buffer.allocUnsafe(CHUNK_BYTES);

/** One file of a log. It stays open, so that it can be read after its deletion, and no other file can get its inode. */
export class LogFile {
  position: Position = { bytes: 0, crc: 0 };
  readonly inode: bigint;
  readonly #descriptor: number;
  readonly #isCompressed: boolean;
  #isFinished = false;

  constructor(path: string) {
    this.#descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    this.inode = fstatSync(this.#descriptor, { bigint: true }).ino;
    this.#isCompressed = path.endsWith('.gz');
  }

  stat(): Stats {
    return fstatSync(this.#descriptor);
  }

  /** For a compressed file, this is the size on disk. The number is negative if the file has been truncated. */
  countUnread(): number {
    return this.#isFinished ? 0 : this.stat().size - (this.#isCompressed ? 0 : this.position.bytes);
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
    this.position = match ?? this.position;
    return match;
  }

  /** Yields the unread bytes. The caller must use each chunk immediately, and then pass it to `advance`. */
  async *read(onDamage: (error: unknown) => void): AsyncGenerator<Buffer> {
    yield* this.#readFrom(this.position.bytes, onDamage);
    this.#isFinished = this.#isCompressed;
  }

  advance(chunk: Buffer): void {
    this.position = { bytes: this.position.bytes + chunk.length, crc: crc32(chunk, this.position.crc) };
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  async *#readFrom(start: number, onDamage: (error: unknown) => void): AsyncGenerator<Buffer> {
    if (!this.#isCompressed) {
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
    } catch (error) {
      onDamage(error);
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
