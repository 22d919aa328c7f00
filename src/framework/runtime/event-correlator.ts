import { LRUCache } from 'lru-cache';
import type { Clock } from './clock.ts';
import { TokenBucket } from './token-bucket.ts';

export interface InvolvedObject {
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
  readonly regarding: InvolvedObject;
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
}

/** Writes Events to the API server. When a write fails, the recorder only checks the error's HTTP `status`. */
export interface EventWriter {
  create(namespace: string, event: CoreEvent, signal: AbortSignal): Promise<void>;
  /** Increments the count of an existing Event. Rejects with status 404 if the Event has expired. */
  update(namespace: string, name: string, patch: EventUpdate, signal: AbortSignal): Promise<void>;
}

/** A core/v1 Event. Timestamps are RFC 3339 with second precision. */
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

/** The merge patch for an Event that has recurred. */
export interface EventUpdate {
  readonly count: number;
  readonly lastTimestamp: string;
  readonly message: string;
}

export interface CorrelatedEvent {
  readonly identity: string;
  readonly event: EventContent;
}

// These limits match the defaults of client-go's EventCorrelator.
// https://github.com/kubernetes/client-go/blob/32ce75a7d6bc6960fd048d3d1e3b34185418d8c8/tools/record/events_cache.go#L36-L48
const MAX_SIMILAR_EVENTS = 10;
const SIMILAR_WINDOW_MS = 600_000;
const EVENT_BURST = 25;
const EVENTS_PER_SECOND = 1 / 300;
const MAX_TRACKED_EVENTS = 4096;
const COMBINED_PREFIX = '(combined from similar events): ';

/**
 * Deduplicates and rate-limits events in three steps.
 *
 * First, a token bucket per object drops spam: an object may have a burst of 25 events, and then one event every five minutes. Next, events
 * with the same object, type and reason form a group. Once a group has ten different messages, further messages are combined into a single
 * event, until the group has been quiet for ten minutes. Finally, each event is given an identity. Identical events share their identity,
 * so the recorder increments a count instead of creating another Event.
 */
export class EventCorrelator {
  readonly #clock: Clock;
  readonly #similar = new LRUCache<string, { readonly messages: Set<string>; lastAt: number }>({
    max: MAX_TRACKED_EVENTS,
  });
  readonly #buckets = new LRUCache<string, TokenBucket>({ max: MAX_TRACKED_EVENTS });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the event to send, or undefined if its object has exceeded the rate limit. */
  correlate(event: EventContent): CorrelatedEvent | undefined {
    // Identify the object by uid alone. Thousands of these keys are cached, so they must be short.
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
