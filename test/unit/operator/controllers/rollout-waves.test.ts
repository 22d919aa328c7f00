import { withState } from '../../../support/provider/model.ts';
import { createRandom } from '../../../support/random.ts';
import { DEFAULT_TRAITS, type Fault, type SimulatedCluster, type Traits } from '../../../model/cluster.ts';
import { RolloutModel } from '../../../model/model.ts';
import { Scenario } from '../../../model/scenario.ts';
import { runPrintedCommands } from '../../../model/user.ts';

const HEALTHY: Traits = { ...DEFAULT_TRAITS, hasEtcd: false };
const NEEDS_CONSENT = { kind: 'k0s', hasTwoNodes: true } as const;

let model: RolloutModel;
let staging: SimulatedCluster;
let production: SimulatedCluster;

/** Starts two clusters that run a policy, each in its own namespace and wave. Only one may change at a time. */
async function start(
  first: Partial<Traits> = {},
  second: Partial<Traits> = {},
  waves = [-1, 0],
): Promise<void> {
  model = new RolloutModel(createRandom(1), { maxConcurrentChanges: 1 }, ['staging', 'production']);
  model.edit('p', { rules: 'first' });
  const add = (name: string, traits: Partial<Traits>, wave = 0) =>
    model.add(
      name,
      { ...HEALTHY, ...traits },
      { policy: 'p', wave, isPaused: false, changeNow: model.getPolicyHash('p') },
      name,
    );
  [staging, production] = [add('staging', first, waves[0]), add('production', second, waves[1])];
  model.start();
  await pass(30);
}

afterEach(() => model.kill());

const edit = (soak = '', rules = 'second', fault: Fault = 'none') => model.edit('p', { rules, soak }, fault);
const hasEdit = (cluster: SimulatedCluster) => cluster.values === model.getDesiredHash(cluster.name);
const isDone = (cluster: SimulatedCluster) => hasEdit(cluster) && model.record(cluster).state === 'done';
const isBooting = ({ plane }: SimulatedCluster) => plane.nodes.some(({ state }) => state === 'starting');

async function pass(minutes: number): Promise<void> {
  for (let minute = 0; minute < minutes; minute += 1) await model.pass();
}

async function within(minutes: number, isReached: () => boolean): Promise<void> {
  for (const end = model.now + minutes; !isReached() && model.now < end;) await model.pass();
  expect(isReached()).toBe(true);
}

function failNode(cluster: SimulatedCluster): void {
  cluster.plane = withState(cluster.plane, cluster.plane.nodes.slice(0, 1), 'failing');
  cluster.nodeFailsUntil = Infinity;
}

describe('a soak time', () => {
  async function soak(traits: Partial<Traits> = {}): Promise<void> {
    await start(traits);
    edit('20m');
    await within(20, () => isDone(staging));
  }

  test.each([
    ['kubeadm', 2, 4],
    ['k0s', 18, 4],
    ['hosted', 18, 4],
    ['single', 18, 15],
  ] as const)(
    'an outage of a %s cluster after %d minutes halts the revision %d minutes later, until it recovers',
    async (kind, minutes, limit) => {
      await soak({ kind });
      await pass(minutes);
      staging.isApiServerDown = true;
      await pass(limit - 1);
      expect(model.halts()).toEqual([]);
      await within(3, () => model.condition(production).reason === 'ChangeHalted');
      staging.isApiServerDown = false;
      await pass(19);
      expect(hasEdit(production)).toBe(false);
      await within(10, () => hasEdit(production));
    },
  );

  test('an outage after a fix halts the fix too', async () => {
    await soak();
    staging.isApiServerDown = true;
    await pass(10);
    edit('20m', 'third');
    await within(3, () => hasEdit(staging));
    staging.isApiServerDown = false;
    await within(20, () => isDone(staging));
    staging.isApiServerDown = true;
    await pass(6);
    expect(model.condition(production).reason).toBe('ChangeHalted');
  });

  test('a failing node halts nothing, and delays the next wave until the deadline', async () => {
    await soak();
    failNode(staging);
    await pass(48);
    expect([hasEdit(production), model.halts()]).toEqual([false, []]);
    await within(4, () => hasEdit(production));
  });

  test('an outage while the control plane is paused halts nothing, and delays the next wave while no other cluster runs the revision', async () => {
    await soak();
    Object.assign(staging, {
      isApiServerDown: true,
      plane: { ...staging.plane, pause: 'control-plane-annotation' },
    });
    await pass(90);
    expect([hasEdit(production), model.halts()]).toEqual([false, []]);
    staging.isApiServerDown = false;
    await within(4, () => hasEdit(production));
  });

  test('a later outage halts nothing', async () => {
    await soak();
    await pass(21);
    staging.isApiServerDown = true;
    await pass(40);
    expect([isDone(production), model.halts()]).toEqual([true, []]);
  });
});

