import { expectGolden } from '../../../support/golden.ts';
import { DEFAULT_TRAITS, type Traits } from './rollout-model/cluster.ts';
import { Scenario } from './rollout-model/scenario.ts';
import { printStatus } from './rollout-model/status.ts';

const SETTINGS = { policy: undefined, isPaused: false, changeNow: '' };

/** Gives two running clusters a first policy that breaks staging, and returns the output of `status`. */
async function breakCanary(s: Scenario, traits: Partial<Traits>): Promise<string> {
  const names = ['staging', 'prod'];
  s.edit('B', 'breaks all');
  for (const [index, name] of names.entries())
    s.model.add(name, { ...DEFAULT_TRAITS, ...traits }, { ...SETTINGS, wave: index - 1 });
  await s.pass(70);
  for (const name of names) s.model.editDeployment(name, { policy: 'p' });
  await s.passUntil(() => s.condition('prod').reason === 'ChangeHalted');
  return printStatus(s.model);
}

test.each<[string, Partial<Traits>]>([
  ['flux', {}],
  ['class', { hasClass: true }],
  ['injection', { injection: 'no HelmRelease' }],
])('after a bad first policy through %s, the printed steps repair the canary', (path, traits) =>
  Scenario.play({}, async (s) => {
    const status = await breakCanary(s, traits);
    expectGolden(`test/unit/cli/golden/status/first-policy-${path}.txt`, status);
    expect(s.cluster('staging').deadNode).toBeDefined();
    for (const [, name] of status.matchAll(/kubectl patch clusterdeployment -n ns (\w+)/g))
      s.model.editDeployment(name!, { policy: undefined });
    await s.passUntil(() => s.cluster('staging').deadNode === undefined);
    expect([s.written('staging'), s.written('prod')]).toEqual(['none', 'none']);
  }),
);

test('after a bad first policy through KCM, status does not advise a revert, which would keep the policy', () =>
  Scenario.play({}, async (s) => {
    await s.model.kill();
    s.model.hasKcm = true;
    s.model.start();
    expectGolden('test/unit/cli/golden/status/first-policy-kcm.txt', await breakCanary(s, { hasKcm: true }));
  }));
