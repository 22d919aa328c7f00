import { getTypicalSize } from '../../../../../src/logs/simulate/evaluate/usual-sizes.ts';
import { estimateRule, sumEstimates } from '../../../../../src/logs/simulate/evaluate/estimate.ts';
import {
  addSize,
  createSizeStats,
  computeMargin,
  mergeSamples,
  projectSum,
  ensureSample,
  type BodySamples,
} from '../../../../../src/logs/simulate/count/body-samples.ts';
import { evaluateRows } from '../../../../../src/logs/simulate/model/outcome.ts';
import { createRandom } from '../../../../support/random.ts';
import { event, policyWithRules, readTestLog } from '../events.ts';

test.each([
  ['similar', (draw: () => number) => 1000 + draw() * 100, 0.9, 1],
  ['widely varying', (draw: () => number) => Math.exp(5 + 2 * draw()), 0.9, 1],
] as const)(
  'for bodies of %s size, the confidence interval contains the true total in about 95 out of 100 trials',
  (_, size, least, max) => {
    const draw = createRandom(7);
    const draws = 2000;
    let held = 0;
    for (let i = 0; i < draws; i++) {
      const known = createSizeStats();
      for (let n = 0; n < 40; n++) addSize(known, size(draw));
      let truth = 0;
      const missing = 100;
      for (let n = 0; n < missing; n++) truth += size(draw);
      const { sum, variance } = projectSum(known, missing) ?? { sum: NaN, variance: NaN };
      if (Math.abs(truth - sum) <= computeMargin(variance)) held++;
    }
    expect(held / draws).toBeGreaterThan(least);
    expect(held / draws).toBeLessThan(max);
  },
);

test('body sizes are not estimated from fewer than five samples', () => {
  const known = createSizeStats();
  for (let n = 0; n < 4; n++) addSize(known, 100);
  expect(projectSum(known, 10)).toBeUndefined();
  addSize(known, 100);
  expect(projectSum(known, 10)).toEqual({ sum: 1000, variance: 0 });
});

test('merging body size samples adds up their totals, and new request kinds do not evict existing ones once the limit is reached', () => {
  const add = (samples: BodySamples, kind: string) => {
    const sample = ensureSample(samples, kind);
    if (sample) addSize(sample.request, 10);
  };
  const into: BodySamples = new Map();
  for (let i = 0; i < 6000; i++) add(into, `kind ${i}`);
  expect(into.size).toBe(5000);
  const from: BodySamples = new Map();
  for (const kind of ['unknown', 'kind 1']) add(from, kind);
  mergeSamples(into, from);
  expect(into.size).toBe(5000);
  expect(into.get('kind 1')?.request).toEqual({ count: 2, sum: 20, sumOfSquares: 200 });
});

test('the size estimate for a rule lists the kinds of requests for which the log has no sample bodies', () => {
  const create = (resource: string, more = {}) =>
    event({
      verb: 'create',
      requestURI: `/api/v1/namespaces/day/${resource}`,
      objectRef: undefined,
      ...more,
    });
  const cut = create('secrets', { annotations: { 'audit.k8s.io/truncated': 'true' } });
  const { rows } = readTestLog([
    ...['pods', 'pods', 'secrets', 'secrets'].map((resource) => create(resource)),
    cut,
  ]).table;
  const rule = evaluateRows(rows, policyWithRules({ level: 'Request' }));
  const samples: BodySamples = new Map();
  const sample = ensureSample(samples, 'create pods');
  for (const size of [90, 110, 90, 110, 100]) addSize(sample?.request ?? createSizeStats(), size);
  const { estimate: whole, ...bodies } = estimateRule(rule, samples, () => false);
  const usual = 2 * getTypicalSize('create secrets').request;
  expect(whole.bytes).toBe(200 + usual);
  const kinds = ['create secrets'];
  expect(bodies).toEqual({ usual: 2, usualKinds: kinds, cut: 1, cutKinds: kinds });
  const { estimate } = estimateRule(rule.slice(0, 1), samples, () => false);
  expect(estimate).toMatchObject({ events: 0, bytes: 200 });
  expect(estimate.lowBytes).toBeLessThan(200);
  expect(estimate.highBytes - 200).toBe(200 - estimate.lowBytes);
  const twice = sumEstimates([estimate, estimate]);
  expect(twice.bytes).toBe(400);
  // Both estimates use the same samples, so their errors add up instead of cancelling out.
  expect(twice.highBytes - 400).toBe(2 * (estimate.highBytes - 200));
  expect(sumEstimates([])).toEqual({ events: 0, bytes: 0, lowBytes: 0, highBytes: 0 });
});
