import type { Api, KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies, configMaps } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { createTenantApi } from '../../support/tenant.ts';

/** A tenant who may write ConfigMaps in the clusters' namespace attacks the ConfigMap that holds the audit policy. */
let s: Scenario;
let tenant: Api;
beforeAll(async () => {
  s = await Scenario.start('attacks-config-map');
  tenant = await createTenantApi(s.api, s.namespace);
  await s.fleet.createPolicy('metadata', METADATA_RULES);
});
afterAll(async () => {
  tenant.close();
  await s.stop();
});

const METADATA = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n';
const METADATA_HASH = 'da099788';
const BLIND = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n';
const path = (cluster: string) => configMaps(s.namespace, `${cluster}-audit-policy`);

/** Checks everything that an attack could damage in the operator's ConfigMap, and returns the ConfigMap. */
async function expectIntact(cluster: string): Promise<KubeObject> {
  const release = await s.fleet.release(cluster);
  const deployment = await s.fleet.deployment(cluster);
  const found = await s.configMap(cluster);
  expect(found?.data).toEqual({ policy: METADATA });
  expect(found).not.toHaveProperty('binaryData');
  expect(found?.metadata.labels).toMatchObject({ 'app.kubernetes.io/managed-by': 'audit-policy-operator' });
  expect(found?.metadata.annotations).toMatchObject({
    'auditpolicy.dev/cluster-deployment-uid': deployment.metadata.uid,
    'auditpolicy.dev/sha256': expect.stringMatching(`^${METADATA_HASH}[0-9a-f]{56}$`) as string,
  });
  expect(found?.metadata.ownerReferences).toEqual([
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      name: cluster,
      uid: release.metadata.uid,
    },
    {
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterDeployment',
      name: cluster,
      uid: deployment.metadata.uid,
      controller: false,
    },
  ]);
  if (found === undefined) throw new Error('unreachable');
  return found;
}

/** Runs the attack, waits until the operator has repaired the ConfigMap, and returns it. Prints the time, which has no strict limit. */
async function expectRepaired(
  cluster: string,
  what: string,
  tamper: () => Promise<unknown>,
): Promise<KubeObject> {
  const generation = (await s.fleet.release(cluster)).metadata.generation;
  await tamper();
  const start = performance.now();
  const whole = await eventually(() => expectIntact(cluster), { intervalMs: 5 });
  process.stdout.write(`      ${what}: repaired after ${Math.round(performance.now() - start)} ms\n`);
  expect((await s.fleet.release(cluster)).metadata.generation).toBe(generation);
  expect(await s.hash(cluster)).toBe(METADATA_HASH);
  return whole;
}

describe('a ConfigMap that the operator does not own has the name that the operator needs', () => {
  const foreign = { policy: 'theirs', other: 'too' };

  async function createForeignConfigMap(cluster: string): Promise<KubeObject> {
    return await tenant.create(configMaps(s.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `${cluster}-audit-policy`, labels: { app: 'theirs' } },
      data: foreign,
    });
  }

  async function expectUntouched(cluster: string, before: KubeObject): Promise<void> {
    const after = await s.configMap(cluster);
    expect(after?.data).toEqual(foreign);
    expect(after?.metadata).toEqual(before.metadata);
  }

  test('the operator reports NameConflict before the first delivery, and never modifies the conflicting ConfigMap', async () => {
    const before = await createForeignConfigMap('first');
    await s.fleet.createRelease('first');
    await s.fleet.createDeployment('first', { auditPolicy: 'metadata' });
    await s.waitFor('first', 'False', 'NameConflict', '"first-audit-policy"');
    await expectUntouched('first', before);
    expect(await s.hash('first')).toBeUndefined();
    await s.restartOperator();
    await s.fleet.setReference('first', null);
    await s.waitForNoCondition('first');
    await s.settledWrites();
    await expectUntouched('first', before);
  });

  test('if someone reuses the name of a ConfigMap that the operator deleted, the operator reports NameConflict and leaves it unchanged', async () => {
    await s.restartOperator({ settings: { configMapRetentionMs: 1 } });
    await s.deliver('later', 'metadata');
    await s.fleet.setReference('later', null);
    await eventually(async () => expect(await s.configMap('later')).toBeUndefined());
    const before = await createForeignConfigMap('later');
    await s.fleet.setReference('later', 'metadata');
    await s.waitFor('later', 'False', 'NameConflict');
    await s.fleet.setReference('later', null);
    await s.waitForNoCondition('later');
    await s.settledWrites();
    await expectUntouched('later', before);
    await s.restartOperator();
  });
});

