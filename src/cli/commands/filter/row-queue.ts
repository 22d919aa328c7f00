import type { Clusters } from '../../../logs/simulate/count/clusters.ts';
import type { Row } from '../../../logs/search/row.ts';
import type { LogFile } from '../../input/log-files.ts';
import { Timeline } from './timeline.ts';

/**
 * Decides when rows are printed. The rows of several files wait until the end, because they are sorted. The rows of one file wait if it
 * has named exactly one cluster so far, because a second cluster would add a column. The rows of a pipe never wait, as it may not end.
 */
export class RowQueue {
  readonly #timeline = new Timeline();
  readonly #clusters: Clusters;
  readonly #isSorted: boolean;
  readonly #canWait: boolean;
  #heldChunks = 0;

  constructor(files: readonly LogFile[], clusters: Clusters, isWide: boolean) {
    this.#clusters = clusters;
    this.#isSorted = files.length > 1 && files.every(({ path }) => path !== '-');
    this.#canWait = !isWide && files.every(({ bytes }) => bytes > 0);
  }

  /** Takes the rows of one chunk of input, and returns those that can be printed now. */
  add(rows: readonly Row[]): readonly Row[] {
    const isUndecided = this.#canWait && this.#clusters.first !== undefined && !this.#clusters.hasSeveral;
    if (this.#isSorted) this.#timeline.add(rows);
    else if (!isUndecided && this.#heldChunks === 0) return rows;
    else if (rows.length > 0) {
      // The chunk's number takes the place of the time, so the rows keep their order.
      const chunk = ++this.#heldChunks;
      this.#timeline.add(rows.map(([, ...rest]) => [chunk, ...rest]));
    }
    return [];
  }

  /** Yields the rows that have waited. Unsorted rows come in their chunks, so that waiting does not change the widths of the columns. */
  *read(): Generator<Row[]> {
    for (const rows of this.#timeline.read())
      yield* this.#isSorted ? [rows] : Map.groupBy(rows, ([chunk]) => chunk).values();
  }
}
