/** Calls `work` for every item in order, `limit` at a time. After the first error, rejects with it and starts no more calls. */
export async function forEachConcurrently<T>(
  items: readonly T[],
  limit: number,
  work: (item: T, index: number) => Promise<void>,
): Promise<void> {
  let next = 0;
  let failed = false;
  const runWorker = async (): Promise<void> => {
    while (!failed && next < items.length) {
      const index = next++;
      try {
        await work(items[index]!, index);
      } catch (error) {
        failed = true;
        throw error;
      }
    }
  };
  await Promise.all(Array.from({ length: limit }, runWorker));
}

/** The number of concurrent requests used by the floor client and for seeding. */
export const IN_FLIGHT = 32;
