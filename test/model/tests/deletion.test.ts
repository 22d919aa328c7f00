import { restoreBackup } from '../backup.ts';
import type { Traits } from '../cluster.ts';
import { Scenario } from '../scenario.ts';
import { printStatus } from '../status.ts';
import { ORDERS } from '../teardown.ts';

const PATHS: [string, Partial<Traits>][] = [
  ['Flux', {}],
  ['KCM', { hasKcm: true }],
  ['a ClusterClass', { hasClass: true }],
  ['injection', { injection: 'vendor HelmRelease' }],
];

describe.each(PATHS.flatMap((path) => ORDERS.map((order) => [path[0], order, path[1]] as const)))(
  'with %s, a cluster whose %s is deleted first',
  (_, order, traits) => {
    const FLEET = { preview: { traits, wave: -1 }, prod: { traits } };

    test('halts no revision during its soak time', () =>
      Scenario.play({ ...FLEET, staging: FLEET.preview }, async (s) => {
        s.model.edit('p', { soak: '1h' });
        s.edit('B');
        await s.passUntil(() => s.hasArrived('preview') && s.hasArrived('staging'));
        s.deleteSlowly('preview', order);
        await s.passUntil(() => s.hasArrived('prod'));
        expect(s.model.halts()).toEqual([]);
      }));

    test('proves no revision that has broken it, and receives no edit', () =>
      Scenario.play(FLEET, async (s) => {
        s.edit('B', 'breaks all');
        await s.passUntil(() => s.cluster('preview').deadNode !== undefined);
        const preview = s.deleteSlowly('preview', order);
        await s.pass(30);
        expect([s.written('prod'), s.condition('prod').reason]).toEqual(['A', 'CanaryDeleted']);
        s.edit('C');
        const { length } = s.model.api.writes;
        await s.pass(5);
        const writes = s.model.api.writes.slice(length).map(({ path }) => path);
        expect(
          writes.filter((path) => /(releases|planes|clusters|deployments)\/preview$/.test(path)),
        ).toEqual([]);
        expect(s.model.condition(preview).message).toMatch(/delete this ClusterDeployment/);
        expect(await printStatus(s.model)).toMatch(/delete\s+this\s+ClusterDeployment/);
      }));

    test('keeps its earlier halt', () =>
      Scenario.play(FLEET, async (s) => {
        s.edit('B', 'breaks all');
        await s.passUntil(() => s.model.isHalted(s.hash('B')));
        s.deleteSlowly('preview', order);
        await s.pass(45);
        expect([s.written('prod'), s.condition('prod').reason]).toEqual(['A', 'ChangeHalted']);
      }));
  },
);

test('a canary whose whole deletion the operator has missed proves nothing, although its HelmRelease remains', () =>
  Scenario.play({ canary: { wave: -1 }, prod: {} }, async (s) => {
    s.edit('B', 'breaks all');
    await s.passUntil(() => s.cluster('canary').deadNode !== undefined);
    await s.model.kill();
    s.deleteSlowly('canary', 'Cluster');
    await s.pass(25);
    s.model.start();
    await s.pass(60);
    expect([s.written('prod'), s.condition('prod').reason]).toEqual(['A', 'CanaryDeleted']);
  }));

test('a cluster that is created again under the same name gets its policy', () =>
  Scenario.play({ edge: { traits: { hasDependency: true } }, other: {} }, async (s) => {
    const old = s.deleteSlowly('edge', 'Cluster');
    await s.pass(30);
    expect(s.model.condition(old).reason).toBe('ClusterDeleting');
    s.model.create('edge', old.traits, s.model.deployments.get('edge')!, 'ns');
    await s.pass(1);
    expect(s.written('edge')).toBe('A');
  }));

test('a Cluster that was once restored from a backup still counts as deleted when it has gone', () =>
  Scenario.play({ edge: {}, other: {} }, async (s) => {
    await s.model.kill();
    restoreBackup(s.model);
    s.model.start();
    await s.pass(60);
    const old = s.deleteSlowly('edge', 'Cluster');
    await s.pass(30);
    expect(s.model.condition(old).reason).toBe('ClusterDeleting');
  }));
