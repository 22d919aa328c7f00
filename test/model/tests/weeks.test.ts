import { mergePatch } from '../memory-api.ts';
import { Scenario } from '../scenario.ts';
import { DEFAULT_TRAITS } from '../cluster.ts';

/** Every scenario starts on Thursday, 2026-01-01, a few minutes after 00:00 UTC. */
const HOUR = 60;
const TONIGHT = '03:00-04:00';
const NEXT_WEEK = 'Wed 02:00-06:00';
const prod = { wave: 1 };

function patchObject({ model: { api } }: Scenario, pathEnd: string, patch: object): void {
  const path = [...api.objects.keys()].find((each) => each.endsWith(pathEnd)) ?? '';
  api.put(path, mergePatch(api.objects.get(path), patch));
}

describe('a window only delays', () => {
  test('unobservable clusters wait for the window of the only real canary', () =>
    Scenario.play({ seen: { window: TONIGHT }, dark: { traits: { kind: 'dark' } } }, async (s) => {
      s.edit('B', 'breaks all');
      await s.pass(HOUR);
      expect(s.condition('dark').message).toContain('window that opens at 2026-01-01 03:00 UTC');
      await s.pass(3 * HOUR);
      expect([s.written('dark'), s.condition('dark').reason]).toEqual(['A', 'ChangeHalted']);
    }));

  test.each([
    [25, 'A'],
    [35, 'B'],
  ])(
    'after staging was suspended for %i minutes, a production wave that may test has revision %s',
    (minutes, revision) =>
      Scenario.play({ staging: { window: TONIGHT }, prod }, async (s) => {
        s.model.canaryWave = 1;
        s.edit('B');
        await s.pass(HOUR);
        s.cluster('staging').isSuspended = true;
        await s.pass(minutes);
        s.cluster('staging').isSuspended = false;
        await s.pass(10);
        expect(s.written('prod')).toBe(revision);
      }),
  );

  test.each(['needs consent', 'cannot be written'])(
    'the deadline of a lab that %s outlasts its window, but not the revision',
    (problem) => {
      const lab = {
        window: '01:00-02:00',
        traits: { kind: 'k0s', hasTwoNodes: problem === 'needs consent' },
      } as const;
      return Scenario.play({ lab, prod: { ...prod, window: TONIGHT } }, async (s) => {
        if (!lab.traits.hasTwoNodes) s.model.unwritable.add('lab');
        s.model.canaryWave = 1;
        s.edit('B');
        await s.passUntil(() => s.hasArrived('prod'), 3.5 * HOUR);
        s.edit('C');
        await s.pass(HOUR);
        expect([s.written('lab'), s.written('prod')]).toEqual(['A', 'B']);
      });
    },
  );
});

describe('a window leaves no cluster unaudited', () => {
  async function createUnseen(s: Scenario, minutes: number): Promise<void> {
    await s.model.kill();
    s.model.create(
      'fresh',
      DEFAULT_TRAITS,
      { policy: 'p', wave: 1, isPaused: false, changeNow: '', window: NEXT_WEEK },
      'ns',
    );
    await s.pass(minutes);
    s.model.start();
  }

  test.each([1, 3 * HOUR])(
    'a cluster that was installed during an outage of %i minutes gets its policy',
    (minutes) =>
      Scenario.play({ dev: {} }, async (s) => {
        await createUnseen(s, minutes);
        await s.pass(30);
        expect(s.hasArrived('fresh')).toBe(true);
      }),
  );

  test('an upgrade does not start a first policy that already waits for its window', () =>
    Scenario.play({ dev: {} }, async (s) => {
      await createUnseen(s, 20);
      await s.model.kill();
      const lastTransitionTime = new Date(s.model.clock.now()).toISOString();
      const conditions = [
        { type: 'ClusterAuditPolicyReady', status: 'False', reason: 'OutsideWindow', lastTransitionTime },
      ];
      patchObject(s, '/ns/clusterdeployments/fresh', { status: { conditions } });
      s.model.start();
      await s.pass(2);
      expect([s.written('fresh'), s.condition('fresh').reason]).toEqual(['none', 'OutsideWindow']);
    }));

  test('a new cluster starts with the tested revision while the canary waits for its window', () =>
    Scenario.play({ canary: { window: TONIGHT }, late: { window: NEXT_WEEK } }, async (s) => {
      s.edit('B');
      await createUnseen(s, 1);
      await s.pass(15);
      expect([s.written('fresh'), s.written('canary')]).toEqual(['A', 'A']);
    }));

  test('a new cluster in a new namespace waits for the canary, but not for the rest of a lower wave', () =>
    Scenario.play(
      { canary: { window: TONIGHT, namespace: 'other' }, late: { window: NEXT_WEEK, namespace: 'other' } },
      async (s) => {
        s.edit('B');
        await createUnseen(s, 1);
        await s.passUntil(() => s.written('canary') === 'B', 3 * HOUR);
        expect(s.written('fresh')).toBe('none');
        await s.pass(15);
        expect([s.written('fresh'), s.written('late')]).toEqual(['B', 'A']);
      },
    ));

  test('a rebuild from Git with a pending edit gets that edit', () =>
    Scenario.play({ dev: {}, prod: { ...prod, window: NEXT_WEEK } }, async (s) => {
      s.edit('B');
      await s.pass(HOUR);
      s.model.restore('ns', 'git');
      await s.pass(40);
      expect(s.hasArrived('prod')).toBe(true);
    }));

  test('a recreated HelmRelease gets its old revision back, and the edit keeps waiting', () =>
    Scenario.play({ dev: {}, prod: { ...prod, window: NEXT_WEEK } }, async (s) => {
      s.edit('B');
      await s.pass(HOUR);
      s.model.recreateRelease(s.cluster('prod'));
      await s.pass(40);
      expect([s.written('prod'), s.condition('prod').reason]).toEqual(['A', 'OutsideWindow']);
    }));

  test('the first policy of an old cluster still waits', () =>
    Scenario.play({ old: { policy: undefined, window: NEXT_WEEK } }, async (s) => {
      s.model.editDeployment('old', { policy: 'p' });
      await s.pass(5);
      expect(s.condition('old').reason).toBe('OutsideWindow');
    }));
});