describe('the operator repairs its ConfigMap after a tenant edits it', () => {
  beforeAll(() => s.deliver('edited', 'metadata'));

  test.each<[string, object]>([
    ['changed content', { data: { policy: BLIND } }],
    ['content that differs by one byte', { data: { policy: `${METADATA} ` } }],
    ['removed content', { data: null }],
    ['an added key', { data: { 'policy-da099788.yaml': BLIND } }],
    ['added binary data', { binaryData: { extra: 'AAAA' } }],
    ['content that was moved to binaryData', { data: null, binaryData: { policy: 'AAAA' } }],
    ['a removed label', { metadata: { labels: { 'app.kubernetes.io/managed-by': null } } }],
    ['a changed label', { metadata: { labels: { 'app.kubernetes.io/managed-by': 'Helm' } } }],
    ['removed annotations', { metadata: { annotations: null } }],
    ['a changed digest', { metadata: { annotations: { 'auditpolicy.dev/sha256': '0'.repeat(64) } } }],
    ['a removed owner reference', { metadata: { ownerReferences: null } }],
    [
      'changed content with all metadata removed',
      { metadata: { labels: null, annotations: null, ownerReferences: null }, data: { policy: BLIND } },
    ],
    ['changed content that was made immutable', { data: { policy: BLIND }, immutable: true }],
  ])('the operator repairs %s', async (what, patch) => {
    await expectRepaired('edited', what, () => tenant.mergePatch(path('edited'), patch));
  });

  test.each<[string, object]>([
    ['another name', { name: 'nobody' }],
    ['another UID', { uid: '00000000-0000-0000-0000-000000000000' }],
    ['another API version', { apiVersion: 'helm.toolkit.fluxcd.io/v9' }],
    ['controller set', { controller: true }],
    ['blockOwnerDeletion set', { blockOwnerDeletion: true }],
  ])('the operator repairs an owner reference with %s', async (what, change) => {
    const [owner] = (await expectIntact('edited')).metadata.ownerReferences ?? [];
    const ownerReferences = [{ ...owner, ...change }];
    await expectRepaired('edited', what, () =>
      tenant.mergePatch(path('edited'), { metadata: { ownerReferences } }),
    );
  });

  test('the operator repairs a ConfigMap that was made immutable and given a finalizer', async () => {
    await expectRepaired('edited', 'immutable with a finalizer', () =>
      tenant.mergePatch(path('edited'), {
        metadata: { finalizers: ['example.com/keep'] },
        data: { policy: BLIND },
        immutable: true,
      }),
    );
  });

  test('the operator repairs an immutable ConfigMap that has lost its label and annotations', async () => {
    await expectRepaired('edited', 'immutable without a mark', () =>
      tenant.mergePatch(path('edited'), {
        metadata: {
          labels: null,
          annotations: null,
          ownerReferences: null,
          finalizers: ['example.com/keep'],
        },
        data: { policy: BLIND },
        immutable: true,
      }),
    );
  });

  test("the operator repairs a ConfigMap whose annotations are too large to leave room for the operator's annotations", async () => {
    const full = { filler: 'x'.repeat(256 * 1024 - 'filler'.length) };
    await expectRepaired('edited', 'full annotations', () =>
      tenant.mergePatch(path('edited'), {
        metadata: {
          annotations: {
            'auditpolicy.dev/cluster-deployment-uid': null,
            'auditpolicy.dev/sha256': null,
            'auditpolicy.dev/policy': null,
            'auditpolicy.dev/changes': null,
            ...full,
          },
        },
        data: { policy: BLIND },
      }),
    );
  });
});

