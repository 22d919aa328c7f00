import { getConfigMapRefreshMs } from '../../../../src/operator/controllers/report/reconcile.ts';

test.each([
  [1, 60],
  [1200, 60],
  [10_000, 500],
  [50_000, 600],
])("with %i clusters, KCM's ConfigMaps are read every %i seconds", (clusters, seconds) => {
  expect(getConfigMapRefreshMs(clusters)).toBe(seconds * 1000);
});
