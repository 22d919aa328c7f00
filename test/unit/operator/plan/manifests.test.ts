import {
  buildRecordPatch,
  buildConfigMap,
  buildConfigMapPatch,
  buildConfigMapReset,
  buildHaltPatch,
  buildPolicyRefApply,
  buildEmptyApply,
  buildPolicyRefRemoval,
  buildReleasedPatch,
  buildRevision,
  buildFinalizerRemoval,
} from '../../../../src/operator/plan/manifests.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import { accepted, configMap, delivered, deployment, NOW, policy } from './fixtures.ts';

/** The tests compare the whole body of each write, because these bytes are the contract with Flux, k0rdent and the user. */

const content = accepted(policy());
const { yaml, sha256, hash } = content;
const owner = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'hr-uid' };
const second = {
  apiVersion: 'k0rdent.mirantis.com/v1beta1',
  kind: 'ClusterDeployment',
  name: 'c',
  uid: 'cd-uid',
  controller: false,
};
const labels = { 'app.kubernetes.io/managed-by': 'audit-policy-operator' };
const annotations = {
  'auditpolicy.dev/cluster-deployment-uid': 'cd-uid',
  'auditpolicy.dev/policy': 'p',
  'auditpolicy.dev/sha256': sha256,
};
const wanted = { yaml, sha256, owner, policy: 'p', changes: [] };

