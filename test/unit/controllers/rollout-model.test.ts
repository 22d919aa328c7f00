import { playHistory } from './rollout-model/history.ts';
import { isException } from './rollout-model/promises.ts';

/** Seeds of histories that have found faults. `npm run test:long -- --only rollout-model` plays many more. */
const FOUND_FAULTS = [] as number[];
const COUNT = 100;

test(`${COUNT} random histories of edits, failures and outages break no promise of a rollout`, async () => {
  const found = new Map<string, number[]>();
  for (const seed of [...Array.from({ length: COUNT }, (_, index) => index + 1), ...FOUND_FAULTS])
    for (const breach of await playHistory(seed))
      if (!isException(breach)) found.set(breach, [...(found.get(breach) ?? []), seed]);
  expect(Object.fromEntries(found)).toEqual({});
});
