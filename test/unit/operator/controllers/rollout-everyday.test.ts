import { withState } from '../../../support/provider/model.ts';
import { ERRORS } from '../../../support/provider/objects.ts';
import { createRandom } from '../../../support/random.ts';
import {
  DEFAULT_TRAITS,
  type Fault,
  type Kind,
  type SimulatedCluster,
  type Traits,
} from '../../../model/cluster.ts';
import { RolloutModel } from '../../../model/model.ts';
import { followAdvice } from '../../../model/user.ts';

/** Checks the five principles of ADR 7 against everyday scenarios. */

const HEALTHY: Traits = { ...DEFAULT_TRAITS, hasEtcd: false };
const DEPLOYMENT = { policy: 'p', wave: 0, isPaused: false, changeNow: '' } as const;

let model: RolloutModel;
let clusters: SimulatedCluster[];
/** The clusters whose values have changed, in order. `broken` lists the clusters that a revision has broken. */
let changed: string[];
let broken: string[];

/** Starts clusters `c0`, `c1`, … that run a policy. */
async function start(
  ...fleet: [kind: Kind, wave: number, traits?: Partial<Traits>][]
): Promise<SimulatedCluster[]> {
  model = new RolloutModel(createRandom(1), {}, ['ns', 'other']);
  model.edit('p', { rules: 'first', propagation: 'Immediate' });
  clusters = fleet.map(([kind, wave, traits], id) =>
    model.add(`c${id}`, { ...HEALTHY, kind, ...traits }, { ...DEPLOYMENT, wave }),
  );
  model.start();
  await pass(20);
  model.edit('p', { propagation: '' });
  expect(running()).toHaveLength(fleet.length);
  [changed, broken] = [[], []];
  model.onValues = ({ name }) => changed.push(name);
  model.onBroken = ({ name }) => broken.push(name);
  return clusters;
}

afterEach(() => model.kill());

const startThreeWaves = () => start(['kubeadm', 0], ['kubeadm', 1], ['kubeadm', 2]);
const edit = (fault: Fault = 'none', rules = 'second') => model.edit('p', { rules }, fault);
const running = () =>
  clusters.filter((cluster) => cluster.runs(model.getPolicyHash('p'))).map(({ name }) => name);
const message = (cluster: SimulatedCluster | undefined) => model.condition(cluster!).message;

async function pass(minutes: number): Promise<void> {
  for (let minute = 0; minute < minutes; minute += 1) await model.pass();
}

async function until(isReached: () => boolean): Promise<void> {
  for (const end = model.now + 200; !isReached() && model.now < end;) await model.pass();
  expect(isReached()).toBe(true);
}

function failOldestNode(cluster: SimulatedCluster): void {
  cluster.plane = withState(cluster.plane, cluster.plane.nodes.slice(0, 1), 'failing');
  cluster.nodeFailsUntil = Infinity;
}

function repair(cluster: SimulatedCluster): void {
  Object.assign(cluster, { cannotDrainUntil: 0, noQuotaUntil: 0, nodeFailsUntil: 0, rejectsUntil: 0 });
  cluster.plane = { ...cluster.plane, pause: undefined };
}

