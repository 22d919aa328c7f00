import type { RequestAttributes } from '../../policy/evaluate.ts';
import type { Level, Stage } from '../../policy/types.ts';
import { isCollectionRequest } from '../../policy/request-path.ts';
import { findResource } from '../../policy/resource-name.ts';

/**
 * A rule of a detection engine that reads audit events. It says which requests the rule needs and how much of each.
 */
export interface Detection {
  /** The name that the engine uses. */
  name: string;
  /** The detection looks at requests that match any of these filters. */
  requests: readonly RequestFilter[];
  /** The lowest level that records everything the condition reads. */
  level: Exclude<Level, 'None'>;
  /** A higher level, if the text of the alert prints parts of bodies that the condition does not need. */
  alertLevel?: Level;
  /** The stages that the detection reads. One event at any of them is enough. */
  stages: readonly Stage[];
  /** Checks the HTTP status code of the answer, 0 if there is none. Missing: the condition does not read it. */
  firesOn?: (status: number) => boolean;
  /**
   * Includes requests that failed to authenticate. They have no user and a single event, at stage ResponseStarted
   * (`WithFailedAuthenticationAudit` in k8s.io/apiserver, pkg/endpoints/filters/authn_audit.go).
   */
  includesUnauthenticated?: boolean;
  /** Shipped in a form that never fires until the user fills in a list or a macro. */
  isDisabled?: boolean;
  /** Explains a surprising result to the reader of the reference. */
  note?: string;
}

/** Selects requests by the attributes that audit rules can see. A missing field matches everything. */
export interface RequestFilter {
  verbs?: readonly string[];
  /**
   * `pods`, `pods/exec` or `deployments.apps`, without further subresources. If missing, requests for URLs match too.
   */
  resource?: string;
  users?: StringSet;
  namespaces?: StringSet;
  /** Object names in the URL. A create has its name in the body, where no audit rule sees it. */
  names?: StringSet;
  exceptPaths?: readonly string[];
}

type Predicate = (request: RequestAttributes) => boolean;

/** Compiles a detection into a predicate for many requests. */
export function compileDetection({ requests, includesUnauthenticated = false }: Detection): Predicate {
  const predicates = requests.map(compileFilter);
  const isRelevant: Predicate =
    predicates.length === 1 && predicates[0] !== undefined
      ? predicates[0]
      : (request) => predicates.some((matches) => matches(request));
  return includesUnauthenticated ? isRelevant : (request) => request.user !== null && isRelevant(request);
}

/** Puts the condition that rejects most requests first. */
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

/** A set of strings. A string must meet every condition that is present. */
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
 * Returns members that represent the whole set for a policy that names only the strings in `named`. Such a policy
 * treats all other strings alike, so one of them is enough; it comes first.
 * @param preferred familiar words to build that string from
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
