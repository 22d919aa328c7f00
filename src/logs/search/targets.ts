import { compileRule, type RequestAttributes, type RequestMatcher } from '../../policy/evaluate.ts';
import { API_RESOURCES } from '../../policy/kubernetes-api.ts';
import { findResource, resolveKind, trimVersion } from '../../policy/resource-name.ts';
import { inferSubresource } from '../../policy/suggest-verbs.ts';
import type { GroupResources } from '../../policy/types.ts';
import { isDeletion, isEviction } from '../simulate/model/security-relevant.ts';
import type { LoggedRequest } from './logged-request.ts';
import { isByCleanupController } from './people.ts';
import { listEquivalentSessions } from './sessions.ts';
import { compileWildcards } from './wildcard.ts';

export interface TargetSelectors {
  verb?: string[];
  resource?: string[];
  namespace?: string[];
  name?: string[];
}

/** How a request concerns the selected objects. Everything but `exact` is a *related* request, which could have read or changed them. */
export type Match =
  | 'exact'
  | 'subresource'
  | 'creation'
  | 'collection'
  | 'allNamespaces'
  | 'namespace'
  | 'definition'
  | 'generated'
  | 'unnamed'
  | 'open';

type Matcher = (event: LoggedRequest) => Match | undefined;

const level = 'Metadata';
const COLLECTION_VERBS = ['list', 'watch', 'deletecollection'];
const CLUSTER_SCOPED = new Set(
  API_RESOURCES.filter(({ isNamespaced }) => !isNamespaced).map(
    ({ group, resource }) => `${resource}.${group}`,
  ),
);
/** The suffix that kube-apiserver appends to `generateName`: see `alphanums` in k8s.io/apimachinery, pkg/util/rand. */
const GENERATED_SUFFIX = /[bcdfghj-np-tvwxz24-9]{5}$/;

