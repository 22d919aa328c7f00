import { assessCluster } from '../../../../../src/operator/plan/assess.ts';
import {
  appliesPolicyRef,
  listForeignOwners,
  hasDesiredMetadata,
  holdsExactly,
  isDelivered,
  determineOwnership,
  buildSecondOwner,
  findDeployedRef,
} from '../../../../../src/operator/plan/state/deployed-state.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import { findContent } from '../../../../../src/operator/plan/delivery/repair.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  accepted,
  configMap,
  delivered,
  helmRelease,
  observed,
  policy,
  settings,
  without,
  KCM,
  type ConfigMapParts,
} from '../fixtures.ts';

const desired = accepted(policy());
const other = accepted(policy([{ level: 'Request' }]));
/** Returns a cluster whose values name this hash, as KCM wrote them. */
const named = (hash: string, parts: Partial<Observed> = {}) =>
  observed({ helmRelease: delivered(hash, { owners: [KCM] }), ...parts });
const BARE = { labels: {}, annotations: {} };
const CREATED_BY_KCM = { labels: { 'k0rdent.mirantis.com/managed': 'true' }, annotations: {} };
const STORED = '0'.repeat(64);
const RELEASED = {
  annotations: {
    'auditpolicy.dev/cluster-deployment-uid': 'another',
    'auditpolicy.dev/released-at': '2026-11-01T11:50:00Z',
    'auditpolicy.dev/sha256': STORED,
  },
};
const OTHER_DEPLOYMENT = { annotations: { 'auditpolicy.dev/cluster-deployment-uid': 'another' } };

describe('deployedPolicyRef: a reference of the form that k0rdent fixes, or none', () => {
  const ref = { name: 'c-audit-policy', key: 'policy', hash: 'da099788' };
  const read = (policyRef?: object) =>
    findDeployedRef(observed({ helmRelease: helmRelease({ values: { audit: { policyRef } } }) }));

  test('a reference of this form is read', () => expect(read(ref)).toMatchObject(ref));
  test.each([
    ['another name', { ...ref, name: 'd-audit-policy' }],
    ['another key', { ...ref, key: 'policy.yaml' }],
    ['no hash', { name: ref.name, key: ref.key }],
    ['an empty hash', { ...ref, hash: '' }],
    ['a hash that is too long', { ...ref, hash: 'da0997881' }],
    ['a hash with something before it', { ...ref, hash: 'xda099788' }],
    ['a hash of another form', { ...ref, hash: 'DA099788' }],
    ['nothing', undefined],
  ])('%s', (_case, policyRef) => expect(read(policyRef)).toBeUndefined());
  test('no HelmRelease', () => expect(findDeployedRef(without(observed(), 'helmRelease'))).toBeUndefined());
});

describe('appliesPolicyRef: the operator wrote the reference by server-side apply', () => {
  const applied = (manager: string, operation: string) =>
    appliesPolicyRef(helmRelease({ owners: [{ manager, operation, time: '2026-11-01T00:00:00Z' }] }));
  test('ours', () => expect(applied('audit-policy-operator', 'Apply')).toBe(true));
  test('false for an update by the operator', () =>
    expect(applied('audit-policy-operator', 'Update')).toBe(false));
  test('false for an apply by another manager', () => expect(applied('helm', 'Apply')).toBe(false));
});

test('foreignOwners: all but the kinds that mount the policy', () => {
  const owner = (apiVersion: string, kind: string) => ({
    apiVersion,
    kind,
    name: `${kind}.${apiVersion}`,
    uid: 'u',
  });
  const ours = [
    owner('helm.toolkit.fluxcd.io/v2', 'HelmRelease'),
    owner('cluster.x-k8s.io/v1beta2', 'Cluster'),
  ];
  const theirs = [
    owner('v1', 'ConfigMap'),
    owner('helm.toolkit.fluxcd.io/v2', 'Other'),
    owner('example.org/v1', 'HelmRelease'),
    owner('cluster.x-k8s.io/v1beta2', 'Machine'),
    owner('example.org/v1', 'Cluster'),
  ];
  const found = configMap(desired, { metadata: { ownerReferences: [...ours, ...theirs] } });
  expect(listForeignOwners(found).map(({ raw }) => raw)).toEqual(theirs);
});

