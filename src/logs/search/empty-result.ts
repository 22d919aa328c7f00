import { count, formatList, formatTime } from '../../text/format.ts';
import { compileSelectors, type LoggedRequest, type Selectors } from './selectors.ts';

const HINTS: Readonly<Record<string, string>> = {
  user: ' --user takes the full name, such as alice@example.com.',
  resource: ' --resource takes a type, such as secrets, deployments.apps or pods/exec.',
};

/** Explains why the `filter` command did not print anything. Summarizes the events read and lists the selectors that never matched. */
export class EmptyResult {
  #events = 0;
  #firstMs = Infinity;
  #lastMs = -Infinity;
  #unmatched: { flag: string; matches: (event: LoggedRequest) => boolean }[];

  constructor(selectors: Selectors) {
    this.#unmatched = Object.entries(selectors).map(([flag, value]: [string, unknown]) => ({
      flag,
      matches: compileSelectors({ [flag]: value }),
    }));
  }

  add(event: LoggedRequest): void {
    this.#events++;
    // An unknown time is NaN, so both comparisons ignore it.
    if (event.receivedMs < this.#firstMs) this.#firstMs = event.receivedMs;
    if (event.receivedMs > this.#lastMs) this.#lastMs = event.receivedMs;
    this.#unmatched = this.#unmatched.filter(({ matches }) => !matches(event));
  }

  describe(): string {
    const range = Number.isFinite(this.#firstMs)
      ? `from ${formatTime(this.#firstMs, 'seconds')} to ${formatTime(this.#lastMs, 'seconds')}`
      : 'without timestamps';
    const flags = this.#unmatched.map(({ flag }) => `--${flag}`);
    const hints = this.#unmatched.map(({ flag }) => HINTS[flag] ?? '').join('');
    const cause = flags.length === 0 ? '' : `None of them matches ${formatList(flags, 'or')}.${hints}\n`;
    return `No matching events. Read ${count(this.#events, 'event')} ${range}.\n${cause}`;
  }
}
