import type { Clock, Random, Timer } from './clock.ts';
import { TokenBucket } from './token-bucket.ts';

/** First back-off of a key, doubled after each failure. */
const FIRST_DELAY_MS = 5;
/** Longest back-off of a key. */
const MAX_DELAY_MS = 300_000;
/** Long-term limit for the retries of all keys together. */
const RETRIES_PER_SECOND = 50;
/** Retries that may happen at once before `RETRIES_PER_SECOND` applies. */
const RETRY_BURST = 500;

export interface WorkQueueOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Called with the waiting time of each key that a worker takes. Must not throw. */
  readonly onWaited?: (waitedMs: number) => void;
}

/**
 * Queues keys with the semantics of client-go:
 * - A key waits at most once.
 * - No two workers have the same key.
 * - A key that is added during its processing is queued again after `done`.
 * - Keys are first come, first served.
 */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #backoff: KeyBackoff;
  readonly #bucket: TokenBucket;
  readonly #onWaited: ((waitedMs: number) => void) | undefined;
  readonly #ready = new ReadyKeys();
  readonly #processing = new Set<string>();
  // Keys added during their processing.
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

  /** Counts the keys that are ready; neither those in progress nor the delayed ones. */
  get length(): number {
    return this.#ready.size;
  }

  /** Adds a key, unless it already waits. */
  add(key: string): void {
    if (this.#isShutDown) return;
    if (this.#processing.has(key)) {
      this.#dirty.add(key);
      return;
    }
    this.#ready.add(key, this.#clock.monotonic());
    this.#dispatch();
  }

  /** Adds a key after `delayMs` milliseconds. If it already waits for a delay, the earlier one wins. */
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
   * Adds a key after its back-off, and counts a failure.
   * @param minDelayMs lower bound of the delay, as requested by a server
   * @returns the delay, in milliseconds
   */
  addRateLimited(key: string, minDelayMs = 0): number {
    const delayMs = Math.max(this.#backoff.next(key), this.#bucket.reserve(), minDelayMs);
    this.#addAfter(key, delayMs, true);
    return delayMs;
  }

  /** Resets the back-off of a key after a success. */
  forget(key: string): void {
    this.#backoff.forget(key);
  }

  /** Counts the consecutive failures of a key. */
  failures(key: string): number {
    return this.#backoff.failures(key);
  }

  /** Resolves with the next key, or with undefined after the shutdown. Each key needs its `done`. */
  get(): Promise<string | undefined> {
    return new Promise((resolve) => {
      this.#getters.push(resolve);
      this.#dispatch();
    });
  }

  /** Ends the processing of a key. */
  done(key: string): void {
    if (this.#processing.delete(key) && this.#dirty.delete(key)) this.add(key);
  }

  /**
   * Drops all waiting keys, and ends every `get` with undefined.
   * Nothing is lost: reconciles are level-based, and the next start begins with every key.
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
    // This run is the retry. If the pending one came due during the run, it would follow at once and bypass
    // the new back-off.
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

/** A FIFO queue of unique keys, with the time at which each was added. */
class ReadyKeys {
  readonly #keys = new Map<string, number>();
  // Reused across calls: a new iterator would step over the holes of all deleted keys.
  #cursor = this.#keys.entries();

  get size(): number {
    return this.#keys.size;
  }

  add(key: string, now: number): void {
    if (!this.#keys.has(key)) this.#keys.set(key, now);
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

/**
 * Computes the exponential back-off of each key. Up to a tenth of jitter separates keys that failed together.
 */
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
