import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { clusterDeployments, configMaps } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('delivery');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
});
afterAll(() => s.stop());

const METADATA = {
  hash: 'da099788',
  yaml: 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n',
};
const REQUEST_HASH = '61d03756';

describe('delivery on a real API server', () => {
  test('delivering a policy takes three writes, and the Flux rollout does not cause any more', async () => {
    await s.deliver('first', 'metadata');
    await s.fleet.createRelease('rolled');
    await s.waitUntilSettled('rolled');
    await s.fleet.createDeployment('rolled');
    await s.api.patchStatus(clusterDeployments(s.namespace, 'rolled'), { k8sVersion: 'v1.36.1' });
    const from = await s.settledWrites();
    await s.fleet.setReference('rolled', 'metadata');
    await s.waitFor('rolled', 'True', 'Succeeded');
    await s.waitUntilSettled('rolled');
    await s.settledWrites();
    expect(s.writesSince(from)).toEqual([
      'create ConfigMap/rolled-audit-policy',
      'apply HelmRelease/rolled',
      'apply ClusterDeployment/rolled status',
    ]);
  });

  test('an edit reaches every cluster that uses the policy, and reverting it restores the old revision', async () => {
    await s.fleet.createPolicy('edited', METADATA_RULES);
    await s.deliver('edited-1', 'edited');
    await s.deliver('edited-2', 'edited');
    await s.fleet.editPolicy('edited', REQUEST_RULES);
    await s.waitForHash('edited-1', REQUEST_HASH);
    await s.waitForHash('edited-2', REQUEST_HASH);
    await s.fleet.editPolicy('edited', METADATA_RULES);
    await s.waitForHash('edited-1', METADATA.hash);
    expect((await s.waitForContent('edited-1', 'Metadata')).data).toEqual({ policy: METADATA.yaml });
  });

  test('the ConfigMap is removed after its retention period, but not before Flux has finished', async () => {
    const short = await Scenario.start('retention', { settings: { configMapRetentionMs: 500 } });
    try {
      await short.fleet.createPolicy('metadata');
      await short.deliver('gone', 'metadata');
      await short.pauseFlux();
      await short.fleet.setReference('gone', null);
      await short.waitForNoCondition('gone');
      await short.writesAfterQuiet(1000);
      expect(await short.configMap('gone')).toBeDefined();
      await short.flux.settle(short.namespace, 'gone');
      await short.waitForEvents('gone', [
        'Normal AuditPolicyConfigMapCreated',
        'Normal AuditPolicyCleared',
        'Normal AuditPolicyConfigMapDeleted',
      ]);
      expect(await short.api.find(configMaps(short.namespace, 'gone-audit-policy'))).toBeUndefined();
    } finally {
      await short.stop();
    }
  });
});
