import { readRolloutRecord } from '../../../../../src/operator/plan/state/record.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import { helmRelease, observed, without } from '../fixtures.ts';
import {
  FIX,
  FLUX,
  HOSTED,
  NEW,
  OLD,
  atRest,
  broken,
  cluster,
  down,
  givenUp,
  healthy,
  withPolicy,
  evaluatePhase,
  buildPlan,
  planReason,
  revision,
  formatMinute,
  type Parts,
  updated,
} from '../rollout/fixtures.ts';

function listEntries(given: Observed): string[] {
  const record = readRolloutRecord(given);
  return record ? [record, ...record.earlier].map(({ hash, state }) => `${hash}/${state}`) : [];
}

const paused = atRest(withPolicy({ ...healthy(), pause: 'spec' }));

describe('the record names the revision that the operator wrote last', () => {
  const interrupted = { record: [`${FIX}/rolling`, `${NEW}/done`], values: NEW };
  const unwritten = { 'helmrelease-before': 'hr-uid/2', sha256: FIX.padEnd(64, '0') };
  test.each<[string, Observed, string[]]>([
    ['the values never named a policy', observed(), []],
    ['there is no HelmRelease', without(observed(), 'helmRelease'), []],
    [
      'the process was killed before it wrote the values',
      cluster(updated(), { ...interrupted, annotations: unwritten }),
      [`${NEW}/done`],
    ],
    [
      'another writer has removed the reference',
      cluster(broken(), { values: 'none' }),
      [`${NEW}/rolling`, `${OLD}/done`],
    ],
    ['the ConfigMap is lost', without(cluster(broken()), 'configMap'), [`${NEW}/rolling`]],
    [
      'the ConfigMap is lost, and only Flux can be seen',
      without(cluster(undefined), 'configMap'),
      [`${NEW}/applied`],
    ],
    [
      'the ConfigMap is lost, and a halt names the cluster',
      without(
        cluster(broken(), { annotatedRevisions: [revision(NEW, { broke: '{"c":"x"}' })] }),
        'configMap',
      ),
      [`${NEW}/failed`],
    ],
  ])('%s', (_, given, entries) => expect(listEntries(given)).toEqual(entries));

  test.each([
    ['a time', formatMinute(-5), ['none/rolling']],
    ['no time', 'yesterday', []],
    ['in the future', formatMinute(6), []],
  ])('a removal without an entry, whose annotation is %s', (_, at, entries) => {
    const parts = { record: [], values: 'none', annotations: { 'released-at': at } };
    expect(listEntries(cluster(healthy(), parts))).toEqual(entries);
  });
});

test('a new rollout records the health and the release from before its write', () => {
  const given = cluster(updated(), { record: [`${NEW}/done`], desired: FIX });
  expect(buildPlan(given).actions).toMatchObject([
    { type: 'MarkCanary', canary: { key: 'ns/c', uid: 'hr-uid' } },
    {
      type: 'PatchConfigMap',
      changes: [
        { hash: FIX, state: 'rolling' },
        { hash: NEW, state: 'done' },
      ],
      stateBefore: 'healthy',
      before: { uid: 'hr-uid', generation: 2 },
      release: { version: 2, digest: 'new' },
    },
    { type: 'SetPolicyRef', hash: FIX },
  ]);
});

test('a reference that another writer removed is written again under the same record', () => {
  const given = cluster(broken(), {
    values: 'none',
    desired: NEW,
    helmRelease: helmRelease({ metadata: { generation: 3 }, status: FLUX.settled }),
  });
  expect(buildPlan(given).actions.slice(-2)).toMatchObject([
    {
      type: 'PatchConfigMap',
      changes: [{ hash: NEW, state: 'rolling' }, { hash: OLD }],
      stateBefore: 'healthy',
      reverts: { count: 1 },
    },
    { type: 'SetPolicyRef', hash: NEW },
  ]);
});

describe('records of version 0.1.0', () => {
  const old = (annotations: Record<string, string>): Parts => ({
    record: [],
    values: NEW,
    minutes: 4,
    annotations: { release: '', ...annotations },
  });
  const done = old({ done: `${NEW}/${formatMinute(-5)}` });
  test.each<[string, string, Observed]>([
    ['done', 'it recorded the end', cluster(updated(), done)],
    ['rolling', 'it recorded the end, but the nodes are old', cluster(paused, done)],
    ['failed', 'it began the rollout', cluster(down(), old({}))],
    ['done', 'its first builds recorded nothing', cluster(updated(), old({ well: '' }))],
    ['failed', 'Flux has rolled back', cluster(healthy(), { ...old({}), flux: FLUX.rolledBack })],
  ])('%s: %s', (phase, _, given) => expect(evaluatePhase(given)).toBe(phase));

  test('a revision that it wrote after a downgrade begins a new entry', () => {
    const given = cluster(paused, { record: [`${OLD}/done`], values: NEW, annotations: { verified: OLD } });
    expect(listEntries(given)).toEqual([`${NEW}/rolling`, `${OLD}/done`]);
    expect(planReason(given)).toBe('RollingOut');
  });
});

describe('records of version 0.2.0', () => {
  const done = { record: [`${NEW}/done`, `${OLD}/done`], annotations: { release: '' } };

  test('a done that the provider confirms is verified, keeps its time, and rolls nothing', () =>
    expect(buildPlan(cluster(updated(), done)).actions).toMatchObject([
      { type: 'MarkChange', isVerified: true, changes: [{ sinceMs: Date.parse(formatMinute(-10)) }, {}] },
    ]));

  test.each([
    ['rolling', 'the cluster is paused with old nodes', cluster(paused, done)],
    ['failed', 'the first new node never starts', cluster(broken(), { ...done, minutes: 30 })],
    [
      'done',
      'the provider cannot be read',
      cluster(updated(), { ...done, controlPlaneStatus: { isUnanswered: true } }),
    ],
  ])('a done becomes %s if %s', (phase, _, given) => expect(evaluatePhase(given)).toBe(phase));

  test('the verified hash does not count once 0.2.0 has written the values again', () => {
    const annotations = { verified: NEW, release: '0/1/old' };
    expect(evaluatePhase(cluster(paused, { ...done, annotations }))).toBe('rolling');
  });

  test('a rollout on which Flux has failed is reported, and is not reverted', () => {
    const given = cluster(healthy(), { annotations: { release: '' }, flux: givenUp('denied'), minutes: 30 });
    expect(buildPlan(given)).toMatchObject({
      actions: [{ type: 'MarkChange' }],
      condition: { reason: 'RolloutFailed' },
    });
  });
});

test('a done of an older operator is not Succeeded while the provider does not confirm it, and halts nothing', () => {
  const given = cluster(down(HOSTED, 1), {
    record: [`${NEW}/done`],
    annotations: { release: '' },
    minutes: 60,
  });
  expect(buildPlan(given)).toMatchObject({
    actions: [],
    condition: { status: 'Unknown', reason: 'RollingOut' },
  });
});
