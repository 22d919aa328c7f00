import { sampleOrFull } from '../../../support/sample-size.ts';
import { playEventList } from './rollout-model/event-list.ts';
import { isExcuse } from './rollout-model/excuses.ts';
import { playHistory } from './rollout-model/history.ts';
import { REGRESSIONS } from './rollout-model/regressions.ts';

/** `npm run test:long -- --only rollout-model` runs many more histories, and can print a single history. */
const SEEDS = Array.from({ length: sampleOrFull(40, 100) }, (_, index) => index + 1);
const listViolations = (found: string[]) => found.filter((what) => !isExcuse(what));

test.each(SEEDS)('random history %i violates no rollout invariant', async (seed) =>
  expect(listViolations((await playHistory(seed)).found)).toEqual([]),
);

test.each(Object.entries(REGRESSIONS))('%s', async (_, list) =>
  expect(listViolations(await playEventList(list))).toEqual([]),
);
