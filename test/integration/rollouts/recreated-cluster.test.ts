import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { sharedApi, sharedKubeconfig } from '../../support/api.ts';
import { findOnly } from '../../support/chart.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { dig } from '../../support/json.ts';
import { capiClusters, configMaps } from '../../support/kinds.ts';
import { install, METADATA } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

const CHART = join(REPO_ROOT, 'charts/cluster-templates/kubeadm');
const INFRASTRUCTURE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Infra', name: 'i' };

let bench: ChartBench;
let s: Scenario;
beforeAll(async () => {
  bench = await startChartBench(sharedKubeconfig());
  s = Scenario.adopt(await sharedApi(), bench.namespace);
});
afterAll(async () => {
  await s.stop();
  bench.stop();
});

test('Helm can create a deleted Cluster again from its remaining HelmRelease, because the ConfigMap is restored', async () => {
  await s.fleet.createPolicy('p');
  await install(s, 'edge');
  const cluster = capiClusters(s.namespace, 'edge');
  await s.api.mergePatch(cluster, { metadata: { finalizers: ['cluster.cluster.x-k8s.io'] } });
  await s.api.delete(cluster);
  await s.waitFor('edge', 'False', 'ClusterDeleting');
  await s.api.mergePatch(cluster, { metadata: { finalizers: null } });
  await s.waitFor('edge', 'False', 'ClusterDeleting', 'was deleted');

  // No garbage collector runs here. The long test `cluster-api` has the real one.
  await s.api.delete(configMaps(s.namespace, 'edge-audit-policy'));
  await s.settledWrites();

  const objects = await bench.render(CHART, 'edge', {
    version: 'v1.36.3',
    infrastructureRef: INFRASTRUCTURE,
    machineTemplateRef: INFRASTRUCTURE,
    audit: dig(await s.fleet.release('edge'), 'spec', 'values', 'audit'),
  });
  expect(dig(findOnly(objects, 'KubeadmControlPlane'), 'spec', 'kubeadmConfigSpec', 'files')).toMatchObject([
    {
      path: expect.stringContaining(`/policy-${METADATA}.yaml`) as unknown,
      content: expect.stringContaining('level: Metadata') as unknown,
    },
  ]);
});
