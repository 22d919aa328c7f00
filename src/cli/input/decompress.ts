import { pipeline } from 'node:stream';
import { createGunzip, createZstdDecompress, gunzipSync } from 'node:zlib';
import { getString } from '../../api/json.ts';

/** With larger chunks, more objects survive each garbage collection, and V8 grows its heap. */
export const CHUNK_BYTES = 256 * 1024;

const MAX_MAGIC_BYTES = 4;
const FORMATS = [
  { tool: 'gzip', magic: '1f8b', extension: '.gz', createDecoder: createGunzip },
  { tool: 'zstd', magic: '28b52ffd', extension: '.zst', createDecoder: createZstdDecompress },
] as const;
type Format = (typeof FORMATS)[number];

/** Thrown when compressed data cannot be read to its end. All but the last few lines before that point have already been read. */
export class DecompressionError extends Error {
  override readonly name = 'DecompressionError';

  constructor(tool: string, isTruncated: boolean) {
    super(
      isTruncated
        ? `its ${tool} data is truncated: only the part before that point was read`
        : `its ${tool} data is damaged, or has a part that Node.js cannot read: only the part before that point was read. To read the rest, try "${tool} -dcf FILE | … -"`,
    );
  }
}

/**
 * Decompresses a log whose first bytes are those of gzip or zstd. Binary data with such a file extension is damaged in those bytes.
 * @param size the size of the source, if it is known
 */
export async function* decompress(
  source: AsyncGenerator<Buffer>,
  path: string,
  size?: number,
): AsyncGenerator<Buffer> {
  let head = Buffer.alloc(0);
  for (let next; head.length < MAX_MAGIC_BYTES && (next = await source.next()).done !== true;)
    head = Buffer.concat([head, next.value]);
  if (head.length === 0) return;
  const format =
    FORMATS.find(({ magic }) => magic.startsWith(head.toString('hex', 0, magic.length / 2))) ??
    FORMATS.find(({ extension }) => path.endsWith(extension) && head.includes(0));
  const whole = format?.tool === 'gzip' && head.length === size ? gunzipWhole(head) : undefined;
  async function* readAll(): AsyncGenerator<Buffer> {
    yield head;
    yield* source;
  }
  try {
    if (whole !== undefined) yield whole;
    else yield* format === undefined ? readAll() : decode(readAll(), format);
  } finally {
    await source.return(undefined);
  }
}

/** Saves the stream for a small file. Returns undefined if the data is large or damaged, because only a stream can read a part of it. */
function gunzipWhole(data: Buffer): Buffer | undefined {
  try {
    return gunzipSync(data, { maxOutputLength: CHUNK_BYTES, rejectGarbageAfterEnd: true });
  } catch {
    return undefined;
  }
}

async function* decode(
  source: AsyncIterable<Buffer>,
  { tool, createDecoder }: Format,
): AsyncGenerator<Buffer> {
  // Pass one chunk at a time, because an error discards the chunks that the decoder has buffered.
  const options = { chunkSize: CHUNK_BYTES, readableHighWaterMark: 1, writableHighWaterMark: 1 };
  const decoder = createDecoder(options);
  let bytes = 0;
  async function* feed(): AsyncGenerator<Buffer> {
    for await (const chunk of source) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  try {
    yield* pipeline(feed, decoder, () => undefined);
  } catch (error) {
    const code = getString(error, 'code') ?? '';
    if (!/^(?:Z_|ZSTD_|ERR_STREAM_PUSH_AFTER_EOF)/.test(code)) throw error;
    throw new DecompressionError(tool, code === 'Z_BUF_ERROR');
  }
  // A decoder ends without an error at zero padding, and at other data after a zstd frame.
  if (decoder.bytesWritten !== bytes) throw new DecompressionError(tool, false);
}
