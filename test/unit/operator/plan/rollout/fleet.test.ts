import { toFleetMember, type FleetMember } from '../../../../../src/operator/plan/rollout/fleet.ts';
import { findGate } from '../../../../../src/operator/plan/rollout/gate.ts';
import type { Observed, PlanSettings } from '../../../../../src/operator/plan/types.ts';
import type { Plane } from '../../../../support/provider/model.ts';
import { settings } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  NEW,
  OLD,
  OTHER,
  broken,
  cluster,
  healthy,
  revision,
  summarize,
  updated,
  type Parts,
} from './fixtures.ts';

/** Returns a cluster as the others see it. Its HelmRelease has the uid `uid`. */
function member(key: string, given: Observed, parts: Partial<FleetMember> = {}): FleetMember {
  const found = toFleetMember(given);
  if (found === undefined) throw new Error(`${key} is not installed`);
  return { ...found, key, uid: 'uid', namespace: key.split('/')[0] ?? '', ...parts };
}

const at = (state: string, plane: Plane | undefined, parts: Parts = {}) =>
  cluster(plane, { record: [`${NEW}/${state}`, `${OLD}/done`], ...parts });
const waiting = (desired = NEW, plane = healthy()) =>
  cluster(plane, { record: [`${OLD}/done`], annotations: { verified: OLD }, desired });
const verified = at('done', updated(), { annotations: { verified: NEW } });
const CANARY = 'other/a/uid';

function gate(own: FleetMember, others: FleetMember[], canary?: string, options: Partial<PlanSettings> = {}) {
  const members = [own, ...others];
  const marked = canary ? [revision(own.desired ?? '', { canary }, canary.split('/')[0])] : [];
  const index = {
    getMember: (key: string) => members.find((each) => each.key === key),
    summary: (_: string, hash: string) => summarize(hash, members, hash === own.desired ? marked : []),
  };
  return findGate(own, index, { ...settings, ...options }) ?? 'none';
}

describe('the gate of a healthy cluster, beside a cluster in another namespace', () => {
  const other = (given: Observed, parts?: Partial<FleetMember>) => [member('other/a', given, parts)];
  test.each<[string, string, FleetMember[], string | undefined]>([
    ['none', 'both wait', other(waiting()), undefined],
    ['canary', 'its values are being written', other(waiting(), { starting: NEW }), undefined],
    ['canary', 'it is named, and its values are not written yet', other(waiting()), CANARY],
    ['canary', 'it is rolling', other(at('rolling', broken())), undefined],
    ['stuckCanary', 'it is stuck', other(at('stuck', broken())), undefined],
    ['none', 'it is done', other(verified), undefined],
    [
      'none',
      'it was done before its present revision',
      other(cluster(healthy(), { record: [`${OLD}/rolling`, `${NEW}/done`] })),
      CANARY,
    ],
    ['lostCanary', 'the canary is deleted', [], CANARY],
    ['lostCanary', 'the canary was recreated under its name', other(waiting(), { uid: 'new' }), CANARY],
    ['none', 'the canary has got another policy', other(waiting(FIX)), CANARY],
    ['wave', 'it waits in a lower wave', other(waiting(), { wave: -1 }), undefined],
    ['wave', 'it soaks in a lower wave', other(verified, { wave: -1, holdsUntilMs: 1 }), undefined],
    ['none', 'it is done in a lower wave', other(verified, { wave: -1 }), undefined],
  ])('%s: %s', (expected, _, others, canary) =>
    expect(gate(member('ns/c', waiting()), others, canary)).toBe(expected),
  );

  test.each([{ canary: false }, { maxConcurrentChanges: 0 }])('there is no canary with %j', (options) =>
    expect(gate(member('ns/c', waiting()), other(at('rolling', broken())), CANARY, options)).toBe('none'),
  );
});

describe.each(['failed', 'rolling'])('the next edit goes to the cluster whose last one is %s', (state) => {
  const first = member('other/a', at(state, broken(), { desired: FIX }), { wave: 5 });
  const second = member('ns/c', waiting(FIX));
  test('so a healthy cluster waits', () => expect(gate(second, [first])).toBe('canary'));
  test('even in a higher wave', () => expect(gate(first, [second])).toBe('none'));
  test('unless it is paused', () => {
    const paused = toFleetMember(at(state, broken(), { desired: FIX }), {
      desired: FIX,
      waitsFor: 'nothing',
    });
    expect(gate(second, [{ ...first, isWaiting: paused?.isWaiting ?? true }])).toBe('none');
  });
  test('and two such clusters do not wait for each other', () =>
    expect(gate(first, [{ ...first, key: 'ns/b' }])).toBe('none'));
});

test('the named canary does not wait for a lower wave that waits for it', () =>
  expect(gate(member('other/a', waiting(), { wave: 5 }), [member('ns/c', waiting())], CANARY)).toBe('none'));

test.each<[boolean, string, Observed, Observed]>([
  [true, 'a verified done', verified, waiting()],
  [false, 'an unverified done of an older operator', at('done', updated()), waiting()],
  [false, 'applied, while a waiting cluster can show its policy', at('applied', updated(OTHER)), waiting()],
  [
    true,
    'applied, while no waiting cluster can show more',
    at('applied', updated(OTHER)),
    waiting(NEW, healthy(OTHER)),
  ],
  [
    false,
    'applied without a Cluster, while a waiting one can show its health',
    at('applied', undefined),
    waiting(NEW, healthy(OTHER)),
  ],
  [false, 'not consumed', at('notConsumed', healthy()), waiting()],
])('isPromoted is %s after %s', (isPromoted, _, first, second) =>
  expect(summarize(NEW, [member('ns/a', first), member('ns/b', second)]).isPromoted).toBe(isPromoted),
);

test.each<[boolean, string, Observed]>([
  [true, 'rolling', at('rolling', broken())],
  [true, 'rolling, with a HelmRelease that has no status', at('rolling', broken(), { flux: FLUX.restored })],
  [true, 'stuck', at('stuck', healthy(), { flux: FLUX.untried })],
  [false, 'stuck, and Flux has given up', at('stuck', healthy(), { flux: FLUX.failed })],
  [false, 'unhealthy before', at('rolling', broken(), { annotations: { well: 'false' } })],
  [false, 'being installed', at('rolling', broken(), { annotations: { well: 'new' } })],
  [false, 'failed', at('failed', broken())],
  [false, 'done', verified],
])('takesSlot is %s: %s', (takesSlot, _, given) => expect(toFleetMember(given)?.takesSlot).toBe(takesSlot));

test('a cluster that failed with the last edit does not take the place of a deleted canary', () => {
  const failed = cluster(healthy(), { record: [`${OLD}/failed`], desired: NEW });
  expect(gate(member('ns/c', failed), [], CANARY)).toBe('lostCanary');
});
