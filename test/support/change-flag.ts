import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';

const RECONNECT_MS = 200;

/** Tells a stand-in whether its next poll could find anything, which spares the API server most requests. */
export interface ChangeFlag {
  /** The stand-in clears this before it reads, and sets it again if work remains. */
  isSet: boolean;
}

/** Returns a flag that is set whenever an object of these collections changes, or a watch has ended. */
export function watchForChanges(api: Api, collections: readonly string[], signal: AbortSignal): ChangeFlag {
  const flag = { isSet: true };
  const watch = async (path: string): Promise<void> => {
    while (!signal.aborted) {
      await api.watch(path, () => (flag.isSet = true), signal);
      flag.isSet = true;
      await sleep(RECONNECT_MS, undefined, { signal }).catch(() => undefined);
    }
  };
  for (const path of collections) void watch(path);
  return flag;
}
