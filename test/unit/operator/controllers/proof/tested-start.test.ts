import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../../../../src/api/kinds.ts';
import { Site, STAGING } from './site.ts';

/** Creates a cluster whose window is closed, so that it keeps the revision with which it starts. */
async function startNew(s: Site, wave: number): Promise<string> {
  const settings = { policy: 'p', wave, isPaused: false, changeNow: '', window: '22:00-23:00' } as const;
  s.model.create('new', s.get('prod').traits, settings, 'prod');
  await s.pass(60);
  return s.get('new').values;
}

test.each([{}, { hasClass: true }])('a new cluster does not start with a reverted revision: %j', (path) =>
  Site.start(
    { fleet: { staging: { ...path, wave: -1 }, prod: path }, soak: '1d', isBare: true },
    async (s) => {
      s.edit('leaky');
      await s.pass(30);
      s.set({ window: '20:00-21:00' });
      s.edit('first');
      await s.pass(5);
      expect(s.get('staging').values).not.toBe(s.hash);
      expect(await startNew(s, 0)).toBe(s.hash);
    },
  ),
);

test('a new cluster does not start with the revision of a paused neighbour that the rollout has passed', () =>
  Site.start(
    { fleet: { staging: { wave: -1 }, prod: {}, paused: {} }, soak: '1m', isBare: true },
    async (s) => {
      s.set({ isPaused: true }, 'paused');
      s.edit('second');
      await s.pass(60);
      expect(await startNew(s, 1)).toBe(s.hash);
    },
  ));

test.each([
  ['1.34', false],
  ['1.36', true],
])(
  'a new cluster with Kubernetes %s starts with a revision that has a wildcard group: %s',
  (version, isUsed) =>
    Site.start({ fleet: { staging: { wave: -1 }, prod: {} }, isBare: true }, async (s) => {
      const setVersion = (name: string, value: string) =>
        s.patch(CLUSTER_DEPLOYMENTS, 'prod', name, {
          metadata: { annotations: { 'auditpolicy.dev/kubernetes-version': value } },
        });
      const setGroup = (group: string) =>
        s.patch(CLUSTER_AUDIT_POLICIES, 'prod', 'p', {
          spec: { policy: { rules: [{ level: 'Metadata', resources: [{ group }] }] } },
        });
      for (const name of ['staging', 'prod']) {
        setVersion(name, '1.36');
        s.model.changeValues(s.get(name), { kubernetes: 1 });
      }
      await s.pass(30);
      const first = s.get('prod').values;
      setGroup('*');
      await s.pass(
        2 * 24 * 60,
        () => s.model.condition(s.get('prod')).reason === 'Succeeded' && s.get('prod').values !== first,
      );
      const wildcard = s.get('prod').values;
      setGroup('apps');
      s.create('new', { hasDependency: true });
      setVersion('new', version);
      await s.pass(2);
      expect(s.get('new').values === wildcard).toBe(isUsed);
    }),
);

describe('while staging tests an edit, a new cluster', () => {
  const staging = { wave: -1 };

  test('does not start with a halted revision that its neighbour has survived', () =>
    Site.start(
      {
        fleet: { staging, prod: {}, late: { wave: 1, namespace: 'other', isSusceptible: true } },
        soak: '1m',
        isBare: true,
      },
      async (s) => {
        s.edit('bad', 'breaks some');
        await s.pass(120, () => s.model.isHalted(s.hash));
        const halted = s.hash;
        expect([s.model.isHalted(halted), s.get('prod').values]).toEqual([true, halted]);
        s.edit('fix');
        s.create('new', { hasDependency: true });
        await s.pass(2);
        expect(s.get('new').values).not.toBe(halted);
      },
    ));

  test("starts with the latest wave's revision", () =>
    Site.start({ fleet: { staging, early: {}, prod: { wave: 1 } }, soak: '2h', isBare: true }, async (s) => {
      const first = s.get('prod').values;
      s.edit('second');
      await s.pass(180);
      expect([s.get('early').values, s.get('prod').values]).toEqual([s.hash, first]);
      s.edit('third');
      expect(await startNew(s, 1)).toBe(first);
    }));

  test('does not start with a revision that its neighbour has not finished', () =>
    Site.start({ fleet: { staging: STAGING, prod: {} }, soak: '1m', isBare: true }, async (s) => {
      s.get('prod').cannotDrainUntil = Infinity;
      s.edit('second');
      await s.pass(60, () => s.hasStarted);
      s.edit('third');
      s.create('new', { hasDependency: true });
      await s.pass(2);
      expect(s.get('new').values).toBe(s.hash);
    }));

  test('starts with the edit if a user forces that', () =>
    Site.start({ fleet: { staging, prod: {} }, isBare: true }, async (s) => {
      s.edit();
      await s.pass(20);
      const settings = { policy: 'p', wave: 0, isPaused: false, changeNow: s.hash } as const;
      s.model.create('new', s.get('prod').traits, settings, 'prod');
      await s.pass(5);
      expect(s.get('new').values).toBe(s.hash);
      expect(s.model.history(s.get('new')).join()).not.toContain(s.get('prod').values);
    }));

  test('gets no revision while its HelmRelease is suspended', () =>
    Site.start({ fleet: { staging, prod: {} }, isBare: true }, async (s) => {
      s.edit();
      await s.pass(20);
      s.create('new', {});
      s.get('new').isSuspended = true;
      s.model.publish(s.get('new'));
      await s.pass(5);
      expect(s.get('new').values).toBe('none');
    }));
});

test("a new cluster starts with its neighbour's revision while the edit is denied", () => {
  let denied = '';
  const judge = ({ hash }: { hash: string }) =>
    hash === denied ? { state: 'denied' as const, message: 'a gap' } : { state: 'admitted' as const };
  return Site.start({ fleet: { prod: {} }, settings: { judge }, isBare: true }, async (s) => {
    s.edit();
    denied = s.hash;
    await s.pass(5);
    expect(await startNew(s, 0)).toBe(s.get('prod').values);
  });
});
