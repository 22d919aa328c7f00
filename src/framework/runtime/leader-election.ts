import { type Clock, type Random, abortReason, isAborted } from './clock.ts';
import type { LeaseClient, LeaseRecord, StoredLease } from './lease.ts';
import { inspectError } from './list-watch-errors.ts';
import { isOlder } from './resource-version.ts';

/** Options of an elector. All durations are in milliseconds. */
export interface LeaderElectorOptions {
  readonly leases: LeaseClient;
  readonly clock: Clock;
  readonly random: Random;
  /** Must differ from the identity of every other process, including earlier ones of the same name. */
  readonly identity: string;
  /** Others may take the lease after they have seen no renewal for this long. */
  readonly leaseDurationMs: number;
  /**
   * The leader stops writing after this long without a renewal. It must be shorter than the lease by the
   * duration of a write.
   */
  readonly renewDeadlineMs: number;
  /** Interval of renewals, and of attempts to take the lease. */
  readonly retryPeriodMs: number;
  /** Called when a request for the lease failed. The elector retries. Must not throw. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Called when another process is seen to hold the lease. Must not throw. */
  readonly onHolder?: ((holder: string) => void) | undefined;
}

export interface Leadership {
  /** Version of the write that took the lease. All writes of earlier leaders are older. */
  readonly resourceVersion: string;
  /** Aborted when the lease is lost. The process must not write any more. */
  readonly lost: AbortSignal;
}

/**
 * Elects one leader among several processes through a shared lease.
 *
 * No decision depends on a time that another process wrote. A process takes the lease only after it has seen
 * no change for the lease's duration. The holder counts from when it sent its last renewal, which is earlier.
 * Therefore two leaders never overlap, whatever their wall clocks say and however late answers and timers
 * arrive. `isHeld` is checked before each write.
 */
