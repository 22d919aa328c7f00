import { DEFAULT_TRAITS } from '../cluster.ts';
import { Scenario } from '../scenario.ts';

const kcm = { traits: { hasKcm: true }, wave: 1, namespace: 'other' };

/** The runbook suspends the HelmRelease, so the cluster is still healthy when the operator sees KCM's update. */
function moveKcmCluster(s: Scenario): void {
  Object.assign(s.cluster('kcm'), { isSuspended: true, resumesAt: s.model.now + 5 });
  s.model.restore('other', 'move');
}

test('a revision that KCM has delivered on its own is no proof, even if the ConfigMap is lost afterwards', () =>
  Scenario.play({ staging: { wave: -1 }, kcm, live: { wave: 1 } }, async (s) => {
    s.model.editDeployment('staging', { isPaused: true });
    s.edit('B');
    await s.pass(5);
    moveKcmCluster(s);
    await s.passUntil(() => s.hasArrived('kcm'));
    await s.pass(10);
    expect(s.written('live')).toBe('A');
    // The history is then adopted from the ClusterAuditReport.
    s.model.loseConfigMap(s.cluster('kcm'));
    await s.pass(10);
    expect(s.written('live')).toBe('A');
  }));

test.each([
  ['proof if a user has forced it', true, 'B'],
  ['no proof otherwise', false, 'A'],
])('the revision that a moved cluster gets from KCM is %s', (_, isForced, written) =>
  Scenario.play({ staging: { wave: -1 }, kcm, live: { wave: 1 } }, async (s) => {
    s.model.editDeployment('staging', { isPaused: true });
    s.edit('B');
    await s.pass(5);
    if (isForced) s.model.editDeployment('kcm', { changeNow: s.hash('B') });
    moveKcmCluster(s);
    await s.pass(30);
    expect(['kcm', 'live'].map((name) => s.written(name))).toEqual(['B', written]);
  }),
);

test('a moved cluster passes on the proof of the next revision that the operator assigns', () =>
  Scenario.play({ staging: { wave: -1 }, kcm, live: { wave: 1 } }, async (s) => {
    for (const name of ['staging', 'live']) s.model.editDeployment(name, { isPaused: true });
    s.edit('B');
    await s.pass(5);
    moveKcmCluster(s);
    await s.passUntil(() => s.hasArrived('kcm'));
    s.edit('C');
    s.model.editDeployment('staging', { isPaused: false });
    await s.passUntil(() => s.hasArrived('kcm'));
    s.model.remove(s.cluster('staging'));
    s.model.editDeployment('live', { isPaused: false });
    await s.pass(30);
    expect(s.written('live')).toBe('C');
  }));

describe('while staging has not passed an edit that KCM has created a cluster with', () => {
  const create = (s: Scenario, name: string, wave: number, hasKcm: boolean) =>
    s.model.create(
      name,
      { ...DEFAULT_TRAITS, hasKcm },
      { policy: 'p', wave, isPaused: false, changeNow: '' },
      'ns',
    );

  test.each([
    ['is still desired', 'B'],
    ['has been withdrawn', 'C'],
  ])('another new cluster starts with the tested revision if that edit %s', (_, revision) =>
    Scenario.play({ staging: { wave: -1 }, kcm, live: { wave: 1 } }, async (s) => {
      s.model.editDeployment('staging', { isPaused: true });
      s.edit('B');
      await s.pass(5);
      create(s, 'early', 2, true);
      await s.passUntil(() => s.hasArrived('early'));
      s.edit(revision);
      await s.pass(5);
      create(s, 'new', 1, false);
      await s.pass(10);
      expect(['early', 'live', 'new'].map((name) => s.written(name))).toEqual(['B', 'A', 'A']);
    }),
  );
});
