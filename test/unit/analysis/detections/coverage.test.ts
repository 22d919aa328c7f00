import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import { FALCO_DETECTIONS } from '../../../../src/analysis/detections/falco.ts';
import {
  type Coverage,
  compileCoverageCheck,
  checkCoverage,
} from '../../../../src/analysis/detections/coverage.ts';
import { compileDetection } from '../../../../src/analysis/detections/detection.ts';
import { compilePolicy } from '../../../../src/policy/evaluate.ts';
import { describeWitness } from '../../../../src/analysis/request-space/describe.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { hostileString } from '../../support/arbitraries/strings.ts';
import { arbitraryPolicy, buildVocabulary } from '../../support/arbitraries/policies.ts';
import { listAllRequests, smallPolicy } from './every-request.ts';

const SAMPLES = join(import.meta.dirname, '../../../../examples/policies');
const readSample = (name: string): AuditPolicy => {
  const { spec } = parse(readFileSync(join(SAMPLES, `${name}.yaml`), 'utf8')) as { spec: unknown };
  return readPolicySpec(spec).accepted!.policy;
};
const rules = (...list: Partial<PolicyRule>[]): AuditPolicy => ({
  rules: list.map((rule) => ({ level: 'Metadata', ...rule })),
});
const findDetections = (name: string) => FALCO_DETECTIONS.filter((one) => one.name === name);
const describeCoverage = (policy: AuditPolicy, name: string): string => {
  const [result] = checkCoverage(policy, findDetections(name));
  return `${result!.coverage}${result!.unseen === undefined ? '' : ` ${describeWitness(result!.unseen)}`}`;
};
const listByLevel = (level: string) =>
  FALCO_DETECTIONS.filter((one) => one.level === level).map(({ name }) => name);
const listByCoverage = (policy: AuditPolicy, coverage: Coverage): string[] =>
  checkCoverage(policy, FALCO_DETECTIONS)
    .filter((result) => result.coverage === coverage)
    .map(({ detection }) => detection.name);

describe('published policies', () => {
  test.each(['k0rdent-minimal', 'palette-metadata'])(
    'the policy %s covers only the detections that do not need a body',
    (name) => {
      expect(listByCoverage(readSample(name), 'sees')).toEqual(listByLevel('Metadata'));
      expect(listByCoverage(readSample(name), 'blind')).toEqual(listByLevel('Request'));
    },
  );

  test.each(['rke2-log-nothing', '../refused/rke2-wrong-order'])(
    'the policy %s does not cover any detection',
    (name) => {
      expect(listByCoverage(readSample(name), 'blind')).toEqual(FALCO_DETECTIONS.map((one) => one.name));
    },
  );

  test.each<[string, string, string]>([
    ['kubernetes-docs-example', 'Create Privileged Pod', 'sees'],
    ['kubernetes-docs-example', 'Create NodePort Service', 'sees'],
    ['kubernetes-docs-example', 'Attach/Exec Pod', 'sees'],
    // Rule 3 matches a ConfigMap by name, but a create request has no name.
    ['kubernetes-docs-example', 'K8s ConfigMap Created', 'sees'],
    [
      'kubernetes-docs-example',
      'K8s ConfigMap Deleted',
      'partly user=jane verb=delete configmaps namespace=default name=controller-leader → None by rule 3',
    ],
    [
      'kubernetes-docs-example',
      'Create/Modify Configmap With Private Credentials',
      'partly user=jane verb=create configmaps namespace=default → Metadata by rule 7',
    ],
    [
      'kubernetes-docs-example',
      'Attach to cluster-admin Role',
      'blind user=jane verb=create clusterrolebindings.rbac.authorization.k8s.io → Metadata by rule 9',
    ],
    ['sysdig-first-example', 'Create HostNetwork Pod', 'sees'],
    [
      'sysdig-first-example',
      'Create NodePort Service',
      'blind user=jane verb=create services namespace=default → Metadata by rule 7',
    ],
    [
      'sysdig-anonymous-corrected',
      'Create Privileged Pod',
      'partly user=jane verb=create pods namespace=default → None as no rule matches',
    ],
    [
      'sysdig-anonymous-corrected',
      'K8s Deployment Created',
      'blind user=jane verb=create deployments.apps namespace=default → None as no rule matches',
    ],
    [
      'sysdig-anonymous-corrected',
      'Disallowed K8s User',
      'blind user=jane verb=get pods namespace=default name=example → None as no rule matches',
    ],
    ['rke2-secrets-metadata-first', 'K8s Secret Get Unsuccessfully Tried', 'sees'],
    [
      'rke2-secrets-metadata-first',
      'K8s Deployment Deleted',
      'partly user=jane verb=delete deployments.apps namespace=default name=example → None by rule 3',
    ],
    [
      'k0rdent-full-example',
      'Create Privileged Pod',
      'blind user=jane verb=create pods namespace=default → Metadata by rule 16',
    ],
    ['k0rdent-full-example', 'ClusterRole With Wildcard Created', 'sees'],
    ['gke-configure-helper', 'Create Privileged Pod', 'sees'],
    ['gke-configure-helper', 'Ingress Object without TLS Certificate Created', 'sees'],
    [
      'gke-configure-helper',
      'Create/Modify Configmap With Private Credentials',
      'blind user=jane verb=create configmaps namespace=default → Metadata by rule 14',
    ],
    [
      'cis-benchmark-style',
      'Ingress Object without TLS Certificate Created',
      'blind user=jane verb=create ingresses.networking.k8s.io namespace=default → Metadata by rule 5',
    ],
    ['cis-benchmark-style', 'Attach to cluster-admin Role', 'sees'],
    [
      'cis-benchmark-style',
      'Anonymous Request Allowed',
      // Rule 4 also drops /healthz, but the detection ignores requests for that path.
      'partly user=system:anonymous verb=get /metrics → None by rule 4',
    ],
    ['openshift-like-write-request-bodies', 'Create Privileged Pod', 'sees'],
  ])('the policy %s has the expected coverage of the detection "%s": %s', (name, detection, expected) => {
    expect(describeCoverage(readSample(name), detection)).toBe(expected);
  });
});

