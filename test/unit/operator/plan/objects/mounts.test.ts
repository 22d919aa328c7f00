import { findMountedFile } from '../../../../../src/operator/plan/objects/api-server/mounts.ts';

const folder = (name: string, directory = '/audit') => ({ directory, volume: { configMap: { name } } });
const file = (path: string) => ({ directory: '/revision', volume: { configMap: { items: [{ path }] } } });

test.each([
  ["the chart's folder and the same revision", true, [folder('a-audit-files'), file('policy-2.yaml')]],
  ["the chart's folder and an earlier revision", false, [folder('a-audit-files'), file('policy-1.yaml')]],
  ["the chart's folder alone", false, [folder('a-audit-files')]],
  ["the chart's folder at another path", false, [folder('a-audit-files', '/other'), file('policy-2.yaml')]],
  ["the operator's ConfigMap without items", false, [folder('a-audit-policy'), file('policy-2.yaml')]],
])('with %s, the policy file counts as mounted: %s', (_, expected, mounts) => {
  expect(findMountedFile(mounts, '/audit/policy-2.yaml') !== undefined).toBe(expected);
});
