/** Ends a watch on which nothing arrived for too long: the connection is probably dead. */
export class WatchStalledError extends Error {
  override readonly name = 'WatchStalledError';

  constructor(idleMs: number) {
    super(`watch: no data for ${Math.round(idleMs / 1000)} s`);
  }
}

/** Reports a watch that ended before it was of any use. */
export class WatchEndedEarlyError extends Error {
  override readonly name = 'WatchEndedEarlyError';
}

/** Reports a list that is older than the store. */
export class StaleListError extends Error {
  override readonly name = 'StaleListError';

  constructor(listed: string, seen: string) {
    super(`list: resource version ${listed} is older than ${seen}, which was already observed`);
  }
}

/** Holds the parts of an error that decide about retries. Each may be missing. */
export interface ErrorDetails {
  readonly status: number | undefined;
  /** True if the server no longer knows the resource version to resume from. */
  readonly isExpired: boolean;
  /** Delay that the server asked for; 0 if none. */
  readonly retryAfterMs: number;
}

/** Reads the facts from any thrown value. */
export function inspectError(error: unknown): ErrorDetails {
  const status = readNumber(error, 'status');
  const reason: unknown =
    typeof error === 'object' && error !== null && 'reason' in error ? error.reason : undefined;
  return {
    status,
    isExpired: status === 410 || reason === 'Expired' || reason === 'Gone',
    // Other errors may carry a retry delay of their own. Only that of an overloaded server counts here.
    retryAfterMs: status === 429 || status === 503 ? Math.max(0, readNumber(error, 'retryAfterMs') ?? 0) : 0,
  };
}

function readNumber(error: unknown, name: 'status' | 'retryAfterMs'): number | undefined {
  if (typeof error !== 'object' || error === null || !(name in error)) return undefined;
  const value: unknown = (error as Partial<Record<typeof name, unknown>>)[name];
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
}
