import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** The young generation is several times larger than in-flight requests need, so their garbage never reaches the old generation. */
export const YOUNG_GENERATION_BYTES = 16 * 2 ** 20;

// Collect the old generation after it has grown by 25%. By default, V8 lets it grow up to fourfold.
const OLD_GENERATION_GROWTH_PERCENT = 25;

/**
 * Keeps the V8 heap small in a long-running process that allocates a lot but retains little. On a large machine, V8 grows the young
 * generation to 128 MiB of resident memory just to avoid a few collections. `--max-semi-space-size` would cap that growth, but it must be
 * passed on the command line, which the program does not control. The flags used here can be set at run time.
 */
export function limitHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${OLD_GENERATION_GROWTH_PERCENT}`);
  // A large fleet has thousands of long-lived timers, so V8 would start to allocate all timers in the old generation. The timeout of each
  // request would then keep its response alive until the next full collection.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Clear the heap limit that the container image sets, because it would override each worker's lower limit. The main heap is unaffected.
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

/** Returns the reserved size of V8's young generation, including unused space. */
export function youngGenerationBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0;
}
