import { RolloutTrace } from '../../../bench/edit/rollout-trace.ts';
import { buildBenchPolicies } from '../../../bench/fleet/policies.ts';

const policy = buildBenchPolicies(1)[0]!;
const CLUSTERS = Object.entries({ a: 0, b: 0, c: 0, d: 0, late: 2 }).map(([name, wave]) => ({
  name,
  wave,
  policy,
}));

/** Runs steps with a concurrency limit of 2. `+a` starts the upgrade of cluster a, and `-a` finishes it. */
function play(steps: string): RolloutTrace {
  const trace = new RolloutTrace(CLUSTERS, 2);
  for (const step of steps.split(' ')) trace[step.startsWith('+') ? 'start' : 'finish'](step.slice(1));
  return trace;
}

test('a rollout that follows the rules has no violations, and repeated states are counted once', () => {
  expect(play('+a +a -a -a +b +c -b +d -c -d +late -late')).toMatchObject({
    finished: 5,
    maxChanging: 2,
    violation: undefined,
  });
});

test.each([
  ['+a +b -a -b', 'b started before the canary finished'],
  ['+a -a +b +c -b -c +d +late', 'late started before wave 0 finished'],
  ['+a -a +b +c +d', 'd started above the limit of 2'],
])('the rollout sequence %s is reported as a violation: %s', (steps, violation) => {
  expect(play(steps).violation).toBe(violation);
});
