import { abortReason, sleepWithClock, type Clock, type Timer } from '../../src/framework/runtime/clock.ts';
import {
  LeaderElector,
  type LeaderElectorOptions,
  type Leadership,
} from '../../src/framework/runtime/leader-election.ts';
import type { LeaseClient, LeaseRecord, StoredLease } from '../../src/framework/runtime/lease.ts';
import { settle } from './fake-clock.ts';

export const LEASE_MS = 15_000;
export const RENEW_MS = 10_000;
export const RETRY_MS = 2_000;

interface Occurrence {
  readonly at: number;
  readonly serial: number;
  readonly process: Replica | undefined;
  readonly happen: () => void;
}

/** Simulates the network. It is consulted for each request and each response. */
export interface Network {
  /** Returns the delay in milliseconds, or undefined if the message is lost. */
  delayMs(): number | undefined;
}

/** The API server's error after a concurrent change. */
class ConflictError extends Error {
  readonly status = 409;
}

/**
 * One lease, the replicas that compete for it, and their clocks. Only the test advances the time, for each replica at
 * its own rate. A frozen replica sees nothing until it is thawed.
 */
export class LeaseWorld {
  now = 0;
  lease: StoredLease | undefined;
  readonly replicas: Replica[] = [];
  network: Network = { delayMs: () => 0 };
  readonly #watchers = new Set<() => void>();
  readonly #pending = new Set<Occurrence>();
  #serial = 0;
  #version = 0;

  /** @param rate speed of the replica's clocks */
  addReplica(
    name: string,
    options: { rate?: number; wallClockOffMs?: number; random?: () => number } = {},
  ): Replica {
    const replica = new Replica(this, name, options);
    this.replicas.push(replica);
    return replica;
  }

  /** Returns the names of the replicas that consider themselves the leader. */
  leaders(): string[] {
    return this.replicas.filter(({ elector }) => elector.isHeld()).map(({ name }) => name);
  }

