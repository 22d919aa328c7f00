import type { RequestAttributes } from '../../../policy/evaluate.ts';

/** The fields of an audit event that determine how the event is recorded and displayed. */
export interface EventKind {
  /** The index of the recorded level in LEVELS. */
  level: number;
  stage: string;
  request: RequestAttributes;
  /** The HTTP status code of the response, or 0 if unknown. */
  status: number;
  impersonatedUser: string | undefined;
  /** The human user behind a shared account, if the event identifies one. */
  person: string | undefined;
  isDryRun: boolean;
  /** True if the API server (`--audit-log-truncate-enabled`) or a log collector removed large bodies. */
  isTruncated: boolean;
  hasRequestBody: boolean;
  hasResponseBody: boolean;
}

/** A recorded audit event with the size of each part in bytes. Sizes include the newline. */
export interface RecordedEvent extends EventKind {
  /** The username, or the source IP address if authentication failed. */
  sender: string;
  /** The stage timestamp in Unix milliseconds, or NaN if unknown. Older events fall back to the request's arrival time. */
  writtenMs: number;
  /** The size of the whole event as a single line. */
  bytes: number;
  /** The sizes of the `requestObject` and `responseObject` fields, or 0 if a field is missing. */
  requestBody: number;
  responseBody: number;
  /** Computes the size of the managed fields in each body. */
  managedFields(): ManagedFields;
  /** The size of the webhook patch annotations, which kube-apiserver writes only at the Request level and above. */
  patchAnnotations: number;
  /** Computes the size of the same request's RequestReceived event. */
  receivedBytes(): number;
  /** True if `objectRef` and the URI refer to different objects. */
  isAmbiguous: boolean;
  /** A hash for detecting duplicates, or undefined if the event has no audit ID. */
  identity: EventHash | undefined;
  /** The part of the event's hash that does not depend on the audit ID or the timestamp. */
  requestHash: EventHash;
}

/** The total sizes of one or more events. They are sufficient to compute the output of any rule. See `RecordedEvent`. */
export interface SizeTotals {
  events: number;
  bytes: number;
  requestBody: number;
  responseBody: number;
  patchAnnotations: number;
  /** The number of bytes that `omitManagedFields` removes from each body. */
  managedInRequest: number;
  managedInResponse: number;
}

export interface ManagedFields {
  request: number;
  response: number;
}

export interface EventHash {
  high: number;
  low: number;
}
