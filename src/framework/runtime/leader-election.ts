import { type Clock, type Random, abortReason, isAborted } from './clock.ts';
import type { LeaseClient, LeaseRecord, StoredLease } from './lease.ts';
import { inspectError } from './list-watch-errors.ts';
import { isOlder } from './resource-version.ts';

export interface LeaderElectorOptions {
  readonly leases: LeaseClient;
  readonly clock: Clock;
  readonly random: Random;
  /** Must be unique across all processes, including earlier processes with the same name. */
  readonly identity: string;
  /** Other replicas may take over the lease after observing no renewal for this long. */
  readonly leaseDurationMs: number;
  /** The leader stops writing if it cannot renew for this long. Leave enough time before `leaseDurationMs` for one write to finish. */
  readonly renewDeadlineMs: number;
  /** The interval between attempts to renew or acquire the lease. */
  readonly retryPeriodMs: number;
  /** Called when a lease request fails and will be retried. Must not throw. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Called when a new lease holder is observed. Must not throw. */
  readonly onHolder?: ((holder: string) => void) | undefined;
}

export interface Leadership {
  /** The resourceVersion at which the lease was acquired. All writes by previous leaders are older. */
  readonly resourceVersion: string;
  /** Aborted when the lease is lost, after which the process must stop writing. */
  readonly lost: AbortSignal;
}

/**
 * Elects one leader among several replicas through a shared Lease.
 *
 * A replica starts as a candidate, which polls and watches the Lease. When the Lease is missing, released or expired, the candidate writes
 * its own identity with an optimistic lock. If that write succeeds, the replica is the leader, and renews the Lease every `retryPeriodMs`.
 * If it cannot renew within `renewDeadlineMs`, or sees another holder, it aborts `Leadership.lost` and becomes a candidate again. On
 * shutdown, the leader releases the Lease once its work has stopped, so that a successor can take over immediately.
 *
 * As in client-go, timestamps in the Lease are never trusted. A candidate waits until it has observed no change for the whole lease
 * duration, whereas the leader measures from the earlier moment at which it sent its last renewal. Two leaders therefore never overlap,
 * regardless of clock skew or late responses and timers, provided that `isHeld` is checked before each write.
 * https://github.com/kubernetes/client-go/blob/32ce75a7d6bc6960fd048d3d1e3b34185418d8c8/tools/leaderelection/leaderelection.go#L22
 */
export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  /** The last observed lease (undefined if it does not exist), and the monotonic time at which another process may acquire it. */
  #observed: { readonly lease: StoredLease | undefined; readonly freeAt: number } | undefined;
  /** True if the observed lease may be stale, for example because a write never received a response. */
  #mustRead = true;
  /** True while a write that acquires or renews the lease is still awaiting a response. */
  #isWritePending = false;
  /** The monotonic time until which this process is allowed to write. */
  #heldUntil = Number.NEGATIVE_INFINITY;
  #wake: (() => void) | undefined;

  constructor(options: LeaderElectorOptions) {
    this.#options = options;
  }

  /** Reports whether this process is the leader. If it is, a write sent now will arrive before another process can take over. */
  isHeld(): boolean {
    return this.#options.clock.monotonic() < this.#heldUntil;
  }

  /**
   * Acquires the lease and calls `lead`, starting over whenever the lease is lost, until `signal` is aborted. The lease is renewed while
   * `lead` runs and released afterwards. Errors from `lead` are rethrown.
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

  /** Resolves with the lease once it is acquired, or with undefined if `signal` is aborted first. */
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

  /** Watches the lease so that a release is noticed immediately. Polling continues as well, because a watch can stall. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { clock, leases, onError } = this.#options;
    while (!signal.aborted) {
      try {
        await leases.watch((lease) => {
          const known = this.#observed?.lease;
          // Ignore watch events that are older than the last read. After an etcd restore, the older version is picked up by the next read.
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

  /** Waits until the next attempt is due or the current holder's lease expires, whichever comes first. */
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

  /** Adds jitter so that candidates do not all retry at the same time. */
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

  /** Gives up leadership at the renew deadline. `isHeld` stays correct even if the timer fires late, for example after SIGSTOP. */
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

  /** Makes one attempt to acquire or renew the lease. Returns undefined if another process holds it or the outcome is unknown. */
  async #attempt(signal: AbortSignal): Promise<StoredLease | undefined> {
    const { onError } = this.#options;
    try {
      return await this.#withTimeout(signal, async (inTime) => {
        try {
          return await this.#acquireIfFree(inTime);
        } catch (error) {
          // A conflict means that the lease was modified or deleted, but it may still be available.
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
    // Skip the read if the lease is free or held by this process. That is safe, because an update with a stale resourceVersion fails.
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
    // Measure the deadline from before the request is sent, because no other process can observe the renewal earlier than that.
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

  /** Releases the lease so that the next leader does not have to wait for it to expire. */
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
      // The lease was deleted, but its holder may still be running and about to recreate it.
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

  /** Limits an attempt to half of the renew deadline, which leaves time for a retry. */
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

/** Reports whether a write was rejected because the lease was modified or deleted. */
function isConflict(error: unknown): boolean {
  const { status } = inspectError(error);
  return status === 409 || status === 404;
}
