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
    this.#fit(rows);
    return this.#format([this.#headers, ...rows]);
  }

  /** Formats the table with a two-space indent and no trailing newline. */
  indented(rows: readonly (readonly string[])[]): string {
    return this.withHeader(rows).trimEnd().replace(/^/gm, '  ');
  }

  /** Formats additional rows using the current column widths. */
  formatRows(rows: readonly (readonly string[])[]): string {
    return this.#format(rows);
  }

  #fit(rows: readonly (readonly string[])[]): void {
    this.#widths = this.#widths.map((width, column) =>
      Math.max(width, ...rows.map((row) => displayWidth(formatCell(row, column)))),
    );
  }

  #format(rows: readonly (readonly string[])[]): string {
    return rows.map((row) => `${this.#formatRow(row)}\n`).join('');
  }

  #formatRow(row: readonly string[]): string {
    return this.#widths
      .map((width, column) => {
        const text = formatCell(row, column);
        return text + ' '.repeat(Math.max(0, width - displayWidth(text)));
      })
      .join(this.#gap)
      .trimEnd();
  }
}

function formatCell(row: readonly string[], column: number): string {
  return printableLine(row[column] ?? '');
}
