import { displayWidth, printableLine } from './terminal.ts';

/** Rows under headers. Each column is as wide as its widest cell. */
export class Table {
  readonly #headers: readonly string[];
  readonly #gap: string;
  #widths: number[];

  /** @param gap spaces between columns */
  constructor(headers: readonly string[], gap = 3) {
    this.#headers = headers;
    this.#gap = ' '.repeat(gap);
    this.#widths = headers.map(displayWidth);
  }

  /** Returns the whole table; rows that follow keep its widths. */
  withHeader(rows: readonly (readonly string[])[]): string {
    this.#fit(rows);
    return this.#format([this.#headers, ...rows]);
  }

  /** Returns the whole table indented by two spaces, without the last line feed. */
  indented(rows: readonly (readonly string[])[]): string {
    return this.withHeader(rows).trimEnd().replace(/^/gm, '  ');
  }

  /** Returns more rows, to be printed below. */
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
