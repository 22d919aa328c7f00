import { ApiOutage } from '../../../../src/operator/controllers/reflectors.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const MINUTE_MS = 60_000;

test('an outage starts after a minute of failures, and ends with the first success', async () => {
  const clock = new FakeClock();
  const outage = new ApiOutage(clock);
  expect(outage.until).toBeUndefined();
  outage.recordFailure();
  await clock.advance(MINUTE_MS - 1);
  outage.recordFailure();
  expect(outage.until).toBeUndefined();
  await clock.advance(1);
  expect(outage.until).toBe(clock.now());
  await clock.advance(9 * MINUTE_MS);
  expect(outage.until).toBe(clock.now());
  outage.recordSuccess();
  const ended = clock.now();
  await clock.advance(MINUTE_MS);
  expect(outage.until).toBe(ended);
});

test('short interruptions never add up to an outage', async () => {
  const clock = new FakeClock();
  const outage = new ApiOutage(clock);
  for (let count = 0; count < 5; count += 1) {
    outage.recordFailure();
    await clock.advance(MINUTE_MS / 2);
    outage.recordSuccess();
    await clock.advance(MINUTE_MS);
  }
  expect(outage.until).toBeUndefined();
});
