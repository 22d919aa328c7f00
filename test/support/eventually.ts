import { setTimeout as sleep } from 'node:timers/promises';

export interface EventuallyOptions {
  /**
   * The timeout, assuming that calls return immediately. It grows if calls are slow because the machine is busy. Defaults to 45,000, which
   * is less than the operator's one-minute poll interval.
   */
  timeoutMs?: number;
  /** By default, the interval grows from 20 to 250 ms, so that a short wait ends early and a long wait costs little. */
  intervalMs?: number;
}

/**
 * Calls `fn` until it no longer throws, and returns its value: `await eventually(async () => { expect(...)... })`. On timeout, rejects with
 * the last error.
 */
export async function eventually<T>(fn: () => Promise<T> | T, options: EventuallyOptions = {}): Promise<T> {
  const { timeoutMs = 45_000 } = options;
  for (let waitedMs = 0; ;) {
    const startMs = performance.now();
    try {
      return await fn();
    } catch (error) {
      if (waitedMs >= timeoutMs) throw error;
    }
    const { intervalMs = Math.min(250, 20 + waitedMs / 5) } = options;
    waitedMs += intervalMs;
    // A slow call is expensive, or the machine is busy. Repeating it sooner would only delay what it waits for.
    await sleep(intervalMs + Math.min(performance.now() - startMs, 4 * intervalMs));
  }
}
