import * as names from '../../../src/api/names.ts';
import { configMapName, parseConfigMapName, isObjectName, revisionName } from '../../../src/api/names.ts';

test('labels, annotations and other names from earlier releases do not change', () => {
  expect(
    Object.values(names)
      .filter((value) => typeof value === 'string')
      .sort(),
  ).toEqual([
    '--field-manager=flux-client-side-apply',
    'app.kubernetes.io/managed-by',
    'audit-policy-minimum',
    'audit-policy-operator',
    'auditpolicy.dev/accepted-gaps',
    'auditpolicy.dev/approved',
    'auditpolicy.dev/broke',
    'auditpolicy.dev/broke-at',
    'auditpolicy.dev/canary',
    'auditpolicy.dev/canary-wave',
    'auditpolicy.dev/change-now',
    'auditpolicy.dev/changes',
    'auditpolicy.dev/class-error',
    'auditpolicy.dev/cluster-deployment-uid',
    'auditpolicy.dev/content',
    'auditpolicy.dev/default',
    'auditpolicy.dev/delivery',
    'auditpolicy.dev/done',
    'auditpolicy.dev/etcd-member-removed',
    'auditpolicy.dev/guard-expired',
    'auditpolicy.dev/hash',
    'auditpolicy.dev/helmrelease-before',
    'auditpolicy.dev/history',
    'auditpolicy.dev/inherited',
    'auditpolicy.dev/injected',
    'auditpolicy.dev/kubernetes-version',
    'auditpolicy.dev/log',
    'auditpolicy.dev/outage',
    'auditpolicy.dev/paused',
    'auditpolicy.dev/policy',
    'auditpolicy.dev/propagation',
    'auditpolicy.dev/refused-by',
    'auditpolicy.dev/release',
    'auditpolicy.dev/released-at',
    'auditpolicy.dev/request',
    'auditpolicy.dev/required',
    'auditpolicy.dev/reverted',
    'auditpolicy.dev/seen',
    'auditpolicy.dev/sha256',
    'auditpolicy.dev/shipping',
    'auditpolicy.dev/shipping=enabled',
    'auditpolicy.dev/soak',
    'auditpolicy.dev/soak-time',
    'auditpolicy.dev/soaked',
    'auditpolicy.dev/tested-in',
    'auditpolicy.dev/trial',
    'auditpolicy.dev/unassigned',
    'auditpolicy.dev/undelivered',
    'auditpolicy.dev/verified',
    'auditpolicy.dev/verified-helmrelease',
    'auditpolicy.dev/wave',
    'auditpolicy.dev/well',
    'auditpolicy.dev/window',
    'cluster.x-k8s.io',
    'cluster.x-k8s.io/cluster-name',
    'cluster.x-k8s.io/control-plane',
    'cluster.x-k8s.io/paused',
    'controlplane.cluster.x-k8s.io',
    'helm.toolkit.fluxcd.io/name',
    'helm.toolkit.fluxcd.io/namespace',
    'helm.toolkit.fluxcd.io/v2',
    'k0rdent.mirantis.com',
    'k0rdent.mirantis.com/component',
    'k0rdent.mirantis.com/managed',
    'k0rdent.mirantis.com/v1beta1',
    'kcm-system',
    'meta.helm.sh/release-name',
    'policy',
    'reconcile.fluxcd.io/requestedAt',
    'v1beta1',
    'velero.io/restore-name',
  ]);
});

test('generates the names of ConfigMaps and ControllerRevisions', () => {
  expect(configMapName('edge-1')).toBe('edge-1-audit-policy');
  expect(parseConfigMapName('ns/edge-1-audit-policy')).toBe('ns/edge-1');
  expect(parseConfigMapName('ns/edge-1-audit-policy-2')).toBeUndefined();
  expect(revisionName('ab'.repeat(32))).toBe(`audit-policy-${'ab'.repeat(32)}`);
});

describe('isObjectName validates RFC 1123 subdomains like the API server', () => {
  test.each(['a', '0', 'a-b', 'a--b', 'a.b', 'a1.b2.c3', 'a.b-c', '1-2.3-4.5', 'a'.repeat(253)])(
    'isObjectName accepts %s',
    (name) => expect(isObjectName(name)).toBe(true),
  );
  test.each([
    '',
    '-a',
    'a-',
    '.a',
    'a.',
    'a..b',
    'a.-b',
    'a-.b',
    'A',
    'a_b',
    'a/b',
    '../a',
    'a b',
    'a\n',
    'é',
    'a'.repeat(254),
  ])('isObjectName rejects %j', (name) => expect(isObjectName(name)).toBe(false));
});
