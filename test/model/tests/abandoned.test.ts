import { DEFAULT_TRAITS } from '../cluster.ts';
import { Scenario } from '../scenario.ts';
import { runPrintedChangeNow, runPrintedCommands } from '../user.ts';

const PRODUCTION = { prod: { namespace: 'other', wave: 2 }, peer: { namespace: 'other', wave: 2 } };
const FLEET = { staging: { wave: 1 }, ...PRODUCTION };

/** Starts revision B, and returns ten minutes into the soak time of `staging`. */
async function startSoak(s: Scenario): Promise<void> {
  s.model.edit('q', { rules: 'A' });
  s.model.edit('p', { soak: '1h' });
  s.edit('B');
  await s.passUntil(() => s.hasArrived('staging'));
  await s.pass(10);
}

async function restart(s: Scenario): Promise<void> {
  await s.model.kill();
  s.model.start();
}

const undo = (s: Scenario, namespace = 'ns') => s.model.undo(namespace, 'p', s.hash('A'));
const readState = (s: Scenario, name = 'prod') => [s.written(name), s.condition(name).reason];
const ABANDONED = ['A', 'TestAbandoned'];

describe.each<[string, (s: Scenario) => void]>([
  ['undoes the edit', undo],
  ['references another policy', ({ model }) => model.editDeployment('staging', { policy: 'q' })],
  ['is deleted', (s) => s.model.remove(s.cluster('staging'))],
  [
    'is paused and undoes the edit',
    (s) => {
      s.model.editDeployment('staging', { isPaused: true });
      undo(s);
    },
  ],
  [
    'loses its whole namespace',
    (s) => {
      s.model.remove(s.cluster('staging'));
      for (const path of [...s.model.api.objects.keys()])
        if (path.includes('/namespaces/ns/')) s.model.api.remove(path);
    },
  ],
])('if staging %s during its soak time', (_, react) => {
  test.each([{}, { kind: 'dark' as const }, { hasClass: true }, { hasKcm: true }])(
    'production waits, also after a restart (%j)',
    (traits) =>
      Scenario.play({ staging: { wave: 1, traits }, prod: { ...PRODUCTION.prod, traits } }, async (s) => {
        await startSoak(s);
        react(s);
        await s.pass(2);
        expect(readState(s)).toEqual(ABANDONED);
        await restart(s);
        await s.pass(90);
        expect(readState(s)).toEqual(ABANDONED);
        expect(s.model.clustersAwaitingCanary).toBe(1);
      }),
  );

  test('production waits although the operator was down', () =>
    Scenario.play(FLEET, async (s) => {
      await startSoak(s);
      await s.model.kill();
      react(s);
      await s.pass(90);
      s.model.start();
      await s.pass(30);
      expect(readState(s)).toEqual(ABANDONED);
    }));
});

describe('after an abandoned test', () => {
  const play = (events: (s: Scenario) => Promise<void>, fleet = {}) =>
    Scenario.play({ ...FLEET, ...fleet }, async (s) => {
      await startSoak(s);
      undo(s);
      await s.pass(30);
      expect(readState(s)).toEqual(ABANDONED);
      await events(s);
    });

  test('the printed command lets one cluster repeat the test, and the others follow', () =>
    play(async (s) => {
      runPrintedChangeNow(s.model, s.cluster('prod'));
      await s.passUntil(() => s.hasArrived('prod'));
      expect(readState(s, 'peer')).toEqual(['A', 'ChangeQueued']);
      expect(await s.passUntil(() => s.written('peer') === 'B')).toBeGreaterThan(58);
    }));

  test.each(['B', 'C'])(
    'an edit to %s in all namespaces needs no command, soaks, and leaves no pending tests behind',
    (revision) =>
      play(async (s) => {
        s.edit(revision);
        await s.passUntil(() => s.hasArrived('staging'));
        expect(await s.passUntil(() => s.written('prod') === revision)).toBeGreaterThan(58);
        expect(JSON.stringify([...s.model.api.objects.values()])).not.toContain('auditpolicy.dev/trial');
      }),
  );

  test('a namespace that has reverted too, and may test, can use the same rules later', () =>
    play(async (s) => {
      s.model.canaryWave = 2;
      s.model.edit('p', {});
      undo(s, 'other');
      await s.pass(5);
      await restart(s);
      s.model.undo('other', 'p', s.hash('B'));
      await s.pass(30);
      expect(readState(s)).toEqual(['B', 'Succeeded']);
    }));

  test('a namespace that was not waiting, and may test, can use the same rules, while production still waits', () =>
    play(
      async (s) => {
        s.model.canaryWave = 2;
        s.model.edit('q', { rules: 'B', soak: '1h' });
        s.model.editDeployment('team', { policy: 'q' });
        await s.passUntil(() => s.hasArrived('team'));
        expect(s.written('prod')).toBe('A');
      },
      { team: { wave: 2 } },
    ));

  test('production keeps waiting if its policy is deleted and created again', () =>
    play(async (s) => {
      s.model.api.remove('/apis/k0rdent.mirantis.com/v1beta1/namespaces/other/clusterauditpolicies/p');
      await s.passUntil(() => s.condition('prod').reason === 'PolicyNotFound');
      s.model.edit('p', {});
      await s.pass(5);
      expect(readState(s)).toEqual(ABANDONED);
    }));

  test('a new cluster with the revision does not release production', () =>
    play(async (s) => {
      s.model.create(
        'new',
        // The size limit of a ClusterClass keeps the cluster from starting with the revision of its neighbours.
        { ...DEFAULT_TRAITS, hasClass: true },
        { policy: 'p', wave: 2, isPaused: false, changeNow: '' },
        'other',
      );
      await s.pass(100);
      expect([s.written('new'), ...readState(s)]).toEqual(['B', ...ABANDONED]);
    }));

  test('an even earlier wave that has passed does not release production', () =>
    play(
      async (s) => {
        await s.pass(90);
        expect([s.written('dev'), ...readState(s)]).toEqual(['B', ...ABANDONED]);
      },
      { dev: { namespace: 'other' } },
    ));
});

