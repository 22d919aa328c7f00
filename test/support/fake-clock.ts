import { type Clock, sleepWithClock, type Timer } from '../../src/framework/runtime/clock.ts';

interface Pending {
  readonly dueAt: number;
  readonly serial: number;
  readonly callback: () => void;
}

/** A clock that advances only when a test advances it. */
export class FakeClock implements Clock {
  #now: number;
  #monotonic = 0;
  #serial = 0;
  readonly #pending = new Set<Pending>();

  /** @param now epoch milliseconds at the start */
  constructor(now = Date.UTC(2026, 0, 1)) {
    this.#now = now;
  }

  /** Returns the number of timers that have not run yet. */
  get timers(): number {
    return this.#pending.size;
  }

  now(): number {
    return this.#now;
  }

  monotonic(): number {
    return this.#monotonic;
  }

  setTimeout(callback: () => void, delayMs: number): Timer {
    this.#serial += 1;
    const entry = { dueAt: this.#monotonic + Math.max(0, delayMs), serial: this.#serial, callback };
    this.#pending.add(entry);
    return { cancel: () => this.#pending.delete(entry) };
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepWithClock(this, delayMs, signal);
  }

  /** Moves both clocks without running any timer. The next `advance` runs the overdue timers once. */
  skip(byMs: number): void {
    this.#moveTo(this.#monotonic + byMs);
  }

  /** Moves only the wall clock, as an administrator may do. */
  jump(byMs: number): void {
    this.#now += byMs;
  }

  /**
   * Advances the time by `byMs` milliseconds. Timers run in their order, and the work that each starts runs as far as
   * possible before the next timer.
   */
  async advance(byMs: number): Promise<void> {
    const until = this.#monotonic + byMs;
    await settle();
    for (let next = this.#next(until); next !== undefined; next = this.#next(until)) {
      this.#moveTo(next.dueAt);
      this.#pending.delete(next);
      next.callback();
      await settle();
    }
    this.#moveTo(until);
  }

  #next(until: number): Pending | undefined {
    let first: Pending | undefined;
    for (const entry of this.#pending) {
      if (entry.dueAt > until) continue;
      const isEarlier =
        first === undefined ||
        entry.dueAt < first.dueAt ||
        (entry.dueAt === first.dueAt && entry.serial < first.serial);
      if (isEarlier) first = entry;
    }
    return first;
  }

  #moveTo(monotonic: number): void {
    if (monotonic <= this.#monotonic) return;
    this.#now += monotonic - this.#monotonic;
    this.#monotonic = monotonic;
  }
}

/** Runs all work that does not wait for time or for the network. */
export async function settle(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}
