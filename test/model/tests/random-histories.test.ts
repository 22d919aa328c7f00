import { readFileSync } from 'node:fs';
import { sampleOrFull } from '../../support/sample-size.ts';
import { playEventList } from '../event-list.ts';
import { CEILINGS, countAllowed, isLimitation, LIMITATIONS } from '../limitations.ts';
import {
  FIRST_INJECTION_SEED,
  FIRST_PROOF_SEED,
  FIRST_REBUILD_SEED,
  FIRST_SHIPPING_SEED,
  FIRST_TURNOVER_SEED,
  playHistory,
} from '../history.ts';
import { REGRESSIONS } from '../regressions.ts';

/** `npm run test:long -- --only rollout-model` runs many more histories, and can print a single history. */
const SEEDS = Array.from({ length: sampleOrFull(40, 100) }, (_, index) => index + 1);
const listViolations = (found: string[]) => found.filter((what) => !isLimitation(what));

test.each(SEEDS)('random history %i violates no rollout invariant', async (seed) =>
  expect(listViolations((await playHistory(seed)).found)).toEqual([]),
);

test.each(SEEDS.slice(0, sampleOrFull(10, 100)))(
  'random adoption -%i violates no rollout invariant',
  async (seed) => expect(listViolations((await playHistory(-seed)).found)).toEqual([]),
);

describe.each([
  ['injected clusters', FIRST_INJECTION_SEED],
  ['clusters that come and go', FIRST_TURNOVER_SEED],
  ['a canary wave', FIRST_PROOF_SEED],
  ['rebuilds', FIRST_REBUILD_SEED],
  ['logs that must be shipped', FIRST_SHIPPING_SEED],
])('with %s', (_, first) => {
  test.each(SEEDS.slice(0, sampleOrFull(4, 100)).map((seed) => first + seed))(
    'random history %i violates no rollout invariant',
    async (seed) => expect(listViolations((await playHistory(seed)).found)).toEqual([]),
  );
});

test.each(Object.entries(REGRESSIONS))('%s', async (_, list) =>
  expect(listViolations(await playEventList(list))).toEqual([]),
);

test.each(Object.keys(LIMITATIONS))('a page explains the limitations under "%s"', (heading) => {
  const pages = ['docs/reference/limitations.md', `${import.meta.dirname}/../README.md`];
  expect(pages.map((page) => readFileSync(page, 'utf8')).join('')).toContain(`\n## ${heading}\n`);
});

test.each([100, 1000, 5000])(
  'in %i histories, no limitation is likely to exceed its ceiling by chance',
  (histories) => {
    for (const name of Object.keys(CEILINGS).filter(isLimitation)) {
      // This sums the binomial distribution, in logarithms because its first terms underflow.
      const rate = CEILINGS[name] / 1000;
      let logTerm = histories * Math.log(1 - rate);
      let within = 0;
      for (let count = 0; count <= Math.min(histories, countAllowed(name, histories)); count += 1) {
        within += Math.exp(logTerm);
        logTerm += Math.log(((histories - count) / (count + 1)) * (rate / (1 - rate)));
      }
      expect(1 - within).toBeLessThan(1e-4);
    }
  },
);
