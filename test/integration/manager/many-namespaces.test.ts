import { sharedApi } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createNamespace } from '../../support/namespace.ts';
import { startOperator } from '../../support/operator.ts';

test('with many namespaces, the operator opens one watch per kind and does not send per-namespace requests', async () => {
  const api = await sharedApi();
  const namespaces = await Promise.all(Array.from({ length: 20 }, () => createNamespace(api, 'many')));
  for (const each of namespaces.map((namespace) => fleet(api, namespace))) {
    await each.createPolicy('p');
    await each.createDeployment('c', { auditPolicy: 'p' });
  }
  // The operator also sees the clusters of other tests, so it only does a dry run.
  const operator = startOperator({ namespace: '', isEverywhere: true, dryRun: true });
  await eventually(() => {
    const seen = operator.outcomes.map(({ key }) => key);
    expect(seen).toEqual(expect.arrayContaining(namespaces.map((namespace) => `${namespace}/c`)));
  });
  await operator.stop();
  api.close();

  const isTestNamespace = (path: string): boolean => namespaces.some((name) => path.includes(`/${name}/`));
  expect(operator.exchanges.filter(({ path }) => isTestNamespace(path))).toEqual([]);
  const watched = operator.exchanges.filter(({ isStream }) => isStream).map(({ path }) => path);
  expect(watched).toContain('/api/v1/configmaps');
  expect(watched.filter((path) => path.includes('/namespaces/'))).toEqual([]);
});
