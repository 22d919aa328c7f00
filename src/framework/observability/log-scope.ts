import { AsyncLocalStorage } from 'node:async_hooks';

const scope = new AsyncLocalStorage<object>();

/** Adds fields to every line that is logged during `work`, by any logger. */
export function withLogFields<T>(fields: object, work: () => T): T {
  return scope.run(fields, work);
}

/** Returns a new object each time, because pino adds fields to it. */
export function getLogFields(): object {
  return { ...scope.getStore() };
}
