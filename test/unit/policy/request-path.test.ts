import * as fc from 'fast-check';
import {
  toHttpMethod,
  parseSelectedName,
  toRequestPath,
  parseRequest,
  parseEventUri,
} from '../../../src/policy/request-path.ts';
import { SAMPLES } from '../../long/policy-files/requests.ts';

const NONE = { namespace: '', apiGroup: '', apiVersion: '', resource: '', subresource: '', name: '' };
const POD = { apiVersion: 'v1', resource: 'pods' };

test.each(SAMPLES.map((sample) => [`${sample.method} ${sample.path}`, sample] as const))(
  'parseRequest parses %s in the same way as a real kube-apiserver',
  (_, { method, path, attributes }) => {
    const { path: read, ...found } = parseRequest(method, path);
    // These requests were audited by real API servers. The API version is ignored, because rules do not match on it.
    expect({ ...found, apiVersion: '' }).toEqual({ ...attributes, apiVersion: '' });
    expect(read).toBe(path.replace(/\?.*/, ''));
  },
);

test.each<[string, string, object]>([
  ['GET', '/', { verb: 'get' }],
  ['POST', '/', { verb: 'post' }],
  ['GET', '/api/v1', { verb: 'get' }],
  ['GET', '/apis/apps/v1/', { verb: 'get' }],
  ['GET', '//healthz//', { verb: 'get' }],
  ['HEAD', '/api/v1/pods/', { verb: 'list', ...POD }],
  ['GET', '/api/v1/namespaces', { verb: 'list', apiVersion: 'v1', resource: 'namespaces' }],
  [
    'GET',
    '/api/v1/namespaces/prod',
    { verb: 'get', apiVersion: 'v1', resource: 'namespaces', namespace: 'prod', name: 'prod' },
  ],
  [
    'PUT',
    '/api/v1/namespaces/prod/finalize',
    {
      verb: 'update',
      apiVersion: 'v1',
      resource: 'namespaces',
      namespace: 'prod',
      name: 'prod',
      subresource: 'finalize',
    },
  ],
  ['GET', '/api/v1/watch/pods', { verb: 'watch', ...POD }],
  [
    'GET',
    '/api/v1/namespaces/a/pods?watch=true&fieldSelector=metadata.name%3Dweb',
    { verb: 'watch', ...POD, namespace: 'a', name: 'web' },
  ],
  ['GET', '/api/v1/pods?fieldSelector=metadata.name=a/b', { verb: 'list', ...POD }],
  ['GET', '/api/v1/pods?fieldSelector=metadata.name==..,spec.nodeName=n', { verb: 'list', ...POD }],
  ['GET', '/api/v1/pods?watch=0', { verb: 'list', ...POD }],
  [
    'GET',
    '/api/v1/namespaces/a/pods/web/proxy/deep/down',
    { verb: 'get', ...POD, namespace: 'a', name: 'web', subresource: 'proxy' },
  ],
  ['DELETE', '/api/v1/namespaces/a/pods', { verb: 'deletecollection', ...POD, namespace: 'a' }],
  ['OPTIONS', '/api/v1/pods', { verb: '', ...POD }],
  ['GET', '/api/v1/namespaces/a%2Fb/pods/%', { verb: 'get', ...POD, name: '%', namespace: 'a%2Fb' }],
])('parseRequest returns the expected attributes for %s %s', (method, uri, expected) => {
  const { isResourceRequest, path, ...found } = parseRequest(method, uri);
  expect(found).toEqual({ ...NONE, ...expected });
  expect(isResourceRequest).toBe(found.resource !== '');
  expect(path).toBe(uri.replace(/\?.*/, ''));
});

// The expected names come from ParseSelector and RequiresExactMatch in k8s.io/apimachinery. simulate-real-log.test.ts confirms the first
// case against a real API server.
test.each([
  ['metadata.name=named,metadata.name=long', 'long'],
  ['metadata.name==b,metadata.name=a', 'b'],
  ['spec.nodeName=n,,metadata.name=a,', 'a'],
  ['metadata.name!=a', ''],
  ['metadata.name!=a,metadata.name=b', 'b'],
  ['metadata.name=a,nonsense', ''],
  ['metadata.name=a=b', ''],
  ['metadata.name=a\\,b\\=c\\\\', 'a,b=c\\'],
  ['metadata.name=a\\b', ''],
  ['metadata.name=a\\', ''],
  ['xmetadata.name=a', ''],
  ['metadata.name=a/b', ''],
  ['metadata.name=', ''],
  ['', ''],
])('the field selector %j selects the name %j', (selector, name) => {
  expect(parseSelectedName(selector)).toBe(name);
});

test('formatting a request path and parsing it again returns the original request', () => {
  for (const { attributes } of SAMPLES.filter((sample) => sample.attributes.isResourceRequest)) {
    const path = toRequestPath(attributes);
    const uri = attributes.verb === 'watch' ? `${path}?watch=1` : path;
    const found = parseRequest(toHttpMethod(attributes.verb), uri);
    expect({ ...found, verb: attributes.verb }).toEqual({ ...attributes, path });
  }
});

test.each(SAMPLES.map((sample) => [`${sample.method} ${sample.path}`, sample] as const))(
  'parseEventUri parses %s using the verb from the audit event',
  (_, { method, path, attributes }) => {
    expect(parseEventUri(attributes.verb, path)).toEqual({
      ...parseRequest(method, path),
      verb: attributes.verb,
    });
  },
);

test('parsing a URI with the audit verb gives the same result as parsing it with the HTTP method', async () => {
  const segment = fc.constantFrom(
    'api',
    'apis',
    'v1',
    'apps',
    'namespaces',
    'watch',
    'proxy',
    'status',
    'finalize',
    'pods',
    'a',
    '',
    '%2F',
    '%',
    '..',
  );
  const query = fc.constantFrom(
    '',
    '?',
    '?watch=1',
    '?watch=false',
    '?fieldSelector=metadata.name%3Dx',
    '?field%53elector=metadata.name==y,a=b',
    '?labelSelector=a%3Db',
    '?limit=500&fieldSelector=spec.nodeName=n',
    '?a?b',
  );
  const uri = fc
    .tuple(fc.array(segment, { maxLength: 9 }), query)
    .map(([parts, rest]) => `/${parts.join('/')}${rest}`);
  await fc.assert(
    fc.property(uri, fc.constantFrom('get', 'post', 'put', 'patch', 'delete'), (text, method) => {
      const expected = parseRequest(method, text);
      expect(parseEventUri(expected.verb, text)).toEqual(expected);
    }),
    { numRuns: 5000 },
  );
});
