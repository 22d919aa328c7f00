import { LRUCache } from 'lru-cache';
import type { Clock, Random } from './clock.ts';
import {
  type CoreEvent,
  EventCorrelator,
  type InvolvedObject,
  type EventWriter,
  type EventType,
  type EventContent,
} from './event-correlator.ts';
import { inspectError } from './list-watch-errors.ts';

export type { EventWriter, EventType } from './event-correlator.ts';

export interface EventRecorderOptions {
  readonly writer: EventWriter;
  readonly clock: Clock;
  readonly random: Random;
  /** The name of the reporting controller. */
  readonly component: string;
  /** The name of the reporting instance, such as the Pod name. */
  readonly instance: string;
  /** The maximum number of distinct queued events. The oldest event is dropped when the queue is full. Defaults to 1000. */
  readonly capacity?: number | undefined;
  /** While this returns true, sending events is postponed so that more important work can run. The delay is at most five minutes. */
  readonly isBusy?: (() => boolean) | undefined;
  /** How long to keep sending queued events after shutdown begins. Defaults to two seconds. */
  readonly flushTimeoutMs?: number | undefined;
  /** Called for each dropped event. Must not throw. */
  readonly onDropped?: ((dropped: DroppedEvent) => void) | undefined;
  /** Called for each failed request, whether or not it is retried. Must not throw. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface DroppedEvent {
  readonly event: EventContent;
  /**
   * Why the event was dropped.
   * - `spam`: the object exceeded its rate limit.
   * - `full`: the queue was full.
   * - `failed`: the API request failed.
   * - `stopped`: the process shut down before the event was sent.
   */
  readonly why: 'spam' | 'full' | 'failed' | 'stopped';
  /** The total number of dropped events, including this one. */
  readonly dropped: number;
}

interface PendingEvent {
  readonly event: EventContent;
  readonly firstAt: number;
  lastAt: number;
  count: number;
}

/** An Event that has already been created on the API server. */
interface SentEvent {
  readonly namespace: string;
  readonly name: string;
  readonly count: number;
}

const DEFER_POLL_MS = 250;
const MAX_DEFER_MS = 300_000;
const MAX_TRACKED_EVENTS = 4096;
const MAX_ATTEMPTS = 4;
const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;
const MAX_MESSAGE_LENGTH = 1024;
const MAX_NAME_LENGTH = 253;

