import { isObject, getList, getString, type JsonObject } from '../../api/json.ts';
import type { RequestAttributes } from '../../policy/evaluate.ts';
import { parseEventUri, type RequestTarget } from '../../policy/request-path.ts';
import { NO_USER, type RequestUser } from '../request-space/accounts.ts';

export interface EventRequest {
  request: RequestAttributes;
  /** Whether the URI and the objectRef refer to different objects. If so, `request` is based on the URI. */
  isAmbiguous: boolean;
}

/**
 * Reconstructs the request that the audit rules saw. Rules see the authenticated user rather than the impersonated user, and no user if
 * authentication failed.
 *
 * The object is taken from the URI, or from the objectRef if the URI is missing or is not a resource. kube-apiserver copies names from the
 * body to the objectRef only after evaluating the policy (`LogRequestObject` in k8s.io/apiserver, pkg/audit/request.go), so rules never see
 * the name in a create request. A list or watch has no body, so its name can only come from a valid field selector and is taken from the
 * objectRef.
 */
export function toEventRequest(event: JsonObject): EventRequest {
  const verb = readString(event, 'verb');
  const uri = readString(event, 'requestURI');
  const { user, groups } = readUser(event.user);
  const uriTarget = parseEventUri(verb, uri);
  const reference = event.objectRef;
  if (!isObject(reference)) return { request: { user, groups, ...uriTarget }, isAmbiguous: false };
  if (!uriTarget.isResourceRequest)
    return {
      request: { user, groups, ...readObjectRef(verb, uriTarget.path, reference) },
      isAmbiguous: uri !== '',
    };
  if (verb === 'list' || verb === 'watch') uriTarget.name = readString(reference, 'name');
  return { request: { user, groups, ...uriTarget }, isAmbiguous: hasConflict(uriTarget, reference) };
}

function readUser(user: unknown): RequestUser {
  const username = getString(user, 'username') ?? '';
  return username === '' ? NO_USER : { user: username, groups: readStrings(user, 'groups') };
}

function readStrings(value: unknown, ...path: string[]): string[] {
  return getList(value, ...path).filter((item) => typeof item === 'string');
}

/** Avoids the generic helpers for speed, because this function runs for every line of a log. */
function readString(reference: JsonObject, field: string): string {
  const value = reference[field];
  return typeof value === 'string' ? value : '';
}

function readObjectRef(verb: string, path: string, reference: JsonObject): RequestTarget {
  const subresource = readString(reference, 'subresource');
  const version = readString(reference, 'apiVersion');
  return {
    verb,
    namespace: readString(reference, 'namespace'),
    apiGroup: readGroup(reference),
    apiVersion: version.slice(version.indexOf('/') + 1),
    resource: readString(reference, 'resource'),
    subresource,
    name: hasNameInBody(verb, subresource) ? '' : readString(reference, 'name'),
    path,
    isResourceRequest: true,
  };
}

/** Returns the API group. Also supports `audit.k8s.io/v1alpha1` events, where apiVersion includes the group. */
function readGroup(reference: JsonObject): string {
  const version = readString(reference, 'apiVersion');
  const slash = version.indexOf('/');
  return slash < 0 ? readString(reference, 'apiGroup') : version.slice(0, slash);
}

function hasNameInBody(verb: string, subresource: string): boolean {
  return verb === 'create' && subresource === '';
}

/** Whether the URI conflicts with the objectRef. Ignores missing values, as the API server can add values and collectors drop some. */
function hasConflict(target: RequestTarget, reference: JsonObject): boolean {
  return (
    areDifferent(target.resource, readString(reference, 'resource')) ||
    areDifferent(target.namespace, readString(reference, 'namespace')) ||
    areDifferent(target.apiGroup, readGroup(reference)) ||
    areDifferent(target.subresource, readString(reference, 'subresource')) ||
    (!hasNameInBody(target.verb, target.subresource) &&
      areDifferent(target.name, readString(reference, 'name')))
  );
}

function areDifferent(a: string, b: string): boolean {
  return a !== b && a !== '' && b !== '';
}
