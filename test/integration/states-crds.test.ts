import { startControlPlane, type ControlPlane } from '../control-plane/start.ts';
import { describeStage } from '../states/describe.ts';
import { CLUSTERS, RELEASES, removeKinds } from '../states/rows/crds.ts';
import { Stage } from '../states/stage.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { installCrds } from '../support/install-crds.ts';
import { createScaledClock } from '../support/scaled-clock.ts';

/** An API server whose CRDs come and go. The operator asks ever more rarely for kinds that are not served, so its clock runs faster. */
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
      // Without Flux no rollout ends. The long deadline keeps rollouts from failing in the minutes that the test takes.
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
