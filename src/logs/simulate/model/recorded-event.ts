import type { RequestAttributes } from '../../../policy/evaluate.ts';

/** The fields of an audit event that decide how it is recorded and shown. */
export interface EventKind {
  /** Index in LEVELS. */
  level: number;
  stage: string;
  request: RequestAttributes;
  /** HTTP status code of the response; 0 if unknown. */
  status: number;
  /** The user that the request was sent for; undefined if the account acted for itself. */
  impersonatedUser: string | undefined;
  /** The person behind a shared account, if the event names one. */
  person: string | undefined;
  /** The request only asked what would happen (`dryRun=All`). */
  isDryRun: boolean;
  /** The API server (`--audit-log-truncate-enabled`) or a log collector removed large bodies. */
  isTruncated: boolean;
  hasRequestBody: boolean;
  hasResponseBody: boolean;
}

/** An audit event in a log, with the size of each part in bytes. Sizes include the line feed. */
export interface RecordedEvent extends EventKind {
  /** The user, or the source address of a failed login. */
  sender: string;
  /**
   * Time of the stage in milliseconds since 1970; NaN if unknown. For old events, the time when the request arrived.
   */
  writtenMs: number;
  /** Size of the whole event on a line of its own. */
  bytes: number;
  /** Sizes of the fields `requestObject` and `responseObject`; 0 if missing. */
  requestBody: number;
  responseBody: number;
  /** Returns the part of the bodies that managed fields take. Calculated on demand. */
  managedFields(): ManagedFields;
  /** Size of annotations with webhook patches. kube-apiserver writes them only at level Request and above. */
  patchAnnotations: number;
  /** Returns the size of the same request's event at stage RequestReceived. Calculated on demand. */
  receivedBytes(): number;
  /** `objectRef` and URI name different objects. */
  isAmbiguous: boolean;
  /** Identifies duplicates; undefined if the event has no audit ID. */
  identity: Identity | undefined;
  /** The part of the identity that does not depend on audit ID and time. */
  requestHash: Identity;
}

/** The sizes of one or more events, added up. They tell what any rule writes. See `RecordedEvent`. */
export interface Sums {
  events: number;
  bytes: number;
  requestBody: number;
  responseBody: number;
  patchAnnotations: number;
  /** The bytes that `omitManagedFields` removes. */
  managedInRequest: number;
  managedInResponse: number;
}

export interface ManagedFields {
  request: number;
  response: number;
}

export interface Identity {
  high: number;
  low: number;
}
