import { findDeletion } from '../../../../../src/operator/plan/facts/deletion.ts';
import { buildCapiCluster, cluster, healthy } from '../progress/fixtures.ts';

test.each([
  ['ObjectDeleted', 'controlPlane'],
  ['NotAvailable', undefined],
])('without a control plane to read, a Cluster that reports %s shows the deletion %s', (reason, expected) => {
  const conditions = [{ type: 'ControlPlaneAvailable', status: 'False', reason }];
  const capiCluster = buildCapiCluster(healthy(), { status: { conditions } });
  expect(findDeletion(cluster(undefined, { capiCluster }))).toBe(expected);
});
