// Proof is neither early nor late, and a new production cluster neither skips it nor gives it.
import { CONFIG_MAPS } from '../../../../../src/api/kinds.ts';
import { ANNOTATION_SOAK_TIME } from '../../../../../src/api/names.ts';
import { Site, STAGING, type Step } from './site.ts';
import { declare, editCopy, hold, INJECTED, inOrder, pause, remove } from './stories.ts';

const usePolicy =
  (parts: { rules: string; soak?: string; propagation?: 'Hold' }): Step =>
  (s) => {
    s.model.edit('q', parts);
    s.set({ policy: 'q' });
  };
const revert = (soak: string | null) =>
  inOrder(editCopy('stage', 'first'), (s) => s.annotateCopy('stage', 'soak', soak));

/** Staging runs an edit with a soak time of three hours for some minutes. After the step, a pull request promotes the edit. */
async function isPromoted(minutes: number, step: Step): Promise<boolean> {
  let hasStarted = false;
  await Site.start({ soak: '3h' }, async (s) => {
    s.edit();
    await inOrder(editCopy('prod', 'first'), minutes, step, 30, editCopy('prod', 'second'), 10)(s);
    hasStarted = s.hasStarted;
  });
  return hasStarted;
}

describe.each<[string, Step]>([
  ['references an older policy without a soak time', usePolicy({ rules: 'first' })],
  ['references a new policy with a shorter soak time', usePolicy({ rules: 'third', soak: '5m' })],
  ['references a new policy with a longer soak time', usePolicy({ rules: 'third', soak: '1d' })],
  ['references a held policy without a soak time', usePolicy({ rules: 'third', propagation: 'Hold' })],
  ['is reverted by a commit that also removes the soak time', revert(null)],
  ['is reverted by a commit that also shortens the soak time', revert('5m')],
  ['loses its policy', (s) => s.set({ policy: undefined })],
])('if staging %s', (_, step) => {
  test('a soak time that was cut short is no proof', async () =>
    expect(await isPromoted(30, step)).toBe(false));
  test('a completed soak time stays proof', async () => expect(await isPromoted(200, step)).toBe(true));
});

test('a soak time that a user has shortened during the test stays completed', async () =>
  expect(
    await isPromoted(
      30,
      inOrder((s) => s.annotateCopy('stage', 'soak', '5m'), 2, editCopy('stage', 'third')),
    ),
  ).toBe(true));

test.each([
  ['the tested revision', (s: Site) => s.hash, true],
  ['another revision', (s: Site) => '0'.repeat(s.hash.length), false],
])('a stored soak time counts only for its own revision: %s', async (_, getHash, isProof) => {
  const storeOneMinuteAndMoveOn: Step = (s) => {
    const annotations = { [ANNOTATION_SOAK_TIME]: `${getHash(s)}/60` };
    s.editCopy('stage', 'third');
    s.patch(CONFIG_MAPS, 'stage', 'staging-audit-policy', { metadata: { annotations } });
  };
  expect(await isPromoted(30, storeOneMinuteAndMoveOn)).toBe(isProof);
});

test('an outage that began just before the end of the soak time is no proof, even if staging moves on', () =>
  Site.start({ soak: '30m' }, async (s) => {
    s.edit();
    s.editCopy('prod', 'first');
    await s.pass(30, () => s.model.record(s.get()).state === 'done' && s.get().runs(s.hash));
    await s.pass(27);
    s.get().isApiServerDown = true;
    await s.pass(2);
    const { clusters } = await s.previewEdit('prod');
    expect(clusters.map(({ proof }) => proof?.state)).not.toContain('passed');
  }));

test.each<[string, Step]>([
  [
    "staging is rebuilt, and only production's copy has the annotation",
    inOrder(
      declare('stage', null),
      remove,
      (s) => s.edit(),
      (s) => s.create('staging', { ...STAGING, hasDependency: true }),
    ),
  ],
  [
    "staging's next edit is on hold",
    inOrder(
      (s) => s.edit(),
      editCopy('prod', 'first'),
      20,
      hold('stage'),
      editCopy('stage', 'third'),
      5,
      editCopy('prod', 'second'),
    ),
  ],
])('the end of the soak time releases production without another event if %s', (_, step) =>
  Site.start({ soak: '1h' }, async (s) => {
    await step(s);
    await s.pass(30);
    expect(s.hasStarted).toBe(false);
    await s.pass(60);
    expect(s.hasStarted).toBe(true);
  }),
);

describe('a production cluster', () => {
  const fleet = { staging: { ...STAGING, ...INJECTED }, 'prod-1': INJECTED };

  test('that is new and is missing a node waits for staging', () =>
    Site.start({ fleet, who: 'new', soak: '1h' }, async (s) => {
      s.create('new', INJECTED);
      await s.pass(30, () => s.get('new').plane.nodes.some(({ state }) => state === 'ready'));
      s.get('new').noQuotaUntil = Infinity;
      await s.pass(90);
      expect(s.model.record(s.get('new')).state).toBe('stuck');
      s.edit();
      await s.pass(55);
      expect(s.hasStarted).toBe(false);
      await s.pass(30);
      expect(s.hasStarted).toBe(true);
    }));

  /** No neighbour in the namespace `prod` offers a tested revision. */
  const apart = { staging: { ...STAGING, ...INJECTED }, 'prod-1': { ...INJECTED, namespace: 'other' } };

  test('that is new and has waited over an hour for its first policy releases nobody', () =>
    Site.start({ fleet: apart, soak: '1h', before: pause }, async (s) => {
      s.edit();
      s.create('new', { ...INJECTED, labelMinutes: 10 });
      await s.pass(90);
      s.set({ isPaused: false });
      await s.pass(30, () => s.updated.includes('new'));
      s.editCopy('stage', 'first');
      await s.pass(120);
      expect(s.updated).toEqual(['staging', 'new']);
    }));

  test('that returns to the revision that it was created with releases nobody', () =>
    Site.start({ fleet: apart, soak: '20m', before: pause }, async (s) => {
      s.edit();
      s.create('new', INJECTED);
      await inOrder(30, editCopy('prod', 'first'), 30, editCopy('prod', 'second'), 90)(s);
      expect(s.updated).toEqual(['new', 'new']);
    }));

  test('that was broken, and has run an untested fix, releases nobody', () =>
    Site.start(
      { fleet: { ...fleet, 'prod-2': INJECTED }, who: 'prod-2', soak: '20m', before: pause },
      async (s) => {
        s.edit('bad', 'breaks all');
        s.set({ changeNow: s.hash }, 'prod-1');
        await s.pass(45);
        s.followsAdvice = true;
        s.edit('fix');
        await s.pass(120);
        expect([s.get('prod-1').runs(s.hash), s.hasStarted]).toEqual([true, false]);
      },
    ));
});
