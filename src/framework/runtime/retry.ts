/**
 * The retry policy for a key whose reconcile failed.
 * - `backoff`: retry with the work queue's exponential back-off.
 * - `after`: retry after `retryAfterMs`.
 * - `terminal`: do not retry. A watch event can still enqueue the key.
 */
export type RetryClass = 'backoff' | 'after' | 'terminal';

/**
 * Reads the retry policy from an error. `retryAfterMs` is required for `after`, and is a lower bound for `backoff`. Errors without a policy
 * default to `backoff`, because even an unexpected failure may be transient.
 */
export function readRetryPolicy(error: unknown): {
  readonly retry: RetryClass;
  readonly retryAfterMs: number;
} {
  if (typeof error !== 'object' || error === null) return { retry: 'backoff', retryAfterMs: 0 };
  const retry = 'retry' in error ? error.retry : undefined;
  const retryAfterMs = readRetryDelay(error);
  if (retry === 'terminal') return { retry, retryAfterMs: 0 };
  if (retry === 'after' && retryAfterMs > 0) return { retry, retryAfterMs };
  return { retry: 'backoff', retryAfterMs };
}

function readRetryDelay(error: object): number {
  const value = 'retryAfterMs' in error ? error.retryAfterMs : undefined;
  return typeof value === 'number' && Number.isFinite(value) && value > 0 ? value : 0;
}
