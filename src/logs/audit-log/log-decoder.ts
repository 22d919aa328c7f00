const UTF_16 = new Map([
  ['fffe', 'utf-16le'],
  ['feff', 'utf-16be'],
]);
/** The archive formats that are detected but not supported. Each entry includes the command that unpacks the archive. */
const ARCHIVES: readonly (readonly [magic: string, at: number, name: string, command: string])[] = [
  ['PK\x03\x04', 0, 'a zip archive', 'unzip -p'],
  ['\xfd7zXZ', 0, 'compressed with xz', 'xz -dc'],
  ['\x1f\x8b', 0, 'compressed with gzip twice', 'gzip -dc'],
  ['BZh', 0, 'compressed with bzip2', 'bzip2 -dc'],
  ['\x28\xb5\x2f\xfd', 0, 'compressed with zstd', 'zstd -dc'],
  ['ustar', 257, 'a tar archive', 'tar -xOf'],
];

/** Thrown when a log is in an unsupported archive format. The message ends with a command that unpacks the archive. */
export class UnsupportedArchive extends Error {
  override readonly name = 'UnsupportedArchive';
}

/** Converts the chunks of one file to UTF-8 without a byte order mark. The encoding is detected from the first bytes. */
export class LogDecoder {
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  #isFirst = true;

  /** @throws UnsupportedArchive */
  decode(chunk: Buffer): Buffer {
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    if (isFirst) {
      const archive = ARCHIVES.find(
        ([magic, at]) => chunk.toString('latin1', at, at + magic.length) === magic,
      );
      if (archive !== undefined)
        throw new UnsupportedArchive(`${archive[2]}. Unpack it first, for example with: ${archive[3]} FILE`);
      const encoding = UTF_16.get(chunk.toString('hex', 0, 2));
      // Windows PowerShell writes UTF-16 when a command's output is redirected to a file.
      if (encoding !== undefined) this.#decoder = new TextDecoder(encoding);
    }
    const text =
      this.#decoder === undefined ? chunk : Buffer.from(this.#decoder.decode(chunk, { stream: true }));
    return isFirst && chunk.toString('hex', 0, 3) === 'efbbbf' ? text.subarray(3) : text;
  }
}
