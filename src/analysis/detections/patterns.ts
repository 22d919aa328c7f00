import { joinResource } from '../../policy/kubernetes-api.ts';
import { isCollectionRequest } from '../../policy/request-path.ts';
import { findResource } from '../../policy/resource-name.ts';
import { ANONYMOUS } from '../request-space/accounts.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { type Detection, pickRepresentatives, type RequestFilter, type StringSet } from './detection.ts';

/** The names that a policy mentions. The policy treats all other names the same way. */
export interface ReferencedNames {
  users: readonly string[];
  namespaces: readonly string[];
  names: readonly string[];
}

export const EXAMPLE_NAMES = {
  users: ['jane', 'john'],
  namespaces: ['default', 'team-a'],
  names: ['example', 'my-app'],
} as const;

export function collectNames(policies: readonly AuditPolicy[]): ReferencedNames {
  const rules = policies.flatMap((policy) => policy.rules ?? []);
  const unique = (texts: string[]): string[] => [...new Set(texts)];
  return {
    users: unique([ANONYMOUS, ...rules.flatMap(({ users }) => users ?? [])]),
    namespaces: unique(rules.flatMap(({ namespaces }) => namespaces ?? [])),
    names: unique(
      rules.flatMap(({ resources }) => (resources ?? []).flatMap(({ resourceNames }) => resourceNames ?? [])),
    ),
  };
}

export interface CoverageQuery {
  pattern: RequestPattern;
  /** Selects requests without a user if true, and requests with a user if false. */
  isUnauthenticated: boolean;
  except: readonly RequestPattern[];
}

/** Translates a detection into request patterns. The patterns are accurate as long as the policy mentions only the given names. */
export function buildCoverageQueries(
  { requests, includesUnauthenticated = false }: Detection,
  referenced: ReferencedNames,
): CoverageQuery[] {
  return requests.flatMap((filter) => {
    const { exceptPaths = [] } = filter;
    const except = exceptPaths.length === 0 ? [] : [{ nonResourceURLs: [...exceptPaths] }];
    const users = pickRepresentatives(filter.users ?? {}, referenced.users, EXAMPLE_NAMES.users);
    return splitFilter(filter, referenced).flatMap((part) => [
      { pattern: { ...part, users, hasUser: true }, isUnauthenticated: false, except },
      ...(includesUnauthenticated
        ? [{ pattern: { ...part, isUnauthenticated: true }, isUnauthenticated: true, except }]
        : []),
    ]);
  });
}

/** Splits a filter into patterns for named objects and patterns for collections, because the two use different verbs. */
function splitFilter(
  { verbs = [], resource, namespaces = {}, names = {} }: RequestFilter,
  referenced: ReferencedNames,
): RequestPattern[] {
  if (resource === undefined) return [{ verbs: [...verbs] }];
  const found = findResource(resource);
  const entry = { group: found.group, resources: [joinResource(found)] };
  const isNamespace = found.resource === 'namespaces' && found.group === '';
  const collectionVerbs = verbs.filter((verb) => isCollectionRequest(verb, found.subresource));
  const objectVerbs = verbs.filter((verb) => !isCollectionRequest(verb, found.subresource));
  const inNamespaces = pickRepresentatives(
    withoutEmptyString(namespaces),
    referenced.namespaces,
    EXAMPLE_NAMES.namespaces,
  );
  const part = (of: string[], resourceNames: string[], isInNamespace: boolean): RequestPattern[] =>
    of.length === 0
      ? []
      : [
          {
            verbs: of,
            resources: [{ ...entry, resourceNames }],
            namespaces: isInNamespace ? inNamespaces : [''],
          },
        ];
  return [
    ...part(collectionVerbs, [''], found.isNamespaced),
    // For a request to a Namespace object, kube-apiserver sets the namespace attribute to the object's name.
    ...part(
      objectVerbs,
      pickRepresentatives(withoutEmptyString(names), referenced.names, EXAMPLE_NAMES.names),
      found.isNamespaced || isNamespace,
    ),
  ];
}

function withoutEmptyString(set: StringSet): StringSet {
  return { ...set, except: [...(set.except ?? []), ''] };
}
