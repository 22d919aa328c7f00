// A merge or an overlay drops the line `auditPolicy`. No chart value is set.
import { CLUSTER_DEPLOYMENTS } from '../../../../../src/api/kinds.ts';
import { Alerts } from '../../../../model/alerts.ts';
import { Site, type Member } from '../proof/site.ts';
import { INJECTED } from '../proof/stories.ts';

const dropLine = (s: Site, name: string) =>
  s.patch(CLUSTER_DEPLOYMENTS, 'prod', name, { spec: { auditPolicy: null } });

describe.each<[string, Member]>([
  ['Flux', {}],
  ['a ClusterClass', { hasClass: true }],
  ['injection', INJECTED],
])('with %s', (_, path) => {
  test('a cluster keeps its policy and raises an alert, until it opts out', () =>
    Site.start({ fleet: { prod: path } }, async (s) => {
      const { nodes } = s.get('prod').plane;
      const alerts = new Alerts(s.model);
      dropLine(s, 'prod');
      await s.pass(45, () => alerts.evaluate().length > 0);
      expect([s.model.condition(s.get('prod')).reason, alerts.evaluate(), s.get('prod').plane.nodes]).toEqual(
        ['PolicyRequired', ['AuditPolicyNotDelivered'], nodes],
      );

      s.set({ policy: undefined }, 'prod');
      await s.pass(30);
      expect(s.get('prod').runs('none')).toBe(true);
    }));

  test('restoring the line replaces no node', () =>
    Site.start({ fleet: { prod: path } }, async (s) => {
      const { nodes } = s.get('prod').plane;
      dropLine(s, 'prod');
      await s.pass(10);
      s.set({ policy: 'p' }, 'prod');
      await s.pass(10);
      expect([s.model.condition(s.get('prod')).reason, s.get('prod').plane.nodes]).toEqual([
        'Succeeded',
        nodes,
      ]);
    }));

  test('a broken cluster that had a working policy keeps auditing', () =>
    Site.start({ fleet: { prod: { ...path, wave: -1 } } }, async (s) => {
      s.edit('bad', 'breaks all');
      await s.pass(60);
      expect(s.model.condition(s.get('prod')).reason).toBe('RolloutFailed');
      dropLine(s, 'prod');
      await s.pass(10);
      expect(s.get('prod').values).not.toBe('none');
    }));

  test('the revert of a bad first policy needs no annotation', () =>
    Site.start({ fleet: {} }, async (s) => {
      s.edit('bad', 'breaks all');
      s.add('first', { ...path, wave: -1 });
      await s.pass(60);
      expect(s.model.condition(s.get('first')).reason).toBe('RolloutFailed');
      dropLine(s, 'first');
      await s.pass(10);
      expect(s.get('first').values).toBe('none');
    }));
});
