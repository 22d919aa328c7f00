import { findTesters, type TestRole, type Mismatch } from '../../../../../src/operator/plan/order/testers.ts';

const OWN = { scope: 'a', kind: 'kubeadm', hash: 'new' };
const STAGING: TestRole = { ...OWN, wave: -1 };

test.each<[string, Partial<TestRole>, Mismatch | undefined]>([
  ['is in the canary wave', {}, undefined],
  ['is in a later wave', { wave: 0 }, 'wave'],
  ['is in another rollout scope', { scope: 'b' }, 'scope'],
  ['has another kind', { kind: 'k0s' }, 'kind'],
  ['has no kind yet', { kind: undefined }, undefined],
  ['has other rules', { hash: 'old', policyName: 'p' }, 'rules'],
])('a cluster that %s', (_, change, cause) => {
  const role = { ...STAGING, ...change };
  const found = findTesters([role], OWN, -1);
  expect([found.cause, found.testers]).toEqual([cause, cause ? [] : [role]]);
});

test('a copy of the same name can test future edits, whatever its rules are now', () => {
  const copy = { ...STAGING, hash: 'old', policyName: 'p' };
  expect(findTesters([copy], { ...OWN, policyName: 'p' }, -1).testers).toEqual([copy]);
});

test('the cause is that of the clusters that come closest', () => {
  const stale = { ...STAGING, hash: 'old' };
  const roles = [{ ...STAGING, scope: 'b' }, { ...STAGING, kind: 'k0s' }, stale];
  expect(findTesters(roles, OWN, -1)).toEqual({ testers: [], closest: [stale], cause: 'rules' });
});
