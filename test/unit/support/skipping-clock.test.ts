import { install, type Clock } from '@sinonjs/fake-timers';
import { SkippingClock } from '../../support/skipping-clock.ts';

// With fake timers, the system time also passes only when a test advances it.
let timers: Clock;
beforeEach(() => void (timers = install({ toFake: ['Date', 'clearTimeout', 'performance', 'setTimeout'] })));
afterEach(() => timers.uninstall());

test('timers that expire during the skipped interval fire in order, each at its scheduled time', async () => {
  const clock = new SkippingClock(() => false, 1);
  const from = clock.monotonic();
  const ran: [string, number][] = [];
  const recordRun = (what: string) => () => ran.push([what, Math.round((clock.monotonic() - from) / 1000)]);
  clock.setTimeout(recordRun('late'), 60_000);
  clock.setTimeout(recordRun('early'), 20_000);
  clock.setTimeout(recordRun('never'), 40_000).cancel();
  void clock.sleep(30_000).then(() => clock.sleep(15_000).then(recordRun('slept twice')));
  await Promise.all([clock.pass(50_000), timers.tickAsync(100)]);
  expect(ran).toEqual([
    ['early', 20],
    ['slept twice', 45],
  ]);
  await Promise.all([clock.pass(20_000), timers.tickAsync(100)]);
  expect(ran.at(-1)).toEqual(['late', 60]);
  expect(clock.now() - Date.now()).toBeGreaterThan(69_000);
});

test('the skipping clock follows the system clock until pass() is called', async () => {
  const clock = new SkippingClock();
  let isAwake = false;
  const sleeping = clock.sleep(30).then(() => (isAwake = true));
  await timers.tickAsync(29);
  expect(isAwake).toBe(false);
  await timers.tickAsync(1);
  expect(isAwake).toBe(true);
  await sleeping;
});

test('an abort signal interrupts a sleep', async () => {
  const clock = new SkippingClock();
  const abort = new AbortController();
  const sleeping = clock.sleep(60_000, abort.signal);
  abort.abort(new Error('enough'));
  await expect(sleeping).rejects.toThrow('enough');
});

test('the clock does not skip ahead while work is in progress', async () => {
  let isBusy = false;
  const clock = new SkippingClock(() => isBusy, 1);
  clock.setTimeout(() => {
    isBusy = true;
    setTimeout(() => (isBusy = false), 100);
  }, 10_000);
  let wasBusy: boolean | undefined;
  clock.setTimeout(() => (wasBusy = isBusy), 20_000);
  await Promise.all([clock.pass(30_000), timers.tickAsync(1000)]);
  expect(wasBusy).toBe(false);
});
