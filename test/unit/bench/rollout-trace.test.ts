import { RolloutTrace } from '../../../bench/edit/rollout-trace.ts';
import { buildBenchPolicies } from '../../../bench/fleet/policies.ts';
import type { KubeObject } from '../../support/api.ts';
import { computeNextStatus, type Outcome } from '../../support/flux-status.ts';

const policy = buildBenchPolicies(1)[0]!;
const CLUSTERS = Object.entries({ a: 0, b: 0, c: 0, d: 0, late: 2 }).map(([name, wave]) => ({
  name,
  wave,
  policy,
}));

function release(name: string, outcome: Outcome, hash = 'new'): KubeObject {
  const object = {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: {
      name,
      uid: name,
      resourceVersion: '1',
      generation: 2,
      creationTimestamp: '1970-01-01T00:00:00Z',
    },
    spec: { values: { audit: { policyRef: { hash } } } },
  };
  return { ...object, status: computeNextStatus(object, outcome, new Date(0)) };
}

/** Runs steps with a concurrency limit of 2. `+a` starts the upgrade of cluster a, and `-a` finishes it. */
function play(steps: string): RolloutTrace {
  const trace = new RolloutTrace(CLUSTERS, 'new', 2);
  for (const step of steps.split(' '))
    trace.observe(release(step.slice(1), step.startsWith('+') ? 'progressing' : 'succeeded'));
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

test('a HelmRelease that is Ready with a different revision has not finished its rollout', () => {
  const trace = play('+a');
  trace.observe(release('b', 'succeeded', 'old'));
  expect(trace.finished).toBe(0);
});
