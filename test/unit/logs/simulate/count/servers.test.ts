import { computeGrowth } from '../../../../../src/logs/simulate/evaluate/growth.ts';
import { listDailyCaveats } from '../../../../../src/logs/simulate/evaluate/log-notes.ts';
import { toLogSource } from '../../../../../src/logs/simulate/count/servers.ts';
import { event, type Json, simulate } from '../events.ts';

/** Returns events at a constant rate. `from` and `to` are in hours. */
function generateEvents(from: number, to: number, perHour = 20): Json[] {
  return Array.from({ length: (to - from) * perHour + 1 }, (_, n) =>
    event({ requestReceivedTimestamp: new Date((from + n / perHour) * 3_600_000).toISOString() }),
  );
}

function measureServers(files: Record<string, Json[]>): { servers: number; perHour: number } {
  const { apiServers, perDay } = simulate(files).log;
  return { servers: apiServers, perHour: Math.round((perDay?.events ?? 0) / 24 / 10) * 10 };
}

test.each([
  [['audit.log', 'audit-2026-11-24T10-00-00.000.log.gz', 'audit.log.1', 'audit.log-20261123']],
  [['cp-0/kube-apiserver.log', 'cp-0/kube-apiserver-2026-11-24T10-00-00.000.log']],
  [['2026-11-23/audit.log', '2026-11-24/audit.log', '2026/11/25/audit.log']],
  [['stream/000000.gz', 'stream/000001.gz']],
])('the files %j are recognized as parts of the same log', (files) =>
  expect(new Set(files.map(toLogSource)).size).toBe(1),
);

test.each([
  'cp-N-audit.log',
  'cp-N/audit.log',
  'cp-N/kube-apiserver.log',
  'audit-cp-N.log',
  'cp-N.log',
  '10.0.0.N.json',
  'node-1000000N-audit.log',
  'kube-apiserver-audit-abcN/000000.gz',
])(
  "when three API servers have log files named %s, each server's rate is measured over the period that its log covers",
  (name) => {
    const logs = [generateEvents(23, 24, 200), generateEvents(0, 24), generateEvents(0, 24)];
    const files = Object.fromEntries(logs.map((events, n) => [name.replace('N', String(n)), events]));
    expect(measureServers(files)).toEqual({ servers: 3, perHour: 240 });
    expect(measureServers({ ...files, 'extra.log': generateEvents(1, 2, 1) })).toEqual({
      servers: 3,
      perHour: 240,
    });
  },
);

const [A, B] = [generateEvents(0, 12), generateEvents(0, 12)];

test.each<[string, Record<string, Json[]>, number, number]>([
  ['parts of an export', { 'part1.json': generateEvents(0, 2), 'part2.json': generateEvents(2, 4) }, 1, 20],
  [
    'a server and its replacement',
    { a: generateEvents(0, 12), b: generateEvents(12, 24), c: generateEvents(0, 24) },
    2,
    40,
  ],
  ['a log and an excerpt from it', { excerpt: A.slice(50, 100), whole: A }, 1, 20],
  [
    'two downloads that overlap',
    { 'am/a': A.slice(0, 150), 'am/b': B.slice(0, 150), 'pm/a': A.slice(90), 'pm/b': B.slice(90) },
    2,
    40,
  ],
  [
    'a clock that is ahead',
    { a: generateEvents(0, 2), b: generateEvents(0, 2), c: generateEvents(2, 4) },
    3,
    60,
  ],
  [
    'more files than the source limit',
    Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`part${n}`, generateEvents(n, n + 1, 100)])),
    1,
    100,
  ],
])('simulate infers the number of API servers and their event rate given %s', (_, files, servers, perHour) =>
  expect(measureServers(files)).toEqual({ servers, perHour }),
);

test('simulate warns about API server logs that have adjacent time spans but cannot be merged', () => {
  const { log } = simulate({ a: generateEvents(0, 3), b: generateEvents(3, 6), c: generateEvents(0, 5) });
  expect(listDailyCaveats(log)).toContainEqual(expect.stringContaining('If one server replaced another'));
});

test('the growth in log volume from a CI pipeline is reported in one row, even though each run uses a new session', () => {
  const simulateMonth = (month: string, perHour: number) =>
    simulate(
      generateEvents(0, 1, perHour).map((original, run) => ({
        ...original,
        user: { username: 'ci', extra: { sessionName: [`${month}-${run}`] } },
      })),
    ).log;
  const { rows } = computeGrowth(simulateMonth('october', 20), simulateMonth('november', 60));
  expect(rows.map(({ who, person }) => [who, person])).toEqual([['ci', undefined]]);
});
