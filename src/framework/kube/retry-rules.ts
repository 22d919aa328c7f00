import type { KubeError } from './errors.ts';
import { isStaleSocketError } from './exchange.ts';
import type { KubeRequest } from './transport.ts';
import type { Random } from '../runtime/clock.ts';

/** The number of times that a request has been retried, by cause. */
export interface RetryCount {
  overload: number;
  network: number;
}

const MAX_OVERLOAD_RETRIES = 3;
// Longer delays are left to the caller, which can do other work in the meantime.
const MAX_WAIT_MS = 10_000;

/**
 * Returns the delay in milliseconds before the next attempt and increments `count`. Returns undefined if the request should not be retried.
 * - 429: any request is retried up to three times, because the API server rejected it before processing it. The delay is Retry-After, or an
 * exponential back-off from 1 s, plus jitter.
 * - 503 with Retry-After: handled like 429, but only for idempotent requests.
 * - Stale keep-alive connection: an idempotent request is retried once, immediately.
 * - Any other connection error: a GET is retried once, immediately.
 */
export function retryDelay(
  request: KubeRequest,
  error: KubeError,
  count: RetryCount,
  random: Random,
): number | undefined {
  if (error.code === 'TooManyRequests' || (error.status === 503 && error.retryAfterMs !== undefined)) {
    if (error.code !== 'TooManyRequests' && !isIdempotent(request)) return undefined;
    const delayMs = (error.retryAfterMs ?? 1000 * 2 ** count.overload) * (1 + random() / 4);
    if (count.overload >= MAX_OVERLOAD_RETRIES || delayMs > MAX_WAIT_MS) return undefined;
    count.overload += 1;
    return delayMs;
  }
  if (error.code !== 'Network' || count.network > 0) return undefined;
  if (request.method !== 'GET' && !(isStaleSocketError(error) && isIdempotent(request))) return undefined;
  count.network += 1;
  return 0;
}

/**
 * Reports whether a request is idempotent. A repeated POST may create a second object or fail with AlreadyExists. A repeated JSON patch may
 * fail a `test` operation because the first attempt succeeded.
 */
function isIdempotent({ contentType, method }: KubeRequest): boolean {
  if (method === 'POST') return false;
  return method !== 'PATCH' || contentType !== 'application/json-patch+json';
}
