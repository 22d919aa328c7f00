import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Row } from '../../../logs/search/row.ts';

const MAX_RUN_CHARACTERS = 4_000_000;
const ROWS_PER_PAGE = 256;
const ROWS_PER_BATCH = 2000;

/** Sorted rows. Only the next few are parsed, and the others are in compressed pages. */
interface Run {
  rows: Row[];
  pages: Buffer[];
}

/**
 * Sorts rows by time, with a merge sort of compressed runs. Merging the logs themselves would not work, because a log is ordered by the end of each
 * request. Rows with the same time keep their order.
 */
export class Timeline {
  readonly #maxRunCharacters: number;
  readonly #runs: Run[] = [];
  /** The rows are kept as JSON, because a cell can be a slice of a much longer line. */
  readonly #unsorted: [receivedMs: number, json: string][] = [];
  #characters = 0;

  constructor(maxRunCharacters = MAX_RUN_CHARACTERS) {
    this.#maxRunCharacters = maxRunCharacters;
  }

  add(rows: readonly Row[]): void {
    for (const row of rows) {
      const json = JSON.stringify(row);
      this.#unsorted.push([row[0], json]);
      this.#characters += json.length;
      if (this.#characters >= this.#maxRunCharacters) this.#compressRun();
    }
  }

  /** Yields all rows, in batches. */
  *read(): Generator<Row[]> {
    const last: Run = { rows: this.#takeSorted().map((json) => JSON.parse(json) as Row), pages: [] };
    const runs = [...this.#runs, last];
    const getTime = ({ rows }: Run) => rows.at(-1)?.[0] ?? Infinity;
    for (const run of runs) readPage(run);
    const batch: Row[] = [];
    for (;;) {
      const run = runs.reduce((first, other) => (getTime(other) < getTime(first) ? other : first));
      const row = run.rows.pop();
      if (row === undefined) break;
      if (run.rows.length === 0) readPage(run);
      if (batch.push(row) === ROWS_PER_BATCH) yield batch.splice(0);
    }
    yield batch;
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

  #compressRun(): void {
    const pages: Buffer[] = [];
    for (const sorted = this.#takeSorted(); sorted.length > 0;)
      // zlib returns a slice of a much larger buffer.
      pages.push(Buffer.from(deflateRawSync(`[${sorted.splice(0, ROWS_PER_PAGE).join()}]`, { level: 1 })));
    this.#runs.push({ rows: [], pages });
  }
}

function readPage(run: Run): void {
  const page = run.pages.pop();
  if (page !== undefined) run.rows = JSON.parse(inflateRawSync(page).toString()) as Row[];
}
