/**
 * Decides what happens to a key whose reconcile threw.
 * - `backoff`: retry after the growing delay of the work queue.
 * - `after`: retry after `retryAfterMs`.
 * - `terminal`: do not retry. An event on one of its objects adds the key anyway.
 */
export type RetryClass = 'backoff' | 'after' | 'terminal';

/**
 * Reads `retry` and `retryAfterMs` of an error. The delay is required for `after`, and a lower bound for
 * `backoff`.
 * An error without them means `backoff`, since a bug may be temporary.
 */
export function readRetryPolicy(error: unknown): {
  readonly retry: RetryClass;
  readonly retryAfterMs: number;
} {
  if (typeof error !== 'object' || error === null) return { retry: 'backoff', retryAfterMs: 0 };
  const retry: unknown = 'retry' in error ? error.retry : undefined;
  const retryAfterMs = readRetryDelay(error);
  if (retry === 'terminal') return { retry, retryAfterMs: 0 };
  if (retry === 'after' && retryAfterMs > 0) return { retry, retryAfterMs };
  return { retry: 'backoff', retryAfterMs };
}

function readRetryDelay(error: object): number {
  const value: unknown = 'retryAfterMs' in error ? error.retryAfterMs : undefined;
  return typeof value === 'number' && Number.isFinite(value) && value > 0 ? value : 0;
}
