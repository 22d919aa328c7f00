import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { startFaultyScenario } from '../../support/faulty-scenario.ts';
import { deploymentManifest, METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { annotate, METADATA, REQUEST } from '../../support/rollout-steps.ts';
import { whileReleasesAreStale } from '../../support/stale-releases.ts';

test("a canary does not pass because Flux has applied an unseen edit of KCM's HelmRelease", async () => {
  await using cleanup = new AsyncDisposableStack();
  const { kubeconfig } = cleanup.adopt(await startControlPlane(), (server) => server.stop());
  const api = await apiFromKubeconfig(kubeconfig);
  await installCrds(api, 'kcm');
  await installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]);
  const server = { api, operatorKubeconfig: kubeconfig, adminKubeconfig: kubeconfig };
  const faulty = cleanup.adopt(await startFaultyScenario('stale', {}, server), (each) => each.stop());
  const { scenario } = faulty;
  const { fleet, flux, namespace } = scenario;
  cleanup.adopt(startKcm(api, { namespace }), (kcm) => kcm.stop());
  const clusters = ['a', 'b'];
  await fleet.createPolicy('p', METADATA_RULES);
  await fleet.createPolicy('q', REQUEST_RULES);
  for (const name of clusters) {
    const manifest = deploymentManifest(name, {}, { 'auditpolicy.dev/policy': 'p' });
    await api.create(clusterDeployments(namespace), manifest);
    await scenario.waitForHash(name, METADATA);
  }
  await scenario.settledWrites();
  await scenario.pauseFlux();

  await whileReleasesAreStale(faulty, 'ClusterDeployment', async () => {
    for (const name of clusters) {
      await api.mergePatch(clusterDeployments(namespace, name), { spec: { config: { replicas: 2 } } });
      await eventually(async () => expect(await fleet.release(name)).toHaveProperty('spec.values.replicas'));
      await flux.settle(namespace, name);
    }
    for (const name of clusters) await annotate(scenario, name, 'policy', 'q');
  });
  const deployments = await Promise.all(clusters.map((name) => fleet.deployment(name)));
  expect(deployments.map(({ spec }) => spec?.auditPolicy).toSorted()).toEqual(['p', 'q']);

  scenario.resumeFlux();
  for (const name of clusters) await scenario.waitForHash(name, REQUEST);
});
