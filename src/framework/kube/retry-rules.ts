import type { KubeError } from './errors.ts';
import { isStaleSocketError } from './exchange.ts';
import type { KubeRequest } from './transport.ts';
import type { Random } from '../runtime/clock.ts';

/** Counts the retries of one request by their cause. */
export interface RetryCount {
  overload: number;
  network: number;
}

const MAX_OVERLOAD_RETRIES = 3;
// Leaves longer delays to the caller, who can do other work in the meantime.
const MAX_WAIT_MS = 10_000;

/**
 * Returns the delay in milliseconds before the transport retries, or undefined if the caller must handle the
 * failure.
 * Counts the retry.
 *
 * - 429: up to three retries of any request, because the API server refused it before it did anything. The
 *   delay is Retry-After or else 1 s, doubled each time, plus jitter.
 * - 503 with Retry-After: the same, but for repeatable requests only.
 * - A closed kept-alive connection: one immediate retry of a repeatable request.
 * - Any other connection problem: one immediate retry of a GET.
 */
export function retryDelay(
  request: KubeRequest,
  error: KubeError,
  count: RetryCount,
  random: Random,
): number | undefined {
  if (error.code === 'TooManyRequests' || (error.status === 503 && error.retryAfterMs !== undefined)) {
    if (error.code !== 'TooManyRequests' && !isRepeatable(request)) return undefined;
    const delayMs = (error.retryAfterMs ?? 1000 * 2 ** count.overload) * (1 + random() / 4);
    if (count.overload >= MAX_OVERLOAD_RETRIES || delayMs > MAX_WAIT_MS) return undefined;
    count.overload += 1;
    return delayMs;
  }
  if (error.code !== 'Network' || count.network > 0) return undefined;
  if (request.method !== 'GET' && !(isStaleSocketError(error) && isRepeatable(request))) return undefined;
  count.network += 1;
  return 0;
}

/**
 * Reports whether sending a request twice has the effect of sending it once.
 * A repeated POST may create two objects, or answer AlreadyExists to its own work. A repeated JSON patch may
 * fail a `test` that its first run made false.
 */
function isRepeatable({ contentType, method }: KubeRequest): boolean {
  if (method === 'POST') return false;
  return method !== 'PATCH' || contentType !== 'application/json-patch+json';
}
