import { OTHER_NAMESPACE, type StoredRevision } from '../../../../../src/operator/plan/objects/revision.ts';
import { findHalt } from '../../../../../src/operator/plan/order/summary.ts';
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
} from '../progress/fixtures.ts';

const haltWrites = (given: Observed) =>
  buildPlan(given).actions.filter((action) => action.type === 'RecordHalt');
const pastDeadline = { minutes: 30 };
const promoted = { fleet: fleet({ recorded: PROMOTED }) };
const broke = (minute: number, namespace = 'ns', name = 'c') =>
  revision(
    NEW,
    { broke: JSON.stringify({ [name]: 'secret words' }), 'broke-at': formatMinute(minute) },
    namespace,
  );

/** Returns the state that namespace `ns` sees, given these stored copies of the edit. */
function withRevisions(...revisions: StoredRevision[]): Parts {
  const state = { isPromoted: false, ...findHalt(revisions, settings) };
  const annotatedRevisions = revisions.filter(({ namespace }) => namespace === 'ns');
  return { annotatedRevisions, fleet: fleet({ desired: state, recorded: state }) };
}

describe('a failed rollout', () => {
  test.each<[string, Observed, string]>([
    ['a new node is not ready', cluster(broken(), pastDeadline), 'it has not finished in 30 minutes'],
    ['the API server is down', cluster(down(), { minutes: 4 }), 'its API server does not answer'],
    [
      'a promoted revision breaks a node',
      cluster(broken(), { ...pastDeadline, ...promoted }),
      'it has not finished in 30 minutes',
    ],
    [
      'an untested fix breaks a new node of an unhealthy cluster',
      cluster(broken(), { ...pastDeadline, annotations: { well: 'false' } }),
      'it has not finished in 30 minutes',
    ],
    ['Flux rolls back', cluster(healthy(), { flux: FLUX.rolledBack }), 'Flux has rolled it back'],
  ])('a failed rollout halts the revision before the failure is recorded: %s', (_, given, error) =>
    expect(buildPlan(given).actions).toMatchObject([
      { type: 'RecordHalt', halt: { namespace: 'ns', cluster: 'c', error, sinceMs: NOW } },
      { type: 'MarkChange', changes: [{ phase: 'failed' }, {}] },
    ]),
  );

  test.each<[string, Observed]>([
    [
      'the cluster was already unhealthy, and the revision has passed its canary',
      cluster(broken(), { ...pastDeadline, ...promoted, annotations: { well: 'false' } }),
    ],
    ['the cluster is being installed', cluster(down(), { ...pastDeadline, annotations: { well: 'new' } })],
    ['Flux rolls back a promoted revision', cluster(healthy(), { flux: FLUX.rolledBack, ...promoted })],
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
  ])('a failed rollout does not halt the revision: %s', (_, given) => expect(haltWrites(given)).toEqual([]));
});

const forced = (given: Observed, object: 'deployment' | 'policy' = 'deployment'): Observed => ({
  ...given,
  [object]: { ...given[object], changeNow: NEW },
});

