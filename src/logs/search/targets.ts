import { compileRule, type RequestAttributes } from '../../policy/evaluate.ts';
import { API_RESOURCES } from '../../policy/kubernetes-api.ts';
import { findResource, resolveKind } from '../../policy/resource-name.ts';
import { inferSubresource } from '../../policy/suggest-verbs.ts';
import type { GroupResources } from '../../policy/types.ts';
import { isDeletion, isEviction } from '../simulate/model/security-relevant.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileWildcards } from './wildcard.ts';

export interface TargetSelectors {
  verb?: string[];
  resource?: string[];
  namespace?: string[];
  name?: string[];
}

/** How a request concerns the selected objects. Everything but `exact` is a *related* request, which could have read or changed them. */
export type Match =
  'exact' | 'subresource' | 'collection' | 'allNamespaces' | 'namespace' | 'generated' | 'unnamed';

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
  const { verb: verbs = [], resource, namespace: namespaces = [], name } = selectors;
  if ((selectors.verb ?? resource ?? selectors.namespace ?? name) === undefined) return () => 'exact';
  const matchesType = compileRule({ level, verbs, resources: resource?.map(resolveResource) ?? [] });
  const matchesNamespace = compileRule({ level, namespaces });
  const matchName = compileNames(selectors);
  const deletesNamespace = compileNamespaceDeletion(selectors);
  const matchObject: Matcher = (event) => {
    const { request } = event;
    const isType = listActions(request).some(matchesType);
    if (!isType && (request.subresource === '' || !matchesType({ ...request, subresource: '' })))
      return undefined;
    const byName = matchName(event);
    if (byName === undefined) return undefined;
    if (matchesNamespace(request)) return isType ? byName : 'subresource';
    return spansNamespaces(request) ? 'allNamespaces' : undefined;
  };
  return (event) => matchObject(event) ?? (deletesNamespace(event.request) ? 'namespace' : undefined);
}

function spansNamespaces({ apiGroup, namespace, resource, verb }: RequestAttributes): boolean {
  return (
    namespace === '' && COLLECTION_VERBS.includes(verb) && !CLUSTER_SCOPED.has(`${resource}.${apiGroup}`)
  );
}

function compileNames({ name: names, resource }: TargetSelectors): Matcher {
  if (names === undefined) return () => 'exact';
  const matches = compileWildcards(names);
  const mayBeGenerated = (prefix: string) =>
    names.some((name) => {
      const [start = '', rest] = name.split('*');
      return rest === undefined
        ? name.startsWith(prefix) && GENERATED_SUFFIX.test(name)
        : start.startsWith(prefix) || prefix.startsWith(start);
    });
  return ({ generated, name, request: { isResourceRequest, verb }, status }) => {
    if (!isResourceRequest) return undefined;
    // The log does not list the objects that a deletecollection request removes.
    if (verb === 'deletecollection') return resource === undefined ? 'collection' : 'exact';
    if (name !== '') return matches(name) ? 'exact' : undefined;
    if (generated?.name !== undefined) return matches(generated.name) ? 'generated' : undefined;
    // Without a resource, every list in the log would match.
    if ((resource ?? generated?.prefix) === undefined) return undefined;
    if (COLLECTION_VERBS.includes(verb)) return 'collection';
    // kube-apiserver shortens the prefix to 58 characters.
    return status === 201 && mayBeGenerated(generated?.prefix?.slice(0, 58) ?? '') ? 'unnamed' : undefined;
  };
}

/** Matches the deletion of a namespace that could contain a selected object. On OpenShift, people delete the project instead. */
function compileNamespaceDeletion({
  name,
  namespace,
  resource = ['*'],
  verb,
}: TargetSelectors): (request: RequestAttributes) => boolean {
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
    namespace?.includes(request.name) !== false &&
    (isContent || isNamespace(request.name));
}

/** Returns a list that contains the request. For a deletecollection or an eviction, the equivalent `delete` request is added. */
function listActions(request: RequestAttributes): RequestAttributes[] {
  if (!isDeletion(request)) return [request];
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
    group: word.includes('.') ? group.replace(/^v\d+(?:(?:alpha|beta)\d+)?\./, '') : '*',
    resources: names.map((name) => (subresource === '' ? name : `${name}/${subresource}`)),
  };
}
