import { randomUUID } from 'node:crypto';
import { open, unlink, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Row } from '../../../logs/search/row.ts';
import { describeFsError } from '../../output/fs-errors.ts';
import { UsageError } from '../../io.ts';

const MAX_RUN_CHARACTERS = 4_000_000;
const ROWS_PER_PAGE = 64;
const ROWS_PER_BATCH = 2000;

/** Sorted rows. Only the next few are in memory, and the others are in pages of the temporary file. */
interface Run {
  rows: Row[];
  pages: { position: number; bytes: number }[];
}

/**
 * Sorts rows by time, with an external merge sort. Merging the logs themselves would not work, because a log is ordered by the end of each
 * request. Rows with the same time keep their order. A small result needs no file.
 */
export class Timeline {
  readonly #maxRunCharacters: number;
  readonly #runs: Run[] = [];
  /** The rows are kept as JSON, because a cell can be a slice of a much longer line. */
  readonly #unsorted: [receivedMs: number, json: string][] = [];
  #characters = 0;
  #file: FileHandle | undefined;
  #fileBytes = 0;

  constructor(maxRunCharacters = MAX_RUN_CHARACTERS) {
    this.#maxRunCharacters = maxRunCharacters;
  }

  async add(rows: readonly Row[]): Promise<void> {
    for (const row of rows) {
      const json = JSON.stringify(row);
      this.#unsorted.push([row[0], json]);
      this.#characters += json.length;
      if (this.#characters < this.#maxRunCharacters) continue;
      await this.#writeRun().catch((error: unknown) => {
        throw new UsageError(
          `cannot sort the rows in ${tmpdir()}: ${describeFsError(error)}. Set TMPDIR to another folder, or add selectors.`,
        );
      });
    }
  }

  /** Yields all rows, in batches. */
  async *read(): AsyncGenerator<Row[]> {
    const last: Run = { rows: this.#takeSorted().map((json) => JSON.parse(json) as Row), pages: [] };
    const runs = [...this.#runs, last];
    const getTime = ({ rows }: Run) => rows.at(-1)?.[0] ?? Infinity;
    for (const run of runs) await this.#readPage(run);
    const batch: Row[] = [];
    for (;;) {
      const run = runs.reduce((first, other) => (getTime(other) < getTime(first) ? other : first));
      const row = run.rows.pop();
      if (row === undefined) break;
      if (run.rows.length === 0) await this.#readPage(run);
      if (batch.push(row) === ROWS_PER_BATCH) yield batch.splice(0);
    }
    yield batch;
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }

  /** Returns the latest row first, so that rows and pages can be taken from the end. */
  #takeSorted(): string[] {
    this.#characters = 0;
    return this.#unsorted
      .splice(0)
      .sort(([a], [b]) => a - b)
      .map(([, json]) => json)
      .reverse();
  }

  async #writeRun(): Promise<void> {
    this.#file ??= await openUnnamedFile();
    const run: Run = { rows: [], pages: [] };
    const pages: Buffer[] = [];
    for (const sorted = this.#takeSorted(); sorted.length > 0;) {
      const page = Buffer.from(`[${sorted.splice(0, ROWS_PER_PAGE).join()}]`);
      pages.push(page);
      run.pages.push({ position: this.#fileBytes, bytes: page.length });
      this.#fileBytes += page.length;
    }
    await this.#file.appendFile(Buffer.concat(pages));
    this.#runs.push(run);
  }

  async #readPage(run: Run): Promise<void> {
    const page = run.pages.pop();
    if (page === undefined || this.#file === undefined) return;
    const { buffer } = await this.#file.read(Buffer.alloc(page.bytes), { position: page.position });
    run.rows = JSON.parse(buffer.toString()) as Row[];
  }
}

/** The file is unlinked immediately, so that no audit data stays on disk if the process is killed. */
async function openUnnamedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `audit-policy-${randomUUID()}`);
  const file = await open(path, 'ax+', 0o600);
  await unlink(path);
  return file;
}
