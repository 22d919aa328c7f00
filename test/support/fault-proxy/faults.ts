import type { Match } from './request.ts';

/** One event of a watch, as parsed JSON. */
export interface WatchEvent {
  readonly type: string;
  readonly object: unknown;
}

/** The content of collections at one time: the lines of a WatchList's initial events, by `collectionOf`. */
export type Snapshot = ReadonlyMap<string, readonly string[]>;

/** A fault for a request. Durations are in milliseconds of the proxy's clock. */
export type Fault =
  /** The proxy answers with a Status, and does not forward the request. */
  | {
      readonly do: 'answer';
      readonly status: number;
      readonly reason?: string;
      readonly retryAfterSeconds?: number;
    }
  /** The proxy resets the connection, before or after the server has processed the request. */
  | { readonly do: 'reset'; readonly when: 'before' | 'after' }
  /** The client never gets an answer, and its connection stays half-open. */
  | { readonly do: 'silence'; readonly when: 'before' | 'after' }
  | { readonly do: 'delay'; readonly ms: number }
  /** The proxy answers a list or WatchList from a snapshot. After that, the stream is silent. */
  | { readonly do: 'stale'; readonly snapshot: Snapshot }
  /** The proxy drops events of watches, also on streams that are open already. */
  | { readonly do: 'dropEvents'; readonly event?: (event: WatchEvent) => boolean }
  /** The proxy delays events of watches, and with them all later ones. */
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

/** Returns the body with which an API server refuses a request. */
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
