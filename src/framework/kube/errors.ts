import { getList, getNumber, getString } from '../../api/json.ts';
import type { RetryClass } from '../runtime/retry.ts';

/** Codes for callers to match. The last four mean that there was no usable answer. */
export type KubeErrorCode =
  | 'BadRequest' // 400
  | 'Unauthorized' // 401
  | 'Forbidden' // 403
  | 'NotFound' // 404
  | 'MethodNotAllowed' // 405
  | 'AlreadyExists' // 409, reason AlreadyExists
  | 'Conflict' // any other 409: resourceVersion, uid, or a field of another manager (see `conflicts`)
  | 'Gone' // 410, reasons Gone and Expired
  | 'TooLarge' // 413, and the 500 for an object that is too large for etcd
  | 'UnsupportedMediaType' // 415
  | 'Invalid' // 422
  | 'TooManyRequests' // 429
  | 'ServerError' // 5xx
  | 'Unexpected' // any other status
  | 'Timeout' // no answer in time
  | 'Network' // no connection, a broken one, or a problem with TLS or credentials
  | 'InvalidResponse' // an answer that does not follow the API
  | 'Aborted'; // the caller's signal

/** Groups the codes by the way in which a failure can end. `retry` follows from it. */
export type KubeErrorClass = 'terminal' | 'wait' | 'conflict' | 'transient' | 'permission' | 'aborted';

/** Cause in a Status: why a field was refused, or who owns it. */
export interface StatusCause {
  readonly reason: string;
  readonly field: string;
  readonly message: string;
}

/** A field of another manager that server-side apply may not change without `force`. */
export interface FieldConflict {
  /** Path as the server writes it, for example `.spec.values.audit`. */
  readonly field: string;
  /** Empty if the server did not name the manager. */
  readonly manager: string;
}

export interface KubeErrorInit {
  readonly code: KubeErrorCode;
  readonly message: string;
  readonly status?: number | undefined;
  readonly reason?: string | undefined;
  readonly causes?: readonly StatusCause[] | undefined;
  readonly retryAfterMs?: number | undefined;
  readonly cause?: unknown;
}

const MAX_MESSAGE_LENGTH = 1024;
// A person must change a permission or another manager's field. Frequent retries would only be noise.
const FIELD_CONFLICT_RETRY_MS = 300_000;
const WAIT_RETRY_MS = 60_000;
// Shorter, because an API server that has just started refuses allowed requests for some seconds.
const PERMISSION_RETRY_MS = 30_000;

/**
 * Reports any failure of a request to the API.
 * The message is the server's own, truncated. It never contains a header or a body, so it may be logged and
 * shown. `retry` tells a controller how to continue (see runtime/retry.ts).
 */
export class KubeError extends Error {
  override readonly name = 'KubeError';
  readonly code: KubeErrorCode;
  /** HTTP status; undefined if there was no answer. */
  readonly status: number | undefined;
  /** Reason of the Status, for example `NotFound`; undefined without a Status. */
  readonly reason: string | undefined;
  readonly causes: readonly StatusCause[];
  /** Fields of other managers, if server-side apply was refused; otherwise empty. */
  readonly conflicts: readonly FieldConflict[];
  readonly errorClass: KubeErrorClass;
  readonly retry: RetryClass;
  /** The delay for `after`, and the server's Retry-After for `backoff`. Milliseconds. */
  readonly retryAfterMs: number | undefined;

  constructor(init: KubeErrorInit) {
    super(truncate(init.message), init.cause === undefined ? undefined : { cause: init.cause });
    this.code = init.code;
    this.status = init.status;
    this.reason = init.reason;
    this.causes = init.causes ?? [];
    this.conflicts = this.causes.filter(isFieldConflict).map(toFieldConflict);
    this.errorClass = ERROR_CLASSES[init.code];
    const slowMs = fixedRetryMs(this.errorClass, this.conflicts.length > 0);
    this.retry = this.errorClass === 'terminal' ? 'terminal' : slowMs === undefined ? 'backoff' : 'after';
    this.retryAfterMs = init.retryAfterMs ?? slowMs;
  }
}

/** Without `codes`, every `KubeError` matches. */
export function isKubeError(error: unknown, ...codes: readonly KubeErrorCode[]): error is KubeError {
  return error instanceof KubeError && (codes.length === 0 || codes.includes(error.code));
}

/**
 * Converts an answer with a status outside 200-299, or the Status of an ERROR watch event.
 * @param body parsed body: a Status if the API server itself answered
 * @param retryAfterMs from the Retry-After header; defaults to the Status' `details.retryAfterSeconds`
 */
