import type { Connection, Credentials } from '../../src/framework/kube/connection.ts';
import { type Clock, systemClock } from '../../src/framework/runtime/clock.ts';

/** A connection whose credentials a test can change. */
export class TestConnection implements Connection {
  readonly server: URL;
  readonly namespace = undefined;
  current: Credentials = { headers: {}, tls: {}, proxyUrl: undefined };
  failure: Error | undefined;
  /** For each request for credentials, whether the previous credentials were rejected. */
  readonly asked: boolean[] = [];
  /** Called after the credentials were rejected, before new credentials are returned. */
  onRefused: () => void = () => undefined;

  constructor(server: URL) {
    this.server = server;
  }

  async credentials(isRefused: boolean): Promise<Credentials> {
    this.asked.push(isRefused);
    await Promise.resolve();
    if (isRefused) this.onRefused();
    if (this.failure !== undefined) throw this.failure;
    return this.current;
  }
}

/** Returns a clock that is frozen, except for `skewMs`. Sleeping takes no time, and is recorded in `slept`. */
export function createSleeplessClock(): Clock & { readonly slept: number[]; skewMs: number } {
  const slept: number[] = [];
  return {
    slept,
    skewMs: 0,
    now: () => Date.UTC(2026, 0, 1),
    monotonic() {
      return this.skewMs;
    },
    setTimeout: (callback, delayMs) => systemClock.setTimeout(callback, delayMs),
    sleep: (delayMs, signal) => {
      slept.push(delayMs);
      return systemClock.sleep(0, signal);
    },
  };
}
