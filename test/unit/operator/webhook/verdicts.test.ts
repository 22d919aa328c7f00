import type { Verdict } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { type Minimums, readMinimums } from '../../../../src/operator/webhook/minimum.ts';
import { admitRevision, BackgroundJudge, createJudge } from '../../../../src/operator/webhook/verdicts.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { drop, EVERYTHING, MINIMUM } from '../../../support/webhook-minimum.ts';
import { admit, readOffer } from './enforcement.ts';
import { policy } from './requests.ts';

const GOOD = policy({ rules: [EVERYTHING] }).content.accepted!;
const GAP = policy({ rules: [drop('secrets'), EVERYTHING] }).content.accepted!;
const ACCEPTED = readOffer(admit(GAP.policy).message)!;

function start() {
  const world = { checks: 0, isBroken: false, minimums: undefined as Minimums | undefined };
  const clock = new FakeClock();
  const source = new BackgroundJudge({
    admit: (revision) => {
      world.checks += 1;
      return world.isBroken
        ? Promise.reject(new Error('too slow'))
        : Promise.resolve(admitRevision(revision));
    },
    clock,
    profiles: ['baseline'],
    minimums: () => world.minimums,
  });
  /** Starts a check, and asks again when its end is announced. */
  const check = async (revision = GOOD, annotation = ''): Promise<Verdict> => {
    await new Promise((resolve) => {
      source.follow(resolve, new AbortController().signal);
      expect(source.judge(revision, annotation).state).not.toBe('admitted');
    });
    return source.judge(revision, annotation);
  };
  return { check, clock, judge: source.judge, world };
}

test("the controller and the commands give the webhook's verdict, in the same words", async () => {
  const { check } = start();
  const denied = { state: 'denied', message: admit(GAP.policy).message };
  expect([await check(GAP), createJudge(['baseline'])(GAP, '')]).toEqual([denied, denied]);
  expect(await check(GAP, ACCEPTED)).toEqual({ state: 'admitted' });
});

test('a revision is checked once, however many clusters ask', async () => {
  const { check, judge, world } = start();
  expect(judge(GOOD, '').state).toBe('pending');
  await check();
  expect([judge(GOOD, '').state, world.checks]).toEqual(['admitted', 1]);
});

test('a verdict follows the minimum, which no annotation overrides', async () => {
  const { check, world } = start();
  await check(GAP, ACCEPTED);
  world.minimums = readMinimums({ refuse: MINIMUM });
  expect((await check(GAP, ACCEPTED)).state).toBe('denied');
  world.minimums = readMinimums({ warn: MINIMUM });
  expect((await check(GAP, ACCEPTED)).state).toBe('admitted');
});

test.each([
  ['refuse', 'denied'],
  ['warn', 'admitted'],
])('with an invalid minimum under "%s", a good policy is %s', (key, state) =>
  expect(createJudge(['baseline'], readMinimums({ [key]: 'rules: [' }))(GOOD, '').state).toBe(state),
);

test('an unreadable minimum withdraws an earlier verdict', async () => {
  const { check, judge, world } = start();
  await check();
  world.minimums = readMinimums({ refuse: 'rules: [' });
  expect(judge(GOOD, '').state).toBe('denied');
});

test('a failed check denies a good policy only until it is repeated', async () => {
  const { check, clock, world } = start();
  world.isBroken = true;
  expect((await check()).state).toBe('denied');
  world.isBroken = false;
  await clock.advance(60_000);
  expect(world.checks).toBe(1);
  expect((await check()).state).toBe('admitted');
});
