import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { gunzipSync } from 'node:zlib';

/** The subject of a file's vectors. */
export type FileKind = 'render' | 'validate' | 'evaluate';

/** Returns the kind of a vector file, which is the first word of its name: `render-2.jsonl.gz`, `evaluate.more.jsonl`. */
export function detectFileKind(path: string): FileKind | undefined {
  const [word] = /^[A-Za-z]*/.exec(basename(path)) ?? [];
  return word === 'render' || word === 'validate' || word === 'evaluate' ? word : undefined;
}

/**
 * Returns the non-empty lines of a vector file. Gzip compression is detected from the first bytes. Throws an Error that names the file if
 * it cannot be read.
 */
export function readLines(path: string): string[] {
  try {
    const bytes = readFileSync(path);
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    const text = new TextDecoder('utf-8', { fatal: true }).decode(isGzip ? gunzipSync(bytes) : bytes);
    return text.split('\n').filter((line) => line.trim() !== '');
  } catch (error) {
    throw new Error(`cannot read ${path}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}
