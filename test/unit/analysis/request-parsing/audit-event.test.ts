import * as fc from 'fast-check';
import { toEventRequest } from '../../../../src/analysis/request-parsing/audit-event.ts';

const EVENT = {
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  level: 'Request',
  auditID: 'a',
  stage: 'ResponseComplete',
  requestURI: '/apis/apps/v1/namespaces/prod/deployments/web/scale',
  verb: 'patch',
  user: { username: 'alice', groups: ['dev', 'system:authenticated'] },
  impersonatedUser: { username: 'root', groups: ['system:masters'] },
  objectRef: {
    resource: 'deployments',
    namespace: 'prod',
    name: 'web',
    apiGroup: 'apps',
    apiVersion: 'v1',
    subresource: 'scale',
  },
  requestObject: { secret: 'body' },
};
const REQUEST = {
  user: 'alice',
  groups: ['dev', 'system:authenticated'],
  verb: 'patch',
  namespace: 'prod',
  apiGroup: 'apps',
  apiVersion: 'v1',
  resource: 'deployments',
  subresource: 'scale',
  name: 'web',
  path: '/apis/apps/v1/namespaces/prod/deployments/web/scale',
  isResourceRequest: true,
};
const NO_RESOURCE = { namespace: '', apiGroup: '', apiVersion: '', resource: '', subresource: '', name: '' };

test('the request parsed from an audit event has the authenticated user rather than the impersonated user', () => {
  expect(toEventRequest(EVENT).request).toEqual(REQUEST);
});

test.each<[string, object, object]>([
  [
    'legacy: the group in the apiVersion',
    { objectRef: { ...EVENT.objectRef, apiGroup: undefined, apiVersion: 'apps/v1' } },
    {},
  ],
  ['an empty apiVersion', { objectRef: { ...EVENT.objectRef, apiVersion: '' } }, {}],
  [
    'no URI, and an objectRef whose apiVersion includes the group',
    { requestURI: undefined, objectRef: { ...EVENT.objectRef, apiGroup: undefined, apiVersion: 'apps/v1' } },
    { path: '' },
  ],
  [
    'no URI, and the core group before the version',
    { requestURI: '', objectRef: { ...EVENT.objectRef, apiGroup: undefined, apiVersion: '/v1' } },
    { path: '', apiGroup: '' },
  ],
  [
    'no URI and an empty apiVersion',
    { requestURI: '', objectRef: { ...EVENT.objectRef, apiVersion: '' } },
    { path: '', apiVersion: '' },
  ],
  ['a non-resource URI', { requestURI: '/api' }, { path: '/api' }],
  [
    'a create, whose objectRef has the name and uid of the body',
    {
      verb: 'create',
      requestURI: '/apis/apps/v1/namespaces/prod/deployments?fieldManager=kubectl',
      objectRef: { ...EVENT.objectRef, subresource: undefined, uid: 'u' },
    },
    { verb: 'create', subresource: '', name: '', path: '/apis/apps/v1/namespaces/prod/deployments' },
  ],
  [
    'a create without a URI, whose name may come from the body',
    { verb: 'create', requestURI: '', objectRef: { ...EVENT.objectRef, subresource: '' } },
    { verb: 'create', subresource: '', name: '', path: '' },
  ],
  [
    'a create of a subresource without a URI has its name in the path',
    { verb: 'create', requestURI: '' },
    { verb: 'create', path: '' },
  ],
  [
    'a watch of one object',
    {
      verb: 'watch',
      requestURI:
        '/api/v1/namespaces/prod/pods?allowWatchBookmarks=true&fieldSelector=metadata.name%3Dweb&watch=true',
      objectRef: { resource: 'pods', namespace: 'prod', name: 'web', apiVersion: 'v1' },
    },
    { verb: 'watch', apiGroup: '', resource: 'pods', subresource: '', path: '/api/v1/namespaces/prod/pods' },
  ],
  [
    'selectors are ignored if the list parameters are invalid',
    {
      verb: 'list',
      requestURI: '/api/v1/namespaces/prod/pods?fieldSelector=metadata.name%3Dweb&limit=many',
      objectRef: { resource: 'pods', namespace: 'prod', apiVersion: 'v1' },
    },
    {
      verb: 'list',
      apiGroup: '',
      resource: 'pods',
      subresource: '',
      name: '',
      path: '/api/v1/namespaces/prod/pods',
    },
  ],
  [
    'a legacy watch path',
    { verb: 'watch', requestURI: '/api/v1/watch/namespaces/prod/pods', objectRef: undefined },
    {
      verb: 'watch',
      apiGroup: '',
      resource: 'pods',
      subresource: '',
      name: '',
      path: '/api/v1/watch/namespaces/prod/pods',
    },
  ],
  [
    'a URI and an objectRef with different namespaces',
    { objectRef: { ...EVENT.objectRef, namespace: 'dev' } },
    {},
  ],
  ['the URI is used if there is no objectRef', { objectRef: undefined }, {}],
  [
    'a list with a selector and no objectRef',
    { objectRef: undefined, verb: 'list', requestURI: '/api/v1/pods?fieldSelector=metadata.name=web' },
    { verb: 'list', apiGroup: '', namespace: '', resource: 'pods', subresource: '', path: '/api/v1/pods' },
  ],
  [
    'a URL',
    { objectRef: undefined, verb: 'get', requestURI: '/healthz?verbose' },
    { verb: 'get', ...NO_RESOURCE, path: '/healthz', isResourceRequest: false },
  ],
  ['no user: authentication failed', { user: {} }, { user: null, groups: [] }],
  ['no user at all', { user: undefined }, { user: null, groups: [] }],
  ['a user without groups', { user: { username: 'a' } }, { user: 'a', groups: [] }],
  [
    'groups that are not strings',
    { user: { username: 'a', groups: [1, 'x', null] } },
    { user: 'a', groups: ['x'] },
  ],
])('toEventRequest converts an audit event to a request: %s', (_, change, expected) => {
  expect(toEventRequest({ ...EVENT, ...change }).request).toEqual({ ...REQUEST, ...expected });
});

