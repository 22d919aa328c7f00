import { SeenEvents } from '../../../../../src/logs/simulate/count/duplicates.ts';
import { event, simulate, without } from '../events.ts';

test('a repeated event counts once: on a line, in a list, or with other spaces', () => {
  const one = event();
  const { log } = simulate([
    one,
    one,
    JSON.stringify({ items: [one] }),
    JSON.stringify(one).replaceAll(':{', ': {'),
  ]);
  expect(log).toMatchObject({ recorded: { events: 1 }, duplicates: 3 });
});

test('an event without an ID counts each time', () => {
  const one = without(event(), 'auditID');
  expect(simulate([one, one, one]).log).toMatchObject({ recorded: { events: 3 }, duplicates: 0 });
});

test('different requests of a client with the same Audit-ID all count', () => {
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
  'a hash of %d is known when it was added, not before',
  (number) => {
    const seen = new SeenEvents();
    // Enough events to switch from the Map to the hash table, which must still know the first one.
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
