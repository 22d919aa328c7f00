import { formatFleetDiff } from '../../../../src/cli/commands/diff/fleet-output.ts';
import { withSite } from './site.ts';

const NEEDED = { policy: { log: '' } };

test.each([
  ['injection', { injection: 'no HelmRelease' }],
  ['a ClusterClass', { hasClass: true }],
  ['the dependsOn entry', { hasDependency: true }],
  ['KCM', { hasKcm: true }],
] as const)('with %s, diff forecasts the wait for shipping, and its end', (_, traits) =>
  withSite({ traits }, [NEEDED], async (site) => {
    const listReasons = async (commit: object) =>
      (await site.diff({ rules: 'edit', ...commit })).clusters.map(({ reason }) => reason);
    expect(await listReasons({})).toEqual(Array(3).fill('LogNotShipped'));
    expect(formatFleetDiff(await site.diff({ rules: 'edit' }))).toContain(
      '0 would be updated, 3 would wait for shipping',
    );
    expect(await listReasons({ policy: { log: 'own-collector' } })).toEqual([null, null, null]);
    for (const cluster of site.model.clusters.values()) site.model.shipping.setUp(cluster);
    expect(await listReasons({})).toEqual([null, null, null]);
  }),
);

test('with a bare HelmRelease, diff says that the update deletes the logs, and how to ship them', () =>
  withSite({ traits: {} }, [NEEDED], async (site) => {
    const diff = await site.diff({ rules: 'edit' });
    expect(diff.clusters.map(({ logLoss, reason }) => [logLoss, reason])).toEqual(
      Array(3).fill(['canShip', null]),
    );
    expect(formatFleetDiff(diff)).toMatch(/^ +kubectl audit-policy enrol .*--store/m);
  }));

test('an account that cannot read the proof gets an incomplete forecast that counts the updates', () =>
  withSite({ traits: { hasClass: true } }, [NEEDED], async (site) => {
    for (const cluster of site.model.clusters.values()) site.model.shipping.setUp(cluster);
    const { blindSpots, clusters } = await site.diff({ rules: 'edit' }, { forbidden: '/clusterresourceset' });
    expect([blindSpots?.length, clusters.map(({ willRoll }) => willRoll)]).toEqual([1, [true, true, true]]);
  }));
