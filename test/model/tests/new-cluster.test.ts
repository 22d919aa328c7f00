import { DEFAULT_TRAITS } from '../cluster.ts';
import { Scenario } from '../scenario.ts';

const CLOSED = '22:00-23:00';

/** Creates a cluster whose window is closed, and returns the revision with which it starts. */
async function start(s: Scenario, name: string, { traits = {}, wave = 1, namespace = 'ns' }) {
  const settings = { policy: 'p', wave, isPaused: false, changeNow: '', window: CLOSED } as const;
  s.model.create(name, { ...DEFAULT_TRAITS, ...traits }, settings, namespace);
  await s.pass(20);
  return s.written(name);
}

async function rollOut(s: Scenario, ...revisions: string[]) {
  for (const revision of revisions) {
    s.edit(revision);
    await s.pass(2);
    await s.passUntil(() => s.hasArrived('live'));
  }
}

const pause = (s: Scenario, name: string) => s.model.editDeployment(name, { isPaused: true });
const retire = (s: Scenario, name: string) => s.model.remove(s.cluster(name));

describe.each([{ hasDependency: true }, { hasClass: true }, { injection: 'no HelmRelease' }] as const)(
  'a new cluster with %j',
  (traits) => {
    const fleet = { staging: { wave: -1, traits }, live: { wave: 1, traits } };

    test.each(
      Object.entries({
        'staging is retired after a revert': async (s: Scenario) => {
          await rollOut(s, 'B', 'C', 'B');
          retire(s, 'staging');
        },
        'every cluster that was updated is retired': async (s: Scenario) => {
          await rollOut(s, 'B');
          await start(s, 'successor', { traits });
          for (const name of ['live', 'staging']) retire(s, name);
        },
        'another tenant runs the old rules in a lower wave': async (s: Scenario) => {
          await rollOut(s, 'B');
          s.model.edit('q', { rules: 'A' });
          s.add('tenant', { namespace: 'other', policy: 'q', wave: -2, traits });
        },
      }),
    )('ignores a paused neighbour that the rollout has passed, if %s', (_, history) =>
      Scenario.play({ ...fleet, paused: fleet.live }, async (s) => {
        pause(s, 'paused');
        await history(s);
        await s.pass(40);
        expect(await start(s, 'new', { traits })).toBe('B');
      }),
    );

    test.each([
      [
        'staging and its neighbour are paused',
        (s: Scenario) => ['staging', 'live'].forEach((name) => pause(s, name)),
      ],
      ['staging is retired', (s: Scenario) => retire(s, 'staging')],
    ])('does not follow another new cluster to an untested edit, if %s', (_, history) =>
      Scenario.play(fleet, async (s) => {
        history(s);
        s.edit('B');
        await s.pass(5);
        expect(await start(s, 'early', { traits, namespace: 'other' })).toBe('B');
        expect(await start(s, 'new', { traits })).toBe('A');
      }),
    );

    test('starts with the desired revision after a revert, although its neighbour runs the withdrawn edit', () =>
      Scenario.play(fleet, async (s) => {
        const place = { traits, wave: 2, namespace: 'other' };
        s.model.edit('p', { soak: '2h' });
        await s.pass(125);
        s.edit('B');
        await s.pass(20);
        expect(await start(s, 'early', place)).toBe('B');
        s.edit('A');
        await s.pass(20);
        expect(await start(s, 'new', place)).toBe('A');
      }));

    test.each([
      ['Immediate', 'B'],
      ['', 'A'],
    ] as const)(
      'with the propagation %j and a paused staging cluster, starts with %s',
      (propagation, revision) =>
        Scenario.play({ ...fleet, waiting: fleet.live }, async (s) => {
          pause(s, 'staging');
          s.model.editDeployment('waiting', { window: CLOSED });
          s.model.edit('p', { propagation, soak: '1d' });
          s.edit('B');
          await s.pass(60);
          expect(await start(s, 'new', { traits })).toBe(revision);
        }),
    );
  },
);

test.each([
  [1, 'A'],
  [-1, 'B'],
])(
  'if only another control-plane kind has passed an edit, a new cluster in wave %i starts with %s',
  (wave, revision) => {
    const traits = { injection: 'no HelmRelease' } as const;
    const injected = { staging: { wave: -1, traits }, live: { wave: 1, traits } };
    return Scenario.play({ ...injected, first: { wave: -1 }, second: { wave: 1 } }, async (s) => {
      pause(s, 'staging');
      s.edit('B');
      await s.pass(70);
      expect(['second', 'live'].map((name) => s.written(name))).toEqual(['B', 'A']);
      expect(await start(s, 'new', { traits, wave })).toBe(revision);
    });
  },
);

describe("if the proof of its neighbour's revision is lost, a new cluster", () => {
  test.each([
    ['starts with that revision while the edit is untested', false, '', '', 'A'],
    ["starts with that revision during the edit's soak time", true, '2h', '', 'A'],
    ['starts with the edit once that has passed', true, '', '', 'C'],
    ['starts with that revision if the edit has passed, but is on hold', true, '', 'Hold', 'A'],
  ] as const)('%s', (_, isTested, soak, propagation, revision) =>
    Scenario.play({ staging: { wave: -1, namespace: 'other' }, live: { wave: 1 } }, async (s) => {
      await rollOut(s, 'B', 'A');
      retire(s, 'staging');
      s.model.editDeployment('live', { window: CLOSED });
      s.model.edit('p', { soak });
      s.edit('C');
      if (isTested) s.add('successor', { wave: -1, namespace: 'other' });
      await s.pass(60);
      s.model.edit('p', { propagation });
      expect(await start(s, 'new', { traits: { hasDependency: true } })).toBe(revision);
    }),
  );
});

describe('after a revert to a revision without proof, a new cluster does not get the withdrawn edit from', () => {
  const traits = { hasDependency: true };
  const play = (history: (s: Scenario) => Promise<void>) =>
    Scenario.play({ staging: { wave: -1, namespace: 'other' } }, async (s) => {
      s.model.edit('p', { soak: '1d' });
      s.edit('B');
      await s.pass(15);
      expect(await start(s, 'live', { traits, namespace: 'other' })).toBe('B');
      s.edit('C');
      await s.pass(15);
      await history(s);
      await s.pass(5);
      expect(await start(s, 'new', { traits })).toBe('B');
    });

  test('a staging cluster that was created with that edit', () =>
    play(async (s) => {
      expect(await start(s, 'second', { traits, wave: -1 })).toBe('C');
      s.edit('B');
    }));

  test('a production cluster that was created with that edit', () =>
    play(async (s) => {
      expect(await start(s, 'early', { traits })).toBe('C');
      retire(s, 'staging');
      s.edit('B');
    }));
});

test('a new cluster ignores a paused neighbour whose control-plane kind has no staging cluster any more', () => {
  const traits = { kind: 'k0s' } as const;
  const k0s = { retired: { wave: -1, traits }, paused: { wave: 1, traits } };
  return Scenario.play({ ...k0s, staging: { wave: -1 }, live: { wave: 1 } }, async (s) => {
    pause(s, 'paused');
    retire(s, 'retired');
    await rollOut(s, 'B');
    expect(await start(s, 'new', { traits: { hasDependency: true } })).toBe('B');
  });
});
