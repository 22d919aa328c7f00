import { execFile } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

import { YOUNG_GENERATION_BYTES } from '../../../../src/framework/runtime/heap-limits.ts';
import { readDockerfile, parseExecForm } from '../../../support/dockerfile.ts';

const MODULE = pathToFileURL('src/framework/runtime/heap-limits.ts').href;
const CLOCK = pathToFileURL('src/framework/runtime/clock.ts').href;

/** Returns a program that allocates continuously in small steps, as requests do, and prints the size of its young generation. */
const program = (isLimited: boolean): string => `
  import { limitHeap, youngGenerationBytes } from ${JSON.stringify(MODULE)};
  if (${String(isLimited)}) limitHeap();
  let kept = [];
  for (let step = 0; step < 1500; step += 1) {
    kept.push(Array.from({ length: 2000 }, (_, index) => ({ index, text: 'text ' + index })));
    if (kept.length > 40) kept.shift();
    await new Promise(setImmediate);
  }
  console.log(youngGenerationBytes());`;

async function measureYoungGeneration(isLimited: boolean): Promise<number> {
  const args = ['--input-type=module', '-e', program(isLimited)];
  // The flag simulates the default limit of a large machine, regardless of this machine's memory.
  const { stdout } = await promisify(execFile)(process.execPath, ['--max-semi-space-size=64', ...args]);
  return Number(stdout);
}

/** Starts many long-lived timers, and then returns the share of short-lived responses that reach the old generation. */
async function measurePromotedShare(isLimited: boolean): Promise<number> {
  const source = `
    import { GCProfiler } from 'node:v8';
    import { limitHeap } from ${JSON.stringify(MODULE)};
    import { systemClock } from ${JSON.stringify(CLOCK)};
    if (${String(isLimited)}) limitHeap();
    const timers = Array.from({ length: 200_000 }, () => systemClock.setTimeout(() => {}, 60_000));
    // Two collections promote the last of these timers, which would otherwise count as responses.
    gc({ type: 'minor' });
    gc({ type: 'minor' });
    const [requests, responseBytes] = [20_000, 8000];
    const profiler = new GCProfiler();
    profiler.start();
    for (let request = 0; request < requests; request += 1) {
      const response = new Array(responseBytes / 8).fill(0.5);
      timers.push(systemClock.setTimeout(() => response, 30_000));
      timers.pop().cancel();
    }
    const oldBytes = (heap) => heap.heapSpaceStatistics.find(({ spaceName }) => spaceName === 'old_space').spaceUsedSize;
    const promoted = profiler.stop().statistics.map(({ beforeGC, afterGC }) => Math.max(0, oldBytes(afterGC) - oldBytes(beforeGC)));
    console.log(promoted.reduce((a, b) => a + b) / (requests * responseBytes));
    for (const timer of timers) timer.cancel();`;
  // Without a compiler thread, the result does not depend on how busy the machine is.
  const flags = ['--min-semi-space-size=8', '--max-semi-space-size=8', '--no-concurrent-recompilation'];
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...flags,
    '--expose-gc',
    '--input-type=module',
    '-e',
    source,
  ]);
  return Number(stdout);
}

describe('limitHeap', () => {
  test("a large fleet's timers do not move responses into the old generation", async () => {
    const [lean, free] = await Promise.all([measurePromotedShare(true), measurePromotedShare(false)]);
    expect(lean).toBeLessThan(0.1);
    expect(free).toBeGreaterThan(0.5);
  });

  test('limitHeap stops the young generation of the heap from growing further', async () => {
    const [lean, free] = await Promise.all([measureYoungGeneration(true), measureYoungGeneration(false)]);
    // The young generation may grow once more before `limitHeap` sees its size.
    expect(lean).toBeLessThanOrEqual(2 * YOUNG_GENERATION_BYTES);
    expect(lean).toBeGreaterThanOrEqual(YOUNG_GENERATION_BYTES / 2);
    expect(free).toBeGreaterThan(2 * YOUNG_GENERATION_BYTES);
  });
});

describe("with the container image's Node.js options", () => {
  const WORKER_HEAP_MIB = 128;
  const PRINT_LIMITS = `
    import { once } from 'node:events';
    import { totalmem } from 'node:os';
    import { getHeapStatistics } from 'node:v8';
    import { Worker } from 'node:worker_threads';
    import { limitHeap } from ${JSON.stringify(MODULE)};
    limitHeap();
    const worker = new Worker('setInterval(() => {}, 1000)', {
      eval: true,
      resourceLimits: { maxOldGenerationSizeMb: ${WORKER_HEAP_MIB}, maxYoungGenerationSizeMb: 16 },
    });
    await once(worker, 'online');
    console.log(JSON.stringify({
      memoryBytes: Math.min(process.constrainedMemory() || Infinity, totalmem()),
      mainBytes: getHeapStatistics().heap_size_limit,
      workerBytes: (await worker.getHeapStatistics()).heap_size_limit,
    }));
    await worker.terminate();`;
  let limits: { memoryBytes: number; mainBytes: number; workerBytes: number };

  beforeAll(async () => {
    const options = parseExecForm(readDockerfile().stages.at(-1), 'ENTRYPOINT').slice(1, -1);
    const args = [...options, '--input-type=module', '-e', PRINT_LIMITS];
    limits = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as typeof limits;
  });

  test('the heap may use three quarters of the memory limit', () => {
    expect(limits.mainBytes).toBeGreaterThanOrEqual(0.75 * limits.memoryBytes);
  });

  test('a worker thread keeps its own heap limit', () => {
    expect(limits.workerBytes).toBeLessThan(2 * WORKER_HEAP_MIB * 2 ** 20);
  });
});
