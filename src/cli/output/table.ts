import { displayWidth, printableLine } from './terminal.ts';

/** A text table in which each column is as wide as its widest cell. */
export class Table {
  readonly #headers: readonly string[];
  readonly #gap: string;
  #widths: number[];

  /** @param gap the number of spaces between columns */
  constructor(headers: readonly string[], gap = 3) {
    this.#headers = headers;
    this.#gap = ' '.repeat(gap);
    this.#widths = headers.map(displayWidth);
  }

  /** Formats the header and the rows. Rows added later reuse these column widths. */
  withHeader(rows: readonly (readonly string[])[]): string {
    const cells = [this.#headers, ...rows].map(measureCells);
    this.#widths = this.#widths.map((width, column) =>
      cells.reduce((max, row) => Math.max(max, row[column]?.width ?? 0), width),
    );
    return this.#format(cells);
  }

  /** Formats the table with a two-space indent and no trailing newline. */
  indented(rows: readonly (readonly string[])[]): string {
    return this.withHeader(rows).trimEnd().replace(/^/gm, '  ');
  }

  /** Formats additional rows using the current column widths. */
  formatRows(rows: readonly (readonly string[])[]): string {
    return this.#format(rows.map(measureCells));
  }

  #format(rows: readonly Cell[][]): string {
    return rows.map((row) => `${this.#formatRow(row)}\n`).join('');
  }

  #formatRow(row: readonly Cell[]): string {
    return this.#widths
      .map((columnWidth, column) => {
        const { text = '', width = 0 } = row[column] ?? {};
        return column === this.#widths.length - 1
          ? text
          : text + ' '.repeat(Math.max(0, columnWidth - width));
      })
      .join(this.#gap)
      .trimEnd();
  }
}

interface Cell {
  text: string;
  width: number;
}

function measureCells(row: readonly string[]): Cell[] {
  return row.map((raw) => {
    // A search can print millions of cells, and nearly all are printable ASCII.
    if (/^[ -~]*$/.test(raw)) return { text: raw, width: raw.length };
    const text = printableLine(raw);
    return { text, width: displayWidth(text) };
  });
}
