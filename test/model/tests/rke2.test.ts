import { Scenario } from '../scenario.ts';
import { runPrintedCommands } from '../user.ts';

async function breakCluster(s: Scenario): Promise<void> {
  s.edit('B', 'breaks all');
  await s.passUntil(() => s.condition('a').reason === 'RolloutFailed');
}

test.each([{}, { hasClass: true }, { hasKcm: true }])(
  'a revert of three RKE2 nodes waits for the announced etcd step (%j)',
  (traits) =>
    Scenario.play({ a: { traits: { kind: 'rke2', ...traits } } }, async (s) => {
      const cluster = s.cluster('a');
      await breakCluster(s);
      const [step] =
        /Keep Machine "[\w.-]+"\. [^."]+"status" then shows\./.exec(s.condition('a').message) ?? [];
      expect(step).toContain(`"${String(cluster.deadNode?.name)}"`);
      s.edit('A');
      await s.pass(10);
      expect([s.written('a'), s.condition('a').reason]).toEqual(['B', 'ConsentNeeded']);
      runPrintedCommands(s.model, cluster);
      await s.passUntil(() => s.hasArrived('a'));
      expect(cluster.etcd?.names).toHaveLength(3);
    }),
);

test('three kubeadm nodes need no etcd step', () =>
  Scenario.play({ a: {} }, async (s) => {
    await breakCluster(s);
    expect(s.condition('a').message).not.toContain('etcd');
    s.edit('A');
    await s.passUntil(() => s.hasArrived('a'));
  }));

test.each([
  ['is starting', 0],
  ['has no host for an hour', 60],
])('a revert needs no confirmation if the new Machine %s', (_, minutes) =>
  Scenario.play({ a: { traits: { kind: 'rke2', minutes: 5 } } }, async (s) => {
    const cluster = s.cluster('a');
    cluster.noQuotaUntil = s.model.now + minutes;
    s.edit('B');
    await s.passUntil(() => cluster.plane.nodes.length === 4);
    s.edit('A');
    await s.passUntil(() => {
      expect(s.condition('a').reason).not.toBe('ConsentNeeded');
      return s.hasArrived('a');
    }, 120);
    expect(cluster.etcd?.names).toHaveLength(3);
  }),
);
