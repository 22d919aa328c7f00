// A first policy breaks staging, while production waits for its test.
import { formatFleetDiff } from '../../../../../src/cli/commands/diff/fleet-output.ts';
import { listHalts } from '../../../../../src/cli/fleet/state/halt-state.ts';
import { formatOverview } from '../../../../../src/cli/fleet/print/overview.ts';
import { readFleet } from '../../../../../src/cli/fleet/read/read-fleet.ts';
import { selectClusters } from '../../../../../src/cli/fleet/state/selection.ts';
import { buildForecastSettings } from '../../../../../src/cli/fleet/read/session.ts';
import { DEFAULT_TRAITS } from '../../../../model/cluster.ts';
import { followStatus } from '../../../../model/follow-status.ts';
import { connect, printStatus } from '../../../../model/status.ts';
import { Site, type Step } from './site.ts';
import { INJECTED } from './stories.ts';

const WAVES = { staging: -1, prod: 0 };

const afterEnrolment = (minutes: number, work: Step) =>
  Site.start({ fleet: {}, settings: { injection: true } }, async (s) => {
    s.edit('bad', 'breaks all');
    for (const [name, wave] of Object.entries(WAVES)) {
      const settings = { policy: undefined, wave, isPaused: false, changeNow: '' };
      s.model.add(name, { ...DEFAULT_TRAITS, ...INJECTED }, settings, 'prod');
    }
    await s.pass(70);
    for (const name of Object.keys(WAVES)) s.set({ policy: 'p' }, name);
    await s.pass(minutes);
    await work(s);
  });

test('status takes the policy back only from staging, and production does not get it', () =>
  afterEnrolment(45, async (s) => {
    const status = await printStatus(s.model);
    expect(status.match(/(?<=kubectl patch clusterdeployment -n prod )\w+/g)).toEqual(['staging']);
    expect(status).toContain('Leave prod/prod unchanged');
    await followStatus(s.model, (what) => expect(what).toBeUndefined());
    await s.pass(90);
    expect([s.get().deadNode, s.hasStarted]).toEqual([undefined, false]);
  }));

test('diff does not count a cluster that a halt keeps waiting as updated', () =>
  afterEnrolment(45, async (s) => {
    s.set({ policy: undefined });
    expect(formatFleetDiff(await s.diff())).toContain('0 would be updated, 1 would wait for the halt to end');
  }));

test('status does not rule out a revert if it has read the halt, but not yet the failure', () =>
  afterEnrolment(10, async (s) => {
    const read = () => readFleet(connect(s.model), { namespace: undefined, isReadOnly: true });
    const settings = buildForecastSettings({ assumeKubernetesVersion: { major: 1, minor: 34 } });
    const select = async () => selectClusters(await read(), { namespace: undefined, names: [] }, settings);
    const early = (await select()).filter(({ name }) => name === 'staging');
    await s.pass(35);
    const clusters = [...early, ...(await select()).filter(({ name }) => name === 'prod')];
    const halts = (await listHalts(await read(), clusters)) ?? [];
    const status = formatOverview(clusters, halts, { size: 'listed', nowMs: s.model.clock.now() });
    expect(status).toContain('kubectl audit-policy status -n prod staging');
    expect(status).not.toContain('needs a revert');
  }));
