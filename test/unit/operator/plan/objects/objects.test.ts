import { readClusterAuditPolicy } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import {
  LAST_WAVE,
  readClusterDeployment,
} from '../../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readPolicyConfigMap } from '../../../../../src/operator/plan/objects/config-map.ts';
import { readHelmRelease } from '../../../../../src/operator/plan/objects/helm-release.ts';
import {
  readPolicyRefOwners,
  readValuesWriter,
} from '../../../../../src/operator/plan/objects/managed-fields.ts';
import { readStoredRevision } from '../../../../../src/operator/plan/objects/revision.ts';
import {
  HELM_RELEASE_TERMS,
  KCM_RELEASE_TERMS,
} from '../../../../../src/operator/plan/objects/target-terms.ts';

const META = { name: 'n', namespace: 'ns', uid: 'u', resourceVersion: '7', generation: 3 };
const PARSED_META = { key: 'ns/n', ...META, deleting: false };
const EMPTY_META = {
  key: '/',
  name: '',
  namespace: '',
  uid: '',
  resourceVersion: '',
  generation: 0,
  deleting: false,
};
const EMPTY_INPUTS: [string, unknown][] = [
  ['an empty object', {}],
  ['null', null],
  ['text', 'x'],
  ['wrong types everywhere', { metadata: { name: 1, generation: 'x' }, spec: [], status: 7, data: [1] }],
];

describe('a ClusterDeployment', () => {
  const condition = { type: 'ClusterAuditPolicyReady', status: 'True', reason: 'r', message: 'm' };

  test('all known ClusterDeployment fields are parsed', () => {
    const raw = {
      metadata: {
        ...META,
        deletionTimestamp: '2026-11-01T00:00:00Z',
        annotations: { 'auditpolicy.dev/paused': 'true', 'auditpolicy.dev/kubernetes-version': '1.34' },
      },
      spec: { auditPolicy: 'p', dryRun: true, config: { controlPlaneNumber: 3 } },
      status: { region: 'eu', k8sVersion: 'v1.35.1', conditions: [{ type: 'Ready' }, condition] },
    };
    expect(readClusterDeployment(raw)).toStrictEqual({
      ...PARSED_META,
      deleting: true,
      auditPolicy: 'p',
      paused: true,
      dryRun: true,
      isDraft: true,
      region: 'eu',
      statusVersion: 'v1.35.1',
      annotatedVersion: '1.34',
      controlPlaneNumber: 3,
      wave: 0,
      condition: { ...condition, lastTransitionTime: '' },
      conditionIndex: 1,
      conditionCount: 2,
    });
  });

  const NONE = { paused: false, dryRun: false, wave: 0, conditionIndex: -1, conditionCount: 0 };
  test.each(EMPTY_INPUTS)('%s', (_case, raw) =>
    expect(readClusterDeployment(raw)).toStrictEqual({ ...EMPTY_META, ...NONE }),
  );
  test('parsing a ClusterDeployment ignores empty strings, and requires paused and dryRun to be exactly true', () => {
    const raw = {
      metadata: {
        annotations: { 'auditpolicy.dev/paused': 'yes', 'auditpolicy.dev/kubernetes-version': '' },
      },
      spec: { auditPolicy: '', dryRun: 'true' },
      status: { region: '', k8sVersion: '' },
    };
    expect(readClusterDeployment(raw)).toStrictEqual({ ...EMPTY_META, ...NONE });
  });
});

test.each([
  ['-3', -3],
  ['2', 2],
  ['1.5', LAST_WAVE],
  ['canary', LAST_WAVE],
  ['10000000', LAST_WAVE],
])('wave "%s" is parsed as %d', (wave, expected) =>
  expect(readClusterDeployment({ metadata: { annotations: { 'auditpolicy.dev/wave': wave } } }).wave).toBe(
    expected,
  ),
);

