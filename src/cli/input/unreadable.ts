import { UsageError } from '../io.ts';

/** Collects the errors of unreadable files, so that a command can check the other files before it fails. */
export class UnreadableFiles {
  readonly #messages = new Set<string>();

  get size(): number {
    return this.#messages.size;
  }

  add(error: UsageError): void {
    this.#messages.add(error.message);
  }

  /** @throws UsageError with one line for each file */
  throwIfAny(): void {
    if (this.size > 0) throw new UsageError([...this.#messages].join('\nerror: '));
  }
}

/** Postpones a file's error, or throws it if the command needs all of its files. */
export function postpone(error: unknown, unreadable: UnreadableFiles | undefined): never[] {
  if (unreadable === undefined || !(error instanceof UsageError)) throw error;
  unreadable.add(error);
  return [];
}
