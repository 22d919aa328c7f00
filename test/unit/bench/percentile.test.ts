import { mean, percentile } from '../../../bench/measure/percentile.ts';

describe('percentile', () => {
  const hundred = Array.from({ length: 100 }, (_, index) => 100 - index);

  test.each([
    [50, 50],
    [99, 99],
    [100, 100],
    [0, 1],
  ])('percentile uses the nearest rank, so percentile %d of 1 to 100 is %d', (p, expected) => {
    expect(percentile(hundred, p)).toBe(expected);
  });

  test("a high percentile of a small sample is the sample's maximum", () => {
    expect(percentile([3, 1, 2], 99)).toBe(3);
    expect(percentile([7], 50)).toBe(7);
  });

  test('percentile returns NaN for an empty list', () => {
    expect(percentile([], 50)).toBeNaN();
  });
});

test('mean returns the arithmetic mean', () => {
  expect(mean([1, 2, 6])).toBe(3);
});