describe('the ConfigMap', () => {
  test('a new ConfigMap', () =>
    expect(buildConfigMap(deployment(), wanted)).toStrictEqual({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: {
        name: 'c-audit-policy',
        namespace: 'ns',
        labels,
        annotations,
        ownerReferences: [owner, second],
      },
      data: { policy: yaml },
    }));

  test('a ConfigMap from files has no uids', () => {
    const { metadata } = buildConfigMap(
      { ...deployment(), uid: '' },
      { yaml, sha256, owner: { ...owner, uid: '' }, changes: [] },
    ) as {
      metadata: object;
    };
    expect(metadata).toStrictEqual({
      name: 'c-audit-policy',
      namespace: 'ns',
      labels,
      annotations: { 'auditpolicy.dev/sha256': sha256 },
    });
  });

  const patched = {
    resourceVersion: '30',
    labels,
    annotations: {
      ...annotations,
      'auditpolicy.dev/released-at': null,
      'auditpolicy.dev/reverted': null,
      'auditpolicy.dev/done': null,
      'auditpolicy.dev/verified': null,
      'auditpolicy.dev/release': null,
    },
    ownerReferences: [owner, second],
  };
  test.each([
    ['only its metadata are wrong', configMap(content), {}],
    ['other bytes', configMap(content, { data: { policy: 'x' } }), { data: { policy: yaml } }],
    [
      'a key of another',
      configMap(content, { data: { policy: yaml, b: 'x' } }),
      { data: { policy: yaml, b: null } },
    ],
    ['no data', configMap(content, { data: {} }), { data: { policy: yaml } }],
  ])('patched: %s', (_case, found, rest) =>
    expect(buildConfigMapPatch(found, deployment(), wanted)).toStrictEqual({
      metadata: patched,
      ...rest,
    }),
  );
  test('patched: binary keys of another writer are removed', () => {
    const found = { ...configMap(content), extraBinaryKeys: ['a', 'b'] };
    expect(buildConfigMapPatch(found, deployment(), wanted)).toStrictEqual({
      metadata: patched,
      binaryData: null,
    });
  });

  test('patched: owners from other writers stay, and an outdated owner of the operator is removed', () => {
    const theirs = { apiVersion: 'v1', kind: 'Secret', name: 's', uid: 'x', controller: true };
    const found = configMap(content, { metadata: { ownerReferences: [{ ...owner, uid: 'old' }, theirs] } });
    expect(buildConfigMapPatch(found, deployment(), wanted)).toStrictEqual({
      metadata: { ...patched, ownerReferences: [theirs, owner, second] },
    });
  });

  describe('the ClusterDeployment as the second owner', () => {
    const cluster = { apiVersion: 'cluster.x-k8s.io/v1beta2', kind: 'Cluster', name: 'c', uid: 'capi-uid' };
    const plain = { apiVersion: second.apiVersion, kind: second.kind, name: 'c', uid: 'cd-uid' };
    const controlling = { ...plain, controller: true, blockOwnerDeletion: true };
    test.each([
      ['is not added twice', [owner, second], owner, [owner, second]],
      [
        'gets the uid of a recreated ClusterDeployment',
        [owner, { ...second, uid: 'old' }],
        owner,
        [owner, second],
      ],
      ['is removed when a Cluster becomes the owner', [owner, second], cluster, [cluster]],
      ["is not added beside KCM's reference", [controlling], owner, [controlling, owner]],
      ["does not replace KCM's plain reference", [plain], owner, [plain, owner]],
      ["leaves KCM's reference when a Cluster becomes the owner", [plain, owner], cluster, [plain, cluster]],
    ])('%s', (_case, ownerReferences, desired, expected) => {
      const found = configMap(content, { metadata: { ownerReferences } });
      const write = { ...wanted, owner: desired };
      expect(buildConfigMapPatch(found, deployment(), write)).toHaveProperty(
        'metadata.ownerReferences',
        expected,
      );
      expect(buildConfigMapReset(found, deployment(), write)).toContainEqual({
        op: 'add',
        path: '/metadata/ownerReferences',
        value: expected,
      });
    });
  });

  test('patched: the count of reverts is written', () => {
    const reverts = { helmReleaseUid: 'hr-uid', count: 2 };
    expect(buildConfigMapPatch(configMap(content), deployment(), { ...wanted, reverts })).toMatchObject({
      metadata: { annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' } },
    });
  });

  test('created: the count of reverts is written', () => {
    const reverts = { helmReleaseUid: 'hr-uid', count: 2 };
    expect(buildConfigMap(deployment(), { ...wanted, reverts })).toMatchObject({
      metadata: { annotations: { 'auditpolicy.dev/reverted': 'hr-uid/2' } },
    });
  });

  test('reset: labels, annotations, owners and data of other writers are removed', () => {
    const found = { ...configMap(content), extraBinaryKeys: ['x'] };
    const reset = [
      { op: 'replace', path: '/metadata/resourceVersion', value: '30' },
      { op: 'add', path: '/metadata/labels', value: labels },
      { op: 'add', path: '/metadata/annotations', value: annotations },
      { op: 'add', path: '/metadata/ownerReferences', value: [owner, second] },
      { op: 'add', path: '/data', value: { policy: yaml } },
    ];
    expect(buildConfigMapReset(configMap(content), deployment(), wanted)).toStrictEqual(reset);
    expect(buildConfigMapReset(found, deployment(), wanted)).toStrictEqual([
      ...reset,
      { op: 'remove', path: '/binaryData' },
    ]);
    const reverts = { helmReleaseUid: 'hr-uid', count: 2 };
    const counted = buildConfigMapReset(found, deployment(), { ...wanted, reverts });
    expect(counted).toContainEqual({
      op: 'add',
      path: '/metadata/annotations',
      value: { ...annotations, 'auditpolicy.dev/reverted': 'hr-uid/2' },
    });
  });

  test('finalizers are removed only from the ConfigMap that was read', () =>
    expect(buildFinalizerRemoval(configMap(content))).toStrictEqual({
      metadata: { uid: configMap(content).uid, finalizers: null },
    }));

  test('released: the ConfigMap gets the release time, its ClusterDeployment and the state before', () =>
    expect(
      buildReleasedPatch(configMap(content), deployment(), {
        releasedAt: '2026-11-01T12:00:00Z',
        stateBefore: 'healthy',
        changes: [{ hash: 'none', state: 'rolling', sinceMs: NOW }],
      }),
    ).toStrictEqual({
      metadata: {
        resourceVersion: '30',
        labels,
        annotations: {
          'auditpolicy.dev/cluster-deployment-uid': 'cd-uid',
          'auditpolicy.dev/released-at': '2026-11-01T12:00:00Z',
          'auditpolicy.dev/well': 'true',
          'auditpolicy.dev/done': null,
          'auditpolicy.dev/verified': null,
          'auditpolicy.dev/release': null,
          'auditpolicy.dev/changes': 'none/rolling/2026-11-01T12:00:00Z',
        },
      },
    }));

  test('a finished change is in the list of changes, and in the annotation for version 0.1.0', () =>
    expect(
      buildRecordPatch(configMap(content), {
        isVerified: true,
        changes: [
          { hash, state: 'done', sinceMs: NOW },
          { hash: 'none', state: 'applied', sinceMs: NOW - 60_000 },
        ],
      }),
    ).toStrictEqual({
      metadata: {
        uid: 'cm-uid',
        resourceVersion: '30',
        annotations: {
          'auditpolicy.dev/done': `${hash}/2026-11-01T12:00:00.000Z`,
          'auditpolicy.dev/verified': hash,
          'auditpolicy.dev/release': '0',
          'auditpolicy.dev/changes': `${hash}/done/2026-11-01T12:00:00Z none/applied/2026-11-01T11:59:00Z`,
        },
      },
    }));
});

describe('a halt on the kept revision', () => {
  const revision = readStoredRevision({
    metadata: { name: `audit-policy-${sha256}`, uid: 'r', resourceVersion: '7' },
  });
  const recorded = (error: string, cluster = 'c') =>
    readStoredRevision(buildHaltPatch(revision, { namespace: 'ns', cluster, error, sinceMs: NOW })).halt;

  test('is read as it was recorded', () =>
    expect(recorded('late')).toMatchObject({ cluster: 'c', error: 'late', sinceMs: NOW }));
  test('is short enough for version 0.1.0, which reads 256 characters', () => {
    const patch = buildHaltPatch(revision, {
      namespace: 'ns',
      cluster: 'c'.repeat(200),
      error: 'x'.repeat(200),
      sinceMs: NOW,
    });
    expect(patch).toMatchObject({
      metadata: { annotations: { 'auditpolicy.dev/broke': expect.stringMatching(/^.{256}$/) as string } },
    });
  });
  test('is replaced by the time of its end', () => {
    const read = readStoredRevision(buildHaltPatch(revision, undefined, NOW));
    expect(read).toMatchObject({ haltEndedMs: NOW });
    expect(read).not.toHaveProperty('halt');
  });
  test('is removed completely otherwise', () =>
    expect(buildHaltPatch(revision)).toStrictEqual({
      metadata: {
        uid: 'r',
        resourceVersion: '7',
        annotations: { 'auditpolicy.dev/broke': null, 'auditpolicy.dev/broke-at': null },
      },
    }));
});

describe('the reference in the HelmRelease', () => {
  const identity = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease' };
  const metadata = { name: 'c', namespace: 'ns', uid: 'hr-uid' };
  const release = delivered(hash);

  test('set: three keys and the uid, nothing else', () =>
    expect(buildPolicyRefApply(release, hash)).toStrictEqual({
      ...identity,
      metadata,
      spec: { values: { audit: { policyRef: { name: 'c-audit-policy', key: 'policy', hash } } } },
    }));
  test('set: can require the version that was read', () =>
    expect(buildPolicyRefApply(release, hash, '20')).toMatchObject({
      metadata: { ...metadata, resourceVersion: '20' },
    }));
  test('from files: has no uid', () =>
    expect(buildEmptyApply({ ...release, uid: '' })).toStrictEqual({
      ...identity,
      metadata: { name: 'c', namespace: 'ns' },
    }));
  test('released: names no key', () =>
    expect(buildEmptyApply(release)).toStrictEqual({ ...identity, metadata }));
  test('removed from another writer: only in the version that was read', () =>
    expect(buildPolicyRefRemoval(release)).toStrictEqual([
      { op: 'test', path: '/metadata/uid', value: 'hr-uid' },
      { op: 'test', path: '/metadata/resourceVersion', value: '20' },
      { op: 'remove', path: '/spec/values/audit/policyRef' },
    ]));
});

test('the kept revision has the digest in its name, the short hash as a label and no owner', () =>
  expect(buildRevision('ns', sha256, yaml)).toStrictEqual({
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name: `audit-policy-${sha256}`,
      namespace: 'ns',
      labels: { ...labels, 'auditpolicy.dev/hash': hash },
    },
    data: { policy: yaml },
    revision: 1,
  }));
