import { type Clock, ServerClock } from '../../../../src/framework/runtime/clock.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const MINUTE = 60_000;
const START = Date.UTC(2026, 10, 1);

function setup() {
  const base = new FakeClock(START);
  const reported: number[] = [];
  return { base, told: reported, clock: new ServerClock(base, (skewMs) => reported.push(skewMs)) };
}

const header = (ms: number): string => new Date(ms).toUTCString();

test('the server clock uses local time until the first response from the API server', () =>
  expect(setup().clock.now()).toBe(START));

test.each([10 * MINUTE, -10 * MINUTE, 10_000])(
  'the server clock follows the API server and reports skew if the local clock is %d ms ahead',
  (skew) => {
    const { clock, told: reported } = setup();
    clock.synchronize(header(START - skew));
    expect(clock.now()).toBe(START - skew);
    expect(reported).toEqual([skew]);
  },
);

test.each([0, 900, -2_900])(
  'a clock difference of %d ms is tolerated, to allow for latency and the precision of the Date header',
  (skew) => {
    const { clock, told: reported } = setup();
    clock.synchronize(header(START - skew));
    expect(clock.now()).toBe(START);
    expect(reported).toEqual([]);
  },
);

test('persistent clock skew is reported once when it starts and once when it ends', async () => {
  const { base, clock, told: reported } = setup();
  for (let second = 0; second < 5; second += 1) {
    clock.synchronize(header(base.now() - 10 * MINUTE));
    await base.advance(1_000);
  }
  clock.synchronize(header(base.now()));
  expect(reported).toEqual([10 * MINUTE, 0]);
  expect(clock.now()).toBe(base.now());
});

test.each(['', 'yesterday', '2026-13-45'])('the server clock ignores an invalid Date header: %j', (date) => {
  const { clock, told: reported } = setup();
  clock.synchronize(date);
  expect(clock.now()).toBe(START);
  expect(reported).toEqual([]);
});

test('durations are measured with the local clock', async () => {
  const { base, clock } = setup();
  clock.synchronize(header(START + 10 * MINUTE));
  let isDone = false;
  clock.setTimeout(() => (isDone = true), 1_000);
  const slept = clock.sleep(1_000);
  await base.advance(1_000);
  await slept;
  expect(isDone).toBe(true);
  expect(clock.monotonic()).toBe(base.monotonic());
});

test.each([20 * MINUTE, -20 * MINUTE])(
  'deadlines are unaffected if the local clock jumps by %d ms between responses',
  async (jumpMs) => {
    let jumped = 0;
    const base = new FakeClock(START);
    const reported: number[] = [];
    const machine: Clock = {
      now: () => base.now() + jumped,
      monotonic: () => base.monotonic(),
      setTimeout: (callback, delayMs) => base.setTimeout(callback, delayMs),
      sleep: (delayMs, signal) => base.sleep(delayMs, signal),
    };
    const clock = new ServerClock(machine, (skewMs) => reported.push(skewMs));
    clock.synchronize(header(base.now()));
    await base.advance(MINUTE);
    jumped = jumpMs;
    expect(clock.now()).toBe(base.now());
    await base.advance(MINUTE);
    clock.synchronize(header(base.now()));
    expect(clock.now()).toBe(base.now());
    expect(reported).toEqual([jumpMs]);
  },
);

test('a response that is handled late because the process was frozen is not mistaken for clock skew', async () => {
  const { base, clock, told: reported } = setup();
  clock.synchronize(header(START), 5);
  await base.advance(10 * MINUTE);
  clock.synchronize(header(START + 1_000), 10 * MINUTE);
  expect(clock.now()).toBe(base.now());
  expect(reported).toEqual([]);
});
