import { readFileSync } from 'node:fs';

/** Reads `docs/<path>.md`. The npm package and the image lack a docs folder, so build.mjs replaces this module with embedded pages. */
export function readPage(path: string): string {
  return readFileSync(new URL(`../../docs/${path}.md`, import.meta.url), 'utf8');
}
