import { setTimeout as sleep } from 'node:timers/promises';

export interface EventuallyOptions {
  /**
   * The time limit for calls that return at once. If calls take longer, because the machine is busy, the limit grows.
   * Default 45,000: less than the minute after which the operator polls.
   */
  timeoutMs?: number;
  /** Default 50. */
  intervalMs?: number;
}

/**
 * Calls `fn` until it no longer throws, and returns its value: `await eventually(async () => { expect(...)... })`. When
 * the time is up, rejects with the last error.
 */
export async function eventually<T>(fn: () => Promise<T> | T, options: EventuallyOptions = {}): Promise<T> {
  const { timeoutMs = 45_000, intervalMs = 50 } = options;
  for (let left = timeoutMs / intervalMs; ; left -= 1) {
    try {
      return await fn();
    } catch (error) {
      if (left < 1) throw error;
    }
    await sleep(intervalMs);
  }
}
