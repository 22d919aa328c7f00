import { count, formatList, formatTime } from '../../text/format.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileSelectors, formatFlag, type Selectors } from './selectors.ts';

const HINTS: Readonly<Record<string, string>> = {
  user: ' --user takes the full name, such as alice@example.com, or a pattern, such as "*alice*".',
  resource: ' --resource takes a type, such as secrets, deployments.apps or pods/exec.',
};

/** Explains why the `filter` command did not print anything. Summarizes the events read and lists the selectors that never matched. */
export class EmptyResult {
  #events = 0;
  #firstMs = Infinity;
  #lastMs = -Infinity;
  #unmatched: { flag: string; matches: (event: LoggedRequest) => unknown }[];

  constructor(selectors: Selectors) {
    this.#unmatched = Object.entries(selectors).map(([flag, value]: [string, unknown]) => ({
      flag,
      matches: compileSelectors({ [flag]: value }),
    }));
  }

  add(event: LoggedRequest): void {
    this.#events++;
    const { receivedMs } = event;
    // An unknown time is NaN, so both comparisons ignore it.
    if (receivedMs < this.#firstMs) this.#firstMs = receivedMs;
    if (receivedMs > this.#lastMs) this.#lastMs = receivedMs;
    this.#unmatched = this.#unmatched.filter(({ matches }) => matches(event) !== 'exact');
  }

  describe(): string {
    const range = Number.isFinite(this.#firstMs)
      ? `from ${formatTime(this.#firstMs, 'seconds')} to ${formatTime(this.#lastMs, 'seconds')}`
      : 'without timestamps';
    const flags = this.#unmatched.map(({ flag }) => formatFlag(flag));
    const hints = this.#unmatched.map(({ flag }) => HINTS[flag] ?? '').join('');
    const cause = flags.length === 0 ? '' : `None of them matches ${formatList(flags, 'or')}.${hints}\n`;
    return `No matching events. Read ${count(this.#events, 'event')} ${range}.\n${cause}`;
  }
}
