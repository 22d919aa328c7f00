import { copyString } from '../../../text/escape.ts';

/** The names are only needed for messages, so memory does not grow with the fleet. */
const MAX_NAMES = 1000;

/** The clusters that the events of a log have named so far. */
export class Clusters {
  readonly #names = new Set<string>();
  first: string | undefined;
  hasUnnamed = false;

  add(name: string | undefined): void {
    this.hasUnnamed ||= name === undefined;
    if (name === undefined || this.#names.has(name) || this.#names.size === MAX_NAMES) return;
    const copy = copyString(name);
    this.#names.add(copy);
    this.first ??= copy;
  }

  get hasSeveral(): boolean {
    return this.#names.size > 1;
  }

  list(): string[] {
    return [...this.#names].sort();
  }
}