describe('a revision is halted only if it caused the failure', () => {
  const problems: [string, (cluster: SimulatedCluster) => Promise<void> | void, string][] = [
    ['a stuck drain', (cluster) => void (cluster.cannotDrainUntil = Infinity), ERRORS.drain.message],
    ['a cloud quota', (cluster) => void (cluster.noQuotaUntil = Infinity), ERRORS.quota.message],
    ['a failing old node', failOldestNode, ERRORS.node.message],
    [
      'a pause while a node starts',
      async (cluster) => {
        await until(() => cluster.plane.nodes.length === 4);
        cluster.plane = { ...cluster.plane, pause: 'spec' };
      },
      'is paused in Cluster API',
    ],
    [
      'a Kubernetes upgrade that hangs',
      (cluster) => {
        cluster.traits = { ...cluster.traits, minutes: 100 };
        model.changeValues(cluster, { kubernetes: 1 });
      },
      'a Kubernetes upgrade is in progress',
    ],
  ];

  describe.each(['kubeadm', 'k0s'] as const)('%s', (kind) => {
    test.each(problems)(
      '%s in a non-canary cluster blocks only that cluster',
      async (_, begin, expectedText) => {
        const [, second] = await start([kind, 0], [kind, 1], [kind, 2]);
        edit();
        await until(() => changed.includes('c1'));
        await begin(second!);
        await pass(70);
        expect(model.halts()).toEqual([]);
        expect(running()).toEqual(['c0', 'c2']);
        expect(message(second)).toContain(expectedText);
        expect(message(second)).not.toMatch(/correct/i);
        repair(second!);
        second!.traits = { ...HEALTHY, kind };
        await pass(60);
        expect(running()).toEqual(['c0', 'c1', 'c2']);
        expect(model.halts()).toEqual([]);
      },
    );
  });

  test.each(problems.filter(([name]) => name.includes('drain')))(
    'after %s in the canary, another cluster that may test becomes the canary',
    async (_, begin) => {
      const [canary] = await startThreeWaves();
      model.canaryWave = 1;
      edit();
      await until(() => changed.length > 0);
      await begin(canary!);
      await pass(110);
      expect(running()).toEqual(['c1', 'c2']);
      expect(model.halts()).toEqual([]);
    },
  );

  test.each(problems.filter(([name]) => name.includes('old node')))(
    'a canary with %s stays the canary until it is repaired',
    async (_, begin) => {
      const [canary, second] = await startThreeWaves();
      edit();
      await until(() => changed.length > 0);
      await begin(canary!);
      await pass(110);
      expect([changed, model.halts()]).toEqual([['c0'], []]);
      expect(message(second)).toContain('Its canary is stuck');
      repair(canary!);
      await pass(60);
      expect(running()).toEqual(['c0', 'c1', 'c2']);
    },
  );

  test("while the canary's Machine may still be booting, the other clusters wait and their conditions explain how to proceed", async () => {
    const [canary, second] = await startThreeWaves();
    edit();
    await until(() => canary!.plane.nodes.some(({ state }) => state === 'starting'));
    canary!.plane = { ...canary!.plane, pause: 'spec' };
    await pass(120);
    expect([changed, model.halts()]).toEqual([['c0'], []]);
    expect(message(second)).toContain(
      `clusterdeployment -n ns c1 auditpolicy.dev/change-now=${model.getPolicyHash('p')}`,
    );
    model.editDeployment('c1', { changeNow: model.getPolicyHash('p') });
    await pass(40);
    expect(running()).toEqual(['c1', 'c2']);
  });

  test('a bad revision is halted once cloud quota is available and the first new node boots', async () => {
    const [canary] = await startThreeWaves();
    canary!.noQuotaUntil = model.now + 25;
    edit('breaks all');
    await pass(120);
    expect([changed, model.halts()]).toMatchObject([['c0'], [{ name: 'c0' }]]);
  });

  test('a revision is not halted by an API server outage that starts before any node runs the revision', async () => {
    const [canary] = await startThreeWaves();
    canary!.noQuotaUntil = Infinity;
    edit();
    await until(() => changed.length > 0);
    canary!.isApiServerDown = true;
    await pass(60);
    expect(model.halts()).toEqual([]);
  });

  test('a cluster whose HelmRelease is already failing is not chosen as the canary, and its rollback does not cause a halt', async () => {
    const [failing] = await start(['kubeadm', 0, { rollbacks: 1 }], ['kubeadm', 0], ['kubeadm', 0]);
    failing!.rejectsUntil = Infinity;
    model.changeValues(failing!, { changes: 1 });
    await pass(2);
    for (const rules of ['second', 'third']) {
      changed = [];
      edit('none', rules);
      await pass(1);
      expect(message(failing)).toMatch(/failed calling webhook.*resetAt=/);
      await pass(60);
      expect(changed[0]).not.toBe('c0');
      expect([running(), model.halts()]).toEqual([['c1', 'c2'], []]);
      expect(message(failing)).toContain('failed calling webhook');
      expect(message(failing)).not.toMatch(/correct/i);
    }
    repair(failing!);
    followAdvice(model, failing!);
    await pass(30);
    expect(running()).toHaveLength(3);
  });

  test("a revision is not halted if a cluster's policy reference is removed while its API server is down", async () => {
    const [cluster] = await startThreeWaves();
    cluster!.isApiServerDown = true;
    await pass(5);
    model.removeReference(cluster!);
    await pass(60);
    expect([cluster!.values, model.halts()]).toEqual([model.getPolicyHash('p'), []]);
  });
});

