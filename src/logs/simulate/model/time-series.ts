import type { Period, Row } from './row.ts';

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** Familiar bucket widths in milliseconds. Each is a multiple of the one before. */
const WIDTHS = [
  SECOND,
  5 * SECOND,
  10 * SECOND,
  30 * SECOND,
  MINUTE,
  5 * MINUTE,
  10 * MINUTE,
  30 * MINUTE,
  HOUR,
  6 * HOUR,
  DAY,
  7 * DAY,
  28 * DAY,
  364 * DAY,
  3640 * DAY,
  36400 * DAY,
] as const;

const MAX_PERIODS = 240;

/** Returns the narrowest width with which a time has at most 240 periods. They start at multiples of it since 1970. */
export function choosePeriodMs(fromMs: number, toMs: number, minMs = 0): number {
  const fits = (width: number): boolean =>
    Math.floor(toMs / width) - Math.floor(fromMs / width) < MAX_PERIODS;
  return WIDTHS.find((width) => width >= minMs && fits(width)) ?? Math.max(...WIDTHS);
}

/** The common buckets of all series of a result. */
export interface TimeAxis {
  startMs: number;
  bucketMs: number;
  buckets: number;
}

/** A result has a series for each rule, so they have fewer buckets if there are thousands of rules. */
export function buildTimeAxis(fromMs: number, toMs: number, periodMs: number, rules: number): TimeAxis {
  if (!(toMs >= fromMs)) return { startMs: 0, bucketMs: periodMs, buckets: 0 };
  const maxBuckets = Math.max(24, 100_000 / rules);
  const bucketMs = choosePeriodMs(fromMs, toMs, Math.max(periodMs, (toMs - fromMs) / maxBuckets));
  const startMs = Math.floor(fromMs / bucketMs) * bucketMs;
  return { startMs, bucketMs, buckets: Math.floor((toMs - startMs) / bucketMs) + 1 };
}

/** Adds up a value of the periods of rows, by bucket. */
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
