import { createContradictionLister } from '../../../../src/operator/controllers/contradictions.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';

const cluster = (namespace: string, level: string, metadata = {}) => ({
  deployment: readClusterDeployment({ metadata: { namespace, name: 'c', ...metadata } }),
  policy: readClusterAuditPolicy({ spec: { policy: { rules: [{ level }, { level: 'Metadata' }] } } }),
});

test('each revision is analysed once for all copies and scrapes, and a deleted cluster is left out', () => {
  let calls = 0;
  const list = createContradictionLister(({ rules }) => {
    calls++;
    return rules?.[0]?.level === 'None';
  });
  const deleted = cluster('d', 'None', { deletionTimestamp: '2026-01-01T00:00:00Z' });
  const clusters = [cluster('a', 'None'), cluster('b', 'None'), cluster('c', 'Request'), deleted];
  list(clusters);
  expect(list(clusters).map(({ namespace }) => namespace)).toEqual(['a', 'b']);
  expect(calls).toBe(2);
});
