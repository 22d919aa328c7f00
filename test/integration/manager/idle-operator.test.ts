import { setTimeout as sleep } from 'node:timers/promises';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  controllerRevisions,
  coreEvents,
  helmReleases,
} from '../../support/kinds.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * The API server sends bookmarks in real time. With a faster clock, the operator would time out a watch during the test and compare
 * versions.
 */
const SPEED = 5;
/** The operator restarts a watch after 150 seconds without a bookmark. */
const IDLE_MS = 90_000;

/** A fleet with one cluster in each state that persists until a user intervenes. */
let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('idle');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
  for (const cluster of ['delivered', 'delivered-too', 'cleared']) await s.deliver(cluster, 'metadata');
  await s.fleet.setReference('cleared', null);
  await s.waitForNoCondition('cleared');
  await createPersistentFailures();
  await s.settledWrites();
});
afterAll(() => s.stop());

async function createPersistentFailures(): Promise<void> {
  const createCluster = async (cluster: string, auditPolicy: string): Promise<void> => {
    await s.fleet.createRelease(cluster);
    await s.fleet.createDeployment(cluster, { auditPolicy });
  };
  await s.fleet.createPolicy('bad', []);
  await createCluster('refused', 'bad');
  await s.waitFor('refused', 'False', 'PolicyRefused');

  await s.fleet.createPolicy('newer', [{ level: 'Metadata', resources: [{ group: '*' }] }]);
  await createCluster('unfit', 'newer');
  await s.waitFor('unfit', 'False', 'PolicyUnfit');

  await createCluster('missing', 'nobody');
  await s.waitFor('missing', 'False', 'PolicyNotFound');

  await createCluster('invalid', '../metadata');
  await s.waitFor('invalid', 'False', 'InvalidReference');

  await s.fleet.createDeployment('unreleased', { auditPolicy: 'metadata' });
  await s.waitFor('unreleased', 'False', 'HelmReleaseNotFound');

  await s.deliver('suspended', 'metadata');
  await s.suspend('suspended');
  await s.fleet.createPolicy('request', REQUEST_RULES);
  await s.fleet.setReference('suspended', 'request');
  await s.waitFor('suspended', 'False', 'HelmReleaseSuspended');

  await s.fleet.createPolicy('held', METADATA_RULES);
  await s.deliver('held', 'held');
  await s.api.mergePatch(auditPolicies(s.namespace, 'held'), {
    metadata: { annotations: { 'auditpolicy.dev/propagation': 'Hold' } },
    spec: { policy: { rules: REQUEST_RULES } },
  });
  await s.waitFor('held', 'False', 'ChangeHeld');

  await s.deliver('paused', 'metadata');
  await s.api.mergePatch(clusterDeployments(s.namespace, 'paused'), {
    metadata: { annotations: { 'auditpolicy.dev/paused': 'true' } },
  });
  await s.waitFor('paused', 'True', 'Paused');

  await s.api.create(configMaps(s.namespace), {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'conflict-audit-policy' },
  });
  await createCluster('conflict', 'metadata');
  await s.waitFor('conflict', 'False', 'NameConflict');

  const policyRef = { name: 'theirs', key: 'k', hash: 'h' };
  await s.fleet.createRelease('owned', { audit: { policyRef } });
  await s.fleet.createDeployment('owned', { auditPolicy: 'metadata' });
  await s.waitFor('owned', 'False', 'FieldConflict');
}

/** Returns the resourceVersion of every object that the operator could write, by kind and name. */
async function readResourceVersions(): Promise<Record<string, string | undefined>> {
  const kinds = [
    auditPolicies,
    clusterDeployments,
    configMaps,
    controllerRevisions,
    helmReleases,
    coreEvents,
  ];
  const lists = await Promise.all(kinds.map((kind) => s.api.list(kind(s.namespace))));
  return Object.fromEntries(
    lists.flat().map(({ kind, metadata }) => [`${kind}/${metadata.name}`, metadata.resourceVersion]),
  );
}

test('an operator restart does not cause any writes', async () => {
  const before = await readResourceVersions();
  expect(Object.keys(before).length).toBeGreaterThan(35);
  await s.restartOperator({ clock: createScaledClock(SPEED) });
  await sleep(1_500);
  expect(s.operator.writes.filter(({ resource }) => resource.kind !== 'Event')).toEqual([]);
  expect(await readResourceVersions()).toEqual(before);
});

test('while idle for 90 seconds, the operator only runs its watches and polls one ConfigMap that it does not own', async () => {
  const before = await readResourceVersions();
  const from = s.operator.exchanges.length;
  await sleep(IDLE_MS / SPEED);
  const asked = s.operator.exchanges
    .slice(from)
    .filter(({ isStream }) => !isStream)
    .map(({ method, path }) => `${method} ${path}`);
  expect(s.operator.writes.filter(({ resource }) => resource.kind !== 'Event')).toEqual([]);
  expect(await readResourceVersions()).toEqual(before);
  // No watch reports that a foreign ConfigMap was deleted, so the operator reads it once a minute.
  const look = `GET ${configMaps(s.namespace, 'conflict-audit-policy')}`;
  expect(asked.filter((request) => request !== look)).toEqual([]);
  expect(asked.length).toBeGreaterThan(0);
  expect(asked.length).toBeLessThanOrEqual(3);
});