describe('contentOf: the revision behind a hash', () => {
  const find = (hash: string, given: Observed) => findContent(hash, assessCluster(given, settings));
  test('the named policy gives its own text', () =>
    expect(find(desired.hash, observed())).toStrictEqual({ sha256: desired.sha256, yaml: desired.yaml }));
  test('the named policy gives its own text, although a revision is kept', () =>
    expect(find(desired.hash, observed({ storedRevisions: [desired.sha256] }))).toStrictEqual({
      sha256: desired.sha256,
      yaml: desired.yaml,
    }));
  test('another hash gives its kept revision', () =>
    expect(find(other.hash, observed({ storedRevisions: [desired.sha256, other.sha256] }))).toStrictEqual({
      sha256: other.sha256,
      fromRevision: true,
    }));
  test('a kept revision wins over the named policy with the same short hash', () => {
    const twin = desired.hash.padEnd(64, '0');
    expect(find(desired.hash, observed({ storedRevisions: [twin] }))).toStrictEqual({
      sha256: twin,
      fromRevision: true,
    });
  });
  test('an unknown hash gives no revision', () =>
    expect(find(other.hash, observed({ storedRevisions: [desired.sha256] }))).toBeUndefined());
});

describe('ownership', () => {
  const rows: [string, ConfigMapParts, typeof desired, Observed, string][] = [
    [
      'label and uid, on bytes that we have kept',
      {},
      other,
      observed({ storedRevisions: [other.sha256] }),
      'ours',
    ],
    ['label and uid, on unknown bytes', {}, other, observed(), 'foreign'],
    ['label and uid, and the values name it', {}, other, named(desired.hash), 'ours'],
    [
      'our label on kept bytes, of another uid, and an owner of this name',
      OTHER_DEPLOYMENT,
      other,
      observed({ storedRevisions: [other.sha256] }),
      'ours',
    ],
    [
      'the same without an owner',
      { ...OTHER_DEPLOYMENT, metadata: { ownerReferences: [] } },
      other,
      observed({ storedRevisions: [other.sha256] }),
      'foreign',
    ],
    [
      'released with kept bytes, and edited since',
      RELEASED,
      other,
      observed({ storedRevisions: [STORED] }),
      'ours',
    ],
    ['released with unknown bytes', RELEASED, other, observed(), 'foreign'],
    ['label and the desired bytes', OTHER_DEPLOYMENT, desired, observed(), 'ours'],
    ['label and the deployed bytes', OTHER_DEPLOYMENT, other, named(other.hash), 'ours'],
    ['label and other bytes than the deployed ones', OTHER_DEPLOYMENT, other, named(desired.hash), 'foreign'],
    ['label alone', OTHER_DEPLOYMENT, other, observed(), 'foreign'],
    ['label, and no policy in it', { ...OTHER_DEPLOYMENT, data: {} }, other, named(other.hash), 'foreign'],
    ['no label, though the uid is right', { labels: {} }, desired, observed(), 'foreign'],
    ['deployed and desired, left by KCM', BARE, desired, named(desired.hash), 'adoptable'],
    ['desired, with the label of KCM', CREATED_BY_KCM, desired, observed(), 'adoptable'],
    ['desired, but without evidence that KCM made it', BARE, desired, observed(), 'foreign'],
    ['desired, but another revision is deployed', BARE, desired, named(other.hash), 'foreign'],
    ['made by KCM, but not the desired revision', CREATED_BY_KCM, other, named(other.hash), 'foreign'],
    [
      'made by KCM, with an additional key',
      { ...CREATED_BY_KCM, data: { policy: desired.yaml, more: 'x' } },
      desired,
      named(desired.hash),
      'foreign',
    ],
    ['made by KCM, without a policy', { ...CREATED_BY_KCM, data: {} }, desired, observed(), 'foreign'],
    [
      'made by KCM without a policy, and none is desired',
      { ...CREATED_BY_KCM, data: {} },
      desired,
      without(observed(), 'policy'),
      'foreign',
    ],
    [
      'named by the values, but without a policy',
      { ...BARE, data: {} },
      desired,
      named(desired.hash),
      'foreign',
    ],
  ];
  test.each(rows)('%s', (_case, parts, content, given, expected) =>
    expect(determineOwnership(configMap(content, parts), given)).toBe(expected),
  );
  test('a ConfigMap of KCM with an additional binary key is foreign', () => {
    const found = { ...configMap(desired, CREATED_BY_KCM), extraBinaryKeys: ['more'] };
    expect(determineOwnership(found, named(desired.hash))).toBe('foreign');
  });
});

