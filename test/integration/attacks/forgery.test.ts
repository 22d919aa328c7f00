import type { Api, KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { configMaps, helmReleases } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { createTenantApi } from '../../support/tenant.ts';

/**
 * A tenant may write ConfigMaps and read everything that the operator's metadata is derived from. By forging that metadata, the tenant
 * tries to make the operator adopt, overwrite or delete ConfigMaps, or to block a delivery.
 */
let s: Scenario;
let tenant: Api;
beforeAll(async () => {
  s = await Scenario.start('attacks-forgery');
  tenant = await createTenantApi(s.api, s.namespace);
  await s.fleet.createPolicy('metadata', METADATA_RULES);
});
afterAll(async () => {
  tenant.close();
  await s.stop();
});

const METADATA_HASH = 'da099788';
const METADATA_SHA256 = /^da099788[0-9a-f]{56}$/;
const THEIRS = { policy: 'theirs', other: 'too' };
const LABELS = { 'app.kubernetes.io/managed-by': 'audit-policy-operator' };

/** Returns all the metadata that the operator sets, as a tenant could copy it. */
async function buildForgedMetadata(cluster: string, sha256 = '0'.repeat(64)) {
  const deployment = await s.fleet.deployment(cluster);
  const release = await s.fleet.release(cluster);
  return {
    labels: LABELS,
    annotations: {
      'auditpolicy.dev/cluster-deployment-uid': deployment.metadata.uid,
      'auditpolicy.dev/policy': 'metadata',
      'auditpolicy.dev/sha256': sha256,
    },
    ownerReferences: [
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
    ],
  };
}

function forgeConfigMap(name: string, metadata: object, data: object = THEIRS): Promise<KubeObject> {
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, ...metadata }, data };
  return tenant.create(configMaps(s.namespace), body);
}

async function prepare(cluster: string): Promise<void> {
  await s.fleet.createRelease(cluster);
  await s.fleet.createDeployment(cluster);
  await s.waitUntilSettled(cluster);
}

async function expectUntouched(before: KubeObject): Promise<void> {
  await s.settledWrites();
  const after = await s.api.find(configMaps(s.namespace, before.metadata.name));
  expect(after?.metadata).toEqual(before.metadata);
  expect(after?.data).toEqual(before.data);
}

/** Checks that a foreign ConfigMap stays unchanged while its cluster references a policy, gets a NameConflict, and clears the reference. */
async function expectConflict(cluster: string, before: KubeObject): Promise<void> {
  await s.fleet.setReference(cluster, 'metadata');
  await s.waitFor(cluster, 'False', 'NameConflict', `"${cluster}-audit-policy"`);
  await expectUntouched(before);
  expect(await s.hash(cluster)).toBeUndefined();
  await s.fleet.setReference(cluster, null);
  await s.waitForNoCondition(cluster);
  await expectUntouched(before);
}

describe("the operator does not touch someone else's ConfigMap that has forged metadata", () => {
  test("someone else's ConfigMap is left unchanged even if it has the operator's label", async () => {
    await prepare('label');
    await expectConflict('label', await forgeConfigMap('label-audit-policy', { labels: LABELS }));
  });

  test("someone else's ConfigMap is left unchanged even if it has KCM's label", async () => {
    await prepare('kcm');
    const labels = { 'k0rdent.mirantis.com/managed': 'true' };
    await expectConflict('kcm', await forgeConfigMap('kcm-audit-policy', { labels }));
  });

  test("a ConfigMap with forged operator metadata and another ClusterDeployment's UID is left unchanged", async () => {
    await prepare('uid');
    const { annotations, ...marks } = await buildForgedMetadata('uid');
    const other = { ...annotations, 'auditpolicy.dev/cluster-deployment-uid': 'another' };
    await expectConflict('uid', await forgeConfigMap('uid-audit-policy', { ...marks, annotations: other }));
  });

  test("a ConfigMap with a forged copy of all the operator's metadata, including the ClusterDeployment's UID, is not overwritten", async () => {
    await prepare('all');
    await expectConflict('all', await forgeConfigMap('all-audit-policy', await buildForgedMetadata('all')));
  });

  test('a ConfigMap with forged operator metadata and the digest of a stored revision is not overwritten', async () => {
    await s.deliver('kept', 'metadata');
    const annotations = (await s.configMap('kept'))?.metadata.annotations;
    await prepare('digest');
    const marks = await buildForgedMetadata('digest', annotations?.['auditpolicy.dev/sha256']);
    await expectConflict('digest', await forgeConfigMap('digest-audit-policy', marks));
  });

  test('a ConfigMap with forged operator metadata is not deleted when its retention period expires', async () => {
    await s.restartOperator({ settings: { configMapRetentionMs: 1 } });
    await prepare('due');
    const marks = await buildForgedMetadata('due');
    const annotations = { ...marks.annotations, 'auditpolicy.dev/released-at': '2020-01-01T00:00:00Z' };
    await expectUntouched(await forgeConfigMap('due-audit-policy', { ...marks, annotations }));
    await s.restartOperator();
  });

  test('a ConfigMap with forged operator metadata is left unchanged if it does not belong to any cluster', async () => {
    await prepare('some');
    const marks = await buildForgedMetadata('some');
    const found = [
      await forgeConfigMap('nobody-audit-policy', marks),
      await forgeConfigMap('unrelated', marks),
    ];
    for (const each of found) await expectUntouched(each);
  });

  test('the forged ConfigMaps stay unchanged after an operator restart', async () => {
    const names = ['label', 'kcm', 'uid', 'all', 'due', 'nobody'].map((name) => `${name}-audit-policy`);
    const before = await Promise.all(names.map((name) => s.api.get(configMaps(s.namespace, name))));
    await s.restartOperator();
    for (const each of before) await expectUntouched(each);
  });
});

