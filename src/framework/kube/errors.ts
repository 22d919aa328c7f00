import { getList, getNumber, getString } from '../../api/json.ts';
import type { RetryClass } from '../runtime/retry.ts';

/** The error codes that callers can check for. The last four mean that no usable response was received. */
export type KubeErrorCode =
  | 'BadRequest' // 400
  | 'Unauthorized' // 401
  | 'Forbidden' // 403
  | 'NotFound' // 404
  | 'MethodNotAllowed' // 405
  | 'AlreadyExists' // 409, reason AlreadyExists
  | 'Conflict' // any other 409: resourceVersion, uid or field manager conflict (see `conflicts`)
  | 'Gone' // 410, reasons Gone and Expired
  | 'TooLarge' // 413, and the 500 for an object that is too large for etcd
  | 'UnsupportedMediaType' // 415
  | 'Invalid' // 422
  | 'TooManyRequests' // 429
  | 'ServerError' // 5xx
  | 'Unexpected' // any other status
  | 'Timeout' // no response in time
  | 'Network' // connection, TLS or credential failure
  | 'InvalidResponse' // malformed response
  | 'Aborted'; // the caller aborted the request

/** Classifies error codes by how the failure can be resolved. The class determines the retry policy. */
export type KubeErrorClass = 'terminal' | 'wait' | 'conflict' | 'transient' | 'permission' | 'aborted';

/** An entry in the `details.causes` list of a Status. It explains why a field was rejected, or which manager owns the field. */
export interface StatusCause {
  readonly reason: string;
  readonly field: string;
  readonly message: string;
}

/** A field that is owned by another field manager, so server-side apply cannot change it without `force`. */
export interface FieldConflict {
  /** The field path as the server reports it, for example `.spec.values.audit`. */
  readonly field: string;
  /** Empty if the server did not report the field manager. */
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
// Field conflicts and missing permissions need manual action, so frequent retries would only add noise.
const FIELD_CONFLICT_RETRY_MS = 300_000;
const WAIT_RETRY_MS = 60_000;
// Retry 403 errors sooner, because a freshly started API server returns 403 until its RBAC informers have synced.
// https://github.com/kubernetes/kubernetes/issues/121635
const PERMISSION_RETRY_MS = 30_000;

/**
 * The error for a failed Kubernetes API request. Its message is the server's message, truncated, and never contains headers or bodies, so
 * it is safe to log and display. `retry` is the retry policy for controllers (see runtime/retry.ts).
 */
export class KubeError extends Error {
  override readonly name = 'KubeError';
  readonly code: KubeErrorCode;
  /** The HTTP status code, or undefined if there was no response. */
  readonly status: number | undefined;
  /** The reason from the Status object, for example `NotFound`. Undefined if the response was not a Status. */
  readonly reason: string | undefined;
  readonly causes: readonly StatusCause[];
  /** The conflicting fields of a rejected server-side apply. Empty for all other errors. */
  readonly conflicts: readonly FieldConflict[];
  readonly errorClass: KubeErrorClass;
  readonly retry: RetryClass;
  /** The fixed delay if `retry` is `after`, or the server's Retry-After if `retry` is `backoff`. */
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

/** Reports whether `error` is a `KubeError` with one of the given codes, or with any code if none are given. */
export function isKubeError(error: unknown, ...codes: readonly KubeErrorCode[]): error is KubeError {
  return error instanceof KubeError && (codes.length === 0 || codes.includes(error.code));
}

/**
 * Converts a non-2xx response, or the Status of an ERROR watch event, to a `KubeError`.
 * @param body the parsed body, which is a Status if the response came from the API server itself
 * @param retryAfterMs the value of the Retry-After header; defaults to `details.retryAfterSeconds` of the Status
 */
export function errorFromStatus(status: number, body: unknown, retryAfterMs?: number): KubeError {
  const parsed = parseStatus(body);
  return new KubeError({
    code: isTooLargeForStorage(status, parsed.message) ? 'TooLarge' : toErrorCode(status, parsed.reason),
    message: parsed.message === '' ? `API server: answered with status ${status}` : parsed.message,
    status,
    // Since Kubernetes 1.38, a path that is not served gets a Status too. Without a reason, callers can tell it from a missing object.
    // https://github.com/kubernetes/apiserver/blob/v0.38.0/pkg/util/notfoundhandler/not_found_handler.go
    reason: parsed.message === '404 page not found' ? undefined : parsed.reason,
    causes: parsed.causes,
    retryAfterMs: retryAfterMs ?? parsed.retryAfterMs,
  });
}

/**
 * The API server returns a generic 500 for an object that is too large for etcd, so the case can only be detected from the message.
 * https://github.com/kubernetes/apiserver/blob/24a394e516bfda066d7e2221d7d92c052de27c54/pkg/endpoints/handlers/responsewriters/status.go#L61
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
  // The field manager's name appears only in the message: `conflict with "helm" using v1`.
  // https://github.com/kubernetes/apimachinery/blob/eed236ceee2c19c2753a3d93ac0631dc20750454/pkg/util/managedfields/internal/conflict.go#L38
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
