import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';
import { namespaces } from './kinds.ts';

const STEP_MS = 50;

/**
 * Resolves with the count when it has not changed for `quietMs`. Sends a request to the API server between the steps.
 * If the server answers late, the operator also hears of changes late, and this gives it more time.
 */
export async function waitUntilQuiet(api: Api, quietMs: number, count: () => number): Promise<number> {
  for (;;) {
    const before = count();
    for (let step = 0; step < quietMs / STEP_MS; step += 1) {
      await sleep(STEP_MS);
      await api.get(namespaces('default'));
    }
    if (count() === before) return before;
  }
}
