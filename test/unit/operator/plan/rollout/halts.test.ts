import { OTHER_NAMESPACE, type StoredRevision } from '../../../../../src/operator/plan/objects/revision.ts';
import { findHalt } from '../../../../../src/operator/plan/rollout/summary.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import { NOW, settings } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  MINUTE,
  NEW,
  OLD,
  PROMOTED,
  broken,
  cluster,
  fixed,
  down,
  fleet,
  haltedBy,
  healthy,
  planMessage,
  buildPlan,
  revision,
  formatMinute,
  updated,
  type Parts,
} from './fixtures.ts';

const haltWrites = (given: Observed) =>
  buildPlan(given).actions.filter((action) => action.type === 'MarkBroken');
const pastDeadline = { minutes: 30 };
const promoted = { fleet: fleet({ recorded: PROMOTED }) };
const broke = (minute: number, namespace = 'ns', name = 'c') =>
  revision(
    NEW,
    { broke: JSON.stringify({ [name]: 'secret words' }), 'broke-at': formatMinute(minute) },
    namespace,
  );

/** Returns the view of namespace `ns` on these copies of the edit. */
function withRevisions(...revisions: StoredRevision[]): Parts {
  const state = { isPromoted: false, ...findHalt(revisions, settings) };
  const annotatedRevisions = revisions.filter(({ namespace }) => namespace === 'ns');
  return { annotatedRevisions, fleet: fleet({ desired: state, recorded: state }) };
}

describe('a failure', () => {
  test.each<[string, Observed, string]>([
    ['a new node is not ready', cluster(broken(), pastDeadline), 'it has not finished in 30 minutes'],
    ['the API server is down', cluster(down(), { minutes: 4 }), 'its API server does not answer'],
    [
      'a promoted revision breaks a node',
      cluster(broken(), { ...pastDeadline, ...promoted }),
      'it has not finished in 30 minutes',
    ],
    ['Flux rolls back', cluster(healthy(), { flux: FLUX.rolledBack }), 'Flux has rolled it back'],
  ])('halts the revision before it is recorded: %s', (_, given, error) =>
    expect(buildPlan(given).actions).toMatchObject([
      { type: 'MarkBroken', halt: { namespace: 'ns', cluster: 'c', error, sinceMs: NOW } },
      { type: 'MarkChange', changes: [{ state: 'failed' }, {}] },
    ]),
  );

  test.each<[string, Observed]>([
    [
      'the cluster was unhealthy before',
      cluster(broken(), { ...pastDeadline, annotations: { well: 'false' } }),
    ],
    ['the cluster is being installed', cluster(down(), { ...pastDeadline, annotations: { well: 'new' } })],
    ['Flux rolls a promoted revision back', cluster(healthy(), { flux: FLUX.rolledBack, ...promoted })],
    [
      'the broken node has the earlier revision',
      cluster(fixed(), { ...pastDeadline, record: [`${FIX}/rolling`, `${NEW}/rolling`] }),
    ],
    [
      'another cluster has run the revision successfully since',
      cluster(broken(), {
        record: [`${NEW}/failed`],
        ...withRevisions(revision(NEW, { 'broke-at': formatMinute(-5) })),
      }),
    ],
  ])('halts nothing: %s', (_, given) => expect(haltWrites(given)).toEqual([]));
});

const forced = (given: Observed, object: 'deployment' | 'policy' = 'deployment'): Observed => ({
  ...given,
  [object]: { ...given[object], changeNow: NEW },
});

describe('a halt', () => {
  const failed = { record: [`${NEW}/failed`, `${OLD}/done`], ...withRevisions(broke(-10)) };

  test.each<[string, Observed, number]>([
    ['the broken cluster runs it after all', cluster(updated(), failed), NOW - 10 * MINUTE],
    ['a forced cluster runs it', forced(cluster(updated(), withRevisions(broke(-15, 'ns', 'a')))), NOW],
    [
      'a cluster of a forced policy runs it',
      forced(cluster(updated(), withRevisions(broke(-15, 'ns', 'a'))), 'policy'),
      NOW,
    ],
  ])('ends: %s', (_, given, endedMs) => expect(haltWrites(given)).toMatchObject([{ endedMs }]));

  test('ends when a cluster without Cluster API is forced during it, if no cluster could show more', () => {
    const halted = (minute: number) => {
      const { annotatedRevisions, fleet: others } = withRevisions(broke(minute, 'ns', 'a'));
      const state = { ...others?.recorded, isPromoted: true };
      return forced(
        cluster(undefined, {
          annotatedRevisions: annotatedRevisions ?? [],
          fleet: fleet({ desired: state, recorded: state }),
        }),
      );
    };
    expect(haltWrites(halted(-15))).toMatchObject([{ endedMs: NOW }]);
    expect(haltWrites(halted(-5))).toEqual([]);
  });

  test.each<[string, Observed]>([
    [
      'the broken cluster gets a correction',
      cluster(broken(), { ...failed, desired: FIX, fleet: fleet({ recorded: haltedBy('ns/c') }) }),
    ],
    [
      'the broken cluster cannot be read',
      cluster(broken(), { ...failed, controlPlaneStatus: { isUnanswered: true } }),
    ],
    ['the Cluster of the broken one is deleted', cluster(undefined, failed)],
    ['a cluster that began later runs it', cluster(updated(), withRevisions(broke(-15, 'ns', 'a')))],
    [
      'a cluster that was forced long ago runs it',
      forced(
        cluster(updated(), {
          record: [`${NEW}/done`],
          annotations: { verified: NEW },
          ...withRevisions(broke(-5, 'ns', 'a')),
        }),
      ),
    ],
    ['a cluster that began earlier runs it', cluster(updated(), withRevisions(broke(-5, 'ns', 'a')))],
    [
      'only Flux reports the success of another cluster',
      cluster(undefined, withRevisions(broke(-15, 'ns', 'a'))),
    ],
  ])('stays: %s', (_, given) => expect(haltWrites(given)).toEqual([]));

  test('of version 0.1.0 gets a time at the first reconcile', () => {
    const old = withRevisions(revision(NEW, { broke: '{"a":"late","b":"late"}' }));
    expect(
      haltWrites(
        cluster(healthy(), {
          record: [`${OLD}/done`],
          desired: NEW,
          ...old,
          fleet: fleet({ desired: old.fleet?.desired ?? PROMOTED }),
        }),
      ),
    ).toMatchObject([{ halt: { cluster: 'a', error: 'late', sinceMs: NOW } }]);
  });
});

