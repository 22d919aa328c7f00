/**
 * Provides time to everything in this folder. Tests pass a clock that they advance by hand, so that a
 * ten-minute back-off takes no ten minutes.
 */
export interface Clock {
  /** Returns wall time in milliseconds since the Unix epoch. It may jump: use it for time stamps only. */
  now(): number;
  /**
   * Returns milliseconds since an arbitrary start. It never goes back: use it for durations and deadlines.
   */
  monotonic(): number;
  /**
   * Calls `callback` once after `delayMs` milliseconds. A delay of 0 or less means the next turn of the event
   * loop.
   */
  setTimeout(callback: () => void, delayMs: number): Timer;
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
}

export interface Timer {
  /** Does nothing if the callback has already run. */
  cancel(): void;
}

// Node.js turns a longer delay into 1 ms.
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

function setLongTimeout(callback: () => void, delayMs: number): Timer {
  let handle: NodeJS.Timeout;
  const arm = (remainingMs: number): void => {
    handle =
      remainingMs <= MAX_TIMEOUT_MS
        ? setTimeout(callback, Math.max(0, remainingMs))
        : setTimeout(() => arm(remainingMs - MAX_TIMEOUT_MS), MAX_TIMEOUT_MS);
  };
  arm(delayMs);
  return { cancel: () => clearTimeout(handle) };
}

/**
 * Implements `Clock.sleep` for the system clock and for test clocks.
 * @throws the signal's reason as soon as `signal` is aborted
 */
export function sleepOn(
  clock: Pick<Clock, 'setTimeout'>,
  delayMs: number,
  signal?: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(abortReason(signal));
      return;
    }
    const onAbort = (): void => {
      timer.cancel();
      reject(abortReason(signal));
    };
    const timer = clock.setTimeout(() => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    }, delayMs);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Returns the reason of an aborted signal, always as an Error. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  return reason instanceof Error ? reason : new DOMException('The operation was aborted', 'AbortError');
}

/** Reads the property through a call: TypeScript assumes that it does not change during an await. */
export function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimeout: setLongTimeout,
  sleep: (delayMs, signal) => sleepOn(systemClock, delayMs, signal),
};

// The Date header has whole seconds, and the answer takes time to arrive.
const MAX_SKEW_MS = 3_000;

/**
 * Follows the wall time of the API server.
 * Deadlines count from times that the server wrote. A machine whose clock is ten minutes off must not end
 * them ten minutes early. Durations come from the machine's monotonic clock.
 */
export class ServerClock implements Clock {
  readonly #base: Clock;
  readonly #onSkew: ((skewMs: number) => void) | undefined;
  #lastDate: string | undefined;
  #skewMs = 0;
  /** Wall time minus monotonic time at the last synchronization. */
  #offsetMs: number | undefined;

  /**
   * @param onSkew called when the skew of the machine's clock appears, changes or ends; positive if the
   *   machine is ahead
   */
  constructor(base: Clock, onSkew?: (skewMs: number) => void) {
    this.#base = base;
    this.#onSkew = onSkew;
  }

  /**
   * Reads the server's time from the `Date` header of an answer that has just arrived.
   * @param elapsedMs time since the request was sent. A process that was stopped meanwhile reads an old date, so
   *   a late answer counts for nothing.
   */
  synchronize(date: string, elapsedMs = 0): void {
    if (date === this.#lastDate || elapsedMs > MAX_SKEW_MS) return;
    this.#lastDate = date;
    const serverMs = Date.parse(date);
    if (Number.isNaN(serverMs)) return;
    const skewMs = this.#base.now() - serverMs;
    this.#offsetMs = this.#base.now() - this.#base.monotonic();
    const isSkewed = Math.abs(skewMs) > MAX_SKEW_MS;
    const before = this.#skewMs;
    if (isSkewed && Math.abs(skewMs - before) <= MAX_SKEW_MS) return;
    this.#skewMs = isSkewed ? skewMs : 0;
    if (this.#skewMs !== before) this.#onSkew?.(this.#skewMs);
  }

  now(): number {
    return this.#base.now() - this.#skewMs - this.#measureJumpMs();
  }

  /**
   * Returns how far the machine's clock was set since the last synchronization. The next answer may be
   * minutes away.
   */
  #measureJumpMs(): number {
    if (this.#offsetMs === undefined) return 0;
    const jumpMs = this.#base.now() - this.#base.monotonic() - this.#offsetMs;
    return Math.abs(jumpMs) > MAX_SKEW_MS ? jumpMs : 0;
  }

  monotonic(): number {
    return this.#base.monotonic();
  }

  setTimeout(callback: () => void, delayMs: number): ReturnType<Clock['setTimeout']> {
    return this.#base.setTimeout(callback, delayMs);
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn(this, delayMs, signal);
  }
}

/** Returns a number in [0, 1). Production uses `Math.random`, tests use a seeded source. */
export type Random = () => number;
