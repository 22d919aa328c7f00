import { playHistory } from './rollout-model/history.ts';
import { isException } from './rollout-model/promises.ts';

/** `npm run test:long -- --only rollout-model` plays many more, and can print one. */
const COUNT = 100;

test(`${COUNT} random histories of edits, failures and outages break no promise of a rollout`, async () => {
  const found = new Map<string, number[]>();
  for (let seed = 1; seed <= COUNT; seed += 1)
    for (const breach of await playHistory(seed))
      if (!isException(breach)) found.set(breach, [...(found.get(breach) ?? []), seed]);
  expect(Object.fromEntries(found)).toEqual({});
});
