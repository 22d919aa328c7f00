import * as fc from 'fast-check';
import { compileDetection } from '../../../../src/analysis/detections/detection.ts';
import { FALCO_DETECTIONS } from '../../../../src/analysis/detections/falco.ts';
import { buildCoverageQueries, collectNames } from '../../../../src/analysis/detections/patterns.ts';
import type { RequestPattern } from '../../../../src/analysis/request-space/request-condition.ts';
import { compileRule, type RequestAttributes } from '../../../../src/policy/evaluate.ts';
import { listAllRequests } from './every-request.ts';

const POD: RequestAttributes = {
  user: 'alice',
  groups: ['system:authenticated'],
  verb: 'create',
  namespace: 'prod',
  apiGroup: '',
  apiVersion: 'v1',
  resource: 'pods',
  subresource: '',
  name: '',
  path: '/api/v1/namespaces/prod/pods',
  isResourceRequest: true,
};
const ROLE = {
  apiGroup: 'rbac.authorization.k8s.io',
  resource: 'clusterroles',
  namespace: '',
  name: 'system:node',
  verb: 'patch',
};
const toUrlRequest = (path: string) => ({
  isResourceRequest: false,
  path,
  resource: '',
  namespace: '',
  verb: 'get',
  user: 'system:anonymous',
});

test.each<[string, Partial<RequestAttributes>, boolean]>([
  ['Create Privileged Pod', {}, true],
  ['Create Privileged Pod', { verb: 'update', name: 'web' }, false],
  ['Create Privileged Pod', { subresource: 'binding', name: 'web' }, false],
  ['Create Privileged Pod', { apiGroup: 'metrics.k8s.io' }, false],
  ['Create Privileged Pod', { user: null, groups: [] }, false],
  ['Pod Created in Kube Namespace', {}, false],
  ['Pod Created in Kube Namespace', { namespace: 'kube-public' }, true],
  ['Attach/Exec Pod', { subresource: 'attach', name: 'web', verb: 'get' }, true],
  ['Attach/Exec Pod', { subresource: 'log', name: 'web', verb: 'get' }, false],
  ['Disallowed K8s User', {}, true],
  ['Disallowed K8s User', { user: 'kubelet' }, false],
  ['Disallowed K8s User', { user: 'system:node:a' }, false],
  ['Disallowed K8s User', { ...toUrlRequest('/metrics'), user: 'bob' }, true],
  ['Anonymous Request Allowed', toUrlRequest('/metrics'), true],
  ['Anonymous Request Allowed', toUrlRequest('/livez'), false],
  ['Anonymous Request Allowed', toUrlRequest('/livez/ping'), true],
  ['Anonymous Request Allowed', { user: 'system:anonymous' }, true],
  ['System ClusterRole Modified/Deleted', ROLE, true],
  ['System ClusterRole Modified/Deleted', { ...ROLE, name: 'edit' }, false],
  ['System ClusterRole Modified/Deleted', { ...ROLE, name: 'system:coredns' }, false],
  ['System ClusterRole Modified/Deleted', { ...ROLE, verb: 'create', name: '' }, true],
  ['K8s Secret Deleted', { resource: 'secrets', verb: 'delete', name: 'a' }, true],
  ['K8s Secret Deleted', { resource: 'secrets', verb: 'delete', name: 'a', namespace: 'kube-system' }, false],
  ['K8s Secret Deleted', { resource: 'secrets', verb: 'deletecollection' }, false],
  ['K8s Secret Get Unsuccessfully Tried', { resource: 'secrets', verb: 'get', name: 'a', user: null }, false],
  ['port-forward', { subresource: 'portforward', verb: 'get', name: 'a', user: null }, true],
  ['K8s Secret Get Successfully', { resource: 'secrets', verb: 'get', name: 'a', user: null }, false],
  ['K8s Namespace Deleted', { resource: 'namespaces', verb: 'delete', name: 'prod' }, true],
  ['K8s Namespace Created', { resource: 'namespaces', namespace: '' }, true],
  ['Full K8s Administrative Access', { user: 'minikube-user' }, true],
  ['All K8s Audit Events', { user: null }, false],
  ['All K8s Audit Events', {}, true],
])('matching the detection "%s" against the request %j returns %j', (name, change, expected) => {
  const detection = FALCO_DETECTIONS.find((one) => one.name === name);
  expect(detection && compileDetection(detection)({ ...POD, ...change })).toBe(expected);
});

test('a compiled detection matches exactly the requests that its patterns describe', async () => {
  const all = listAllRequests();
  const compiled = FALCO_DETECTIONS.map((detection) => [detection, compileDetection(detection)] as const);
  const sample = fc.array(fc.constantFrom(...all), { minLength: 100, maxLength: 100 });
  // The policy references every string in the requests, so that no string represents several others.
  const named = {
    rules: [
      {
        level: 'None',
        users: all.flatMap(({ user }) => user ?? []),
        namespaces: all.map(({ namespace }) => namespace),
        resources: [{ resourceNames: all.map(({ name }) => name) }],
      },
    ],
  };
  const words = collectNames([named]);
  await fc.assert(
    fc.property(sample, (requests) => {
      for (const [detection, matches] of compiled) {
        const questions = buildCoverageQueries(detection, words);
        const wrong = requests.filter((request) => {
          const matchesPattern = (pattern: RequestPattern) => compileRule({ level: '', ...pattern })(request);
          const isRelevant = questions.some(
            ({ pattern, isUnauthenticated, except }) =>
              (request.user === null) === isUnauthenticated &&
              matchesPattern(pattern) &&
              !except.some(matchesPattern),
          );
          return isRelevant !== matches(request);
        });
        expect([detection.name, wrong]).toEqual([detection.name, []]);
      }
    }),
    { numRuns: 60 },
  );
});
