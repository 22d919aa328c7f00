import { AsyncLocalStorage } from 'node:async_hooks';

const scope = new AsyncLocalStorage<object>();

/** Adds fields to every line that any logger writes while `work` runs. */
export function withLogFields<T>(fields: object, work: () => T): T {
  return scope.run(fields, work);
}

/** Returns a new object on each call, because pino mutates the result. */
export function getLogFields(): object {
  return { ...scope.getStore() };
}
