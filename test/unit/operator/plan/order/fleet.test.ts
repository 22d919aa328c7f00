import { toFleetMember, type FleetMember } from '../../../../../src/operator/plan/order/member.ts';
import { findFleetWait, findWaitGroup } from '../../../../../src/operator/plan/order/turn.ts';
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
} from '../progress/fixtures.ts';

/** Returns the fleet member for a cluster. Its HelmRelease has the uid `uid`. */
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
    findTypo: () => undefined,
    findPendingTests: () => undefined,
    getMember: (key: string) => members.find((each) => each.key === key),
    summary: (_: string, hash: string) => summarize(hash, members, hash === own.desired ? marked : []),
  };
  return findFleetWait(own, index, { ...settings, ...options }) ?? 'none';
}

describe('what a healthy cluster waits for, given the state of a cluster in another namespace', () => {
  const other = (given: Observed, parts?: Partial<FleetMember>) => [member('other/a', given, parts)];
  test.each<[string, string, FleetMember[], string | undefined]>([
    ['none', 'both clusters are waiting', other(waiting()), undefined],
    [
      'canary',
      "the other cluster's values are being written",
      other(waiting(), { starting: NEW }),
      undefined,
    ],
    [
      'canary',
      'the other cluster is the canary and its values are not written yet',
      other(waiting()),
      CANARY,
    ],
    ['canary', 'the other cluster is rolling', other(at('rolling', broken())), undefined],
    ['stuckCanary', 'the other cluster is stuck', other(at('stuck', broken())), undefined],
    ['none', 'the other cluster is done', other(verified), undefined],
    [
      'none',
      'the other cluster finished the revision before its current one',
      other(cluster(healthy(), { record: [`${OLD}/rolling`, `${NEW}/done`] })),
      CANARY,
    ],
    ['lostCanary', 'the canary is deleted', [], CANARY],
    ['lostCanary', 'the canary was recreated with the same name', other(waiting(), { uid: 'new' }), CANARY],
    ['none', 'the canary has switched to another policy', other(waiting(FIX)), CANARY],
    ['wave', 'the other cluster is waiting in a lower wave', other(waiting(), { wave: -1 }), undefined],
    [
      'wave',
      'the other cluster is soaking in a lower wave',
      other(verified, { wave: -1, delaysUntilMs: 1 }),
      undefined,
    ],
    ['none', 'the other cluster is done in a lower wave', other(verified, { wave: -1 }), undefined],
  ])('%s: %s', (expected, _, others, canary) =>
    expect(gate(member('ns/c', waiting()), others, canary)).toBe(expected),
  );

  test.each([
    [{ canary: false }, 'none'],
    [{ maxConcurrentChanges: 0 }, 'canary'],
  ])('with %j, a cluster waits for: %s', (options, expected) =>
    expect(gate(member('ns/c', waiting()), other(at('rolling', broken())), CANARY, options)).toBe(expected),
  );
});

describe.each(['failed', 'rolling'])(
  'the next edit goes first to a cluster whose last rollout is %s',
  (state) => {
    const first = member('other/a', at(state, broken(), { desired: FIX }), {
      wave: state === 'failed' ? 5 : 0,
    });
    const second = member('ns/c', waiting(FIX));
    test('a healthy cluster waits until the broken cluster has received the fix', () =>
      expect(gate(second, [first])).toBe('canary'));
    test('the cluster goes ahead of an earlier wave only if its rollout has failed', () => {
      const later = { ...first, wave: 5 };
      expect([gate(later, [second]), gate(second, [later])]).toEqual(
        state === 'failed' ? ['none', 'canary'] : ['wave', 'none'],
      );
    });
    test('the cluster that needs the fix is updated first', () => expect(gate(first, [second])).toBe('none'));
    test('a paused cluster that needs the fix does not block other clusters', () => {
      const paused = toFleetMember(at(state, broken(), { desired: FIX }), {
        desired: FIX,
        waits: [],
        deadlines: {},
      });
      expect(gate(second, [{ ...first, isWaiting: paused?.isWaiting ?? true }])).toBe('none');
    });
    test('two clusters that need the fix do not wait for each other', () =>
      expect(gate(first, [{ ...first, key: 'ns/b' }])).toBe('none'));
  },
);

test('a canary that no longer has the revision waits for an earlier wave, which does not wait for it', () => {
  const [canary, earlier] = [member('other/a', waiting(), { wave: 5 }), member('ns/c', waiting())];
  expect([gate(canary, [earlier], CANARY), gate(earlier, [canary], CANARY)]).toEqual(['wave', 'none']);
});

test.each<[boolean, string, Observed, Observed]>([
  [true, 'a verified rollout', verified, waiting()],
  [false, "an older operator's unverified rollout", at('done', updated()), waiting()],
  [
    false,
    'an applied rollout, while a waiting cluster can report its policy',
    at('applied', updated(OTHER)),
    waiting(),
  ],
  [
    true,
    'an applied rollout, while no waiting cluster has better observability',
    at('applied', updated(OTHER)),
    waiting(NEW, healthy(OTHER)),
  ],
  [
    false,
    'an applied rollout without a Cluster, while a waiting cluster can report its health',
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
  [
    false,
    'the cluster was unhealthy before the write',
    at('rolling', broken(), { annotations: { well: 'false' } }),
  ],
  [false, 'the cluster is being installed', at('rolling', broken(), { annotations: { well: 'new' } })],
  [false, 'failed', at('failed', broken())],
  [false, 'done', verified],
])('takesSlot is %s: %s', (takesSlot, _, given) => expect(toFleetMember(given)?.takesSlot).toBe(takesSlot));

test('a cluster whose previous rollout failed is not chosen to replace a deleted canary', () => {
  const failed = cluster(healthy(), { record: [`${OLD}/failed`], desired: NEW });
  expect(gate(member('ns/c', failed), [], CANARY)).toBe('lostCanary');
});

test('a cluster that was busy does not replace the deleted canary of its kind after another kind has finished', () => {
  const own = member('ns/c', waiting(), { isWaiting: false });
  const hosted = member('ns/hosted', verified, { kind: 'K0smotronControlPlane' });
  expect(gate(own, [hosted], `${CANARY}/${own.kind}`)).toBe('lostCanary');
});

test('a cluster that has tried an abandoned revision may retry it, so it is not queued with the others', () => {
  const members = [false, true].map((hasTried) => member(`ns/${String(hasTried)}`, waiting(), { hasTried }));
  const index = {
    findTypo: () => undefined,
    findPendingTests: () => ({ firstWave: 0, waves: [0], kinds: [] }),
    getMember: (key: string) => members.find((each) => each.key === key),
    summary: (_: string, hash: string) => summarize(hash, members),
  };
  expect(members.map((each) => findFleetWait(each, index, settings))).toEqual(['abandoned', undefined]);
  expect(new Set(members.map((each) => findWaitGroup(each, index, settings))).size).toBe(2);
});
