import {
  advanceTimers,
  measureElapsed,
  type Timers,
} from '../../../../../src/operator/plan/rollout/elapsed.ts';
import type { Elapsed, Observed } from '../../../../../src/operator/plan/types.ts';
import { stepUntilStable, withoutNode } from '../../../../support/provider/model.ts';
import { NOW, settings } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  HOSTED,
  K0S,
  KUBEADM,
  MINUTE,
  NEW,
  atRest,
  broken,
  cluster,
  fixed,
  down,
  healthy,
  withPolicy,
} from './fixtures.ts';

/** Shows the timers each state ten minutes after the one before it, and returns the durations at the last one. */
function measure(...states: Observed[]): Elapsed {
  const monotonicMs = (index: number) => 12_345 + index * 10 * MINUTE;
  const timers = states.reduce<Timers | undefined>(
    (before, state, index) => advanceTimers(before, state, monotonicMs(index), settings),
    undefined,
  );
  if (timers === undefined) throw new Error('there is no rollout');
  return measureElapsed(timers, monotonicMs(states.length - 1));
}

const untried = cluster(healthy(), { flux: FLUX.untried });
const applied = cluster(withPolicy(healthy()));
const begun = cluster(broken());
const fix = { record: [`${FIX}/rolling`, `${NEW}/failed`] };
const healing = stepUntilStable(withoutNode(fixed(), 'c-m3'))[1] ?? healthy();

test.each<[string, Observed[], number]>([
  ['begins when this process first sees the values, however old the record is', [begun], 0],
  ['runs while Flux does not try the values', [untried, untried, untried], 20],
  ['begins again when the spec names the revision', [untried, untried, applied, applied], 10],
  ['begins again when the provider starts', [applied, applied, begun, begun], 10],
  ['goes on when a health check replaces the Machine', [begun, applied, begun], 20],
  ['ignores a jump of the wall clock', [begun, { ...begun, now: NOW + 600 * MINUTE }], 10],
  [
    'begins again after an outage of the management cluster',
    [begun, begun, { ...begun, unreachableUntil: NOW }],
    0,
  ],
  ['begins again with the next revision', [begun, begun, cluster(broken(), fix)], 0],
  [
    'begins again once the node that blocked a correction is deleted',
    [cluster(withPolicy(broken(), FIX), fix), cluster(fixed(), fix), cluster(healing, fix)],
    0,
  ],
])('the time of a rollout %s', (_, states, minutes) =>
  expect(measure(...states).rolloutMs).toBe(minutes * MINUTE),
);

test('the time without an API server begins again when it has answered', () => {
  const lost = cluster(down());
  expect(measure(begun, lost, lost).apiServerLostMs).toBe(10 * MINUTE);
  expect(measure(lost, begun, lost).apiServerLostMs).toBe(0);
});

test('the time at which a node was first waited for stays', () =>
  expect(measure(begun, { ...begun, now: NOW + MINUTE }).waitingSinceMs).toBe(NOW));

describe.each([KUBEADM, K0S, HOSTED] as const)('only a ready node of a %s extends the deadline', (kind) => {
  const start = withPolicy(healthy(kind));
  const listStates = (planes = stepUntilStable(start)) => [start, ...planes].map((plane) => cluster(plane));

  test('a node that never starts does not', () =>
    expect(measure(...listStates(stepUntilStable(start, (hash) => hash === NEW))).updatedNodes).toBe(0));

  test('two ready nodes do, before the last one is ready', () => {
    const planes = stepUntilStable(start);
    const last = planes.findLastIndex(({ nodes }) => nodes.some(({ state }) => state === 'starting'));
    expect(measure(...listStates(planes.slice(0, last + 1))).updatedNodes).toBe(2);
  });

  test('the old nodes of a paused one do not', () =>
    expect(measure(cluster(atRest({ ...start, pause: 'spec' }))).updatedNodes).toBe(0));
});
