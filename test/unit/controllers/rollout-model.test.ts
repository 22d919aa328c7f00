import { playHistory } from './rollout-model/history.ts';
import { isException } from './rollout-model/promises.ts';
import { sampleOrFull } from '../../support/sample-size.ts';

/** `npm run test:long -- --only rollout-model` plays many more, and can print one. */
const COUNT = sampleOrFull(40, 100);
/** Seeds of histories that have found faults. */
const FOUND_FAULTS = [1328, 1764, 5035, 6635, 8248, 9934, 13482, 14986];

test(`${COUNT} random histories of edits, failures and outages break no promise of a rollout`, async () => {
  const found = new Map<string, number[]>();
  for (const seed of [...Array.from({ length: COUNT }, (_, index) => index + 1), ...FOUND_FAULTS])
    for (const breach of await playHistory(seed))
      if (!isException(breach)) found.set(breach, [...(found.get(breach) ?? []), seed]);
  expect(Object.fromEntries(found)).toEqual({});
});
