import { playHistory, type HistoryOptions } from './rollout-model/history.ts';
import { isException } from './rollout-model/invariants.ts';
import { sampleOrFull } from '../../../support/sample-size.ts';

/** `npm run test:long -- --only rollout-model` runs many more histories, and can print a single history. */
const COUNT = sampleOrFull(40, 100);
/** The seeds of histories that have exposed bugs. */
const REGRESSION_SEEDS = [
  21, 51, 540, 731, 776, 843, 1107, 1247, 1730, 1979, 2882, 2956, 3047, 3215, 3260, 3533, 4407, 4440, 4441,
  4624, 5978, 6301, 6775, 7105, 7311, 7719, 9030, 10242, 10602, 10880, 14462, 17571, 17866, 20110, 21987,
];
const REGRESSION_SEEDS_WITHOUT_EVERYDAY_EVENTS = [
  1328, 1764, 5035, 6635, 8248, 9934, 13482, 14986, 22516, 22553, 22624,
];
const REGRESSION_SEEDS_WITH_ALL_EVENTS = [1235, 2200, 2480, 17484];

async function findViolations(
  seeds: number[],
  options: HistoryOptions = {},
): Promise<Record<string, number[]>> {
  const found: Record<string, number[]> = {};
  for (const seed of seeds)
    for (const violation of await playHistory(seed, options))
      if (!isException(violation)) found[violation] = [...(found[violation] ?? []), seed];
  return found;
}

test(`${COUNT} random sequences of edits, failures and outages do not violate any rollout invariant`, async () =>
  expect(await findViolations(Array.from({ length: COUNT }, (_, index) => index + 1))).toEqual({}));

test('event sequences that once exposed bugs do not violate any invariant', async () => {
  expect(await findViolations([67, 70, 120, 127, 160, 429, 924], { hasEtcdEvents: true })).toEqual({});
  expect(await findViolations([1508, 1606, 1674, 1970, 4808])).toEqual({});
  expect(await findViolations([121, 180], { hasDrift: true, hasEtcd: false })).toEqual({});
  expect(
    await findViolations(REGRESSION_SEEDS_WITH_ALL_EVENTS, {
      classShare: 0,
      hasDrift: false,
      hasEtcd: false,
    }),
  ).toEqual({});
  expect(
    await findViolations(REGRESSION_SEEDS, {
      hasWaveEvents: false,
      hasWindows: false,
      hasDrift: false,
      hasEtcd: false,
      classShare: 0,
    }),
  ).toEqual({});
  expect(
    await findViolations(REGRESSION_SEEDS_WITHOUT_EVERYDAY_EVENTS, {
      hasEverydayEvents: false,
      hasWaveEvents: false,
      hasWindows: false,
      hasDrift: false,
      hasEtcd: false,
      classShare: 0,
    }),
  ).toEqual({});
});
