import { ANNOTATION_WAS_HEALTHY, FIELD_MANAGER, LABEL_MANAGED_BY } from '../../../src/api/names.ts';
import { deny, dropAuditValues } from '../../support/admission.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { configMaps } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('not-kept');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
});
afterAll(() => s.stop());

test('the operator reports WriteRefused and stops retrying if an admission controller drops the Helm values', async () => {
  const allow = await dropAuditValues(s.api, s.namespace);
  await s.fleet.createRelease('dropped', { other: 1 });
  await s.fleet.createDeployment('dropped', { auditPolicy: 'metadata' });
  await s.waitFor('dropped', 'False', 'WriteRefused', 'changes or removes spec.values.audit.policyRef');
  await s.settledWrites();
  // Flux has installed the cluster without a policy. The next attempt records, once, that it is no longer new.
  await s.restartOperator();
  await s.settledWrites();
  expect(await s.api.get(configMaps(s.namespace, 'dropped-audit-policy'))).toMatchObject({
    metadata: { annotations: { [ANNOTATION_WAS_HEALTHY]: 'true' } },
  });
  await s.restartOperator();
  await s.settledWrites();
  // A new process has to rediscover this. It writes the values once, and the condition stays the same.
  expect(s.writesSince(0)).toEqual(['apply HelmRelease/dropped']);
  expect(await s.hash('dropped')).toBeUndefined();

  await allow();
  await s.restartOperator();
  await s.waitFor('dropped', 'True', 'Succeeded');
  expect(await s.hash('dropped')).toBe('da099788');
});

test("the operator restores the ConfigMap's label even while an admission controller denies changes to the Helm values", async () => {
  await s.fleet.createPolicy('edited', METADATA_RULES);
  await s.deliver('c', 'edited');
  const allow = await deny(s.api, s.namespace, 'values', {
    apiGroup: 'helm.toolkit.fluxcd.io',
    apiVersion: 'v2',
    resource: 'helmreleases',
    operations: ['UPDATE'],
    unless: 'false',
    message: "'frozen'",
  });
  await s.fleet.editPolicy('edited', REQUEST_RULES);
  await s.waitFor('c', 'False', 'WriteRefused', 'frozen');
  const stripped = await s.api.mergePatch(configMaps(s.namespace, 'c-audit-policy'), {
    metadata: { labels: { [LABEL_MANAGED_BY]: null } },
  });
  expect(stripped.metadata.labels ?? {}).not.toHaveProperty([LABEL_MANAGED_BY]);
  await eventually(async () =>
    expect((await s.configMap('c'))?.metadata.labels).toMatchObject({ [LABEL_MANAGED_BY]: FIELD_MANAGER }),
  );
  await allow();
});
