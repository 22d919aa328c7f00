import { type JsonObject, at, isObject, getNumber, getString } from '../../api/json.ts';
import { type ClusterDeployment, readClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import { formatMessage } from '../../text/escape.ts';
import { findNewDelays } from './rollout-annotations.ts';

/** Contains the fields of an AdmissionReview that this program reads. */
export interface AdmissionRequest {
  uid: string;
  operation: (typeof OPERATIONS)[number];
  /** `group/Kind`. */
  kind: string;
  namespace: string;
  /** Empty for a creation with generateName. */
  name: string;
  /** The new object; empty for a deletion. */
  object: JsonObject;
  /** The existing object; empty for a creation. */
  oldObject: JsonObject;
}

/** Contains what the cache is asked about: little, whatever the request contains. */
export interface RequestSummary extends Omit<AdmissionRequest, 'object' | 'oldObject'> {
  /** Only its metadata counts if it is of another kind. */
  object: ClusterDeployment;
  oldObject: ClusterDeployment;
  /** The annotations that the request sets in order to stop or delay a rollout. */
  newDelays: readonly string[];
}

export function summarizeRequest(request: AdmissionRequest): RequestSummary {
  const { object, oldObject } = request;
  return {
    ...request,
    object: readClusterDeployment(object),
    oldObject: readClusterDeployment(oldObject),
    newDelays: findNewDelays(object, oldObject),
  };
}

const API_VERSION = 'admission.k8s.io/v1';
const KIND = 'AdmissionReview';
const OPERATIONS = ['CREATE', 'UPDATE', 'DELETE'] as const;

/** Reads the body of a webhook call; undefined if it is not an AdmissionReview of v1. */
export function readReview(body: unknown): AdmissionRequest | undefined {
  if (getString(body, 'apiVersion') !== API_VERSION || getString(body, 'kind') !== KIND) return undefined;
  const request = at(body, 'request');
  const uid = getString(request, 'uid');
  const operation = OPERATIONS.find((known) => known === at(request, 'operation'));
  if (!uid || operation === undefined) return undefined;
  const object = operation === 'DELETE' ? {} : at(request, 'object');
  const oldObject = operation === 'CREATE' ? {} : at(request, 'oldObject');
  if (!isObject(object) || !isObject(oldObject)) return undefined;
  return {
    uid,
    operation,
    kind: `${getString(request, 'kind', 'group') ?? ''}/${getString(request, 'kind', 'kind') ?? ''}`,
    namespace: getString(request, 'namespace') ?? '',
    // When a whole collection is deleted, only the object itself contains its name.
    name: getString(operation === 'DELETE' ? oldObject : object, 'metadata', 'name') ?? '',
    object,
    oldObject,
  };
}

/** Wraps the response in an AdmissionReview. */
export function writeReview(uid: string, response: AdmissionResponse): object {
  const { allowed, message, code, reason, cause, warnings } = response;
  const details = cause === undefined ? {} : { details: { causes: [{ reason: cause }] } };
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    response: {
      uid,
      allowed,
      ...(allowed ? {} : { status: { status: 'Failure', message, code, reason, ...details } }),
      ...(warnings.length > 0 ? { warnings } : {}),
    },
  };
}

/** Objects that are being deleted must always pass, so that their finalizers can be removed. */
export function isBeingDeleted(object: unknown): boolean {
  return at(object, 'metadata', 'deletionTimestamp') !== undefined;
}

/**
 * Reports whether the spec has changed.
 * The API server has already raised the generation, and comparing it is faster than comparing megabytes.
 * KCM's CRD has no status subresource, so its generation may rise without a new spec. That does no harm.
 */
export function isSpecChange({ operation, object, oldObject }: AdmissionRequest): boolean {
  const generation = getNumber(object, 'metadata', 'generation');
  return (
    operation !== 'UPDATE' ||
    generation === undefined ||
    generation !== getNumber(oldObject, 'metadata', 'generation')
  );
}

/** Counts the fields and list entries of a JSON value at any depth, and stops at the limit. */
export function hasMoreValuesThan(root: unknown, limit: number): boolean {
  const queue = [root];
  let count = 0;
  // The loop appends to the array that it iterates over.
  for (const value of queue) {
    if (typeof value !== 'object' || value === null) continue;
    const children: unknown[] = Array.isArray(value) ? value : Object.values(value);
    count += children.length;
    if (count > limit) return true;
    for (const each of children) queue.push(each);
  }
  return false;
}

export interface AdmissionResponse {
  allowed: boolean;
  /** Explains a refusal to the author of the object. */
  message?: string;
  /** HTTP status of a refusal, which the API server passes on. */
  code?: number;
  reason?: string;
  /** Tells programs why, in `details.causes`. */
  cause?: string;
  /** Shown by kubectl, and in the logs of GitOps tools. */
  warnings: readonly string[];
}

/** @param warnings may contain text of users: unsafe characters are escaped here */
export function allow(warnings: readonly string[] = []): AdmissionResponse {
  return { allowed: true, warnings: warnings.map(formatMessage) };
}

/** Refuses an invalid object (422). */
export function denyAsInvalid(message: string): AdmissionResponse {
  return { ...allow(), allowed: false, message: formatMessage(message), code: 422, reason: 'Invalid' };
}

/** Refuses an operation that is not allowed now, although the object may be valid (403). */
export function denyAsForbidden(message: string): AdmissionResponse {
  return { ...allow(), allowed: false, message: formatMessage(message), code: 403, reason: 'Forbidden' };
}

const MAX_NAMES = 10;

/** Lists the first ten names in order, and counts the others. */
export function summarizeNames(names: readonly string[]): string {
  const shown = names.toSorted().slice(0, MAX_NAMES).join(', ');
  return names.length > MAX_NAMES ? `${shown} and ${names.length - MAX_NAMES} more` : shown;
}
