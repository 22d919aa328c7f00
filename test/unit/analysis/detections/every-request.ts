import * as fc from 'fast-check';
import type { RequestAttributes } from '../../../../src/policy/evaluate.ts';
import { isVerbSupported } from '../../../../src/policy/kubernetes-api.ts';
import { AUTHENTICATED, UNAUTHENTICATED } from '../../../../src/analysis/request-space/accounts.ts';
import { plainVocabulary, arbitraryPolicy } from '../../support/arbitraries/policies.ts';

const words = (...choices: string[]) => fc.constantFrom(...choices);

/** Generates policies from a vocabulary small enough to test every class of request exhaustively. */
export const smallPolicy = arbitraryPolicy({
  ...plainVocabulary,
  user: words('alice', 'admin', 'system:node:a', 'system:anonymous'),
  userGroup: words('dev', AUTHENTICATED, UNAUTHENTICATED),
  verb: words('get', 'create', 'delete'),
  namespace: words('', 'prod', 'kube-system'),
  group: words('', 'rbac.authorization.k8s.io', '*'),
  resource: words('*', 'pods', 'pods/exec', 'pods/*', 'secrets', 'namespaces', 'clusterroles'),
  name: words('', 'web', 'system:web', 'system:coredns', 'prod'),
  url: words('*', '/healthz', '/health*', '/api'),
});

const IDENTITIES: Pick<RequestAttributes, 'user' | 'groups'>[] = [
  { user: null, groups: [] },
  { user: 'system:anonymous', groups: [UNAUTHENTICATED] },
  { user: 'system:node:a', groups: ['system:nodes', AUTHENTICATED] },
  ...['alice', 'admin', 'minikube-user', 'zoe', 'system:zz'].flatMap((user) => [
    { user, groups: [AUTHENTICATED] },
    { user, groups: [AUTHENTICATED, 'dev'] },
  ]),
];
const TARGETS: [resource: string, subresource: string][] = [
  ...['pods', 'secrets', 'namespaces', 'clusterroles', 'roles', 'zebras'].map((one): [string, string] => [
    one,
    '',
  ]),
  ['pods', 'exec'],
  ['pods', 'attach'],
  ['pods', 'portforward'],
  ['pods', 'zz'],
];
const GROUPS = ['', 'rbac.authorization.k8s.io', 'zz'];
const NAMES = ['', 'web', 'system:web', 'system:coredns', 'system:zz', 'prod', 'zz'];
const NAMESPACES = ['', 'prod', 'kube-system', 'kube-public', 'zz'];
const VERBS = ['get', 'create', 'delete', 'patch'];
const NO_RESOURCE = { namespace: '', apiGroup: '', apiVersion: '', resource: '', subresource: '', name: '' };

/** Returns at least one valid request from each class that a `smallPolicy` can distinguish. */
export function listAllRequests(): RequestAttributes[] {
  const targets = [
    ...TARGETS.flatMap(([resource, subresource]) =>
      GROUPS.flatMap((apiGroup) =>
        NAMESPACES.flatMap((namespace) =>
          NAMES.map((name) => ({
            ...NO_RESOURCE,
            namespace,
            apiGroup,
            resource,
            subresource,
            name,
            path: '',
            isResourceRequest: true,
          })),
        ),
      ),
    ),
    ...['/', '/healthz', '/healthz/etcd', '/livez', '/api'].map((path) => ({
      ...NO_RESOURCE,
      path,
      isResourceRequest: false,
    })),
  ];
  return targets
    .flatMap((what) => VERBS.map((verb) => ({ ...what, verb })))
    .filter(isVerbSupported)
    .flatMap((what) => IDENTITIES.map((who) => ({ ...what, ...who })));
}