describe('writing the running revision again does not count as a change', () => {
  const countMachines = () => clusters.map(({ plane }) => plane.machinesMade);

  test.each(['move', 'git'] as const)('nodes are not replaced after a restore from %s', async (from) => {
    await start(['kubeadm', 0], ['k0s', 1], ['hosted', 2], ['single', 2]);
    const before = countMachines();
    model.edit('p', { propagation: 'Hold' });
    for (const cluster of clusters) {
      Object.assign(cluster, { isSuspended: true, resumesAt: model.now + 90, silentUntil: model.now + 60 });
      cluster.plane = { ...cluster.plane, pause: 'spec' };
    }
    model.restore('ns', from);
    await pass(1);
    expect(clusters.map(({ values }) => values)).toEqual(clusters.map(() => model.getPolicyHash('p')));
    await pass(70);
    clusters.forEach(repair);
    await pass(60);
    expect(changed).toHaveLength(2 * clusters.length);
    expect(countMachines()).toEqual(before);
    expect(clusters.map((cluster) => model.condition(cluster).reason)).toEqual(
      clusters.map(() => 'Succeeded'),
    );
  });

  test.each<[Kind, string]>([
    ['kubeadm', 'is kept'],
    ['kubeadm', 'is deleted'],
    ['dark', 'is kept'],
  ])(
    'a held edit is not delivered to a recreated HelmRelease (%s) when the ConfigMap %s',
    async (kind, configMap) => {
      const [cluster] = await start([kind, 0]);
      const before = cluster!.values;
      model.edit('p', { rules: 'second', propagation: 'Hold' });
      await pass(2);
      await model.kill();
      if (configMap === 'is deleted') model.loseConfigMap(cluster!);
      model.recreateRelease(cluster!);
      model.start();
      await model.clock.advance(1000);
      await pass(60);
      expect([cluster!.values, cluster!.runs(before), model.condition(cluster!).reason]).toEqual([
        before,
        true,
        'ChangeHeld',
      ]);
    },
  );

  test('if the running revision is lost, the message warns against resuming and suggests a working command', async () => {
    const [cluster] = await start(['kubeadm', 0]);
    const before = cluster!.values;
    model.edit('p', { rules: 'second', propagation: 'Hold' });
    cluster!.isSuspended = true;
    model.restore('ns', 'git');
    await pass(5);
    expect(message(cluster)).toMatch(
      new RegExp(`Do not resume it yet: Flux would remove hash ${before}.*change-now=`),
    );
    model.editDeployment('c0', { changeNow: model.getPolicyHash('p') });
    await pass(90);
    expect(cluster!.values).toBe(model.getPolicyHash('p'));
    expect(message(cluster)).toContain('Resume it with');
  });
});

describe('a halt never leaves a new cluster unaudited without reporting it', () => {
  async function create(namespace = 'ns'): Promise<SimulatedCluster> {
    await until(() => model.halts().length > 0);
    model.create('new', HEALTHY, DEPLOYMENT, namespace);
    await model.clock.advance(1000);
    await pass(30);
    return model.clusters.get('new')!;
  }

  test('a new cluster does not receive a halted revision, although it has passed its canary', async () => {
    await start(['kubeadm', 0], ['kubeadm', 1, { isSusceptible: true }], ['kubeadm', 2]);
    const before = model.getPolicyHash('p');
    edit('breaks some');
    expect((await create()).runs(before)).toBe(true);
    expect([running(), model.halts()]).toMatchObject([['c0'], [{ name: 'c1' }]]);
  });

  test.each<[string, Fault]>([
    ['the first canary', 'breaks all'],
    ['the canary of another kind', 'breaks kubeadm'],
  ])(
    'a new cluster reports that it has no audit policy if the revision was halted for breaking %s',
    async (_, fault) => {
      await start(['hosted', 0], ['kubeadm', 1]);
      edit(fault);
      expect(message(await create('other'))).toContain(
        'This cluster has no audit policy, so it records nothing.',
      );
    },
  );
});