test.each<[string, object, boolean]>([
  ['the same', {}, false],
  ['no objectRef', { objectRef: undefined }, false],
  ['no URI', { requestURI: '' }, false],
  ['another resource', { objectRef: { ...EVENT.objectRef, resource: 'pods' } }, true],
  ['another group', { objectRef: { ...EVENT.objectRef, apiGroup: 'example.com' } }, true],
  ['another namespace', { objectRef: { ...EVENT.objectRef, namespace: 'dev' } }, true],
  ['another name', { objectRef: { ...EVENT.objectRef, name: 'db' } }, true],
  ['another subresource', { objectRef: { ...EVENT.objectRef, subresource: 'status' } }, true],
  ['a non-resource URI', { requestURI: '/version' }, true],
  ['an objectRef with missing fields', { objectRef: { resource: 'deployments' } }, false],
  [
    'a name from the body of a create',
    { verb: 'create', requestURI: '/apis/apps/v1/namespaces/prod/deployments' },
    false,
  ],
])(
  "toEventRequest detects whether an event's URI conflicts with its objectRef: %s",
  (_, change, isAmbiguous) => {
    expect(toEventRequest({ ...EVENT, ...change }).isAmbiguous).toBe(isAmbiguous);
  },
);

test('an event with arbitrary fields yields a well-typed request', async () => {
  const field = fc.oneof(
    fc.jsonValue(),
    fc.constantFrom('get', '/api/v1/pods?watch=%', '%', 'constructor', ''),
  );
  const shaped = fc.record(
    {
      verb: field,
      requestURI: field,
      user: fc.oneof(field, fc.record({ username: field, groups: fc.oneof(field, fc.array(field)) })),
      objectRef: fc.oneof(
        field,
        fc.record({ resource: field, namespace: field, apiVersion: field, name: field }),
      ),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(shaped, (value) => {
      const { user, groups, isResourceRequest, ...texts } = toEventRequest(value).request;
      expect(user === null || user !== '').toBe(true);
      expect([...groups, ...Object.values(texts)].every((text) => typeof text === 'string')).toBe(true);
      expect(typeof isResourceRequest).toBe('boolean');
    }),
    { numRuns: 2000 },
  );
});
