import { SeenEvents } from '../../../src/logs/simulate/count/duplicates.ts';

test('duplicate detection remembers the last two million events and forgets older ones', () => {
  const seen = new SeenEvents();
  const at = (index: number) => ({ high: Math.imul(index, 0x9e3779b1), low: index + 1 });
  const events = 4_500_000;
  let added = 0;
  for (let index = 0; index < events; index++) if (seen.add(at(index)) === undefined) added++;
  expect(added).toBe(events);
  for (const index of [events - 1, events - 1_000_000, events - 2_000_000])
    expect(seen.add(at(index))).toBe(0);
  expect(seen.add(at(0))).toBeUndefined();
});
