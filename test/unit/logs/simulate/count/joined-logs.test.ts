import * as fc from 'fast-check';
import { run } from '../../../cli/run.ts';
import { event, type Json, simulate } from '../events.ts';

const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 1) + seconds * 1000).toISOString();
const request = (seconds: number, fields: Json = {}): Json =>
  event({ requestReceivedTimestamp: at(seconds), ...fields });
/** Returns one event every 20 seconds from minute `from` to minute `to`. */
const minutes = (from: number, to: number, fields?: Json): Json[] =>
  Array.from({ length: (to - from) * 3 }, (_, index) => request(from * 60 + index * 20, fields));
const findJoins = (events: readonly Json[]) => simulate(events).log.joinedFiles?.map(({ line }) => line);

test('simulate detects a file that concatenates the logs of three API servers and explains what to do', async () => {
  const { code, out } = await run(['simulate', 'test/corpus/logs/requests/three-servers.log.gz']);
  expect(code).toBe(0);
  expect(out).toMatch(/three-servers\.log\.gz:\d+, .* several API servers\. .* one file for each API server/);
});

test('simulate detects concatenated logs that end at the same time, regardless of their length and order', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 4, max: 40 }), { minLength: 2, maxLength: 4 }), (lengths) => {
      const logs = lengths.map((length) => minutes(60 - length, 60));
      expect(findJoins(logs.flat())).toEqual([logs[0]!.length + 1]);
    }),
    { numRuns: 20 },
  );
});

const HOUR = minutes(0, 60);
const WATCH = { verb: 'watch', requestURI: '/api/v1/pods?watch=true', objectRef: undefined };

test.each<[string, Json[]]>([
  ['events that are seconds out of order', HOUR.map((_, index) => request(index * 5 + (index % 3) * 20))],
  ['long watches that end together', [...HOUR, ...minutes(0, 60, { ...WATCH, stageTimestamp: at(3600) })]],
  [
    'long watches without a stageTimestamp',
    [...HOUR, ...minutes(0, 60, { ...WATCH, stageTimestamp: undefined })],
  ],
  ['a single late event', [...minutes(0, 30), request(5), ...minutes(30, 60)]],
  [
    'a batch that arrives late',
    [...minutes(0, 10), ...minutes(15, 30), ...minutes(10, 15), ...minutes(30, 35)],
  ],
  ['a clock that is set back', [...minutes(0, 30), ...minutes(25, 60)]],
  ['rotated files concatenated newest first', [...minutes(40, 60), ...minutes(20, 40), ...minutes(0, 20)]],
  ['the same log twice', [...HOUR, ...HOUR]],
  ['an export with the newest event first', HOUR.toReversed()],
])('simulate does not mistake a single API server for several servers given %s', (_, events) => {
  expect(findJoins(events)).toBeUndefined();
});

test('simulate does not mistake a randomly ordered export for the logs of several API servers', async () => {
  const shuffled = fc.shuffledSubarray(HOUR, { minLength: HOUR.length });
  await fc.assert(
    fc.property(fc.noBias(shuffled), (events) => findJoins(events) === undefined),
    { numRuns: 20 },
  );
});
