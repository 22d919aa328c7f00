import { readPublicNames, readReleasedNames } from '../../fixtures/released/names.ts';

test('every flag, reason, metric and lint ID from earlier releases still exists', () => {
  const released = readReleasedNames();
  expect(released.length).toBeGreaterThan(100);
  const current = new Set(readPublicNames('.'));
  expect(released.filter((name) => !current.has(name))).toEqual([]);
});
