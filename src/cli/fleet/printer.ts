import type { Io } from '../io.ts';
import { Table } from '../output/table.ts';
import { printableJson, toJson } from '../output/terminal.ts';
import { toYaml } from '../output/yaml.ts';
import type { NamespacedName } from './follow.ts';
import type { OutputFormat } from './session.ts';

/** The presentation of one kind of items. */
export interface View<T> {
  /** The name of the list in JSON and YAML. */
  list: string;
  /** The kind in `-o name`, as kubectl writes it. */
  resource: string;
  columns: readonly Column<T>[];
  /** Spaces between columns. */
  gap?: number;
}

export interface Column<T> {
  header: string;
  /** Only with `-o wide`. */
  isWide?: true;
  cell: (item: T) => string;
}

export interface PrintOptions {
  output?: OutputFormat;
  /** Adds a column for the namespace. */
  allNamespaces?: boolean;
  /** Default true. */
  headers?: boolean;
}

/** Prints items, and later the changed ones below them. */
export class Printer<T extends NamespacedName> {
  readonly #view: View<T>;
  readonly #io: Io;
  readonly #output: OutputFormat;
  readonly #columns: readonly Column<T>[];
  readonly #table: Table;
  readonly #hasHeaders: boolean;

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
    );
  }

  /** @param extra more fields of the object in JSON and YAML */
  printAll(items: readonly T[], extra: object = {}): void {
    const whole = { [this.#view.list]: items, ...extra };
    switch (this.#output) {
      case 'json': {
        this.#io.out(toJson(whole));
        return;
      }
      case 'yaml': {
        this.#io.out(toYaml([whole]));
        return;
      }
      case 'name': {
        this.printChanged(items);
        return;
      }
      default: {
        const table = this.#table.withHeader(this.#toRows(items));
        this.#io.out(this.#hasHeaders ? table : table.slice(table.indexOf('\n') + 1));
        return;
      }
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
        this.#io.out(this.#table.formatRows(this.#toRows(items)));
    }
  }

  #toRows(items: readonly T[]): string[][] {
    return items.map((item) => this.#columns.map(({ cell }) => cell(item)));
  }
}

/** Returns the text of a cell; `-` when it is empty. */
export function orDash(text: string | number | null | undefined): string {
  return text === undefined || text === null || text === '' ? '-' : String(text);
}
