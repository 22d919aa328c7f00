import { abortReason, type Clock } from './clock.ts';
import { type RetryClass, readRetryPolicy } from './retry.ts';
import type { WorkQueue } from './workqueue.ts';

/** Returned by a reconcile. Without a result, the key waits for the next change. */
export interface ReconcileResult {
  /** Reconciles the key again after this many milliseconds, although nothing failed. */
  readonly requeueAfterMs?: number | undefined;
  /** The key was not tried again, so its earlier failures still count for the back-off. */
  readonly keepsFailures?: boolean;
}

/**
 * Brings the object of `key` to its desired state, from everything that is known now.
 * It must pass `signal` to everything it awaits.
 */
export type Reconcile =
  | ((key: string, signal: AbortSignal) => Promise<ReconcileResult | undefined>)
  | ((key: string, signal: AbortSignal) => Promise<void>);

/** Reports how a reconcile ended. `aborted` means that it failed because the controller was stopping. */
export interface ReconcileOutcome {
  readonly key: string;
  readonly durationMs: number;
  readonly outcome: 'done' | 'requeued' | 'failed' | 'aborted';
  /** The reconcile's own request; undefined if it made none or failed. */
  readonly requeueAfterMs: number | undefined;
}

export interface ReconcileFailure {
  readonly key: string;
  /** The thrown value, unchanged: the stack of an Error shows its origin. */
  readonly error: unknown;
  readonly retry: RetryClass;
  /** Undefined if there is no retry. */
  readonly retryInMs: number | undefined;
  /** Consecutive failures of this key, including this one. */
  readonly failures: number;
}

/** Aborts the signal of a reconcile that takes longer, so that it cannot block a worker forever. */
const RECONCILE_TIMEOUT_MS = 120_000;

export interface ControllerOptions {
  readonly name: string;
  readonly queue: WorkQueue;
  readonly workers: number;
  readonly reconcile: Reconcile;
  readonly clock: Clock;
  /**
   * Gives running reconciles this long to end after the stop, before their signal is aborted. Default 10,000.
   */
  readonly drainTimeoutMs?: number;
  /** Wraps each reconcile and its hooks, for context that they share. */
  readonly wrap?: (work: () => Promise<void>) => Promise<void>;
  readonly onFailure?: (failure: ReconcileFailure) => void;
  readonly onOutcome?: (outcome: ReconcileOutcome) => void;
}

/**
 * Takes keys from a work queue and reconciles several at a time.
 * An error never stops a worker. It is reported, and the key is retried as the error asks (see retry.ts).
 */
export class Controller {
  readonly name: string;
  readonly queue: WorkQueue;
  readonly #options: ControllerOptions;
  readonly #active = new Set<AbortController>();
  #stopReason: Error | undefined;

  constructor(options: ControllerOptions) {
    this.name = options.name;
    this.queue = options.queue;
    this.#options = options;
  }

  /** Counts the reconciles that are running. */
  get active(): number {
    return this.#active.size;
  }

  /**
   * Works until `signal` is aborted. Then it takes no new keys and resolves when all running reconciles have
   * ended.
   * @param abortNow aborts running reconciles at once, for a process that must not write any more
   */
  async run(signal: AbortSignal, abortNow?: AbortSignal): Promise<void> {
    const { clock, workers, drainTimeoutMs = 10_000 } = this.#options;
    const removers: (() => void)[] = [];
    onAbort(signal, removers, () => {
      this.queue.shutDown();
      const timer = clock.setTimeout(
        () => this.#abortAll(new Error(`reconcile: still running ${drainTimeoutMs} ms after the stop`)),
        drainTimeoutMs,
      );
      removers.push(() => timer.cancel());
    });
    onAbort(abortNow, removers, () => {
      this.queue.shutDown();
      this.#abortAll(abortReason(abortNow));
    });
    await Promise.all(Array.from({ length: workers }, () => this.#work()));
    for (const remove of removers) remove();
  }

  #abortAll(reason: Error): void {
    this.#stopReason = reason;
    for (const controller of this.#active) controller.abort(reason);
  }

  async #work(): Promise<void> {
    const { wrap = runDirectly } = this.#options;
    for (;;) {
      const key = await this.queue.get();
      if (key === undefined) return;
      await wrap(() => this.#reconcileOne(key));
      this.queue.done(key);
    }
  }

  /** Never throws: neither the reconcile nor a hook may cost a worker. */
  async #reconcileOne(key: string): Promise<void> {
    const { clock, reconcile } = this.#options;
    const startedAt = clock.monotonic();
    const abort = new AbortController();
    this.#active.add(abort);
    const timer = clock.setTimeout(
      () => abort.abort(new Error(`reconcile: not finished after ${RECONCILE_TIMEOUT_MS} ms`)),
      RECONCILE_TIMEOUT_MS,
    );
    let outcome: ReconcileOutcome['outcome'];
    let requeueAfterMs: number | undefined;
    try {
      if (this.#stopReason !== undefined) throw this.#stopReason;
      const result = await reconcile(key, abort.signal);
      if (result?.keepsFailures !== true) this.queue.forget(key);
      requeueAfterMs = result?.requeueAfterMs;
      if (requeueAfterMs !== undefined) this.queue.addAfter(key, requeueAfterMs);
      outcome = requeueAfterMs === undefined ? 'done' : 'requeued';
    } catch (error) {
      outcome = this.#stopReason === undefined ? 'failed' : 'aborted';
      if (outcome === 'failed') this.#handleFailure(key, error);
    } finally {
      timer.cancel();
      this.#active.delete(abort);
    }
    const durationMs = clock.monotonic() - startedAt;
    ignoreErrors(() => this.#options.onOutcome?.({ key, durationMs, outcome, requeueAfterMs }));
  }

  #handleFailure(key: string, error: unknown): void {
    const { retry, retryAfterMs } = readRetryPolicy(error);
    let retryInMs: number | undefined;
    const failures = this.queue.failures(key) + 1;
    if (retry === 'terminal') this.queue.forget(key);
    else if (retry === 'after') {
      this.queue.addAfter(key, retryAfterMs);
      retryInMs = retryAfterMs;
    } else retryInMs = this.queue.addRateLimited(key, retryAfterMs);
    ignoreErrors(() => this.#options.onFailure?.({ key, error, retry, retryInMs, failures }));
  }
}

function runDirectly(work: () => Promise<void>): Promise<void> {
  return work();
}

function onAbort(signal: AbortSignal | undefined, removers: (() => void)[], listener: () => void): void {
  if (signal === undefined) return;
  if (signal.aborted) {
    listener();
    return;
  }
  signal.addEventListener('abort', listener, { once: true });
  removers.push(() => signal.removeEventListener('abort', listener));
}

function ignoreErrors(hook: () => void): void {
  try {
    hook();
  } catch {
    // Hooks are where errors are reported, so there is nowhere left to report this one.
  }
}
