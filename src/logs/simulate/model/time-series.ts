import type { Period, Row } from './row.ts';

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** Bucket widths in milliseconds. Each width is a multiple of the previous one. */
const WIDTHS = [
  ...[1, 5, 10, 30].map((seconds) => seconds * SECOND),
  ...[1, 5, 10, 30].map((minutes) => minutes * MINUTE),
  ...[1, 6].map((hours) => hours * HOUR),
  ...[1, 7, 28, 364, 3640, 36400].map((days) => days * DAY),
];

const MAX_PERIODS = 240;

/** Returns the shortest period length that divides the time range into at most 240 periods. Periods are aligned to the Unix epoch. */
export function choosePeriodMs(fromMs: number, toMs: number, minMs = 0): number {
  const fits = (width: number): boolean =>
    Math.floor(toMs / width) - Math.floor(fromMs / width) < MAX_PERIODS;
  return WIDTHS.find((width) => width >= minMs && fits(width)) ?? Math.max(...WIDTHS);
}

/** The time buckets that are shared by all series in a simulation result. */
export interface TimeAxis {
  startMs: number;
  bucketMs: number;
  buckets: number;
}

/** Builds the time axis. Uses fewer buckets if there are thousands of rules, because each rule has a separate series. */
export function buildTimeAxis(fromMs: number, toMs: number, periodMs: number, rules: number): TimeAxis {
  if (!(toMs >= fromMs)) return { startMs: 0, bucketMs: periodMs, buckets: 0 };
  const maxBuckets = Math.max(24, 100_000 / rules);
  const bucketMs = choosePeriodMs(fromMs, toMs, Math.max(periodMs, (toMs - fromMs) / maxBuckets));
  const startMs = Math.floor(fromMs / bucketMs) * bucketMs;
  return { startMs, bucketMs, buckets: Math.floor((toMs - startMs) / bucketMs) + 1 };
}

/** Sums a value over the rows' periods, giving one total per bucket. */
export function buildSeries<Item extends { row: Row }>(
  items: readonly Item[],
  { startMs, bucketMs, buckets }: TimeAxis,
  getValue: (period: Period, item: Item) => number,
): number[] {
  const values = Array.from({ length: buckets }, () => 0);
  for (const item of items)
    for (const period of item.row.periods) {
      const index = Math.floor((period.startMs - startMs) / bucketMs);
      values[index] = (values[index] ?? 0) + getValue(period, item);
    }
  return values;
}
