import { listTestedReleases } from '../../fixtures/released/programs.ts';
import { sharedKubeconfig, sharedOperatorKubeconfig } from '../../support/api.ts';
import { asArray, dig } from '../../support/json.ts';
import { OperatorProcess, Program, unpackReleasedProgram } from '../../support/operator-process.ts';
import { annotate, getControlPlanes, install, METADATA } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

const KUBEADM = 'KubeadmControlPlane';
const GAP = ['done', 'notConsumed', 'done'];

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.startWithoutFlux('history-gap', { settings: { pollIntervalMs: 300 } });
  await s.fleet.createPolicy('p');
  await install(s, 'c');
  const planes = getControlPlanes(s);
  await planes.render('c', KUBEADM, undefined);
  await s.waitFor('c', 'False', 'NotConsumed');
  await planes.render('c', KUBEADM, METADATA);
  await planes.step('c');
  await s.waitFor('c', 'True', 'Succeeded');
  await s.operator.stop();
});
afterAll(() => s.stop());

const readHistory = async () => (await s.configMap('c'))?.metadata.annotations?.['auditpolicy.dev/changes'];

test.each(listTestedReleases())(
  'release %s reads a history with a gap, keeps that history, and starts no rollout',
  async (version) => {
    const history = await readHistory();
    const { generation } = (await s.fleet.release('c')).metadata;
    const program = unpackReleasedProgram(version);
    const operator = new OperatorProcess(program, sharedOperatorKubeconfig(), s.namespace);
    try {
      // The pause shows that the released operator has reconciled the cluster.
      await annotate(s, 'c', 'paused', 'true');
      await s.waitFor('c', 'True', 'Paused');
      await annotate(s, 'c', 'paused', null);
      await s.waitFor('c', 'True', 'Succeeded');
      expect(await readHistory()).toBe(history);
      expect((await s.fleet.release('c')).metadata.generation).toBe(generation);

      const args = ['status', 'c', '-n', s.namespace, '-o', 'json', '--kubeconfig', sharedKubeconfig()];
      const status = new Program(program, args);
      expect(await status.ended).toMatchObject({ code: 0 });
      const [cluster] = asArray(dig(JSON.parse(status.out), 'clusters'), 'clusters');
      const states = asArray(dig(cluster, 'changes') ?? [], 'changes').map((change) => dig(change, 'state'));
      // The plugin has listed the history since 0.2.0.
      expect(states).toEqual(version === '0.1.0' ? [] : GAP);
    } finally {
      await operator.stop();
      program.remove();
    }
  },
);