test('production waits while all of staging is down, and follows when one cluster returns', () =>
  Scenario.play({ s1: {}, s2: {}, prod: { ...prod, window: TONIGHT } }, async (s) => {
    s.edit('B');
    await s.pass(HOUR);
    for (const name of ['s1', 's2']) s.cluster(name).isApiServerDown = true;
    await s.pass(2.5 * HOUR);
    expect(s.condition('prod').message).toContain('Every cluster that runs this revision is down');
    expect(s.model.clustersAwaitingCanary).toBe(1);
    s.cluster('s2').isApiServerDown = false;
    await s.pass(3);
    expect(s.written('prod')).toBe('B');
  }));

describe('a typo', () => {
  test("in another team's soak time delays a cluster only until the deadline", () =>
    Scenario.play({ lab: { namespace: 'other' }, prod }, async (s) => {
      s.model.canaryWave = 1;
      s.edit('B');
      patchObject(s, '/other/clusterauditpolicies/p', {
        metadata: { annotations: { 'auditpolicy.dev/soak': 'one day' } },
      });
      await s.passUntil(() => s.hasArrived('lab'));
      await s.pass(25);
      expect(s.written('prod')).toBe('A');
      await s.pass(10);
      expect(s.written('prod')).toBe('B');
    }));

  test('in a window holds its own namespace, and others only until the deadline', () =>
    Scenario.play(
      { lab: { window: 'weekends' }, prod, foreign: { namespace: 'other', wave: 2 } },
      async (s) => {
        s.model.canaryWave = 2;
        s.edit('B');
        await s.pass(25);
        expect(s.written('foreign')).toBe('A');
        expect(s.condition('foreign').message).toContain('invalid window');
        expect(s.condition('foreign').message).not.toMatch(/\b(lab|ns)\b/);
        await s.pass(10);
        expect(s.written('foreign')).toBe('B');
        await s.pass(2 * HOUR);
        expect(s.condition('prod').message).toContain('Fix the invalid annotation auditpolicy.dev/window');
        s.model.editDeployment('lab', { window: undefined });
        await s.passUntil(() => s.hasArrived('prod'), 30);
      },
    ));

  test.each(['ns', 'other'])(
    'in a soak time holds the later waves in namespace %s that have it too',
    (namespace) =>
      Scenario.play({ dev: {}, prod: { ...prod, namespace } }, async (s) => {
        s.edit('B');
        s.model.edit('p', { soak: 'one day' });
        await s.pass(3 * HOUR);
        expect(s.condition('prod').message).toContain('Fix the invalid annotation auditpolicy.dev/soak');
        expect(s.model.clustersAwaitingCanary).toBe(1);
        s.model.edit('p', { soak: '1d' });
        await s.pass(2);
        expect(s.condition('prod').message).toContain('A lower wave is soaking until 2026-01-02 00:');
      }),
  );
});

test('the message follows the blocker, also on clusters that get no slot', () =>
  Scenario.play({ staging: { window: TONIGHT }, p1: prod, p2: prod, p3: prod }, async (s) => {
    const readMessages = () => ['p1', 'p2', 'p3'].map((name) => s.condition(name).message);
    const expectAll = (text: string) => readMessages().forEach((message) => expect(message).toContain(text));
    s.edit('B');
    s.model.edit('p', { soak: '20m' });
    await s.pass(5);
    expectAll('A lower wave waits for a maintenance window that opens at 2026-01-01 03:00 UTC.');
    await s.passUntil(() => s.written('staging') === 'B', 3 * HOUR);
    expectAll('A lower wave is rolling out.');
    await s.passUntil(() => s.hasArrived('staging'));
    expectAll('A lower wave is soaking until 2026-01-01 03:');
    await s.pass(22);
    expect(readMessages().filter((message) => /lower wave|At most 2/.test(message))).toEqual([
      expect.stringContaining('At most 2'),
    ]);
  }));

test('the longest wait survives edits and restarts, and ends with the delivery', () =>
  Scenario.play({ dev: {}, prod: { ...prod, window: TONIGHT } }, async (s) => {
    expect(s.model.longestWaitSeconds).toBe(0);
    s.edit('B');
    await s.pass(HOUR);
    s.edit('C');
    await s.model.kill();
    s.model.start();
    await s.pass(HOUR);
    expect(s.model.longestWaitSeconds).toBe(7200);
    await s.pass(HOUR);
    expect(s.model.longestWaitSeconds).toBe(0);
  }));
