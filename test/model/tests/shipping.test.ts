import { SHIPPING } from '../../../src/api/shipping.ts';
import { CONFIG_MAPS, RESOURCE_SETS } from '../../../src/api/kinds.ts';
import { Alerts } from '../alerts.ts';
import { mergePatch } from '../memory-api.ts';
import { toPath } from '../model.ts';
import { Scenario } from '../scenario.ts';
import { listUnshippedWarnings, printLogWarnings, printStatus } from '../status.ts';

const GATED = [
  ['injection', { injection: 'no HelmRelease' }],
  ['a ClusterClass', { hasClass: true }],
] as const;
const OPTED_IN = [
  ['the dependsOn entry', { hasDependency: true }],
  ["KCM's annotation", { hasKcm: true }],
] as const;

const play: typeof Scenario.play = (fleet, events) => Scenario.play(fleet, events, { isLogWaived: false });

async function expectWait(s: Scenario, name: string, running = 'A'): Promise<void> {
  await s.pass(45);
  expect([s.written(name), s.condition(name).reason]).toEqual([running, 'LogNotShipped']);
}

describe.each(GATED)('with %s', (_, traits) => {
  test.each<[string, (s: Scenario) => void]>([
    ['proof', (s) => s.model.shipping.setUp(s.cluster('edge'))],
    ['a waiver on the cluster', (s) => s.model.editDeployment('edge', { log: 'own-collector' })],
    ['change-now', (s) => s.model.editDeployment('edge', { changeNow: s.hash('B') })],
  ])('an edit waits for %s', (_, release) =>
    play({ edge: { traits } }, async (s) => {
      s.edit('B');
      await expectWait(s, 'edge');
      release(s);
      await s.passUntil(() => s.hasArrived('edge'));
    }),
  );

  test.each<[string, (s: Scenario) => void]>([
    ['an invalid waiver', (s) => s.model.editDeployment('edge', { log: 'true' })],
    ['immediate propagation', (s) => s.model.edit('p', { propagation: 'Immediate' })],
    ['a label alone', (s) => s.model.shipping.label(s.cluster('edge'))],
  ])('%s does not end the wait', (_, attempt) =>
    play({ edge: { traits } }, async (s) => {
      attempt(s);
      s.edit('B');
      await expectWait(s, 'edge');
    }),
  );

  test("a removal waits, and then takes the waiver from the cluster's former policy", () =>
    play({ edge: { traits } }, async (s) => {
      s.model.editDeployment('edge', { policy: undefined });
      await expectWait(s, 'edge');
      s.model.logWaiver = 'disposable';
      s.model.edit('p', {});
      await s.passUntil(() => s.written('edge') === 'none');
    }));

  test.each<[string, (s: Scenario) => void]>([
    ['a new address', (s) => s.model.shipping.setStore('ns', 'second')],
    ['an opt-out', (s) => s.model.shipping.label(s.cluster('edge'), null)],
    ["the set's deletion", (s) => s.model.shipping.setStore('ns', undefined)],
    [
      "the start of the set's deletion",
      ({ model: { api } }) => {
        const path = toPath(RESOURCE_SETS, { namespace: 'ns', name: SHIPPING });
        const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z' };
        api.put(path, mergePatch(api.objects.get(path), { metadata }));
      },
    ],
    [
      'an address that is edited by hand',
      ({ model: { api } }) => {
        const path = toPath(CONFIG_MAPS, { namespace: 'ns', name: SHIPPING });
        api.put(
          path,
          mergePatch(api.objects.get(path), {
            data: { a: '- --store=other\n- --folder=/var/log/audit-policy-operator' },
          }),
        );
      },
    ],
  ])('%s ends the proof, even in the commit of the edit', (_, change) =>
    play({ edge: { traits } }, async (s) => {
      s.model.shipping.setUp(s.cluster('edge'));
      s.edit('B');
      await s.passUntil(() => s.hasArrived('edge'));
      change(s);
      s.edit('C');
      await expectWait(s, 'edge', 'B');
    }),
  );

  test('status names a finished cluster until it has shipped', () =>
    play({ edge: { traits } }, async (s) => {
      s.model.shipping.setStore('ns', 'first');
      s.model.shipping.label(s.cluster('edge'));
      expect(await listUnshippedWarnings(s.model)).toEqual([expect.stringContaining('verify -n ns edge')]);
      s.model.shipping.deliver(s.cluster('edge'));
      expect(await listUnshippedWarnings(s.model)).toEqual([]);
    }));

  test('a broken cluster gets its fix without proof', () =>
    play({ edge: { traits } }, async (s) => {
      s.model.shipping.setUp(s.cluster('edge'));
      s.edit('B', 'breaks all');
      await s.passUntil(() => s.model.isHalted(s.hash('B')));
      s.model.shipping.setStore('ns', undefined);
      s.edit('C');
      await s.pass(3);
      expect(s.written('edge')).toBe('C');
    }));
});

