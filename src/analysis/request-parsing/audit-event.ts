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
export function requestOfEvent(event: JsonObject): EventRequest {
  const verb = textOf(event, 'verb');
  const uri = textOf(event, 'requestURI');
  const { user, groups } = userOf(event.user);
  const ofUri = parseEventUri(verb, uri);
  const reference = event.objectRef;
  if (!isObject(reference)) return { request: { user, groups, ...ofUri }, isAmbiguous: false };
  if (!ofUri.isResourceRequest)
    return {
      request: { user, groups, ...targetOfReference(verb, ofUri.path, reference) },
      isAmbiguous: uri !== '',
    };
  if (verb === 'list' || verb === 'watch') ofUri.name = textOf(reference, 'name');
  return { request: { user, groups, ...ofUri }, isAmbiguous: contradicts(ofUri, reference) };
}

function userOf(user: unknown): RequestUser {
  const username = getString(user, 'username') ?? '';
  return username === '' ? NO_USER : { user: username, groups: textsAt(user, 'groups') };
}

function textsAt(value: unknown, ...path: string[]): string[] {
  return getList(value, ...path).filter((item) => typeof item === 'string');
}

/** Avoids generic helpers: this runs for every line of a log. */
function textOf(reference: JsonObject, field: string): string {
  const value = reference[field];
  return typeof value === 'string' ? value : '';
}

function targetOfReference(verb: string, path: string, reference: JsonObject): RequestTarget {
  const subresource = textOf(reference, 'subresource');
  const version = textOf(reference, 'apiVersion');
  return {
    verb,
    namespace: textOf(reference, 'namespace'),
    apiGroup: groupOf(reference),
    apiVersion: version.slice(version.indexOf('/') + 1),
    resource: textOf(reference, 'resource'),
    subresource,
    name: isNameOfBody(verb, subresource) ? '' : textOf(reference, 'name'),
    path,
    isResourceRequest: true,
  };
}

/** Also reads `audit.k8s.io/v1alpha1`, where apiVersion includes the group. */
function groupOf(reference: JsonObject): string {
  const version = textOf(reference, 'apiVersion');
  const slash = version.indexOf('/');
  return slash < 0 ? textOf(reference, 'apiGroup') : version.slice(0, slash);
}

function isNameOfBody(verb: string, subresource: string): boolean {
  return verb === 'create' && subresource === '';
}

/**
 * A missing value is not a contradiction: the API server may have added it from the body, or a log collector removed
 * it.
 */
function contradicts(target: RequestTarget, reference: JsonObject): boolean {
  return (
    areDifferent(target.resource, textOf(reference, 'resource')) ||
    areDifferent(target.namespace, textOf(reference, 'namespace')) ||
    areDifferent(target.apiGroup, groupOf(reference)) ||
    areDifferent(target.subresource, textOf(reference, 'subresource')) ||
    (!isNameOfBody(target.verb, target.subresource) && areDifferent(target.name, textOf(reference, 'name')))
  );
}

function areDifferent(a: string, b: string): boolean {
  return a !== b && a !== '' && b !== '';
}
