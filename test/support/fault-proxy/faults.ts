import type { Match } from './request.ts';

/** One event of a watch, as parsed JSON. */
export interface WatchEvent {
  readonly type: string;
  readonly object: unknown;
}

/** The content of collections at one point in time: the lines of a WatchList's initial events, keyed by `buildCollectionKey`. */
export type Snapshot = ReadonlyMap<string, readonly string[]>;

/** A fault for a request. Durations are in milliseconds of the proxy's clock. */
export type Fault =
  /** The proxy responds with a Status, and does not forward the request. */
  | {
      readonly do: 'answer';
      readonly status: number;
      readonly reason?: string;
      readonly retryAfterSeconds?: number;
    }
  /** The proxy resets the connection, before or after the server has processed the request. */
  | { readonly do: 'reset'; readonly when: 'before' | 'after' }
  /** The client never gets a response, and its connection stays half-open. */
  | { readonly do: 'silence'; readonly when: 'before' | 'after' }
  | { readonly do: 'delay'; readonly ms: number }
  /** The proxy answers a list or WatchList from a snapshot. After that, the stream is silent. */
  | { readonly do: 'stale'; readonly snapshot: Snapshot }
  /** The proxy drops watch events, including on streams that are already open. */
  | { readonly do: 'dropEvents'; readonly event?: (event: WatchEvent) => boolean }
  /** The proxy delays watch events, and all later events with them. */
  | { readonly do: 'delayEvents'; readonly ms: number; readonly event?: (event: WatchEvent) => boolean };

export type EventFault = Extract<Fault, { do: 'dropEvents' | 'delayEvents' }>;
export type RequestFault = Exclude<Fault, EventFault>;

/** A fault for the matching requests, or for the first `times` of them. Later rules take precedence. */
export interface Rule {
  readonly match: Match;
  readonly fault: Fault;
  /** By default, the rule has no limit. */
  readonly times?: number;
}

export function isEventFault(fault: Fault): fault is EventFault {
  return fault.do === 'dropEvents' || fault.do === 'delayEvents';
}

const REASONS: Readonly<Record<number, string>> = {
  403: 'Forbidden',
  404: 'NotFound',
  409: 'Conflict',
  410: 'Expired',
  429: 'TooManyRequests',
  500: 'InternalError',
  503: 'ServiceUnavailable',
  504: 'Timeout',
};

/** Returns the Status body with which an API server rejects a request. */
export function buildStatusBody(code: number, reason = REASONS[code] ?? 'Unknown'): Record<string, unknown> {
  return {
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: `the fault proxy answers ${code}`,
    reason,
    code,
  };
}
