import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { auditPolicies, clusterDeployments, configMaps, controllerRevisions } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

const METADATA_HASH = 'da099788';
const METADATA_YAML = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n';

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('repair');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
});
afterAll(() => s.stop());

const path = (cluster: string) => configMaps(s.namespace, `${cluster}-audit-policy`);

describe('a deployed policy is kept and repaired', () => {
  test('the ConfigMap and values survive the deletion of the policy, and are still repaired after a restart', async () => {
    await s.fleet.createPolicy('doomed', METADATA_RULES);
    await s.deliver('orphan', 'doomed');
    await s.api.delete(auditPolicies(s.namespace, 'doomed'));
    await s.waitFor('orphan', 'False', 'PolicyNotFound', '"doomed"');
    await s.restartOperator();
    await s.api.delete(path('orphan'));
    await s.waitForContent('orphan', 'level: Metadata');
    expect(await s.hash('orphan')).toBe(METADATA_HASH);
  });
});

describe('a ConfigMap that KCM left behind', () => {
  const createForeignConfigMap = (cluster: string, data: object, metadata: object = {}) =>
    s.api.create(configMaps(s.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `${cluster}-audit-policy`, ...metadata },
      data,
    });

  test('an edit replaces the values that KCM left behind', async () => {
    await s.fleet.createPolicy('taken-over', METADATA_RULES);
    await createForeignConfigMap('kcm-edited', { policy: METADATA_YAML });
    await s.fleet.createRelease('kcm-edited', {
      audit: { policyRef: { name: 'kcm-edited-audit-policy', key: 'policy', hash: METADATA_HASH } },
    });
    await s.waitUntilSettled('kcm-edited');
    await s.fleet.createDeployment('kcm-edited', { auditPolicy: 'taken-over' });
    await s.waitFor('kcm-edited', 'True', 'Succeeded');
    await s.fleet.editPolicy('taken-over', REQUEST_RULES);
    await s.waitForHash('kcm-edited', '61d03756');
    await s.waitForContent('kcm-edited', 'level: Request\n');
    await s.waitUntilSettled('kcm-edited');
    await s.fleet.setReference('kcm-edited', null);
    await s.waitForNoCondition('kcm-edited');
    expect(await s.hash('kcm-edited')).toBeUndefined();
  });
});

test('unused revisions beyond the limit stay only for the history, and go with it', async () => {
  const own = await Scenario.start('history', { revisionHistoryLimit: 0 });
  try {
    await own.fleet.createPolicy('p', METADATA_RULES);
    await own.deliver('c', 'p');
    await own.fleet.editPolicy('p', [{ level: 'None' }]);
    await own.waitForHash('c', '5321b167');
    await own.waitUntilSettled('c');
    await own.fleet.editPolicy('p', REQUEST_RULES);
    await own.waitForHash('c', '61d03756');
    const listHashes = async (isDelivered: boolean) =>
      (await own.api.list(controllerRevisions(own.namespace), { labelSelector: 'auditpolicy.dev/hash' }))
        .filter(({ metadata }) => isDelivered === !metadata.annotations?.['auditpolicy.dev/undelivered'])
        .map(({ metadata }) => metadata.labels?.['auditpolicy.dev/hash']);
    await eventually(async () => expect(await listHashes(true)).toEqual(['61d03756']));
    expect(await listHashes(false)).toEqual(['5321b167', 'da099788']);
    // This API server has no garbage collector.
    await own.api.delete(clusterDeployments(own.namespace, 'c'));
    await own.api.delete(configMaps(own.namespace, 'c-audit-policy'));
    await own.api.delete(controllerRevisions(own.namespace, 'audit-policy-history-c'));
    await eventually(async () => expect(await listHashes(false)).toEqual([]));
  } finally {
    await own.stop();
  }
});
