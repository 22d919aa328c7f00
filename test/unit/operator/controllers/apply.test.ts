import { Applier } from '../../../../src/operator/controllers/cluster/apply.ts';
import { ControllerMemory } from '../../../../src/operator/controllers/cluster/memory.ts';
import { isOwnRetryWrite } from '../../../../src/operator/controllers/enqueue.ts';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import { KubeError } from '../../../../src/framework/kube/errors.ts';
import { accepted, configMap, deployment, helmRelease, policy } from '../plan/fixtures.ts';

const signal = new AbortController().signal;
const content = accepted(policy());

test('the operator recognizes its own write to a ConfigMap until someone else changes the ConfigMap', async () => {
  const found = configMap(content);
  const client = new KubeClient({
    fieldManager: 'audit-policy-operator',
    transport: {
      request: ({ path }) =>
        path.includes('/helmreleases/')
          ? Promise.reject(new KubeError({ code: 'ServerError', message: 'no' }))
          : Promise.resolve({ status: 200, headers: {}, body: { metadata: { name: found.name } } }),
      stream: () => Promise.resolve(),
      close: () => undefined,
    },
  });
  const cache = new ClusterStore();
  const memory = new ControllerMemory(cache);
  const applier = new Applier(client, cache, memory);
  const cluster = deployment();
  const values = {
    type: 'SetPolicyRef',
    target: helmRelease(),
    hash: 'other',
    overLeftBehind: false,
  } as const;
  await expect(applier.apply(values, cluster, signal)).rejects.toThrow('no');
  const [owner] = found.owners;
  if (owner === undefined) throw new Error('the fixture has no owner');
  await applier.apply(
    { type: 'PatchConfigMap', configMap: found, content, owner, changes: [] },
    cluster,
    signal,
  );

  const record = memory.find(cluster.key);
  expect(isOwnRetryWrite(record, found)).toBe(true);
  expect(isOwnRetryWrite(record, undefined)).toBe(false);
  expect(isOwnRetryWrite(record, { ...found, extraKeys: ['more'] })).toBe(false);
  expect(isOwnRetryWrite(record, { ...found, reverts: { targetUid: 'x', count: 1 } })).toBe(false);
});
