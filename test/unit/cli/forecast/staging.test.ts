import {
  findStagingProblem,
  isInWaves,
  type StagingProblem,
} from '../../../../src/cli/fleet/forecast/staging.ts';
import { deriveFacts } from '../../../../src/operator/plan/facts/facts.ts';
import type { Observed } from '../../../../src/operator/plan/types.ts';
import { deployment, policy, steady, without } from '../../operator/plan/fixtures.ts';

const withDeployment = (change: Partial<Observed['deployment']>): Observed => ({
  ...steady,
  deployment: { ...steady.deployment, ...change },
});

test.each<[string, Observed, StagingProblem | undefined, boolean]>([
  ['runs its policy', steady, undefined, true],
  ['references no policy', { ...steady, deployment: deployment({}) }, 'noReference', false],
  ['has no target', without(steady, 'target'), 'noTarget', true],
  ['references a missing policy', without(steady, 'policy'), 'noValidPolicy', true],
  ['is being deleted', withDeployment({ deleting: true }), 'deleting', true],
  ['is paused', withDeployment({ paused: true }), 'paused', true],
  ['is a dry run', withDeployment({ dryRun: true }), 'paused', true],
  ['has a held policy', { ...steady, policy: { ...policy(), propagation: 'Hold' } }, 'paused', true],
])('a staging cluster that %s', (_, observed, problem, canTestLater) => {
  const facts = deriveFacts(observed);
  expect([findStagingProblem(facts), isInWaves(facts)]).toEqual([problem, canTestLater]);
});
