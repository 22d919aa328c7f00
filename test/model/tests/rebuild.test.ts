import type { Traits } from '../cluster.ts';
import { REBUILDS } from '../rebuild.ts';
import { Scenario } from '../scenario.ts';

const PATHS: [string, Partial<Traits>][] = [
  ['Flux', { hasDependency: true }],
  ['KCM', { hasKcm: true }],
  ['a ClusterClass', { hasClass: true }],
  ['injection', { injection: 'vendor HelmRelease' }],
];

describe.each(PATHS.flatMap(([path, traits]) => REBUILDS.map((kind) => [path, kind, traits] as const)))(
  'with %s and no soak time, a rebuild of the %s',
  (_, kind, traits) => {
    const FLEET = { canary: { traits, wave: -1 }, prod: { traits } };

    test('ends with an audited cluster', () =>
      Scenario.play(FLEET, async (s) => {
        await s.rebuild('canary', kind);
        await s.passUntil(() => s.hasArrived('canary'));
        expect(s.condition('canary').reason).toBe('Succeeded');
      }));

    test('does not promote the revision that has broken the canary', () =>
      Scenario.play(FLEET, async (s) => {
        s.edit('B', 'breaks all');
        await s.passUntil(() => s.cluster('canary').deadNode !== undefined);
        await s.rebuild('canary', kind);
        await s.pass(45);
        expect(s.written('prod')).toBe('A');
      }));
  },
);