test.each([
  [false, 'A'],
  [true, 'none'],
])('the first policy of a cluster whose own auditing is %s leaves it with %s', (hasOwnPolicy, written) =>
  play({}, async (s) => {
    s.add('edge', { traits: { injection: 'no HelmRelease', hasOwnPolicy } });
    await s.pass(10);
    expect(s.written('edge')).toBe(written);
  }),
);

test('an edit waits if the kind of control plane cannot be read', () =>
  play({ edge: { traits: { hasClass: true, kind: 'other' } } }, async (s) => {
    s.edit('B');
    await expectWait(s, 'edge');
  }));

describe.each(OPTED_IN)('with %s', (_, traits) => {
  test.each(['kubeadm', 'hosted'] as const)(
    'an edit of a %s cluster waits, until the chart value waives the log',
    (kind) =>
      play({ edge: { traits: { ...traits, kind } } }, async (s) => {
        s.edit('B');
        await expectWait(s, 'edge');
        expect(s.model.problems).toEqual([]);
        await s.model.kill();
        s.model.areLogsWaived = true;
        expect(await printLogWarnings(s.model)).toBe('');
        s.model.start();
        await s.passUntil(() => s.hasArrived('edge'));
      }),
  );

  test('an edit starts once the cluster has shipped', () =>
    play({ edge: { traits } }, async (s) => {
      s.edit('B');
      await expectWait(s, 'edge');
      s.model.shipping.setUp(s.cluster('edge'));
      await s.passUntil(() => s.hasArrived('edge'));
    }));
});

test('a cluster without any setting has a problem in the metrics, until its log is waived', () =>
  play({ edge: {} }, async (s) => {
    expect(s.model.problems).toEqual([{ problem: 'log-not-kept', namespace: 'ns', name: 'edge' }]);
    s.model.areLogsWaived = true;
    s.edit('B');
    await s.pass(1);
    expect([s.written('edge'), s.model.problems, await printLogWarnings(s.model)]).toEqual(['B', [], '']);
  }));

test('with a bare HelmRelease, only an opted-in cluster waits, and status warns about the other', () =>
  play({ plain: {}, opted: {} }, async (s) => {
    s.model.shipping.label(s.cluster('opted'));
    s.edit('B');
    await s.pass(1);
    const warning = /warning: The update of (\S+) deletes.*\n +kubectl audit-policy enrol .*--store/s;
    expect(warning.exec(await printLogWarnings(s.model))?.[1]).toBe('ns/plain');
    await expectWait(s, 'opted');
    expect(s.hasArrived('plain')).toBe(true);
    expect(await printLogWarnings(s.model)).toBe('');
  }));

test('the proof does not count for a log in a folder that the shipper does not read', () =>
  play({ edge: { traits: { injection: 'no HelmRelease' } } }, async (s) => {
    const edge = s.cluster('edge');
    s.model.shipping.setUp(edge);
    const path = toPath(CONFIG_MAPS, { namespace: 'ns', name: SHIPPING });
    s.model.api.put(path, mergePatch(s.model.api.objects.get(path), { data: { a: '- --folder=/srv' } }));
    s.edit('B');
    await expectWait(s, 'edge');
    expect(s.condition('edge').message).toContain('a folder that the shipper does not read');
    s.model.shipping.setUp(edge);
    await s.passUntil(() => s.hasArrived('edge'));
  }));

