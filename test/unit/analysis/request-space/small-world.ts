import * as fc from 'fast-check';
import { isVerbSupported } from '../../../../src/policy/kubernetes-api.ts';
import type { RequestAttributes } from '../../../../src/policy/evaluate.ts';
import { plainVocabulary, arbitraryPolicy, request } from '../../support/arbitraries/policies.ts';

/**
 * Generates requests that kube-apiserver can actually receive: no path segment contains `/`, each verb is supported by its resource, and no
 * account is named `*`.
 */
export const validRequest = request.filter(
  (one) =>
    ![one.resource, one.subresource].some((part) => part.includes('/')) &&
    ![one.user, ...one.groups].includes('*') &&
    isVerbSupported(one),
);

const words = (...choices: string[]) => fc.constantFrom(...choices);
/** Generates policies from a vocabulary small enough to test every class of request exhaustively. */
export const smallPolicy = arbitraryPolicy({
  ...plainVocabulary,
  user: words('alice', 'bob'),
  userGroup: words('dev', 'ops'),
  verb: words('get', 'list'),
  namespace: words('', 'default'),
  group: words('', 'apps', '*'),
  resource: words('*', 'pods', 'pods/log', 'pods/*', '*/log', 'nodes', '*/*', 'a/b/c'),
  name: words('', 'web'),
  url: words('*', '/api*', '/api/*', '/healthz', '/api', 'x', ''),
});

/** Returns at least one request from each class that a `smallPolicy` can distinguish. */
export function listAllRequests(): RequestAttributes[] {
  const identities = [
    { user: null, groups: [] },
    ...['alice', 'bob', 'zoe'].flatMap((user) =>
      [[], ['dev'], ['ops'], ['dev', 'ops']].map((groups) => ({ user, groups })),
    ),
  ];
  const targets = ['pods', 'nodes', 'zebras', '*'].flatMap((resource) =>
    ['', 'log', 'zz', '*'].map((subresource) => ({ resource, subresource })),
  );
  const base = {
    namespace: '',
    apiGroup: '',
    apiVersion: '',
    resource: '',
    subresource: '',
    name: '',
    path: '',
  };
  const resources = targets.flatMap((target) =>
    ['', 'default', 'zz'].flatMap((namespace) =>
      ['', 'apps', 'zz'].flatMap((apiGroup) =>
        ['', 'web', 'zz'].map((name) => ({
          ...base,
          ...target,
          namespace,
          apiGroup,
          name,
          isResourceRequest: true,
        })),
      ),
    ),
  );
  const urls = ['', 'x', 'zz', '/', '/zz', '/api', '/apiz', '/api/z', '/healthz'].map((path) => ({
    ...base,
    path,
    isResourceRequest: false,
  }));
  return [...resources, ...urls].flatMap((what) =>
    ['get', 'list', 'patch'].flatMap((verb) => identities.map((who) => ({ ...what, ...who, verb }))),
  );
}
