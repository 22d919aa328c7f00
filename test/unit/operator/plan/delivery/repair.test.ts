import { assessCluster } from '../../../../../src/operator/plan/assess.ts';
import { repairInPlace } from '../../../../../src/operator/plan/delivery/repair.ts';
import type { Observed } from '../../../../../src/operator/plan/types.ts';
import {
  accepted,
  configMap,
  delivered,
  helmRelease,
  observed,
  policy,
  settings,
  without,
} from '../fixtures.ts';

const content = accepted(policy());
const other = accepted(policy([{ level: 'Request' }]));
const owner = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', name: 'c', uid: 'hr-uid' };
/** A cluster in which `other` is deployed and kept, and `content` is desired. */
const given = observed({
  helmRelease: delivered(other.hash),
  configMap: configMap(other),
  storedRevisions: [other.sha256],
});
/**
 * The ConfigMap has no record, like those of the first builds of version 0.1.0. The plan derives this change from the last
 * write of the values.
 */
const record = {
  changes: [{ hash: other.hash, state: 'applied', sinceMs: Date.parse('2026-11-01T11:50:00Z') }],
  isVerified: false,
};
const restored = { sha256: other.sha256, fromRevision: true };
const tampered = configMap(other, { data: { policy: 'x' } });
const NOTHING = { actions: [], events: [] };
const repair = (state: Observed) => repairInPlace(assessCluster(state, settings));

test.each([
  ['it is intact', given],
  ['the values name nothing', { ...given, helmRelease: helmRelease() }],
  ['there is no HelmRelease', without(given, 'helmRelease')],
  ['it is intact, though no copy is kept', { ...given, storedRevisions: [] }],
  [
    'it is not ours',
    {
      ...given,
      helmRelease: delivered(other.hash, { owners: [{ manager: 'm', time: '2026-11-01T11:50:00Z' }] }),
      configMap: configMap(content, { labels: {} }),
    },
  ],
])('the repair does nothing when %s', (_case, state) => expect(repair(state)).toEqual(NOTHING));

test('a changed ConfigMap is restored to the revision that the values name', () =>
  expect(repair({ ...given, configMap: tampered }).actions).toStrictEqual([
    { type: 'PatchConfigMap', configMap: tampered, content: restored, owner, ...record },
  ]));

test('a deleted ConfigMap is created again', () =>
  expect(repair(without(given, 'configMap')).actions).toStrictEqual([
    { type: 'CreateConfigMap', content: restored, owner, ...record },
  ]));

test('a removed label is restored, although the content is right', () => {
  const stripped = configMap(other, { labels: {} });
  expect(repair({ ...given, configMap: stripped }).actions).toStrictEqual([
    { type: 'PatchConfigMap', configMap: stripped, content: restored, owner, ...record },
  ]);
});

test('a changed ConfigMap that is now immutable is deleted and created again', () => {
  const immutable = { ...tampered, immutable: true };
  expect(repair({ ...given, configMap: immutable }).actions).toStrictEqual([
    { type: 'DeleteConfigMap', configMap: immutable, toMakeRoom: true },
    { type: 'CreateConfigMap', content: restored, owner, ...record },
  ]);
});

test('an immutable ConfigMap with the right content and no label is only patched', () => {
  const immutable = { ...configMap(other, { labels: {} }), immutable: true };
  expect(repair({ ...given, configMap: immutable }).actions).toMatchObject([{ type: 'PatchConfigMap' }]);
});

test('a repair keeps the count of reverts', () => {
  const counted = { ...tampered, reverts: { helmReleaseUid: 'hr-uid', count: 1 } };
  expect(repair({ ...given, configMap: counted }).actions).toMatchObject([
    { type: 'PatchConfigMap', reverts: { helmReleaseUid: 'hr-uid', count: 1 } },
  ]);
  expect(repair({ ...given, configMap: { ...counted, immutable: true } }).actions).toMatchObject([
    { type: 'DeleteConfigMap' },
    { type: 'CreateConfigMap', reverts: { helmReleaseUid: 'hr-uid', count: 1 } },
  ]);
});

test('a repair keeps the count of reverts and the deployed digest, even if a write was unfinished', () => {
  const reverts = { helmReleaseUid: 'hr-uid', count: 1 };
  const counted = { ...given, configMap: { ...configMap(content), reverts }, isValuesWriteUnfinished: true };
  expect(repair(counted).actions).toMatchObject([{ content: restored, delivered: content.sha256, reverts }]);
});

test('after another writer has replaced the values, the repair keeps the deployed digest', () => {
  const before = { uid: 'hr-uid', generation: 0 };
  const usurped = { ...given, configMap: { ...configMap(content), before } };
  expect(repair(usurped).actions).toMatchObject([{ content: restored, delivered: content.sha256 }]);
  for (const [why, state] of Object.entries({
    'nobody has written since': {
      ...usurped,
      configMap: { ...usurped.configMap, before: { ...before, generation: 1 } },
    },
    "the operator's own write is unfinished": { ...usurped, isValuesWriteUnfinished: true },
    'the values still name the delivered revision': { ...usurped, configMap: { ...tampered, before } },
  })) {
    const [action] = repair(state).actions;
    expect([why, action]).toEqual([
      why,
      expect.not.objectContaining({ delivered: expect.anything() as unknown }),
    ]);
  }
});

test.each([
  ['deleted', without({ ...given, storedRevisions: [] }, 'configMap')],
  ['changed', { ...given, configMap: tampered, storedRevisions: [] }],
  ['changed', { ...given, configMap: configMap(other, { data: {} }), storedRevisions: [] }],
])('the ConfigMap is %s and no copy is kept: the loss is reported, without a write', (found, state) =>
  expect(repair(state)).toEqual({
    ...NOTHING,
    loss: `ConfigMap "c-audit-policy": ${found} by another writer. No copy of hash ${other.hash} is left to restore it.`,
  }),
);
