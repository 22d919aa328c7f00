import type { Clock, Random } from './clock.ts';

export interface BackoffOptions {
  readonly baseMs: number;
  readonly maxMs: number;
  /** The delay resets to `baseMs` after this long without a failure. */
  readonly resetAfterMs: number;
}

/**
 * Computes exponential back-off for a loop that retries forever. The n-th delay is a random value between `baseMs * 2^n` and twice that
 * amount, so loops that fail at the same time retry at different times. Jitter also applies at the maximum delay.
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

  /** Records a failure and returns the delay before the next attempt, in milliseconds. */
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
