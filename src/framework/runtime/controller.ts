import { abortReason, type Clock } from './clock.ts';
import { type RetryClass, readRetryPolicy } from './retry.ts';
import type { WorkQueue } from './workqueue.ts';

/** The result of a reconcile. If a reconcile does not return one, the key is not requeued until the object changes. */
export interface ReconcileResult {
  /** Requeues the key after this delay without counting a failure. */
  readonly requeueAfterMs?: number | undefined;
  /** Preserves the key's back-off, because this reconcile did not retry the failed operation. */
  readonly keepsFailures?: boolean;
}

/** Moves the object identified by `key` towards its desired state. Implementations must pass `signal` to everything they await. */
export type Reconcile =
  | ((key: string, signal: AbortSignal) => Promise<ReconcileResult | undefined>)
  | ((key: string, signal: AbortSignal) => Promise<void>);

/** Describes how a reconcile ended. `aborted` means that it failed because the controller was shutting down. */
export interface ReconcileOutcome {
  readonly key: string;
  readonly durationMs: number;
  readonly outcome: 'done' | 'requeued' | 'failed' | 'aborted';
  /** The requeue delay returned by the reconcile. Undefined if the reconcile failed or did not ask to be requeued. */
  readonly requeueAfterMs: number | undefined;
}

export interface ReconcileFailure {
  readonly key: string;
  /** The value that was thrown. It is not wrapped, so its stack trace is preserved. */
  readonly error: unknown;
  readonly retry: RetryClass;
  /** Undefined if the key will not be retried. */
  readonly retryInMs: number | undefined;
  /** The number of consecutive failures for this key, including this one. */
  readonly failures: number;
}

/** A reconcile is aborted after this long, so that it cannot block a worker forever. */
const RECONCILE_TIMEOUT_MS = 120_000;

export interface ControllerOptions {
  readonly name: string;
  readonly queue: WorkQueue;
  readonly workers: number;
  readonly reconcile: Reconcile;
  readonly clock: Clock;
  /** How long running reconciles may continue after shutdown begins, before they are aborted. Defaults to 10 seconds. */
  readonly drainTimeoutMs?: number;
  /** Wraps each reconcile together with its hooks, so that they can share context such as log fields. */
  readonly wrap?: (work: () => Promise<void>) => Promise<void>;
  readonly onFailure?: (failure: ReconcileFailure) => void;
  readonly onOutcome?: (outcome: ReconcileOutcome) => void;
}

/**
 * Runs a pool of workers that take keys from a work queue and reconcile them.
 *
 * A successful reconcile resets the key's back-off, and may request a delayed requeue. A failed reconcile is reported and then retried
 * according to the error's retry policy (see retry.ts); it never stops a worker. On shutdown, the controller stops taking keys, gives
 * running reconciles `drainTimeoutMs` to finish, and then aborts them.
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

  /** The number of reconciles in progress. */
  get active(): number {
    return this.#active.size;
  }

  /**
   * Runs the workers until `signal` is aborted, and resolves once all running reconciles have finished.
   * @param abortNow aborts running reconciles immediately. Use it when the process must stop writing.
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

  /** Never throws, so that a failing reconcile or hook cannot kill the worker. */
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
    // Ignore the error. Hooks are the only way to report errors, so there is nowhere to report a failing hook.
  }
}
