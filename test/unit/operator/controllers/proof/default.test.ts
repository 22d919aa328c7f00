// Waves alone make production wait for proof. No policy in this file starts with the annotation `canary-wave`.
import { checkWaves } from '../../../../../src/cli/commands/check/waves.ts';
import { readFleet } from '../../../../../src/cli/fleet/read/read-fleet.ts';
import { CONFIG_MAPS } from '../../../../../src/api/kinds.ts';
import { connect } from '../../../../model/status.ts';
import { FLEET, Site, STAGING, type Member, type Step, type Story } from './site.ts';
import {
  CLOSED,
  declare,
  editCopy,
  INJECTED,
  inOrder,
  pause,
  remove,
  setWindow,
  withStaging,
} from './stories.ts';

const PATHS: Record<string, Member> = {
  Flux: { hasDependency: true },
  injection: INJECTED,
  ClusterClass: { hasClass: true },
  KCM: { hasKcm: true },
};

const start = (story: Story, work: (s: Site) => Promise<void>) =>
  Site.start({ isBare: true, soak: '20m', ...story }, work);

async function edit(s: Site, story: Story, minutes = 70): Promise<void> {
  s.edit(story.rules, story.fault);
  await story.after?.(s);
  await s.pass(minutes, () => s.hasStarted);
}

/** Removes the stored canary waves, which 0.13.0 does not write. */
async function returnToLastRelease(s: Site): Promise<void> {
  await s.model.kill();
  for (const name of s.model.clusters.keys())
    s.patch(CONFIG_MAPS, name === 'staging' ? 'stage' : 'prod', `${name}-audit-policy`, {
      metadata: { annotations: { 'auditpolicy.dev/tested-in': null } },
    });
}

const upgrade: Step = async (s) => {
  await returnToLastRelease(s);
  s.updated = [];
  s.hash = s.model.getPolicyHash('p');
  s.model.start();
  await s.pass(3);
  expect(s.updated).toEqual([]);
};

describe.each(Object.entries(PATHS))('with %s', (path, traits) => {
  const fleet = Object.fromEntries(Object.entries(FLEET).map(([name, own]) => [name, { ...own, ...traits }]));
  const stories: Record<string, Story> = {
    'staging is paused': { before: pause },
    'writes to staging fail': { before: (s) => s.model.unwritable.add('staging') },
    'staging is deleted': { before: remove },
    'staging is deleted after an upgrade of the operator': { before: inOrder(upgrade, remove) },
    // KCM's policies are immutable.
    ...(path !== 'KCM' && {
      "only production's copy is edited": { after: editCopy('stage', 'first') },
      "staging's copy is reverted first": {
        before: setWindow(CLOSED, ['staging']),
        after: inOrder(20, editCopy('stage', 'first')),
      },
    }),
  };

  test.each(Object.entries(stories))('production waits, with an alert, if %s', (_, story) =>
    start({ ...story, fleet }, async (s) => {
      await edit(s, { ...story, fault: 'breaks all' });
      expect([s.hasStarted, s.hasAlerted]).toEqual([false, true]);
    }),
  );
});

const addLater = (name: string, member: Member) =>
  inOrder((s) => s.create(name, { ...member, hasDependency: true }), 40);

test.each<[string, Story]>([
  [
    'a cluster has joined production since staging was deleted',
    { before: inOrder(remove, addLater('prod-3', {})) },
  ],
  [
    'staging joined the fleet last, and is deleted',
    { fleet: { 'prod-1': {} }, before: inOrder(addLater('staging', STAGING), remove) },
  ],
  [
    'only a staging cluster of another kind is left',
    { fleet: withStaging({}, { other: { ...STAGING, kind: 'k0s' } }), before: remove },
  ],
  ['staging is paused, and loses its wave', { before: inOrder(pause, (s) => s.set({ wave: 0 }), 5) }],
  [
    'staging loses its wave during a rollout',
    { before: setWindow(CLOSED, ['staging']), after: inOrder(5, (s) => s.set({ wave: 0 })) },
  ],
  [
    'staging is in wave 0, and is deleted',
    { fleet: { staging: { namespace: 'stage' }, 'prod-1': { wave: 1 } }, before: remove },
  ],
])('production waits, with an alert, if %s', (_, story) =>
  start(story, async (s) => {
    await edit(s, story);
    expect([s.hasStarted, s.hasAlerted]).toEqual([false, true]);
  }),
);

