import {
  formatBytes,
  formatCount,
  formatDays,
  formatDuration,
  formatNumber,
  formatRate,
  formatShare,
  summarize,
  formatTime,
} from '../../../src/text/format.ts';

test.each([
  [0, '0 B'],
  [999, '999 B'],
  [1000, '1 kB'],
  [4_213_000, '4.21 MB'],
  [999_600, '1 MB'],
  [1.5e19, '15 EB'],
  [NaN, 'unknown'],
  [Infinity, 'unknown'],
])('formats %d bytes as %s', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});

test.each([
  [0, 'no events'],
  [1, '1 event'],
  [1203, '1,203 events'],
])('formats %d events as %s', (number, text) => {
  expect(formatCount(number, 'event')).toBe(text);
});

test.each([
  [0, 10, '0 %'],
  [1, 10_000, '< 0.1 %'],
  [38, 1000, '3.8 %'],
  [38, 100, '38 %'],
  [9_999, 10_000, '> 99.9 %'],
  [10, 10, '100 %'],
  [0, 0, '–'],
])('formats %d of %d as %s', (part, whole, text) => {
  expect(formatShare(part, whole)).toBe(text);
});

test('rates, durations and times are formatted with units, and invalid numbers are shown as unknown', () => {
  expect(formatRate(2.461)).toBe('2.46 events/s');
  expect(formatRate(0.0001)).toBe('8.64 events/day');
  expect(formatRate(0)).toBe('none');
  expect(formatDays(31.2)).toBe('31 days');
  expect(formatDays(0.5)).toBe('12 hours');
  expect([1, 1.04, 1 / 24].map(formatDays)).toEqual(['1 day', '1 day', '1 hour']);
  expect(formatDuration(86_400_000 * 2 + 4 * 3_600_000)).toBe('2 days 4 h');
  expect(formatDuration(900_000)).toBe('15 min');
  expect(formatDuration(-1)).toBe('unknown');
  expect(formatTime(Date.UTC(2026, 10, 23, 6))).toBe('2026-11-23 06:00 UTC');
  expect([formatTime(9e15), formatTime(8e15), formatNumber(NaN), formatRate(Infinity)]).toEqual(
    Array(4).fill('unknown'),
  );
});

test('summarize lists three findings and counts the rest', () => {
  expect(summarize(['a'])).toBe('a.');
  expect(summarize(['a', 'b.'])).toBe('a; b.');
  expect(summarize(['a', 'b', 'c'])).toBe('a; b; c.');
  expect(summarize(['a', 'b', 'c', 'd', 'e'])).toBe('a; b; c; and 2 more.');
});