export function errorFromStatus(status: number, body: unknown, retryAfterMs?: number): KubeError {
  const parsed = parseStatus(body);
  return new KubeError({
    code: isTooLargeForStorage(status, parsed.message) ? 'TooLarge' : toErrorCode(status, parsed.reason),
    message: parsed.message === '' ? `API server: answered with status ${status}` : parsed.message,
    status,
    reason: parsed.reason,
    causes: parsed.causes,
    retryAfterMs: retryAfterMs ?? parsed.retryAfterMs,
  });
}

/**
 * An object that is too large for etcd gets a 500 without a reason. Only the message shows that a retry is
 * pointless.
 */
function isTooLargeForStorage(status: number, message: string): boolean {
  return (
    status === 500 &&
    (message.startsWith('etcdserver: request is too large') ||
      message.startsWith('rpc error: code = ResourceExhausted desc = trying to send message larger than max'))
  );
}

function toErrorCode(status: number, reason: string | undefined): KubeErrorCode {
  if (reason === 'Expired' || reason === 'Gone') return 'Gone';
  if (status === 409) return reason === 'AlreadyExists' ? 'AlreadyExists' : 'Conflict';
  return CODES_BY_STATUS.get(status) ?? (status >= 500 ? 'ServerError' : 'Unexpected');
}

const CODES_BY_STATUS = new Map<number, KubeErrorCode>([
  [400, 'BadRequest'],
  [401, 'Unauthorized'],
  [403, 'Forbidden'],
  [404, 'NotFound'],
  [405, 'MethodNotAllowed'],
  [410, 'Gone'],
  [413, 'TooLarge'],
  [415, 'UnsupportedMediaType'],
  [422, 'Invalid'],
  [429, 'TooManyRequests'],
]);

const ERROR_CLASSES: Readonly<Record<KubeErrorCode, KubeErrorClass>> = {
  BadRequest: 'terminal',
  MethodNotAllowed: 'terminal',
  TooLarge: 'terminal',
  UnsupportedMediaType: 'terminal',
  Invalid: 'terminal',
  NotFound: 'wait',
  AlreadyExists: 'conflict',
  Conflict: 'conflict',
  Gone: 'conflict',
  Unauthorized: 'permission',
  Forbidden: 'permission',
  TooManyRequests: 'transient',
  ServerError: 'transient',
  Unexpected: 'transient',
  Timeout: 'transient',
  Network: 'transient',
  InvalidResponse: 'transient',
  Aborted: 'aborted',
};

function fixedRetryMs(errorClass: KubeErrorClass, hasFieldConflict: boolean): number | undefined {
  if (errorClass === 'conflict' && hasFieldConflict) return FIELD_CONFLICT_RETRY_MS;
  if (errorClass === 'permission') return PERMISSION_RETRY_MS;
  return errorClass === 'wait' ? WAIT_RETRY_MS : undefined;
}

function isFieldConflict(cause: StatusCause): boolean {
  return cause.reason === 'FieldManagerConflict';
}

function toFieldConflict({ field, message }: StatusCause): FieldConflict {
  // A Status has no field for the manager's name. Its message reads `conflict with "helm" using v1`.
  return { field, manager: /^conflict with "((?:[^"\\]|\\.)*)"/.exec(message)?.[1] ?? '' };
}

interface ParsedStatus {
  readonly message: string;
  readonly reason: string | undefined;
  readonly causes: readonly StatusCause[];
  readonly retryAfterMs: number | undefined;
}

function parseStatus(body: unknown): ParsedStatus {
  if (getString(body, 'kind') !== 'Status')
    return { message: '', reason: undefined, causes: [], retryAfterMs: undefined };
  const reason = getString(body, 'reason');
  const seconds = getNumber(body, 'details', 'retryAfterSeconds') ?? 0;
  return {
    message: getString(body, 'message') ?? '',
    reason: reason === '' ? undefined : reason,
    causes: getList(body, 'details', 'causes').slice(0, 100).map(parseCause),
    retryAfterMs: seconds > 0 ? seconds * 1000 : undefined,
  };
}

function parseCause(cause: unknown): StatusCause {
  return {
    reason: getString(cause, 'reason') ?? '',
    field: truncate(getString(cause, 'field') ?? ''),
    message: truncate(getString(cause, 'message') ?? ''),
  };
}

function truncate(text: string): string {
  return text.length <= MAX_MESSAGE_LENGTH ? text : `${text.slice(0, MAX_MESSAGE_LENGTH - 1)}…`;
}
