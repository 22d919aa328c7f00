import { computeCoveredShare } from '../../../../../src/logs/simulate/evaluate/reliability.ts';
import { planLogRotation, computeRetention } from '../../../../../src/logs/simulate/evaluate/retention.ts';

const MB = 1024 * 1024;

test.each([
  ['size', { maxSize: 100, maxBackup: 9 }, { retentionDays: 10, retentionLimit: 'size' }],
  ['size', { maxSize: 100, maxBackup: 9, maxAge: 30 }, { retentionDays: 10, retentionLimit: 'size' }],
  ['age', { maxSize: 100, maxBackup: 9, maxAge: 7 }, { retentionDays: 7, retentionLimit: 'age' }],
  ['age', { maxAge: 7 }, { retentionDays: 7, retentionLimit: 'age' }],
  ['unset', { maxSize: 100 }, {}],
] as const)('the retention limit is %s for a log of 100 MB per day with %j', (_, limits, expected) => {
  expect(computeRetention(100 * MB, limits)).toEqual(expected);
});

test.each([1000, 10 * MB, 5000 * MB])(
  'the log rotation flags suggested for %d bytes per day keep 30 days of logs, even if the actual volume is 50 percent higher',
  (perDay) => {
    const { maxSize, maxBackup, maxAge, diskBytes } = planLogRotation(30, perDay);
    // Immediately after a rotation, the current file is empty.
    const { retentionDays = 0 } = computeRetention(perDay * 1.5, {
      maxSize,
      maxBackup: maxBackup - 1,
      maxAge,
    });
    expect(retentionDays).toBe(30);
    expect(maxBackup).toBeLessThanOrEqual(50);
    expect(diskBytes).toBe((maxBackup + 1) * maxSize * MB);
  },
);

test('the suggested log rotation flags respect a given maximum file size', () => {
  expect(planLogRotation(10, 100 * MB, 500)).toMatchObject({ maxSize: 500, maxBackup: 3 });
});

const times = (number: number, events: number): number[] => Array.from({ length: number }, () => events);

test.each([
  ['one event per hour at night', [...times(60, 2), ...times(15, 0).flatMap(() => [0, 0, 0, 0, 0, 1])], 1],
  ['a job that runs every five minutes', times(12, 500).flatMap((burst) => [burst, ...times(9, 0), 1]), 1],
  ['two recordings with nothing between them', [...times(10, 300), ...times(80, 0), ...times(10, 300)], 0.2],
  ['one event with a wrong timestamp', [1, ...times(98, 0), 300], 0.02],
  ['two events per day', [1, ...times(98, 0), 1], 1],
  ['an empty time range', [], 0],
])(
  'computeCoveredShare returns the fraction of the time range that the log covers for %s',
  (_, events, expected) => {
    expect(computeCoveredShare(events)).toBeCloseTo(expected, 9);
  },
);
