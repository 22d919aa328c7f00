import { type Clock, sleepWithClock, systemClock, type Timer } from '../../src/framework/runtime/clock.ts';

interface Pending {
  readonly dueAt: number;
  readonly callback: () => void;
  timer: Timer;
}

/** Timers that are due within this time run together. */
const TOGETHER_MS = 50;
/** The maximum wait for requests, so that a request that never finishes does not stop the clock. */
const LONGEST_BREATH_MS = 30_000;

/**
 * The system time plus the time that a test skips. Half an hour of waiting takes a second, while requests take real time. Timers that fall
 * due in the skipped time fire in order, each at its own time.
 */
export class SkippingClock implements Clock {
  #skippedMs = 0;
  #isPunctual = false;
  readonly #pending = new Set<Pending>();
  readonly #breath: number;
  readonly #isBusy: () => boolean;

  /**
   * @param isBusy whether some work needs real time; no time is skipped until it is done
   * @param breath how many idle event-loop turns, of at least a millisecond each, must pass before time is skipped
   */
  constructor(isBusy: () => boolean = () => false, breath = 8) {
    this.#isBusy = isBusy;
    this.#breath = breath;
  }

  now(): number {
    return systemClock.now() + this.#skippedMs;
  }

  monotonic(): number {
    return systemClock.monotonic() + this.#skippedMs;
  }

  setTimeout(callback: () => void, delayMs: number): Timer {
    const entry: Pending = {
      dueAt: this.monotonic() + Math.max(0, delayMs),
      callback,
      timer: systemClock.setTimeout(() => this.#run(entry), delayMs),
    };
    this.#pending.add(entry);
    return {
      cancel: () => {
        this.#pending.delete(entry);
        entry.timer.cancel();
      },
    };
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepWithClock(this, delayMs, signal);
  }

  /**
   * Makes timers fire on time between skips too. By default, timers that a skip has brought closer become overdue while the test waits for
   * something slow, and then all fire together in the next `pass`.
   */
  keepTimersPunctual(): void {
    this.#isPunctual = true;
  }

  /** Advances the time by `ms` milliseconds. This takes only as much real time as the timers' work needs. */
  async pass(ms: number): Promise<void> {
    const until = this.monotonic() + ms;
    await this.#breathe();
    for (let now = this.monotonic(); now < until; now = this.monotonic()) {
      const next = Math.min(until, ...[...this.#pending].map(({ dueAt }) => dueAt + TOGETHER_MS));
      this.#skippedMs += Math.max(0, next - now);
      for (const entry of this.#due()) this.#run(entry);
      if (this.#isPunctual) this.#rescheduleTimers();
      await this.#breathe();
    }
  }

  /**
   * Waits until no work is in progress. Counts event-loop turns rather than time, because a process that is waiting for the CPU has no
   * turns. After a response, the next request follows within a few turns.
   */
  async #breathe(): Promise<void> {
    const isUntil = systemClock.monotonic() + LONGEST_BREATH_MS;
    for (let quiet = 0; quiet < this.#breath && systemClock.monotonic() < isUntil;) {
      await new Promise((resolve) => setTimeout(resolve, 1));
      quiet = this.#isBusy() ? 0 : quiet + 1;
    }
  }

  #rescheduleTimers(): void {
    for (const entry of this.#pending) {
      entry.timer.cancel();
      entry.timer = systemClock.setTimeout(
        () => this.#run(entry),
        Math.max(0, entry.dueAt - this.monotonic()),
      );
    }
  }

  #due(): Pending[] {
    const now = this.monotonic();
    return [...this.#pending].filter(({ dueAt }) => dueAt <= now).sort((a, b) => a.dueAt - b.dueAt);
  }

  #run(entry: Pending): void {
    if (!this.#pending.delete(entry)) return;
    entry.timer.cancel();
    entry.callback();
  }
}
