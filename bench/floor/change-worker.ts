import { once } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { clusterDeployments } from '../../test/support/kinds.ts';
import { dig } from '../../test/support/json.ts';
import { watchCollection } from '../measure/watch.ts';
import { createBareClient } from './bare-client.ts';
import type { ChangeWork, FromWorker } from './messages.ts';
import { buildChangeWrites } from './writes.ts';

/**
 * The minimal reaction to a changed reference: this thread sends two writes for each event that references another policy. It runs until it
 * is told to stop.
 */
const { connection, namespace, releases, policies } = workerData as ChangeWork;
const parent = parentPort!;
const post = (message: FromWorker): void => parent.postMessage(message);
const client = createBareClient(connection, 2);
const releasesByName = new Map(releases.map((release) => [release.metadata.name, release]));
const policiesByName = new Map(policies.map((policy) => [policy.name, policy]));
const known = new Map<string, string>();

const stop = once(parent, 'message');
const watch = await watchCollection(connection, clusterDeployments(namespace), ({ object }) => {
  const name = String(dig(object, 'metadata', 'name'));
  const reference = String(dig(object, 'spec', 'auditPolicy'));
  const release = releasesByName.get(name);
  const policy = policiesByName.get(reference);
  if (known.get(name) === reference || release === undefined || policy === undefined) return;
  known.set(name, reference);
  // A failed write is an unhandled rejection, which terminates the thread and the bench.
  void (async () => {
    for (const write of buildChangeWrites(release, policy)) await client.send(write);
  })();
});
const before = process.threadCpuUsage();
post({ type: 'ready' });
await Promise.race([stop, watch.failed]);
const { user, system } = process.threadCpuUsage(before);
post({ type: 'done', cpuSeconds: (user + system) / 1e6 });
watch.close();
client.close();
parent.close();