export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  /**
   * The last observed lease (undefined: it does not exist), and the monotonic time from which anyone may take
   * it.
   */
  #observed: { readonly lease: StoredLease | undefined; readonly freeAt: number } | undefined;
  /** True if the observed lease may be outdated, for instance after a write without an answer. */
  #mustRead = true;
  /** True while a write that takes or renews the lease has no answer. */
  #isWritePending = false;
  /** Monotonic time until which this process may write. */
  #heldUntil = Number.NEGATIVE_INFINITY;
  #wake: (() => void) | undefined;

  constructor(options: LeaderElectorOptions) {
    this.#options = options;
  }

  /** Reports whether this process leads. A write that is sent now arrives before another process can lead. */
  isHeld(): boolean {
    return this.#options.clock.monotonic() < this.#heldUntil;
  }

  /**
   * Waits for the lease and calls `lead`, again after each loss, until `signal` is aborted.
   * The lease is renewed until `lead` has ended, and then released.
   * @throws what `lead` throws
   */
  async run(lead: (leadership: Leadership) => Promise<void>, signal: AbortSignal): Promise<void> {
    for (;;) {
      const lease = await this.#acquire(signal);
      if (lease === undefined) {
        if (this.#isWritePending) await this.#release();
        return;
      }
      const lost = new AbortController();
      const ended = new AbortController();
      const renewals = Promise.all([
        this.#renew(lost, ended.signal),
        this.#enforceDeadline(lost, ended.signal),
      ]);
      let isLost = false;
      try {
        await lead({ resourceVersion: lease.resourceVersion, lost: lost.signal });
        isLost = lost.signal.aborted && !signal.aborted;
      } finally {
        ended.abort(new Error('leadership: ended'));
        await renewals;
        this.#heldUntil = Number.NEGATIVE_INFINITY;
        if (!isLost) await this.#release();
      }
      if (!isLost) return;
    }
  }

  /** Resolves when this process holds the lease; undefined if `signal` was aborted first. */
  async #acquire(signal: AbortSignal): Promise<StoredLease | undefined> {
    const watching = new AbortController();
    const onAbort = (): void => watching.abort(abortReason(signal));
    if (signal.aborted) return undefined;
    signal.addEventListener('abort', onAbort, { once: true });
    const watch = this.#watch(watching.signal);
    try {
      while (!isAborted(signal)) {
        const lease = await this.#attempt(signal);
        if (lease !== undefined && this.isHeld()) return lease;
        if (!isAborted(signal)) await this.#wait(signal);
      }
      return undefined;
    } finally {
      signal.removeEventListener('abort', onAbort);
      watching.abort(new Error('lease: no longer waiting'));
      await watch;
    }
  }

  /** Watches for a released lease, to take it at once. Polling continues, because a watch may fall silent. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { clock, leases, onError } = this.#options;
    while (!signal.aborted) {
      try {
        await leases.watch((lease) => {
          const known = this.#observed?.lease;
          // A watch may lag behind a read. A read may go back: etcd may have been restored from a backup.
          if (lease && known && isOlder(lease.resourceVersion, known.resourceVersion)) return;
          this.#observe(lease);
          if (this.#isFree()) this.#wake?.();
        }, signal);
      } catch (error) {
        if (!isAborted(signal)) onError?.(error);
      }
      await clock.sleep(this.#retryDelayMs(), signal).catch(() => undefined);
    }
  }

  /** Waits for the next attempt, but no longer than until the other process' lease expires. */
  #wait(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const freeInMs = (this.#observed?.freeAt ?? 0) - clock.monotonic();
    const delayMs = Math.min(this.#retryDelayMs(), freeInMs > 0 ? freeInMs : Number.POSITIVE_INFINITY);
    return new Promise((resolve) => {
      const end = (): void => {
        this.#wake = undefined;
        timer.cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = clock.setTimeout(end, delayMs);
      signal.addEventListener('abort', end, { once: true });
      this.#wake = end;
    });
  }

  /** Adds jitter, so that waiting processes do not retry together. */
  #retryDelayMs(): number {
    const { random, retryPeriodMs } = this.#options;
    return retryPeriodMs * (1 + random() / 5);
  }

  async #renew(lost: AbortController, ended: AbortSignal): Promise<void> {
    const { clock, retryPeriodMs } = this.#options;
    for (;;) {
      await clock.sleep(retryPeriodMs, ended).catch(() => undefined);
      if (ended.aborted || lost.signal.aborted) return;
      await this.#attempt(ended);
      if (!this.#mustRead && !this.#isHolder()) this.#endLeadership(lost, 'lease: taken by another process');
    }
  }

  /** Timers may fire late, for instance after SIGSTOP. Until then `isHeld` gives the right answer. */
  async #enforceDeadline(lost: AbortController, ended: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (this.isHeld() && !ended.aborted) {
      await clock.sleep(this.#heldUntil - clock.monotonic(), ended).catch(() => undefined);
    }
    if (!ended.aborted) this.#endLeadership(lost, 'lease: not renewed in time');
  }

  #endLeadership(lost: AbortController, why: string): void {
    this.#heldUntil = Number.NEGATIVE_INFINITY;
    lost.abort(new Error(why));
  }

  /**
   * Tries once to take or renew the lease; undefined if another process holds it or the outcome is unknown.
   */
  async #attempt(signal: AbortSignal): Promise<StoredLease | undefined> {
    const { onError } = this.#options;
    try {
      return await this.#withTimeout(signal, async (inTime) => {
        try {
          return await this.#acquireIfFree(inTime);
        } catch (error) {
          // The lease was changed or deleted since, but not necessarily taken.
          if (!isConflict(error)) throw error;
          this.#mustRead = true;
          return await this.#acquireIfFree(inTime);
        }
      });
    } catch (error) {
      this.#mustRead = true;
      if (!signal.aborted && !isConflict(error)) onError?.(error);
      return undefined;
    }
  }

  async #acquireIfFree(signal: AbortSignal): Promise<StoredLease | undefined> {
    // A free or own lease needs no read: the API server refuses an update of an outdated version.
    if (this.#mustRead || !(this.#isHolder() || this.#isFree())) {
      this.#observe(await this.#options.leases.read(signal));
      this.#mustRead = false;
    }
    return this.#isHolder() || this.#isFree() ? await this.#sendRenewal(signal) : undefined;
  }

  async #sendRenewal(signal: AbortSignal): Promise<StoredLease> {
    const { clock, identity, leaseDurationMs, renewDeadlineMs } = this.#options;
    const before = this.#observed?.lease;
    const isMine = this.#isHolder();
    const now = clock.now();
    // Counts from before the request: every other process sees its effect later.
    const sentAt = clock.monotonic();
    this.#isWritePending = true;
    const lease = await this.#write(
      {
        holder: identity,
        durationMs: leaseDurationMs,
        acquiredAt: before !== undefined && isMine ? before.acquiredAt : now,
        renewedAt: now,
        transitions: before === undefined ? 0 : before.transitions + (isMine ? 0 : 1),
      },
      signal,
    );
    this.#isWritePending = false;
    this.#heldUntil = sentAt + renewDeadlineMs;
    return lease;
  }

  /** Releases the lease, so that the next leader need not wait until it expires. */
  async #release(): Promise<void> {
    const { clock, leases, onError } = this.#options;
    try {
      await this.#withTimeout(undefined, async (signal) => {
        if (this.#mustRead) this.#observe(await leases.read(signal));
        const lease = this.#observed?.lease;
        if (lease === undefined || !this.#isHolder()) return;
        await this.#write({ ...lease, holder: '', renewedAt: clock.now() }, signal);
      });
    } catch (error) {
      onError?.(error);
    }
    this.#mustRead = true;
  }

  async #write(record: LeaseRecord, signal: AbortSignal): Promise<StoredLease> {
    const { leases } = this.#options;
    const before = this.#observed?.lease;
    const lease = await (before === undefined
      ? leases.create(record, signal)
      : leases.update(record, before, signal));
    this.#observe(lease);
    return lease;
  }

  #observe(lease: StoredLease | undefined): void {
    const known = this.#observed?.lease;
    if (lease !== undefined && lease.resourceVersion === known?.resourceVersion) return;
    const now = this.#options.clock.monotonic();
    if (lease === undefined) {
      // The lease was deleted. Its holder does not know yet, and will create it again.
      this.#observed = { lease, freeAt: this.#isHolder() ? now : (this.#observed?.freeAt ?? now) };
      return;
    }
    const { durationMs, holder } = lease;
    const validMs = durationMs > 0 ? durationMs : this.#options.leaseDurationMs;
    this.#observed = { lease, freeAt: holder === '' ? now : now + validMs };
    if (holder !== '' && holder !== known?.holder) this.#options.onHolder?.(holder);
  }

  #isHolder(): boolean {
    return this.#observed?.lease?.holder === this.#options.identity;
  }

  /** Reports whether the lease does not exist, was released, or has expired. */
  #isFree(): boolean {
    return this.#options.clock.monotonic() >= (this.#observed?.freeAt ?? Number.POSITIVE_INFINITY);
  }

  /** Limits an attempt to half of the deadline, so that there is time for another. */
  async #withTimeout<T>(
    signal: AbortSignal | undefined,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { clock, renewDeadlineMs } = this.#options;
    const abort = new AbortController();
    const onAbort = (): void => abort.abort(abortReason(signal));
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener('abort', onAbort, { once: true });
    const timer = clock.setTimeout(
      () => abort.abort(new Error(`lease: no answer within ${renewDeadlineMs / 2} ms`)),
      renewDeadlineMs / 2,
    );
    try {
      return await work(abort.signal);
    } finally {
      timer.cancel();
      signal?.removeEventListener('abort', onAbort);
    }
  }
}

/** Reports whether a write was refused because the lease has changed. */
function isConflict(error: unknown): boolean {
  const { status } = inspectError(error);
  return status === 409 || status === 404;
}