describe('a halt', () => {
  const failed = { record: [`${NEW}/failed`, `${OLD}/done`], ...withRevisions(broke(-10)) };

  test.each<[string, Observed, number]>([
    ['the broken cluster recovers with the revision', cluster(updated(), failed), NOW - 10 * MINUTE],
    [
      'a cluster with change-now runs the revision',
      forced(cluster(updated(), withRevisions(broke(-15, 'ns', 'a')))),
      NOW,
    ],
    [
      'a cluster whose policy has change-now runs the revision',
      forced(cluster(updated(), withRevisions(broke(-15, 'ns', 'a'))), 'policy'),
      NOW,
    ],
  ])('the halt ends when %s', (_, given, endedMs) => expect(haltWrites(given)).toMatchObject([{ endedMs }]));

  test('a forced rollout on a cluster without Cluster API lifts the halt if no other cluster can provide better evidence', () => {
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
      'the broken cluster gets a fix',
      cluster(broken(), { ...failed, desired: FIX, fleet: fleet({ recorded: haltedBy('ns/c') }) }),
    ],
    [
      'the broken cluster cannot be read',
      cluster(broken(), { ...failed, controlPlaneStatus: { isUnanswered: true } }),
    ],
    ["the broken cluster's Cluster object is deleted", cluster(undefined, failed)],
    [
      'a cluster that started later runs the revision',
      cluster(updated(), withRevisions(broke(-15, 'ns', 'a'))),
    ],
    [
      'a cluster that was forced long ago runs the revision',
      forced(
        cluster(updated(), {
          record: [`${NEW}/done`],
          annotations: { verified: NEW },
          ...withRevisions(broke(-5, 'ns', 'a')),
        }),
      ),
    ],
    [
      'a cluster that started earlier runs the revision',
      cluster(updated(), withRevisions(broke(-5, 'ns', 'a'))),
    ],
    [
      'only Flux reports the success of another cluster',
      cluster(undefined, withRevisions(broke(-15, 'ns', 'a'))),
    ],
  ])('the halt remains when %s', (_, given) => expect(haltWrites(given)).toEqual([]));

  test('a halt written by version 0.1.0 is given a timestamp on the first reconcile', () => {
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

  test('a halt that is copied from another namespace keeps its timestamp but not its message', () => {
    const given = waiting(original);
    expect(haltWrites(given)).toMatchObject([
      { halt: { namespace: 'ns', cluster: OTHER_NAMESPACE, sinceMs: NOW - 10 * MINUTE } },
    ]);
    expect(planMessage(given)).toContain('is halted, because it broke a cluster in another namespace.');
    expect(JSON.stringify(buildPlan(given))).not.toMatch(/tenant|secret/);
  });

  test('a halt is only copied once', () => expect(haltWrites(waiting(original, copy))).toEqual([]));

  test('a copied halt survives the deletion of the original namespace', () =>
    expect(buildPlan(waiting(copy)).condition).toMatchObject({ reason: 'ChangeHalted' }));

  test('lifting a halt also lifts its copies in other namespaces', () => {
    const ended = revision(NEW, { 'broke-at': formatMinute(-10) }, 'tenant');
    const { actions } = buildPlan(waiting(ended, copy));
    expect(actions[0]).toEqual({ type: 'RecordHalt', sha256: copy.sha256, endedMs: NOW - 10 * MINUTE });
    expect(actions.at(-1)).toMatchObject({ type: 'SetPolicyRef', hash: NEW });
  });

  test('lifting an earlier halt does not lift a later halt', () => {
    const ended = revision(NEW, { 'broke-at': formatMinute(-11) }, 'third');
    expect(buildPlan(waiting(ended, original)).condition).toMatchObject({ reason: 'ChangeHalted' });
  });

  test('a copied halt has no effect with --rollout-scope=namespace', () =>
    expect(findHalt([copy], { rolloutScope: 'namespace' }).halt).toBeUndefined());
});

describe('the canary annotation', () => {
  const canaryWrites = (given: Observed) =>
    buildPlan(given).actions.filter((action) => action.type === 'MarkCanary');
  const named = { annotatedRevisions: [revision(NEW, { canary: 'ns/c/hr-uid' })] };
  const edit = { record: [`${OLD}/done`], desired: NEW };

  test('the canary annotation is removed after the rollout is recorded as done', () =>
    expect(buildPlan(cluster(updated(), named)).actions.map(({ type }) => type)).toEqual([
      'MarkChange',
      'MarkCanary',
    ]));

  test.each<[string, Observed]>([
    ['remains while the canary is rolling', cluster(broken(), named)],
    ['remains after a failure', cluster(broken(), { ...named, ...pastDeadline })],
    [
      'is not removed by a recreated cluster with the same name',
      cluster(updated(), { annotatedRevisions: [revision(NEW, { canary: 'ns/c/other' })] }),
    ],
    [
      'is not written for a promoted revision',
      cluster(healthy(), { ...edit, fleet: fleet({ desired: PROMOTED }) }),
    ],
    [
      'is not taken over by a broken cluster that bypasses the canary',
      cluster(broken(), {
        record: [`${NEW}/failed`],
        desired: FIX,
        fleet: fleet({ wait: 'canary', recorded: haltedBy('ns/c') }),
      }),
    ],
  ])('the canary annotation %s', (_, given) => expect(canaryWrites(given)).toEqual([]));

  test('the canary annotation is ignored if it refers to another namespace', () =>
    expect(revision(NEW, { canary: 'other/c/uid' }).canary).toBeUndefined());
});
