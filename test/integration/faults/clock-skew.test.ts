import { readPolicyRefOwners } from '../../../src/operator/plan/objects/managed-fields.ts';
import { type Clock, ServerClock, systemClock } from '../../../src/framework/runtime/clock.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { Scenario } from '../../support/scenario.ts';

/** Returns the clock of a machine whose wall clock is off by this time. */
function createSkewedClock(byMs: number): Clock {
  return new ServerClock({ ...systemClock, now: () => systemClock.now() + byMs });
}

const TEN_MINUTES = 600_000;
const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

describe.each([
  ['ahead', TEN_MINUTES],
  ['behind', -TEN_MINUTES],
])('a machine whose clock is ten minutes %s', (_direction, skewMs) => {
  let s: Scenario;
  beforeAll(async () => {
    const settings = { rollDeadlineMs: 8_000, configMapRetentionMs: 5 * MINUTE };
    s = await Scenario.start('skew', { settings, clock: createSkewedClock(skewMs) });
    await s.fleet.createPolicy('metadata', METADATA_RULES);
    await s.fleet.createPolicy('request', REQUEST_RULES);
    await s.deliver('c', 'metadata');
  });
  afterAll(() => s.stop());

  /** Returns when the policy was written to the values, according to the API server's clock, which has one-second resolution. */
  const readLastWriteMs = async () =>
    Math.max(...readPolicyRefOwners(await s.fleet.release('c')).map(({ timeMs }) => timeMs));

  test('despite clock skew, the operator waits for the deadline before reverting a change that Flux has not attempted', async () => {
    await s.pauseFlux();
    await s.fleet.setReference('c', 'request');
    await s.waitForHash('c', '61d03756');
    const startedMs = await readLastWriteMs();
    await s.fleet.setReference('c', 'metadata');
    await s.waitFor('c', 'False', 'RollInProgress');
    await s.waitForHash('c', 'da099788');
    expect(Date.now() - startedMs).toBeGreaterThan(6_000);
    s.resumeFlux();
    await s.waitFor('c', 'True', 'Succeeded');
    await s.waitUntilSettled('c');
  });

  test('despite clock skew, the operator writes the correct released-at time, and the ConfigMap is removed after a failover', async () => {
    await s.fleet.setReference('c', null);
    await s.waitForNoCondition('c');
    await s.settledWrites();
    const { annotations, managedFields = [] } = (await s.configMap('c'))?.metadata ?? {};
    const stampedMs = Math.max(...managedFields.map(({ time = '' }) => Date.parse(time)));
    const releasedMs = Date.parse(annotations?.['auditpolicy.dev/released-at'] ?? '');
    expect(Math.abs(releasedMs - stampedMs)).toBeLessThan(5 * MINUTE);
    const settings = { configMapRetentionMs: 4_000 };
    await s.restartOperator({ clock: new ServerClock(systemClock), settings });
    await eventually(async () => expect(await s.configMap('c')).toBeUndefined());
  });

  test('failing over to a machine with a skewed clock does not cause any writes if all clusters are up to date', async () => {
    await s.deliver('d', 'metadata');
    await s.restartOperator({ clock: createSkewedClock(-skewMs) });
    await s.settledWrites();
    expect(s.writesSince(0)).toEqual([]);
  });
});

test('a clock jump of several days does not cause deadlines or retention periods to expire', async () => {
  let setMs = 0;
  const clock = new ServerClock({ ...systemClock, now: () => systemClock.now() + setMs });
  const settings = { rollDeadlineMs: 30 * MINUTE, configMapRetentionMs: 60 * MINUTE };
  const s = await Scenario.start('set', { settings, clock });
  try {
    await s.fleet.createPolicy('metadata', METADATA_RULES);
    await s.fleet.createPolicy('request', REQUEST_RULES);
    await s.deliver('rolling', 'metadata');
    await s.deliver('released', 'metadata');
    await s.fleet.setReference('released', null);
    await s.waitForNoCondition('released');
    await s.waitUntilSettled('released');
    await s.pauseFlux();
    await s.fleet.setReference('rolling', 'request');
    await s.waitForHash('rolling', '61d03756');
    await s.fleet.setReference('rolling', 'metadata');
    await s.waitFor('rolling', 'False', 'RollInProgress');
    for (const days of [3, -3, 0]) {
      setMs = days * DAY;
      // Each change makes the operator check the cluster again.
      for (const name of ['rolling', 'released'])
        await s.api.mergePatch(
          `/apis/helm.toolkit.fluxcd.io/v2/namespaces/${s.namespace}/helmreleases/${name}`,
          {
            metadata: { annotations: { look: String(days) } },
          },
        );
      await s.settledWrites();
      expect(await s.hash('rolling')).toBe('61d03756');
      expect(await s.configMap('released')).toBeDefined();
    }
    s.resumeFlux();
    await s.waitForHash('rolling', 'da099788');
  } finally {
    await s.stop();
  }
});

test('an implausible released-at time is removed from a ConfigMap that is in use', async () => {
  const s = await Scenario.start('stamps', { settings: { configMapRetentionMs: 3_600_000 } });
  try {
    await s.fleet.createPolicy('metadata', METADATA_RULES);
    const stamps = [
      '2026-10-25T02:30:00+02:00',
      '2026-12-31T23:59:60Z',
      'yesterday',
      '9999-12-31T23:59:59.999Z',
    ];
    for (const [index, stamp] of stamps.entries()) {
      const name = `c-${String(index)}`;
      await s.deliver(name, 'metadata');
      await s.api.mergePatch(`/api/v1/namespaces/${s.namespace}/configmaps/${name}-audit-policy`, {
        metadata: { annotations: { 'auditpolicy.dev/released-at': stamp } },
      });
      await s.settledWrites();
      const annotations = (await s.configMap(name))?.metadata.annotations;
      expect(annotations).not.toHaveProperty(['auditpolicy.dev/released-at']);
    }
  } finally {
    await s.stop();
  }
});
