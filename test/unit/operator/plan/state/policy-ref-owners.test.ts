import { areKcmLeftovers, assessCluster } from '../../../../../src/operator/plan/assess.ts';
import { listConflictingManagers } from '../../../../../src/operator/plan/state/deployed-state.ts';
import { formatManagers } from '../../../../../src/operator/plan/messages.ts';
import { readHelmRelease } from '../../../../../src/operator/plan/objects/helm-release.ts';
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
  KCM,
} from '../fixtures.ts';

const content = accepted(policy());
const other = accepted(policy([{ level: 'Request' }]));
const REF = { name: 'c-audit-policy', key: 'policy', hash: content.hash };

/** Returns a HelmRelease with this `policyRef`, of which each manager owns the listed keys. */
function owned(policyRef: object | undefined, owners: Record<string, string[]>) {
  const managedFields = Object.entries(owners).map(([manager, keys]) => ({
    manager,
    operation: 'Update',
    time: '2026-10-01T00:00:00Z',
    fieldsV1: {
      'f:spec': {
        'f:values': {
          'f:audit': { 'f:policyRef': Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
        },
      },
    },
  }));
  return readHelmRelease({
    metadata: { name: 'c', namespace: 'ns', managedFields },
    spec: { values: { audit: policyRef === undefined ? {} : { policyRef } } },
  });
}
const names = (owners: readonly { manager: string }[]) => owners.map(({ manager }) => manager);

describe('ownersInTheWay: the managers whose keys would change', () => {
  test.each<[string, object | undefined, Record<string, string[]>, string, string[]]>([
    ['nobody owns anything', undefined, {}, content.hash, []],
    ['the reference is up to date', REF, { a: ['name', 'key', 'hash'] }, content.hash, []],
    ['another hash, which one of them owns', REF, { a: ['name', 'key'], b: ['hash'] }, other.hash, ['b']],
    ['another name', { ...REF, name: 'x' }, { a: ['name'], b: ['hash', 'key'] }, content.hash, ['a']],
    ['another key', { ...REF, key: 'x' }, { a: ['name', 'hash'], b: ['key'] }, content.hash, ['b']],
    ['our own keys are no obstacle', REF, { 'audit-policy-operator': ['hash'] }, other.hash, []],
    ['several', { ...REF, key: 'x' }, { a: ['hash'], b: ['key'], c: ['name'] }, other.hash, ['a', 'b']],
    ['a key that is not ours to set', REF, { a: ['more'] }, other.hash, []],
  ])('%s', (_case, policyRef, owners, hash, expected) =>
    expect(names(listConflictingManagers(owned(policyRef, owners), hash))).toEqual(expected),
  );
});

describe('areLeftovers', () => {
  const left = observed({
    helmRelease: delivered(content.hash, { owners: [KCM] }),
    configMap: configMap(content, { labels: {}, annotations: {} }),
  });
  const check = (given: Observed) => {
    const cluster = assessCluster(given, settings);
    return areKcmLeftovers(cluster, cluster.otherManagers);
  };
  const values = (policyRef: object) => helmRelease({ values: { audit: { policyRef } }, owners: [KCM] });

  test('true for keys that an update wrote and that match the ConfigMap', () =>
    expect(check(left)).toBe(true));
  test.each([
    ['the ConfigMap is ready for other values, and the release is as it was then', 'hr-uid/1', true],
    ['the release has changed since', 'hr-uid/0', false],
    ['it was made ready for an earlier release of this name', 'old-uid/1', false],
    ['nothing tells', 'x', false],
  ])('%s', (_case, before, expected) => {
    const annotations = {
      'auditpolicy.dev/helmrelease-before': before,
      'auditpolicy.dev/cluster-deployment-uid': 'cd-uid',
    };
    expect(check({ ...left, configMap: configMap(other, { annotations }) })).toBe(expected);
  });
  test.each<[string, Observed]>([
    [
      'one of them applies',
      {
        ...left,
        helmRelease: delivered(content.hash, { owners: [KCM, { ...KCM, operation: 'Apply', manager: 'x' }] }),
      },
    ],
    ['an additional key', { ...left, helmRelease: values({ ...REF, more: 'x' }) }],
    [
      'a hash that does not match the ConfigMap',
      { ...left, helmRelease: delivered(other.hash, { owners: [KCM] }) },
    ],
    ['our ConfigMap with another revision', { ...left, configMap: configMap(other) }],
    ['our ConfigMap without a policy', { ...left, configMap: configMap(content, { data: {} }) }],
    ['a foreign ConfigMap', { ...left, policy: policy([{ level: 'None' }]) }],
    ['another ConfigMap', { ...left, helmRelease: values({ ...REF, name: 'x' }) }],
    ['no ConfigMap', without(left, 'configMap')],
    ['no HelmRelease', without(left, 'helmRelease')],
  ])('not with %s', (_case, given) => expect(check(given)).toBe(false));
});

test('nameOwners: each name once, quoted', () => {
  const owner = (manager: string) => ({ manager, applies: false, keys: [], timeMs: 0 });
  expect(formatManagers([owner('b'), owner('a'), owner('b')])).toBe('"b", "a"');
});