/** Compiles the selectors for verbs, resources, namespaces and names. An exact match is that of an audit rule. */
export function compileTargets(selectors: TargetSelectors): Matcher {
  const { verb, resource, namespace, name } = selectors;
  if ((verb ?? resource ?? namespace ?? name) === undefined) return () => 'exact';
  if (name === undefined) return compileScope(selectors, '');
  // The table prints NAMESPACE/NAME, or a URL that starts with a slash.
  return [...Map.groupBy(name, (text) => /^([^/]+)\//.exec(text)?.[1] ?? '')]
    .map(([scope, texts]) =>
      compileScope({ ...selectors, name: texts.map((text) => text.replace(/^[^/]+\//, '')) }, scope),
    )
    .reduce((first, second) => (event) => {
      const match = second(event);
      return match === 'exact' ? match : (first(event) ?? match);
    });
}

/** @param scope the namespace that all the names were prefixed with, or an empty string */
function compileScope(selectors: TargetSelectors, scope: string): Matcher {
  const { verb: verbs = [], resource, namespace: namespaces } = selectors;
  const matchesType = compileRule({ level, verbs, resources: resource?.map(resolveResource) ?? [] });
  const matchesScope = compileWildcards([scope]);
  const matchesNamespace = (namespace: string) =>
    namespaces?.includes(namespace) !== false && (scope === '' || matchesScope(namespace));
  const matchName = compileNames(selectors);
  const deletesNamespace = compileNamespaceDeletion(selectors, matchesNamespace);
  const deletesDefinition = compileDefinitionDeletion(selectors, matchesType);
  const selectsCreate = verbs.includes('create');
  const matchRelatedType: Matcher = (event) => {
    const { request } = event;
    if (request.subresource === '')
      return selectsCreate && isImplicitCreation(event) && matchesType({ ...request, verb: 'create' })
        ? 'creation'
        : undefined;
    const isRelated =
      matchesType({ ...request, subresource: '' }) || listEquivalentSessions(request).some(matchesType);
    return isRelated ? 'subresource' : undefined;
  };
  const matchObject: Matcher = (event) => {
    const { request } = event;
    const isType = isDeletion(request) ? listDeletions(request).some(matchesType) : matchesType(request);
    const byType = isType ? 'exact' : matchRelatedType(event);
    if (byType === undefined) return undefined;
    const byName = matchName(event);
    if (byName === undefined) return undefined;
    if (matchesNamespace(request.namespace)) return isType ? byName : byType;
    return spansNamespaces(request) ? 'allNamespaces' : undefined;
  };
  return (event) => {
    const match = matchObject(event);
    if (match !== undefined || !isDeletion(event.request)) return match;
    if (deletesNamespace(event.request)) return 'namespace';
    return deletesDefinition(event.request) ? 'definition' : undefined;
  };
}

/** A server-side apply, and an update of some resources, creates an object that is missing. Only the status code shows that. */
function isImplicitCreation(event: LoggedRequest): boolean {
  const { verb } = event.request;
  return (verb === 'patch' || verb === 'update') && event.status === 201;
}

function spansNamespaces({ apiGroup, namespace, resource, verb }: RequestAttributes): boolean {
  return (
    namespace === '' && COLLECTION_VERBS.includes(verb) && !CLUSTER_SCOPED.has(`${resource}.${apiGroup}`)
  );
}

function compileNames({ name: names, resource }: TargetSelectors): Matcher {
  if (names === undefined) return () => 'exact';
  const matches = compileWildcards(names);
  const matchesUrl = compileWildcards(names.filter((name) => name.startsWith('/')));
  const mayBeGenerated = (prefix: string) =>
    names.some((name) => {
      const [start = '', rest] = name.split('*');
      return rest === undefined
        ? name.startsWith(prefix) && GENERATED_SUFFIX.test(name)
        : start.startsWith(prefix) || prefix.startsWith(start);
    });
  return (event) => {
    const {
      generated,
      name,
      request: { isResourceRequest, path, verb },
    } = event;
    if (!isResourceRequest) return matchesUrl(path) ? 'exact' : undefined;
    // The log does not list the objects that a deletecollection request removes.
    if (verb === 'deletecollection') {
      if (resource !== undefined) return 'exact';
      return isByCleanupController(event) ? undefined : 'collection';
    }
    if (name !== '') return matches(name) ? 'exact' : undefined;
    if (generated?.name !== undefined) return matches(generated.name) ? 'generated' : undefined;
    // Without a resource, every list in the log would match.
    if ((resource ?? generated?.prefix) === undefined) return undefined;
    if (COLLECTION_VERBS.includes(verb)) return 'collection';
    // kube-apiserver shortens the prefix to 58 characters.
    return event.status === 201 && mayBeGenerated(generated?.prefix?.slice(0, 58) ?? '')
      ? 'unnamed'
      : undefined;
  };
}

/** Matches the deletion of a namespace that could contain a selected object. On OpenShift, people delete the project instead. */
function compileNamespaceDeletion(
  { name, resource = ['*'], verb }: TargetSelectors,
  matchesNamespace: (namespace: string) => boolean,
): RequestMatcher {
  if (verb?.includes('delete') === false) return () => false;
  const types = resource
    .map((text) => findResource(inferSubresource(text) ?? text.toLowerCase()))
    .filter(({ subresource }) => ['', '*'].includes(subresource));
  const isContent = types.some(({ isNamespaced }) => isNamespaced);
  const isNamespace = compileWildcards(
    types.some((type) => type.resource === 'namespaces') ? (name ?? ['*']) : [],
  );
  return (request) =>
    request.verb === 'delete' &&
    ['namespaces.', 'projects.project.openshift.io'].includes(`${request.resource}.${request.apiGroup}`) &&
    matchesNamespace(request.name) &&
    (isContent || isNamespace(request.name));
}

/** Matches the deletion of a selected resource's CRD. kube-apiserver then removes the objects without further requests. */
function compileDefinitionDeletion(
  { resource: types, verb }: TargetSelectors,
  matchesType: RequestMatcher,
): RequestMatcher {
  if (types === undefined || verb?.includes('delete') === false) return () => false;
  const hasCustomType = types.some((text) => !findResource(inferSubresource(text) ?? text).isKnown);
  return (request) => {
    if (request.resource !== 'customresourcedefinitions') return false;
    if (request.verb === 'deletecollection') return hasCustomType;
    const [resource = '', ...group] = request.name.split('.');
    return matchesType({ ...request, resource, apiGroup: group.join('.') });
  };
}

/** Returns a deletion, such as a deletecollection or an eviction, and the equivalent `delete` requests. */
function listDeletions(request: RequestAttributes): RequestAttributes[] {
  const deletion = { ...request, verb: 'delete' };
  return [request, deletion, ...(isEviction(request) ? [{ ...deletion, subresource: '' }] : [])];
}

/** Resolves a resource as kubectl does. A name without a group matches every group. */
function resolveResource(text: string): GroupResources {
  const word = inferSubresource(text) ?? text.toLowerCase();
  const { resource, subresource, group, isKnown } = findResource(word);
  // Without discovery data, accept both the plural name and the kind of a custom resource.
  const names = isKnown || resource === '*' ? [resource] : [resource, resolveKind('', resource).resource];
  return {
    group: word.includes('.') ? trimVersion(group) : '*',
    resources: names.map((name) => (subresource === '' ? name : `${name}/${subresource}`)),
  };
}
