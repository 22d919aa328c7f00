import type { Clock } from './clock.ts';
import { LruMap } from './lru-map.ts';
import { TokenBucket } from './token-bucket.ts';

export interface EventRegarding {
  readonly apiVersion: string;
  readonly kind: string;
  /** Undefined for cluster-scoped kinds. */
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion?: string | undefined;
}

export type EventType = 'Normal' | 'Warning';

export interface EventContent {
  readonly regarding: EventRegarding;
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
}

/** Writes Events to the API. The recorder reads only the HTTP `status` of its errors. */
export interface EventWriter {
  create(namespace: string, event: CoreEvent, signal: AbortSignal): Promise<void>;
  /** Raises the count of an existing Event. Rejects with status 404 if the Event has expired. */
  update(namespace: string, name: string, patch: EventUpdate, signal: AbortSignal): Promise<void>;
}

/** Mirrors a core/v1 Event. Times are RFC 3339 with whole seconds. */
export interface CoreEvent {
  readonly apiVersion: 'v1';
  readonly kind: 'Event';
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly involvedObject: Readonly<Record<string, string>>;
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  readonly firstTimestamp: string;
  readonly lastTimestamp: string;
  readonly source: { readonly component: string };
  readonly reportingComponent: string;
  readonly reportingInstance: string;
}

/** Merge patch for an Event that happened again. */
export interface EventUpdate {
  readonly count: number;
  readonly lastTimestamp: string;
  readonly message: string;
}

export interface CorrelatedEvent {
  readonly identity: string;
  readonly event: EventContent;
}

// Limits of client-go's correlator, which users know from kubectl.
const MAX_SIMILAR_EVENTS = 10;
const SIMILAR_WINDOW_MS = 600_000;
const EVENT_BURST = 25;
const EVENTS_PER_SECOND = 1 / 300;
const MAX_TRACKED = 4096;
const COMBINED_PREFIX = '(combined from similar events): ';

/**
 * Limits repeated events.
 * - Equal events share one identity.
 * - More than ten events that differ only in their message are combined into one.
 * - An object with many events gets no more than one in five minutes.
 */
export class EventCorrelator {
  readonly #clock: Clock;
  readonly #similar = new LruMap<string, { readonly messages: Set<string>; lastAt: number }>(MAX_TRACKED);
  readonly #buckets = new LruMap<string, TokenBucket>(MAX_TRACKED);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the event to send; undefined if its object has exceeded the limit. */
  correlate(event: EventContent): CorrelatedEvent | undefined {
    // The uid alone identifies the object. Thousands of these keys are kept, so they must be short.
    const object = event.regarding.uid;
    if (this.#isSpam(object)) return undefined;
    const group = `${object}\n${event.type}\n${event.reason}`;
    const now = this.#clock.monotonic();
    const known = this.#similar.get(group);
    const similar =
      known !== undefined && now - known.lastAt <= SIMILAR_WINDOW_MS
        ? known
        : { messages: new Set<string>(), lastAt: now };
    similar.lastAt = now;
    this.#similar.set(group, similar);
    const isCombined = !similar.messages.has(event.message) && similar.messages.size >= MAX_SIMILAR_EVENTS;
    if (isCombined) return { identity: group, event: { ...event, message: COMBINED_PREFIX + event.message } };
    similar.messages.add(event.message);
    return { identity: `${group}\n${event.message}`, event };
  }

  #isSpam(object: string): boolean {
    let bucket = this.#buckets.get(object);
    if (bucket === undefined) {
      bucket = new TokenBucket(this.#clock, EVENTS_PER_SECOND, EVENT_BURST);
      this.#buckets.set(object, bucket);
    }
    return !bucket.tryTake();
  }
}
