import type { RequestAttributes } from './evaluate.ts';

/** The attributes that kube-apiserver derives from a request's method and URL. */
export type RequestTarget = Omit<RequestAttributes, 'user' | 'groups'>;

const NO_RESOURCE = { namespace: '', apiGroup: '', apiVersion: '', resource: '', subresource: '', name: '' };
/** Use Maps instead of objects, so that a verb such as `constructor` does not resolve to an inherited property. */
const VERBS: ReadonlyMap<string, string> = new Map([
  ['post', 'create'],
  ['get', 'get'],
  ['head', 'get'],
  ['put', 'update'],
  ['patch', 'patch'],
  ['delete', 'delete'],
]);
const METHODS: ReadonlyMap<string, string> = new Map([
  ['list', 'get'],
  ['watch', 'get'],
  ['create', 'post'],
  ['update', 'put'],
  ['deletecollection', 'delete'],
]);
const NAMESPACE_SUBRESOURCES: readonly string[] = ['status', 'finalize'];

/** Builds the target of a non-resource request, whose verb is the lower-case HTTP method. */
export function urlTarget(verb: string, path: string): RequestTarget {
  return { ...NO_RESOURCE, verb: verb.toLowerCase(), path, isResourceRequest: false };
}

/** Converts an API verb to its HTTP method. An HTTP method is returned unchanged. */
export function toHttpMethod(verb: string): string {
  return METHODS.get(verb) ?? verb;
}

/** Parses a request like `NewRequestInfo` in k8s.io/apiserver. `/api/v1/pods` is a resource request, but `/apis/apps` is not. */
export function parseRequest(method: string, uri: string): RequestTarget {
  const { path, query } = splitUri(uri);
  const found = parseResourcePath(path);
  if (found === undefined) return urlTarget(method, path);
  const { special, target } = found;
  target.verb = special ?? VERBS.get(method.toLowerCase()) ?? '';
  return special === undefined ? applyCollectionVerb(target, query) : target;
}

/**
 * Parses the URI of an audit event, using the verb from the event. For a list or watch, the object name can come from a field selector.
 * This is a hot path for large logs, so URIs without a query or percent-encoding are not decoded.
 */
export function parseEventUri(verb: string, uri: string): RequestTarget {
  const { path, query } = splitUri(uri);
  const found = parseResourcePath(path);
  if (found === undefined) return { ...NO_RESOURCE, verb, path, isResourceRequest: false };
  const { special, target } = found;
  target.verb = verb;
  const isCollection = target.name === '' && special === undefined && (verb === 'list' || verb === 'watch');
  // Skip parsing most queries. The check for `%` is needed because the key itself can be percent-encoded.
  if (isCollection && /fieldSelector|%/.test(query))
    target.name = getSelectedName(new URLSearchParams(query));
  return target;
}

function splitUri(uri: string): { path: string; query: string } {
  const mark = uri.indexOf('?');
  const path = mark < 0 ? uri : uri.slice(0, mark);
  return { path: path.includes('%') ? decodePath(path) : path, query: mark < 0 ? '' : uri.slice(mark + 1) };
}

interface ParsedResource {
  target: RequestTarget;
  /** The verb from a deprecated path such as `/api/v1/watch/pods`. */
  special: 'watch' | 'proxy' | undefined;
}

/** Returns undefined for a non-resource URL. The caller fills in the verb. */
function parseResourcePath(path: string): ParsedResource | undefined {
  const parts = trimSlashes(path).split('/');
  const isGrouped = parts[0] === 'apis';
  if (!isGrouped && parts[0] !== 'api') return undefined;
  let next = isGrouped ? 3 : 2;
  if (parts.length <= next) return undefined;
  const apiGroup = isGrouped ? (parts[1] ?? '') : '';
  const apiVersion = parts[next - 1] ?? '';
  const first = parts[next];
  const special = first === 'watch' || first === 'proxy' ? first : undefined;
  if (special !== undefined) next++;
  let namespace = '';
  if (parts[next] === 'namespaces' && parts.length > next + 1) {
    namespace = parts[next + 1] ?? '';
    if (parts.length > next + 2 && !NAMESPACE_SUBRESOURCES.includes(parts[next + 2] ?? '')) next += 2;
  }
  const target = {
    verb: '',
    namespace,
    apiGroup,
    apiVersion,
    resource: parts[next] ?? '',
    subresource: special === 'proxy' ? '' : (parts[next + 2] ?? ''),
    name: parts[next + 1] ?? '',
    path,
    isResourceRequest: true,
  };
  return { target, special };
}

function trimSlashes(path: string): string {
  let start = 0;
  let end = path.length;
  while (start < end && path.charAt(start) === '/') start++;
  while (end > start && path.charAt(end - 1) === '/') end--;
  return path.slice(start, end);
}

function decodePath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** For requests without a name, converts GET to list or watch, and DELETE to deletecollection. A field selector can supply the name. */
function applyCollectionVerb(target: RequestTarget, query: string): RequestTarget {
  if (target.name !== '') return target;
  if (target.verb === 'delete') return { ...target, verb: 'deletecollection' };
  if (target.verb !== 'get') return target;
  const parameters = new URLSearchParams(query);
  const watch = parameters.get('watch');
  const isWatch = watch !== null && !['false', '0'].includes(watch.toLowerCase());
  return { ...target, verb: isWatch ? 'watch' : 'list', name: getSelectedName(parameters) };
}

function getSelectedName(parameters: URLSearchParams): string {
  return parseSelectedName(parameters.get('fieldSelector') ?? '');
}

/**
 * Returns the object name in a field selector, or "" if there is none or it is not a valid path segment. As in apimachinery's
 * `fields.ParseSelector`, terms are sorted, so the first name in alphabetical order wins.
 */
export function parseSelectedName(selector: string): string {
  let name: string | undefined;
  for (const term of splitTerms(selector).sort()) {
    const [, field, operator, escaped = ''] = /^([^=]*?)(!=|==?)(.*)$/s.exec(term) ?? [];
    const value = unescapeValue(escaped);
    if (operator === undefined || value === undefined) return '';
    if (field === 'metadata.name' && operator !== '!=') name ??= value;
  }
  return name === undefined || name === '.' || name === '..' || /[/%]/.test(name) ? '' : name;
}

/** Splits at commas that are not escaped by a backslash. */
function splitTerms(selector: string): string[] {
  return selector.match(/(?:\\.|[^,\\])+|\\$/gs) ?? [];
}

/** Returns undefined if the value is not escaped correctly. */
function unescapeValue(value: string): string | undefined {
  if (/^(?:[^\\,=]|\\[\\,=])*$/s.test(value)) return value.replace(/\\([\\,=])/g, '$1');
  return undefined;
}

/** Requests with these verbs do not have an object name in the URL. For a create request, the name is in the body. */
const COLLECTION_VERBS: readonly string[] = ['list', 'watch', 'create', 'deletecollection'];

export function isCollectionRequest(verb: string, subresource: string): boolean {
  return subresource === '' && COLLECTION_VERBS.includes(verb);
}

export function toRequestPath(target: Omit<RequestTarget, 'path'>): string {
  const { apiGroup, apiVersion, namespace, resource, name, subresource, verb } = target;
  return [
    apiGroup === '' ? '/api' : `/apis/${apiGroup}`,
    apiVersion === '' ? 'v1' : apiVersion,
    ...(namespace === '' || resource === 'namespaces' ? [] : ['namespaces', namespace]),
    resource,
    ...(name === '' || isCollectionRequest(verb, subresource) ? [] : [name]),
    ...(subresource === '' ? [] : [subresource]),
  ].join('/');
}
