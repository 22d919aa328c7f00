import { type Clock, sleepWithClock, systemClock } from '../../src/framework/runtime/clock.ts';

/** Returns a clock that runs `speed` times as fast as the machine's, so that waits are shorter. */
export function createScaledClock(speed: number): Clock {
  const startedAt = systemClock.now();
  const clock: Clock = {
    now: () => startedAt + (systemClock.now() - startedAt) * speed,
    monotonic: () => systemClock.monotonic() * speed,
    setTimeout: (callback, delayMs) => systemClock.setTimeout(callback, delayMs / speed),
    sleep: (delayMs, signal) => sleepWithClock(clock, delayMs, signal),
  };
  return clock;
}
