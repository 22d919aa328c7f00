import assert from 'node:assert/strict';
import { dig } from '../../support/json.ts';
import { until } from './until.ts';

/** Makes a Cluster years old. The API server does not let a client set `creationTimestamp`, so this writes to the test's own etcd. */
export async function backdateCluster(etcdUrl: string, namespace: string, name: string): Promise<void> {
  const key = btoa(`/registry/cluster.x-k8s.io/clusters/${namespace}/${name}`);
  const call = async (method: string, body: object): Promise<unknown> =>
    (await fetch(`${etcdUrl}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(body) })).json();
  await until(async () => {
    const stored = dig(await call('range', { key }), 'kvs', 0) as { value: string; mod_revision: string };
    const value = btoa(atob(stored.value).replace(/(?<="creationTimestamp":")[^"]+/, '2020-01-01T00:00:00Z'));
    const compare = [{ key, target: 'MOD', mod_revision: stored.mod_revision }];
    assert.ok(dig(await call('txn', { compare, success: [{ request_put: { key, value } }] }), 'succeeded'));
  });
}
