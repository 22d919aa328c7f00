import { listTestedReleases } from '../../fixtures/released/programs.ts';
import { capiClusters } from '../../support/kinds.ts';
import { createScenario } from '../../support/open-rollout.ts';
import { apply, expectNoRollout, getControlPlanes, METADATA } from '../../support/rollout-steps.ts';
import { runRelease } from '../../support/under-release.ts';

/** If a chart has only the control plane, Flux never labels the Cluster. Releases before 0.10.0 did not see such a Cluster. */

test.each(listTestedReleases())(
  'an upgrade from %s finds an unlabelled Cluster, and changes neither values nor owners',
  async (version) => {
    const s = await createScenario();
    try {
      await s.fleet.createPolicy('p');
      await s.fleet.createRelease('edge');
      await s.flux.settle(s.namespace, 'edge');
      await getControlPlanes(s).create('edge', 'KubeadmControlPlane', 3);
      await s.api.mergePatch(capiClusters(s.namespace, 'edge'), { metadata: { labels: null } });
      await s.fleet.createDeployment('edge', { auditPolicy: 'p' });
      await runRelease(s, version, async () => {
        await apply(s, 'edge', METADATA);
        await getControlPlanes(s).setRolledOut('edge', 'KubeadmControlPlane', true);
        await s.waitFor('edge', 'True', 'Succeeded');
      });
      await s.restartOperator();
      await expectNoRollout(s);
      await s.waitFor('edge', 'True', 'Succeeded', 'The control plane reads it');
      expect((await s.configMap('edge'))?.metadata.ownerReferences).not.toContainEqual(
        expect.objectContaining({ kind: 'Cluster' }),
      );
    } finally {
      await s.stop();
    }
  },
);