/**
 * Records the Events that `kubectl describe` shows for an object.
 *
 * Events are a controller's least important writes, so the `event` method never blocks. It passes the event through the correlator and
 * queues it, or merges it with an identical queued event. `run` sends the queued events one at a time, and pauses while the process is
 * busy. The first occurrence creates an Event, and each repeat increments its count. Transient errors are retried with back-off. An event
 * is dropped and counted if it is rate-limited, overflows the queue, cannot be written, or is still queued after the shutdown flush.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #correlator: EventCorrelator;
  readonly #pending = new Map<string, PendingEvent>();
  readonly #sent = new LRUCache<string, SentEvent>({ max: MAX_TRACKED_EVENTS });
  #wake: (() => void) | undefined;
  #serial = 0;
  #dropped = 0;

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#correlator = new EventCorrelator(options.clock);
  }

  /** The number of distinct events waiting to be sent. */
  get pending(): number {
    return this.#pending.size;
  }

  /** True if all events have been sent and the recorder is waiting for more. */
  get isIdle(): boolean {
    return this.#wake !== undefined;
  }

  /**
   * Queues an event without blocking or throwing.
   * @param reason a machine-readable reason in UpperCamelCase
   * @param message a human-readable message, truncated to the API limit of 1024 characters
   */
  event(regarding: InvolvedObject, type: EventType, reason: string, message: string): void {
    const { capacity = 1000, clock } = this.#options;
    const event = { regarding, type, reason, message: truncate(message) };
    const correlated = this.#correlator.correlate(event);
    if (correlated === undefined) {
      this.#drop(event, 'spam');
      return;
    }
    const now = clock.now();
    const waiting = this.#pending.get(correlated.identity);
    const count = (waiting?.count ?? 0) + 1;
    const firstAt = waiting?.firstAt ?? now;
    // A combined event shows the most recent message.
    this.#pending.set(correlated.identity, { event: correlated.event, firstAt, lastAt: now, count });
    if (this.#pending.size > capacity) this.#dropOldest();
    this.#wake?.();
  }

  /** Sends events until `signal` is aborted, and then briefly flushes the queue. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, flushTimeoutMs = 2000 } = this.#options;
    const flushEnd = new AbortController();
    const onAbort = (): void => {
      deadline = clock.setTimeout(() => flushEnd.abort(), flushTimeoutMs);
      this.#wake?.();
    };
    let deadline: ReturnType<Clock['setTimeout']> | undefined;
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    while (!flushEnd.signal.aborted && (this.#pending.size > 0 || !signal.aborted)) {
      if (this.#pending.size === 0) await this.#waitForEvent();
      else if (!signal.aborted && this.#isDeferred()) {
        await clock.sleep(DEFER_POLL_MS, signal).catch(() => undefined);
      } else await this.#sendFirst(flushEnd.signal);
    }
    deadline?.cancel();
    signal.removeEventListener('abort', onAbort);
    for (const { event } of this.#pending.values()) this.#drop(event, 'stopped');
    this.#pending.clear();
  }

  #isDeferred(): boolean {
    const { clock, isBusy } = this.#options;
    const [first] = this.#pending.values();
    return isBusy?.() === true && first !== undefined && clock.now() - first.firstAt < MAX_DEFER_MS;
  }

  #waitForEvent(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = () => {
        this.#wake = undefined;
        resolve();
      };
    });
  }

  async #sendFirst(signal: AbortSignal): Promise<void> {
    const [first] = this.#pending;
    if (first === undefined) return;
    const [identity, pending] = first;
    this.#pending.delete(identity);
    const { clock } = this.#options;
    for (let tries = 1; ; tries += 1) {
      try {
        await this.#send(identity, pending, signal);
        return;
      } catch (error) {
        this.#options.onError?.(error);
        const retryInMs = this.#retryDelay(error, tries);
        if (retryInMs === undefined || signal.aborted) {
          this.#drop(pending.event, signal.aborted ? 'stopped' : 'failed');
          return;
        }
        if (retryInMs > 0) await clock.sleep(retryInMs, signal).catch(() => undefined);
      }
    }
  }

  async #send(identity: string, pending: PendingEvent, signal: AbortSignal): Promise<void> {
    const { writer } = this.#options;
    const sent = this.#sent.get(identity);
    if (sent !== undefined) {
      const count = sent.count + pending.count;
      const update = {
        count,
        lastTimestamp: formatTimestamp(pending.lastAt),
        message: truncate(pending.event.message),
      };
      try {
        await writer.update(sent.namespace, sent.name, update, signal);
        this.#sent.set(identity, { ...sent, count });
        return;
      } catch (error) {
        // The API server deletes Events after an hour by default, so recreate an Event that has expired.
        if (inspectError(error).status !== 404) throw error;
        this.#sent.delete(identity);
      }
    }
    const event = this.#buildEvent(pending);
    await writer.create(event.metadata.namespace, event, signal);
    this.#sent.set(identity, { ...event.metadata, count: pending.count });
  }

  /** Returns the delay before the next attempt, or undefined if the event should not be retried. */
  #retryDelay(error: unknown, tries: number): number | undefined {
    const { status, retryAfterMs } = inspectError(error);
    if (tries >= MAX_ATTEMPTS) return undefined;
    // The generated name is already taken. The next attempt generates a new one.
    if (status === 409) return 0;
    const isTemporary = status === undefined || status === 429 || status >= 500;
    if (!isTemporary) return undefined;
    return Math.min(MAX_RETRY_MS, Math.max(retryAfterMs, MIN_RETRY_MS * 2 ** (tries - 1)));
  }

  #buildEvent({ event, firstAt, lastAt, count }: PendingEvent): CoreEvent {
    const { component, instance } = this.#options;
    const { apiVersion, kind, name, namespace, resourceVersion, uid } = event.regarding;
    return {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: this.#generateName(name, firstAt), namespace: namespace ?? 'default' },
      involvedObject: {
        apiVersion,
        kind,
        name,
        uid,
        ...(namespace === undefined ? {} : { namespace }),
        ...(resourceVersion === undefined ? {} : { resourceVersion }),
      },
      type: event.type,
      reason: event.reason,
      message: truncate(event.message),
      count,
      firstTimestamp: formatTimestamp(firstAt),
      lastTimestamp: formatTimestamp(lastAt),
      source: { component },
      reportingComponent: component,
      reportingInstance: instance,
    };
  }

  /** Generates a unique name from the time, a counter and a random suffix. The suffix avoids collisions with other processes. */
  #generateName(object: string, at: number): string {
    this.#serial = (this.#serial + 1) % 0x1000;
    const random = Math.floor(this.#options.random() * 0x10000);
    const suffix = at.toString(16) + toHex(this.#serial, 3) + toHex(random, 4);
    const prefix = object
      .slice(0, MAX_NAME_LENGTH - suffix.length - 1)
      .replace(/(?<![^a-z0-9])[^a-z0-9]+$/, '');
    return `${prefix}.${suffix}`;
  }

  #dropOldest(): void {
    const [oldest] = this.#pending;
    if (oldest === undefined) return;
    this.#pending.delete(oldest[0]);
    this.#drop(oldest[1].event, 'full');
  }

  #drop(event: EventContent, why: DroppedEvent['why']): void {
    this.#dropped += 1;
    this.#options.onDropped?.({ event, why, dropped: this.#dropped });
  }
}

function formatTimestamp(epochMs: number): string {
  return new Date(epochMs).toISOString().replace(/\.\d+Z$/, 'Z');
}

function toHex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, '0');
}

function truncate(message: string): string {
  return message.length <= MAX_MESSAGE_LENGTH ? message : `${message.slice(0, MAX_MESSAGE_LENGTH - 1)}…`;
}