describe('a policy ConfigMap', () => {
  const SHA256_OF_X = '2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881';

  test('all known fields of a policy ConfigMap are parsed', () => {
    const owner = { apiVersion: 'v2', kind: 'HelmRelease', name: 'c', uid: 'o' };
    const raw = {
      metadata: {
        ...META,
        labels: {
          'app.kubernetes.io/managed-by': 'audit-policy-operator',
          'k0rdent.mirantis.com/managed': 'true',
        },
        annotations: {
          'auditpolicy.dev/cluster-deployment-uid': 'd',
          'auditpolicy.dev/sha256': 's',
          'auditpolicy.dev/released-at': 't',
          'auditpolicy.dev/reverted': 'a/b/12',
          'auditpolicy.dev/policy': 'p',
          'auditpolicy.dev/helmrelease-before': 'a/b/7',
          'auditpolicy.dev/changes':
            'da099788/notConsumed/2026-01-01T00:00:00Z x/done/y da099788/odd/2026-01-01T00:00:00Z',
        },
        ownerReferences: [{ ...owner, controller: true }, 'x', {}],
        finalizers: ['example.com/keep'],
      },
      immutable: true,
      data: { policy: 'x', other: 'y' },
      binaryData: { policy: 'eA==', more: 'eA==' },
    };
    expect(readPolicyConfigMap(raw)).toStrictEqual({
      ...PARSED_META,
      labelled: true,
      managedByKcm: true,
      deploymentUid: 'd',
      annotatedSha256: 's',
      releasedAt: 't',
      reverts: { targetUid: 'a/b', count: 12 },
      policy: 'p',
      before: { uid: 'a/b', generation: 7 },
      changes: [{ hash: 'da099788', phase: 'notConsumed', sinceMs: Date.UTC(2026, 0, 1) }],
      owners: [
        { ...owner, raw: { ...owner, controller: true } },
        { apiVersion: '', kind: '', name: '', uid: '', raw: {} },
      ],
      sha256: SHA256_OF_X,
      extraKeys: ['other'],
      extraBinaryKeys: ['policy', 'more'],
      immutable: true,
      hasFinalizers: true,
    });
  });

  const NONE = {
    labelled: false,
    managedByKcm: false,
    changes: [],
    owners: [],
    extraKeys: [],
    extraBinaryKeys: [],
    immutable: false,
    hasFinalizers: false,
  };
  test.each(EMPTY_INPUTS)('%s', (_case, raw) =>
    expect(readPolicyConfigMap(raw)).toStrictEqual({ ...EMPTY_META, ...NONE }),
  );
  test('parsing a ConfigMap ignores unrelated labels and empty annotations, but keeps an empty policy', () => {
    const raw = {
      metadata: {
        labels: { 'app.kubernetes.io/managed-by': 'Helm', 'k0rdent.mirantis.com/managed': 'false' },
        annotations: {
          'auditpolicy.dev/cluster-deployment-uid': '',
          'auditpolicy.dev/sha256': '',
          'auditpolicy.dev/released-at': '',
        },
      },
      immutable: 'true',
      data: { policy: '' },
    };
    expect(readPolicyConfigMap(raw)).toStrictEqual({
      ...EMPTY_META,
      ...NONE,
      sha256: 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
    });
  });
});

test.each(['', 'a', 'a/', '/1', 'a/x', 'a/12345', 'a/1 '])('ignores an invalid revert count: %j', (text) => {
  const read = readPolicyConfigMap({ metadata: { annotations: { 'auditpolicy.dev/reverted': text } } });
  expect(read).not.toHaveProperty('reverts');
});

test.each(['', 'a', 'a/', '/1', 'a/x', 'a/1 '])(
  'an invalid helmrelease-before annotation is ignored: %j',
  (text) => {
    const read = readPolicyConfigMap({
      metadata: { annotations: { 'auditpolicy.dev/helmrelease-before': text } },
    });
    expect(read).not.toHaveProperty('before');
  },
);