describe('the canary is representative of the clusters that follow it', () => {
  const busy: [string, (cluster: SimulatedCluster) => void][] = [
    ['upgrades Kubernetes', (cluster) => model.changeValues(cluster, { kubernetes: 1 })],
    ['replaces a node', (cluster) => cluster.deleteNode(cluster.plane.nodes[0]!.name)],
    ['gets other values', (cluster) => model.changeValues(cluster, { changes: 1 })],
  ];
  test.each(busy)('the production cluster waits while the staging cluster %s', async (_, begin) => {
    const [staging] = await startThreeWaves();
    begin(staging!);
    await pass(1);
    edit('breaks all');
    await pass(90);
    expect(broken).toEqual(['c0']);
  });

  test('the production cluster waits for an unhealthy staging cluster beyond the deadline', async () => {
    const [staging] = await startThreeWaves();
    failOldestNode(staging!);
    await pass(2);
    edit();
    await pass(69);
    expect(changed).toEqual([]);
  });

  test('a cluster whose nodes the operator can observe is preferred as the canary', async () => {
    await start(['dark', 0], ['dark', 0], ['other', 0], ['workerless', 0], ['kubeadm', 0]);
    edit('breaks all');
    await pass(90);
    expect(changed).toEqual(['c4']);
  });

  test('an edit that works on a hosted canary but fails on kubeadm breaks only one kubeadm cluster', async () => {
    await start(['hosted', 0], ...Array.from({ length: 12 }, (): [Kind, number] => ['kubeadm', 1]));
    edit('breaks kubeadm');
    await pass(90);
    expect(broken).toHaveLength(1);
  });

  test('the canaries for two different control-plane kinds do not roll out at the same time', async () => {
    await start(['hosted', 0], ['kubeadm', 1], ['k0s', 1]);
    edit();
    await until(() => changed.length > 1);
    await pass(3);
    expect(changed).toHaveLength(2);
    await pass(40);
    expect(running()).toHaveLength(3);
  });

  test('a deleted canary is not silently replaced by another cluster with the same control-plane kind', async () => {
    await start(['hosted', 0], ['kubeadm', 1], ['kubeadm', 1]);
    edit('breaks kubeadm');
    await until(() => broken.length > 0);
    model.remove(model.clusters.get(broken[0]!)!);
    await pass(60);
    expect(broken).toHaveLength(1);
    expect([...model.clusters.values()].map((cluster) => model.condition(cluster).reason)).toEqual([
      'Succeeded',
      'CanaryDeleted',
    ]);
  });
});

describe('a halt is lifted only by recovery or by the change-now annotation', () => {
  test('change-now lifts the halt after the broken cluster is deleted', async () => {
    const [canary, second] = await start(
      ['kubeadm', 0, { isSusceptible: true }],
      ['kubeadm', 1],
      ['kubeadm', 2],
    );
    edit('breaks some');
    await until(() => model.halts().length > 0);
    model.remove(canary!);
    await pass(60);
    const [, hash = ''] = /^Revision (\w+) is halted/.exec(message(second)) ?? [];
    expect(running()).toEqual([]);
    model.editDeployment('c1', { changeNow: hash });
    await pass(40);
    expect([running(), model.halts()]).toEqual([['c1', 'c2'], []]);
  });

  test('if a HelmRelease is suspended after a rollback, it keeps its values, and the condition warns against resuming it', async () => {
    const [canary] = await start(['kubeadm', 0, { rollbacks: 1 }], ['kubeadm', 1]);
    edit();
    await model.clock.advance(1000);
    canary!.rejectsUntil = model.now + 2;
    await until(() => model.halts().length > 0);
    canary!.isSuspended = true;
    await pass(3);
    expect(canary!.values).toBe(model.getPolicyHash('p'));
    expect(message(canary)).toContain('Do not resume it yet');
    canary!.isSuspended = false;
    await pass(60);
    expect([running(), model.halts()]).toEqual([['c0', 'c1'], []]);
  });
});
