import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startDaemon } from '../../control-plane/daemon.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { eventually } from '../../support/eventually.ts';
import { asArray, dig } from '../../support/json.ts';
import { PROGRAMS, type Store } from './programs.ts';

/** Gives a store's ruler the example's rules, with a shorter interval, and waits until exactly this cluster has an alert. */
export async function assertSilenceAlert(store: Store, cluster: string): Promise<void> {
  const folder = join(store.dir, 'rules/audit');
  const rules = readFileSync(`examples/shipper/${store.name.toLowerCase()}-rules.yaml`, 'utf8');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'rules.yaml'), rules.replace('interval: 5m', 'interval: 10s'));
  if (store.name === 'Loki') return waitForAlert(`${store.url}/prometheus`, cluster);
  const address = `127.0.0.1:${(await findFreePorts(1))[0]}`;
  const args = [`-rule=${folder}/*`, `-datasource.url=${store.url}`, `-httpListenAddr=${address}`];
  const ruler = await startDaemon(
    'vmalert',
    join(PROGRAMS, 'vmalert'),
    [...args, '-notifier.blackhole'],
    store.dir,
    {},
  );
  await waitForAlert(`http://${address}`, cluster).finally(() => ruler.stop('SIGKILL'));
}

function waitForAlert(url: string, cluster: string): Promise<void> {
  return eventually(
    async () => {
      const answer = await fetch(`${url}/api/v1/alerts`, { headers: { 'x-scope-orgid': 'audit' } });
      const alerts = asArray(dig(await answer.json(), 'data', 'alerts'), 'alerts');
      assert.deepEqual(
        alerts.map((alert) => [dig(alert, 'state'), dig(alert, 'labels', 'k8s_cluster_name')]),
        [['firing', cluster]],
      );
      assert.ok(String(dig(alerts[0], 'annotations', 'summary')).includes(cluster));
    },
    { timeoutMs: 180_000 },
  );
}
