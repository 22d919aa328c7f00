import { findLongBlockMs, findShippingObstacle } from '../../../../../src/operator/plan/facts/shipping.ts';
import { readCapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';
import {
  findAppliedReceipt,
  nameReceipt,
  readBlockedDrain,
  readsLog,
} from '../../../../../src/operator/plan/objects/shipping.ts';
import { deployment, observed } from '../fixtures.ts';

const readK0s = (extraArgs: object, args = ['--enable-worker']) =>
  readControlPlane({
    kind: 'K0sControlPlane',
    spec: { k0sConfigSpec: { args, k0s: { spec: { api: { extraArgs } } } } },
  });
const POLICY = { 'audit-policy-file': '/policy.yaml' };

test.each([
  ['a file', { ...POLICY, 'audit-log-path': '/var/log/a.log' }, '/var/log/a.log'],
  ['standard output', { ...POLICY, 'audit-log-path': '-' }, '-'],
  ['/dev/stdout', { ...POLICY, 'audit-log-path': '/dev/stdout' }, '-'],
  [
    'a file and a webhook',
    { ...POLICY, 'audit-log-path': '/a.log', 'audit-webhook-config-file': '/w' },
    '/a.log',
  ],
  ['no backend', POLICY, undefined],
  ['no policy', { 'audit-log-path': '-' }, undefined],
])('the log on the nodes, with %s', (_, flags, log) => expect(readK0s(flags).nodeLog).toBe(log));

test.each([
  ['a kubelet and a file', '/var/log/a.log', ['--enable-worker'], true],
  ['no kubelet', '/var/log/a.log', [], false],
  ['no file', '-', ['--enable-worker'], false],
  ['a file that the shipper cannot find', '/var/log/a.json', ['--enable-worker'], false],
])('k0s with %s', (_, path, args, canShip) =>
  expect(
    findShippingObstacle('K0sControlPlane', readK0s({ ...POLICY, 'audit-log-path': path }, args)) ===
      undefined,
  ).toBe(canShip),
);

test("a kubeadm log has the node's path, and not the container's", () => {
  const apiServer = {
    extraArgs: { ...POLICY, 'audit-log-path': '/logs/audit.log' },
    extraVolumes: [{ name: 'logs', hostPath: '/srv/audit', mountPath: '/logs' }],
  };
  const spec = { kubeadmConfigSpec: { clusterConfiguration: { apiServer } } };
  expect(readControlPlane({ kind: 'KubeadmControlPlane', spec }).nodeLog).toBe('/srv/audit/audit.log');
});

test.each([
  ['enabled', true],
  ['disabled', undefined],
])('with the shipping label "%s", a Cluster has opted in: %s', (value, hasOptedIn) =>
  expect(
    readCapiCluster({ metadata: { labels: { 'auditpolicy.dev/shipping': value } } }).hasShippingLabel,
  ).toBe(hasOptedIn),
);

test.each([
  [true, 'sha256:own'],
  [false, undefined],
])('if Cluster API has applied the proof: %s, a binding with two sets gives %s', (applied, digest) => {
  const name = 'audit-log-shipped';
  const bindings = [
    { clusterResourceSetName: 'cni', resources: [{ name, applied: true, hash: 'sha256:other' }] },
    { clusterResourceSetName: 'audit-log-shipping', resources: [{ name, applied, hash: 'sha256:own' }] },
  ];
  expect(findAppliedReceipt({ spec: { bindings } })).toBe(digest);
});

test.each([
  ['image: second', false],
  ['- --folder=/srv', false],
  ['# - --folder=/srv', true],
])('the added line "%s" keeps the name of the proof: %s', (line, isKept) => {
  const workloads = 'image: first\n- --store=https://logs.example\n';
  expect(nameReceipt(workloads + line) === nameReceipt(workloads)).toBe(isKept);
});

test.each([
  ['/srv/audit.log', true],
  ['/srv/audit.json', false],
])('a shipper of the folder reads %s: %s', (log, isRead) =>
  expect(readsLog(['--folder=/srv'], log)).toBe(isRead),
);

test.each([
  [0, 24],
  [1, 1],
  [48, 24],
])('with a drain timeout of %d hours, a hold expires after %d hours', (timeout, hours) => {
  const machine = {
    spec: { deletion: { nodeDrainTimeoutSeconds: timeout * 3600 } },
    status: { deletion: { nodeDrainStartTime: '1970-01-01T00:00:00Z' } },
  };
  const message = '* Pod audit-log-shipping/audit-log-guard-a-b: deletionTimestamp set';
  expect(readBlockedDrain(machine, { message })?.expiresMs).toBe(hours * 3_600_000);
});

test.each([
  ['Guard', 0],
  ['OtherGuard', undefined],
])('until a new process has read the Machines, the stored wait %s is a long hold since %s', (reason, ms) => {
  const condition = {
    type: '',
    status: 'Unknown',
    reason: 'RollingOut',
    message: '',
    lastTransitionTime: '',
    wait: { reason, message: '' },
  } as const;
  expect(findLongBlockMs(observed({ deployment: { ...deployment(), condition } }))).toBe(ms);
});

test.each([
  ['K0sControlPlane', ['Available'], true],
  ['K0sControlPlane', ['Available', 'Deleting'], undefined],
  ['KubeadmControlPlane', ['Available'], undefined],
])('a %s with the conditions %j has an old k0smotron: %s', (kind, types, isOld) => {
  const conditions = types.map((type) => ({ type, status: 'False' }));
  expect(readControlPlane({ kind, status: { conditions } }).hasOldK0smotron).toBe(isOld);
});
