import type { Clusters } from '../../../logs/simulate/count/clusters.ts';
import type { DecodedText } from '../../../logs/audit-log/json-text.ts';
import {
  CLUSTER_COLUMNS,
  COLUMNS,
  FILE_COLUMNS,
  listCellsWithCluster,
  WIDE_COLUMNS,
  type Row,
  type RowFile,
} from '../../../logs/search/row.ts';
import type { Io } from '../../io.ts';
import type { Progress } from '../../output/progress.ts';
import { Table } from '../../output/table.ts';
import { printableJson } from '../../output/terminal.ts';

/** Logs in several folders may be of several clusters, even if no event says so. */
type Layout = Omit<RowFile, 'name'> & { hasFolders: boolean };

/** Collects lines and table rows, and writes them once per chunk of input. */
export class Output {
  readonly #io: Io;
  readonly #progress: Progress;
  readonly #clusters: Clusters;
  readonly #lines: Buffer[] = [];
  #table: Table;
  #hasHeader = false;
  #hasClusterColumn = false;
  readonly #isWide: boolean;
  readonly #hasFiles: boolean;
  readonly #hasFolders: boolean;
  /** Whether rows had already been printed when a second cluster appeared. */
  hasSecondHeader = false;

  constructor(io: Io, progress: Progress, clusters: Clusters, { hasFolders, isOrigin, isWide }: Layout) {
    this.#table = new Table(isWide ? WIDE_COLUMNS : COLUMNS, 2);
    this.#hasFiles = isOrigin;
    this.#hasFolders = hasFolders;
    this.#io = io;
    this.#progress = progress;
    this.#clusters = clusters;
    this.#isWide = isWide;
  }

  add([text, encoding]: DecodedText): void {
    if (text !== '') this.#lines.push(Buffer.from(`${text}\n`, encoding));
  }

  async flush(rows: readonly Row[]): Promise<void> {
    if (rows.length > 0) this.#addRows(rows);
    if (this.#lines.length > 0) this.#progress.clear();
    await write(Buffer.concat(this.#lines.splice(0)), this.#io);
    this.#io.outputEnded?.throwIfAborted();
  }

  #addRows(rows: readonly Row[]): void {
    const clusters = this.#clusters;
    const hasFiles =
      clusters.hasUnnamed && (this.#hasFolders || (this.#hasFiles && clusters.first !== undefined));
    if ((clusters.hasSeveral || hasFiles) && !this.#hasClusterColumn && !this.#isWide) {
      this.#table = new Table(hasFiles ? FILE_COLUMNS : CLUSTER_COLUMNS, 2);
      this.#hasClusterColumn = true;
      this.hasSecondHeader = this.#hasHeader;
      this.#hasHeader = false;
    }
    // Later rows can widen the columns, but the header is printed once.
    const text = this.#table.withHeader(
      rows.map((row) => (this.#hasClusterColumn ? listCellsWithCluster(row) : row[1])),
    );
    this.#lines.push(Buffer.from(this.#hasHeader ? text.slice(text.indexOf('\n') + 1) : text));
    this.#hasHeader = true;
  }
}

/** Escapes the output only on a terminal. Piped output is read by another program, so it must not be altered. */
export async function write(data: Buffer, io: Io): Promise<void> {
  if (io.outData === undefined) io.out(printableJson(data.toString()));
  else if (data.length > 0) await io.outData(data);
}
