import { ApiError, type Api, type KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, releaseManifest } from '../../support/fleet.ts';
import { OPERATOR_NAME, OPERATOR_NAMESPACE } from '../../support/install-rbac.ts';
import {
  configMaps,
  controllerRevisions,
  helmReleases,
  roleBindings,
  roles,
  secrets,
} from '../../support/kinds.ts';
import { createToken } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';

/** Tests which requests the admission policy allows and denies for the operator's own token. */
let s: Scenario;
let thief: Api;
beforeAll(async () => {
  s = await Scenario.start('admission-policy');
  thief = s.api.as(await createToken(s.api, OPERATOR_NAMESPACE, OPERATOR_NAME));
  await s.fleet.createPolicy('metadata', METADATA_RULES);
  await s.deliver('c', 'metadata', {
    audit: { logMaxAge: 7 },
    replicas: 3,
    nested: { list: [1, { a: 'b' }] },
  });
  await s.operator.stop();
});
afterAll(async () => {
  thief.close();
  await s.stop();
});

const OURS = { 'app.kubernetes.io/managed-by': 'audit-policy-operator' };
const configMap = (name: string, labels: object = OURS) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, labels },
  data: { policy: 'x' },
});
const revision = (name: string, labels: object = OURS) => ({
  apiVersion: 'apps/v1',
  kind: 'ControllerRevision',
  metadata: { name, labels },
  data: { policy: 'x' },
  revision: 1,
});

async function expectDenied(request: Promise<unknown>, message: string): Promise<void> {
  const error: unknown = await request.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(ApiError);
  expect(error).toMatchObject({ status: 403, reason: 'Forbidden' });
  expect(String(error)).toMatch(/ValidatingAdmissionPolicy 'audit-policy-operator-\w+'/);
  expect(String(error)).toContain(message);
}

test.each([
  ['another', 'kubernetes.io/tls'],
  [`${OPERATOR_NAME}-webhook-tls`, 'Opaque'],
  [`${OPERATOR_NAME}-webhook-tls`, 'kubernetes.io/service-account-token'],
])('the operator may not create Secret %s with type %s', async (name, type) => {
  const metadata = { name, labels: OURS, annotations: { 'kubernetes.io/service-account.name': 'default' } };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata, type, data: { 'tls.crt': '', 'tls.key': '' } };
  await expectDenied(thief.create(secrets(OPERATOR_NAMESPACE), secret), 'only the TLS Secret');
});

describe.each([
  [
    'ConfigMap',
    configMaps,
    configMap,
    'a-audit-policy',
    ['audit-policy', 'a-audit-policy-2', 'kube-root-ca.crt'],
  ],
  [
    'ControllerRevision',
    controllerRevisions,
    revision,
    'audit-policy-a',
    ['web-audit-policy-0', 'audit-policy', 'web-5b9c7d'],
  ],
] as const)('a %s', (kind, path, manifest, own, others) => {
  const collection = () => path(s.namespace);

  test(`the operator may write and delete ${own} if it has the operator's label`, async () => {
    await thief.create(collection(), manifest(own));
    await s.api.mergePatch(path(s.namespace, own), { metadata: { annotations: { theirs: 'stays' } } });
    if (kind === 'ConfigMap') await thief.mergePatch(path(s.namespace, own), { data: { policy: 'y' } });
    await thief.delete(path(s.namespace, own));
    expect(await s.api.find(path(s.namespace, own))).toBeUndefined();
  });

  test.each([...others])("the operator may not create %s, even with the operator's label", async (name) => {
    await expectDenied(thief.create(collection(), manifest(name)), 'may write only ConfigMaps named');
    expect(await s.api.find(path(s.namespace, name))).toBeUndefined();
  });

  test.each([...others])(
    "the operator may not delete someone else's object %s, even if that object has the operator's label",
    async (name) => {
      await s.api.create(collection(), manifest(name));
      await expectDenied(thief.delete(path(s.namespace, name)), 'may write only ConfigMaps named');
      expect(await s.api.find(path(s.namespace, name))).toBeDefined();
    },
  );

  test("the operator may not create an object that is missing the operator's label", async () => {
    await expectDenied(
      thief.create(collection(), manifest(own, {})),
      'may write only objects with the label',
    );
    await expectDenied(
      thief.create(collection(), manifest(own, { 'app.kubernetes.io/managed-by': 'Helm' })),
      'may write only objects with the label',
    );
  });

  test("the operator may not delete an object that is missing the operator's label", async () => {
    await s.api.create(collection(), manifest(own, {}));
    await expectDenied(thief.delete(path(s.namespace, own)), 'may write only objects with the label');
    await s.api.delete(path(s.namespace, own));
  });
});

describe('updating a ConfigMap', () => {
  const path = (name: string) => configMaps(s.namespace, name);

  test('the operator may not update a ConfigMap outside its naming scheme', async () => {
    await s.api.create(configMaps(s.namespace), configMap('settings'));
    await expectDenied(
      thief.mergePatch(path('settings'), { data: { policy: 'y' } }),
      'may write only ConfigMaps named',
    );
  });

  test('the operator may add its label to a ConfigMap, but may not omit or remove the label', async () => {
    await s.api.create(configMaps(s.namespace), configMap('b-audit-policy', {}));
    await expectDenied(
      thief.mergePatch(path('b-audit-policy'), { data: { policy: 'y' } }),
      'may write only objects with the label',
    );
    await thief.mergePatch(path('b-audit-policy'), { metadata: { labels: OURS } });
    await expectDenied(
      thief.mergePatch(path('b-audit-policy'), { metadata: { labels: null } }),
      'may write only objects with the label',
    );
  });

  test("other users may change a ConfigMap that does not have the operator's label", async () => {
    await s.api.create(configMaps(s.namespace), configMap('theirs', {}));
    const after = await s.api.mergePatch(path('theirs'), { data: { policy: 'y' } });
    expect(after.data).toEqual({ policy: 'y' });
    await s.api.delete(path('theirs'));
  });
});

