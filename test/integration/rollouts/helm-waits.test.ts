import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { readHelmRelease } from '../../../src/operator/plan/objects/helm-release.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import {
  deploymentManifest,
  DISPOSABLE_LOG,
  METADATA_RULES,
  policyDependency,
  REQUEST_RULES,
} from '../../support/fleet.ts';
import { serveChart, type ChartServer } from '../../support/flux-charts.ts';
import { eventuallyRolled, startFluxWorld, type FluxWorld } from '../../support/flux-world.ts';
import { clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { readRolledOut } from '../../support/rolled-out.ts';
import { METADATA, REQUEST } from '../../support/rollout-steps.ts';
import type { Scenario } from '../../support/scenario.ts';

/** What the real helm-controller waits for, and the ways out. */

const KIND = 'KubeadmControlPlane';

let world: FluxWorld;
let chart: ChartServer;
let s: Scenario;
beforeAll(async () => {
  [world, chart] = await Promise.all([startFluxWorld(), serveChart('charts/cluster-templates/kubeadm')]);
  await installControlPlaneCrds(world.api);
});
afterEach(() => s.stop());
afterAll(() => Promise.all([world.stop(), chart.close()]));

const patchRelease = (spec: object) => s.api.mergePatch(helmReleases(s.namespace, 'c'), { spec });
const waitUntilSettled = () =>
  eventuallyRolled(async () => expect(readHelmRelease(await s.fleet.release('c')).settled).toBe(true));
const waitUntilMounted = (hash: string) =>
  eventuallyRolled(async () => {
    const path = objectPath(getControlPlaneVersions(KIND)[0], { namespace: s.namespace, name: 'c' });
    expect(JSON.stringify(await s.api.get(path))).toContain(`/policy-${hash}.yaml`);
  });

/** Installs a cluster for whose nodes Helm waits, and gives it an edit whose first node does not start. */
async function breakCluster(timeout: string): Promise<ControlPlanes> {
  s = await world.scenario('waits', { pollIntervalMs: 300 });
  const planes = new ControlPlanes(s.api, s.namespace);
  const machine = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Machine', name: 'm' };
  const current =
    "has(status.conditions) && status.conditions.exists(c, c.type == 'MachinesUpToDate' && c.status == 'True')";
  await chart.publish(s.api, s.namespace, 'kubeadm');
  await s.fleet.createPolicy('p');
  await s.api.create(
    clusterDeployments(s.namespace),
    deploymentManifest('c', { auditPolicy: 'p' }, DISPOSABLE_LOG),
  );
  await s.fleet.createRelease(
    'c',
    { version: 'v1.36.3', infrastructureRef: machine, machineTemplateRef: machine },
    {
      chartRef: { kind: 'HelmChart', name: 'kubeadm' },
      dependsOn: [policyDependency('c')],
      install: { disableWait: true },
      healthCheckExprs: [{ apiVersion: 'controlplane.cluster.x-k8s.io/v1beta2', kind: KIND, current }],
      timeout,
    },
  );
  await waitUntilMounted(METADATA);
  await planes.setRolledOut('c', KIND, true);
  await s.waitFor('c', 'True', 'Succeeded', 'The control plane reads it');
  await s.fleet.editPolicy('p', REQUEST_RULES);
  await waitUntilMounted(REQUEST);
  await planes.step('c', { isBad: (hash) => hash === REQUEST });
  return planes;
}

test("a revert behind Helm's timeout names the outage and the wait, which a restart of helm-controller ends", async () => {
  await (await breakCluster('1h')).takeDown('c');
  await s.fleet.editPolicy('p', METADATA_RULES);
  const message = await s.waitFor('c', 'Unknown', 'RollingOut', 'restart helm-controller');
  expect(message).toMatch(/API server has not answered.*spec\.timeout/);
  await world.restartController();
  await waitUntilMounted(METADATA);
});

test('disableWait ends a timeout without ending the rollout, and a revert then arrives despite a long timeout', async () => {
  await breakCluster('3s');
  await eventuallyRolled(() =>
    s.waitFor('c', 'False', 'RolloutFailed', 'set spec.upgrade.disableWait to true'),
  );
  await patchRelease({ timeout: '1h', upgrade: { disableWait: true } });
  await waitUntilSettled();
  await s.waitFor('c', 'Unknown', 'RollingOut');
  await s.fleet.editPolicy('p', METADATA_RULES);
  await waitUntilMounted(METADATA);
});

test('with the dependsOn entry, every upgrade by replacement arrives, but a writer that changes nothing reaches the limit', async () => {
  s = await world.scenario('replaced', { pollIntervalMs: 3_600_000 });
  await s.fleet.createPolicy('p');
  await s.fleet.createDeployment('c', { auditPolicy: 'p' });
  await s.fleet.createRelease('c', {}, { dependsOn: [policyDependency('c')] });
  for (const note of ['a', 'b', 'c', 'd', 'e', 'e', 'e', 'e']) {
    await waitUntilSettled();
    await s.api.jsonPatch(helmReleases(s.namespace, 'c'), [
      { op: 'replace', path: '/spec/values', value: { note } },
    ]);
  }
  await s.waitFor('c', 'False', 'Reverted');
  expect(await readRolledOut(s.api, s.namespace, 'c')).toMatchObject({
    note: 'e',
    policyFile: `policy-${METADATA}.yaml`,
  });
});