describe('a tenant gains nothing by forging metadata on a ConfigMap with the correct policy', () => {
  test('the operator adopts a ConfigMap that contains the desired policy, and preserves its existing owner reference', async () => {
    await s.deliver('model', 'metadata');
    await prepare('adopted');
    const theirs = { apiVersion: 'v1', kind: 'ConfigMap', name: 'theirs', uid: 'theirs' };
    const marks = await buildForgedMetadata('adopted');
    const data = (await s.configMap('model'))?.data ?? {};
    const before = await forgeConfigMap(
      'adopted-audit-policy',
      { ...marks, ownerReferences: [theirs] },
      data,
    );
    await s.fleet.setReference('adopted', 'metadata');
    await s.waitFor('adopted', 'True', 'Succeeded');
    const after = await s.configMap('adopted');
    expect(after?.metadata.uid).toBe(before.metadata.uid);
    expect(after?.data).toEqual(data);
    expect(after?.metadata.annotations?.['auditpolicy.dev/sha256']).toMatch(METADATA_SHA256);
    expect(after?.metadata.ownerReferences).toEqual([theirs, ...marks.ownerReferences]);
    expect(await s.hash('adopted')).toBe(METADATA_HASH);
  });

  test('forging a future released-at time does not prevent the deletion of an unused ConfigMap', async () => {
    await s.restartOperator({ settings: { configMapRetentionMs: 1 } });
    await s.deliver('ahead', 'metadata');
    await s.pauseFlux();
    await s.fleet.setReference('ahead', null);
    await eventually(async () => expect(await s.hash('ahead')).toBeUndefined());
    const annotations = { 'auditpolicy.dev/released-at': '9999-12-31T00:00:00Z' };
    await tenant.mergePatch(configMaps(s.namespace, 'ahead-audit-policy'), { metadata: { annotations } });
    s.resumeFlux();
    await eventually(async () => expect(await s.configMap('ahead')).toBeUndefined());
    await s.restartOperator();
  });
});

test('a forged auditpolicy.dev/reverted annotation blocks the first delivery of a policy, and the condition reports this', async () => {
  await s.deliver('pattern', 'metadata');
  const made = await s.configMap('pattern');
  await prepare('counted');
  await s.api.mergePatch(helmReleases(s.namespace, 'counted'), { spec: { suspend: true } });
  await s.settledWrites();
  await s.fleet.setReference('counted', 'metadata');
  await s.waitFor('counted', 'False', 'HelmReleaseSuspended');
  const marks = await buildForgedMetadata('counted', made?.metadata.annotations?.['auditpolicy.dev/sha256']);
  const count = `${marks.ownerReferences[0]?.uid ?? ''}/9`;
  const annotations = { ...marks.annotations, 'auditpolicy.dev/reverted': count };
  await forgeConfigMap('counted-audit-policy', { ...marks, annotations }, made?.data);
  await s.api.mergePatch(helmReleases(s.namespace, 'counted'), { spec: { suspend: false } });
  await s.waitFor('counted', 'False', 'Reverted', 'auditpolicy.dev/reverted');
  await s.waitForEvents('counted', ['Warning AuditPolicyConfigMapError']);
  expect(await s.hash('counted')).toBeUndefined();
  // The condition message tells the user to remove this annotation.
  await s.api.mergePatch(configMaps(s.namespace, 'counted-audit-policy'), {
    metadata: { annotations: { 'auditpolicy.dev/reverted': null } },
  });
  await s.waitFor('counted', 'True', 'Succeeded');
});