describe('a waiting cluster', () => {
  const traits = { hasClass: true };

  test('takes no slot, and delays no later wave', () =>
    play({ a: { traits }, b: { traits }, staging: { traits }, live: { traits, wave: 1 } }, async (s) => {
      for (const name of ['staging', 'live']) s.model.shipping.setUp(s.cluster(name));
      s.edit('B');
      await s.passUntil(() => s.hasArrived('live'), 20);
      expect(['a', 'b'].map((name) => s.written(name))).toEqual(['A', 'A']);
    }));

  test('still delays later waves while its window is closed', () =>
    play(
      { staging: { traits, wave: -1 }, a: { traits, window: '20:00-21:00' }, live: { traits, wave: 1 } },
      async (s) => {
        for (const name of ['staging', 'live']) s.model.shipping.setUp(s.cluster(name));
        s.edit('B');
        await s.pass(120);
        expect(['staging', 'a', 'live'].map((name) => s.written(name))).toEqual(['B', 'A', 'A']);
        await s.passUntil(() => s.hasArrived('live'), 24 * 60);
        expect(s.written('a')).toBe('A');
      },
    ));

  test.each([
    ['does not make later waves wait for its next window', false, 'B'],
    ['makes later waves wait for its next window once it has shipped', true, 'A'],
  ])('%s', (_, hasShipped, written) =>
    play(
      {
        staging: { traits, wave: -1 },
        a: { traits, window: '01:00-02:00' },
        live: { traits, wave: 1, window: '03:00-04:00' },
      },
      async (s) => {
        for (const name of ['staging', 'live']) s.model.shipping.setUp(s.cluster(name));
        s.edit('B');
        await s.pass(150);
        if (hasShipped) s.model.shipping.setUp(s.cluster('a'));
        await s.pass(90);
        expect(['staging', 'a', 'live'].map((name) => s.written(name))).toEqual(['B', 'A', written]);
      },
    ),
  );

  test.each([
    ['releases later waves even if its window is shorter than the roll deadline', 'B', 'B'],
    ['makes later waves wait for its window again after another edit', 'C', 'A'],
  ])('%s', (_, revision, written) =>
    play(
      {
        staging: { traits, wave: -1 },
        a: { traits, window: '01:00-01:05' },
        live: { traits, wave: 1, window: '01:10-01:25' },
      },
      async (s) => {
        for (const name of ['staging', 'live']) s.model.shipping.setUp(s.cluster(name));
        s.edit('B');
        await s.pass(66 - s.model.now);
        s.edit(revision);
        await s.pass(30);
        expect(['staging', 'a', 'live'].map((name) => s.written(name))).toEqual([revision, 'A', written]);
      },
    ),
  );

  test('keeps production waiting if it is the only staging cluster', () =>
    play({ staging: { traits }, live: { traits, wave: 1 } }, async (s) => {
      s.model.shipping.setUp(s.cluster('live'));
      s.edit('B');
      await s.pass(120);
      expect(s.written('live')).toBe('A');
      s.model.shipping.setUp(s.cluster('staging'));
      await s.passUntil(() => s.hasArrived('live'));
    }));
});

