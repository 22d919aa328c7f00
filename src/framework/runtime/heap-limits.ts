import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** Several times the memory of all running requests, so that their garbage dies young. */
export const YOUNG_GENERATION_BYTES = 16 * 2 ** 20;

// Collects the old generation after it grew by a quarter. V8's default is fourfold.
const OLD_GENERATION_GROWTH_PERCENT = 25;

/**
 * Keeps V8's heap small, for a process that allocates much, keeps little and runs for long.
 * On a large machine V8 lets the young generation grow to 128 MiB, all of it resident, to save some
 * collections. Its own limit, `--max-semi-space-size`, works only on the command line, which the program does
 * not control. These flags work at run time.
 */
export function limitHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${OLD_GENERATION_GROWTH_PERCENT}`);
  // The image sets a heap limit on the command line, which would override the lower limit of each worker. The main heap keeps its limit.
  // https://nodejs.org/api/worker_threads.html#new-workerfilename-options
  setFlagsFromString('--max-old-space-size=0');
  let growth = 2;
  new PerformanceObserver(() => {
    // The young generation shrinks while the process is idle, and may then grow again.
    const targetGrowth = youngGenerationBytes() < YOUNG_GENERATION_BYTES ? 2 : 1;
    if (targetGrowth === growth) return;
    growth = targetGrowth;
    setFlagsFromString(`--semi-space-growth-factor=${growth}`);
  }).observe({ entryTypes: ['gc'] });
}

/** Returns the size of V8's young generation, used or not. */
export function youngGenerationBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0;
}