test.each<[string, AuditPolicy, string, string]>([
  [
    'no rules',
    {},
    'port-forward',
    'blind user=jane verb=create pods/portforward namespace=default name=example → None as no rule matches',
  ],
  [
    'a detection is blind if the policy omits its stage',
    { ...rules({}), omitStages: ['ResponseStarted'] },
    'Attach/Exec Pod',
    'blind user=jane verb=create pods/exec namespace=default name=example → Metadata by rule 1',
  ],
  [
    'coverage is partial if one rule omits the stage',
    rules({ users: ['alice'], omitStages: ['ResponseComplete'] }, {}),
    'K8s Service Created',
    'partly user=alice verb=create services namespace=default → Metadata by rule 1',
  ],
  [
    'one remaining stage is enough for coverage',
    { ...rules({}), omitStages: ['ResponseComplete', 'RequestReceived'] },
    'port-forward',
    'sees',
  ],
  [
    'dropping by resourceNames does not affect creates',
    rules({ level: 'None', resources: [{ resources: ['nodes'], resourceNames: ['a'] }] }, {}),
    'Untrusted Node Successfully Joined the Cluster',
    'sees',
  ],
  [
    'dropping cluster-scoped requests does not affect pods',
    rules({ level: 'None', namespaces: [''] }, { level: 'Request' }),
    'Create HostIPC Pod',
    'sees',
  ],
  [
    'dropping a user that the detection ignores has no effect',
    rules({ level: 'None', users: ['admin', 'system:admin'] }, {}),
    'Disallowed K8s User',
    'sees',
  ],
  [
    'the anonymous user is in no other group',
    rules({ userGroups: ['system:authenticated', 'dev'] }),
    'Anonymous Request Allowed',
    'blind user=system:anonymous verb=get pods namespace=default name=example → None as no rule matches',
  ],
  [
    'no other user is in system:unauthenticated',
    rules({ level: 'None', userGroups: ['system:unauthenticated'] }, {}),
    'K8s Secret Created',
    'sees',
  ],
  [
    'dropping system:unauthenticated does not affect admins',
    rules({ level: 'None', userGroups: ['system:unauthenticated'] }, {}),
    'Full K8s Administrative Access',
    'sees',
  ],
  [
    'a failed login counts as an exec attempt',
    rules({ userGroups: ['system:authenticated', 'system:unauthenticated'] }),
    'Attach/Exec Pod',
    'partly no user (401) verb=create pods/exec namespace=default name=example → None as no rule matches',
  ],
  [
    'omitting ResponseStarted hides failed logins',
    { ...rules({}), omitStages: ['ResponseStarted'] },
    'port-forward',
    'partly no user (401) verb=create pods/portforward namespace=default name=example → Metadata by rule 1',
  ],
  [
    'failed logins are irrelevant to a ResponseComplete detection',
    rules({ userGroups: ['system:authenticated', 'system:unauthenticated'] }),
    'K8s Secret Get Unsuccessfully Tried',
    'sees',
  ],
  [
    'dropping a system role by name leaves a gap',
    rules(
      {
        level: 'None',
        resources: [{ group: '*', resources: ['clusterroles'], resourceNames: ['system:node', 'edit'] }],
      },
      {},
    ),
    'System ClusterRole Modified/Deleted',
    'partly user=jane verb=update clusterroles.rbac.authorization.k8s.io name=system:node → None by rule 1',
  ],
  [
    'dropping a role that the detection ignores has no effect',
    rules(
      {
        level: 'None',
        resources: [{ group: '*', resources: ['clusterroles'], resourceNames: ['system:coredns', 'edit'] }],
      },
      {},
    ),
    'System ClusterRole Modified/Deleted',
    'sees',
  ],
  [
    'a namespaces filter also matches the Namespace object',
    rules({ level: 'None', namespaces: ['scratch'] }, {}),
    'K8s Namespace Deleted',
    'partly user=jane verb=delete namespaces namespace=scratch name=scratch → None by rule 1',
  ],
  [
    'dropping health checks has no effect',
    rules({ level: 'None', nonResourceURLs: ['/healthz', '/livez', '/readyz'] }, {}),
    'Anonymous Request Allowed',
    'sees',
  ],
])('checkCoverage determines whether a policy covers a detection: %s', (_, policy, name, expected) => {
  expect(describeCoverage(policy, name)).toBe(expected);
});