describe('a HelmRelease', () => {
  const path = (name = 'c') => helmReleases(s.namespace, name);
  const VALUES = 'only audit.policyRef in the values of a HelmRelease';
  const SPEC = 'only spec.values.audit.policyRef in the spec of a HelmRelease';
  const AUDIT = 'only policyRef in the audit values of a HelmRelease';
  const METADATA = 'may not change the metadata';

  test.each<[string, object, string]>([
    ['a label', { metadata: { labels: { a: 'b' } } }, METADATA],
    ['the annotations', { metadata: { annotations: { a: 'b' } } }, METADATA],
    ['a finalizer', { metadata: { finalizers: ['example.com/keep'] } }, METADATA],
    [
      'an owner',
      { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'x', uid: 'x' }] } },
      METADATA,
    ],
    ['suspend', { spec: { suspend: true } }, SPEC],
    ['the chart', { spec: { chartRef: { name: 'evil' } } }, SPEC],
    ['the interval', { spec: { interval: '1s' } }, SPEC],
    ['the ServiceAccount', { spec: { serviceAccountName: 'cluster-admin' } }, SPEC],
    ['the target cluster', { spec: { kubeConfig: { secretRef: { name: 'x' } } } }, SPEC],
    ['post-renderers', { spec: { postRenderers: [] } }, SPEC],
    ['valuesFrom', { spec: { valuesFrom: [{ kind: 'Secret', name: 'x' }] } }, SPEC],
    ['a value', { spec: { values: { replicas: 0 } } }, VALUES],
    ['the values by adding a key', { spec: { values: { image: 'evil' } } }, VALUES],
    ['the values by removing a key', { spec: { values: { replicas: null } } }, VALUES],
    ['a nested value', { spec: { values: { nested: { list: [1, { a: 'c' }] } } } }, VALUES],
    ['the values to null', { spec: { values: null } }, VALUES],
    ['an audit value', { spec: { values: { audit: { logMaxAge: 0 } } } }, AUDIT],
    ['the audit values by adding a key', { spec: { values: { audit: { enabled: false } } } }, AUDIT],
    ['the audit values by removing a key', { spec: { values: { audit: { logMaxAge: null } } } }, AUDIT],
    ['the audit values to null', { spec: { values: { audit: null } } }, AUDIT],
    [
      "the reference to another cluster's ConfigMap",
      { spec: { values: { audit: { policyRef: { name: 'd-audit-policy' } } } } },
      '"<name>-audit-policy"',
    ],
    [
      'the reference and a value',
      { spec: { values: { replicas: 0, audit: { policyRef: { hash: '00000000' } } } } },
      VALUES,
    ],
  ])('the operator is denied a patch that changes %s', async (_, patch, message) => {
    const before = await s.api.get(path());
    await expectDenied(thief.mergePatch(path(), patch), message);
    expect((await s.api.get(path())).metadata.resourceVersion).toBe(before.metadata.resourceVersion);
  });

  const policyRef = { name: 'c-audit-policy', key: 'policy', hash: '61d03756' };
  const apply = (name: string, values: object): Promise<KubeObject> =>
    thief.apply(
      path(name),
      { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name }, spec: { values } },
      { fieldManager: 'audit-policy-operator' },
    );

  test('the operator may set and remove the policy reference, even if values are missing, null or empty', async () => {
    await apply('c', { audit: { policyRef } });
    const empty: [string, object][] = [
      ['no-values', {}],
      ['empty-values', { values: {} }],
      ['null-values', { values: null }],
      ['null-audit', { values: { audit: null, other: 1 } }],
      ['empty-audit', { values: { audit: {} } }],
    ];
    for (const [name, spec] of empty) {
      await s.fleet.createRelease(name, undefined, spec as Record<string, unknown>);
      const reference = { ...policyRef, name: `${name}-audit-policy` };
      await thief.mergePatch(path(name), { spec: { values: { audit: { policyRef: reference } } } });
      const after = await thief.jsonPatch(path(name), [
        { op: 'remove', path: '/spec/values/audit/policyRef' },
      ]);
      expect(after.spec?.values).toMatchObject({ audit: {} });
    }
  });

  test('the operator may clear the policy reference with an empty apply or a JSON patch', async () => {
    await apply('c', { audit: { policyRef } });
    await apply('c', {});
    await s.api.mergePatch(path(), { spec: { values: { audit: { policyRef } } } });
    await thief.jsonPatch(path(), [{ op: 'remove', path: '/spec/values/audit/policyRef' }]);
    expect((await s.fleet.release('c')).spec?.values).toEqual({
      audit: { logMaxAge: 7 },
      replicas: 3,
      nested: { list: [1, { a: 'b' }] },
    });
  });

  test('the operator may neither create nor delete a HelmRelease, even if RBAC allows both', async () => {
    const metadata = { name: 'more-permissions' };
    await s.api.create(roles(s.namespace), {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata,
      rules: [
        {
          apiGroups: ['helm.toolkit.fluxcd.io'],
          resources: ['helmreleases'],
          verbs: ['create', 'delete'],
        },
      ],
    });
    await s.api.create(roleBindings(s.namespace), {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'more-permissions' },
      subjects: [{ kind: 'ServiceAccount', name: OPERATOR_NAME, namespace: OPERATOR_NAMESPACE }],
    });
    await eventually(() => expectDenied(thief.delete(path()), 'neither create nor delete'));
    await expectDenied(
      thief.create(helmReleases(s.namespace), releaseManifest('new')),
      'neither create nor delete',
    );
  });
});
