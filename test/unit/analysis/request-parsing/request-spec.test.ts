import { toRequest, type RequestSpec } from '../../../../src/analysis/request-parsing/request-spec.ts';
import { describeRequest } from '../../../../src/analysis/request-space/describe.ts';
import { withImpliedGroups } from '../../../../src/analysis/request-space/accounts.ts';

test.each<[string, string, string[], string[]]>([
  ['an ordinary user', 'alice', ['dev'], ['dev', 'system:authenticated']],
  ['the anonymous user', 'system:anonymous', [], ['system:unauthenticated']],
  [
    'a service account',
    'system:serviceaccount:ci:robot',
    [],
    ['system:serviceaccounts', 'system:serviceaccounts:ci', 'system:authenticated'],
  ],
  ['a user who already has the group', 'a', ['system:authenticated'], ['system:authenticated']],
  ['a name that only resembles a ServiceAccount', 'system:serviceaccount:x', [], ['system:authenticated']],
])('toRequest adds the groups that kube-apiserver assigns to %s', (_, user, groups, expected) => {
  expect(withImpliedGroups(user, groups)).toEqual({ user, groups: expected });
});

const WHO = 'user=someone';

test.each<[RequestSpec, string, string[]]>([
  [{ verb: 'list', resource: 'pods' }, `${WHO} verb=list pods`, []],
  [
    { verb: 'get', resource: 'deploy', namespace: 'a', name: 'web' },
    `${WHO} verb=get deployments.apps namespace=a name=web`,
    [],
  ],
  [{ verb: 'create', resource: 'pods/exec', namespace: 'a' }, `${WHO} verb=create pods/exec namespace=a`, []],
  [{ verb: 'get', resource: 'pod', subresource: 'log' }, `${WHO} verb=get pods/log`, []],
  [
    { verb: 'list', resource: 'ingresses.networking.k8s.io' },
    `${WHO} verb=list ingresses.networking.k8s.io`,
    [],
  ],
  [{ verb: 'list', resource: 'deployments.v1.apps' }, `${WHO} verb=list deployments.apps`, []],
  [
    { verb: 'list', resource: 'events', apiGroup: 'events.k8s.io' },
    `${WHO} verb=list events.events.k8s.io`,
    [],
  ],
  [{ verb: 'get', resource: 'ns', name: 'prod' }, `${WHO} verb=get namespaces namespace=prod name=prod`, []],
  [{ verb: 'watch', resource: 'ns', name: 'prod' }, `${WHO} verb=watch namespaces name=prod`, []],
  [
    { verb: 'GET', resource: 'pods' },
    `${WHO} verb=GET pods`,
    ['no request for a resource has the verb "GET". Write get'],
  ],
  [
    { verb: 'exec', resource: 'pods', name: 'web' },
    `${WHO} verb=exec pods name=web`,
    ['no request for a resource has the verb "exec". Write create or get, and the resource pods/exec'],
  ],
  [
    { verb: 'get', resource: 'nodes', namespace: 'a', name: 'n' },
    `${WHO} verb=get nodes name=n`,
    ['the namespace "a" is ignored, because nodes have none'],
  ],
  [
    { verb: 'list', resource: 'widgets', namespace: 'a' },
    `${WHO} verb=list widgets namespace=a`,
    [
      '"widgets" is not a built-in resource. It is used as written, in the core group. Specify another group with --api-group',
    ],
  ],
  [
    { verb: 'list', resource: 'widgets', apiGroup: 'x.io' },
    `${WHO} verb=list widgets.x.io`,
    ['"widgets" is not a built-in resource. It is used as written, in the group "x.io"'],
  ],
  [
    { verb: 'create', resource: 'ns', name: 'prod' },
    `${WHO} verb=create namespaces`,
    ['the name "prod" is ignored, because audit rules cannot see the name in a create'],
  ],
  [
    { verb: 'create', resource: 'sa', subresource: 'token', namespace: 'a', name: 'x' },
    `${WHO} verb=create serviceaccounts/token namespace=a name=x`,
    [],
  ],
  [{ url: '/healthz' }, `${WHO} verb=get /healthz`, []],
  [{ url: '/healthz', verb: 'head' }, `${WHO} verb=head /healthz`, []],
  [
    { url: '/api/v1/pods', verb: 'list' },
    `${WHO} verb=list pods`,
    ['/api/v1/pods is the URL of a resource, so audit rules see the verb list on "pods"'],
  ],
  [{ noUser: true, url: '/version' }, 'no user (401) verb=get /version', []],
])('toRequest builds the expected request from %j and returns the expected notes', (spec, text, notes) => {
  const described = toRequest(spec);
  expect(describeRequest(described.request)).toBe(text);
  expect(described.notes).toEqual(notes);
});

test.each<[RequestSpec, string]>([
  [{}, 'no resource given'],
  [{ resource: 'pods' }, 'no verb given'],
  [{ url: '/x', name: 'a' }, 'a request for a URL has no name'],
  [{ url: '/x', resource: 'a' }, 'a request for a URL has no resource'],
  [{ url: 'healthz' }, 'the URL "healthz" is not a path'],
  [{ noUser: true, user: 'a', url: '/x' }, 'a request without a user has no name and no groups'],
  [{ verb: 'get', resource: 'pods/log', subresource: 'exec' }, 'already has a subresource'],
])('toRequest rejects %j as an unclear description of a request', (spec, message) => {
  expect(() => toRequest(spec)).toThrow(message);
});
