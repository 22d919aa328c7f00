import { joinResource } from '../../policy/kubernetes-api.ts';
import { isCollectionRequest } from '../../policy/request-path.ts';
import { findResource } from '../../policy/resource-name.ts';
import { ANONYMOUS } from '../request-space/accounts.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { type Detection, representativesOf, type RequestFilter, type TextSet } from './detection.ts';

/** The strings that a policy names. It cannot tell any other strings apart. */
export interface Words {
  users: readonly string[];
  namespaces: readonly string[];
  names: readonly string[];
}

export const FAMILIAR_WORDS = {
  users: ['jane', 'john'],
  namespaces: ['default', 'team-a'],
  names: ['example', 'my-app'],
} as const;

export function wordsOf(policies: readonly AuditPolicy[]): Words {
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

export interface Question {
  pattern: RequestPattern;
  /** If true, only requests without a user; otherwise only requests with one. */
  isUnauthenticated: boolean;
  /** Requests to ignore. */
  except: readonly RequestPattern[];
}

/** Translates a detection into request patterns. They are exact for policies that name no other words than these. */
export function questionsOf(
  { requests, includesUnauthenticated = false }: Detection,
  words: Words,
): Question[] {
  return requests.flatMap((ask) => {
    const { exceptPaths = [] } = ask;
    const except = exceptPaths.length === 0 ? [] : [{ nonResourceURLs: [...exceptPaths] }];
    const users = representativesOf(ask.users ?? {}, words.users, FAMILIAR_WORDS.users);
    return partsOf(ask, words).flatMap((part) => [
      { pattern: { ...part, users, hasUser: true }, isUnauthenticated: false, except },
      ...(includesUnauthenticated
        ? [{ pattern: { ...part, isUnauthenticated: true }, isUnauthenticated: true, except }]
        : []),
    ]);
  });
}

/** Splits a filter into requests with and without an object name, because their verbs differ. */
function partsOf(
  { verbs = [], resource, namespaces = {}, names = {} }: RequestFilter,
  words: Words,
): RequestPattern[] {
  if (resource === undefined) return [{ verbs: [...verbs] }];
  const named = findResource(resource);
  const entry = { group: named.group, resources: [joinResource(named)] };
  const isNamespace = named.resource === 'namespaces' && named.group === '';
  const ofCollection = verbs.filter((verb) => isCollectionRequest(verb, named.subresource));
  const ofObject = verbs.filter((verb) => !isCollectionRequest(verb, named.subresource));
  const inNamespaces = representativesOf(notEmpty(namespaces), words.namespaces, FAMILIAR_WORDS.namespaces);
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
    ...part(ofCollection, [''], named.isNamespaced),
    // The URL of a namespace object is inside that namespace.
    ...part(
      ofObject,
      representativesOf(notEmpty(names), words.names, FAMILIAR_WORDS.names),
      named.isNamespaced || isNamespace,
    ),
  ];
}

function notEmpty(set: TextSet): TextSet {
  return { ...set, except: [...(set.except ?? []), ''] };
}
