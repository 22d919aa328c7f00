import type { SimulatedCluster } from '../cluster.ts';
import type { RolloutModel } from '../model.ts';
import { Scenario } from '../scenario.ts';

type Situation = [string, (cluster: SimulatedCluster, model: RolloutModel) => void];

const SUSPENDED: Situation = ['is suspended', (cluster) => void (cluster.isSuspended = true)];
const WAITING: Situation = [
  'waits for a dependency',
  (cluster, model) => {
    cluster.missingUntil = Infinity;
    model.changeValues(cluster, { changes: 1 });
  },
];
const FAILING: Situation = [
  'fails',
  (cluster, model) => {
    cluster.rejectsUntil = Infinity;
    model.changeValues(cluster, { changes: 1 });
  },
];

test.each([SUSPENDED, WAITING])(
  'a rollback that the operator missed halts the revision, even if the HelmRelease %s by then',
  (_, obstruct) =>
    Scenario.play({ dev: { traits: { rollbacks: 1 } }, prod: { wave: 1 } }, async (scenario) => {
      const { model } = scenario;
      const dev = scenario.cluster('dev');
      dev.traits = { ...dev.traits, waits: true };
      scenario.edit('B', 'breaks all');
      await scenario.passUntil(() => scenario.written('dev') === 'B');
      await model.kill();
      await scenario.passUntil(() => dev.flux.state === 'gave up');
      obstruct(dev, model);
      await scenario.pass(5);
      model.start();
      await scenario.pass(90);
      expect([scenario.written('prod'), scenario.condition('prod').reason]).toEqual(['A', 'ChangeHalted']);
    }),
);

describe('a canary that is paused after Flux has applied a bad revision', () => {
  async function pauseCanary(scenario: Scenario): Promise<SimulatedCluster> {
    const dev = scenario.cluster('dev');
    scenario.edit('B', 'breaks all');
    await scenario.passUntil(() => scenario.written('dev') === 'B');
    dev.plane = { ...dev.plane, pause: 'spec' };
    await scenario.passUntil(() => dev.flux.state === 'gave up');
    return dev;
  }

  test('stays the canary, is counted for the alert, and takes the revert of a user', () =>
    Scenario.play({ dev: {}, prod: { wave: 1 } }, async (scenario) => {
      const dev = await pauseCanary(scenario);
      await scenario.pass(60);
      expect([scenario.written('dev'), scenario.written('prod')]).toEqual(['B', 'A']);
      expect(scenario.model.clustersAwaitingCanary).toBe(1);
      scenario.edit('A');
      await scenario.passUntil(() => dev.mountedHash === scenario.hash('A'));
      expect(scenario.model.clustersAwaitingCanary).toBe(0);
    }));

  test.each([SUSPENDED, WAITING, FAILING])('stays the canary if its HelmRelease %s', (_, obstruct) =>
    Scenario.play({ dev: {}, prod: { wave: 1 } }, async (scenario) => {
      const dev = await pauseCanary(scenario);
      obstruct(dev, scenario.model);
      await scenario.pass(60);
      expect([scenario.written('dev'), scenario.written('prod')]).toEqual(['B', 'A']);
      dev.plane = { ...dev.plane, pause: undefined };
      await scenario.passUntil(() => scenario.condition('prod').reason === 'ChangeHalted');
    }),
  );
});
