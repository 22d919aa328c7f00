import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { describeStage } from '../../states/describe.ts';
import { CLUSTERS, RELEASES, removeKinds } from '../../states/rows/crds.ts';
import { Stage } from '../../states/stage.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { installCrds } from '../../support/install-crds.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';

/** An API server whose CRDs are installed and removed. The operator backs off when polling for unserved kinds, so its clock runs faster. */
let controlPlane: ControlPlane;

describeStage(
  'crds',
  async () => {
    controlPlane = await startControlPlane();
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await installCrds(api);
    await removeKinds(api, RELEASES, CLUSTERS);
    const { kubeconfig } = controlPlane;
    return await Stage.start('crds', {
      api,
      // Without Flux, no rollout finishes. The long deadline keeps rollouts from failing while the test runs.
      operator: {
        kubeconfig,
        clock: createScaledClock(20),
        settings: { rollDeadlineMs: 7 * 24 * 3_600_000 },
      },
      isWithoutFlux: true,
    });
  },
  () => controlPlane.stop(),
);
