import { count, formatList, formatTime } from '../../text/format.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileSelectors, formatFlag, type Selectors } from './selectors.ts';

const HINTS: Readonly<Record<string, string>> = {
  user: ' --user takes the full name, such as alice@example.com, or a pattern, such as "*alice*".',
  resource:
    ' --resource takes a type, such as secrets, deployments.apps or pods/exec. Short names work only for built-in types.',
};

/** Explains why the `filter` command found no exact match. Summarizes the events read and lists the selectors that never matched. */
export class EmptyResult {
  readonly #flags: string[];
  #events = 0;
  #firstMs = Infinity;
  #lastMs = -Infinity;
  #unmatched: { flag: string; matches: (event: LoggedRequest) => unknown }[];

  constructor(selectors: Selectors) {
    this.#flags = Object.keys(selectors).map(formatFlag);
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
    for (const selector of this.#unmatched)
      if (selector.matches(event) === 'exact')
        this.#unmatched = this.#unmatched.filter((other) => other !== selector);
  }

  describe(hasRelated: boolean): string {
    const range = Number.isFinite(this.#firstMs)
      ? `from ${formatTime(this.#firstMs, 'seconds')} to ${formatTime(this.#lastMs, 'seconds')}`
      : 'without timestamps';
    const flags = this.#unmatched.map(({ flag }) => formatFlag(flag));
    const hints = this.#unmatched.map(({ flag }) => HINTS[flag] ?? '').join('');
    const together =
      hasRelated && this.#flags.length > 1
        ? `None of them matches ${formatList(this.#flags, 'and')} together.\n`
        : '';
    const result = hasRelated ? 'No exact match: the requests above are only related' : 'No matching events';
    const cause =
      flags.length === 0 ? together : `None of them matches ${formatList(flags, 'or')}.${hints}\n`;
    return `${result}. Read ${count(this.#events, 'event')} ${range}.\n${cause}`;
  }
}
