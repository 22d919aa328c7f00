import { SeenEvents } from '../../../../../src/logs/simulate/count/duplicates.ts';
import { event, simulate, without } from '../events.ts';

test('a duplicate event is counted once, even if it is inside a list or formatted differently', () => {
  const original = event();
  const { log } = simulate([
    original,
    original,
    JSON.stringify({ items: [original] }),
    JSON.stringify(original).replaceAll(':{', ': {'),
  ]);
  expect(log).toMatchObject({ recorded: { events: 1 }, duplicates: 3 });
});

test('an event without an audit ID is never treated as a duplicate', () => {
  const original = without(event(), 'auditID');
  expect(simulate([original, original, original]).log).toMatchObject({
    recorded: { events: 3 },
    duplicates: 0,
  });
});

test('distinct requests that reuse the same Audit-ID are all counted', () => {
  const auditID = 'mine';
  const events = [
    event({ auditID }),
    event({ auditID, stage: 'RequestReceived' }),
    // Another API server may receive a request in the same microsecond.
    event({ auditID, verb: 'delete' }),
    event({ auditID, requestURI: '/api/v1/secrets' }),
    ...[1, 2, 3].map((micros) =>
      event({ auditID, requestReceivedTimestamp: `2026-01-01T00:00:00.00000${micros}Z` }),
    ),
  ];
  expect(simulate(events).log).toMatchObject({ recorded: { events: events.length }, duplicates: 0 });
});

test.each([0, 1, -1, 2 ** 31 - 1, -(2 ** 31)])(
  'SeenEvents reports the hash %d as seen only after it has been added',
  (number) => {
    const seen = new SeenEvents();
    // Add enough events to switch from the Map to the hash table, which must still contain the first event.
    for (let high = 100; high < 5100; high++) seen.add({ high, low: 9 }, 2);
    expect(seen.add({ high: 100, low: 9 })).toBe(2);
    for (const identity of [
      { high: number, low: 7 },
      { high: 7, low: number },
    ]) {
      expect(seen.add(identity, 3)).toBeUndefined();
      expect(seen.add(identity)).toBe(3);
    }
  },
);