describe('a halt in another namespace', () => {
  const waiting = (...revisions: StoredRevision[]) => {
    const { fleet: others, annotatedRevisions = [] } = withRevisions(...revisions);
    const state = fleet({ desired: others?.desired ?? PROMOTED });
    return cluster(healthy(), {
      record: [`${OLD}/done`],
      annotations: { verified: OLD },
      desired: NEW,
      annotatedRevisions,
      fleet: state,
    });
  };
  const original = broke(-10, 'tenant', 'secret-name');
  const copy = broke(-10, 'ns', OTHER_NAMESPACE);

  test('is copied with its time, and none of its text reaches this namespace', () => {
    const given = waiting(original);
    expect(haltWrites(given)).toMatchObject([
      { halt: { namespace: 'ns', cluster: OTHER_NAMESPACE, sinceMs: NOW - 10 * MINUTE } },
    ]);
    expect(planMessage(given)).toContain('is halted, because it broke a cluster in another namespace.');
    expect(JSON.stringify(buildPlan(given))).not.toMatch(/tenant|secret/);
  });

  test('is copied once', () => expect(haltWrites(waiting(original, copy))).toEqual([]));

  test('outlives that namespace', () =>
    expect(buildPlan(waiting(copy)).condition).toMatchObject({ reason: 'ChangeHalted' }));

  test('ends together with its copies', () => {
    const ended = revision(NEW, { 'broke-at': formatMinute(-10) }, 'tenant');
    const { actions } = buildPlan(waiting(ended, copy));
    expect(actions[0]).toEqual({ type: 'MarkBroken', sha256: copy.sha256, endedMs: NOW - 10 * MINUTE });
    expect(actions.at(-1)).toMatchObject({ type: 'SetPolicyRef', hash: NEW });
  });

  test('is not ended by the end of an earlier halt', () => {
    const ended = revision(NEW, { 'broke-at': formatMinute(-11) }, 'third');
    expect(buildPlan(waiting(ended, original)).condition).toMatchObject({ reason: 'ChangeHalted' });
  });

  test('leaves a copy that has no effect with the scope namespace', () =>
    expect(findHalt([copy], { rolloutScope: 'namespace' }).halt).toBeUndefined());
});

describe('the name of the canary', () => {
  const canaryWrites = (given: Observed) =>
    buildPlan(given).actions.filter((action) => action.type === 'MarkCanary');
  const named = { annotatedRevisions: [revision(NEW, { canary: 'ns/c/hr-uid' })] };
  const edit = { record: [`${OLD}/done`], desired: NEW };

  test('is removed after its rollout is recorded as done', () =>
    expect(buildPlan(cluster(updated(), named)).actions.map(({ type }) => type)).toEqual([
      'MarkChange',
      'MarkCanary',
    ]));

  test.each<[string, Observed]>([
    ['stays while it is rolling', cluster(broken(), named)],
    ['stays after a failure', cluster(broken(), { ...named, ...pastDeadline })],
    [
      'is not removed by a cluster that was recreated under it',
      cluster(updated(), { annotatedRevisions: [revision(NEW, { canary: 'ns/c/other' })] }),
    ],
    [
      'is not written for a promoted revision',
      cluster(healthy(), { ...edit, fleet: fleet({ desired: PROMOTED }) }),
    ],
    [
      'is not taken by a broken cluster beside the canary',
      cluster(broken(), {
        record: [`${NEW}/failed`],
        desired: FIX,
        fleet: fleet({ gate: 'canary', recorded: haltedBy('ns/c') }),
      }),
    ],
  ])('%s', (_, given) => expect(canaryWrites(given)).toEqual([]));

  test('counts only for the namespace of the revision', () =>
    expect(revision(NEW, { canary: 'other/c/uid' }).canary).toBeUndefined());
});
