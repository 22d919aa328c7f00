import { sampleOrFull } from '../../../support/sample-size.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { buildWindow } from '../../../support/window.ts';
import type { Kind, Traits } from '../../../model/cluster.ts';
import { expectTrueForecast } from './compare.ts';
import { getHash, withSite, type Commit, type Rules } from './site.ts';

const PATHS: Record<string, Partial<Traits>> = {
  Flux: { hasDependency: true },
  KCM: { hasKcm: true },
  'a ClusterClass': { hasClass: true },
  injection: { injection: 'no HelmRelease' },
};
const [OPEN = '', CLOSED = ''] = [0, 6].map(
  (hours) => buildWindow(new FakeClock().now() + hours * 3_600_000)['auditpolicy.dev/window'],
);

interface Setting {
  on: 'policy' | 'canary' | 'production';
  key: string;
  /** A value that has an effect, and a value that has another or none. */
  values: [string, string];
  kind?: Kind;
  rules?: Rules;
}

const HASHES: Setting['values'] = [getHash('edit'), getHash('next')];
const SETTINGS: Setting[] = [
  { on: 'policy', key: 'propagation', values: ['Hold', 'Immediate'] },
  { on: 'policy', key: 'paused', values: ['true', 'false'] },
  { on: 'policy', key: 'soak', values: ['1d', '0'] },
  { on: 'policy', key: 'change-now', values: HASHES },
  { on: 'canary', key: 'wave', values: ['5', '-5'] },
  { on: 'production', key: 'paused', values: ['true', 'false'] },
  { on: 'production', key: 'window', values: [CLOSED, OPEN] },
  { on: 'production', key: 'change-now', values: HASHES },
  { on: 'canary', key: 'approved', values: HASHES, kind: 'k0s' },
  { on: 'canary', key: 'kubernetes-version', values: ['1.36', '1.31'], kind: 'dark', rules: 'recent' },
];

const listTransitions = (value: string, other: string) =>
  (
    [
      ['adds', null, value],
      ['changes', value, other],
      ['removes', value, null],
      ['restores', other, value],
    ] as const
  ).slice(0, sampleOrFull(3, 4));

const HISTORIES: Record<string, (Commit | number)[]> = {
  "the canary's update": [{ rules: 'edit' }, 2],
  "the second cluster's update": [{ rules: 'edit' }, 10],
  'the soak time': [{ rules: 'edit' }, 16],
  "production's update": [{ rules: 'edit' }, 22],
  'a quiet time': [{ rules: 'edit' }, 42],
  'the boot of a bad node': [{ rules: 'bad' }, 2],
  'a failure before its deadline': [{ rules: 'bad' }, 10],
  'a halt': [{ rules: 'bad' }, 36],
  'a halt with three broken clusters': [
    { rules: 'bad', policy: { propagation: 'Immediate' } },
    36,
    { policy: { propagation: null } },
  ],
};

describe.each(Object.entries(PATHS))('through %s, the operator does what diff -f says', (_, path) => {
  // A ClusterClass needs Cluster API, and supports neither k0s nor hosted control planes. Injection supports only kubeadm.
  const isPossible = (kind: Kind = 'kubeadm') =>
    ['kubeadm', 'single'].includes(kind) || (!path.injection && (!path.hasClass || kind === 'rke2'));

  describe.each(SETTINGS.filter(({ kind }) => isPossible(kind)))(
    'for $key on $on',
    ({ key, kind = 'kubeadm', on, rules = 'edit', values }) => {
      const options = { traits: { ...path, kind, minutes: 1, hasTwoNodes: key === 'approved' } };
      const set = (value: string | null): Commit => ({ [on]: { [key]: value } });

      test.each(listTransitions(...values))('if an edit %s it', (_, before, after) =>
        withSite(options, [set(before), 2], (site) => expectTrueForecast(site, { rules, ...set(after) })),
      );
    },
  );

  test.each<[string, Commit, Commit]>([
    ["removes a cluster's pause", { production: { paused: 'true' } }, { production: { paused: null } }],
    ['sets that pause to false', { production: { paused: 'true' } }, { production: { paused: 'false' } }],
    ["removes the policy's pause", { policy: { paused: 'true' } }, { policy: { paused: null } }],
    ['ends a hold', { policy: { propagation: 'Hold' } }, { policy: { propagation: null } }],
    ['ends a soak time', { policy: { soak: '1d' } }, { policy: { soak: '0' } }],
    ['removes a window', { production: { window: CLOSED } }, { production: { window: null } }],
    ['forces it', { production: { window: CLOSED } }, { production: { 'change-now': getHash('edit') } }],
  ])('if an edit waits, and a commit only %s', (_, before, commit) =>
    withSite({ traits: path }, [before, { rules: 'edit' }, 20], async (site) => {
      expect((await expectTrueForecast(site, commit)).writes).toHaveProperty('production');
    }),
  );

  test.each(listTransitions('dead', 'other'))('if a revert %s etcd-member-removed', (_, before, after) =>
    withSite(
      { traits: { ...path, kind: path.injection ? 'single' : 'rke2' } },
      [{ rules: 'bad' }, 36],
      async (site) => {
        const dead = site.model.clusters.get('canary')!.plane.nodes.at(-1)!.name;
        const set = (value: string | null) => ({
          canary: { 'etcd-member-removed': value === 'dead' ? dead : value },
        });
        await site.apply(set(before));
        const { writes } = await expectTrueForecast(site, { rules: 'first', ...set(after) });
        expect('canary' in writes).toBe(after === 'dead');
      },
    ),
  );

  describe.each(
    sampleOrFull<Kind[]>(['kubeadm'], ['kubeadm', 'single', 'rke2', 'k0s', 'hosted']).filter(isPossible),
  )('on %s', (kind) => {
    const options = { traits: { ...path, kind, minutes: kind === 'single' ? 6 : 2 } };

    describe.each(Object.entries(HISTORIES))('during %s', (_, history) => {
      test.each([
        ['an edit', 'next'],
        ['a revert', 'first'],
      ] as const)('for %s', (_, rules) =>
        withSite(options, [{ policy: { soak: '5m' } }, ...history], (site) =>
          expectTrueForecast(site, { rules }),
        ),
      );
    });
  });

  test.each<[string, Commit, string[]]>([
    ['unchanged', {}, []],
    ['with the broken cluster in a later wave', { canary: { wave: '5' } }, []],
    ['forced on another cluster', { production: { 'change-now': getHash('bad') } }, ['production']],
  ])('if a halted revision returns %s', (_, settings, retried) =>
    withSite({ traits: path }, [{ rules: 'bad' }, 36, { rules: 'first', ...settings }, 15], async (site) => {
      const { text, writes } = await expectTrueForecast(site, { rules: 'bad' });
      expect(Object.keys(writes).sort()).toEqual(retried);
      expect(text.match(/despite the halt/g) ?? []).toHaveLength(retried.length);
    }),
  );
});
