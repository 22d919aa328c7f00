import type { RequestAttributes } from '../../policy/evaluate.ts';
import type { Level, Stage } from '../../policy/types.ts';
import { isCollectionRequest } from '../../policy/request-path.ts';
import { findResource } from '../../policy/resource-name.ts';

/** A rule of a detection engine such as Falco, described by the requests and the level of detail that it needs from the audit log. */
export interface Detection {
  name: string;
  /** The detection inspects requests that match any of these filters. */
  requests: readonly RequestFilter[];
  /** The lowest audit level that records every field that the detection's condition reads. */
  level: Exclude<Level, 'None'>;
  /** The level needed for the alert message. Set only if the message prints body fields that `level` does not record. */
  alertLevel?: Level;
  /** The audit stages that the detection listens to. An event at any one of these stages is sufficient. */
  stages: readonly Stage[];
  /** Tests the response's HTTP status code (0 if there is none). Omitted if the detection does not check the status. */
  firesOn?: (status: number) => boolean;
  /**
   * Whether the detection also matches failed logins. These have no user and produce a single event, at the ResponseStarted stage (see
   * `WithFailedAuthenticationAudit` in k8s.io/apiserver, pkg/endpoints/filters/authn_audit.go).
   */
  includesUnauthenticated?: boolean;
  /** Whether the Falco rule is inactive until the user fills in a list or a macro. */
  isDisabled?: boolean;
  /** A note for the reference page that explains a surprising result. */
  note?: string;
}

/** Selects requests by the attributes that are visible to audit rules. An omitted field matches everything. */
export interface RequestFilter {
  verbs?: readonly string[];
  /** A resource such as `pods/exec` or `deployments.apps`. `pods` excludes its subresources. If omitted, non-resource URLs match too. */
  resource?: string;
  users?: StringSet;
  namespaces?: StringSet;
  /** The object names to match in the URL. A create request carries the name in its body, which audit rules cannot see. */
  names?: StringSet;
  exceptPaths?: readonly string[];
}

type Predicate = (request: RequestAttributes) => boolean;

export function compileDetection({ requests, includesUnauthenticated = false }: Detection): Predicate {
  const predicates = requests.map(compileFilter);
  const isRelevant: Predicate =
    predicates.length === 1 && predicates[0] !== undefined
      ? predicates[0]
      : (request) => predicates.some((matches) => matches(request));
  return includesUnauthenticated ? isRelevant : (request) => request.user !== null && isRelevant(request);
}

/** Compiles a filter into a predicate that checks the most selective condition first. */
function compileFilter({ verbs, resource, users, namespaces, names, exceptPaths }: RequestFilter): Predicate {
  const conditions: Predicate[] = [];
  if (resource !== undefined) conditions.push(compileResourceFilter(resource, namespaces, names));
  if (verbs !== undefined) {
    const included = new Set(verbs);
    conditions.push(({ verb }) => included.has(verb));
  }
  if (users !== undefined) {
    const matchesUser = compileStringSet(users);
    conditions.push(({ user }) => user === null || matchesUser(user));
  }
  if (exceptPaths !== undefined) {
    const excluded = new Set(exceptPaths);
    conditions.push(({ isResourceRequest, path }) => isResourceRequest || !excluded.has(path));
  }
  return (request) => {
    for (const holds of conditions) if (!holds(request)) return false;
    return true;
  };
}

function compileResourceFilter(word: string, namespaces: StringSet = {}, names: StringSet = {}): Predicate {
  const { resource, subresource, group, isNamespaced } = findResource(word);
  const matchesName = compileStringSet(names);
  const matchesNamespace = compileStringSet(namespaces);
  const isNamespace = resource === 'namespaces' && group === '';
  return (request) => {
    if (
      request.resource !== resource ||
      request.subresource !== subresource ||
      request.apiGroup !== group ||
      !request.isResourceRequest
    )
      return false;
    const { namespace, name } = request;
    const isNameless = isCollectionRequest(request.verb, subresource);
    if (isNameless ? name !== '' : name === '' || !matchesName(name)) return false;
    const isInNamespace = isNamespaced || (isNamespace && !isNameless);
    return isInNamespace ? namespace !== '' && matchesNamespace(namespace) : namespace === '';
  };
}

/** A set of strings, defined by conditions that must all hold. */
export interface StringSet {
  only?: readonly string[];
  startsWith?: string;
  except?: readonly string[];
  exceptStartsWith?: string;
}

export function compileStringSet({
  only,
  startsWith = '',
  except,
  exceptStartsWith,
}: StringSet): (text: string) => boolean {
  const included = only === undefined ? undefined : new Set(only);
  const excluded = new Set(except);
  return (text) =>
    (included === undefined || included.has(text)) &&
    text.startsWith(startsWith) &&
    !excluded.has(text) &&
    (exceptStartsWith === undefined || !text.startsWith(exceptStartsWith));
}

/**
 * Picks sample strings that represent the whole set. A policy treats all the strings that it does not mention the same way, so one sample
 * covers them all. That sample is derived from `preferred` and is returned first.
 */
export function pickRepresentatives(
  set: StringSet,
  referenced: readonly string[],
  preferred: readonly string[],
): string[] {
  const isMember = compileStringSet(set);
  if (set.only !== undefined) return set.only.filter(isMember);
  const known = new Set(referenced);
  const isNew = (text: string): boolean => isMember(text) && !known.has(text);
  const { startsWith = '' } = set;
  let found = preferred.map((word) => startsWith + word).find(isNew);
  for (let count = 1; found === undefined; count++) {
    const generated = `${startsWith}other-${count}`;
    if (isNew(generated)) found = generated;
  }
  return [found, ...[...known].filter(isMember)];
}