describe('a guard that holds a node', () => {
  /** `held` updates after the canary, and `later` would get the other slot. */
  const hold = (events: (s: Scenario) => Promise<void>, spec = {}) =>
    play({ canary: { wave: -1 }, held: {}, later: {} }, async (s) => {
      for (const cluster of s.model.clusters.values()) s.model.shipping.setUp(cluster);
      s.model.editDeployment('later', { isPaused: true });
      s.cluster('held').cannotDrainUntil = Infinity;
      s.model.shipping.showGuard(s.cluster('held'), spec);
      s.edit('B');
      await s.passUntil(() => s.model.waitingCondition(s.cluster('held')).reason === 'Guard');
      await events(s);
    });

  test('is named with the command that releases it, and delays nobody at first', () =>
    hold(async (s) => {
      expect(await printStatus(s.model, false)).toMatch(
        /audit-log-guard-7d9c5b8f6-x2x4q.*\n +kubectl label machine -n ns held-\S+ auditpolicy.dev\/log=disposable/s,
      );
      s.model.editDeployment('later', { isPaused: false });
      await s.pass(1);
      expect(s.written('later')).toBe('B');
    }));

  test('stops further clusters after five minutes, also across a restart, until it ends', () =>
    hold(async (s) => {
      await s.pass(5);
      s.model.editDeployment('later', { isPaused: false });
      await s.pass(60);
      await s.model.kill();
      s.model.start();
      await s.pass(60);
      expect([s.written('later'), s.model.waitingCondition(s.cluster('later')).reason]).toEqual([
        'A',
        'OtherGuard',
      ]);
      expect(s.model.clustersAwaitingCanary).toBe(1);
      s.cluster('held').cannotDrainUntil = 0;
      await s.passUntil(() => s.hasArrived('later'));
    }));

  test.each([3, 10])(
    'stops further clusters after a drain timeout of %d minutes, until a user continues',
    (minutes) =>
      hold(
        async (s) => {
          await s.pass(minutes + 1);
          s.cluster('held').cannotDrainUntil = 0;
          await s.passUntil(() => s.hasArrived('held'));
          await s.model.kill();
          s.model.start();
          s.model.editDeployment('later', { isPaused: false });
          await s.pass(120);
          expect([s.written('later'), s.model.clustersAwaitingCanary]).toEqual(['A', 1]);
          expect(await printLogWarnings(s.model)).toContain(
            '  kubectl annotate configmap -n ns held-audit-policy auditpolicy.dev/guard-expired-',
          );
          const path = '/api/v1/namespaces/ns/configmaps/held-audit-policy';
          const removal = { metadata: { annotations: { 'auditpolicy.dev/guard-expired': null } } };
          s.model.api.put(path, mergePatch(s.model.api.objects.get(path), removal));
          await s.passUntil(() => s.hasArrived('later'));
        },
        { deletion: { nodeDrainTimeoutSeconds: minutes * 60 } },
      ),
  );

  test.each([
    ['lasts', 0],
    ['has expired', 600],
  ])('stops the next edit too if the hold %s', (_, nodeDrainTimeoutSeconds) =>
    hold(
      async (s) => {
        await s.pass(11);
        if (nodeDrainTimeoutSeconds > 0) s.cluster('held').cannotDrainUntil = 0;
        s.model.editDeployment('later', { isPaused: false });
        s.edit('C');
        await s.pass(180);
        expect(['canary', 'held', 'later'].map((name) => s.written(name))).toEqual(['B', 'B', 'A']);
      },
      { deletion: { nodeDrainTimeoutSeconds } },
    ),
  );

  test('does not keep a new cluster unaudited', () =>
    hold(async (s) => {
      await s.pass(6);
      s.add('new', {});
      await s.pass(30);
      expect(s.written('new')).toBe('B');
    }));

  test('is released with unship once the set is gone', () =>
    hold(async (s) => {
      s.model.shipping.setStore('ns', undefined);
      await s.pass(2);
      expect(s.condition('held').message).toContain('"kubectl audit-policy unship -n ns held"');
    }));

  test.each([
    [5, 0],
    [15, 1],
  ])('for %d minutes of a 10-minute drain timeout causes %d Events about its expiry', (minutes, count) =>
    hold(
      async (s) => {
        const requests = jest.spyOn(s.model.api, 'request');
        await s.pass(minutes);
        s.cluster('held').cannotDrainUntil = 0;
        await s.passUntil(() => s.hasArrived('held'));
        expect(
          requests.mock.calls.filter(([{ body }]) => JSON.stringify(body ?? '').includes('"GuardExpired"')),
        ).toHaveLength(count);
      },
      { deletion: { nodeDrainTimeoutSeconds: 600 } },
    ),
  );
});

describe.each([...GATED, ...OPTED_IN])('with %s, a guard that blocks a Kubernetes upgrade', (_, traits) => {
  test('alerts after 15 minutes, and again when it reaches its limit, until a user acknowledges that', () =>
    play({ edge: { traits } }, async (s) => {
      const [edge, alerts] = [s.cluster('edge'), new Alerts(s.model)];
      const listAlertsAfter = async (minutes: number) => {
        for (let minute = 1; minute < minutes; minute++) await s.pass(1).then(() => alerts.evaluate());
        await s.pass(1);
        return alerts.evaluate();
      };
      s.model.shipping.setUp(edge);
      edge.cannotDrainUntil = Infinity;
      s.model.shipping.showGuard(edge, { deletion: { nodeDrainTimeoutSeconds: 3600 } });
      s.model.changeValues(edge, { kubernetes: 1 });
      await s.passUntil(() => s.model.problems.length > 0, 30);
      expect(await listAlertsAfter(14)).toEqual([]);
      expect(await listAlertsAfter(2)).toEqual(['AuditPolicyGuardBlocksDrain']);
      expect(await printStatus(s.model)).not.toContain('Nothing to do');
      await s.pass(45);
      edge.cannotDrainUntil = 0;
      await s.pass(60);
      await s.model.kill();
      s.model.start();
      expect(await listAlertsAfter(2)).toEqual(['AuditPolicyGuardExpired']);
      expect(await printStatus(s.model)).not.toContain('Nothing to do');
      const path = '/api/v1/namespaces/ns/configmaps/edge-audit-policy';
      const removal = { metadata: { annotations: { 'auditpolicy.dev/guard-expired': null } } };
      s.model.api.put(path, mergePatch(s.model.api.objects.get(path), removal));
      expect(await listAlertsAfter(2)).toEqual([]);
    }));
});
