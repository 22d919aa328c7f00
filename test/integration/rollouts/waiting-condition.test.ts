import { readConditions } from '../../../src/api/condition.ts';
import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

// KCM's CRD declares the conditions as an atomic list, which the operator patches by index.
test.each(['standalone', 'kcm'] as const)(
  'with the %s CRDs, the added conditions follow the wait, and end with it',
  async (crds) => {
    const server = await startControlPlane();
    const api = await apiFromKubeconfig(server.kubeconfig);
    await installCrds(api, crds);
    const s = await Scenario.start(
      'waiting',
      { kubeconfig: server.kubeconfig, settings: { pollIntervalMs: 200 } },
      api,
    );
    const annotate = (path: string, name: string, value: string | null) =>
      api.mergePatch(path, { metadata: { annotations: { [`auditpolicy.dev/${name}`]: value } } });
    const setSoak = (value: string | null) => annotate(auditPolicies(s.namespace, 'q'), 'soak', value);
    const expectReasons = (...reasons: string[]) =>
      eventually(async () =>
        expect(readConditions(await s.fleet.deployment('prod')).map(({ reason }) => reason)).toEqual(reasons),
      );
    try {
      await s.fleet.createPolicy('p', METADATA_RULES);
      await s.fleet.createPolicy('q', REQUEST_RULES);
      await setSoak('1h');
      for (const name of ['staging', 'prod']) {
        await s.deliver(name, 'p');
        await s.waitUntilSettled(name);
      }
      await annotate(clusterDeployments(s.namespace, 'staging'), 'wave', '-1');
      for (const name of ['staging', 'prod']) await s.fleet.setReference(name, 'q');
      await expectReasons('ChangeQueued', 'WaveSoak');
      await setSoak('30');
      await expectReasons('ChangeQueued', 'SoakTypo');
      await s.fleet.setReference('prod', 'p');
      await expectReasons('Succeeded');
      await s.fleet.createPolicy('untested', [{ level: 'RequestResponse' }]);
      await annotate(auditPolicies(s.namespace, 'untested'), 'canary-wave', '-1');
      await s.fleet.setReference('prod', 'q');
      await expectReasons('ChangeQueued', 'SoakTypo');
      await s.fleet.setReference('prod', 'untested');
      await expectReasons('ChangeQueued', 'Unproven', 'Reported');
      await s.fleet.setReference('prod', 'q');
      await expectReasons('ChangeQueued', 'SoakTypo');
      await api.mergePatch(clusterDeployments(s.namespace, 'prod'), {
        spec: { auditPolicy: null, dryRun: true },
      });
      await expectReasons();
    } finally {
      await s.stop();
      await server.stop();
    }
  },
);
