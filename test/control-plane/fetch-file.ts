import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

const CONNECT_MS = 3_000;
/** A download fails after this long without data. */
const SILENCE_MS = 10_000;

/** The platform, using Go's names. */
export const PLATFORM = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;

/**
 * Downloads a file, honouring the proxy environment variables. Rejects if the checksum differs.
 */
export async function fetchFile(url: string, path: string, sha512: string): Promise<void> {
  // Imported lazily, because nearly every integration test loads this module but none downloads anything.
  const { EnvHttpProxyAgent, fetch } = await import('undici');
  const dispatcher = new EnvHttpProxyAgent({
    connectTimeout: CONNECT_MS,
    headersTimeout: SILENCE_MS,
    bodyTimeout: SILENCE_MS,
  });
  try {
    const { ok, status, body } = await fetch(url, { dispatcher });
    if (!ok || body === null) throw new Error(`the server answered ${status}`);
    const hash = createHash('sha512');
    const hashChunks = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        hash.update(chunk);
        yield chunk;
      }
    };
    await pipeline(body, hashChunks, createWriteStream(path));
    if (hash.digest('hex') !== sha512) throw new Error('the sha512 is not the one in the lock file');
  } finally {
    await dispatcher.destroy();
  }
}

/** Returns the first line of the innermost cause, because undici's own message is only `fetch failed`. */
export function describeError(error: unknown): string {
  const { cause, message = '', code = '' } = error as { cause?: unknown; message?: string; code?: string };
  if (cause !== undefined) return describeError(cause);
  const [line = ''] = message.split('\n');
  return line === '' ? code : line;
}
