/** Thrown when a watch has received no data for too long, which usually means that the connection is dead. */
export class WatchStalledError extends Error {
  override readonly name = 'WatchStalledError';

  constructor(idleMs: number) {
    super(`watch: no data for ${Math.round(idleMs / 1000)} s`);
  }
}

/** Thrown when a watch closes before it has delivered anything useful. */
export class WatchEndedEarlyError extends Error {
  override readonly name = 'WatchEndedEarlyError';
}

/** Thrown when a list has an older resourceVersion than the store. */
export class StaleListError extends Error {
  override readonly name = 'StaleListError';

  constructor(listed: string, seen: string) {
    super(`list: resource version ${listed} is older than ${seen}, which was already observed`);
  }
}

/** The properties of an error that determine how a request is retried. */
export interface ErrorDetails {
  readonly status: number | undefined;
  /** True if the resourceVersion is too old for the server to resume from. */
  readonly isExpired: boolean;
  /** The delay that the server requested, or 0. */
  readonly retryAfterMs: number;
}

export function inspectError(error: unknown): ErrorDetails {
  const status = readNumber(error, 'status');
  const reason = typeof error === 'object' && error !== null && 'reason' in error ? error.reason : undefined;
  return {
    status,
    isExpired: status === 410 || reason === 'Expired' || reason === 'Gone',
    // Use the delay only if the server is overloaded. For other errors, `retryAfterMs` is the controller's requeue delay.
    retryAfterMs: status === 429 || status === 503 ? Math.max(0, readNumber(error, 'retryAfterMs') ?? 0) : 0,
  };
}

function readNumber(error: unknown, name: 'status' | 'retryAfterMs'): number | undefined {
  if (typeof error !== 'object' || error === null || !(name in error)) return undefined;
  const value = (error as Partial<Record<typeof name, unknown>>)[name];
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
}
