import type { Clock, Random } from './clock.ts';

export interface BackoffOptions {
  readonly baseMs: number;
  readonly maxMs: number;
  /** Restarts from `baseMs` after this long without a failure. */
  readonly resetAfterMs: number;
}

/**
 * Computes the growing delay of a retry loop that never gives up.
 * The n-th delay is random between `baseMs * 2^n` and twice that, so that loops that failed together retry
 * apart. The same holds at the longest delay.
 */
export class Backoff {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #options: BackoffOptions;
  #failures = 0;
  #quietSince = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, random: Random, options: BackoffOptions) {
    this.#clock = clock;
    this.#random = random;
    this.#options = options;
  }

  /** Counts a failure and returns the delay before the next attempt, in milliseconds. */
  next(): number {
    const { baseMs, maxMs, resetAfterMs } = this.#options;
    const now = this.#clock.monotonic();
    if (now - this.#quietSince >= resetAfterMs) this.#failures = 0;
    const floorMs = Math.min(maxMs / 2, baseMs * 2 ** this.#failures);
    const delayMs = floorMs * (1 + this.#random());
    this.#failures += 1;
    this.#quietSince = now + delayMs;
    return delayMs;
  }
}