  /** Changes the lease, as a user would with kubectl. With undefined, deletes it. */
  edit(change: Partial<LeaseRecord> | undefined): void {
    if (this.lease !== undefined && change !== undefined) {
      this.storeLease({ ...this.lease, ...change });
      return;
    }
    this.lease = undefined;
    for (const notify of this.#watchers) notify();
  }

  /**
   * Advances the time.
   * @param onEach called after each event
   */
  async advance(byMs: number, onEach: () => void = () => undefined): Promise<void> {
    const until = this.now + byMs;
    await settle();
    for (let next = this.#next(until); next !== undefined; next = this.#next(until)) {
      this.#pending.delete(next);
      this.now = Math.max(this.now, next.at);
      const thawsAt = next.process?.frozenUntil ?? 0;
      if (thawsAt > this.now) this.at(thawsAt, next.process, next.happen);
      else {
        next.happen();
        await settle();
        onEach();
      }
    }
    this.now = until;
    onEach();
  }

  at(at: number, process: Replica | undefined, happen: () => void): Timer {
    const occurrence = { at, serial: (this.#serial += 1), process, happen };
    this.#pending.add(occurrence);
    return { cancel: () => this.#pending.delete(occurrence) };
  }

  /** Runs `work` on the server, and returns the result to `process`. The network may delay or lose both the request and the response. */
  ask<T>(process: Replica, signal: AbortSignal, work: () => T): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (signal.aborted) throw signal.reason;
      signal.addEventListener('abort', () => reject(abortReason(signal)), { once: true });
      const there = this.network.delayMs();
      if (there === undefined) return;
      this.at(this.now + there, undefined, () => {
        let answer: () => void;
        try {
          const value = work();
          answer = () => resolve(value);
        } catch (error) {
          answer = () => reject(error instanceof Error ? error : new Error(String(error)));
        }
        const back = this.network.delayMs();
        if (back !== undefined) this.at(this.now + back, process, answer);
      });
    });
  }

  storeLease(record: LeaseRecord): StoredLease {
    this.#version += 1;
    const lease = { ...record, resourceVersion: String(this.#version) };
    this.lease = lease;
    for (const notify of this.#watchers) notify();
    return lease;
  }

  conflict(): ConflictError {
    return new ConflictError('somebody was quicker');
  }

  watch(
    process: Replica,
    onChange: (lease: StoredLease | undefined) => void,
    signal: AbortSignal,
  ): Promise<void> {
    return new Promise((resolve) => {
      let last = this.now;
      const notify = (): void => {
        const { lease } = this;
        const delayMs = this.network.delayMs();
        if (delayMs === undefined) return;
        last = Math.max(last, this.now + delayMs);
        this.at(last, process, () => {
          if (!signal.aborted) onChange(lease);
        });
      };
      if (this.lease !== undefined) notify();
      this.#watchers.add(notify);
      signal.addEventListener(
        'abort',
        () => {
          this.#watchers.delete(notify);
          resolve();
        },
        { once: true },
      );
    });
  }

  #next(until: number): Occurrence | undefined {
    let first: Occurrence | undefined;
    for (const each of this.#pending) {
      if (each.at > until) continue;
      if (first === undefined || each.at < first.at || (each.at === first.at && each.serial < first.serial))
        first = each;
    }
    return first;
  }
}

/** A process that competes for leadership. */
export class Replica {
  readonly name: string;
  readonly elector: LeaderElector;
  readonly clock: Clock;
  /** The events that the elector reported, in their order: `won`, `lost: why`, `ended`. */
  readonly history: string[] = [];
  readonly errors: unknown[] = [];
  frozenUntil = 0;
  /** Work that the replica does when it begins to lead, before it waits for the loss or the stop. */
  onLead: (leadership: Leadership) => Promise<void> = () => Promise.resolve();
  readonly #stop = new AbortController();
  #done = Promise.resolve();

  constructor(world: LeaseWorld, name: string, { rate = 1, wallClockOffMs = 0, random = () => 0 }) {
    this.name = name;
    const setTimeout = (callback: () => void, delayMs: number): Timer =>
      world.at(world.now + Math.max(0, delayMs) / rate, this, callback);
    this.clock = {
      now: () => Date.UTC(2026, 0, 1) + wallClockOffMs + world.now,
      monotonic: () => world.now * rate,
      setTimeout,
      sleep: (delayMs, signal) => sleepWithClock({ setTimeout }, delayMs, signal),
    };
    const leases: LeaseClient = {
      read: (signal) => world.ask(this, signal, () => world.lease),
      create: (record, signal) =>
        world.ask(this, signal, () => {
          if (world.lease !== undefined) throw world.conflict();
          return world.storeLease(record);
        }),
      update: (record, before, signal) =>
        world.ask(this, signal, () => {
          if (world.lease?.resourceVersion !== before.resourceVersion) throw world.conflict();
          return world.storeLease(record);
        }),
      watch: (onChange, signal) => world.watch(this, onChange, signal),
    };
    const options: LeaderElectorOptions = {
      leases,
      clock: this.clock,
      random,
      identity: name,
      leaseDurationMs: LEASE_MS,
      renewDeadlineMs: RENEW_MS,
      retryPeriodMs: RETRY_MS,
      onError: (error) => this.errors.push(error),
    };
    this.elector = new LeaderElector(options);
  }

  start(): void {
    this.#done = this.elector.run(async (leadership) => {
      this.history.push('won');
      await this.onLead(leadership);
      const stop = this.#stop.signal;
      await new Promise<void>((resolve) => {
        for (const signal of [stop, leadership.lost]) {
          if (signal.aborted) resolve();
          signal.addEventListener('abort', () => resolve(), { once: true });
        }
      });
      this.history.push(
        leadership.lost.aborted ? `lost: ${(leadership.lost.reason as Error).message}` : 'ended',
      );
    }, this.#stop.signal);
  }

  /** Resolves when the replica has ended. Rejects with the error of its work. */
  get done(): Promise<void> {
    return this.#done;
  }

  /** Asks the replica to stop. It only stops once the clock advances. */
  stop(): void {
    this.#stop.abort(new Error('stopped'));
  }
}
