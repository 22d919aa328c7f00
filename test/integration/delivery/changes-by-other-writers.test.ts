import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { asRecord, dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, configMaps } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('told', { countIntervalMs: 200 });
  await s.fleet.createPolicy('p', METADATA_RULES);
});
afterAll(() => s.stop());

test('a paused cluster no longer counts as deployed after its ConfigMap is modified', async () => {
  const waitForUpToDateCount = (count: number) =>
    eventually(async () => {
      const { status } = await s.api.get(auditPolicies(s.namespace, 'p'));
      expect(status).toMatchObject({ clusters: 1, clustersInPlace: count });
    });
  await s.deliver('counted', 'p');
  await waitForUpToDateCount(1);
  const pause = (value: string | null) =>
    s.api.mergePatch(clusterDeployments(s.namespace, 'counted'), {
      metadata: { annotations: { 'auditpolicy.dev/paused': value } },
    });
  await pause('true');
  await s.waitFor('counted', 'True', 'Paused');
  await s.writesAfterQuiet(2_500);
  await s.api.mergePatch(configMaps(s.namespace, 'counted-audit-policy'), { data: { policy: 'x' } });
  await waitForUpToDateCount(0);
  await pause(null);
  await waitForUpToDateCount(1);
});

test('clearing the reference works after another writer has removed the condition', async () => {
  await s.deliver('silenced', 'p');
  const path = clusterDeployments(s.namespace, 'silenced');
  const removeCondition = async () => {
    const { status } = await s.api.get(path);
    const others = (dig(status, 'conditions') as unknown[]).filter(
      (entry) => asRecord(entry, 'condition').type !== 'ClusterAuditPolicyReady',
    );
    await s.api.mergePatch(`${path}/status`, { status: { conditions: others } });
  };
  for (let turn = 0; turn < 3; turn += 1) {
    await s.waitFor('silenced', 'True', 'Succeeded');
    await s.settledWrites();
    await removeCondition();
    await s.settledWrites();
  }
  expect(await s.condition('silenced')).toBeUndefined();
  await s.fleet.setReference('silenced', null);
  await eventually(async () => expect(await s.hash('silenced')).toBeUndefined());
  await s.settledWrites();
  expect(s.operator.outcomes.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
});
