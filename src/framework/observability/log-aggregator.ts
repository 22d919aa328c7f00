import type { Clock, Timer } from '../runtime/clock.ts';

/** A callback that receives a log message and the number of times it has occurred since the last report. */
export type RepeatReporter = (message: string, count: number) => void;

/**
 * Keeps a repeated message from flooding the log. The first occurrence is reported immediately, and repeats are reported once per interval
 * with their count.
 */
export class LogAggregator {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #report: RepeatReporter;
  readonly #counts = new Map<string, number>();
  #timer: Timer | undefined;

  constructor(clock: Clock, intervalMs: number, report: RepeatReporter) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#report = report;
  }

  add(message: string): void {
    const count = this.#counts.get(message);
    this.#counts.set(message, (count ?? 0) + 1);
    if (count === undefined) {
      this.#report(message, 1);
      this.#counts.set(message, 0);
    }
    this.#timer ??= this.#clock.setTimeout(() => this.flush(), this.#intervalMs);
  }

  /** Reports any pending repeats and starts a new interval. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const counts = [...this.#counts];
    this.#counts.clear();
    for (const [message, count] of counts) if (count > 0) this.#report(message, count);
  }
}