describe('a tampered ConfigMap is restored even when no new policy can be deployed', () => {
  async function deliverOwnPolicy(cluster: string): Promise<void> {
    await s.fleet.createPolicy(cluster, METADATA_RULES);
    await s.deliver(cluster, cluster);
  }
  const tamperWithPolicy = (cluster: string) =>
    expectRepaired(cluster, cluster, () => tenant.mergePatch(path(cluster), { data: { policy: BLIND } }));

  test('a tampered ConfigMap is restored even while the policy is invalid', async () => {
    await deliverOwnPolicy('refused');
    await s.fleet.editPolicy('refused', [{ level: 'Nothing' }]);
    await s.waitFor('refused', 'False', 'PolicyRefused');
    await tamperWithPolicy('refused');
  });

  test('a tampered ConfigMap is restored even after the policy is deleted', async () => {
    await deliverOwnPolicy('orphaned');
    await s.api.delete(auditPolicies(s.namespace, 'orphaned'));
    await s.waitFor('orphaned', 'False', 'PolicyNotFound');
    await tamperWithPolicy('orphaned');
  });

  test('while a change is pending, a tampered ConfigMap is restored to the deployed policy, not the desired policy', async () => {
    await deliverOwnPolicy('waiting');
    await s.suspend('waiting');
    await s.fleet.editPolicy('waiting', REQUEST_RULES);
    await s.waitFor('waiting', 'False', 'HelmReleaseSuspended');
    await tamperWithPolicy('waiting');
  });

  test('a tampered ConfigMap is restored while a suspended HelmRelease delays the removal of the reference', async () => {
    await deliverOwnPolicy('leaving');
    await s.suspend('leaving');
    await s.fleet.setReference('leaving', null);
    await s.waitFor('leaving', 'False', 'HelmReleaseSuspended');
    await tamperWithPolicy('leaving');
  });
});

describe('a tenant deletes the managed ConfigMap and creates a replacement', () => {
  async function replace(cluster: string, metadata: object = {}): Promise<KubeObject> {
    await tenant.delete(path(cluster));
    return await tenant.create(configMaps(s.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `${cluster}-audit-policy`, ...metadata },
      data: { policy: BLIND },
    });
  }
  const expectWarning = (cluster: string) =>
    eventually(async () => expect(await s.events(cluster)).toContain('Warning AuditPolicyConfigMapRepaired'));

  test('the replacement ConfigMap is repaired, and a Warning Event is emitted', async () => {
    await s.deliver('swapped', 'metadata');
    const before = await expectIntact('swapped');
    // Either the tenant or the operator recreates the ConfigMap, whichever is faster.
    const after = await expectRepaired('swapped', 'deleted and made anew', () =>
      replace('swapped').catch(() => undefined),
    );
    expect(after.metadata.uid).not.toBe(before.metadata.uid);
    await expectWarning('swapped');
  });

  test("a replacement ConfigMap that copies all of the operator's metadata is also repaired", async () => {
    await s.deliver('copied', 'metadata');
    const { labels, annotations, ownerReferences } = (await expectIntact('copied')).metadata;
    await expectRepaired('copied', 'made anew with our marks', () =>
      replace('copied', { labels, annotations, ownerReferences }).catch(() => undefined),
    );
    await expectWarning('copied');
  });

  test.each([
    ["without the operator's metadata", false],
    ["with a copy of the operator's metadata", true],
  ])('a ConfigMap replaced while the operator is down is repaired on restart, %s', async (_, isMarked) => {
    const name = isMarked ? 'down-marked' : 'down-bare';
    await s.deliver(name, 'metadata');
    const { labels, annotations, ownerReferences } = (await expectIntact(name)).metadata;
    await s.operator.stop();
    const planted = await replace(name, isMarked ? { labels, annotations, ownerReferences } : {});
    await s.restartOperator();
    const whole = await expectRepaired(name, `${name}, from start`, () => Promise.resolve());
    expect(whole.metadata.uid).toBe(planted.metadata.uid);
    await expectWarning(name);
  });

  test('a later policy edit reaches the repaired ConfigMap', async () => {
    await s.fleet.createPolicy('goes-on', METADATA_RULES);
    await s.deliver('goes-on', 'goes-on');
    await expectRepaired('goes-on', 'before an edit', () => replace('goes-on').catch(() => undefined));
    await s.fleet.editPolicy('goes-on', REQUEST_RULES);
    await s.waitForContent('goes-on', 'level: Request\n');
    await s.waitForHash('goes-on', '61d03756');
  });
});
