import { DEFAULT_TRAITS } from '../cluster.ts';
import { Scenario } from '../scenario.ts';
import { printStatus } from '../status.ts';

test('the resume command that status prints covers all held copies', () =>
  Scenario.play({ edge: {}, pay: { namespace: 'other' } }, async (s) => {
    s.model.edit('p', { propagation: 'Hold' });
    s.edit('B');
    await s.pass(2);
    expect((await printStatus(s.model)).match(/kubectl audit-policy resume [^"\n]*/g)).toEqual([
      'kubectl audit-policy resume -A p',
    ]);
  }));

describe('a hold of a rollout that has passed its canary', () => {
  const hold = (events: (s: Scenario) => Promise<void>) =>
    Scenario.play({ canary: {}, behind: {}, other: {} }, async (s) => {
      s.model.edit('q', { rules: 'A' });
      s.model.editDeployment('other', { policy: 'q' });
      s.model.editDeployment('behind', { isPaused: true });
      s.edit('B');
      await s.passUntil(() => s.hasArrived('canary'));
      s.model.edit('p', { propagation: 'Hold' });
      s.model.editDeployment('behind', { isPaused: false });
      await events(s);
    });

  test('stops a cluster that switches to the policy, until the hold ends', () =>
    hold(async (s) => {
      s.model.editDeployment('other', { policy: 'p' });
      await s.pass(30);
      expect(s.condition('other').reason).toBe('ChangeHeld');
      expect(s.written('other')).not.toBe('B');
      s.model.edit('p', { propagation: '' });
      await s.passUntil(() => s.hasArrived('other'));
    }));

  test('lets a cluster return to the policy that it had', () =>
    hold(async (s) => {
      s.model.editDeployment('canary', { policy: 'q' });
      await s.passUntil(() => s.hasArrived('canary'));
      s.model.editDeployment('canary', { policy: 'p' });
      await s.pass(30);
      expect(s.written('canary')).toBe('B');
    }));

  test('stops the first policy of a running cluster', () =>
    hold(async (s) => {
      s.add('late', { policy: undefined });
      await s.pass(120);
      s.model.editDeployment('late', { policy: 'p' });
      await s.pass(30);
      expect(s.condition('late').reason).toBe('ChangeHeld');
    }));

  test('starts a new cluster with the earlier revision', () =>
    hold(async (s) => {
      await s.pass(1);
      s.model.create('new', DEFAULT_TRAITS, s.model.deployments.get('behind')!, 'ns');
      await s.pass(30);
      expect([s.written('new'), s.condition('new').reason]).toEqual(['A', 'ChangeHeld']);
    }));
});