test('a test that has passed is not abandoned when its cluster is deleted', () =>
  Scenario.play(
    { ...FLEET, prod: { ...PRODUCTION.prod, window: '03:00-04:00' }, peer: { wave: 3 } },
    async (s) => {
      s.model.canaryWave = 2;
      await startSoak(s);
      await s.pass(60);
      s.model.remove(s.cluster('staging'));
      await restart(s);
      await s.pass(120);
      expect(s.written('prod')).toBe('B');
    },
  ));

test.each<[string, (s: Scenario) => void]>([
  ['a pause', ({ model }) => model.editDeployment('staging', { isPaused: true })],
  ['a hold', ({ model }) => model.edit('p', { propagation: 'Hold' })],
  ['a replaced HelmRelease', (s) => s.model.removeReference(s.cluster('staging'))],
])('%s neither shortens a soak time nor needs a command', (_, react) =>
  Scenario.play({ staging: { traits: { hasDependency: true } }, prod: { wave: 1 } }, async (s) => {
    await startSoak(s);
    s.model.edit('q', { rules: 'B' });
    s.model.editDeployment('prod', { policy: 'q' });
    await s.pass(2);
    react(s);
    expect(await s.passUntil(() => s.written('prod') === 'B')).toBeGreaterThan(46);
  }),
);

test.each([0, 1])('pointing a broken canary at another policy does not send the edit to wave %i', (wave) =>
  Scenario.play({ dev: {}, prod: { wave } }, async (s) => {
    s.model.edit('q', { rules: 'A' });
    s.edit('B', 'breaks all');
    await s.passUntil(() => s.cluster('dev').deadNode !== undefined);
    s.model.editDeployment('dev', { policy: 'q' });
    await s.passUntil(() => s.hasArrived('dev'));
    await restart(s);
    await s.pass(60);
    expect(readState(s)).toEqual(ABANDONED);
  }),
);

test('the same wave waits for a blocked canary without Cluster API, also after that canary is deleted', () =>
  Scenario.play({ dev: { traits: { kind: 'dark' } }, prod: { traits: { kind: 'dark' } } }, async (s) => {
    s.cluster('dev').missingUntil = Infinity;
    s.edit('B');
    await s.pass(60);
    expect(s.condition('prod').message).toContain('Its canary is stuck');
    s.model.remove(s.cluster('dev'));
    await s.pass(5);
    expect(readState(s)).toEqual(ABANDONED);
  }));

test('a single node with upgrade remediation waits for consent', () =>
  Scenario.play({ edge: { traits: { kind: 'single', rollbacks: 1 } } }, async (s) => {
    s.edit('B');
    await s.pass(10);
    expect(readState(s, 'edge')).toEqual(['A', 'ConsentNeeded']);
    expect(s.condition('edge').message).toMatch(/Remove spec.upgrade.remediation.* To consent, run/);
    runPrintedCommands(s.model, s.cluster('edge'));
    await s.passUntil(() => s.hasArrived('edge'));
  }));

test('a broken canary says that a hold keeps the revert from it', () =>
  Scenario.play(FLEET, async (s) => {
    s.edit('B', 'breaks all');
    await s.passUntil(() => s.condition('staging').reason === 'RolloutFailed');
    s.model.edit('p', { propagation: 'Hold', rules: 'A' });
    await s.pass(2);
    expect(s.condition('staging').message).toContain('the hold also stops a fix or revert');
  }));
