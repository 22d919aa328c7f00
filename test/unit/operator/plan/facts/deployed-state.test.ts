import {
  appliesPolicyRef,
  buildSecondOwner,
  determineOwnership,
  findContent,
  findDeployedRef,
  hasDesiredMetadata,
  hasExactContent,
  isDelivered,
  listOtherOwners,
} from '../../../../../src/operator/plan/facts/deployed-state.ts';
import { assessCluster } from '../../../../../src/operator/plan/progress/assess.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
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
/** Returns a cluster whose values, written by KCM, reference this hash. */
const named = (hash: string, parts: Partial<Observed> = {}) =>
  observed({ target: delivered(hash, { owners: [KCM] }), ...parts });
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

describe('findDeployedRef', () => {
  const ref = { name: 'c-audit-policy', key: 'policy', hash: 'da099788' };
  const read = (policyRef?: object) =>
    findDeployedRef(observed({ target: helmRelease({ values: { audit: { policyRef } } }) }));

  test('findDeployedRef accepts a reference in the format that k0rdent defines', () =>
    expect(read(ref)).toMatchObject(ref));
  test.each([
    ['a different name', { ...ref, name: 'd-audit-policy' }],
    ['a different key', { ...ref, key: 'policy.yaml' }],
    ['no hash', { name: ref.name, key: ref.key }],
    ['an empty hash', { ...ref, hash: '' }],
    ['a hash that is too long', { ...ref, hash: 'da0997881' }],
    ['a prefix before the hash', { ...ref, hash: 'xda099788' }],
    ['a malformed hash', { ...ref, hash: 'DA099788' }],
    ['nothing', undefined],
  ])('findDeployedRef ignores a reference with %s', (_case, policyRef) =>
    expect(read(policyRef)).toBeUndefined(),
  );
  test('findDeployedRef does not find a reference if there is no HelmRelease', () =>
    expect(findDeployedRef(without(observed(), 'target'))).toBeUndefined());
});

describe('appliesPolicyRef', () => {
  const applied = (manager: string, operation: string) =>
    appliesPolicyRef(helmRelease({ owners: [{ manager, operation, time: '2026-11-01T00:00:00Z' }] }));
  test('appliesPolicyRef is true for a server-side apply by the operator', () =>
    expect(applied('audit-policy-operator', 'Apply')).toBe(true));
  test('appliesPolicyRef is false for an update by the operator', () =>
    expect(applied('audit-policy-operator', 'Update')).toBe(false));
  test('appliesPolicyRef is false for a server-side apply by another manager', () =>
    expect(applied('helm', 'Apply')).toBe(false));
});

test('listForeignOwners returns every owner except those whose kind mounts the policy', () => {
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
  expect(listOtherOwners(found).map(({ raw }) => raw)).toEqual(theirs);
});

describe('findContent', () => {
  const find = (hash: string, given: Observed) => findContent(hash, assessCluster(given, settings));
  test('findContent resolves the desired hash to the YAML of the current policy', () =>
    expect(find(desired.hash, observed())).toStrictEqual({ sha256: desired.sha256, yaml: desired.yaml }));
  test('findContent prefers the YAML of the current policy over an identical stored revision', () =>
    expect(find(desired.hash, observed({ storedRevisions: [desired.sha256] }))).toStrictEqual({
      sha256: desired.sha256,
      yaml: desired.yaml,
    }));
  test('findContent resolves any other hash to the matching stored revision', () =>
    expect(find(other.hash, observed({ storedRevisions: [desired.sha256, other.sha256] }))).toStrictEqual({
      sha256: other.sha256,
      fromRevision: true,
    }));
  test('findContent prefers a stored revision over a different policy with the same short hash', () => {
    const twin = desired.hash.padEnd(64, '0');
    expect(find(desired.hash, observed({ storedRevisions: [twin] }))).toStrictEqual({
      sha256: twin,
      fromRevision: true,
    });
  });
  test('findContent returns undefined for an unknown hash', () =>
    expect(find(other.hash, observed({ storedRevisions: [desired.sha256] }))).toBeUndefined());
});

