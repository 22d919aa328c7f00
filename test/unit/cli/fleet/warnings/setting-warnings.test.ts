import { warnAboutSettings } from '../../../../../src/cli/fleet/warnings/setting-warnings.ts';
import { readSettingOwner } from '../../../../../src/cli/input/setting-owners.ts';

const WAVE = { 'auditpolicy.dev/wave': '1' };
const SOAK = { 'auditpolicy.dev/soak': '1h' };

const build = (kind: string, name: string, metadata = {}, spec = {}) =>
  readSettingOwner({ kind, metadata: { namespace: 'fleet', name, ...metadata }, spec });
const cluster = (name: string, metadata = {}) =>
  build('ClusterDeployment', name, metadata, { auditPolicy: 'p' });
const policy = (metadata = {}) => build('ClusterAuditPolicy', 'p', metadata);
const warn = (...owners: ReturnType<typeof build>[]) => warnAboutSettings(owners, new Set());

test('commonAnnotations cause no warning, even if a cluster overrides a value', () => {
  const common = { annotations: { ...WAVE, ...SOAK } };
  const others = ['HelmRelease', 'Cluster', 'ClusterAuditPolicy'].map((kind) => build(kind, 'other', common));
  const override = cluster('b', { annotations: { 'auditpolicy.dev/wave': '2' } });
  expect(
    warn(policy(common), cluster('a', common), build('HelmRelease', 'a', common), override, ...others),
  ).toEqual([]);
});

test('a wave on a policy is reported if one of its clusters has no wave', () =>
  expect(warn(policy({ annotations: WAVE }), cluster('a', { annotations: WAVE }), cluster('b'))).toEqual([
    'ClusterAuditPolicy fleet/p: annotation "auditpolicy.dev/wave" has no effect here. Move it to the ClusterDeployment',
  ]));

test("a soak time counts on the source of KCM's copy, but not on an unrelated policy", () => {
  const others = [
    cluster('a', { annotations: SOAK }),
    policy({ namespace: 'kcm-system', annotations: SOAK }),
  ];
  expect(warn(policy(), ...others)).toHaveLength(1);
  expect(warn(policy({ labels: { 'k0rdent.mirantis.com/managed': 'true' } }), ...others)).toEqual([]);
});

test("a label that KCM copies to the Cluster is reported once, and a user's own label is not reported", () => {
  const labels = { ...WAVE, 'audit-policy': 'strict' };
  expect(warn(cluster('a', { labels }), build('Cluster', 'a', { labels }))).toEqual([
    expect.stringMatching(/^ClusterDeployment fleet\/a: label "auditpolicy.dev\/wave"/),
  ]);
});

test('a large fleet gets one warning for each mistake, up to a limit', () => {
  const names = Array.from({ length: 1000 }, (_, index) => `edge-${index}`);
  expect(warn(policy(), ...names.map((name) => cluster(name, { annotations: SOAK })))).toEqual([
    expect.stringMatching(/ and 99\d more: annotation/),
  ]);
  const invalid = warn(
    ...names.map((name) => cluster(name, { annotations: { 'auditpolicy.dev/wave': name } })),
  );
  expect(invalid.slice(10)).toEqual([expect.stringMatching(/^990 more problems/)]);
});
