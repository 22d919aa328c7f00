import { advanceTimers, measureElapsed, type Timers } from '../../plan/rollout/elapsed.ts';
import type { Observed, PlanSettings } from '../../plan/types.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { ClusterStore } from '../cluster-store.ts';

export interface RolloutTimersOptions {
  cache: ClusterStore;
  clock: Clock;
  settings: PlanSettings;
  /** When it is aborted, the timers stop listening to the cache. */
  until?: AbortSignal;
}

/** Measures the rollouts with the monotonic clock of this process, so that no other clock can end a deadline or extend it. */
export class RolloutTimers {
  readonly #options: RolloutTimersOptions;
  readonly #timers = new Map<string, Timers>();

  constructor(options: RolloutTimersOptions) {
    this.#options = options;
    options.cache.deployments.follow(({ key, after }) => {
      if (after === undefined) this.#timers.delete(key);
    }, options.until);
  }

  /** Adds the durations of its rollout to a cluster. */
  measure(observed: Observed): Observed {
    const { clock, settings } = this.#options;
    const { key } = observed.deployment;
    const monotonicMs = clock.monotonic();
    const timers = advanceTimers(this.#timers.get(key), observed, monotonicMs, settings);
    if (timers === undefined) return observed;
    this.#timers.set(key, timers);
    return { ...observed, elapsed: measureElapsed(timers, monotonicMs) };
  }
}