test.each<[string, Story]>([
  ['nothing is wrong', {}],
  ['the fleet has one cluster', { fleet: { 'prod-1': {} } }],
  ['the fleet has no waves', { fleet: { 'prod-1': {}, 'prod-2': {} } }],
  ['the waves have been removed', { before: inOrder((s) => s.set({ wave: 0 }), 1) }],
  [
    'the waves were removed before the previous edit',
    {
      before: inOrder(
        (s) => s.set({ wave: 0 }),
        1,
        (s) => s.edit('between'),
        60,
      ),
    },
  ],
  ['staging has another kind', { fleet: withStaging({ kind: 'rke2' }) }],
  ['staging has a managed control plane', { fleet: withStaging({ kind: 'managed' }) }],
  ["staging's chart ignores the policy", { fleet: withStaging({ kind: 'deaf' }), before: inOrder(40) }],
  [
    "the chart of staging's only cluster of that kind ignores the policy",
    { fleet: withStaging({ kind: 'deaf' }, { other: { ...STAGING, kind: 'k0s' } }), before: inOrder(40) },
  ],
  [
    'the waves are 0, 1 and 2',
    { who: 'prod-2', fleet: { staging: {}, 'prod-1': { wave: 1 }, 'prod-2': { wave: 2 } } },
  ],
  [
    'the waves are renumbered',
    {
      before: inOrder(
        (s) => s.set({ wave: 0 }),
        2,
        (s) => s.set({ wave: 1 }, 'prod-1'),
        (s) => s.set({ wave: 1 }, 'prod-2'),
      ),
    },
  ],
  [
    'it is a revert, and staging is deleted',
    { soak: '', rules: 'first', before: inOrder((s) => s.edit('between'), 30, remove) },
  ],
])('a good edit needs no user if %s', (_, story) =>
  start(story, async (s) => {
    await edit(s, story, 120);
    expect([s.hasStarted, s.hasAlerted]).toEqual([true, false]);
  }),
);

test('a policy whose rules no staging cluster has had needs no proof', () =>
  start({ who: 'own' }, async (s) => {
    s.model.edit('q', { rules: 'own' });
    s.add('own');
    s.set({ policy: 'q' }, 'own');
    await s.pass(30);
    s.model.edit('q', { rules: 'edited' });
    s.hash = s.model.getPolicyHash('q');
    await s.pass(10);
    expect(s.hasStarted).toBe(true);
  }));

test('a cluster that was forced to other rules needs no proof for their edits', () =>
  start({}, async (s) => {
    s.model.edit('q', { rules: 'own' });
    s.set({ policy: 'q', changeNow: s.model.getPolicyHash('q') }, 'prod-1');
    await s.pass(30);
    s.model.edit('q', { rules: 'edited' });
    s.hash = s.model.getPolicyHash('q');
    await s.pass(10);
    expect(s.updated).toEqual(['prod-1']);
  }));

test.each<[string, Step]>([
  ['naming its own wave', declare('prod', '0')],
  ['forcing another cluster', (s) => s.set({ changeNow: s.hash }, 'prod-1')],
  ['moving another cluster into the canary wave', (s) => s.set({ wave: -1 }, 'prod-1')],
])('%s ends the wait for a deleted staging cluster', (_, wayOut) =>
  start({ who: 'prod-2', before: remove }, async (s) => {
    await edit(s, {}, 15);
    expect(s.hasStarted).toBe(false);
    await wayOut(s);
    await s.pass(70, () => s.hasStarted);
    expect(s.hasStarted).toBe(true);
  }),
);

test.each<[string, Story, string[], string]>([
  ['staging is in the same namespace', { fleet: withStaging({ namespace: 'prod' }) }, [], 'awaitsTest'],
  ['staging is in another namespace', {}, ['info'], 'awaitsTest'],
  ['staging is paused', { before: pause }, ['warning'], 'stalls'],
  ['staging is deleted', { before: remove }, ['warning'], 'stalls'],
])('check and diff foresee the wait if %s', (_, story, statuses, state) =>
  start(story, async (s) => {
    const findings = checkWaves([await readFleet(connect(s.model), { namespace: undefined })]);
    expect(findings.map(({ isWarning }) => (isWarning ? 'warning' : 'info'))).toEqual(statuses);
    for (const { message } of findings) expect(message).toContain('prod/prod-1');
    const { clusters } = await s.previewEdit();
    expect(clusters.find(({ name }) => name === 'prod-1')?.proof).toEqual({ state, canaryWave: -1 });
  }),
);

test('before an upgrade, check foresees the wait for a staging cluster whose reference was cleared', () =>
  start({}, async (s) => {
    s.set({ policy: undefined });
    await returnToLastRelease(s);
    const findings = checkWaves([await readFleet(connect(s.model), { namespace: undefined })]);
    expect(findings.map(({ isWarning }) => isWarning)).toEqual([true]);
    s.model.start();
    await edit(s, {}, 15);
    expect(s.hasStarted).toBe(false);
  }));