test('checkCoverage gives the same result as a brute-force evaluation of every request', async () => {
  const all = listAllRequests();
  // Skips detections with a pattern that none of these requests matches.
  const tried = FALCO_DETECTIONS.filter((one) =>
    one.requests.every((ask) => all.some(compileDetection({ ...one, requests: [ask] }))),
  ).map((detection) => [detection, all.filter(compileDetection(detection))] as const);
  expect(tried.length).toBeGreaterThan(20);
  await fc.assert(
    fc.property(smallPolicy, (policy) => {
      const decide = compilePolicy(policy);
      const decided = new Map(all.map((one) => [one, decide(one).rule]));
      const result = new Map(checkCoverage(policy, FALCO_DETECTIONS).map((one) => [one.detection, one]));
      const expected = tried.map(([detection, requests]) => {
        const isCovered = compileCoverageCheck(policy, detection);
        const seen = requests.filter((one) => isCovered(decided.get(one)!, one.user === null)).length;
        return [detection.name, seen === requests.length ? 'sees' : seen === 0 ? 'blind' : 'partly'];
      });
      expect(tried.map(([detection]) => [detection.name, result.get(detection)?.coverage])).toEqual(expected);
    }),
    { numRuns: 60 },
  );
});

test('each coverage gap has an example request that the detection needs but the policy does not record', async () => {
  await fc.assert(
    fc.property(smallPolicy, (policy) => {
      const decide = compilePolicy(policy);
      const wrong = checkCoverage(policy, FALCO_DETECTIONS).filter(({ detection, coverage, unseen }) => {
        if (unseen === undefined) return coverage !== 'sees';
        const { rule, level, request } = unseen;
        const decision = decide(request);
        const isNobody = request.user === null;
        const isAnonymous = request.user === 'system:anonymous';
        return (
          coverage === 'sees' ||
          !compileDetection(detection)(request) ||
          decision.rule !== rule ||
          decision.level !== level ||
          compileCoverageCheck(policy, detection)(rule, isNobody) ||
          request.groups.includes('system:authenticated') !== (!isNobody && !isAnonymous) ||
          request.groups.includes('system:unauthenticated') !== isAnonymous
        );
      });
      expect(wrong).toEqual([]);
    }),
    { numRuns: 200 },
  );
});

test('coverage is computed for every detection, even if the policy contains arbitrary strings', async () => {
  await fc.assert(
    fc.property(arbitraryPolicy(buildVocabulary(hostileString)), (policy) => {
      expect(checkCoverage(policy, FALCO_DETECTIONS)).toHaveLength(FALCO_DETECTIONS.length);
    }),
    { numRuns: 100 },
  );
});