test('holdsExactly: these bytes, and no key beside them', () => {
  const right = configMap(desired);
  expect(holdsExactly(right, desired.sha256)).toBe(true);
  expect(holdsExactly(right, other.sha256)).toBe(false);
  expect(holdsExactly({ ...right, extraKeys: ['x'] }, desired.sha256)).toBe(false);
  expect(holdsExactly({ ...right, extraBinaryKeys: ['x'] }, desired.sha256)).toBe(false);
});

describe('hasDesiredMetadata', () => {
  const owner = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'hr-uid' };
  const check = (parts: ConfigMapParts) =>
    hasDesiredMetadata(observed({ configMap: configMap(desired, parts) }), desired.sha256);

  test('true for complete metadata', () => expect(check({})).toBe(true));
  test('the second owner is optional beside a HelmRelease, and wrong beside a Cluster', () => {
    const second = buildSecondOwner(observed().deployment);
    expect(check({ metadata: { ownerReferences: [owner] } })).toBe(true);
    expect(check({ metadata: { ownerReferences: [owner, second] } })).toBe(true);
    const cluster = { apiVersion: 'cluster.x-k8s.io/v1beta2', kind: 'Cluster', name: 'c', uid: 'capi-uid' };
    const capiCluster = readCapiCluster({
      ...cluster,
      metadata: { name: 'c', namespace: 'ns', uid: cluster.uid },
    });
    const checkWithCluster = (...ownerReferences: object[]) =>
      hasDesiredMetadata(
        observed({ capiCluster, configMap: configMap(desired, { metadata: { ownerReferences } }) }),
        desired.sha256,
      );
    expect(checkWithCluster(cluster)).toBe(true);
    expect(checkWithCluster(cluster, second)).toBe(false);
  });
  test.each<[string, ConfigMapParts]>([
    ['no label', { labels: {} }],
    ['another deployment', OTHER_DEPLOYMENT],
    ['another digest', { annotations: { 'auditpolicy.dev/sha256': other.sha256 } }],
    ['marked as released', { annotations: { 'auditpolicy.dev/released-at': '2026-11-01T00:00:00Z' } }],
    ['no owner', { metadata: { ownerReferences: [] } }],
    ['an owner that is gone', { metadata: { ownerReferences: [{ ...owner, uid: 'old' }] } }],
    ['an owner of another name', { metadata: { ownerReferences: [{ ...owner, name: 'd' }] } }],
    [
      'an owner without an API version',
      { metadata: { ownerReferences: [{ ...owner, apiVersion: 'helm.toolkit.fluxcd.io/v9' }] } },
    ],
    ['a controlling owner', { metadata: { ownerReferences: [{ ...owner, controller: true }] } }],
    [
      'an owner with blockOwnerDeletion',
      { metadata: { ownerReferences: [{ ...owner, blockOwnerDeletion: true }] } },
    ],
    ['an old owner beside it', { metadata: { ownerReferences: [owner, { ...owner, uid: 'old' }] } }],
  ])('%s', (_case, parts) => expect(check(parts)).toBe(false));
});

describe('isDelivered: ConfigMap and values have the desired policy', () => {
  const right = observed({ helmRelease: delivered(desired.hash), configMap: configMap(desired) });
  test('true if both have the desired policy', () => expect(isDelivered(right)).toBe(true));
  test.each<[string, Observed]>([
    ['no ConfigMap', without(right, 'configMap')],
    ['no policy', without(right, 'policy')],
    ['other values', { ...right, helmRelease: delivered(other.hash) }],
    ['other bytes', { ...right, configMap: configMap(other) }],
    ['another policy is desired', { ...right, policy: policy([{ level: 'Request' }]) }],
    ['a refused policy is desired', { ...right, policy: policy([]) }],
  ])('not with %s', (_case, given) => expect(isDelivered(given)).toBe(false));
});