describe('the order of waves', () => {
  test.each([
    ['staging', [-1, 0]],
    ['staging', [1, 2]],
    ['production', [0, 0]],
  ])('%s goes first with the waves %j, if a commit changes production first', async (name, waves) => {
    await start({}, {}, waves);
    model.edit('q', { rules: 'renamed' });
    model.commitReference('production', 'q', 0);
    model.commitReference('staging', 'q', 59);
    await pass(1);
    expect([staging, production].filter(hasEdit)).toMatchObject([{ name }]);
  });

  test('production waits for a staging cluster that is busy after a long hold', async () => {
    await start();
    model.canaryWave = 0;
    model.edit('p', { rules: 'second', propagation: 'Hold' });
    await pass(40);
    failNode(staging);
    await pass(2);
    model.edit('p', { propagation: '' });
    await pass(29);
    expect(hasEdit(production)).toBe(false);
    await within(3, () => hasEdit(production));
  });

  test('a second edit does not go to production first because one of its nodes is booting', async () => {
    await start({}, { kind: 'k0s' });
    edit();
    await within(30, () => isBooting(production));
    edit('', 'third');
    await within(20, () => [staging, production].some(hasEdit));
    expect([staging, production].map(hasEdit)).toEqual([true, false]);
  });

  test.each([[[0, 1]], [[0, 0]]])(
    'with the waves %j, a cluster asks for consent only after the canary',
    async (waves) => {
      await start(NEEDS_CONSENT, {}, waves.toReversed());
      edit();
      await pass(3);
      expect(model.condition(staging).reason).toBe('ChangeQueued');
      await within(20, () => model.condition(staging).reason === 'ConsentNeeded');
      expect(isDone(production)).toBe(true);
    },
  );
});

test.each<[string, RegExp, () => unknown, Partial<Traits>?]>([
  ['fails every write with 500', /failed calling webhook/, () => model.unwritable.add('staging')],
  ['is in an unreadable namespace', /cannot list/, () => (model.unsyncedNamespace = 'staging')],
  ['has an unreadable control plane', /can be read/, () => model.unreadableUntil.set('staging', Infinity)],
  ['hibernates', /paused/, () => (staging.plane = { ...staging.plane, pause: 'spec' })],
  ['gets no consent', /consent/, () => undefined, NEEDS_CONSENT],
])(
  'a staging cluster that %s says so, and delays a production wave that may test only until its deadline',
  async (...[, error, disturb, traits]) => {
    await start(traits);
    model.canaryWave = 0;
    disturb();
    edit();
    await pass(28);
    expect(hasEdit(production)).toBe(false);
    expect(model.condition(staging).message).toMatch(error);
    await within(25, () => isDone(production));
    edit('', 'third');
    await within(55, () => isDone(production));
  },
);

test.each([
  ['none', false],
  ['breaks all', true],
] as const)(
  'after a quick second edit, a booting Machine with the fault "%s" is named for deletion: %s',
  async (fault, expected) => {
    await start({ minutes: 6 });
    edit('', 'second', fault);
    await within(5, () => isBooting(staging));
    edit('', 'third');
    let isNamed = false;
    await within(70, () => {
      isNamed ||= model.condition(staging).message.includes('kubectl delete');
      runPrintedCommands(model, staging);
      return isDone(staging);
    });
    expect(isNamed).toBe(expected);
  },
);

test('a node that boots after its reference was restored does not let production go first', async () => {
  await start({ minutes: 8 }, { minutes: 5 });
  edit();
  await pass(1);
  model.removeReference(production);
  await pass(15);
  expect(isDone(staging)).toBe(false);
  expect(hasEdit(production)).toBe(false);
  await within(90, () => isDone(production));
});

test('a failing HelmRelease comes to rest while a cluster of its kind with less visible nodes soaks', () =>
  Scenario.play(
    { staging: { wave: -1, traits: { kind: 'workerless' } }, prod: { traits: { kind: 'k0s' } } },
    async (s) => {
      s.model.api.maxBurst = 500;
      s.cluster('prod').rejectsUntil = Infinity;
      s.model.changeValues(s.cluster('prod'), { changes: 1 });
      await s.pass(10);
      s.model.edit('p', { soak: '1d' });
      s.edit('B');
      await s.pass(30);
      const { length } = s.model.api.writes;
      await s.pass(30);
      expect([s.written('staging'), s.condition('prod').reason]).toEqual(['B', 'HelmReleasePending']);
      expect(s.model.api.writes).toHaveLength(length);
    },
  ));