describe('determineOwnership', () => {
  const rows: [string, ConfigMapParts, typeof desired, Observed, string][] = [
    [
      'our label and uid, with stored content',
      {},
      other,
      observed({ storedRevisions: [other.sha256] }),
      'ours',
    ],
    ['our label and uid, with unknown content', {}, other, observed(), 'foreign'],
    ['our label and uid, and the values reference it', {}, other, named(desired.hash), 'ours'],
    [
      "our label, stored content, a different uid and an owner with the cluster's name",
      OTHER_DEPLOYMENT,
      other,
      observed({ storedRevisions: [other.sha256] }),
      'ours',
    ],
    [
      'our label, stored content, a different uid and no owner',
      { ...OTHER_DEPLOYMENT, metadata: { ownerReferences: [] } },
      other,
      observed({ storedRevisions: [other.sha256] }),
      'foreign',
    ],
    [
      'released with stored content, and edited since',
      RELEASED,
      other,
      observed({ storedRevisions: [STORED] }),
      'ours',
    ],
    ['released with unknown content', RELEASED, other, observed(), 'foreign'],
    ['our label and the desired content', OTHER_DEPLOYMENT, desired, observed(), 'ours'],
    ['our label and the deployed content', OTHER_DEPLOYMENT, other, named(other.hash), 'ours'],
    [
      'our label and content that differs from the deployed content',
      OTHER_DEPLOYMENT,
      other,
      named(desired.hash),
      'foreign',
    ],
    ['only our label', OTHER_DEPLOYMENT, other, observed(), 'foreign'],
    ['our label and no policy', { ...OTHER_DEPLOYMENT, data: {} }, other, named(other.hash), 'foreign'],
    ['the right uid but no label', { labels: {} }, desired, observed(), 'foreign'],
    ['deployed and desired content left by KCM', BARE, desired, named(desired.hash), 'adoptable'],
    ["the desired content and KCM's label", CREATED_BY_KCM, desired, observed(), 'adoptable'],
    ['the desired content, but no sign that KCM created it', BARE, desired, observed(), 'foreign'],
    ['the desired content, but another revision is deployed', BARE, desired, named(other.hash), 'foreign'],
    ['created by KCM with a different revision', CREATED_BY_KCM, other, named(other.hash), 'foreign'],
    [
      'created by KCM with an extra key',
      { ...CREATED_BY_KCM, data: { policy: desired.yaml, more: 'x' } },
      desired,
      named(desired.hash),
      'foreign',
    ],
    ['created by KCM without a policy', { ...CREATED_BY_KCM, data: {} }, desired, observed(), 'foreign'],
    [
      'created by KCM without a policy, and no policy is desired',
      { ...CREATED_BY_KCM, data: {} },
      desired,
      without(observed(), 'policy'),
      'foreign',
    ],
    [
      'referenced by the values, but without a policy',
      { ...BARE, data: {} },
      desired,
      named(desired.hash),
      'foreign',
    ],
  ];
  test.each(rows)('%s', (_case, parts, content, given, expected) =>
    expect(determineOwnership(configMap(content, parts), given)).toBe(expected),
  );
  test("a ConfigMap created by KCM is treated as someone else's if it has an extra binary key", () => {
    const found = { ...configMap(desired, CREATED_BY_KCM), extraBinaryKeys: ['more'] };
    expect(determineOwnership(found, named(desired.hash))).toBe('foreign');
  });
});

test('holdsExactly is true only if the content matches exactly and there are no extra keys', () => {
  const right = configMap(desired);
  expect(hasExactContent(right, desired.sha256)).toBe(true);
  expect(hasExactContent(right, other.sha256)).toBe(false);
  expect(hasExactContent({ ...right, extraKeys: ['x'] }, desired.sha256)).toBe(false);
  expect(hasExactContent({ ...right, extraBinaryKeys: ['x'] }, desired.sha256)).toBe(false);
});

describe('hasDesiredMetadata', () => {
  const owner = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'hr-uid' };
  const check = (parts: ConfigMapParts) =>
    hasDesiredMetadata(observed({ configMap: configMap(desired, parts) }), desired.sha256);

  test('hasDesiredMetadata is true when all metadata is up to date', () => expect(check({})).toBe(true));
  test('a second owner reference is optional if a HelmRelease owns the ConfigMap, but is not allowed if a Cluster owns it', () => {
    const second = buildSecondOwner(observed().deployment);
    expect(check({ metadata: { ownerReferences: [owner] } })).toBe(true);
    expect(check({ metadata: { ownerReferences: [owner, second] } })).toBe(true);
    const cluster = { apiVersion: 'cluster.x-k8s.io/v1beta2', kind: 'Cluster', name: 'c', uid: 'capi-uid' };
    const capiCluster = readCapiCluster({
      ...cluster,
      metadata: {
        name: 'c',
        namespace: 'ns',
        uid: cluster.uid,
        labels: { 'helm.toolkit.fluxcd.io/name': 'c' },
      },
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
    ['a different ClusterDeployment', OTHER_DEPLOYMENT],
    ['a different digest', { annotations: { 'auditpolicy.dev/sha256': other.sha256 } }],
    ['a released-at annotation', { annotations: { 'auditpolicy.dev/released-at': '2026-11-01T00:00:00Z' } }],
    ['no owner', { metadata: { ownerReferences: [] } }],
    ['a deleted owner', { metadata: { ownerReferences: [{ ...owner, uid: 'old' }] } }],
    ['an owner with a different name', { metadata: { ownerReferences: [{ ...owner, name: 'd' }] } }],
    [
      'an owner without an API version',
      { metadata: { ownerReferences: [{ ...owner, apiVersion: 'helm.toolkit.fluxcd.io/v9' }] } },
    ],
    ['a controlling owner', { metadata: { ownerReferences: [{ ...owner, controller: true }] } }],
    [
      'an owner with blockOwnerDeletion',
      { metadata: { ownerReferences: [{ ...owner, blockOwnerDeletion: true }] } },
    ],
    ['an additional stale owner', { metadata: { ownerReferences: [owner, { ...owner, uid: 'old' }] } }],
  ])('%s', (_case, parts) => expect(check(parts)).toBe(false));
});

describe('isDelivered', () => {
  const right = observed({ target: delivered(desired.hash), configMap: configMap(desired) });
  test('isDelivered is true if both the ConfigMap and the HelmRelease values have the desired policy', () =>
    expect(isDelivered(right)).toBe(true));
  test.each<[string, Observed]>([
    ['no ConfigMap', without(right, 'configMap')],
    ['no policy', without(right, 'policy')],
    ['different values', { ...right, target: delivered(other.hash) }],
    ['different content', { ...right, configMap: configMap(other) }],
    ['a different desired policy', { ...right, policy: policy([{ level: 'Request' }]) }],
    ['an invalid desired policy', { ...right, policy: policy([]) }],
  ])('isDelivered is false with %s', (_case, given) => expect(isDelivered(given)).toBe(false));
});
