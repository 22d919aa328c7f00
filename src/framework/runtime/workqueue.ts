import type { Clock, Random, Timer } from './clock.ts';
import { TokenBucket } from './token-bucket.ts';

/** The initial back-off for a key, which doubles after each failure. */
const FIRST_DELAY_MS = 5;
const MAX_DELAY_MS = 300_000;
/** These two values limit the overall retry rate across all keys. */
const RETRIES_PER_SECOND = 50;
const RETRY_BURST = 500;

export interface WorkQueueOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Called with the time that each key spent in the queue. Must not throw. */
  readonly onWaited?: (waitedMs: number) => void;
}

/**
 * A deduplicating FIFO work queue with the same semantics as client-go's.
 * https://github.com/kubernetes/client-go/blob/32ce75a7d6bc6960fd048d3d1e3b34185418d8c8/util/workqueue/queue.go#L227
 *
 * `add` makes a key ready; adding it again has no effect while it waits. `get` hands the oldest ready key to a worker and marks it as
 * processing, so no two workers ever hold the same key. A key that is added during processing is marked dirty, and becomes ready again when
 * the worker calls `done`. Independently of this, a key can have one timer that adds it later: `addAfter` schedules a requeue, and
 * `addRateLimited` schedules a retry with back-off. A scheduled retry is cancelled if the key is processed before the timer fires.
 */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #backoff: KeyBackoff;
  readonly #bucket: TokenBucket;
  readonly #onWaited: ((waitedMs: number) => void) | undefined;
  readonly #ready = new ReadyKeys();
  readonly #processing = new Set<string>();
  // The keys that were added again while they were being processed.
  readonly #dirty = new Set<string>();
  readonly #delayed = new Map<string, DelayedKey>();
  readonly #getters: ((key: string | undefined) => void)[] = [];
  #isShutDown = false;

  constructor(options: WorkQueueOptions) {
    this.#clock = options.clock;
    this.#onWaited = options.onWaited;
    this.#backoff = new KeyBackoff(options.random);
    this.#bucket = new TokenBucket(options.clock, RETRIES_PER_SECOND, RETRY_BURST);
  }

  /** The number of ready keys, excluding keys that are delayed or being processed. */
  get length(): number {
    return this.#ready.size;
  }

  add(key: string): void {
    if (this.#isShutDown) return;
    if (this.#processing.has(key)) {
      this.#dirty.add(key);
      return;
    }
    this.#ready.add(key, this.#clock.monotonic());
    this.#dispatch();
  }

  /** Adds a key after a delay. If the key is already scheduled, the earlier time wins. */
  addAfter(key: string, delayMs: number): void {
    this.#addAfter(key, delayMs, false);
  }

  #addAfter(key: string, delayMs: number, isRetry: boolean): void {
    if (this.#isShutDown) return;
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const dueAt = this.#clock.monotonic() + delayMs;
    const waiting = this.#delayed.get(key);
    if (waiting !== undefined) {
      if (waiting.dueAt <= dueAt) return;
      waiting.timer.cancel();
    }
    const timer = this.#clock.setTimeout(() => {
      this.#delayed.delete(key);
      this.add(key);
    }, delayMs);
    this.#delayed.set(key, { dueAt, timer, isRetry: isRetry && (waiting?.isRetry ?? true) });
  }

  /**
   * Records a failure and adds the key after its back-off. Returns the delay in milliseconds.
   * @param minDelayMs a lower bound for the delay, such as the server's Retry-After
   */
  addRateLimited(key: string, minDelayMs = 0): number {
    const delayMs = Math.max(this.#backoff.next(key), this.#bucket.reserve(), minDelayMs);
    this.#addAfter(key, delayMs, true);
    return delayMs;
  }

  /** Resets the key's back-off. */
  forget(key: string): void {
    this.#backoff.forget(key);
  }

  /** Returns the number of consecutive failures for the key. */
  failures(key: string): number {
    return this.#backoff.failures(key);
  }

  /** Resolves with the next key, or with undefined after shutdown. The caller must call `done` for each key. */
  get(): Promise<string | undefined> {
    return new Promise((resolve) => {
      this.#getters.push(resolve);
      this.#dispatch();
    });
  }

  /** Marks the key as processed, and requeues it if it was added again in the meantime. */
  done(key: string): void {
    if (this.#processing.delete(key) && this.#dirty.delete(key)) this.add(key);
  }

  /**
   * Drops all waiting keys and resolves every `get` with undefined. No work is lost, because reconciles are level-based and all keys are
   * enqueued again at startup.
   */
  shutDown(): void {
    this.#isShutDown = true;
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    this.#ready.clear();
    this.#dirty.clear();
    for (const resolve of this.#getters.splice(0)) resolve(undefined);
  }

  #dispatch(): void {
    while (this.#getters.length > 0) {
      const key = this.#isShutDown ? undefined : this.#dequeue();
      if (key === undefined && !this.#isShutDown) return;
      if (key !== undefined) this.#startProcessing(key);
      this.#getters.shift()?.(key);
    }
  }

  #startProcessing(key: string): void {
    this.#processing.add(key);
    // Cancel any scheduled retry. Otherwise it could fire during processing and requeue the key without waiting for the new back-off.
    const waiting = this.#delayed.get(key);
    if (waiting?.isRetry !== true) return;
    waiting.timer.cancel();
    this.#delayed.delete(key);
  }

  #dequeue(): string | undefined {
    const first = this.#ready.takeFirst();
    if (first === undefined) return undefined;
    const [key, since] = first;
    this.#onWaited?.(this.#clock.monotonic() - since);
    return key;
  }
}

interface DelayedKey {
  readonly dueAt: number;
  readonly timer: Timer;
  /** True for a retry after a failure, false for a requested requeue. */
  readonly isRetry: boolean;
}

/** A FIFO queue of unique keys that remembers when each key was added. */
class ReadyKeys {
  readonly #keys = new Map<string, number>();
  // Reuse the iterator, because a new one would have to skip over the slots of all deleted keys.
  #cursor = this.#keys.entries();

  get size(): number {
    return this.#keys.size;
  }

  add(key: string, now: number): void {
    this.#keys.getOrInsert(key, now);
  }

  clear(): void {
    this.#keys.clear();
  }

  takeFirst(): [key: string, since: number] | undefined {
    if (this.#keys.size === 0) return undefined;
    let next = this.#cursor.next();
    if (next.done === true) {
      this.#cursor = this.#keys.entries();
      next = this.#cursor.next();
    }
    if (next.done === true) return undefined;
    this.#keys.delete(next.value[0]);
    return next.value;
  }
}

/** Computes per-key exponential back-off. Up to 10% jitter spreads out the retries of keys that failed at the same time. */
class KeyBackoff {
  readonly #failures = new Map<string, number>();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  next(key: string): number {
    const failures = this.failures(key);
    this.#failures.set(key, failures + 1);
    const delayMs = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS * 2 ** failures);
    return delayMs * (1 + this.#random() / 10);
  }

  forget(key: string): void {
    this.#failures.delete(key);
  }

  failures(key: string): number {
    return this.#failures.get(key) ?? 0;
  }
}
