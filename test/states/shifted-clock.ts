import { type Clock, sleepWithClock, systemClock, type Timer } from '../../src/framework/runtime/clock.ts';

/** The system clock, which a test can move forward instead of waiting for a deadline. */
export class ShiftedClock implements Clock {
  #shiftMs = 0;
  /** Each function restarts one pending timer with its remaining time. */
  readonly #restarts = new Set<() => void>();

  /** Moves wall time and monotonic time forward. Timers that become due fire on the next turn of the event loop. */
  shift(byMs: number): void {
    this.#shiftMs += byMs;
    for (const restart of this.#restarts) restart();
  }

  now(): number {
    return systemClock.now() + this.#shiftMs;
  }

  monotonic(): number {
    return systemClock.monotonic() + this.#shiftMs;
  }

  setTimeout(callback: () => void, delayMs: number): Timer {
    const dueAt = this.monotonic() + delayMs;
    const fire = (): void => {
      this.#restarts.delete(restart);
      callback();
    };
    let timer = systemClock.setTimeout(fire, delayMs);
    const restart = (): void => {
      timer.cancel();
      timer = systemClock.setTimeout(fire, dueAt - this.monotonic());
    };
    this.#restarts.add(restart);
    return {
      cancel: () => {
        this.#restarts.delete(restart);
        timer.cancel();
      },
    };
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepWithClock(this, delayMs, signal);
  }
}
