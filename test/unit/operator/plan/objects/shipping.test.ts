import { findShippingObstacle } from '../../../../../src/operator/plan/facts/shipping.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';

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
