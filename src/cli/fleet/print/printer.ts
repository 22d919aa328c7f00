import type { Io } from '../../io.ts';
import { Table } from '../../output/table.ts';
import { printableJson, toJson } from '../../output/terminal.ts';
import { FLEET_COLUMNS, WIDE_COLUMNS } from '../../output/wrap.ts';
import { toYaml } from '../../output/yaml.ts';
import { createChangeFilter, type NamespacedName } from '../read/follow.ts';
import type { OutputFormat } from '../read/session.ts';

/** Describes how to print one kind of item. */
export interface View<T> {
  /** The key of the list in JSON and YAML output. */
  list: string;
  /** The resource prefix for `-o name`, in kubectl's format. */
  resource: string;
  columns: readonly Column<T>[];
  gap?: number;
  /** If true, the last column wraps, except with `--no-headers`. */
  isWrapped?: true;
}

export interface Column<T> {
  header: string;
  /** If true, the column is only shown with `-o wide`. */
  isWide?: true;
  /** If true, a watch does not print a row again because of this column. */
  isAge?: true;
  cell: (item: T) => string;
}

export interface PrintOptions {
  output?: OutputFormat;
  allNamespaces?: boolean;
  headers?: boolean;
}

/** Prints a list of items and, in watch mode, appends the items that change. */
export class Printer<T extends NamespacedName> {
  readonly #view: View<T>;
  readonly #io: Io;
  readonly #output: OutputFormat;
  readonly #columns: readonly Column<T>[];
  readonly #table: Table;
  readonly #hasHeaders: boolean;
  readonly #selectChanged = createChangeFilter<T>((item) =>
    this.#columns.map(({ cell, isAge }) => (isAge ? '' : cell(item))),
  );

  constructor(view: View<T>, { output = 'table', allNamespaces, headers = true }: PrintOptions, io: Io) {
    this.#hasHeaders = headers;
    this.#view = view;
    this.#io = io;
    this.#output = output;
    const namespace: Column<T> = { header: 'NAMESPACE', cell: (item) => item.namespace };
    this.#columns = [
      ...(allNamespaces === true ? [namespace] : []),
      ...view.columns.filter(({ isWide }) => output === 'wide' || isWide !== true),
    ];
    this.#table = new Table(
      this.#columns.map(({ header }) => header),
      view.gap,
      view.isWrapped && headers ? (output === 'wide' ? WIDE_COLUMNS : FLEET_COLUMNS) : Infinity,
    );
  }

  /** @param extra additional top-level fields for JSON and YAML output */
  printAll(items: readonly T[], extra: object = {}): void {
    const whole = { [this.#view.list]: items, ...extra };
    if (this.#output === 'json') this.#io.out(toJson(whole));
    else if (this.#output === 'yaml') this.#io.out(toYaml([whole]));
    else if (this.#output === 'name') this.printChanged(items);
    else {
      this.#selectChanged(items);
      const table = this.#table.withHeader(this.#toRows(items));
      this.#io.out(this.#hasHeaders ? table : table.slice(table.indexOf('\n') + 1));
    }
  }

  /** Prints one line or one document for each item. */
  printChanged(items: readonly T[]): void {
    switch (this.#output) {
      case 'json':
        for (const item of items) this.#io.out(`${printableJson(JSON.stringify(item))}\n`);
        return;
      case 'yaml':
        for (const item of items) this.#io.out(`---\n${toYaml([item])}`);
        return;
      case 'name':
        for (const { name } of items) this.#io.out(`${this.#view.resource}/${name}\n`);
        return;
      default:
        this.#io.out(this.#table.formatRows(this.#toRows(this.#selectChanged(items))));
    }
  }

  #toRows(items: readonly T[]): string[][] {
    return items.map((item) => this.#columns.map(({ cell }) => cell(item)));
  }
}

export function orDash(text: string | number | null | undefined): string {
  return text === undefined || text === null || text === '' ? '-' : String(text);
}
