/** An injectable source of time. Tests use a fake clock, so they never have to wait for a real back-off. */
export interface Clock {
  /** Returns wall-clock time in epoch milliseconds. It can jump, so use it only for timestamps. */
  now(): number;
  /** Returns milliseconds since an arbitrary origin. It never goes backwards, so use it for durations and deadlines. */
  monotonic(): number;
  /** Calls `callback` once after `delayMs`. If the delay is 0 or less, the callback runs on the next turn of the event loop. */
  setTimeout(callback: () => void, delayMs: number): Timer;
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
}

export interface Timer {
  /** Does nothing if the callback has already run. */
  cancel(): void;
}

// The longest delay that Node.js timers support. A longer delay would fire after 1 ms.
// https://github.com/nodejs/node/blob/95c556f0f46be9b1301c18266952f27cf3916240/doc/api/timers.md#settimeoutcallback-delay-args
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

/** Implements `Clock.sleep` on top of `setTimeout`. Rejects with the signal's reason as soon as `signal` is aborted. */
export function sleepWithClock(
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

/** Returns the signal's abort reason, converted to an Error if necessary. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  return reason instanceof Error ? reason : new DOMException('The operation was aborted', 'AbortError');
}

/** Wraps `signal.aborted` in a function, because TypeScript would otherwise keep the property narrowed across an await. */
export function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimeout: setLongTimeout,
  sleep: (delayMs, signal) => sleepWithClock(systemClock, delayMs, signal),
};

// This tolerance allows for network latency and for the one-second resolution of the Date header.
const MAX_SKEW_MS = 3_000;

/**
 * A clock that follows the API server's wall time. Deadlines are measured from server timestamps, so a skewed local clock could make them
 * expire early. Durations still use the local monotonic clock.
 */
export class ServerClock implements Clock {
  readonly #base: Clock;
  readonly #onSkew: ((skewMs: number) => void) | undefined;
  #lastDate: string | undefined;
  #skewMs = 0;
  /** The difference between wall time and monotonic time at the last synchronization. */
  #offsetMs: number | undefined;

  /** @param onSkew called when clock skew appears, changes or disappears. The value is positive if the local clock is ahead. */
  constructor(base: Clock, onSkew?: (skewMs: number) => void) {
    this.#base = base;
    this.#onSkew = onSkew;
  }

  /**
   * Synchronizes with the `Date` header of a response that has just arrived.
   * @param elapsedMs the time since the request was sent. Slow responses are ignored, because the date is stale if the process was paused.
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

  /** Returns how far the local clock has jumped since the last sync. The next sync, which would correct it, may be minutes away. */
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
    return sleepWithClock(this, delayMs, signal);
  }
}

/** Returns a number in [0, 1). Production code uses `Math.random`, and tests use a seeded generator. */
export type Random = () => number;
