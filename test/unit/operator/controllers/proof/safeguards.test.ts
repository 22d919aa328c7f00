// Where the rule of the canary wave meets halts, exemptions, waves and canaries.
import { broken, buildPlan, cluster, FIX, fleet } from '../../plan/progress/fixtures.ts';
import { Site, STAGING, type Step } from './site.ts';

const pause: Step = (s) => s.set({ isPaused: true });

test.each([
  [false, true],
  [true, false],
])(
  'with missing proof %s, a booting cluster that skips the wait for a canary takes a possible fix: %s',
  (isProofMissing, takesFix) => {
    const state = fleet({ wait: 'canary', ...(isProofMissing && { isProofMissing }) });
    const { actions } = buildPlan(cluster(broken(), { desired: FIX, fleet: state }));
    expect(JSON.stringify(actions).includes(`"hash":"${FIX}"`)).toBe(takesFix);
  },
);

test('a cluster that has tried a halted revision does not try it again without proof', () =>
  Site.start({ soak: '', before: pause }, async (s) => {
    s.edit('bad', 'breaks all');
    s.set({ changeNow: s.hash }, 'prod-1');
    await s.pass(45, () => s.model.isHalted(s.hash));
    s.set({ changeNow: '' }, 'prod-1');
    s.followsAdvice = true;
    s.edit('first');
    await s.pass(30);
    expect(s.get('prod-1').runs(s.hash)).toBe(true);
    s.edit('bad', 'breaks all');
    await s.pass(45);
    expect(s.updated).toEqual([]);
  }));

test('the waves keep their order when a corrected annotation ends a long stall', () =>
  Site.start({ fleet: { staging: STAGING, 'prod-1': {}, 'prod-2': { wave: 1 } }, soak: '' }, async (s) => {
    s.annotateCopy('prod', 'canary-wave', '-2');
    s.edit();
    await s.pass(100);
    s.annotateCopy('prod', 'canary-wave', '-1');
    await s.pass(30, () => s.updated.includes('prod-2'));
    expect(s.updated).toEqual(['staging', 'prod-1', 'prod-2']);
    expect(s.get('prod-1').runs(s.hash)).toBe(true);
  }));

test('a cluster that is forced during a stall becomes the canary, so its deletion does not release the others', () =>
  Site.start({ soak: '', before: pause }, async (s) => {
    s.edit('bad', 'breaks all');
    await s.pass(45);
    s.set({ changeNow: s.hash }, 'prod-1');
    await s.pass(10, () => s.get('prod-1').deadNode !== undefined);
    s.model.remove(s.get('prod-1'));
    s.annotateCopy('prod', 'canary-wave', null);
    await s.pass(10);
    expect([s.updated, s.model.condition(s.get('prod-2')).reason]).toEqual([['prod-1'], 'CanaryDeleted']);
  }));
