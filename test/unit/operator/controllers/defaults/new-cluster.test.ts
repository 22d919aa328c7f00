// A production cluster is created while staging tests an edit, or after that edit has halted.
import { Alerts } from '../../../../model/alerts.ts';
import { Site, STAGING, type Member, type Step } from '../proof/site.ts';
import { INJECTED } from '../proof/stories.ts';

const start = (path: Member, work: Step) =>
  Site.start({ fleet: { staging: { ...STAGING, ...path }, prod: path }, soak: '1h' }, async (s) => {
    await work(s);
  });

describe.each<[string, Member]>([
  ['Flux', {}],
  ['a HelmRelease that waits', { hasDependency: true }],
  ['a ClusterClass', { hasClass: true }],
  ['injection', INJECTED],
])('with %s, a new cluster', (_, path) => {
  test.each([
    ['is tested', 2],
    ['has halted', 60],
  ])("starts with its neighbour's revision while a bad edit %s", (_, minutes) =>
    start(path, async (s) => {
      s.edit('bad', 'breaks all');
      await s.pass(minutes);
      s.create('new', path);
      await s.pass(90);
      expect([s.get('new').runs(s.get('prod').values), s.updated]).toEqual([true, ['staging']]);
    }),
  );

  test('gets a good edit after the soak time, like its neighbour', () =>
    start(path, async (s) => {
      s.edit();
      await s.pass(20);
      s.create('new', path);
      await s.pass(30);
      expect(s.updated).toEqual(['staging']);
      await s.pass(90);
      expect(s.get('new').runs(s.hash)).toBe(true);
    }));

  test('starts with an edit that has reached its wave', () =>
    start(path, async (s) => {
      s.add('paused', path);
      await s.pass(30);
      s.set({ isPaused: true }, 'paused');
      s.edit();
      await s.pass(120);
      s.create('new', path);
      await s.pass(30, () => s.get('new').values !== 'none');
      expect(s.get('new').values).toBe(s.hash);
    }));
});

test.each<[string, Member]>([
  ['Flux', {}],
  ['injection', INJECTED],
])(
  "with %s, a cluster in a new namespace gets neither a halted revision nor another namespace's, and raises an alert",
  (_, path) =>
    Site.start(
      { fleet: { staging: { ...STAGING, ...path }, other: { ...path, namespace: 'other' } } },
      async (s) => {
        s.edit('bad', 'breaks all');
        await s.pass(60);
        s.create('new', path);
        const alerts = new Alerts(s.model);
        await s.pass(45, () => alerts.evaluate().includes('AuditPolicyNotConsumed'));
        expect([s.get('new').values, alerts.evaluate()]).toEqual([
          'none',
          expect.arrayContaining(['AuditPolicyNotConsumed']),
        ]);

        s.edit('first');
        await s.pass(90);
        expect([s.get('new').runs(s.hash), s.model.problems]).toEqual([true, []]);
      },
    ),
);

test("a neighbour's revision is not used if it may exceed the size limit of the new cluster's path", () =>
  start({}, async (s) => {
    s.edit('bad', 'breaks all');
    await s.pass(60);
    s.create('new', INJECTED);
    await s.pass(45);
    expect(s.get('new').values).toBe('none');
  }));

test('a running cluster that waits for its first policy raises no alert about missing events', () =>
  start(INJECTED, async (s) => {
    s.edit();
    s.add('adopted', { ...INJECTED, namespace: 'prod' });
    await s.pass(30);
    expect([s.get('adopted').values, s.model.problems]).toEqual(['none', []]);
  }));