describe('a HelmRelease', () => {
  test('all known HelmRelease fields are parsed', () => {
    const policyRef = { name: 'c-audit-policy', key: 'policy', hash: 'h', more: 1 };
    const raw = {
      metadata: { ...META, labels: { 'k0rdent.mirantis.com/managed': 'true' } },
      spec: { suspend: true, values: { controlPlaneNumber: 5, audit: { policyRef } } },
      status: { lastAttemptedGeneration: 2, history: [{ version: 4, configDigest: 'sha256:a' }] },
    };
    expect(readHelmRelease(raw)).toStrictEqual({
      ...PARSED_META,
      policyRef: { name: 'c-audit-policy', key: 'policy', hash: 'h', isComplete: false },
      policyRefOwners: [],
      settled: false,
      attemptedGeneration: 2,
      installed: true,
      terms: KCM_RELEASE_TERMS,
      flux: {
        managedByKcm: true,
        suspended: true,
        emptyContainers: [],
        controlPlaneNumber: 5,
        newest: { version: 4, digest: 'sha256:a', isAttempt: false },
      },
    });
  });

  test('only the valid fields of an incomplete or partly invalid policy reference are kept', () => {
    const read = (policyRef: unknown) =>
      readHelmRelease({ spec: { values: { audit: { policyRef } } } }).policyRef;
    expect(read({ name: 'n', key: 1 })).toStrictEqual({ name: 'n', isComplete: false });
    expect(read({})).toStrictEqual({ isComplete: false });
    expect(read({ name: 'n', key: 'k', hash: 'h' })).toHaveProperty('isComplete', true);
    expect(read('x')).toBeUndefined();
  });

  test.each(EMPTY_INPUTS.slice(0, 3))('%s', (_case, raw) =>
    expect(readHelmRelease(raw)).toStrictEqual({
      ...EMPTY_META,
      policyRefOwners: [],
      settled: false,
      attemptedGeneration: 0,
      installed: false,
      terms: HELM_RELEASE_TERMS,
      flux: {
        managedByKcm: false,
        suspended: false,
        emptyContainers: ['.spec.values', '.spec.values.audit'],
      },
    }),
  );

  test('a HelmRelease that is Stalled without a reason also counts as failed', () => {
    const status = { lastAttemptedGeneration: 0, conditions: [{ type: 'Stalled', status: 'True' }] };
    expect(readHelmRelease({ status }).failure).toBe('Stalled (no reason given)');
  });

  test("a failure includes Flux's message, even while Flux is retrying", () => {
    const failed = {
      type: 'Ready',
      status: 'False',
      reason: 'UpgradeFailed',
      message: 'timed out.\n\nLast Helm logs:',
    };
    const retry = { type: 'Reconciling', status: 'True', reason: 'ProgressingWithRetry' };
    const read = (...conditions: object[]) =>
      readHelmRelease({ status: { lastAttemptedGeneration: 0, conditions } });
    expect(read(failed)).toMatchObject({ failure: 'UpgradeFailed: timed out' });
    expect(read(failed)).not.toHaveProperty('isRetried');
    expect(read(failed, retry)).toMatchObject({ failure: 'UpgradeFailed: timed out', isRetried: true });
  });
});

describe('the field managers of the policy reference', () => {
  const ownedFields = (policyRef: unknown) => ({
    'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': policyRef } } },
  });
  const read = (...managedFields: unknown[]) => readPolicyRefOwners({ metadata: { managedFields } });
  const TIME = '2026-11-01T12:00:00Z';

  test('each field manager of the policy reference is listed with its operation, keys and time', () => {
    expect(
      read(
        {
          manager: 'a',
          operation: 'Apply',
          time: TIME,
          fieldsV1: ownedFields({ 'f:hash': {}, 'f:name': {}, '.': {} }),
        },
        { manager: 'b', operation: 'Update', time: TIME, fieldsV1: ownedFields({ 'f:key': {} }) },
      ),
    ).toStrictEqual([
      { manager: 'a', applies: true, keys: ['name', 'hash'], timeMs: Date.parse(TIME) },
      { manager: 'b', applies: false, keys: ['key'], timeMs: Date.parse(TIME) },
    ]);
  });

  test('a field manager that owns the whole map is treated as the owner of every key', () =>
    expect(read({ manager: 'a', time: TIME, fieldsV1: ownedFields({}) })[0]?.keys).toStrictEqual([
      'name',
      'key',
      'hash',
    ]));

  test('parsing managedFields ignores unrelated fields, the status subresource and malformed entries', () =>
    expect(
      read(
        { manager: 'a', fieldsV1: { 'f:spec': { 'f:values': { 'f:audit': { 'f:logPath': {} } } } } },
        { manager: 'b', subresource: 'status', fieldsV1: ownedFields({ 'f:hash': {} }) },
        { manager: 'c', fieldsV1: ownedFields('x') },
        'd',
      ),
    ).toStrictEqual([]));

  test('a missing manager name and time default to "" and 0', () =>
    expect(
      read(
        { fieldsV1: ownedFields({ 'f:hash': {} }) },
        { time: 'x', fieldsV1: ownedFields({ 'f:hash': {} }) },
      ),
    ).toStrictEqual([
      { manager: '', applies: false, keys: ['hash'], timeMs: 0 },
      { manager: '', applies: false, keys: ['hash'], timeMs: 0 },
    ]));
});

