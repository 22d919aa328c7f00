import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';
import { namespaces } from './kinds.ts';

const STEP_MS = 50;

/**
 * Resolves with the count once it has not changed for `quietMs`. Sends a request to the API server between steps, so that a slow server,
 * which also delays the operator's watches, extends the wait.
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
