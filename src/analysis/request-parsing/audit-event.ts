import { isObject, getList, getString, type JsonObject } from '../../api/json.ts';
import type { RequestAttributes } from '../../policy/evaluate.ts';
import { parseEventUri, type RequestTarget } from '../../policy/request-path.ts';
import { NO_USER, type RequestUser } from '../request-space/accounts.ts';

export interface EventRequest {
  request: RequestAttributes;
  /** URI and objectRef name different objects. `request` follows the URI. */
  isAmbiguous: boolean;
}

/**
 * Reconstructs the request that the audit rules saw. Rules see the authenticated user, not the impersonated one, and no
 * user if authentication failed.
 *
 * The URI identifies the object. The objectRef counts only if there is no URI, or if the URI is not a resource.
 * kube-apiserver adds names from the body after the decision (`LogRequestObject` in k8s.io/apiserver,
 * pkg/audit/request.go), so a create has a name there that no rule saw.
 *
 * A list or watch has no body. Its objectRef holds the name from a field selector, if all URL parameters are valid,
 * so that name is used.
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
  return { request: { user, groups, ...uriTarget }, isAmbiguous: contradicts(uriTarget, reference) };
}

function readUser(user: unknown): RequestUser {
  const username = getString(user, 'username') ?? '';
  return username === '' ? NO_USER : { user: username, groups: readStrings(user, 'groups') };
}

function readStrings(value: unknown, ...path: string[]): string[] {
  return getList(value, ...path).filter((item) => typeof item === 'string');
}

/** Avoids generic helpers: this runs for every line of a log. */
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

/** Also reads `audit.k8s.io/v1alpha1`, where apiVersion includes the group. */
function readGroup(reference: JsonObject): string {
  const version = readString(reference, 'apiVersion');
  const slash = version.indexOf('/');
  return slash < 0 ? readString(reference, 'apiGroup') : version.slice(0, slash);
}

function hasNameInBody(verb: string, subresource: string): boolean {
  return verb === 'create' && subresource === '';
}

/**
 * A missing value is not a contradiction: the API server may have added it from the body, or a log collector removed
 * it.
 */
function contradicts(target: RequestTarget, reference: JsonObject): boolean {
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