describe('the most recent field manager, other than the operator, to write the values', () => {
  const values = { 'f:spec': { 'f:values': { 'f:a': {} } } };
  const entry = (manager: string | undefined, day: number, more: object = {}) => ({
    manager,
    time: `2026-11-0${String(day)}T00:00:00Z`,
    fieldsV1: values,
    ...more,
  });
  test.each<[string, unknown[], string | undefined]>([
    ['nobody', [], undefined],
    ['the newest writer, in any position', [entry('a', 1), entry('b', 3), entry('c', 2)], 'b'],
    ['ignores the operator itself', [entry('a', 1), entry('audit-policy-operator', 2)], 'a'],
    ['ignores writers of the status', [entry('a', 1), entry('b', 2, { subresource: 'status' })], 'a'],
    ['ignores writers of other fields', [entry('a', 1), entry('b', 2, { fieldsV1: { 'f:spec': {} } })], 'a'],
    ['a manager without a name', [entry(undefined, 1)], ''],
  ])('%s', (_case, managedFields, expected) =>
    expect(readValuesWriter({ metadata: { managedFields } })).toBe(expected),
  );
});

describe('other objects', () => {
  test('a Cluster is linked to the ClusterDeployment in the same namespace through its Flux label', () => {
    const labels = { 'helm.toolkit.fluxcd.io/name': 'c' };
    expect(readCapiCluster({ apiVersion: 'v9', metadata: { ...META, labels } })).toStrictEqual({
      ...PARSED_META,
      apiVersion: 'v9',
      deploymentKey: 'ns/c',
      reportsNodes: false,
      nodes: {},
      conditions: {},
    });
    const elsewhere = { ...labels, 'helm.toolkit.fluxcd.io/namespace': 'other' };
    expect(readCapiCluster({ metadata: { ...META, labels: elsewhere } }).deploymentKey).toBe('');
    const here = { ...labels, 'helm.toolkit.fluxcd.io/namespace': 'ns' };
    expect(readCapiCluster({ metadata: { ...META, labels: here } }).deploymentKey).toBe('ns/c');
    expect(readCapiCluster({ metadata: META })).toStrictEqual({
      ...PARSED_META,
      apiVersion: '',
      deploymentKey: '',
      nodes: {},
      conditions: {},
      reportsNodes: false,
    });
  });

  test("parses a stored revision's digest from its name", () => {
    const sha256 = '0123456789abcdef'.repeat(4);
    const read = (name: string, creationTimestamp?: string) =>
      readStoredRevision({ metadata: { ...META, name, creationTimestamp } });
    expect(read(`audit-policy-${sha256}`, '2026-11-01T12:00:00Z')).toStrictEqual({
      ...PARSED_META,
      key: `ns/audit-policy-${sha256}`,
      name: `audit-policy-${sha256}`,
      sha256,
      createdMs: Date.parse('2026-11-01T12:00:00Z'),
    });
    for (const name of [`x-audit-policy-${sha256}`, `audit-policy-${sha256}0`, 'audit-policy-AB', 'other'])
      expect(read(name, 'x')).toMatchObject({ sha256: '', createdMs: 0 });
    expect(readStoredRevision({}).createdMs).toBe(0);
  });

  test('reads only the ClusterAuditPolicy status fields that are set', () => {
    const conditions = [
      {
        type: 'Ready',
        status: 'True',
        reason: 'r',
        message: 'm',
        lastTransitionTime: 't',
        observedGeneration: 1,
      },
    ];
    const status = { observedGeneration: 3, hash: 'h', sha256: 's', rules: 0, conditions };
    const annotations = { 'auditpolicy.dev/paused': 'true' };
    const read = readClusterAuditPolicy({ metadata: { ...META, annotations }, spec: { policy: {} }, status });
    expect(read).toMatchObject({ ...PARSED_META, paused: true });
    expect(read.status).toStrictEqual(status);
    const bare = readClusterAuditPolicy({ metadata: META, spec: { policy: { rules: [{ level: 'None' }] } } });
    expect(bare).toMatchObject({ paused: false, content: { accepted: { rules: 1 } } });
    expect(bare.status).toStrictEqual({ conditions: [] });
  });

  test('a ClusterAuditPolicy is decoded again only if its spec changes, regardless of its generation', () => {
    const read = (meta: object, level: string, before?: ReturnType<typeof readClusterAuditPolicy>) =>
      readClusterAuditPolicy(
        { metadata: { ...META, ...meta }, spec: { policy: { rules: [{ level }] } } },
        before,
      );
    const first = read({}, 'None');
    expect(read({ resourceVersion: '8' }, 'None', first).content).toBe(first.content);
    expect(read({ generation: 4 }, 'None', first).content).toBe(first.content);
    expect(read({}, 'Metadata', first).content.accepted?.policy.rules).toEqual([{ level: 'Metadata' }]);
  });
});
